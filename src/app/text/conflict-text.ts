import type { ConflictVersion } from '../../cluster/client/listed-conflict.ts';
import { quoted } from './quoted.ts';

export const conflictPaints = {
  resolved: 'good',
  open: 'caution',
  diverged: 'bad',
  replaced: 'dim',
} as const;

/** `alice at n1 in eu`. */
export function describeWriter({ user, node, region }: ConflictVersion): string {
  return `${user === null ? '' : `${user} at `}${node}${region === node ? '' : ` in ${region}`}`;
}

export function describeWritten({ value, edit }: ConflictVersion, quote = quoted): string {
  return edit ?? (value === null ? 'deleted' : quote(value));
}

/** The time of day in UTC. It has microseconds if its milliseconds are those of a different one of `others`. */
export function formatTimestamp(ms: number, others: readonly (number | null)[] = []): string {
  const whole = Math.floor(ms);
  const isClose = others.some((one) => one !== null && one !== ms && Math.floor(one) === whole);
  const micros = isClose ? String(Math.round((ms - whole) * 1000)).padStart(3, '0') : '';
  return new Date(whole).toISOString().slice(-13, -1) + micros;
}

/** The time that decided about a version of this conflict; null if none did. */
export function formatDecidingTime(
  { timestamp }: ConflictVersion,
  versions: readonly ConflictVersion[],
): string | null {
  const all = versions.map((one) => one.timestamp);
  return timestamp === null ? null : formatTimestamp(timestamp, all);
}
