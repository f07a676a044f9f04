import { diskLossBy } from '../../../replication/events/disk-loss.ts';
import type { ClaimName } from '../checkers.ts';
import { allowed, findReason, promised, type Promised, type RecordedLoad } from '../promise.ts';
import type { EventName } from '../../../replication/events/event.ts';

/** The events that can end a promise of a mesh, besides the loss of a disk. */
export const meshEndingEvents: readonly EventName[] = ['reset', 'skipped', 'node-removed'];

const ofFinalState: readonly ClaimName[] = ['lost-writes', 'convergence'];
const ofSession: readonly ClaimName[] = ['read-your-writes', 'monotonic-reads'];

/** Real engines resolve no conflicts, so they promise something only about keys that are written once. */
export function judgeMeshClaim(
  { model, happened, sessionsStayed }: RecordedLoad,
  claim: ClaimName,
): Promised {
  const has = (name: EventName): boolean => happened.some((one) => one.name === name);
  const doubt = findReason(
    [
      ![...ofFinalState, ...ofSession].includes(claim),
      'each server applies the writes of the others later, in an order of its own',
    ],
    [
      model !== 'set',
      'the engine resolves no conflicts, so concurrent writes overwrite each other or halt a node',
    ],
    [has('reset'), 'the cluster began anew'],
    [has('skipped'), 'a node skipped a transaction'],
    [
      has('node-removed') || happened.some((one) => diskLossBy(one) !== null),
      'a disk lost writes, and replication is asynchronous',
    ],
    [
      ofSession.includes(claim) && !sessionsStayed,
      'sessions used more than one node, and replication is asynchronous',
    ],
  );
  return doubt === null ? promised('each key was written once, so no writes conflict') : allowed(doubt);
}
