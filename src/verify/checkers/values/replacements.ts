/**
 * Says how long each written value of a multi-value register has to stay, so that checkers can tell a lost write from a
 * replaced one. In a load, a write replaces the values that its session has seen, and no others:
 *
 *     ann: write x=a
 *     bob:             write x=b   read x → a|b   write x=c
 *
 * `write x=b` cannot replace a, because bob had not seen a. So a has to stay until `write x=c` begins, and c for ever.
 * In a history that is not from a load, any write may replace every value.
 */
import type { Operation } from '../../history/operation.ts';
import { formatValue, isSiblings, valuesIn } from '../../history/value.ts';
import { countBefore } from '../../../lib/sorted.ts';
import { byKey, isBlindWrite, type Subject, type TakenStep } from '../subject.ts';
import { entry } from '../walk.ts';

export class Replacements {
  readonly #replacedFrom = new Map<Operation, number>();

  constructor(subject: Subject) {
    for (const keySteps of byKey(subject).values()) this.#addKey(keySteps, subject);
  }

  /** The earliest moment at which another write may have replaced what this one wrote. Infinity: none may have. */
  from(write: Operation): number {
    return this.#replacedFrom.get(write) ?? -Infinity;
  }

  #addKey(keySteps: readonly TakenStep[], subject: Subject): void {
    const stepsOfSessions = [...Map.groupBy(keySteps, ({ operation }) => operation.session).values()];
    const writeSteps = keySteps.filter(isWrite);

    // A blind write may replace values that its session has not seen.
    const blindPuts = writeSteps
      .map(({ operation }) => operation)
      .filter((write) => isBlindWrite(subject, write));
    const blindWrites = new WritesByEnd([
      ...new Set([...stepsOfSessions.flatMap(listBlindDeletions), ...blindPuts]),
    ]);

    const viewersByValue = new Map<string, SessionWrites[]>();
    for (const sessionSteps of stepsOfSessions) {
      const session = new SessionWrites(sessionSteps);
      for (const text of session.seenAt.keys()) entry(viewersByValue, text, () => []).push(session);
    }

    for (const [text, writesOfValue] of Map.groupBy(writeSteps, ({ step }) => formatValue(step.value))) {
      const viewers = viewersByValue.get(text) ?? [];
      for (const { operation: write, step } of writesOfValue) {
        // A deletion leaves no value that would have to stay.
        if (step.value === null || write.f === 'txn') continue;
        const starts = viewers.map((session) => session.findReplacement(text, write));
        this.#replacedFrom.set(write, Math.min(blindWrites.firstStart(write.start, write), ...starts));
      }
    }
  }
}

/** The writes of one session to one key, and the values that it has seen there. */
class SessionWrites {
  /** By value: the earliest end of an operation that showed the value to the session. */
  readonly seenAt: ReadonlyMap<string, number>;
  /** By value: the earliest start of such an operation. */
  readonly #requestedAt: ReadonlyMap<string, number>;
  readonly #completedWrites: WritesByEnd;
  /** The writes with an unknown outcome, in the order in which they began. */
  readonly #unknownWrites: readonly Operation[];

  constructor(sessionSteps: readonly TakenStep[]) {
    const writes = sessionSteps.filter(isWrite).map(({ operation }) => operation);
    this.seenAt = firstSeen(sessionSteps);
    this.#requestedAt = firstSeen(sessionSteps, 'start');
    this.#completedWrites = new WritesByEnd(writes.filter(({ end }) => end !== Infinity));
    this.#unknownWrites = writes.filter(({ end }) => end === Infinity);
  }

  /** The start of the session's first write that may have replaced the value `text` of `writer`, or Infinity. */
  findReplacement(text: string, writer: Operation): number {
    // A write with an unknown outcome can take effect at any later time, but it replaces no value that its session saw
    // only after sending it.
    const unknown = this.#unknownWrites;
    const index = countBefore(unknown.length, (i) => unknown[i]!.start > this.#requestedAt.get(text)!);
    const firstUnknown = unknown[index] === writer ? unknown[index + 1] : unknown[index];

    // If the session saw the value before `writer` began, it saw another write of the same value.
    const seenAt = Math.max(this.seenAt.get(text)!, writer.start);
    return Math.min(this.#completedWrites.firstStart(seenAt, writer), firstUnknown?.start ?? Infinity);
  }
}

/**
 * By value: the earliest end, or start, of an operation that showed the value to a session. A session sees the results
 * of its reads, its own writes, and the siblings in the replies to them. An operation with an unknown outcome shows it
 * nothing.
 */
export function firstSeen(
  sessionSteps: readonly TakenStep[],
  moment: 'start' | 'end' = 'end',
): ReadonlyMap<string, number> {
  const moments = new Map<string, number>();
  for (const { operation, step } of sessionSteps) {
    if (operation.outcome !== 'ok') continue;
    const siblingsInReply = isSiblings(operation.output) ? valuesIn(operation.output) : [];
    for (const value of step.kind === 'read' ? valuesIn(step.value) : [step.value, ...siblingsInReply]) {
      const text = formatValue(value);
      moments.set(text, Math.min(operation[moment], moments.get(text) ?? Infinity));
    }
  }
  return moments;
}

/**
 * The deletions of a session that had no reply about the key yet. The cluster reads the key for them, and removes what
 * it finds.
 */
function listBlindDeletions(sessionSteps: readonly TakenStep[]): readonly Operation[] {
  const firstReplyAt = Math.min(...sessionSteps.map(({ operation }) => operation.end));
  return sessionSteps.flatMap(({ operation, step }) =>
    step.kind === 'write' && step.value === null && operation.start < firstReplyAt ? [operation] : [],
  );
}

function isWrite({ step }: TakenStep): boolean {
  return step.kind !== 'read';
}

/** Finds the write that began first among those that ended after a moment. */
export class WritesByEnd {
  readonly #byEnd: readonly Operation[];
  /**
   * For each index of `#byEnd`: the two writes from there on that began first. The second serves if the first is
   * excepted.
   */
  readonly #earliestTwo: (readonly Operation[])[] = [];

  constructor(writes: readonly Operation[]) {
    this.#byEnd = writes.toSorted((a, b) => (a.end < b.end ? -1 : 1));
    let earliestTwo: readonly Operation[] = [];
    for (const write of this.#byEnd.toReversed()) {
      earliestTwo = [...earliestTwo, write].toSorted((a, b) => a.start - b.start).slice(0, 2);
      this.#earliestTwo.push(earliestTwo);
    }
    this.#earliestTwo.reverse();
  }

  /** The earliest start of a write that ended after a moment, or Infinity. `except`: no write replaces itself. */
  firstStart(after: number, except: Operation | null): number {
    const index = countBefore(this.#byEnd.length, (i) => this.#byEnd[i]!.end > after);
    return this.#earliestTwo[index]?.find((write) => write !== except)?.start ?? Infinity;
  }
}
