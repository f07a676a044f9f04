/**
 * Quick checks on a history of `read`, `write` and `cas`. A load writes each value only once, so a value identifies its
 * write, and no search for an order is needed. Example: a read shows k1=3, a later one k1=5, and a still later one k1=3
 * again. 3 was written once, so a replaced value has come back.
 */
import { violated, type Finding } from '../checkers/checker.ts';
import { describeOperation } from '../checkers/words.ts';
import { precedes, type Operation } from '../history/operation.ts';
import { isList, type Value } from '../history/value.ts';
import type { ChallengeRun, Demand } from './demand.ts';

/** The value of its key after the operation, if that has succeeded. */
export function findValueAfter({ f, input, output }: Operation): Value | undefined {
  return f === 'read' ? output : isList(input) ? input[1] : input;
}

/** `linearizable` ignores a failed `cas`. This finds one whose key had the expected value from its start to its end. */
export const trueMismatches: Demand = {
  name: 'true-mismatches',
  broken: 'A cas failed although its key had the old value',
  judge(run) {
    for (const operations of Map.groupBy(run.operations, ({ key }) => key).values()) {
      const finding = findFalseMismatch(run, operations);
      if (finding !== null) return finding;
    }
    return { verdict: 'valid', seen: run.operations.length };
  },
};

/** `operations` are those of one key. */
function findFalseMismatch(run: ChallengeRun, operations: readonly Operation[]): Finding | null {
  const byValue = Map.groupBy(listDone(operations), findValueAfter);
  const writes = operations.filter(({ f, outcome }) => f !== 'read' && outcome !== 'fail');
  // Even a write without a reply has happened by the end of the first operation that shows its value.
  const firstShowing = (write: Operation): Operation => byValue.get(findValueAfter(write))?.[0] ?? write;

  for (const cas of operations) {
    const isMismatch = cas.f === 'cas' && cas.outcome === 'fail' && run.wasServed(cas);
    if (!isMismatch) continue;

    // The expected value must have been in place before the `cas` began.
    const [expected] = cas.input as readonly Value[];
    const source = writes.find((write) => findValueAfter(write) === expected);
    if (source === undefined || !precedes(firstShowing(source), cas)) continue;

    // Each other write must lie before that value's write, or after the `cas`.
    const mayComeBetween = (write: Operation): boolean =>
      write !== source && !precedes(firstShowing(write), source) && !precedes(cas, write);
    if (writes.some(mayComeBetween)) continue;

    const why = `${describeOperation(cas)} failed, but no write came between ${describeOperation(source)} and its end`;
    return violated(null, [why], [...new Set([source, firstShowing(source), cas])]);
  }
  return null;
}

/** A replaced value must not come back. That is the usual sign of a quorum read without repair. */
export const noReturn: Demand = {
  name: 'no-return',
  broken: 'A replaced value came back',
  judge({ operations }) {
    const steps = findReturn(
      operations,
      ({ key }) => key,
      () => true,
    );
    if (steps === null) return { verdict: 'valid', seen: operations.length };
    const [replacing, read] = [steps.at(-2)!, steps.at(-1)!];
    const unfinishedWrites = operations.filter(
      (operation) =>
        operation.f !== 'read' &&
        operation.key === replacing.key &&
        findValueAfter(operation) === findValueAfter(replacing) &&
        !precedes(operation, read),
    );
    const why = [
      steps.map((operation) => describeOperation(operation)).join(', then '),
      ...unfinishedWrites.map((operation) => `${describeOperation(operation)} was still unfinished`),
    ];
    return violated(
      null,
      why,
      [...unfinishedWrites, ...steps].toSorted((a, b) => a.start - b.start),
    );
  },
};

/**
 * Finds operations of one group that follow each other: one with a value, one with another value that `mayReplace` it,
 * and a read of the first value. If that value is nil, the first operation is missing, because each key begins so.
 */
export function findReturn(
  operations: readonly Operation[],
  groupOf: (operation: Operation) => unknown,
  mayReplace: (operation: Operation) => boolean,
): readonly Operation[] | null {
  for (const group of Map.groupBy(listDone(operations), groupOf).values()) {
    for (const [value, showing] of Map.groupBy(group, findValueAfter)) {
      const first = value === null ? null : showing[0]!;
      const replacesValue = (operation: Operation): boolean =>
        mayReplace(operation) &&
        findValueAfter(operation) !== value &&
        (first === null || precedes(first, operation));
      const replacing = group.find(replacesValue);
      if (replacing === undefined) continue;

      const read = showing.find((operation) => operation.f === 'read' && precedes(replacing, operation));
      if (read !== undefined) return first === null ? [replacing, read] : [first, replacing, read];
    }
  }
  return null;
}

/** The operations that have succeeded, in the order of their ends. */
function listDone(operations: readonly Operation[]): readonly Operation[] {
  return operations.filter(({ outcome }) => outcome === 'ok').toSorted((a, b) => a.end - b.end);
}
