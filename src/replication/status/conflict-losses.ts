import { count } from '../../lib/text.ts';
import type { HealthNote } from './observer.ts';

/** A note, and no finding: the cluster does what its rule says, so its health and the exit codes stay as they are. */
export function describeConflictLosses(lostAtLeast: number, rule: string): readonly HealthNote[] {
  if (lostAtLeast === 0) return [];
  const brief = `at least ${count(lostAtLeast, 'write')} ${lostAtLeast === 1 ? 'is' : 'are'} lost`;
  const cause = lostAtLeast === 1 ? 'a conflict' : 'conflicts';
  return [{ text: `${brief} to ${cause} (${rule})`, topic: 'lost-writes', brief, lostAtLeast }];
}
