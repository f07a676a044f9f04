import type { Subject } from '../../../../src/verify/checkers/subject.ts';
import type { Value } from '../../../../src/verify/history/value.ts';

function stepsIn({ operations, steps }: Subject) {
  return operations.flatMap((operation) =>
    operation.outcome === 'fail' ? [] : steps[operation.id]!.map((step) => ({ ...step, operation })),
  );
}

/** All final reads of a key show the same. */
export function hasConverged(subject: Subject): boolean {
  const finals = stepsIn(subject).filter(({ operation }) => operation.final);
  const text = (value: Value): string =>
    JSON.stringify(subject.kind === 'set' ? (value as readonly number[]).toSorted((a, b) => a - b) : value);
  return finals.every((a) => finals.every((b) => a.key !== b.key || text(a.value) === text(b.value)));
}

/**
 * Some final read shows each acknowledged write, or one that may have come after it. A list shows an element as often as
 * it was acknowledged.
 */
export function keepsWrites(subject: Subject): boolean {
  const all = stepsIn(subject);
  const writes = all.filter(({ kind }) => kind !== 'read');
  const acknowledged = writes.filter(({ operation }) => operation.outcome === 'ok');
  return acknowledged.every(({ key, value, operation: { start } }) => {
    const finals = all.filter((one) => one.operation.final && one.key === key);
    const isKeptIn = (shown: Value): boolean => {
      if (!Array.isArray(shown))
        return writes.some((one) => one.key === key && one.value === shown && one.operation.end > start);
      const due = acknowledged.filter((one) => one.key === key && one.value === value).length;
      return shown.filter((element) => element === value).length >= (subject.kind === 'set' ? 1 : due);
    };
    return finals.length === 0 || finals.some((read) => isKeptIn(read.value));
  });
}

/** No two operations found the same value in a key, and then wrote this key. Values of registers must be unique. */
export function keepsUpdates(subject: Subject): boolean {
  const all = stepsIn(subject).filter(({ operation }) => operation.outcome === 'ok');
  const found = all.flatMap((step) => {
    const own = all.filter(({ operation, key }) => operation === step.operation && key === step.key);
    if (step.kind === 'cas') return [JSON.stringify([step.key, step.from])];
    const isUpdate = step === own[0] && step.kind === 'read' && own.some(({ kind }) => kind !== 'read');
    return isUpdate ? [JSON.stringify([step.key, step.value])] : [];
  });
  return new Set(found).size === found.length;
}
