// @module-tag full
import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import type { ChallengeFigures } from '../../../src/app/labs/challenges/result.ts';
import { markOf } from '../../../src/cluster/state/cluster-record.ts';
import { listMarked } from '../../../src/cluster/os/process-identity.ts';
import { longLimit } from '../../support/limits.ts';
import { root } from '../../support/root.ts';
import { tempDir, until } from '../../support/until.ts';
import { clusterDirIn, recordIn } from '../remains.ts';
import { cluster, shell, type Ran, type Shell } from '../replab.ts';

const node = [process.execPath, join(root, 'test/e2e/fixtures/maelstrom-node.ts')];
const [own, dir] = [shell(), tempDir()];

/** Each run has a state directory of its own, because a failure replaces the files of the one before it. */
function challenge(workload: string, flags: string, flaw = 'none'): Promise<Ran> {
  const words = ['challenge', workload, ...flags.split(' '), '--', ...node, workload, flaw];
  return own.run(words, { env: { XDG_STATE_HOME: mkdtempSync(join(dir, 's')) } });
}

interface Judged extends Pick<Ran, 'exit'> {
  readonly promise: string;
  readonly sentence: string;
  readonly lanes: readonly string[];
  readonly page: string;
  readonly promises: readonly unknown[];
  readonly figures: ChallengeFigures;
}

async function judge(workload: string, flags: string, flaw?: string): Promise<Judged> {
  const { exit, stdout, stderr } = await challenge(workload, `${flags} --json`, flaw);
  expect(stdout, stderr).toContain('replab.challenge/1');
  return { exit, ...(JSON.parse(stdout) as Omit<Judged, 'exit'>) };
}

const two = '--node-count 2 --time-limit 2 --seed 1';
const cut = `${two} --nemesis partition`;

