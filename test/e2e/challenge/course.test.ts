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

/** The longest first. */
const fixtures = {
  quorums: 'quorum',
  failover: 'election',
  'catch-up': 'log',
  'many-leaders': 'gossip',
  followers: 'log',
  'read-your-writes': 'log',
  'one-node': 'store',
} as const;

type Name = keyof typeof fixtures;

/** Each row has the hints that the verdict names, a part of the scenario that fails, and the promise. */
const mistakes: readonly (readonly [Name, string, readonly number[], string, string])[] = [
  ['quorums', 'only-in-memory', [1], 'every node is killed', 'linearizable'],
  ['quorums', 'only-coordinator-saves', [1], 'only one of the three nodes', 'linearizable'],
  ['quorums', 'only-replicas-save', [1], 'only one of the three nodes', 'linearizable'],
  ['quorums', 'keeps-last-arrival', [1], 'after a newer one', 'linearizable'],
  ['quorums', 'reads-two', [2], 'two nodes miss a write', 'linearizable'],
  ['quorums', 'last-reply-wins', [2], 'two nodes miss a write', 'linearizable'],
  ['quorums', 'no-read-before-write', [3], 'two nodes miss a write', 'linearizable'],
  ['quorums', 'highest-value-wins', [3], 'two nodes miss a write', 'linearizable'],
  ['quorums', 'no-tie-break', [3], 'two nodes coordinate', 'linearizable'],
  ['quorums', 'tie-break-by-node', [3], 'one node coordinates', 'linearizable'],
  ['quorums', 'writes-two', [3], 'unfinished write', 'linearizable'],
  ['quorums', 'no-repair', [4], 'unfinished write', 'linearizable'],
  ['quorums', 'repair-not-awaited', [4], 'unfinished write', 'linearizable'],
  ['quorums', 'resends-repair-not-awaited', [4], 'unfinished write', 'linearizable'],
  ['quorums', 'repair-awaits-two', [4], 'unfinished write', 'linearizable'],
  ['quorums', 'trusts-two-of-three', [4], 'two nodes of its quorum', 'linearizable'],
  ['quorums', 'repair-awaits-one-stale', [4], 'only its own node', 'linearizable'],
  ['failover', 'answers-at-once', [1], 'an isolated leader', 'linearizable'],
  ['failover', 'forgets-log', [1, 6], 'the followers are restarted', 'linearizable'],
  ['failover', 'follower-forgets-log', [1, 6], 'the followers are restarted', 'linearizable'],
  ['failover', 'obeys-old-leader', [2], 'messages of a former leader', 'linearizable'],
  ['failover', 'votes-for-any', [3], 'outdated log', 'linearizable'],
  ['failover', 'compares-lengths', [3], 'outdated log', 'linearizable'],
  ['failover', 'compares-epochs', [3], 'missed the last write', 'linearizable'],
  ['failover', 'reads-locally', [5], 'an isolated leader', 'linearizable'],
  ['failover', 'forgets-epoch', [6], 'after a restart of the other two', 'linearizable'],
  ['catch-up', 'never-asks', [1, 2], 'misses the last write', 'convergence'],
  ['catch-up', 'asks-at-gap', [1, 2], 'misses the last write', 'convergence'],
  ['catch-up', 'appends-duplicates', [2], 'delayed replies', 'convergence'],
  ['catch-up', 'only-in-memory', [3], 'restarted twice', 'consistent-prefix'],
  ['catch-up', 'saves-while-loading', [3, 4], 'restarted twice', 'convergence'],
  ['catch-up', 'leader-saves-twice', [3, 4], 'restarted twice', 'convergence'],
  ['many-leaders', 'last-arrival-wins', [1, 2], 'the same keys', 'convergence'],
  ['many-leaders', 'counts-own-writes', [2], 'lower value', 'overwrites'],
  ['many-leaders', 'first-write-wins', [2], 'lower value', 'overwrites'],
  ['many-leaders', 'highest-value-wins', [2], 'lower value', 'overwrites'],
  ['many-leaders', 'no-tie-break', [3], 'the same keys', 'convergence'],
  ['many-leaders', 'last-of-a-tie', [3], 'the same keys', 'convergence'],
  ['many-leaders', 'sends-once', [4], 'misses the last write', 'convergence'],
  ['followers', 'arrival-order', [2, 3], 'random order', 'consistent-prefix'],
  ['followers', 'order-per-key', [2, 3], 'random order', 'consistent-prefix'],
  ['followers', 'drops-early-entry', [2, 3], 'random order', 'convergence'],
  ['read-your-writes', 'no-token-on-writes', [2, 3], 'two reads', 'read-your-writes'],
  ['read-your-writes', 'ignores-token', [2, 3], 'two reads', 'read-your-writes'],
  ['read-your-writes', 'forgets-other-reads', [3], 'two reads', 'answers-reads'],
  ['read-your-writes', 'one-waiting-read', [3], 'two reads', 'answers-reads'],
  ['read-your-writes', 'drops-waiting-read', [3], 'two reads', 'answers-reads'],
  ['read-your-writes', 'blocks-while-waiting', [3], 'two reads', 'answers-reads'],
  ['read-your-writes', 'no-token-on-reads', [4], 'a follower that lacks it', 'monotonic-reads'],
  ['one-node', 'only-in-memory', [2, 3], 'after a write', 'linearizable'],
  ['one-node', 'saves-later', [2, 3], 'after a write', 'linearizable'],
  ['one-node', 'forgets-cas', [2, 3], 'after a cas', 'linearizable'],
  ['one-node', 'replays-backwards', [2, 3], 'after a write', 'linearizable'],
  ['one-node', 'truncates-at-start', [2, 3], 'after a write', 'linearizable'],
];

