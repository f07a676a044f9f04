import { hasSingleLeader, type SingleLeaderSnapshot } from './view.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';

/**
 * Gives access to the fields that only clusters with a leader have. Throws `unsupported` for another cluster. `what`:
 * the thing that the cluster lacks, such as `log`.
 */
export function withLeaders(snapshot: Snapshot, what: string): SingleLeaderSnapshot {
  if (hasSingleLeader(snapshot)) return snapshot;
  throw unsupportedWithoutLeader(snapshot, what);
}

export function unsupportedWithoutLeader({ cluster, mode }: Snapshot, what: string): ReplabError {
  if (mode === 'multi-leader')
    return new ReplabError('unsupported', {
      cluster,
      detail:
        'This command needs a single leader. With several, only `load` with `check` finds the writes that a disk has lost',
      advice: `List the writes that lost a conflict: \`replab conflicts -c ${cluster}\`.`,
    });
  return new ReplabError('unsupported', { cluster, detail: `A cluster of the mode ${mode} has no ${what}` });
}
