import { expect, test } from 'vitest';
import { checkHistory, type CheckReport } from '../../../src/verify/checkers/check-report.ts';
import { readHistory } from '../../../src/verify/history/read-history.ts';
import { checkText } from '../../../src/app/commands/checks/check-text.ts';
import { plain } from '../../../src/lib/style.ts';
import { happenedLine, type ClusterSetup } from '../../../src/verify/history/setup.ts';
import { lanes } from './lanes.ts';
import { writeHistory } from '../history/write-history.ts';

const stale = lanes`
  1: |- write x=1 @n1 -|
  2:                     |- read x → nil @n2 -| |- read x → 1 @n2 final -|
  3:                                            |- read x → 1 @n1 final -|`;

function judged(read: string, isWhole: boolean, claims: readonly string[] | null = null): CheckReport {
  const options = { sync: 'none', ack: 'durable' };
  const cluster = { mode: 'single-leader', shards: 1, options, writers: [['n1']], down: [], troubles: [] };
  const setup: ClusterSetup = { ...cluster, read, guarantees: [] };
  const recorded = writeHistory(stale.operations, { nodes: ['n1', 'n2'], setup });
  const text = isWhole ? `${recorded}${JSON.stringify(happenedLine([]))}\n` : recorded;
  const how = { file: 'l1', kind: null, initial: undefined, budgetMs: 5000, exported: false };
  return checkHistory(
    readHistory(text),
    { ...how, claims },
    () => 0,
    () => {},
  ).report;
}

test.for([
  ['promised: it is broken', 'leader', true, null, 'violated', 'This was promised: one leader served'],
  ['not promised: it is allowed', 'any', true, null, 'valid', 'allowed   linearizable'],
  ['perhaps promised: it cannot be told', 'leader', false, null, 'unknown', 'doubtful  linearizable'],
  ['asked for by name: promised or not', 'any', true, ['linearizable'], 'violated', 'violated  linearizable'],
] as const)('a stale read that was %s', ([, read, isWhole, claims, verdict, shown]) => {
  const report = judged(read, isWhole, claims);
  expect(report.verdict).toBe(verdict);
  expect(checkText(report, plain)).toContain(shown);
  expect(checkText(report, plain).split('\n').at(-1)).toMatch(
    new RegExp(`^Verdict: ${report.verdict}\\. .+\\.$`),
  );
});

test('of many broken claims, the verdict names the loss', () => {
  const report = judged('any', true, ['linearizable']);
  const claims = ['linearizable', 'causal', 'lost-writes'].map((name) => ({ ...report.claims[0]!, name }));
  expect(checkText({ ...report, claims }, plain)).toMatch(/ breaks lost-writes and 2 more claims\.$/);
});

test('rows that are allowed for one reason name it once', () => {
  const report = judged('any', true);
  const row = report.claims.find(({ name }) => name === 'linearizable')!;
  const text = checkText({ ...report, claims: [row, row, row] }, plain);
  expect(text.split(row.promise!.why)).toHaveLength(2);
});

test('keys of several kinds are judged apart, and one of no kind leaves the whole unknown', () => {
  const lines = [
    { f: 'write', key: 'x', value: 1 },
    { f: 'incr', key: 'c', value: 1 },
    { f: 'read', key: 'x', value: 1 },
    { f: 'read', key: 'c', value: 2 },
  ];
  type Line = (typeof lines)[number] & { readonly type?: string };
  const checked = (operations: readonly Line[], claim = 'linearizable'): CheckReport => {
    const text = operations
      .flatMap(({ type = 'ok', ...one }, time) => [
        { type: 'invoke', process: 0, time: 2 * time, ...one },
        { type, process: 0, time: 2 * time + 1, ...one },
      ])
      .map((event) => `${JSON.stringify(event)}\n`)
      .join('');
    const how = {
      file: 'manual',
      kind: null,
      initial: undefined,
      budgetMs: 5000,
      exported: false,
    };
    return checkHistory(
      readHistory(text),
      { ...how, claims: [claim] },
      () => 0,
      () => {},
    ).report;
  };
  const wrong = checked(lines);
  expect(wrong).toMatchObject({
    verdict: 'violated',
    claims: [
      { keys: ['x'], verdict: 'valid' },
      { keys: ['c'], verdict: 'violated' },
    ],
  });
  expect(checkText(wrong, plain)).toContain('violated  linearizable (c)');
  const right = [...lines.slice(0, 3), { f: 'read', key: 'c', value: 1 }];
  expect(checked(right)).toMatchObject({ verdict: 'valid', unjudged: [] });
  // Each key may be in order, and both together not.
  expect(checked(right, 'sequential')).toMatchObject({
    verdict: 'unknown',
    claims: [{ verdict: 'valid' }, { verdict: 'valid' }],
  });
  const both = checked([...lines.slice(0, 3), { f: 'incr', key: 'x', value: 1 }]);
  expect(both).toMatchObject({
    verdict: 'unknown',
    unjudged: [{ key: 'x', why: 'no kind of key takes write and incr' }],
    claims: [{ keys: ['c'] }],
  });
  const incr = { f: 'incr', key: 'x', value: 1 };
  // This is no mistake in the file, also if there is no other key.
  expect(checked([lines[0]!, incr])).toMatchObject({ verdict: 'unknown', unjudged: [{ key: 'x' }] });
  // A refused operation does not count.
  expect(checked([lines[0]!, lines[2]!, { ...incr, type: 'fail' }])).toMatchObject({
    verdict: 'valid',
    model: 'register',
  });
});

test('for single commands, untested claims share a row, and lag excuses no lost write', () => {
  const report = judged('any', true, [
    'linearizable',
    'read-your-writes',
    'monotonic-writes',
    'lost-updates',
  ]);
  expect(checkText(report, plain, undefined, true).match(/^unknown .*/gm)).toEqual([
    expect.stringContaining('too short for read-your-writes, monotonic-writes, lost-updates'),
  ]);
  const claims = [{ ...report.claims[0]!, name: 'lost-writes' }];
  expect(checkText({ ...report, claims }, plain, undefined, true)).not.toContain('is behind');
});
