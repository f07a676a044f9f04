/** Demands on `read`, `write` and `cas` that are quick to judge, because a load writes each value once. */
import { violated } from '../checkers/checker.ts';
import { describeOperation } from '../checkers/words.ts';
import { precedes, type Operation } from '../history/operation.ts';
import { isList, type Value } from '../history/value.ts';
import type { Demand } from './demand.ts';

/** The value of its key after the operation, if that has succeeded. */
export function findValueAfter({ f, input, output }: Operation): Value | undefined {
  return f === 'read' ? output : isList(input) ? input[1] : input;
}

/** `linearizable` ignores a failed `cas`. This finds one whose key had the expected value from its start to its end. */
export const trueMismatches: Demand = {
  name: 'true-mismatches',
  broken: 'A cas failed although its key had the old value',
  judge(run) {
    for (const own of Map.groupBy(run.operations, ({ key }) => key).values()) {
      const shown = Map.groupBy(listDone(own), findValueAfter);
      const writes = own.filter(({ f, outcome }) => f !== 'read' && outcome !== 'fail');
      // A write without an answer has happened by the end of the first operation that shows its value.
      const findProof = (write: Operation): Operation => shown.get(findValueAfter(write))?.[0] ?? write;
      for (const cas of own.filter(
        (one) => one.f === 'cas' && one.outcome === 'fail' && run.wasServed(one),
      )) {
        const [from] = cas.input as readonly Value[];
        const source = writes.find((one) => findValueAfter(one) === from);
        if (source === undefined || !precedes(findProof(source), cas)) continue;
        if (writes.some((one) => one !== source && !precedes(findProof(one), source) && !precedes(cas, one)))
          continue;
        const why = `${describeOperation(cas)} failed, but no write came between ${describeOperation(source)} and its end`;
        return violated(null, [why], [...new Set([source, findProof(source), cas])]);
      }
    }
    return { verdict: 'valid', seen: run.operations.length };
  },
};

/** This is the usual sign of a read without repair. */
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
    const [other, read] = [steps.at(-2)!, steps.at(-1)!];
    const open = operations.filter(
      (one) =>
        one.f !== 'read' &&
        one.key === other.key &&
        findValueAfter(one) === findValueAfter(other) &&
        !precedes(one, read),
    );
    const why = [
      steps.map((one) => describeOperation(one)).join(', then '),
      ...open.map((one) => `${describeOperation(one)} was still unfinished`),
    ];
    return violated(
      null,
      why,
      [...open, ...steps].toSorted((a, b) => a.start - b.start),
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
  for (const own of Map.groupBy(listDone(operations), groupOf).values())
    for (const [value, showing] of Map.groupBy(own, findValueAfter)) {
      const before = value === null ? [] : showing.slice(0, 1);
      const other = own.find(
        (one) =>
          mayReplace(one) && findValueAfter(one) !== value && before.every((first) => precedes(first, one)),
      );
      if (other === undefined) continue;
      const read = showing.find((one) => one.f === 'read' && precedes(other, one));
      if (read !== undefined) return [...before, other, read];
    }
  return null;
}

/** The operations that have succeeded, in the order of their ends. */
function listDone(operations: readonly Operation[]): readonly Operation[] {
  return operations.filter(({ outcome }) => outcome === 'ok').toSorted((a, b) => a.end - b.end);
}
