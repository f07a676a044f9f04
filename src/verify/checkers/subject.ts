/**
 * Prepares a history for the checkers. The result, a *subject*, has each operation as steps on single keys, and the
 * kind of these keys, which follows from what was done to them:
 *
 *     write x=1, read x → 1       register
 *     add x 1, read x → [1]       set
 *     incr x, read x → 1          counter
 *
 * Checkers share their work through `oncePerSubject`, so a subject must never change.
 */
import { HistoryMistake } from '../history/mistake.ts';
import type { History, LogRecord, Operation } from '../history/operation.ts';
import { onlyKey, stepsOf, type KeyStep, type StepKind } from '../history/steps.ts';
import { promisesOf } from './promises/promises.ts';
import { Pieces, stringIn } from './values/pieces.ts';
import { isList, isSiblings, printValue, type Value } from '../history/value.ts';
import { listFinalNodes } from './node-events.ts';

export const kinds = [
  'register',
  'cas-register',
  'multi-value-register',
  'counter',
  'set',
  'list',
  'string',
  'lock',
] as const;

/**
 * The type of a key. Lists may be used in transactions, as in Elle. A multi-value register can have several values
 * (siblings) at a time, as in a cluster without a leader, where two clients can write without knowledge of each other.
 */
export type SubjectKind = (typeof kinds)[number];

/** A history as checkers see it: the steps of each operation, and the type of its keys. */
export interface Subject {
  readonly kind: SubjectKind;
  readonly operations: readonly Operation[];
  /** By the operation's id. */
  readonly steps: readonly (readonly KeyStep[])[];
  /** True if some operation has more than one step. */
  readonly transactional: boolean;
  /** The value of a register before the first write. */
  readonly initial: Value;
  /** The nodes at the end. At the beginning they were those that the header names, or else those that answered. */
  readonly nodes: readonly string[];
  /** The final contents of the nodes' logs; empty if the history does not record them. */
  readonly logs: readonly LogRecord[];
  /**
   * Whether the history marks its final reads. A load always does, but it may have been killed before it made them.
   */
  readonly marksFinal: boolean;
  /**
   * Which writes of a multi-value register are *blind*: they may replace values that, as far as the history shows,
   * their session has not seen. A load has none. In other histories, people can pass on what they have seen
   * (`--token`), and a client without a name replaces all values.
   */
  readonly blindWrites: 'none' | 'unnamed' | 'all';
  /** The cluster keeps one of several concurrent writes, so it can acknowledge a write that never takes effect. */
  readonly dropsWrites: boolean;
  /** Keys have siblings, and the cluster has not promised to keep each write: it may have lost its only copy, for example. */
  readonly mayLoseSiblings: boolean;
}

export function isBlindWrite({ blindWrites }: Subject, { session, process }: Operation): boolean {
  return blindWrites === 'all' || (blindWrites === 'unnamed' && session === String(process));
}

export interface SubjectOptions {
  readonly kind?: SubjectKind;
  readonly initial?: Value;
}

const stepKinds: Readonly<Record<SubjectKind, readonly StepKind[]>> = {
  register: ['read', 'write'],
  'cas-register': ['read', 'write', 'cas'],
  'multi-value-register': ['read', 'write'],
  counter: ['read', 'add'],
  set: ['read', 'add'],
  list: ['read', 'append'],
  string: ['read', 'write', 'append'],
  lock: ['acquire', 'release'],
};

/** Throws HistoryMistake for a step or a value that the kind does not have. */
export function subjectOf(history: History, options: SubjectOptions = {}): Subject {
  const { operations, header } = history;
  const rawSteps = operations.map(stepsOf);

  // A refused operation may be one that such keys do not have, so it says nothing about their kind.
  const happened = operations.filter(({ outcome }) => outcome !== 'fail');
  let kind =
    options.kind ??
    guessKind(
      happened.flatMap(({ id }) => rawSteps[id]!),
      happened,
    );
  const hasSiblings =
    (options.kind === undefined && header.siblings === true) ||
    operations.some(({ output }) => isSiblings(output));
  if (kind === 'register' && hasSiblings) kind = 'multi-value-register';

  const initial = options.initial !== undefined ? options.initial : (header.initial ?? null);
  const mayBeList = kind === 'string' && options.kind === undefined && (initial ?? '') === '';
  const lists = mayBeList ? listsIn(rawSteps) : null;
  if (lists !== null) kind = 'list';

  const isForeign = (step: KeyStep): boolean => !stepKinds[kind].includes(step.kind);
  const steps = (lists ?? rawSteps).map((ofOperation, i) =>
    operations[i]!.outcome === 'fail' && ofOperation.some(isForeign) ? [] : ofOperation,
  );
  operations.forEach(({ line }, i) => {
    for (const step of steps[i]!) requireStep(step, kind, line);
  });

  const answered = [...new Set(operations.map(({ node }) => node))].filter((node) => node !== null);
  return {
    kind,
    operations:
      lists === null ? operations : operations.map((operation, i) => withOutput(operation, lists[i]!)),
    steps,
    transactional: (header.siblings === true ? happened : operations).some(
      ({ f, id }) => f === 'txn' && steps[id]!.length !== 1,
    ),
    initial: lists === null ? initial : null,
    nodes: listFinalNodes(header.nodes ?? answered.toSorted(), history),
    logs: history.logs ?? [],
    marksFinal: header.setup !== undefined || operations.some(({ final }) => final),
    blindWrites: header.setup === undefined ? 'all' : 'none',
    dropsWrites: header.dropsWrites === true,
    mayLoseSiblings:
      kind === 'multi-value-register' && promisesOf(history)?.('lost-writes').state === 'allowed',
  };
}