describe.concurrent('challenge', () => {
  // The first three wait for the ten seconds of quiet, so they begin first.
  test.for([
    [
      'echo',
      'gives-up',
      cut,
      'recovers',
      /^The nodes do not serve at the end, without any fault: .*error 13/,
    ],
    ['lin-kv', 'refuses', two, 'serves', /^The nodes serve too few requests: 0 of \d+ .*error 11/],
    [
      'txn-rw-register',
      'alone',
      '--node-count 2 --time-limit 12 --seed 1 --consistency-models read-committed',
      'replicates',
      /^The nodes do not replicate: no read at n\d showed/,
    ],
    ['unique-ids', 'repeats', two, 'unique-ids', /^Two ids are equal: n\d gave \["",\d+\] to u\d/],
    [
      'txn-list-append',
      'forgets',
      '--node-count 1 --time-limit 3 --nemesis kill --seed 1',
      /serializable|isolation|read-/,
      /^The transactions /,
    ],
  ] as const)('%s fails with a node that %s', async ([workload, flaw, flags, promise, sentence]) => {
    const result = await judge(workload, flags, flaw);
    expect(result).toMatchObject({ exit: 1, verdict: 'failed' });
    expect(result.promise).toMatch(promise);
    expect(result.sentence).toMatch(sentence);
    expect(result.sentence).toMatch(/^[^.\n]+\.$/);
    expect(result.lanes.length).toBeGreaterThan(0);
    expect(existsSync(result.page)).toBe(true);
  });

  test.for([
    ['echo', '--nodes 1 --time-limit 1', 'recovers'],
    ['unique-ids', `${cut} --availability total`, 'availability'],
    ['g-set', cut, 'convergence'],
    ['g-counter', cut, 'convergence'],
    ['pn-counter', cut, 'convergence'],
    ['lin-kv', `${cut} --availability 0.99`, 'availability'],
    ['txn-rw-register', two, 'strict-serializable'],
    ['txn-list-append', two, 'strict-serializable'],
  ] as const)('%s passes with a right node', async ([workload, flags, strongest]) => {
    const result = await judge(workload, flags);
    expect(result).toMatchObject({ exit: 0, verdict: 'passed', sentence: null, page: null });
    expect(result.promises.at(-1)).toEqual({ name: strongest, verdict: 'valid' });
    expect(result.figures.operations.refused).toBe(0);
  });

  test('broadcast passes, with its figures, a page and a JUnit file', async () => {
    const [page, junit] = [join(dir, 'run.html'), join(dir, 'run.xml')];
    const flags = `${two} --latency 300 --report ${page} --junit ${junit}`;
    const { exit, figures } = await judge('broadcast', flags);
    expect(exit).toBe(0);
    expect(figures.messagesPerOperation).toBeGreaterThan(0);
    expect(figures.visibleMs!.max).toBeGreaterThan(0);
    expect(readFileSync(page, 'utf8')).toMatch(/^<!doctype html>/i);
    expect(readFileSync(junit, 'utf8')).toMatch(/failures="0"[^]*name="convergence"/);
  });

  test("the options of Maelstrom's tutorial name the nodes, repeat the run and print the logs", async () => {
    const flags = '-w echo --nodes n1 --time-limit 2 --log-stderr --test-count 2'.split(' ');
    const logging = ['sh', '-c', 'echo hello >&2; exec "$@"', 'sh', ...node, 'echo'];
    const { exit, stderr } = await own.run(['challenge', ...flags, '--', ...logging]);
    expect(stderr.match(/Standard error of .*\n.*/g)).toEqual(Array(2).fill('Standard error of n0:\nhello'));
    expect([exit, stderr]).toEqual([0, expect.stringContaining('All 2 runs have passed.')]);
  });

  test('a node that refuses every second request still gives its final reads', async () => {
    expect(await judge('g-set', two, 'moody')).toMatchObject({ exit: 0, sentence: null });
  });

  test('a program that ends after its init fails at once', async () => {
    const { exit, sentence } = await judge('echo', '--time-limit 60', 'quits');
    expect([exit, sentence]).toEqual([
      1,
      expect.stringContaining('a node must read its input until that ends'),
    ]);
  });

  test('a missing program leaves no earlier result in the JUnit file, and the earlier page', async () => {
    const junit = join(dir, 'old.xml');
    writeFileSync(junit, '<?xml version="1.0"?>\n<testsuites name="replab challenge" failures="0"/>');
    const page = join(dir, 'old.html');
    const oldPage = '<!doctype html><head></head><body><header><span><b>replab</b> 0.6.0';
    writeFileSync(page, oldPage);
    expect(
      (await own.run(['challenge', 'echo', '--junit', junit, '--report', page, '--bin', './missing'])).exit,
    ).toBe(7);
    expect(readFileSync(junit, 'utf8')).toMatch(/errors="1".*did not finish/s);
    expect(readFileSync(page, 'utf8')).toBe(oldPage);
  });

  test('too few requests decide nothing', async () => {
    const junit = join(dir, 'few.xml');
    const flags = `--node-count 1 --time-limit 1 --rate 1 --junit ${junit}`;
    const { exit, stdout } = await challenge('lin-kv', flags);
    expect(stdout).toMatch(/^not decided {2}The promise serves is not decided: /m);
    expect(exit).toBe(2);
    expect(readFileSync(junit, 'utf8')).toContain('<error');
  });

  test('a crash ends the run, and leaves no wrong count of messages', async () => {
    const result = await judge('echo', '--node-count 1 --time-limit 600', 'crashes');
    expect(result).toMatchObject({ exit: 1, promise: 'protocol', culprit: 'n0' });
    expect(result.figures).toMatchObject({ messages: null, messagesPerOperation: null });
  });

  test('the line of a failure repeats its faults', async () => {
    const { stdout } = await challenge(
      'unique-ids',
      '--node-count 3 --time-limit 1 --nemesis partition',
      'repeats',
    );
    const [, line] = /^again +(.+)$/m.exec(stdout)!;
    const env = { ...own.env, XDG_STATE_HOME: mkdtempSync(join(dir, 's')) };
    const again = await execa('sh', ['-c', line!], { env, reject: false });
    const listFaults = (text: string) => text.match(/at \S+: partition .*/g)!;
    expect(listFaults(stdout).length).toBeGreaterThan(0);
    expect(listFaults(again.stdout)).toEqual(listFaults(stdout));
    expect(again.exitCode).toBe(1);
  });
});

