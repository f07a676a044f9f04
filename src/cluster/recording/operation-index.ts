import { shortenForNote, type CarriedWrite } from '../../replication/messages/message-notes.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { findBoundary } from '../../lib/sorted.ts';
import type { OperationRef, RecordedHistory } from './recording.ts';

interface Indexed {
  readonly ref: OperationRef;
  readonly operation: Operation;
  /** The key and the value as nodes see them, shortened as in notes. */
  readonly key: string;
  readonly value: string | null;
  readonly startMs: number;
  readonly endMs: number;
  /** The nodes to which it was forwarded. */
  forwardedTo: readonly NodeId[];
  isServed: boolean;
}

/** The operations on one key. `open` has those that have begun, and had not ended at the last search. */
interface KeyOperations {
  readonly all: Indexed[];
  next: number;
  open: Indexed[];
}

/** An operation without an answer has no end in its history. Nodes stop working on it long before this time. */
const longestOpenMs = 10_000;

/** Finds the operations of clients that a message is about. */
export class OperationIndex {
  readonly #byPosition = new Map<string, Indexed[]>();
  /** Writes without a position, by key and value. */
  readonly #byContents = new Map<string, Indexed[]>();
  readonly #byKey = new Map<string, KeyOperations>();
  #sinceMs = -Infinity;

  constructor(histories: readonly RecordedHistory[]) {
    const all = histories.flatMap(({ history, beganMs }, i) =>
      history.operations.map((operation) => indexOperation(operation, i, beganMs)),
    );
    for (const one of all.toSorted((a, b) => a.startMs - b.startMs)) {
      const { at, f, outcome, final } = one.operation;
      if (final) continue;
      if (at !== undefined) addTo(this.#byPosition, at, one);
      else if (f !== 'read' && outcome !== 'fail')
        addTo(this.#byContents, JSON.stringify([one.key, one.value]), one);
      if (!this.#byKey.has(one.key)) this.#byKey.set(one.key, { all: [], next: 0, open: [] });
      this.#byKey.get(one.key)!.all.push(one);
    }
  }

  /** From now on, only a position finds an operation that began before `ms`. A position names its disk, so it cannot err. */
  forgetBefore(ms: number): void {
    this.#sinceMs = ms;
  }

  findWrite({ at, key, value }: CarriedWrite, shard: number, sentMs: number): OperationRef | null {
    // Where positions count for each part of the keys, several keys have the same position.
    const positioned = this.#byPosition.get(shard === 0 ? at : `${shard}=${at}`);
    const found = positioned?.find((one) => one.startMs <= sentMs && (key === undefined || one.key === key));
    if (found !== undefined) return found.ref;
    if (key === undefined || this.#byContents.size === 0) return null;
    const alike = this.#byContents.get(JSON.stringify([key, value])) ?? [];
    const last = alike[findBoundary(alike, ({ startMs }) => startMs <= sentMs) - 1];
    return last !== undefined && last.startMs >= this.#sinceMs ? last.ref : null;
  }

  /**
   * Finds the operation for which a node asks about a key. Calls must come in the order of time. If several operations
   * on the key wait at that node, they get their messages in the order in which they began.
   */
  findServed(key: string, node: NodeId, sentMs: number, forwardTo: NodeId | null): OperationRef | null {
    const ofKey = this.#byKey.get(key);
    if (ofKey === undefined) return null;
    while ((ofKey.all[ofKey.next]?.startMs ?? Infinity) <= sentMs) ofKey.open.push(ofKey.all[ofKey.next++]!);
    ofKey.open = ofKey.open.filter(({ startMs, endMs }) => endMs >= sentMs && startMs >= this.#sinceMs);
    const here = ofKey.open.filter(
      ({ operation, forwardedTo }) => (operation.node ?? node) === node || forwardedTo.includes(node),
    );
    const waiting = here.filter(({ isServed }) => !isServed);
    const isLikely = ({ operation }: Indexed): boolean => (operation.f === 'read') === (forwardTo === null);
    const found = waiting.find(isLikely) ?? waiting[0] ?? (here.length === 1 ? here[0] : undefined);
    if (found === undefined) return null;
    if (forwardTo === null) found.isServed = true;
    else found.forwardedTo = [...found.forwardedTo, forwardTo];
    return found.ref;
  }
}

function indexOperation(operation: Operation, history: number, beganMs: number): Indexed {
  const { id, f, key, input } = operation;
  const text = input === null || typeof input === 'string' ? input : JSON.stringify(input);
  const startMs = beganMs + (operation.startMs ?? 0);
  return {
    ref: { history, operation: id },
    operation,
    // A load keeps each element of a set under a key of its own.
    key: shortenForNote(f === 'add' ? `${key}/${text}` : (key ?? '')),
    value: f === 'add' ? '1' : shortenForNote(text),
    startMs,
    endMs: operation.endMs === null ? startMs + longestOpenMs : beganMs + operation.endMs,
    forwardedTo: [],
    isServed: false,
  };
}

function addTo(lists: Map<string, Indexed[]>, name: string, one: Indexed): void {
  const list = lists.get(name);
  if (list === undefined) lists.set(name, [one]);
  else list.push(one);
}
