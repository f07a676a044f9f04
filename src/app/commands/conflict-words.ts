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

export function describeWritten({ value, type, field }: ConflictVersion): string {
  if (type === null) return value === null ? 'deleted' : quoted(value);
  if (field === null) return type === 'text' ? 'an edit of the text' : `increments of ${value}`;
  if (value === null) return `${quoted(field)} removed`;
  return type === 'set' ? `${quoted(field)} added` : `${quoted(field)} = ${quoted(value)}`;
}
