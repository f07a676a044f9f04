import { expect, test } from 'vitest';
import { nameProgram } from '../../../../src/app/testing/series/again-line.ts';
import { runCaptured } from '../../../../src/app/testing/program/captured-run.ts';
import { chooseNodeCount } from '../../../../src/app/testing/commands/series-options.ts';
import type { StartValues } from '../../../../src/app/commands/clusters/up-options.ts';
import { deferStartup, planSweep } from '../../../../src/app/testing/sweep/plan.ts';
import { listUsualFixes } from '../../../../src/app/testing/sweep/advice.ts';
import { describeFailures } from '../../../../src/app/testing/sweep/failures-text.ts';
import { excerptOutput } from '../../../../src/app/testing/program/output.ts';
import { labelRun, weighRun, type TrappedRun } from '../../../../src/app/testing/sweep/result.ts';
import { gradeSplit } from '../../../../src/app/testing/sweep/split-check.ts';
import { describeTables } from '../../../../src/app/testing/sweep/run-text.ts';
import { describeLocations } from '../../../../src/app/testing/sweep/sweep-text.ts';
import { traceSql } from '../../../statements/trace.ts';
import { tempDir } from '../../../support/until.ts';

const commitsOf = (...texts: string[]) =>
  texts.map((statement) => ({
    statement,
    pattern: statement.replaceAll(/\d+/g, '*'),
    statements: [statement],
    tables: [],
  }));
const wishes = { only: [{ commit: null, effect: 'lose-reply' }], match: null, sample: 3 } as const;

test.for([
  ['orders', ['orders'], false],
  ['orders.seen', ['orders'], true],
  ['orders', ['orders', 'log'], true],
] as const)(
  'with a difference in %s and writes to %j, --ignore is offered: %s',
  ([place, testPlaces, isOffered]) => {
    const runs = [
      { places: [place], target: { tables: ['orders'], testTables: testPlaces } } as unknown as TrappedRun,
    ];
    expect(describeLocations(runs, runs).join().includes('--ignore')).toBe(isOffered);
  },
);

test('a sample has each statement with its first and last commit, and the seed decides the rest', () => {
  const commits = commitsOf(...Array.from({ length: 50 }, (_, at) => `SET a ${at}`), 'DEL a');
  const numbers = (seed: number) =>
    planSweep(commits, commits, wishes, seed).targets.map(({ number }) => number);
  expect(numbers(1)).toEqual([1, expect.any(Number), 50, 51]);
  expect(numbers(1)).toEqual(numbers(1));
  expect(numbers(1)).not.toEqual(numbers(2));
  expect(planSweep(commits, commits, wishes, 1).unsampled).toBe(47);
  const only = [{ commit: 7, effect: null }];
  expect(planSweep(commits, commits, { ...wishes, only }, 1)).toMatchObject({
    unsampled: 0,
    targets: [{ number: 7 }, { number: 7 }],
  });
});

test('a trap counts all commits that its pattern matches, and finds a random name by its position', () => {
  const run = (name: string) => commitsOf('INCR abc', 'DEL b', 'INCR a', `SET ${name} 1`);
  const { targets } = planSweep(run('qx'), run('zk'), wishes, 1);
  expect(targets.map(({ trap }) => [trap.match, trap.nth])).toEqual([
    ['INCR abc', 1],
    ['DEL b', 1],
    ['INCR a', 2],
    [null, 4],
  ]);
});

test('the places of a commit tell its key from others, and have no number or random name', () => {
  const run = (token: string) =>
    ['v1:stats', `session:${token}`].map((key) => ({
      ...commitsOf('SET *')[0]!,
      writes: [{ ...traceSql('SET *'), kind: 'set' as const, keys: [key] }],
    }));
  expect(planSweep(run('qx'), run('zk'), wishes, 1).targets.map(({ tables: places }) => places)).toEqual([
    ['v*:stats'],
    ['session:*'],
  ]);
});

test('a run keeps the end of both streams in their order, and ends at its limit', async () => {
  const setting = { variables: {}, dir: tempDir(), signal: new AbortController().signal };
  const { output } = await runCaptured(
    ['sh', '-c', String.raw`seq 99999; printf '\033[31ma' >&2; echo b`],
    setting,
    null,
  );
  expect(output).toMatch(/^….{16000,16384}99999\nab\n$/s);
  expect(await runCaptured(['sleep', '300'], setting, 1)).toMatchObject({ exit: null });
});

test.for([
  ['port 81\nmail not sent\npass 1\ntook 2.5', 'mail not sent'],
  ['client.rb:1: Connection lost (Redis::ConnectionError)\n\tfrom client.rb:2:in call', 'Connection lost'],
  [
    'E               [100%]\n    except OperationalError:\n>   raise Error("x")\nE   OperationalError: closed',
    'OperationalError: closed',
  ],
  ['Error: expected 7\nError: read ECONNRESET', 'ECONNRESET'],
] as const)('the excerpt of %j is the error', ([afterTrap, error]) => {
  expect(excerptOutput({ output: '', afterTrap }, 1, 'port 80\nError: expected 3\npass 1\ntook 3')).toEqual([
    expect.stringContaining(error),
  ]);
});