/** These fail in the load, at a fault that each seed has, or at any request. */
const mistakesInLoad: readonly (readonly [Name, string, readonly number[], string])[] = [
  ['failover', 'slow-election', [4], 'serves-during-faults'],
  ['followers', 'waits-for-followers', [1], 'serves-during-faults'],
  ['followers', 'reads-at-leader', [], 'reads-at-each-node'],
  ['read-your-writes', 'reads-at-leader', [1, 3], 'reads-at-each-node'],
  ['one-node', 'uses-service', [], 'no-services'],
];

/** The solutions, and other designs that are correct too. */
const designs: readonly (readonly [Name, string])[] = [
  ...Object.keys(fixtures).map((name) => [name as Name, 'none'] as const),
  ['quorums', 'always-repairs'],
  ['quorums', 'repairs-only-stale'],
  ['quorums', 'resends'],
  ['quorums', 'timestamps'],
  ['failover', 'waits-for-peers'],
  ['catch-up', 'only-pulls'],
  ['many-leaders', 'timestamps'],
  ['read-your-writes', 'refuses-early-read'],
];

interface Verdict {
  readonly promise: string | null;
  readonly sentence: string | null;
  readonly hints: readonly number[];
  readonly lanes: readonly string[];
  readonly scenarios: readonly string[];
  readonly figures: { readonly operations: { readonly all: number } };
}

// The hook that ends a test's clusters cannot tell concurrent tests apart, so they share this shell.
const { run } = shell();

async function attempt(name: Name, mistake: string, seed: number | null) {
  const tokens = name === 'read-your-writes' ? ['--tokens'] : [];
  const program = [
    process.execPath,
    join(import.meta.dirname, `fixtures/${fixtures[name]}.ts`),
    mistake,
    ...tokens,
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
  expect(new Set(Object.keys(fixtures))).toEqual(new Set(courseChallenges.map(({ name }) => name)));
});

describe.for(seeds)('seed %i', (seed) => {
  test.concurrent.for(mistakes)('%s fails with %s', async ([name, mistake, hints, scenario, promise]) => {
    const result = await attempt(name, mistake, seed);
    expect(result, result.sentence ?? '').toMatchObject({
      exit: 1,
      seed,
      passed: [],
      promise,
      hints,
      faults: [],
    });
    expect(result.scenarios.at(-1)).toContain(scenario);
    expect(result.figures.operations.all).toBe(0);
    expect(result.sentence).toContain(` ${hints.join(' and ')} of \`replab challenge ${name}\``);
    expect(result.lanes.join()).toMatch(/write k\d+=\d+/);
  });

  test.concurrent.for(mistakesInLoad)('%s fails with %s', async ([name, mistake, hints, promise]) => {
    const result = await attempt(name, mistake, seed);
    expect(result, result.sentence ?? '').toMatchObject({ exit: 1, promise, hints });
  });

  test.concurrent.for(designs)('%s passes with %s, but one run earns no pass', async ([name, design]) => {
    const result = await attempt(name, design, seed);
    expect(result, result.sentence ?? '').toMatchObject({ sentence: null, exit: 0, passed: [] });
  });
});

test('three runs earn a pass, and the list shows that', async () => {
  const result = await attempt('one-node', 'none', null);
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
