/**
 * Lets a checker that needs unique values judge a history in which values repeat. Each write of a repeated value (a
 * *source* of it) gets a name of its own, and a search tries the names that the reads may show:
 *
 *     write x=1              write x=1              read x → 1
 *     write x=1 (source 1)   write x=1 (source 2)   read x → 1 (source 2), or else 1 (source 1)
 *
 * The claim holds if it holds for some choice. The search has a fixed amount of work, and then gives `unknown`.
 */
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

/** A step that shows a value with several sources. `index` is that of the step in its operation. */
interface AmbiguousRead {
  readonly operation: Operation;
  readonly index: number;
}

/** The most steps and elements to check in one search, which takes one to a few seconds. */
const maxWork = 500_000;
/** With more ambiguous reads, one check for each of them is too much work already. */
const maxAmbiguousReads = 300;

const tooMany =
  'values are written more than once, and there are too many ways to match reads with their writes';

/**
 * `check` is the checker for unique values. `inRealTime`, for sets and lists: a read shows no write that began after its
 * end.
 */
export function checkRenamed(
  subject: Subject,
  check: (unique: Subject) => Finding,
  outOfTime: OutOfTime,
  inRealTime = false,
): Finding {
  const renamed = renameWrites(subject);
  if (renamed === null) return check(subject);
  const { ambiguous, steps, checkWork, namingWork, sources } = renamed;

  const ofUniqueElements = inRealTime ? check(withoutRepeated(subject, sources)) : null;
  if (ofUniqueElements !== null && ofUniqueElements.verdict !== 'valid') return ofUniqueElements;
  if (namingWork > maxWork || (ambiguous.length > maxAmbiguousReads && !inRealTime)) return unknown(tooMany);

  let work = 0;
  const checkWith = (choose: Choose): Finding => {
    work += checkWork + namingWork;
    return check({ ...subject, steps: applyChoices(renamed, choose) });
  };
  const choicesOf = (read: AmbiguousRead): Generator<KeyStep> =>
    renameRead(subject, read, steps[read.operation.id]![read.index]!, sources, inRealTime);

  // Two checks often decide: the most likely choice for each read, and the history without the ambiguous reads.
  const likely = checkWith((read) => choicesOf(read).next().value as KeyStep);
  if (likely.verdict !== 'violated' || ambiguous.length === 0) return likely;
  const withoutAmbiguous = checkWith(() => undefined);
  if (withoutAmbiguous.verdict !== 'valid') return withoutAmbiguous;

  // Otherwise backtrack. The read that has most often had no choice left goes first, so that the search does not vary
  // reads that have no part in its failure. The search returns null if no choice fits.
  const chosen = new Map<AmbiguousRead, KeyStep>();
  const involved = new Set<Operation>();
  const failures = new Map(
    ambiguous.map((read) => [read, Number(likely.witness.operations.includes(read.operation))]),
  );
  const search = (soFar: Finding): Finding | null => {
    const undecided = ambiguous.filter((read) => !chosen.has(read));
    if (undecided.length === 0) return soFar;
    const read = undecided.reduce((a, b) => (failures.get(b)! > failures.get(a)! ? b : a));

    let hasFitted = false;
    for (const step of choicesOf(read)) {
      if (work > maxWork) return unknown(tooMany);
      if (outOfTime()) return unknown(timeIsUp);
      chosen.set(read, step);
      const finding = checkWith((other) => chosen.get(other));
      if (finding.verdict === 'violated') {
        for (const operation of [read.operation, ...finding.witness.operations]) involved.add(operation);
        continue;
      }
      hasFitted = true;
      const result = finding.verdict === 'valid' ? search(finding) : finding;
      if (result !== null) return result;
    }

    chosen.delete(read);
    if (!hasFitted) failures.set(read, failures.get(read)! + 1);
    return null;
  };
  return search(withoutAmbiguous) ?? describeNoChoice(involved);
}

/** Gives the step with which a read shows the new names. Undefined: leave the read out, which never makes a violation. */
type Choose = (read: AmbiguousRead) => KeyStep | undefined;

function applyChoices({ ambiguous, steps }: Renamed, choose: Choose): Subject['steps'] {
  const result = [...steps];
  // From the last read to the first, so that removing a step does not move the indexes of the others.
  for (const read of ambiguous.toReversed()) {
    const ofOperation = result[read.operation.id]!;
    const step = choose(read);
    const replacement = step === undefined ? withoutRead(ofOperation[read.index]!) : [step];
    result[read.operation.id] = ofOperation.toSpliced(read.index, 1, ...replacement);
  }
  return result;
}

function describeNoChoice(involved: ReadonlySet<Operation>): Finding {
  const operations = [...involved].toSorted((a, b) => a.start - b.start);
  const why = `whichever writes of equal values the reads show, these contradict each other: ${listed(operations)}`;
  return violated(null, [why], operations);
}

/** Sets or lists with only their unique elements. A violation among these needs no search. */
function withoutRepeated(subject: Subject, sources: Renamed['sources']): Subject {
  const keep = (step: KeyStep): readonly KeyStep[] => {
    const isUnique = (value: Value): boolean => sources(step.key, value) === undefined;
    if (step.kind === 'read') return [{ ...step, value: elementsOf(step.value).filter(isUnique) }];
    return isUnique(step.value) ? [step] : [];
  };
  return { ...subject, steps: subject.steps.map((steps) => steps.flatMap(keep)) };
}