test.for([
  ['equal but for the time', (at: number) => `2031-01-01T10:00:${at}.123Z Error: lost`, 1],
  ['all different', (at: number) => `Error: lost ${'x'.repeat(at)}`, 3],
] as const)('20 honest failures that are %s take half a screen', ([, print, errors]) => {
  const commits = commitsOf(...Array.from({ length: 10 }, (_, at) => `SET a ${at} ${'x'.repeat(80)}`));
  const runs = planSweep(commits, commits, { only: [], match: null, sample: 10 }, 1).targets.map(
    (target, at): TrappedRun => ({
      ...target.commit,
      target,
      verdict: 'failed',
      details: [],
      variants: [],
      parameters: ['1'],
      callers: [],
      program: { exit: 1, tookMs: 0, output: print(at) },
    }),
  );
  const lines = describeFailures(runs, { exit: 0, tookMs: 0, output: '' }, 63);
  expect(lines.length).toBeLessThanOrEqual(10);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(63);
  expect(lines.filter((line) => line.includes('Error: lost'))).toHaveLength(errors);
});

function runOf(effect: 'lose-reply' | 'lose-request', rest: Partial<TrappedRun>): TrappedRun {
  const commits = commitsOf('SET a 1');
  const [target] = planSweep(commits, commits, { ...wishes, only: [{ commit: 1, effect }] }, 1).targets;
  const program = { exit: rest.verdict === 'failed' ? 1 : 0, tookMs: 0, output: '' };
  const empty = { details: [], variants: [], parameters: [], callers: [] };
  return { ...commits[0]!, ...empty, target: target!, verdict: 'passed', program, ...rest };
}

test('two traps that stop at different commits each get their own count', () => {
  const runs = [
    runOf('lose-reply', { verdict: 'failed', details: ['exit 1', 'it made 2 of 3 commits'] }),
    runOf('lose-request', { verdict: 'failed', details: ['exit 1', 'it made 1 of 3 commits'] }),
  ];
  expect(describeFailures(runs, { exit: 0, tookMs: 0, output: '' }, 80).slice(2)).toEqual([
    'lose-reply: it made 2 of 3 commits',
    'lose-request: it made 1 of 3 commits',
  ]);
});

test.for([
  ['lose-reply', { verdict: 'absent' }, 'the retry skipped what follows it'],
  ['lose-request', { verdict: 'absent' }, 'Report the error'],
  ['lose-reply', { verdict: 'differs' }, '--verify'],
  ['lose-request', { verdict: 'failed', halfway: true }, '--match'],
] as const)('after %s, the advice for %j is about: %s', ([effect, result, advice]) => {
  expect(listUsualFixes([runOf(effect, result)])).toEqual([expect.stringContaining(advice)]);
});

// Each result is the label and the weight in a strict sweep, and then the weight in one that is not strict.
test.for([
  [{ verdict: 'passed' }, 'other data: open, open'],
  [{ verdict: 'failed' }, 'other data: open, open'],
  [{ verdict: 'failed', halfway: true }, 'other data: open, open'],
  [{ verdict: 'erased', needsStrict: true }, 'evidence gone: open, open'],
  [{ verdict: 'twice' }, 'written twice: finding, finding'],
] as const)('a split value beside %j gives %s', ([result, expected]) => {
  const split = { details: ['split'], places: ['a', 'b'] };
  const run = gradeSplit(runOf('lose-reply', { ...result, split }));
  expect(`${labelRun(run)}: ${weighRun(run, true)}, ${weighRun(run, false)}`).toBe(expected);
  expect(run.details).toEqual(['split']);
});

test('an accepted difference elsewhere does not hide a split value', () => {
  const split = { details: [], places: ['a', 'b'] };
  const run = runOf('lose-reply', { verdict: 'differs', places: ['log'], split });
  expect(gradeSplit(run).places).toEqual(['log', 'a', 'b']);
});

test.for([
  ['UPDATE shop."Users" SET n = 1', ['shop.Users'], []],
  ['update users set n = 1', ['orders', 'users'], ['the commit writes to orders and users']],
  ['select pay_users($1)', ['users'], ['the commit writes to users']],
] as const)('a result names the tables unless %s does', ([statement, tables, lines]) => {
  expect(describeTables({ statement, tables })).toEqual(lines);
});

test.each([
  [{ config: [{ node: null }] }, 2],
  [{ nodes: 5 }, 5],
  [{ sync: '2' }, null],
  [{ mode: 'leaderless' }, null],
  [{ env: [{ node: 'n3' }] }, null],
])('a sweep starts two nodes, unless an option may need more: %j', (given, count) => {
  const absent = { nodes: null, mode: null, preset: null, shards: null, regions: null, env: [], config: [] };
  expect(chooseNodeCount({ ...absent, ...given } as unknown as StartValues)).toBe(count);
});

test.for([
  [['curl', `https://${'t0ken'.repeat(8)}@host`], 'curl https://…@host'],
  [['/usr/bin/node', '/srv/shop/app.js'], 'node app.js'],
  [['sh', '-ec', 'PGPASSWORD="a b" npm test'], 'npm test'],
  [['./publish', '-c', 'conf.yml', '--db-password', 'x'], './publish -c conf.yml'],
] as const)('a heading names %j as: %s', ([command, name]) => {
  expect(nameProgram(command)).toBe(name);
});

test('the traps at a startup come last, and --skip-startup keeps only those that --only names', () => {
  const commits = commitsOf('SET a 1', 'SET b 1', 'INCR c');
  const order = (skips: boolean, ...named: number[]) => {
    const only = [...wishes.only, ...named.map((commit) => ({ store: null, commit, effect: null }))];
    const plan = planSweep(commits, commits, wishes, 1);
    return deferStartup(plan, [2], { only, 'skip-startup': skips }).targets.map(({ number }) => number);
  };
  expect([order(false), order(true), order(true, 2)]).toEqual([[3, 1, 2], [3], [3, 2]]);
});
