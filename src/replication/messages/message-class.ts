/**
 * The kinds of messages that nodes send each other. Each has a number (the class byte of its frame, never used again
 * for another class), a lane, and a flag that says whether it carries data (`payload`). Hits of a fault are counted for
 * each class, because a fault that has hit no message with data has not tested anything.
 */

/** The connections between two nodes: for control messages, for the log, and for bulk copies such as snapshots. */
export type Lane = 'ctl' | 'log' | 'bulk';

interface ClassDefinition {
  readonly number: number;
  readonly lane: Lane;
  readonly payload: boolean;
  /**
   * How a queue may treat two messages of this class between the same two nodes. `latest`: the newer one replaces the
   * older one, unless a message of an `each` class lies between them, because an ack must not pass the subscribe that
   * opens its stream. `each`: all of them are kept, in order.
   */
  readonly keep: 'latest' | 'each';
  /** An idle cluster sends these too, so diagrams hide them at first. */
  readonly isRoutine?: true;
}

export const messageClasses = {
  hello: { number: 0, lane: 'ctl', payload: false, keep: 'each', isRoutine: true },
  heartbeat: { number: 1, lane: 'ctl', payload: false, keep: 'latest', isRoutine: true },
  ack: { number: 2, lane: 'ctl', payload: false, keep: 'latest', isRoutine: true },
  subscribe: { number: 3, lane: 'ctl', payload: false, keep: 'each' },
  reject: { number: 4, lane: 'ctl', payload: false, keep: 'each' },
  append: { number: 5, lane: 'log', payload: true, keep: 'each' },
  store: { number: 6, lane: 'log', payload: true, keep: 'each' },
  stored: { number: 7, lane: 'ctl', payload: false, keep: 'each' },
  fetch: { number: 8, lane: 'log', payload: false, keep: 'each' },
  fetched: { number: 9, lane: 'log', payload: true, keep: 'each' },
  forward: { number: 10, lane: 'log', payload: true, keep: 'each' },
  forwarded: { number: 11, lane: 'log', payload: true, keep: 'each' },
  poll: { number: 12, lane: 'ctl', payload: false, keep: 'latest' },
  polled: { number: 13, lane: 'ctl', payload: false, keep: 'latest' },
  'ask-vote': { number: 14, lane: 'ctl', payload: false, keep: 'latest' },
  vote: { number: 15, lane: 'ctl', payload: false, keep: 'latest' },
  snapshot: { number: 16, lane: 'bulk', payload: true, keep: 'each' },
  'snapshot-ack': { number: 17, lane: 'ctl', payload: false, keep: 'latest' },
  hint: { number: 18, lane: 'log', payload: true, keep: 'each' },
  handoff: { number: 19, lane: 'bulk', payload: true, keep: 'each' },
  repair: { number: 20, lane: 'bulk', payload: false, keep: 'each' },
  repaired: { number: 21, lane: 'bulk', payload: true, keep: 'each' },
  have: { number: 22, lane: 'ctl', payload: false, keep: 'latest', isRoutine: true },
  changes: { number: 23, lane: 'log', payload: true, keep: 'each' },
  probe: { number: 24, lane: 'log', payload: false, keep: 'latest', isRoutine: true },
  state: { number: 25, lane: 'log', payload: true, keep: 'each' },
  prepare: { number: 26, lane: 'log', payload: true, keep: 'each' },
  prepared: { number: 27, lane: 'ctl', payload: false, keep: 'each' },
  /** Any message of the user's program. */
  custom: { number: 28, lane: 'log', payload: true, keep: 'each' },
} as const satisfies Record<string, ClassDefinition>;

export type MessageClass = keyof typeof messageClasses;

/** The classes that a fault can choose. All messages of the user's program have one class. */
export const builtInClasses = Object.keys(messageClasses).filter(
  (name) => name !== 'custom',
) as readonly MessageClass[];

/** The classes that bring a write to another node. */
export const copyClasses: readonly MessageClass[] = ['append', 'changes', 'store'];

export const lanes: readonly Lane[] = ['ctl', 'log', 'bulk'];

const byNumber = new Map(
  Object.entries(messageClasses).map(([name, definition]) => [
    definition.number as number,
    name as MessageClass,
  ]),
);

/** Undefined if no class has this number: the frame is of another version, or corrupt. */
export function classOfNumber(number: number): MessageClass | undefined {
  return byNumber.get(number);
}
