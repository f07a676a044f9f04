// @module-tag full
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { courseChallenges } from '../../../src/verify/challenges/course.ts';
import { read } from '../../house/sources.ts';
import { tempDir } from '../../support/until.ts';
import { shell, type Shell } from '../replab.ts';

const seeds = Array.from(
  { length: Number(process.env['REPLAB_COURSE_SEEDS'] ?? 1) },
  (_, i) => Number(process.env['REPLAB_SEED'] ?? 1) + i,
);

/** A run with many seeds measures whether the faults of a challenge expose a mistake without the fixture's help. */
const forcing = seeds.length === 1 ? ['--force'] : [];

/** The verdict names the weakest of these that the run shows. */
const linearizable = [
  'read-your-writes',
  'monotonic-reads',
  'lost-updates',
  'staleness',
  'no-return',
  'linearizable',
];

/** The longest first. */
const solutions = [
  { name: 'quorums', file: 'quorum', mistake: 'no-repair', breaks: linearizable },
  { name: 'failover', file: 'election', mistake: 'answers-at-once', breaks: linearizable },
  { name: 'catch-up', file: 'log', mistake: 'never-asks', breaks: ['convergence'] },
  { name: 'many-leaders', file: 'gossip', mistake: 'last-arrival-wins', breaks: ['convergence'] },
  { name: 'followers', file: 'log', mistake: 'arrival-order', breaks: ['consistent-prefix'] },
  { name: 'read-your-writes', file: 'log', mistake: 'ignores-token', breaks: ['read-your-writes'] },
  { name: 'one-node', file: 'store', mistake: 'only-in-memory', breaks: linearizable },
] as const;

const cheats = [
  { name: 'quorums', file: 'quorum', mistake: 'only-in-memory', breaks: linearizable },
  { name: 'catch-up', file: 'log', mistake: 'asks-at-gap', breaks: ['convergence'] },
  { name: 'read-your-writes', file: 'log', mistake: 'no-token-on-reads', breaks: ['monotonic-reads'] },
  { name: 'followers', file: 'log', mistake: 'reads-at-leader', breaks: ['reads-at-each-node'] },
  { name: 'many-leaders', file: 'gossip', mistake: 'first-write-wins', breaks: ['overwrites'] },
  { name: 'one-node', file: 'store', mistake: 'uses-service', breaks: ['no-services'] },
] as const;

/** A scenario exposes each of these, so `--force` does nothing for them. */
const scripted = [
  { name: 'catch-up', file: 'log', mistake: 'saves-while-loading', breaks: ['convergence'] },
  { name: 'catch-up', file: 'log', mistake: 'leader-saves-twice', breaks: ['convergence'] },
  { name: 'read-your-writes', file: 'log', mistake: 'forgets-other-reads', breaks: ['answers-reads'] },
  { name: 'read-your-writes', file: 'log', mistake: 'one-waiting-read', breaks: ['answers-reads'] },
  { name: 'read-your-writes', file: 'log', mistake: 'drops-waiting-read', breaks: ['answers-reads'] },
  { name: 'followers', file: 'log', mistake: 'order-per-key', breaks: ['consistent-prefix'] },
  { name: 'many-leaders', file: 'gossip', mistake: 'highest-value-wins', breaks: ['overwrites'] },
  { name: 'one-node', file: 'store', mistake: 'truncates-at-start', breaks: linearizable },
] as const;

interface Verdict {
  readonly promise: string | null;
  readonly sentence: string | null;
  readonly meanwhile: readonly string[];
}

// The hook that ends a test's clusters cannot tell concurrent tests apart, so they share this shell.
const { run } = shell();

async function attempt(name: string, file: string, mistake: string, seed: number | null) {
  const tokens = name === 'read-your-writes' ? ['--tokens'] : [];
  const program = [
    process.execPath,
    join(import.meta.dirname, `fixtures/${file}.ts`),
    mistake,
    ...tokens,
    ...forcing,
  ];
  const seeded = seed === null ? [] : ['--seed', `${seed}`];
  const env = { XDG_STATE_HOME: mkdtempSync(join(states, 's')) };
  const { exit, stdout } = await run(['challenge', name, '--json', ...seeded, '--', ...program], {
    env,
  });
  const listed = JSON.parse((await run(['challenge', '--json'], { env })).stdout) as {
    readonly challenges: readonly { readonly name: string; readonly passed: { seed: number } | null }[];
  };
  const passed = listed.challenges.filter((one) => one.passed !== null).map((one) => one.name);
  const firstSeed = listed.challenges.find((one) => one.name === name)!.passed?.seed;
  return { exit, passed, firstSeed, ...(JSON.parse(stdout) as Verdict) };
}

