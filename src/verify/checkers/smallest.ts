import type { Operation } from '../history/operation.ts';
import type { KeyStep } from '../history/steps.ts';
import { formatValue, valuesIn } from '../history/value.ts';
import type { Checker, OutOfTime, Witness } from './checker.ts';
import { isCollection } from './provenance.ts';
import { dropChunks } from './shrink.ts';
import { elementsOf, type Subject } from './subject.ts';
import { entry } from './sweep.ts';
import { listed } from './words.ts';

/** With at most so many operations, all pairs and triples are tried. */
const triedMax = 24;
/** The most operations to check in total, which takes some seconds. */
const workMax = 2_000_000;
/** If every write takes part in a search, one step of it counts as so many checked operations. */
const stepWork = 20;

/**
 * Finds the fewest operations that contradict the claim by themselves. None of them can be left out, and in a short
 * history no other two or three are enough. Most other operations cannot resolve the contradiction, because reads
 * need not have been made, and writes may have taken effect at any time, or never. Only other writes of the same
 * values could, so each result is also checked together with them.
 */
export function smallestWitness(
  checker: Checker,
  subject: Subject,
  witness: Witness,
  outOfTime: OutOfTime,
): Witness {
  const { operations } = witness;
  const isPlain = operations.length < 2 || operations.some(({ outcome }) => outcome === 'fail');
  if (checker.isSmall === true || isPlain) return witness;
  const parts = new HistoryParts(checker, subject, outOfTime);
  const all = subject.operations.filter(({ outcome }) => outcome !== 'fail');
  const wider = parts.readsShowWrites ? [parts.withWriters(operations), all] : [];
  const begin = [operations, ...wider].find((some) => parts.contradict(some));
  if (begin === undefined) return witness;
  let few = dropChunks(
    begin,
    () => true,
    (some) => (parts.contradict(some) ? some : null),
    parts.isOver,
  );
  const among = all.length <= triedMax ? all : few;
  for (let size = 2; size <= 3 && size < few.length && among.length <= triedMax; size += 1) {
    few = subsets(among, size).find((some) => parts.contradict(some)) ?? few;
  }
  return parts.found.get(few) ?? witness;
}

/** Checks parts of a history as if they were histories. */
class HistoryParts {
  readonly isOver: OutOfTime;
  readonly #checker: Checker;
  readonly #subject: Subject;
  /**
   * Whether reads show which writes they saw. The reads of counters, strings and locks show the result of all writes.
   */
  readonly readsShowWrites: boolean;
  /** By a part that contradicts the claim: the witness. */
  readonly found = new Map<readonly Operation[], Witness>();
  /** By version: all operations that may have written it. */
  readonly #writers = new Map<string, Operation[]>();
  #work = 0;

