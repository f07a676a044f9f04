/**
 * Decides whether a value that was read can have replaced a given write. If it cannot, the read has missed that write.
 *
 * With one value for each key, a value cannot have replaced a write that began after its own write had ended. That
 * moment is its *horizon*. In a multi-value register, a write replaces only what its session has seen. So the writes of
 * each session are a *chain*, and a value has a horizon in each chain, like a version vector:
 *
 *     ann: write x=a
 *     bob:             write x=b   read x → b    bob had not seen a, so b has not replaced it: the read misses a
 */
import type { Operation } from '../../history/operation.ts';
import { isSiblings, valuesIn, type Value } from '../../history/value.ts';
import { byKey, isBlindWrite, type Subject, type TakenStep } from '../subject.ts';
import { entry } from '../walk.ts';
import type { ValueVersion, ValueVersions } from './versions.ts';

export class Ancestry {
  readonly #bySession = new Map<string, SessionChains>();

  constructor(subject: Subject, versions: ValueVersions) {
    if (subject.kind !== 'multi-value-register' || subject.blindWrites === 'all') return;
    for (const [key, keySteps] of byKey(subject)) {
      this.#bySession.set(key, new SessionChains(subject, key, keySteps, versions));
    }
  }

  /** The number of the chain that a write is in. */
  chainOf(key: string, write: Operation): number {
    return this.#bySession.get(key)?.chainOf(write) ?? 0;
  }

  /**
   * The horizons of a value, or of siblings together, by chain. The value lacks each write that began after its chain's
   * horizon.
   */
  horizonsOf({ key, value, until }: ValueVersion, read: Operation): ArrayLike<number> {
    return this.#bySession.get(key)?.horizonsOf(value, read) ?? [until];
  }

  /** Returns a function that says whether this value certainly lacks a write. It does not consider deletions. */
  lackedBy(version: ValueVersion, read: Operation): (write: Operation) => boolean {
    const horizons = this.horizonsOf(version, read);
    return (write) => write.start > horizons[this.chainOf(version.key, write)]!;
  }
}

/** What a session has seen so far, and so what its next write replaces. */
interface SessionKnowledge {
  readonly horizons: Float64Array;
  /** Writes whose values the session was shown, and that `horizons` does not contain yet. */
  shown: Operation[];
}

/**
 * The chains of one multi-value register. Chain 0 has the deletions and blind writes, which may replace values that they
 * have not seen.
 */
class SessionChains {
  readonly #key: string;
  readonly #versions: ValueVersions;
  readonly #chains = new Map<Operation, number>();
  readonly #horizons = new Map<Operation, Float64Array>();
  readonly #chainCount: number;

  constructor(subject: Subject, key: string, keySteps: readonly TakenStep[], versions: ValueVersions) {
    this.#key = key;
    this.#versions = versions;

    const chainBySession = new Map<string, number>();
    for (const { operation, step } of keySteps) {
      if (step.kind === 'read' || step.value === null || isBlindWrite(subject, operation)) continue;
      this.#chains.set(
        operation,
        entry(chainBySession, operation.session, () => chainBySession.size + 1),
      );
    }
    this.#chainCount = chainBySession.size + 1;

    const sessions = new Map<string, SessionKnowledge>();
    for (const { operation, step } of keySteps) {
      const knowledge = entry(sessions, operation.session, () => ({ horizons: this.#filled(-1), shown: [] }));
      if (step.kind !== 'read') this.#addWrite(operation, knowledge);
      if (operation.outcome !== 'ok') continue;
      // A reply counts from the start of its operation, because with a pipeline the history records its end a little late.
      const value = step.kind !== 'read' && isSiblings(operation.output) ? operation.output : step.value;
      const writers = this.#writersOf(value, operation);
      if (writers === null) knowledge.horizons.fill(Infinity);
      else knowledge.shown.push(...writers);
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

  /** Gives a write the horizons of all that its session has seen by then. Call it in the order in which the writes began. */
  #addWrite(write: Operation, knowledge: SessionKnowledge): void {
    const chain = this.chainOf(write);
    if (chain === 0) {
      this.#horizons.set(write, this.#filled(write.end));
      return;
    }

    const shown = [...new Set(knowledge.shown)];
    for (const writer of shown) if (writer.start < write.start) this.#raise(knowledge.horizons, writer);
    knowledge.shown = shown.filter(({ start }) => start > write.start);
    knowledge.horizons[chain] = Math.max(knowledge.horizons[chain]!, write.start);
    this.#horizons.set(write, knowledge.horizons.slice());
  }

  /**
   * The possible writes of a value or its siblings. Null: a client outside the history wrote one, which may have
   * replaced anything.
   */
  #writersOf(value: Value, read: Operation): readonly Operation[] | null {
    const versions = valuesIn(value).map((sibling) => this.#versions.of(this.#key, sibling, read));
    const isForeign = versions.some(({ count }) => count === 0);
    return isForeign ? null : versions.flatMap(({ writers }) => writers);
  }

  #raise(horizons: Float64Array, writer: Operation): void {
    const ofWriter = this.#horizons.get(writer)!;
    for (let i = 0; i < ofWriter.length; i += 1) horizons[i] = Math.max(horizons[i]!, ofWriter[i]!);
  }

  #filled(horizon: number): Float64Array {
    return new Float64Array(this.#chainCount).fill(horizon);
  }
}
