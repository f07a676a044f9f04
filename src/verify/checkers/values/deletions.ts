/**
 * Decides whether a read of a multi-value register with deletions has missed a write. A deletion removes the values
 * that its session has seen and leaves no mark, so the siblings that stay can be older than all that is gone:
 *
 *     ann: write x=a
 *     bob:             write x=b   delete x   read x → a    correct: bob had not seen a, so he removed only b
 *
 * So after a possible deletion, old siblings prove no violation, and such reads do not count as observations. The
 * deletion itself is missed if a read shows a value that it had to remove, here b.
 */
import type { Operation } from '../../history/operation.ts';
import { formatValue, valuesIn } from '../../history/value.ts';
import { firstSeen, WritesByEnd } from './replacements.ts';
import { byKey, type Subject, type TakenStep } from '../subject.ts';
import type { ValueVersion } from './versions.ts';

/** Only multi-value registers have deletions here. In other registers, a deletion is a write like any other. */
export class Deletions {
  readonly #byKey = new Map<string, DeletionsOfKey>();

  constructor(subject: Subject) {
    if (subject.kind !== 'multi-value-register') return;
    for (const [key, keySteps] of byKey(subject)) {
      if (keySteps.some(isDeletion)) this.#byKey.set(key, new DeletionsOfKey(keySteps));
    }
  }

  has(key: string): boolean {
    return this.#byKey.has(key);
  }

  /** Whether a deletion may have removed what was written at `since`, or all that replaced it, before `until`. */
  mayHide(key: string, since: number, until: number): boolean {
    return (this.#byKey.get(key)?.all.firstStart(since, null) ?? Infinity) < until;
  }

  /**
   * Whether `version`, which `read` saw after `write` had ended, lacks the effect of that write. Null: no version could
   * prove that, because a deletion may have removed the write, or the write is a deletion with no certain effect.
   * `newSessionsFindAll`: a deletion that is its session's first use of the key has to remove all acknowledged values,
   * as `staleness` demands.
   */
  isBehind(
    version: ValueVersion,
    read: Operation,
    write: Operation,
    newSessionsFindAll = false,
  ): boolean | null {
    const { key, value, until } = version;
    const deletions = this.#byKey.get(key);
    if (deletions?.has(write) === true) {
      if (!deletions.removesAny(write, newSessionsFindAll)) return null;
      return valuesIn(value).some((sibling) =>
        deletions.removes(write, formatValue(sibling), read, newSessionsFindAll),
      );
    }
    return this.mayHide(key, write.start, read.end) ? null : until < write.start;
  }
}

function isDeletion({ step }: TakenStep): boolean {
  return step.kind === 'write' && step.value === null;
}

/**
 * The values that a deletion has to remove. `since` has, by value, the moment from which that holds. `first` is the
 * earliest.
 */
interface Removable {
  readonly since: ReadonlyMap<string, number>;
  readonly first: number;
}

function removable(since: ReadonlyMap<string, number>): Removable {
  return { since, first: [...since.values()].reduce((a, b) => Math.min(a, b), Infinity) };
}

class DeletionsOfKey {
  readonly all: WritesByEnd;
  readonly #deletions: ReadonlySet<Operation>;
  /** By value: its writes. */
  readonly #puts: ReadonlyMap<string, readonly TakenStep[]>;
  /** All values, each from the acknowledgement of its first write on. */
  readonly #acknowledged: Removable;
  /** By session: the acknowledged values that it has seen. */
  readonly #seenBySession: ReadonlyMap<string, Removable>;
  /** The first operation of each session. */
  readonly #firstOfSessions: ReadonlySet<Operation>;

  constructor(keySteps: readonly TakenStep[]) {
    const deletions = keySteps.filter(isDeletion).map(({ operation }) => operation);
    this.all = new WritesByEnd(deletions);
    this.#deletions = new Set(deletions);

    const puts = keySteps.filter(({ step }) => step.kind === 'write' && step.value !== null);
    this.#puts = Map.groupBy(puts, ({ step }) => formatValue(step.value));
    this.#acknowledged = removable(
      new Map([...this.#puts].map(([text, [put]]) => [text, put!.operation.end])),
    );

    const sessions = Map.groupBy(keySteps, ({ operation }) => operation.session);
    this.#firstOfSessions = new Set([...sessions.values()].map(([first]) => first!.operation));
    this.#seenBySession = new Map(
      [...sessions].map(([session, steps]) => [session, this.#findSeenValues(steps)]),
    );
  }

  has(operation: Operation): boolean {
    return this.#deletions.has(operation);
  }

  /** Whether it is certain that a deletion has removed each write of a value that a read may show. */
  removes(deletion: Operation, text: string, read: Operation, newSessionsFindAll: boolean): boolean {
    const values = this.#removable(deletion, newSessionsFindAll);
    if ((values.since.get(text) ?? Infinity) > deletion.start || !this.#isAlone(deletion)) return false;

    const puts = this.#puts.get(text)!.filter(({ operation }) => operation.start < read.end);
    if (puts.length === 1) return true;
    // If a value has several writes, a session is only known to have seen its own.
    const findsAll = values === this.#acknowledged;
    return puts.every(
      ({ operation: put }) => put.end < deletion.start && (findsAll || put.session === deletion.session),
    );
  }

  removesAny(deletion: Operation, newSessionsFindAll: boolean): boolean {
    return this.#removable(deletion, newSessionsFindAll).first < deletion.start && this.#isAlone(deletion);
  }

  #removable(deletion: Operation, newSessionsFindAll: boolean): Removable {
    return newSessionsFindAll && this.#firstOfSessions.has(deletion)
      ? this.#acknowledged
      : this.#seenBySession.get(deletion.session)!;
  }

  /**
   * Whether no other deletion overlaps this one. Otherwise this one may have found nothing and written nothing, and
   * later reads can miss the other one. So neither is judged.
   */
  #isAlone(deletion: Operation): boolean {
    return this.all.firstStart(deletion.start, deletion) > deletion.end;
  }

  #findSeenValues(sessionSteps: readonly TakenStep[]): Removable {
    const since = new Map<string, number>();
    for (const [text, seenAt] of firstSeen(sessionSteps)) {
      const acknowledgedAt = this.#acknowledged.since.get(text);
      if (acknowledgedAt !== undefined) since.set(text, Math.max(seenAt, acknowledgedAt));
    }
    return removable(since);
  }
}
