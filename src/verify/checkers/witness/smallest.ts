/**
 * Shrinks a violation to its *witness*: the fewest operations that contradict the claim by themselves. For example, a
 * history of thousands of operations may come down to `write x=1, write x=2, read x → 1`.
 *
 * The search checks *parts* of the history as if they were histories. Such a check leaves out all other reads, and lets
 * the other writes take effect at any time, or never. So a contradiction in a part is one in the whole history, unless
 * another write of a value that the part saw resolves it. Each part is therefore also checked together with those
 * writes. In the end the witness gets the writes of the values that its argument rests on (their *sources*).
 */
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
/** For counters, strings and locks, each check includes all writes. One step then counts as this many operations. */
const stepWork = 20;

/**
 * No operation of the result can be left out, and in a short history no other two or three are enough. But if the
 * effort ends before that, the witness says so (`cutShort`). Reads of counters, strings and locks depend on many
 * writes, so for them the result is the smallest one that a short search finds.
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
  // Stage 1, only for a checker that has searched for an order and names all operations that it tried. Take the last of
  // them if they are enough, and otherwise let the checker shrink its own witness.
  const tail = first.shrink === undefined ? undefined : findTail(first.operations, parts);
  effort.beginStage();
  let witness = first;
  if (tail === undefined && first.shrink !== undefined)
    witness = first.shrink(() => effort.isOverAfterStep(0));
  if (isPlain(witness)) return witness;

  // Stage 2: find a part that contradicts the claim, drop operations from it, and then try all pairs and triples.
  effort.beginStage();
  const start = tail ?? widen(witness.operations, all, parts);
  if (start === undefined) return witness;
  let part = dropOperations(start, parts, effort);
  const candidates = all.length <= triedMax ? all : part;
  for (let size = 2; size <= 3 && size < part.length && candidates.length <= triedMax; size += 1) {
    part = subsets(candidates, size).find((some) => parts.contradict(some)) ?? part;
  }
  if (parts.isOver() && part.length > Math.max(triedMax, witness.operations.length)) return witness;

  // Stage 3: add the writes that a person needs to follow the argument.
  effort.beginStage();
  const best = parts.finish(part);
  return { anomaly: best.anomaly, why: best.why, operations: best.operations };
}

/** Drops operations while the rest still contradicts the claim. Each time the part has halved, it gets new effort. */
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

/** Whether a witness needs no shrinking: it has one operation, or it is about a failed write. */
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

