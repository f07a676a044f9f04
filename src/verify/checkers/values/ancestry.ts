import type { Operation } from '../../history/operation.ts';
import { isSiblings, valuesIn, type Value } from '../../history/value.ts';
import { byKey, isBlindWrite, type Subject, type TakenStep } from '../subject.ts';
import { entry } from '../walk.ts';
import type { ValueVersion, ValueVersions } from './versions.ts';

/**
 * Says which writes a value of a register may have replaced. The writes of a key are divided into *chains*. A value has a
 * *horizon* in each chain: it neither is nor replaced a write of this chain that began after the horizon.
 *
 * A register with one value has one chain, and the horizon is the end of the value's write. In a multi-value register, a
 * write replaces only what its session has seen. So each session is a chain, and the horizons are a version vector.
 */
export class Ancestry {
  readonly #bySession = new Map<string, SessionChains>();

  constructor(subject: Subject, versions: ValueVersions) {
    if (subject.kind !== 'multi-value-register' || subject.blindWrites === 'all') return;
    for (const [key, taken] of byKey(subject)) {
      this.#bySession.set(key, new SessionChains(subject, key, taken, versions));
    }
  }

  /** The number of the chain that a write is in. */
  chainOf(key: string, write: Operation): number {
    return this.#bySession.get(key)?.chainOf(write) ?? 0;
  }

  /** The horizons of a value, or of siblings together, by chain. */
  horizonsOf({ key, value, until }: ValueVersion, read: Operation): ArrayLike<number> {
    return this.#bySession.get(key)?.horizonsOf(value, read) ?? [until];
  }

  /** Returns a function that says whether this value certainly lacks a write. It does not consider deletions. */
  lackedBy(version: ValueVersion, read: Operation): (write: Operation) => boolean {
    const horizons = this.horizonsOf(version, read);
    return (write) => write.start > horizons[this.chainOf(version.key, write)]!;
  }
}

interface SessionKnowledge {
  readonly horizons: Float64Array;
  /** Writes whose values the session was shown, and that `horizons` does not contain yet. */
  shown: Operation[];
}

/** The chains of one multi-value register. Chain 0 has all writes that may replace values which they have not seen. */
class SessionChains {
  readonly #key: string;
  readonly #versions: ValueVersions;
  readonly #chains = new Map<Operation, number>();
  readonly #horizons = new Map<Operation, Float64Array>();
  readonly #count: number;

  constructor(subject: Subject, key: string, taken: readonly TakenStep[], versions: ValueVersions) {
    this.#key = key;
    this.#versions = versions;
    const numbers = new Map<string, number>();
    for (const { operation, step } of taken) {
      if (step.kind === 'read' || step.value === null || isBlindWrite(subject, operation)) continue;
      this.#chains.set(
        operation,
        entry(numbers, operation.session, () => numbers.size + 1),
      );
    }
    this.#count = numbers.size + 1;
    const sessions = new Map<string, SessionKnowledge>();
    for (const { operation, step } of taken) {
      const known = entry(sessions, operation.session, () => ({ horizons: this.#filled(-1), shown: [] }));
      if (step.kind !== 'read') this.#addWrite(operation, known);
      if (operation.outcome !== 'ok') continue;
      // An answer counts from the start of its operation: with a pipeline, the history records its end a little late.
      const value = step.kind !== 'read' && isSiblings(operation.output) ? operation.output : step.value;
      const writers = this.#writersOf(value, operation);
      if (writers === null) known.horizons.fill(Infinity);
      else known.shown.push(...writers);
    }
  }

  chainOf(write: Operation): number {
    return this.#chains.get(write) ?? 0;
  }

  horizonsOf(value: Value, read: Operation): Float64Array {
    const writers = this.#writersOf(value, read);
    const horizons = this.#filled(writers === null ? Infinity : -1);
    for (const writer of writers ?? []) this.#raise(horizons, writer);
    return horizons;
  }

  /** Called in the order in which writes began. */
  #addWrite(write: Operation, known: SessionKnowledge): void {
    const chain = this.chainOf(write);
    if (chain === 0) {
      this.#horizons.set(write, this.#filled(write.end));
      return;
    }
    const shown = [...new Set(known.shown)];
    for (const writer of shown) if (writer.start < write.start) this.#raise(known.horizons, writer);
    known.shown = shown.filter(({ start }) => start > write.start);
    known.horizons[chain] = Math.max(known.horizons[chain]!, write.start);
    this.#horizons.set(write, known.horizons.slice());
  }

  /** Null: a client outside the history wrote one of the values, so it may have replaced anything. */
  #writersOf(value: Value, read: Operation): readonly Operation[] | null {
    const each = valuesIn(value).map((one) => this.#versions.of(this.#key, one, read));
    const isForeign = each.some(({ count }) => count === 0);
    return isForeign ? null : each.flatMap(({ writers }) => writers);
  }

  #raise(horizons: Float64Array, writer: Operation): void {
    const own = this.#horizons.get(writer)!;
    for (let i = 0; i < own.length; i += 1) horizons[i] = Math.max(horizons[i]!, own[i]!);
  }

  #filled(horizon: number): Float64Array {
    return new Float64Array(this.#count).fill(horizon);
  }
}