interface Renamed {
  /** The steps of the history, with the new names in its writes. */
  readonly steps: Subject['steps'];
  readonly ambiguous: readonly AmbiguousRead[];
  /** The work of one check. */
  readonly checkWork: number;
  /** The work to choose names for all ambiguous reads once. */
  readonly namingWork: number;
  /** The sources of a value in the order in which they began, if it has several. */
  sources(key: string, value: Value): readonly Source[] | undefined;
}

/** Null: all values are unique. */
const renameWrites = oncePerSubject((subject): Renamed | null => {
  const { kind, operations, initial } = subject;
  const initialValues = isCollection(kind) ? (isList(initial) ? initial : []) : [initial];
  const initialTexts = new Set(initialValues.map(formatValue));
  const happened = operations.filter(({ outcome }) => outcome !== 'fail');

  // Find the values that are written twice, or that are written and also initial.
  const written = new Map<string, Set<string>>();
  const repeated = new Map<string, Map<string, Source[]>>();
  for (const { id } of happened) {
    for (const { kind: stepKind, key, value } of subject.steps[id]!) {
      if (stepKind === 'read') continue;
      const text = formatValue(value);
      const texts = entry(written, key, () => new Set(initialTexts));
      if (!texts.has(text)) {
        texts.add(text);
        continue;
      }
      entry(repeated, key, () => new Map<string, Source[]>()).set(
        text,
        initialTexts.has(text) ? [{ write: null, index: 0, name: value }] : [],
      );
    }
  }
  if (repeated.size === 0) return null;

  // Give each write of such a value its name, and collect the reads that show such a value.
  const sources = (key: string, value: Value): Source[] | undefined =>
    repeated.get(key)?.get(formatValue(value));
  const steps = [...subject.steps];
  const ambiguous: AmbiguousRead[] = [];
  let checkWork = 0;
  let namingWork = 0;
  for (const operation of happened) {
    steps[operation.id] = steps[operation.id]!.map((step, index) => {
      const shown = operation.outcome === 'ok' ? valuesSeen(step, kind) : [];
      checkWork += Math.max(1, shown.length);
      for (const value of isCollection(kind) ? shown : [])
        namingWork += sources(step.key, value)?.length ?? 0;
      if (shown.some((value) => sources(step.key, value) !== undefined)) ambiguous.push({ operation, index });

      const sourcesSoFar = step.kind === 'read' ? undefined : sources(step.key, step.value);
      if (sourcesSoFar === undefined) return step;
      let name = `${printValue(step.value)} (source ${sourcesSoFar.length + 1})`;
      while (written.get(step.key)!.has(formatValue(name))) name += "'";
      sourcesSoFar.push({ write: operation, index, name });
      return { ...step, value: name };
    });
  }
  return { steps, ambiguous, checkWork, namingWork, sources };
});

/** Each way in which a step can show the new names, the most likely one first. */
function* renameRead(
  { kind }: Subject,
  { operation: read, index }: AmbiguousRead,
  step: KeyStep,
  sources: Renamed['sources'],
  inRealTime: boolean,
): Generator<KeyStep> {
  // A register most likely shows the last write that had begun. A set or list most likely shows the earliest ones.
  const namesOf = (value: Value, minCount: number): readonly Value[] => {
    const hasBegun = ({ write, index: writeIndex }: Source): boolean =>
      write === read ? writeIndex < index : write === null || write.start < read.end;
    const all = sources(step.key, value)!;
    const begun = all.filter(hasBegun);
    const later = all.filter((source) => !hasBegun(source));
    const names = [...(isCollection(kind) ? begun : begun.toReversed()), ...later].map(({ name }) => name);
    return inRealTime ? names.slice(0, Math.max(begun.length, minCount)) : names;
  };

  if (!isCollection(kind)) {
    for (const name of namesOf(step.kind === 'cas' ? step.from : step.value, 1)) {
      yield step.kind === 'cas' ? { ...step, from: name } : { ...step, value: name };
    }
    return;
  }

  // In a set or list, each repeated value has its own choices, and every combination of them counts.
  const elements = elementsOf(step.value);
  const repeated = elements.filter((element) => sources(step.key, element) !== undefined);
  const groups = [...Map.groupBy(repeated, formatValue)];
  const choicesByValue = groups.map(([, copies]) => {
    const names = namesOf(copies[0]!, copies.length);
    return () => (kind === 'set' ? nonEmptySubsets(names) : arrange(names, copies.length));
  });
  for (const choice of combine(choicesByValue)) {
    const unusedNames = new Map(groups.map(([text], i) => [text, [...choice[i]!]]));
    const value = elements.flatMap(
      (element) =>
        unusedNames.get(formatValue(element))?.splice(0, kind === 'set' ? Infinity : 1) ?? [element],
    );
    yield { ...step, value };
  }
}

/** An element of a set stands for one or more of its additions. */
function* nonEmptySubsets(names: readonly Value[]): Generator<readonly Value[]> {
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
  const items = running.map((iterator) => iterator.next().value as T);
  for (let i = 0; i < running.length;) {
    if (i === 0) yield items;
    const next = running[i]!.next();
    if (next.done === true) {
      // Start this sequence again, and carry over to the next one.
      running[i] = sequences[i]!();
      items[i] = running[i]!.next().value as T;
      i += 1;
    } else {
      items[i] = next.value;
      i = 0;
    }
  }
}