  constructor(checker: Checker, subject: Subject, outOfTime: OutOfTime) {
    this.#checker = checker;
    // A part of a history does not show all that its sessions have seen.
    this.#subject = { ...subject, blindWrites: 'all' };
    this.readsShowWrites = subject.kind.endsWith('register') || isCollection(subject.kind);
    this.isOver = () => {
      if (!this.readsShowWrites) this.#work += stepWork;
      return this.#work > workMax || outOfTime();
    };
    for (const operation of subject.operations) {
      if (operation.outcome === 'fail') continue;
      for (const { text } of this.#written(operation)) entry(this.#writers, text, () => []).push(operation);
    }
  }

  /** Whether a part contradicts the claim, also together with every other write of the values that it saw. */
  contradict(some: readonly Operation[]): boolean {
    const witness = this.#witnessOf(some);
    if (witness === null) return false;
    const whole = this.withWriters(some);
    if (whole.length > some.length && this.#witnessOf(whole) === null) return false;
    this.found.set(some, witness);
    return true;
  }

  /**
   * Adds every write of the values that a part saw, and of the values that these writes saw. A deletion can be the
   * reason why siblings do not show a value.
   */
  withWriters(some: readonly Operation[]): readonly Operation[] {
    if (!this.readsShowWrites) return some;
    const whole = new Set(some);
    for (const operation of whole) {
      const keys = this.#subject.kind === 'multi-value-register' ? this.#subject.steps[operation.id]! : [];
      for (const { key } of keys) {
        for (const deletion of this.#writers.get(versionOf(key, null).text) ?? []) whole.add(deletion);
      }
      for (const { text } of this.#shown(operation)) {
        for (const writer of this.#writers.get(text) ?? []) whole.add(writer);
      }
    }
    return [...whole].toSorted((a, b) => a.start - b.start);
  }

  #witnessOf(some: readonly Operation[]): Witness | null {
    if (this.isOver()) return null;
    this.#work += some.length;
    const finding = this.#checker.check(this.#historyOf(some), this.isOver);
    if (finding.verdict !== 'violated') return null;
    const { anomaly, why } = finding.witness;
    const namesOthers = why.some((sentence) => sentence.includes(otherSession));
    const plain = `these contradict each other, in every order of the other writes: ${listed(some)}`;
    return { anomaly, why: namesOthers ? [plain] : why, operations: some };
  }

  /**
   * A history of these operations only. The writes of all others become unknown operations, which may take effect at
   * any time, or never.
   */
  #historyOf(some: readonly Operation[]): Subject {
    const writes = this.readsShowWrites ? this.#writesSeen(some) : this.#otherWrites(some);
    const { length } = writes;
    const others = writes.map(({ key }, id): Operation => {
      const who = { process: -1 - id, session: `${otherSession} ${id}`, node: null };
      const when = { start: id, end: Infinity, startMs: null, endMs: null };
      const what = { f: 'write', key, input: null, output: null, outcome: 'info' } as const;
      return { id, ...who, ...when, ...what, final: false, line: 0 };
    });
    const named = some.map((operation, i) => ({
      ...operation,
      id: length + i,
      start: length + operation.start,
      end: length + operation.end,
    }));
    return {
      ...this.#subject,
      operations: [...others, ...named],
      steps: [...writes.map((step) => [step]), ...some.map(({ id }) => this.#subject.steps[id]!)],
    };
  }

  /**
   * The writes of values that `some` saw and did not write. A cas that changes nothing is not the source of its
   * value.
   */
  #writesSeen(some: readonly Operation[]): readonly KeyStep[] {
    const writers = new Map<string, Operation[]>();
    for (const operation of some) {
      for (const { text } of this.#written(operation)) entry(writers, text, () => []).push(operation);
    }
    const missing = new Map<string, Version>();
    for (const operation of some) {
      const isCas = this.#subject.steps[operation.id]!.some(({ kind }) => kind === 'cas');
      for (const version of this.#shown(operation)) {
        const sources = writers.get(version.text) ?? [];
        if (!sources.some((one) => !isCas || one !== operation)) missing.set(version.text, version);
      }
    }
    const { kind } = this.#subject;
    const writeOf = { list: 'append', set: 'add' } as const;
    const write = kind === 'list' || kind === 'set' ? writeOf[kind] : 'write';
    return [...missing.values()].map(({ key, value }): KeyStep => ({ kind: write, key, value }));
  }

  #otherWrites(some: readonly Operation[]): readonly KeyStep[] {
    const left = new Set(some);
    const { operations, steps } = this.#subject;
    return operations.flatMap((operation) =>
      left.has(operation) || operation.outcome === 'fail'
        ? []
        : steps[operation.id]!.filter(({ kind }) => kind !== 'read'),
    );
  }

  #written({ id }: Operation): readonly Version[] {
    return this.#subject.steps[id]!.flatMap(({ kind, key, value }) =>
      kind === 'read' ? [] : [versionOf(key, value)],
    );
  }

  /** The versions that an operation saw, except the initial value. */
  #shown({ id, outcome }: Operation): readonly Version[] {
    if (outcome !== 'ok') return [];
    const { kind, steps, initial } = this.#subject;
    return steps[id]!.flatMap((step) => {
      if (step.kind !== 'read' && step.kind !== 'cas') return [];
      const shown = step.kind === 'cas' ? step.from : step.value;
      const values = isCollection(kind)
        ? elementsOf(shown)
        : valuesIn(shown).filter((value) => formatValue(value) !== formatValue(initial));
      return values.map((value) => versionOf(step.key, value));
    });
  }
}

/** The name of sessions that are not in the history. Sentences that contain it are not shown. */
const otherSession = 'someone else';

interface Version {
  readonly key: string;
  readonly value: KeyStep['value'];
  readonly text: string;
}

function versionOf(key: string, value: KeyStep['value']): Version {
  return { key, value, text: `${key}\n${formatValue(value)}` };
}

function subsets<T>(items: readonly T[], size: number): readonly (readonly T[])[] {
  if (size === 0) return [[]];
  return items.flatMap((item, i) => subsets(items.slice(i + 1), size - 1).map((rest) => [item, ...rest]));
}
