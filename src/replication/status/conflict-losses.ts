import { count } from '../../lib/text.ts';
import type { HealthNote } from './observer.ts';

/**
 * The note for `status` about writes that have lost a conflict: `at least 2 writes are lost to conflicts (RULE)`. The
 * cluster does what its conflict rule says, so the note changes no exit code.
 */
export function describeConflictLosses(lostAtLeast: number, rule: string): readonly HealthNote[] {
  if (lostAtLeast === 0) return [];
  const brief = `at least ${count(lostAtLeast, 'write')} ${lostAtLeast === 1 ? 'is' : 'are'} lost`;
  const cause = lostAtLeast === 1 ? 'a conflict' : 'conflicts';
  return [{ text: `${brief} to ${cause} (${rule})`, topic: 'lost-writes', brief, lostAtLeast }];
}