function guessKind(steps: readonly KeyStep[], operations: readonly Operation[]): SubjectKind {
  const used = new Set(steps.map(({ kind }) => kind));
  if (used.has('acquire') || used.has('release')) return 'lock';
  if (used.has('append')) {
    const isString = ({ kind, value }: KeyStep): boolean => kind === 'read' && typeof value === 'string';
    return used.has('write') || steps.some(isString) ? 'string' : 'list';
  }
  if (used.has('cas')) return 'cas-register';
  // A read of a register can show a list only if one was written.
  if (!used.has('add'))
    return !used.has('write') && steps.some(({ value }) => isList(value)) ? 'list' : 'register';
  if (operations.some(({ f }) => f === 'incr')) return 'counter';
  const reads = steps.filter(({ kind, value }) => kind === 'read' && value !== null);
  return reads.length > 0 && reads.every(({ value }) => typeof value === 'number') ? 'counter' : 'set';
}

/**
 * Converts strings that are only appended to into lists of the appended texts, so that every claim about lists also
 * covers them. Null: some write replaces a string, or reads cannot be split.
 */
function listsIn(steps: readonly (readonly KeyStep[])[]): readonly (readonly KeyStep[])[] | null {
  const all = steps.flat();
  const isText = all.every(({ value }) => value === null || typeof value === 'string');
  if (!isText || all.some(({ kind }) => kind !== 'read' && kind !== 'append')) return null;
  const pieces = Pieces.of(all.flatMap(({ kind, value }) => (kind === 'append' ? [stringIn(value)] : [])));
  if (pieces === null) return null;
  return steps.map((ofOperation) =>
    ofOperation.map((step) =>
      step.kind === 'read' ? { ...step, value: pieces.split(stringIn(step.value)) } : step,
    ),
  );
}

/** Replaces the output of a read by the value of its step. */
function withOutput(operation: Operation, [step]: readonly KeyStep[]): Operation {
  return step?.kind === 'read' && operation.f !== 'txn' ? { ...operation, output: step.value } : operation;
}

function requireStep({ kind: step, key, value }: KeyStep, kind: SubjectKind, line: number): void {
  if (!stepKinds[kind].includes(step)) {
    const expected = stepKinds[kind].join(' or ');
    const which = key === onlyKey ? '' : `; all keys are checked as one kind, and this is done to ${key}`;
    throw new HistoryMistake(line, `a ${kind} has no ${step}; expected ${expected}${which}`);
  }
  if (kind === 'string' && value !== null && typeof value !== 'string') {
    throw new HistoryMistake(line, `${step} of ${printValue(value)} on a string; expected a text`);
  }
  const isNumber = typeof value === 'number' || (step === 'read' && value === null);
  if (kind === 'counter' && !isNumber) {
    throw new HistoryMistake(line, `${step} of ${printValue(value)} on a counter; expected a number`);
  }
  if ((kind === 'set' || kind === 'list') && step === 'read' && value !== null && !isList(value)) {
    throw new HistoryMistake(line, `a read of ${printValue(value)} from a ${kind}; expected a list`);
  }
}

/** A step and the operation that takes it. */
export interface TakenStep<S extends KeyStep = KeyStep> {
  readonly operation: Operation;
  readonly step: S;
}

/** Computes something once for each subject, so that all claims share it. */
export function oncePerSubject<T>(compute: (subject: Subject) => T): (subject: Subject) => T {
  const cache = new WeakMap<Subject, T>();
  return (subject) => {
    if (!cache.has(subject)) cache.set(subject, compute(subject));
    return cache.get(subject)!;
  };
}

/**
 * The steps on each key, in order of invocation. Failed operations did not happen, and are left out. That includes a
 * failed cas, because it may have failed for another reason than its value.
 */
export const byKey = oncePerSubject((subject): ReadonlyMap<string, readonly TakenStep[]> => {
  const keys = new Map<string, TakenStep[]>();
  for (const operation of subject.operations) {
    if (operation.outcome === 'fail') continue;
    for (const step of subject.steps[operation.id]!) {
      const list = keys.get(step.key);
      if (list === undefined) keys.set(step.key, [{ operation, step }]);
      else list.push({ operation, step });
    }
  }
  return keys;
});

/** Keeps only the write of a step, if it has one. */
export function withoutRead(step: KeyStep): readonly KeyStep[] {
  if (step.kind === 'read') return [];
  return [step.kind === 'cas' ? { kind: 'write', key: step.key, value: step.value } : step];
}

/** The elements that a read of a set or list shows. A key that was never written reads as nil. */
export function elementsOf(value: Value): readonly Value[] {
  return value === null ? [] : (value as readonly Value[]);
}