test('kafka is refused by name', async () => {
  const { exit, stderr } = await own.say(['challenge', '-w', 'kafka', '--bin', node[1]!]);
  expect(stderr).toContain('no checker for the offsets of the workload kafka');
  expect(exit).toBe(3);
});

test.for(['--latency-dist exponential', '--key-count=2', '-n n1', '--rate 0'])(
  '%s is refused by name',
  async (flags) => {
    const { exit, stderr } = await own.say(['challenge', 'echo', ...flags.split(' '), '--', ...node]);
    expect([exit, stderr]).toEqual([3, expect.stringContaining(`Maelstrom's ${flags.split(/[ =]/)[0]} `)]);
    expect(stderr).not.toContain('Did you mean');
  },
);

test('Ctrl-C leaves no process, also of a paused node', { tags: 'commit' }, async () => {
  const { env, start } = shell();
  const flags = '--node-count 2 --time-limit 600 --nemesis pause --nemesis-interval 1'.split(' ');
  const { child, ended } = start(['challenge', 'echo', ...flags, '--', ...node, 'echo']);
  const name = await until('a node to be paused', () =>
    readdirSync(clusterDirIn(env, '')).find(
      (one) =>
        one.startsWith('challenge-') &&
        readFileSync(join(clusterDirIn(env, one), 'events.ndjson'), 'utf8').includes('"paused"'),
    ),
  );
  const mark = markOf(recordIn(env, name));
  expect(listMarked(mark).length).toBeGreaterThan(2);
  child.kill('SIGINT');
  expect((await ended).exit).toBe(130);
  await until('all processes to end', () => listMarked(mark).length === 0);
  expect(existsSync(clusterDirIn(env, name))).toBe(false);
});

describe('on a running cluster', () => {
  const up = (...words: readonly string[]): Promise<Shell> =>
    cluster('--nodes', '2', '--program', [...node, ...words].map((word) => `'${word}'`).join(' '));

  test('loads of keys are checked, and a cas that finds another value is no refusal', async () => {
    const { ok, json } = await up('lin-kv');
    const text = await ok('load', 'lin-kv', '--ops', '300', '--rate', 'max', '--seed', '1');
    expect(text).toMatch(/\d+ ok, \d+ cas found another value;/);
    expect(text).not.toContain('refused');
    expect(await json('check')).toMatchObject({ verdict: 'valid', claims: [{ name: 'linearizable' }] });
    for (const words of [['register'], ['session', '--read', 'any']]) {
      const { id } = await json<{ id: string }>('load', ...words, '--ops', '200', '--rate', 'max');
      expect(await json('check', id)).toMatchObject({ verdict: 'valid' });
    }
    expect(await json('chaos', '--for', '2s', '--seed', '1')).toMatchObject({ verdict: 'valid' });
  });

  test('a counter may be behind until the end, and takes only one load', async () => {
    const { ok, json, say } = await up('pn-counter');
    await ok('load', 'pn-counter', '--ops', '200', '--rate', 'max', '--settle', longLimit);
    expect(await json('check')).toMatchObject({ verdict: 'valid' });
    expect((await say(['load', 'pn-counter'])).stderr).toContain('replab reset');
  });

  test('the status has the time of the last hop', async () => {
    const { ok, json } = await up('g-set');
    await ok('link', 'n0:n1', '--delay', '1200ms');
    await until(
      'a late message',
      async () => (await json<{ nodes: { hopMs: number }[] }>('status')).nodes[1]!.hopMs >= 1200,
    );
  });

  test('`check` does not call a set valid whose nodes never talk', async () => {
    const { ok, say } = await up('g-set', 'alone');
    await ok('load', 'g-set', '--ops', '100', '--rate', 'max', '--settle', '100ms');
    expect((await say(['check'])).exit).toBe(2);
  });
});
