import type { Operation } from '../../history/operation.ts';
import type { KeyStep } from '../../history/steps.ts';
import { formatValue, isList, printValue, type Value } from '../../history/value.ts';
import { timeIsUp, unknown, violated, type Finding, type OutOfTime } from '../checker.ts';
import { isCollection, valuesSeen } from './provenance.ts';
import { elementsOf, oncePerSubject, withoutRead, type Subject } from '../subject.ts';
import { entry } from '../walk.ts';
import { listed } from '../words.ts';

/** One of several sources of a value, under a name of its own. The initial value has no write, and keeps its name. */
interface Source {
  readonly write: Operation | null;
  /** The index of the step in its operation. */
  readonly index: number;
  readonly name: Value;
}

/** A step that shows a value with several sources. */
interface OpenRead {
  readonly operation: Operation;
  readonly index: number;
}

/** The most steps and elements to check in one search, which takes one to a few seconds. */
const workMax = 500_000;
/** With more open reads, one check for each of them is too much work already. */
const openMax = 300;

const tooMany =
  'values are written more than once, and there are too many ways to match reads with their writes';

/**
 * Decides a claim whose checker needs unique values. Writes of equal values get different names, and the claim holds if
 * the reads can show these names so that it does. Reads without a choice so far are left out: that never makes a violation.
 * `inRealTime`, for sets and lists: a read shows no write that began after its end.
 */
export function checkRenamed(
  subject: Subject,
  check: (unique: Subject) => Finding,
  outOfTime: OutOfTime,
  inRealTime = false,
): Finding {
  const names = renameWrites(subject);
  if (names === null) return check(subject);
  const { open, steps, size, added, sources } = names;
  const others = inRealTime ? check(withoutRepeated(subject, sources)) : null;
  if (others !== null && others.verdict !== 'valid') return others;
  if (added > workMax || (open.length > openMax && !inRealTime)) return unknown(tooMany);
  const chosen = new Map<OpenRead, KeyStep>();
  const choicesOf = ({ operation, index }: OpenRead): Generator<KeyStep> =>
    renameRead(subject, { operation, index }, steps[operation.id]![index]!, sources, inRealTime);
  let work = 0;
  const checkWith = (choice: (read: OpenRead) => KeyStep | undefined): Finding => {
    work += size + added;
    const all = [...steps];
    for (const read of open.toReversed()) {
      const own = all[read.operation.id]!;
      const step = choice(read);
      all[read.operation.id] = own.toSpliced(
        read.index,
        1,
        ...(step === undefined ? withoutRead(own[read.index]!) : [step]),
      );
    }
    return check({ ...subject, steps: all });
  };
  const likely = checkWith((read) => choicesOf(read).next().value as KeyStep);
  if (likely.verdict !== 'violated' || open.length === 0) return likely;
  const certain = checkWith(() => undefined);
  if (certain.verdict !== 'valid') return certain;
  const involved = new Set<Operation>();
  // Reads that had no choice left go first, so that the search does not vary reads that have no part in their failure.
  const failures = new Map(
    open.map((read) => [read, Number(likely.witness.operations.includes(read.operation))]),
  );
  const search = (soFar: Finding): Finding | null => {
    const left = open.filter((read) => !chosen.has(read));
    if (left.length === 0) return soFar;
    const read = left.reduce((a, b) => (failures.get(b)! > failures.get(a)! ? b : a));
    let fitted = false;
    for (const step of choicesOf(read)) {
      if (work > workMax) return unknown(tooMany);
      if (outOfTime()) return unknown(timeIsUp);
      chosen.set(read, step);
      const finding = checkWith((one) => chosen.get(one));
      if (finding.verdict === 'violated') {
        for (const one of [read.operation, ...finding.witness.operations]) involved.add(one);
        continue;
      }
      fitted = true;
      const found = finding.verdict === 'valid' ? search(finding) : finding;
      if (found !== null) return found;
    }
    chosen.delete(read);
    if (!fitted) failures.set(read, failures.get(read)! + 1);
    return null;
  };
  const found = search(certain);
  if (found !== null) return found;
  const few = [...involved].toSorted((a, b) => a.start - b.start);
  return violated(
    null,
    [`whichever writes of equal values the reads show, these contradict each other: ${listed(few)}`],
    few,
  );
}

/** Sets or lists with only their unique elements. A violation among these needs no search. */
function withoutRepeated(subject: Subject, sources: Renamed['sources']): Subject {
  const keep = (step: KeyStep): readonly KeyStep[] => {
    const isUnique = (value: Value): boolean => sources(step.key, value) === undefined;
    if (step.kind === 'read') return [{ ...step, value: elementsOf(step.value).filter(isUnique) }];
    return isUnique(step.value) ? [step] : [];
  };
  return { ...subject, steps: subject.steps.map((own) => own.flatMap(keep)) };
}

interface Renamed {
  /** The steps of the history, with the new names in its writes. */
  readonly steps: Subject['steps'];
  readonly open: readonly OpenRead[];
  /** The work of one check. */
  readonly size: number;
  /** The work to choose names for all open reads once. */
  readonly added: number;
  /** The sources of a value in the order in which they began, if it has several. */
  sources(key: string, value: Value): readonly Source[] | undefined;
}

