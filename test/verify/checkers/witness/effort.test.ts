import { expect, test } from 'vitest';
import { checkText } from '../../../../src/app/commands/checks/check-text.ts';
import { plain } from '../../../../src/lib/style.ts';
import { checkHistory, type CheckReport } from '../../../../src/verify/checkers/check-report.ts';
import type { Finding, OutOfTime } from '../../../../src/verify/checkers/checker.ts';
import { judgeHistory } from '../../../../src/verify/checkers/judge.ts';
import { linearizable } from '../../../../src/verify/checkers/linearizability/linearizable.ts';
import { models } from '../../../../src/verify/checkers/linearizability/models.ts';
import { searchKeys } from '../../../../src/verify/checkers/linearizability/search.ts';
import { sequential } from '../../../../src/verify/checkers/linearizability/sequential.ts';
import { byKey, subjectOf, type Subject } from '../../../../src/verify/checkers/subject.ts';
import { readHistory } from '../../../../src/verify/history/read-history.ts';
import { isList, type Value } from '../../../../src/verify/history/value.ts';
import { legalHistory, stringHistory } from '../../../bench/histories.ts';
import { never } from '../session-suite.ts';

/** A budget in steps, which does not depend on the machine. */
function afterSteps(steps: number): OutOfTime {
  let left = steps;
  return () => (left -= 1) < 0;
}

function keysShown(finding: Finding): readonly (string | null)[] {
  return finding.verdict === 'violated' ? finding.witness.operations.map(({ key }) => key) : [];
}

/** For each key, so many concurrent writes and then two reads that differ. A search tries each subset of the writes. */
function deadEnds(writers: Readonly<Record<string, number>>): Subject {
  const groups = Object.entries(writers).flatMap(([key, length]) => [
    Array.from({ length }, (_, process) => ({ process, f: 'write', key, value: process % 2 })),
    ...[0, 1].map((value) => [{ process: 0, f: 'read', key, value }]),
  ]);
  const lines = groups.flatMap((group) =>
    ['invoke', 'ok'].flatMap((type) => group.map((one) => JSON.stringify({ ...one, type }))),
  );
  return subjectOf(readHistory(lines.join('\n')));
}

test('a hard key does not hide the violation of a later one', () => {
  const finding = linearizable.check(deadEnds({ hard: 40, easy: 9 }), afterSteps(50_000));
  expect(new Set(keysShown(finding))).toEqual(new Set(['easy']));
});

test.for([
  [1500, { moment: expect.any(Number) }],
  [100, 'out of memory'],
] as const)(
  'each search gets the whole memory of %i configurations before it gives up',
  ([most, expected]) => {
    const keys = [...byKey(deadEnds({ a: 9, b: 40, c: 40, d: 40 })).values()];
    expect({ found: searchKeys(keys, models.register, null, never, most) }).toMatchObject({
      found: expected,
    });
  },
);

test.for([linearizable, sequential])('$name decides strings of 50 clients whose texts repeat', (checker) => {
  const judge = (emptied: readonly string[]): Finding =>
    judgeHistory(checker, subjectOf(stringHistory(2000, 50, emptied)), afterSteps(1e6));
  expect(judge([]).verdict).toBe('valid');
  expect(keysShown(judge(['1', '6', '7', '9']))).toHaveLength(2);
});

test('a late witness stops shrinking and says so, unless the history is small or the user asks', () => {
  const check = ({ operations }: Subject, shrink: boolean): CheckReport => {
    let clock = 0;
    const how = { file: 'h', kind: null, initial: undefined, budgetMs: Infinity, exported: false, shrink };
    const history = { header: {}, keyed: false, operations };
    return checkHistory(
      history,
      { ...how, claims: ['linearizable'] },
      () => (clock += 1),
      () => {},
    ).report;
  };
  const large = deadEnds({ x: 11, y: 40 });
  const reports = [check(large, false), check(large, true), check(deadEnds({ x: 11 }), false)];
  expect(reports.map(({ claims }) => claims[0]!.witness!.cutShort)).toEqual(['late', null, null]);
  expect(reports.map((one) => checkText(one, plain).includes('--shrink'))).toEqual([true, false, false]);
});

test.for([
  [2, 3],
  [3, 5],
] as const)('old unknown operations do not keep a late witness large (seed %i)', ([seed, size]) => {
  const values: Value[] = [null];
  let applied = 0;
  const history = legalHistory({
    seed,
    operations: 600,
    clients: 5,
    unknownPercent: 2,
    next(rng) {
      if (rng.chance(0.45)) return { f: 'read', key: null, input: null };
      if (rng.chance(0.5)) return { f: 'write', key: null, input: rng.below(5) };
      return { f: 'cas', key: null, input: [rng.below(5), rng.below(5)] };
    },
    apply({ f, input }) {
      applied += 1;
      if (f === 'read') return values.at(applied > 420 && applied % 5 === 0 ? -6 : -1);
      if (isList(input) && input[0] !== values.at(-1)) return undefined;
      values.push(isList(input) ? input[1]! : input);
      return input;
    },
  });
  expect(keysShown(judgeHistory(linearizable, subjectOf(history), never, () => () => true))).toHaveLength(
    size,
  );
});

test('sequential finds the order of many sessions when one of them reads an old copy', () => {
  const values = new Map<string | null, number>();
  const history = legalHistory({
    seed: 1,
    operations: 2000,
    clients: 10,
    next: (rng, input) => ({ f: rng.chance(0.5) ? 'read' : 'write', key: `k${rng.below(10)}`, input }),
    apply: ({ f, key, input }) => (f === 'read' ? values : values.set(key, input as number)).get(key) ?? null,
  });
  const last = history.operations.findLast(({ f }) => f === 'read')!;
  const operations = history.operations.with(last.id, { ...last, process: 99, session: 'old', output: null });
  const subject = subjectOf({ ...history, operations });
  expect(linearizable.check(subject, never).verdict).toBe('violated');
  expect(sequential.check(subject, afterSteps(20_000)).verdict).toBe('valid');
});
