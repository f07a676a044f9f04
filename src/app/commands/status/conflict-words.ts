import type { ConflictVersion } from '../../../cluster/client/listed-conflict.ts';
import { quoted } from '../shared/quoted.ts';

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