const states = tempDir();
// A run sleeps most of the time, but more than three would starve each other on two cores.
vi.setConfig({ maxConcurrency: 3 });

test('each challenge has a solution', { tags: 'commit' }, () => {
  expect(new Set(solutions.map(({ name }) => name))).toEqual(
    new Set(courseChallenges.map(({ name }) => name)),
  );
});

describe.for(seeds)('seed %i', (seed) => {
  test.concurrent.for([...solutions, ...scripted, ...cheats])(
    '$name fails with $mistake',
    async ({ name, file, mistake, breaks }) => {
      const result = await attempt(name, file, mistake, seed);
      expect(result, result.sentence ?? '').toMatchObject({
        exit: 1,
        seed,
        passed: [],
        promise: expect.toBeOneOf([...breaks]),
      });
      if (mistake === 'only-in-memory') expect(result.meanwhile.join()).toContain('kill n0');
      if (mistake === 'truncates-at-start')
        expect(result.sentence).toMatch(/n0 had `k\d+` = \d+ before its crash, and lost it/);
    },
  );

  test.concurrent.for(solutions)('$name passes, but one run earns no pass', async ({ name, file }) => {
    const result = await attempt(name, file, 'none', seed);
    expect(result).toMatchObject({ sentence: null, exit: 0, passed: [] });
  });

  test.concurrent('read-your-writes passes if a follower refuses a read that would wait', async () => {
    const result = await attempt('read-your-writes', 'log', 'refuses-early-read', seed);
    expect(result).toMatchObject({ sentence: null, exit: 0 });
  });
});

test('three runs earn a pass, and the list shows that', async () => {
  const result = await attempt('one-node', 'store', 'none', null);
  expect(result).toMatchObject({ exit: 0, passed: ['one-node'], seed: result.firstSeed! + 2 });
});

describe('a starter', () => {
  test.for([
    [
      'starter.ts',
      process.execPath,
      'loadRecords(); saveRecord({ a: 2 }); console.log(JSON.stringify(loadRecords()));',
    ],
    ['starter.py', 'python3', 'load_records(); save_record({"a": 2}); print(json.dumps(load_records()))'],
  ] as const)('%s drops a record that a crash has cut short', ([name, program, use]) => {
    const cwd = tempDir();
    writeFileSync(join(cwd, name), `${read(`docs/challenges/${name}`)}\n${use}\n`);
    writeFileSync(join(cwd, 'records'), '{"a": "ä"}\n{"a": 1');
    const printed = execFileSync(program, [name], { cwd, input: '', encoding: 'utf8' });
    expect(JSON.parse(printed)).toEqual([{ a: 'ä' }, { a: 2 }]);
  });

  test.for(['node.ts', 'node.py'])(
    '%s runs as printed, passes echo, and says what it lacks',
    async (file) => {
      const [own, cwd]: readonly [Shell, string] = [shell(), tempDir()];
      writeFileSync(join(cwd, 'package.json'), '{"type": "commonjs"}');
      const { stdout } = await own.run(['challenge', 'new', file, '--json'], { cwd });
      const { program } = JSON.parse(stdout) as { readonly program: string };
      const [echo, first] = await Promise.all([
        own.run(['challenge', 'echo', '--node-count', '1', '--time-limit', '1', '--', program], { cwd }),
        own.run(['challenge', 'one-node', '--', program], { cwd }),
      ]);
      expect(echo).toMatchObject({ exit: 0 });
      expect(first).toMatchObject({
        exit: 1,
        stdout: expect.stringMatching(/add a function for "\w+" to the handlers/),
      });

      writeFileSync(join(cwd, file), 'mine');
      const again = await own.run(['challenge', 'new', file], { cwd });
      expect(again.stderr).toContain('exists already');
      expect(readFileSync(join(cwd, file), 'utf8')).toBe('mine');
    },
  );
});
