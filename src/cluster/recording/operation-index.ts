/**
 * Finds the client operation that a message between nodes is about. Messages carry no id of an operation, so it searches:
 *
 *     the message has       the operation is
 *     the write 1@n1/5      the one whose client got this position
 *     the write x = 1       else the latest write of x = 1 whose client got no position, as after a timeout
 *     a request about x     one on x that waits at the sender
 *
 * Only the last rule can err: it may swap two operations on the same key that wait at the same node.
 */
import { shortenForNote, type CarriedWrite } from '../../replication/messages/message-notes.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { findBoundary } from '../../lib/sorted.ts';
import type { OperationRef, RecordedHistory } from './recording.ts';

interface Indexed {
  readonly ref: OperationRef;
  readonly operation: Operation;
  /** The key and the value as nodes see them, shortened as the recording shortens them. */
  readonly key: string;
  readonly value: string | null;
  readonly startMs: number;
  readonly endMs: number;
  /** The nodes to which it was forwarded. */
  forwardedTo: readonly NodeId[];
  /** A request to other replicas has been attributed to it. */
  isServed: boolean;
}

/** The operations on one key, by start. Those before `next` have begun, and `open` has those that may still run. */
interface KeyOperations {
  readonly all: Indexed[];
  next: number;
  open: Indexed[];
}

/** An operation without a response has no end in its history. Nodes stop working on it long before this time. */
const longestOpenMs = 10_000;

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
    for (const entry of all.toSorted((a, b) => a.startMs - b.startMs)) {
      const { at: position, f, outcome, final: isFinalRead } = entry.operation;
      if (isFinalRead) continue;
      const mayHaveWritten = f !== 'read' && outcome !== 'fail';
      if (position !== undefined) addTo(this.#byPosition, position, entry);
      else if (mayHaveWritten) addTo(this.#byContents, JSON.stringify([entry.key, entry.value]), entry);
      if (!this.#byKey.has(entry.key)) this.#byKey.set(entry.key, { all: [], next: 0, open: [] });
      this.#byKey.get(entry.key)!.all.push(entry);
    }
  }

  /** For a `reset`: keys no longer match operations from before `ms`. Positions still do, because each names its disk. */
  forgetBefore(ms: number): void {
    this.#sinceMs = ms;
  }

  findWrite({ at, key, value }: CarriedWrite, shard: number, sentMs: number): OperationRef | null {
    // The key has to match too, because the leaderless mode numbers the writes of each key partition separately.
    const positioned = this.#byPosition.get(shard === 0 ? at : `${shard}=${at}`);
    const found = positioned?.find(
      (entry) => entry.startMs <= sentMs && (key === undefined || entry.key === key),
    );
    if (found !== undefined) return found.ref;

    // The recording has keys and values only for messages with at most four writes.
    if (key === undefined || this.#byContents.size === 0) return null;
    const sameContents = this.#byContents.get(JSON.stringify([key, value])) ?? [];
    const last = sameContents[findBoundary(sameContents, ({ startMs }) => startMs <= sentMs) - 1];
    return last !== undefined && last.startMs >= this.#sinceMs ? last.ref : null;
  }

  /**
   * Finds the operation for which `node` sends a request about a key: to read from replicas, or to forward the operation
   * to `forwardTo`. Calls must come in the order of time. Waiting operations get their messages in the order of their starts.
   */
  findServed(key: string, node: NodeId, sentMs: number, forwardTo: NodeId | null): OperationRef | null {
    const ofKey = this.#byKey.get(key);
    if (ofKey === undefined) return null;
    while ((ofKey.all[ofKey.next]?.startMs ?? Infinity) <= sentMs) ofKey.open.push(ofKey.all[ofKey.next++]!);
    ofKey.open = ofKey.open.filter(({ startMs, endMs }) => endMs >= sentMs && startMs >= this.#sinceMs);

    const atNode = ofKey.open.filter(
      ({ operation, forwardedTo }) => (operation.node ?? node) === node || forwardedTo.includes(node),
    );
    const waiting = atNode.filter(({ isServed }) => !isServed);
    // A forwarded operation is more likely a write, and any other a read.
    const isLikely = ({ operation }: Indexed): boolean => (operation.f === 'read') === (forwardTo === null);
    const found = waiting.find(isLikely) ?? waiting[0] ?? (atNode.length === 1 ? atNode[0] : undefined);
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

function addTo(lists: Map<string, Indexed[]>, name: string, entry: Indexed): void {
  const list = lists.get(name);
  if (list === undefined) lists.set(name, [entry]);
  else list.push(entry);
}
