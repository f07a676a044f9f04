import type { Operation } from '../../history/operation.ts';
import { formatValue, valuesIn } from '../../history/value.ts';
import { firstSeen, WritesByEnd } from './replacements.ts';
import { byKey, type Subject, type TakenStep } from '../subject.ts';
import type { ValueVersion } from './versions.ts';

/**
 * Decides what deletions of multi-value registers may have removed. Nothing shows that a value was deleted, and the
 * siblings that stay can all be older. So if a deletion was possible, old siblings alone do not prove that a read
 * missed a write. Other registers have one value, and a deletion replaces it like any write.
 */
export class Deletions {
  readonly #byKey = new Map<string, DeletionsOfKey>();

  constructor(subject: Subject) {
    if (subject.kind !== 'multi-value-register') return;
    for (const [key, taken] of byKey(subject)) {
      if (taken.some(isDeletion)) this.#byKey.set(key, new DeletionsOfKey(taken));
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
   * Whether a read that began after a write shows an older version. Null: no version could prove that. `finds`: a
   * deletion by a session that had not used the key has to find all acknowledged values.
   */
  isBehind(version: ValueVersion, read: Operation, write: Operation, finds = false): boolean | null {
    const { key, value, until } = version;
    const own = this.#byKey.get(key);
    if (own?.has(write) === true) {
      if (!own.removesAny(write, finds)) return null;
      return valuesIn(value).some((one) => own.removes(write, formatValue(one), read, finds));
    }
    return this.mayHide(key, write.start, read.end) ? null : until < write.start;
  }
}

function isDeletion({ step }: TakenStep): boolean {
  return step.kind === 'write' && step.value === null;
}

/** By value: the moment from which a deletion removes it. `first`: the earliest of these. */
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
  /** Values whose first write was acknowledged. */
  readonly #there: Removable;
  /** By session: the acknowledged values that it has seen. */
  readonly #seen: ReadonlyMap<string, Removable>;
  /** The first operation of each session. */
  readonly #first: ReadonlySet<Operation>;

  constructor(taken: readonly TakenStep[]) {
    const deletions = taken.filter(isDeletion).map(({ operation }) => operation);
    this.all = new WritesByEnd(deletions);
    this.#deletions = new Set(deletions);
    const puts = taken.filter(({ step }) => step.kind === 'write' && step.value !== null);
    this.#puts = Map.groupBy(puts, ({ step }) => formatValue(step.value));
    this.#there = removable(new Map([...this.#puts].map(([text, [put]]) => [text, put!.operation.end])));
    const sessions = Map.groupBy(taken, ({ operation }) => operation.session);
    this.#first = new Set([...sessions.values()].map(([first]) => first!.operation));
    this.#seen = new Map([...sessions].map(([session, own]) => [session, this.#seenBy(own)]));
  }

  has(operation: Operation): boolean {
    return this.#deletions.has(operation);
  }

  /** Whether it is certain that a deletion has removed each write of a value that a read may show. */
  removes(deletion: Operation, text: string, read: Operation, finds: boolean): boolean {
    const known = this.#removable(deletion, finds);
    if ((known.since.get(text) ?? Infinity) > deletion.start || !this.#isAlone(deletion)) return false;
    const puts = this.#puts.get(text)!.filter(({ operation }) => operation.start < read.end);
    // If a value has several writes, a session is only known to have seen its own.
    return (
      puts.length === 1 ||
      puts.every(
        ({ operation: { end, session } }) =>
          end < deletion.start && (known === this.#there || session === deletion.session),
      )
    );
  }

  removesAny(deletion: Operation, finds: boolean): boolean {
    return this.#removable(deletion, finds).first < deletion.start && this.#isAlone(deletion);
  }

  #removable(deletion: Operation, finds: boolean): Removable {
    return finds && this.#first.has(deletion) ? this.#there : this.#seen.get(deletion.session)!;
  }

  /**
   * While another deletion is under way, this one may find nothing, and then writes nothing. Later reads can miss the
   * other one.
   */
  #isAlone(deletion: Operation): boolean {
    return this.all.firstStart(deletion.start, deletion) > deletion.end;
  }

  #seenBy(own: readonly TakenStep[]): Removable {
    return removable(
      new Map(
        [...firstSeen(own)].flatMap(([text, moment]) => {
          const there = this.#there.since.get(text);
          return there === undefined ? [] : [[text, Math.max(moment, there)] as const];
        }),
      ),
    );
  }
}