/** Null: all values are unique. */
const renameWrites = oncePerSubject((subject): Renamed | null => {
  const { kind, operations, initial } = subject;
  const atFirst = isCollection(kind) ? (isList(initial) ? initial : []) : [initial];
  const initials = new Set(atFirst.map(formatValue));
  const happened = operations.filter(({ outcome }) => outcome !== 'fail');
  const written = new Map<string, Set<string>>();
  const repeated = new Map<string, Map<string, Source[]>>();
  for (const { id } of happened) {
    for (const { kind: does, key, value } of subject.steps[id]!) {
      if (does === 'read') continue;
      const text = formatValue(value);
      const known = entry(written, key, () => new Set(initials));
      if (known.size < known.add(text).size) continue;
      entry(repeated, key, () => new Map<string, Source[]>()).set(
        text,
        initials.has(text) ? [{ write: null, index: 0, name: value }] : [],
      );
    }
  }
  if (repeated.size === 0) return null;
  const sources = (key: string, value: Value): Source[] | undefined =>
    repeated.get(key)?.get(formatValue(value));
  const steps = [...subject.steps];
  const open: OpenRead[] = [];
  let [size, added] = [0, 0];
  for (const operation of happened) {
    steps[operation.id] = steps[operation.id]!.map((step, index) => {
      const seen = operation.outcome === 'ok' ? valuesSeen(step, kind) : [];
      size += Math.max(1, seen.length);
      for (const value of isCollection(kind) ? seen : []) added += sources(step.key, value)?.length ?? 0;
      if (seen.some((value) => sources(step.key, value) !== undefined)) open.push({ operation, index });
      const others = step.kind === 'read' ? undefined : sources(step.key, step.value);
      if (others === undefined) return step;
      let name = `${printValue(step.value)} (source ${others.length + 1})`;
      while (written.get(step.key)!.has(formatValue(name))) name += "'";
      others.push({ write: operation, index, name });
      return { ...step, value: name };
    });
  }
  return { steps, open, size, added, sources };
});

/** Each way in which a step can show the new names, the most likely one first. */
function* renameRead(
  { kind }: Subject,
  { operation: read, index }: OpenRead,
  step: KeyStep,
  sources: Renamed['sources'],
  inRealTime: boolean,
): Generator<KeyStep> {
  const namesOf = (value: Value, min: number): readonly Value[] => {
    const all = sources(step.key, value)!;
    const { begun = [], later = [] } = Object.groupBy(all, ({ write, index: at }) =>
      (write === read ? at < index : write === null || write.start < read.end) ? 'begun' : 'later',
    );
    const names = [...(isCollection(kind) ? begun : begun.toReversed()), ...later].map(({ name }) => name);
    return inRealTime ? names.slice(0, Math.max(begun.length, min)) : names;
  };
  if (!isCollection(kind)) {
    for (const name of namesOf(step.kind === 'cas' ? step.from : step.value, 1)) {
      yield step.kind === 'cas' ? { ...step, from: name } : { ...step, value: name };
    }
    return;
  }
  const elements = elementsOf(step.value);
  const repeated = elements.filter((element) => sources(step.key, element) !== undefined);
  const groups = [...Map.groupBy(repeated, formatValue)];
  const ways = groups.map(([, copies]) => {
    const names = namesOf(copies[0]!, copies.length);
    return () => (kind === 'set' ? someOf(names) : arrange(names, copies.length));
  });
  for (const way of combine(ways)) {
    const left = new Map(groups.map(([text], i) => [text, [...way[i]!]]));
    const value = elements.flatMap(
      (element) => left.get(formatValue(element))?.splice(0, kind === 'set' ? Infinity : 1) ?? [element],
    );
    yield { ...step, value };
  }
}

/** An element of a set stands for one or more of its additions. */
function* someOf(names: readonly Value[]): Generator<readonly Value[]> {
  for (const taken of combine(names.toReversed().map((name) => () => [[name], []].values()))) {
    if (taken.some(({ length }) => length > 0)) yield taken.flatMap((one) => one);
  }
}

/** Each copy in a list stands for another append. If there are too many copies, a name shows twice. */
function* arrange(names: readonly Value[], copies: number): Generator<readonly Value[]> {
  if (copies > names.length) {
    yield Array.from({ length: copies }, (_, i) => names[i % names.length]!);
    return;
  }
  const ways = Array.from({ length: copies }, (_, i) => () => names.slice(i).keys());
  for (const picks of combine(ways)) {
    const left = [...names];
    yield picks.map((pick) => left.splice(pick, 1)[0]!);
  }
}

/** Each combination of one item from each sequence, as an odometer counts. No sequence is empty. */
function* combine<T>(sequences: readonly (() => Iterator<T>)[]): Generator<readonly T[]> {
  const running = sequences.map((begin) => begin());
  const items = running.map((one) => one.next().value as T);
  for (let i = 0; i < running.length;) {
    if (i === 0) yield items;
    const next = running[i]!.next();
    if (next.done === true) running[i] = sequences[i]!();
    items[i] = (next.done === true ? running[i]!.next() : next).value as T;
    i = next.done === true ? i + 1 : 0;
  }
}
