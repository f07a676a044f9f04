/**
 * Checks that each value that was read comes from somewhere. No correct store gives either of these histories:
 *
 *     write x=1, read x → 2             value from nowhere
 *     write x=1 (failed), read x → 1    aborted read (G1a)
 *
 * If the first reads show a value that nobody wrote, the keys may have held it before the history. `initialValueShown`
 * finds it.
 */
import type { Operation } from '../../history/operation.ts';
import type { KeyStep } from '../../history/steps.ts';
import { isList, formatValue, valuesIn, type Value } from '../../history/value.ts';
import { violated, type Finding } from '../checker.ts';
import { byKey, elementsOf, oncePerSubject, type SubjectKind, type Subject } from '../subject.ts';
import { keyIs, describeOperation } from '../words.ts';

/**
 * Null: each value that was read has a write that happened or may have happened. Counters and strings are not checked,
 * because their reads show the result of several writes. Locks have no reads.
 */
export const findUnwrittenRead = oncePerSubject((subject): Finding | null => {
  const { kind, operations, steps, initial } = subject;
  if (kind === 'counter' || kind === 'string' || kind === 'lock') return null;

  const written = new Map<string, Set<string>>();
  for (const operation of operations) {
    if (operation.outcome === 'fail') continue;
    for (const step of steps[operation.id]!) {
      if (step.kind === 'read') continue;
      const values = written.get(step.key) ?? new Set();
      written.set(step.key, values.add(formatValue(step.value)));
    }
  }

  const initialTexts = new Set(
    (isCollection(kind) ? elementsOf(Array.isArray(initial) ? initial : null) : [initial]).map(formatValue),
  );
  for (const operation of operations) {
    if (operation.outcome !== 'ok') continue;
    for (const step of steps[operation.id]!) {
      const unwritten = valuesSeen(step, kind).find((value) => {
        const text = formatValue(value);
        return !initialTexts.has(text) && written.get(step.key)?.has(text) !== true;
      });
      if (unwritten !== undefined) return describeUnwrittenRead(subject, operation, step.key, unwritten);
    }
  }
  return null;
});

/**
 * The value that keys had before the history began, if it differs from the one that the history names. The first
 * reads of the keys show it. Undefined: there is none, or keys differ.
 */
export function initialValueShown(subject: Subject): Value | undefined {
  if (subject.kind === 'lock') return undefined;
  const isRegister = subject.kind.endsWith('register');
  const found = new Map<string, Value>();
  for (const keySteps of byKey(subject).values()) {
    const writes = keySteps.filter(({ step }) => step.kind !== 'read');
    const written = new Set(writes.map(({ step }) => formatValue(step.value)));

    // Only early reads can show the initial value. A read of a register shows which write it saw, so it only has to begin
    // before the first write ends. Any other read may include a write that has just begun, so it has to end before that.
    const firstWriteAt = writes.reduce(
      (first, { operation }) => Math.min(first, isRegister ? operation.end : operation.start),
      Infinity,
    );
    for (const { operation, step } of keySteps) {
      if (step.kind !== 'read' || (isRegister ? operation.start : operation.end) > firstWriteAt) continue;
      if (isRegister && valuesIn(step.value).some((value) => written.has(formatValue(value)))) continue;
      const value = !isRegister && isNothing(step.value) ? subject.initial : step.value;
      found.set(formatValue(value), value);
    }
  }

  const [value, ...others] = found.values();
  return others.length > 0 || value === undefined || formatValue(value) === formatValue(subject.initial)
    ? undefined
    : value;
}

/** True for the values that mean that nothing was written to a counter, a collection or a string. */
function isNothing(value: Value): boolean {
  return value === null || value === 0 || value === '' || (isList(value) && value.length === 0);
}

export function isCollection(kind: SubjectKind): boolean {
  return kind === 'set' || kind === 'list';
}

/** The single values that a step has observed: the elements or siblings of a read, or the old value of a cas. */
export function valuesSeen(step: KeyStep, kind: SubjectKind): readonly Value[] {
  if (step.kind === 'cas') return [step.from];
  if (step.kind !== 'read') return [];
  return isCollection(kind) ? elementsOf(step.value) : valuesIn(step.value);
}

function describeUnwrittenRead(subject: Subject, read: Operation, key: string, value: Value): Finding {
  const text = formatValue(value);
  const failed = subject.operations.find(
    ({ id, outcome }) =>
      outcome === 'fail' &&
      subject.steps[id]!.some(
        (step) => step.kind !== 'read' && step.key === key && formatValue(step.value) === text,
      ),
  );
  const shown = isCollection(subject.kind) ? `element ${formatValue(value)}` : keyIs(key, value);
  if (failed === undefined) {
    return violated(
      'value from nowhere',
      [`${describeOperation(read)} saw ${shown}, which no operation wrote`],
      [read],
    );
  }
  return violated(
    'G1a, aborted read',
    [
      `${describeOperation(read)} saw ${shown}, which only ${describeOperation(failed)} wrote, and that failed`,
    ],
    [read, failed],
  );
}
