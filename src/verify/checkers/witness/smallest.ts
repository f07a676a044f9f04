import type { Operation } from '../../history/operation.ts';
import type { KeyStep } from '../../history/steps.ts';
import { formatValue } from '../../history/value.ts';
import { alikeMax, type Checker, type OutOfTime, type Witness } from '../checker.ts';
import { copyName } from '../values/copies.ts';
import { Effort } from './effort.ts';
import { isCollection, valuesSeen } from '../values/provenance.ts';
import { dropChunks } from './shrink.ts';
import { elementsOf, withoutRead, type Subject } from '../subject.ts';
import { valueVersionsOf, type ValueVersions } from '../values/versions.ts';
import { entry } from '../walk.ts';
import { findBoundary } from '../../../lib/sorted.ts';
import { count } from '../../../lib/text.ts';
import { listed } from '../words.ts';

/** With at most so many operations, all pairs and triples are tried. */
const triedMax = 24;
/** If every write takes part in a search, one step of it counts as so many checked operations. */
const stepWork = 20;

/**
 * Finds the fewest operations that contradict the claim by themselves. None of them can be left out, and in a short
 * history no other two or three are enough. Most other operations cannot resolve the contradiction, because reads
 * need not have been made, and writes may have taken effect at any time, or never. Only other writes of the same
 * values could, so each result is also checked together with them. In the end the witness gets the writes
 * whose values its argument is about. If the effort ends before, the witness says so.
 */
export function smallestWitness(
  checker: Checker,
  subject: Subject,
  first: Witness,
  outOfTime: OutOfTime,
  isLate: OutOfTime = () => false,
): Witness {
  if (checker.isSmall === true || isPlain(first)) return first;
  const all = subject.operations.filter(({ outcome }) => outcome !== 'fail');
  const effort = new Effort(outOfTime, () => all.length > triedMax && isLate());
  const witness = shrinkInStages(first, all, new HistoryParts(checker, subject, effort), effort);
  const { cutShort } = effort;
  return cutShort === null || witness.operations.length <= 2 ? witness : { ...witness, cutShort };
}

function shrinkInStages(
  first: Witness,
  all: readonly Operation[],
  parts: HistoryParts,
  effort: Effort,
): Witness {
  const tail = first.shrink === undefined ? undefined : findTail(first.operations, parts);
  effort.beginStage();
  const witness = (tail === undefined ? first.shrink?.(() => effort.isOverAfterStep(0)) : undefined) ?? first;
  const { operations } = witness;
  if (isPlain(witness)) return witness;
  effort.beginStage();
  const begin = tail ?? widen(operations, all, parts);
  if (begin === undefined) return witness;
  let few = dropOperations(begin, parts, effort);
  const among = all.length <= triedMax ? all : few;
  for (let size = 2; size <= 3 && size < few.length && among.length <= triedMax; size += 1) {
    few = subsets(among, size).find((some) => parts.contradict(some)) ?? few;
  }
  if (parts.isOver() && few.length > Math.max(triedMax, operations.length)) return witness;
  effort.beginStage();
  const best = parts.finish(few);
  return { anomaly: best.anomaly, why: best.why, operations: best.operations };
}

/** Each halving earns the steps of a new stage, so the work goes on while it pays. */
function dropOperations(
  begin: readonly Operation[],
  parts: HistoryParts,
  effort: Effort,
): readonly Operation[] {
  let half = begin.length / 2;
  const test = (some: readonly Operation[]): readonly Operation[] | null => {
    if (!parts.contradict(some)) return null;
    if (some.length <= half) {
      half = some.length / 2;
      effort.beginStage();
    }
    return some;
  };
  return dropChunks(begin, () => true, test, parts.isOver);
}

function isPlain({ operations }: Witness): boolean {
  return operations.length < 2 || operations.some(({ outcome }) => outcome === 'fail');
}

/**
 * A long search names all operations up to its dead end. The last few of them are often enough, with the earlier ones
 * that may still take effect.
 */
function findTail(operations: readonly Operation[], parts: HistoryParts): readonly Operation[] | undefined {
  if (operations.length <= triedMax) return undefined;
  for (let size = 8; size < operations.length / 2; size *= 2) {
    const tail = operations.slice(-size);
    if (parts.contradict(tail)) return tail;
    const open = operations.slice(0, -size).filter(({ end }) => end > tail[0]!.start);
    const wider = [...open, ...tail];
    if (open.length > 0 && parts.contradict(wider)) return wider;
  }
  return undefined;
}

