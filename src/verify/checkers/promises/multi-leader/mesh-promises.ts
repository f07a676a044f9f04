/**
 * Says which claims a *mesh*, a multi-leader cluster of database servers, has promised to a load. An engine that
 * resolves no conflicts promises something only about keys that are written once, as in the workload `set`. An engine
 * with siblings also keeps concurrent writes, and a load records its keys as multi-value registers.
 */
import { diskLossBy } from '../../../../replication/events/disk-loss.ts';
import type { ClaimName } from '../../checkers.ts';
import { allowed, findReason, promised, type Promised, type RecordedLoad } from '../promise.ts';
import type { EventName } from '../../../../replication/events/event.ts';

/** The events that can end a promise of a mesh, besides the loss of a disk. */
export const meshEndingEvents: readonly EventName[] = ['reset', 'skipped', 'node-removed'];

const ofFinalState: readonly ClaimName[] = ['lost-writes', 'convergence'];
const ofSession: readonly ClaimName[] = ['read-your-writes', 'monotonic-reads'];

export function judgeMeshClaim(
  { model, happened, sessionsStayed }: RecordedLoad,
  claim: ClaimName,
): Promised {
  const has = (name: EventName): boolean => happened.some((event) => event.name === name);
  const hasSiblings = model === 'multi-value-register';
  const whyNot = findReason(
    [
      ![...ofFinalState, ...ofSession].includes(claim),
      'each server applies the writes of the others later, in an order of its own',
    ],
    [
      model !== 'set' && !hasSiblings,
      'the engine resolves no conflicts, so concurrent writes overwrite each other or halt a node',
    ],
    [has('reset'), 'the cluster began anew'],
    [has('skipped'), 'a node skipped a transaction'],
    [
      has('node-removed') || happened.some((event) => diskLossBy(event) !== null),
      'a disk lost writes, and replication is asynchronous',
    ],
    [
      ofSession.includes(claim) && !sessionsStayed,
      'sessions used more than one node, and replication is asynchronous',
    ],
    [
      hasSiblings && ofSession.includes(claim),
      'a server forgets the oldest revisions of a key, so a replaced value can return as a sibling',
    ],
  );
  if (whyNot !== null) return allowed(whyNot);
  return promised(
    hasSiblings
      ? 'the servers exchange all revisions, and keep concurrent ones as siblings'
      : 'each key was written once, so no writes conflict',
  );
}
