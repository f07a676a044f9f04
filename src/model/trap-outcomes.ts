import type { NodeId } from '../replication/node-id.ts';
import { isNamed } from '../replication/events/event.ts';
import type { ClusterEvent } from './event.ts';
import type { FaultView } from './snapshot.ts';

/** The commit at which a trap fired. */
export interface TrapHit {
  readonly node: NodeId;
  readonly statement: string;
}

export interface TrapOutcome extends Pick<FaultView, 'id' | 'text'> {
  /** Null: it did not fire. */
  readonly hit: TrapHit | null;
}

/** The traps that were armed before or during these events. Unlike a snapshot, events also tell of traps that have ended. */
export function listTrapOutcomes(
  before: readonly FaultView[],
  events: readonly ClusterEvent[],
): readonly TrapOutcome[] {
  const texts = new Map(before.filter(({ trap }) => trap?.fired === null).map(({ id, text }) => [id, text]));
  for (const { name, fields } of events) if (name === 'trap') texts.set(fields.id, fields.text);
  const hits = findTrapHits(events);
  return [...texts].map(([id, text]) => ({ id, text, hit: hits.get(id) ?? null }));
}

/** By the id of the trap. */
export function findTrapHits(events: readonly ClusterEvent[]): ReadonlyMap<string, TrapHit> {
  return new Map(
    events
      .filter(isNamed('trap-fired'))
      .map(({ node, fields: { id, statement } }) => [id, { node: node!, statement }]),
  );
}

/** Whether the event says that a reader of the proxy has failed. */
export function isReaderFailure({ name, fields }: ClusterEvent): boolean {
  return name === 'unread-traffic' && fields.isBug === true;
}