/** Finds a part that contradicts the claim, because a checker need not name all operations that its argument rests on. */
function widen(
  operations: readonly Operation[],
  all: readonly Operation[],
  parts: HistoryParts,
): readonly Operation[] | undefined {
  if (parts.contradict(operations)) return operations;
  if (!parts.readsShowWrites) return undefined;
  const wider = [inOrder([...operations, ...parts.otherWriters(operations)])];
  const from = findBoundary(all, ({ start }) => start < operations[0]!.start);
  const until = findBoundary(all, ({ start }) => start <= operations.at(-1)!.start);
  for (let more = triedMax; more < all.length; more *= 8)
    wider.push(all.slice(Math.max(0, from - more), until + more));
  return [...wider, all].find((some) => parts.contradict(some));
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
  readonly #found = new Map<readonly Operation[], Witness>();
  /** By version: all operations that may have written it. */
  readonly #writers = new Map<string, readonly Operation[]>();
  readonly #versions: ValueVersions;
  readonly #effort: Effort;

  constructor(checker: Checker, subject: Subject, effort: Effort) {
    this.#effort = effort;
    this.#checker = checker;
    // A part of a history does not show all that its sessions have seen.
    this.#subject = { ...subject, blindWrites: 'all' };
    this.readsShowWrites = subject.kind.endsWith('register') || isCollection(subject.kind);
    this.isOver = () => effort.isOverAfterStep(this.readsShowWrites ? 0 : stepWork);
    this.#versions = valueVersionsOf(subject);
  }

  /** Whether a part contradicts the claim, also together with every other write of the values that it saw. */
  contradict(some: readonly Operation[]): boolean {
    const witness = this.#witnessOf(some);
    if (witness === null) return false;
    const writers = this.otherWriters(some);
    if (writers.length > 0 && this.#witnessOf(some, { writers }) === null) return false;
    this.#found.set(some, witness);
    return true;
  }

  /** The other writes of the values that a part saw. A deletion can be the reason why siblings do not show a value. */
  otherWriters(some: readonly Operation[]): readonly Operation[] {
    if (!this.readsShowWrites) return [];
    const { kind, steps } = this.#subject;
    const deleted =
      kind === 'multi-value-register'
        ? some.flatMap(({ id }) => steps[id]!.map(({ key }) => versionOf(key, null)))
        : [];
    const versions = new Map(
      [...deleted, ...some.flatMap((one) => this.#shown(one))].map((one) => [one.text, one]),
    );
    const writers = new Set([...versions.values()].flatMap((one) => this.#writersOf(one)));
    return [...writers.difference(new Set(some))];
  }

  /** Completes the witness of a part. The times of the added writes can make some of its reads needless. */
  finish(few: readonly Operation[]): Witness {
    let best = this.#complete(few);
    if (best.operations.length === few.length || best.operations.length > triedMax) return best;
    for (let i = 0; i < best.operations.length; i += 1) {
      const some = best.operations.toSpliced(i, 1);
      const other = this.contradict(some) ? this.#complete(some) : best;
      if (other.operations.length < best.operations.length && !this.isOver()) [best, i] = [other, -1];
    }
    return best;
  }

  /**
   * The witness of a part that contradicts the claim, with the writes that a reader needs: one for each value that the
   * contradiction rests on, and those of equal values that would resolve it at another time or in another session.
   */
  #complete(few: readonly Operation[]): Witness {
    const found = this.#found.get(few)!;
    const others = this.otherWriters(few);
    if (others.length === 0) return found;
    const sources = this.#findSources(few, {});
    const rest = others.filter((one) => !sources.includes(one));
    const naming = (some: readonly Operation[]): Surroundings => ({
      writers: [...sources, ...some],
      loose: rest.filter((one) => !some.includes(one)),
    });
    const withOnly = (some: readonly Operation[]): Witness | null => this.#witnessOf(few, naming(some));
    const end = few.reduce((last, one) => Math.max(last, one.end === Infinity ? one.start : one.end), 0);
    const rivals = rest.filter((one) =>
      this.#written(one).some((version) => this.#writersOf(version).length > 1),
    );
    // With many loose writes of equal values, a search takes too long.
    if (rivals.length <= triedMax) {
      const needed = withOnly([]) === null ? this.#fewest(rest, (some) => withOnly(some) !== null) : [];
      // With the writes of equal values, the contradiction can rest on more values than without them.
      const more = this.#findSources(few, naming(needed));
      const whole = needed.length <= triedMax ? withOnly([...needed, ...more]) : null;
      if (whole !== null) return whole;
    }
    const named = this.#witnessOf(few, { writers: sources }) ?? {
      ...found,
      operations: inOrder([...few, ...sources]),
    };
    const left = rivals.filter(({ start }) => start < end).length;
    const note = `this also holds with the ${count(left, 'other write')} of the same values until then, not shown here`;
    return left === 0 ? named : { ...named, why: [...named.why, note] };
  }

  /** For each value that a part needs to see and does not write, the last write that began in time. */
  #findSources(few: readonly Operation[], around: Surroundings): readonly Operation[] {
    const { writers: named = [] } = around;
    const written = new Set([...few, ...named].flatMap((one) => this.#written(one)).map(({ text }) => text));
    // To hide an element that the part itself wrote would make a new contradiction.
    const { missing = [], copies = [] } = Object.groupBy(this.#findMissing(few, named), ({ text }) =>
      isCollection(this.#subject.kind) && written.has(text) ? 'copies' : 'missing',
    );
    const needed = this.#fewest(missing, (some) => {
      const hidden = new Set(missing.map(({ text }) => text)).difference(
        new Set(some.map(({ text }) => text)),
      );
      return this.#witnessOf(few, { ...around, hidden }) !== null;
    });
    const sources = [...copies, ...needed]
      .slice(this.isOver() ? -alikeMax : 0)
      .flatMap(({ reader, ...version }) => {
        const writers = this.#writersOf(version).filter((one) => !few.includes(one) && !named.includes(one));
        return writers.findLast(({ start }) => start < reader.end) ?? writers.slice(0, 1);
      });
    return [...new Set(sources)];
  }

  #fewest<T>(items: readonly T[], isEnough: (some: readonly T[]) => boolean): readonly T[] {
    return dropChunks(
      items,
      () => true,
      (some) => (isEnough(some) ? some : null),
      this.isOver,
    );
  }

  #witnessOf(some: readonly Operation[], around: Surroundings = {}): Witness | null {
    if (this.isOver()) return null;
    const named = inOrder([...some, ...(around.writers ?? [])]);
    const history = this.#historyOf(some, around);
    const { isOver } = this;
    const finding = this.#checker.check(history, isOver);
    this.#effort.countCheck(named.length, history.operations.length);
    if (finding.verdict !== 'violated') return null;
    const { witness } = finding;
    return {
      anomaly: witness.anomaly,
      operations: named,
      // Only the last of many parts needs its sentences, which can take more searches.
      get why(): readonly string[] {
        const { why } = witness.shrink?.(isOver) ?? witness;
        return why.some((sentence) => sentence.includes(otherSession))
          ? [`these contradict each other, in every order of the other writes: ${listed(named)}`]
          : why;
      },
    };
  }

  /**
   * A history of these operations only. The writes of all others become unknown operations, which may take effect at
   * any time, or never.
   */
  #historyOf(some: readonly Operation[], { writers = [], loose = [], hidden }: Surroundings): Subject {
    const { kind, steps } = this.#subject;
    const write = kind === 'list' ? 'append' : kind === 'set' ? 'add' : 'write';
    const writes = this.readsShowWrites
      ? this.#findMissing(some, [...writers, ...loose]).map(({ key, value }): KeyStep => ({
          kind: write,
          key,
          value,
        }))
      : this.#otherWrites(some);
    const { length } = writes;
    const others = writes.map(({ key }, id): Operation => {
      const who = { process: -1 - id, session: `${otherSession} ${id}`, node: null };
      const when = { start: id, end: Infinity, startMs: null, endMs: null };
      const what = { f: 'write', key, input: null, output: null, outcome: 'info' } as const;
      return { id, ...who, ...when, ...what, final: false, line: 0 };
    });
    const strangers = loose.map((one, i): Operation => {
      const who = { process: -1 - length - i, session: `${otherSession} ${length + i}` };
      return { ...one, ...who, outcome: 'info', end: Infinity };
    });
    const whole = inOrder([...some, ...writers, ...strangers]);
    const readers = new Set(some);
    const stepsOf = (one: Operation): readonly KeyStep[] => {
      const own = steps[one.id]!;
      if (!readers.has(one)) return own.flatMap(withoutRead);
      return hidden === undefined ? own : own.flatMap((step) => hide(step, hidden, kind));
    };
    const named = whole.map((operation, i) => ({
      ...operation,
      id: length + i,
      start: length + operation.start,
      end: length + operation.end,
    }));
    return {
      ...this.#subject,
      operations: [...others, ...named],
      steps: [...writes.map((step) => [step]), ...whole.map(stepsOf)],
    };
  }

  /**
   * The values that `some` saw, and that neither they nor `others` wrote in time, except the initial value. A cas that
   * changes nothing is not the source of its value.
   */
  #findMissing(
    some: readonly Operation[],
    others: readonly Operation[],
  ): readonly (Version & { readonly reader: Operation })[] {
    const { kind, steps, initial } = this.#subject;
    const writers = new Map<string, Operation[]>();
    for (const operation of [...some, ...others]) {
      for (const { text } of this.#written(operation)) entry(writers, text, () => []).push(operation);
    }
    const missing = new Map<string, Version & { readonly reader: Operation }>();
    for (const reader of some) {
      if (reader.outcome !== 'ok') continue;
      const isCas = steps[reader.id]!.some((step) => step.kind === 'cas');
      for (const version of this.#shown(reader)) {
        if (!isCollection(kind) && formatValue(version.value) === formatValue(initial)) continue;
        const [own, all] = [writers.get(version.text) ?? [], this.#writersOf(version)];
        const isInTime = (one: Operation): boolean => one.start < reader.end && (!isCas || one !== reader);
        const lacksCopy = own.length < version.copy && (version.copy === 1 || version.copy <= all.length);
        if (lacksCopy || (version.copy === 1 && !own.some(isInTime) && all.some(isInTime)))
          entry(missing, copyName(version.text, version.copy), () => ({ ...version, reader }));
      }
    }
    return [...missing.values()];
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

  #writersOf({ key, value, text }: Version): readonly Operation[] {
    return entry(this.#writers, text, () => this.#versions.writersOf(key, value));
  }

  #written({ id }: Operation): readonly Version[] {
    return this.#subject.steps[id]!.flatMap(({ kind, key, value }) =>
      kind === 'read' ? [] : [versionOf(key, value)],
    );
  }

  /** The versions that an operation saw, or that it had to find if it happened. */
  #shown({ id }: Operation): readonly (Version & { readonly copy: number })[] {
    const { kind, steps } = this.#subject;
    return steps[id]!.flatMap((step) => {
      const copies = new Map<string, number>();
      return valuesSeen(step, kind).map((value) => {
        const { key, text } = versionOf(step.key, value);
        const copy = kind === 'list' ? (copies.get(text) ?? 0) + 1 : 1;
        copies.set(text, copy);
        return { key, value, text, copy };
      });
    });
  }
}

/** The operations that are checked together with a part of a history. */
interface Surroundings {
  /** Operations of which only the writes count. */
  readonly writers?: readonly Operation[];
  /** The same, but in no known session, and they may take effect at any time after their start, or never. */
  readonly loose?: readonly Operation[];
  /** Versions that the reads of the part do not show. */
  readonly hidden?: ReadonlySet<string>;
}

function hide(step: KeyStep, hidden: ReadonlySet<string>, kind: Subject['kind']): readonly KeyStep[] {
  const isShown = (value: KeyStep['value']): boolean => !hidden.has(versionOf(step.key, value).text);
  if (valuesSeen(step, kind).every(isShown)) return [step];
  return isCollection(kind)
    ? [{ ...step, value: elementsOf(step.value).filter(isShown) }]
    : withoutRead(step);
}

function inOrder(operations: readonly Operation[]): readonly Operation[] {
  return operations.toSorted((a, b) => a.start - b.start);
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
