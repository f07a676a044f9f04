import type { Operation } from '../../history/operation.ts';
import { formatValue, isSiblings, valuesIn } from '../../history/value.ts';
import { countBefore } from '../../../lib/sorted.ts';
import { byKey, isBlindWrite, type Subject, type TakenStep } from '../subject.ts';
import { entry } from '../walk.ts';

/**
 * Says until when the values of a multi-value register have to stay. In a load, a write replaces the values that its
 * session has seen, and no others. A session sees values by its reads, and by the answers to its writes. An answer
 * without an outcome shows it no values of others. In other histories any write may replace everything.
 */
export class Replacements {
  readonly #from = new Map<Operation, number>();

  constructor(subject: Subject) {
    for (const taken of byKey(subject).values()) this.#addKey(taken, subject);
  }

  /** The earliest moment at which another write may have replaced what this one wrote. Infinity: none may have. */
  from(write: Operation): number {
    return this.#from.get(write) ?? -Infinity;
  }

  #addKey(taken: readonly TakenStep[], subject: Subject): void {
    const sessions = [...Map.groupBy(taken, ({ operation }) => operation.session).values()];
    const all = taken.filter(isWrite).map(({ operation }) => operation);
    const blind = new WritesByEnd([
      ...new Set([
        ...sessions.flatMap(blindDeletions),
        ...all.filter((write) => isBlindWrite(subject, write)),
      ]),
    ]);
    const seenBy = new Map<string, SessionWrites[]>();
    for (const own of sessions) {
      const session = new SessionWrites(own);
      for (const text of session.seen.keys()) entry(seenBy, text, () => []).push(session);
    }
    const byValue = Map.groupBy(taken.filter(isWrite), ({ step }) => formatValue(step.value));
    for (const [text, equal] of byValue) {
      for (const { operation: write, step } of equal) {
        // A deletion leaves nothing to see.
        if (step.value === null || write.f === 'txn') continue;
        const starts = (seenBy.get(text) ?? []).map((session) => session.findReplacement(text, write));
        this.#from.set(write, Math.min(blind.firstStart(write.start, write), ...starts));
      }
    }
  }
}

/** The writes of one session to one key, and the values that it has seen there. */
class SessionWrites {
  readonly seen: ReadonlyMap<string, number>;
  readonly #asked: ReadonlyMap<string, number>;
  readonly #ended: WritesByEnd;
  /** The writes without an outcome, in the order in which they began. */
  readonly #open: readonly Operation[];

  constructor(own: readonly TakenStep[]) {
    const writes = own.filter(isWrite).map(({ operation }) => operation);
    this.seen = firstSeen(own);
    this.#asked = firstSeen(own, 'start');
    this.#ended = new WritesByEnd(writes.filter(({ end }) => end !== Infinity));
    this.#open = writes.filter(({ end }) => end === Infinity);
  }

  /**
   * Returns the start of the first write that may have replaced a value that the session has seen, or Infinity. A write
   * without an outcome can take effect at any later time, but only with the context that it was sent with.
   */
  findReplacement(text: string, writer: Operation): number {
    const open = this.#open;
    const index = countBefore(open.length, (i) => open[i]!.start > this.#asked.get(text)!);
    const first = open[open[index] === writer ? index + 1 : index];
    // If the session saw the value before this write began, it saw another write.
    const seen = Math.max(this.seen.get(text)!, writer.start);
    return Math.min(this.#ended.firstStart(seen, writer), first?.start ?? Infinity);
  }
}

/** By value: the earliest end, or start, of an operation that showed it to the session. */
export function firstSeen(
  own: readonly TakenStep[],
  moment: 'start' | 'end' = 'end',
): ReadonlyMap<string, number> {
  const seen = new Map<string, number>();
  for (const { operation, step } of own) {
    if (operation.outcome !== 'ok') continue;
    const left = isSiblings(operation.output) ? valuesIn(operation.output) : [];
    for (const value of step.kind === 'read' ? valuesIn(step.value) : [step.value, ...left]) {
      const text = formatValue(value);
      seen.set(text, Math.min(operation[moment], seen.get(text) ?? Infinity));
    }
  }
  return seen;
}

/**
 * Deletions by a session that had no answer about the key yet. The cluster reads the key for them, and removes what it
 * finds.
 */
function blindDeletions(own: readonly TakenStep[]): readonly Operation[] {
  const known = Math.min(...own.map(({ operation }) => operation.end));
  return own.flatMap(({ operation, step }) =>
    step.kind === 'write' && step.value === null && operation.start < known ? [operation] : [],
  );
}

function isWrite({ step }: TakenStep): boolean {
  return step.kind !== 'read';
}

/** Finds the write that began first among those that ended after a moment. */
export class WritesByEnd {
  readonly #byEnd: readonly Operation[];
  /** For each write and all after it: the two that began first. */
  readonly #first: (readonly Operation[])[] = [];

  constructor(writes: readonly Operation[]) {
    this.#byEnd = writes.toSorted((a, b) => (a.end < b.end ? -1 : 1));
    let first: readonly Operation[] = [];
    for (const write of this.#byEnd.toReversed()) {
      first = [...first, write].toSorted((a, b) => a.start - b.start).slice(0, 2);
      this.#first.push(first);
    }
    this.#first.reverse();
  }

  /** `except`: a write does not replace itself. Infinity: there is none. */
  firstStart(after: number, except: Operation | null): number {
    const index = countBefore(this.#byEnd.length, (i) => this.#byEnd[i]!.end > after);
    return this.#first[index]?.find((write) => write !== except)?.start ?? Infinity;
  }
}