/** Finds a part that contradicts the claim. A checker need not name all operations that its argument rests on. */
function widen(
  operations: readonly Operation[],
  all: readonly Operation[],
  parts: HistoryParts,
): readonly Operation[] | undefined {
  if (parts.contradict(operations)) return operations;
  if (!parts.readsShowWrites) return undefined;
  // First add the other writes of the same values. Then try ever wider stretches of the history around the operations.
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
  contradict(part: readonly Operation[]): boolean {
    const witness = this.#witnessOf(part);
    if (witness === null) return false;
    const writers = this.otherWriters(part);
    if (writers.length > 0 && this.#witnessOf(part, { writers }) === null) return false;
    this.#found.set(part, witness);
    return true;
  }

  /** The other writes of the values that a part saw. A deletion can be the reason why siblings do not show a value. */
  otherWriters(part: readonly Operation[]): readonly Operation[] {
    if (!this.readsShowWrites) return [];
    const { kind, steps } = this.#subject;
    const deleted =
      kind === 'multi-value-register'
        ? part.flatMap(({ id }) => steps[id]!.map(({ key }) => versionOf(key, null)))
        : [];
    const seen = part.flatMap((operation) => this.#versionsSeenBy(operation));
    const versions = new Map([...deleted, ...seen].map((version) => [version.text, version]));
    const writers = new Set([...versions.values()].flatMap((version) => this.#writersOf(version)));
    return [...writers.difference(new Set(part))];
  }

  /** Completes the witness of a part. The times of the added writes can make some of its reads needless. */
  finish(part: readonly Operation[]): Witness {
    let best = this.#complete(part);
    if (best.operations.length === part.length || best.operations.length > triedMax) return best;
    for (let i = 0; i < best.operations.length; i += 1) {
      const some = best.operations.toSpliced(i, 1);
      const smaller = this.contradict(some) ? this.#complete(some) : best;
      if (smaller.operations.length < best.operations.length && !this.isOver()) {
        best = smaller;
        // Start again with the first operation.
        i = -1;
      }
    }
    return best;
  }

  /**
   * The witness of a part that contradicts the claim, with the writes that explain it: one for each value that the
   * contradiction rests on, and those of equal values that would resolve it at another time or in another session.
   */
  #complete(part: readonly Operation[]): Witness {
    const found = this.#found.get(part)!;
    const others = this.otherWriters(part);
    if (others.length === 0) return found;

    const sources = this.#findSources(part, {});
    const nonSources = others.filter((write) => !sources.includes(write));
    // The writes that the witness does not show are `loose`: they may take effect at any time.
    const showing = (some: readonly Operation[]): Surroundings => ({
      writers: [...sources, ...some],
      loose: nonSources.filter((write) => !some.includes(write)),
    });
    const witnessWith = (some: readonly Operation[]): Witness | null => this.#witnessOf(part, showing(some));

    // A *rival* is another write of a value that has several. With many loose rivals, a search takes too long.
    const rivals = nonSources.filter((write) =>
      this.#versionsWrittenBy(write).some((version) => this.#writersOf(version).length > 1),
    );
    if (rivals.length <= triedMax) {
      const needed =
        witnessWith([]) === null ? this.#fewest(nonSources, (some) => witnessWith(some) !== null) : [];
      // With the writes of equal values, the contradiction can rest on more values than without them.
      const moreSources = this.#findSources(part, showing(needed));
      const whole = needed.length <= triedMax ? witnessWith([...needed, ...moreSources]) : null;
      if (whole !== null) return whole;
    }

    // Otherwise show only the sources, and count the rivals in a sentence.
    const witness = this.#witnessOf(part, { writers: sources }) ?? {
      ...found,
      operations: inOrder([...part, ...sources]),
    };
    const lastMoment = part.reduce(
      (last, { start, end }) => Math.max(last, end === Infinity ? start : end),
      0,
    );
    const hiddenCount = rivals.filter(({ start }) => start < lastMoment).length;
    const note = `this also holds with the ${count(hiddenCount, 'other write')} of the same values until then, not shown here`;
    return hiddenCount === 0 ? witness : { ...witness, why: [...witness.why, note] };
  }

  /** For each value that a part needs to see and does not write, the last write that began in time. */
  #findSources(part: readonly Operation[], around: Surroundings): readonly Operation[] {
    const { writers: named = [] } = around;
    const written = new Set(
      [...part, ...named].flatMap((operation) => this.#versionsWrittenBy(operation)).map(({ text }) => text),
    );
    // To hide an element that the part itself wrote would make a new contradiction.
    const { missing = [], copies = [] } = Object.groupBy(this.#findMissing(part, named), ({ text }) =>
      isCollection(this.#subject.kind) && written.has(text) ? 'copies' : 'missing',
    );

    // A value is needed if the contradiction goes away once the reads do not show it.
    const textsOf = (versions: readonly Version[]): Set<string> => new Set(versions.map(({ text }) => text));
    const needed = this.#fewest(missing, (shown) => {
      const hidden = textsOf(missing).difference(textsOf(shown));
      return this.#witnessOf(part, { ...around, hidden }) !== null;
    });

    // If the effort has ended, many values may be left, and only the last few get their write.
    const sources = new Set<Operation>();
    for (const version of [...copies, ...needed].slice(this.isOver() ? -alikeMax : 0)) {
      const writers = this.#writersOf(version).filter(
        (write) => !part.includes(write) && !named.includes(write),
      );
      const source = writers.findLast(({ start }) => start < version.reader.end) ?? writers[0];
      if (source !== undefined) sources.add(source);
    }
    return [...sources];
  }

  #fewest<T>(items: readonly T[], isEnough: (some: readonly T[]) => boolean): readonly T[] {
    return dropChunks(
      items,
      () => true,
      (some) => (isEnough(some) ? some : null),
      this.isOver,
    );
  }

  /** Runs the checker on a part. Null: the part does not violate the claim, or the effort is used up. */
  #witnessOf(part: readonly Operation[], around: Surroundings = {}): Witness | null {
    if (this.isOver()) return null;
    const named = inOrder([...part, ...(around.writers ?? [])]);
    const history = this.#historyOf(part, around);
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
  #historyOf(part: readonly Operation[], { writers = [], loose = [], hidden }: Surroundings): Subject {
    const { kind, steps } = this.#subject;
    const writeKind = kind === 'list' ? 'append' : kind === 'set' ? 'add' : 'write';
    const writes = this.readsShowWrites
      ? this.#findMissing(part, [...writers, ...loose]).map(({ key, value }): KeyStep => ({
          kind: writeKind,
          key,
          value,
        }))
      : this.#otherWrites(part);
    const { length } = writes;

    const unknownWrites = writes.map(({ key }, id): Operation => {
      const who = { process: -1 - id, session: `${otherSession} ${id}`, node: null };
      const when = { start: id, end: Infinity, startMs: null, endMs: null };
      const what = { f: 'write', key, input: null, output: null, outcome: 'info' } as const;
      return { id, ...who, ...when, ...what, final: false, line: 0 };
    });
    const looseWrites = loose.map((operation, i): Operation => {
      const who = { process: -1 - length - i, session: `${otherSession} ${length + i}` };
      return { ...operation, ...who, outcome: 'info', end: Infinity };
    });

    const whole = inOrder([...part, ...writers, ...looseWrites]);
    const readers = new Set(part);
    const stepsOf = (operation: Operation): readonly KeyStep[] => {
      const ownSteps = steps[operation.id]!;
      if (!readers.has(operation)) return ownSteps.flatMap(withoutRead);
      return hidden === undefined ? ownSteps : ownSteps.flatMap((step) => hide(step, hidden, kind));
    };

    // The unknown writes begin before everything else, so all other ids and times move up.
    const named = whole.map((operation, i) => ({
      ...operation,
      id: length + i,
      start: length + operation.start,
      end: length + operation.end,
    }));
    return {
      ...this.#subject,
      operations: [...unknownWrites, ...named],
      steps: [...writes.map((step) => [step]), ...whole.map(stepsOf)],
    };
  }

  /**
   * The values that `part` saw, but that no operation of `part` or `others` began to write before the read ended. The
   * initial value is left out. A cas that changes nothing is not the source of its own value.
   */
  #findMissing(
    part: readonly Operation[],
    others: readonly Operation[],
  ): readonly (Version & { readonly reader: Operation })[] {
    const { kind, steps, initial } = this.#subject;
    const writers = new Map<string, Operation[]>();
    for (const operation of [...part, ...others]) {
      for (const { text } of this.#versionsWrittenBy(operation))
        entry(writers, text, () => []).push(operation);
    }

    const missing = new Map<string, Version & { readonly reader: Operation }>();
    for (const reader of part) {
      if (reader.outcome !== 'ok') continue;
      const isCas = steps[reader.id]!.some((step) => step.kind === 'cas');
      for (const version of this.#versionsSeenBy(reader)) {
        if (!isCollection(kind) && formatValue(version.value) === formatValue(initial)) continue;
        const inPart = writers.get(version.text) ?? [];
        const inHistory = this.#writersOf(version);
        const isInTime = (write: Operation): boolean =>
          write.start < reader.end && (!isCas || write !== reader);
        const isFirstCopy = version.copy === 1;
        const lacksCopy = inPart.length < version.copy && (isFirstCopy || version.copy <= inHistory.length);
        const lacksTimelyWrite = isFirstCopy && !inPart.some(isInTime) && inHistory.some(isInTime);
        if (lacksCopy || lacksTimelyWrite)
          entry(missing, copyName(version.text, version.copy), () => ({ ...version, reader }));
      }
    }
    return [...missing.values()];
  }

  #otherWrites(part: readonly Operation[]): readonly KeyStep[] {
    const inPart = new Set(part);
    const { operations, steps } = this.#subject;
    return operations.flatMap((operation) =>
      inPart.has(operation) || operation.outcome === 'fail'
        ? []
        : steps[operation.id]!.filter(({ kind }) => kind !== 'read'),
    );
  }

  #writersOf({ key, value, text }: Version): readonly Operation[] {
    return entry(this.#writers, text, () => this.#versions.writersOf(key, value));
  }

  #versionsWrittenBy({ id }: Operation): readonly Version[] {
    return this.#subject.steps[id]!.flatMap(({ kind, key, value }) =>
      kind === 'read' ? [] : [versionOf(key, value)],
    );
  }

  /** The versions that an operation saw, or that it had to find if it happened. */
  #versionsSeenBy({ id }: Operation): readonly (Version & { readonly copy: number })[] {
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

/** A step as if its read had not shown the hidden versions. */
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

/** A value of a key. `text` is equal for equal versions. */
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
