import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { conditions } from '../../conditions.ts';
import { meshClient } from './client-rules.ts';
import type { MeshSnapshot } from './view.ts';

const { leavesValues: _, ...usual } = meshClient;

/** Database servers that all take writes, and keep concurrent ones as revisions of a key. */
export const revisionMeshClient: ClientRules = {
  ...usual,
  keepsRevisions: true,
  conditions: {
    ...usual.conditions,
    'caught-up': { ...usual.conditions!['caught-up']!, describe: describeInScope('caught up') },
    converged: { ...conditions.converged, describe: describeInScope('converged') },
  },
  loadDiff: async () => (await import('./read-revisions.ts')).diffMeshRevisions,
  importLoadRules: async () => ({ planFinals: (await import('./read-revisions.ts')).planRevisionFinals }),
  regional: {
    ...usual.regional!,
    readConflicts: async (...asked) => (await import('./read-revisions.ts')).readRevisionConflicts(...asked),
  },
};

function describeInScope(state: string): (snapshot: Snapshot) => string {
  return (snapshot) => {
    const { database, unreplicated = [] } = snapshot as MeshSnapshot;
    return unreplicated.length === 0 ? state : `${state} in ${database}, the only database that replicates`;
  };
}
