// @module-tag full
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root } from '../../support/root.ts';
import { tempDir } from '../../support/until.ts';
import { bitten, folderOf, labOf, runJson } from '../labs.ts';
import { expectFailureWithoutFix, findIdleOutputMarks } from '../own-labs/controls.ts';
import { shell } from '../replab.ts';
import { expectEnd, inTerminal } from '../watching.ts';
import { isEngineInstalled } from './installed.ts';

/** The measures that every run must have, by lab. Each lab checks the rest itself. */
type Expected = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

const withOneLeader = (isRedis: boolean): Expected => ({
  'leader-follower': {},
  'sync-async': {},
  'new-follower': { 'data of the two nodes': 'equal' },
  'follower-catch-up': {
    'full copies, long log and a crash': isRedis ? 1 : 0,
    'time to catch up, short log (ms)': expect.any(Number),
    'time to catch up, long log (ms)': expect.any(Number),
  },
  failover: { 'automatic, new leader': 'n3' },
  'failover-lost-writes': {
    'asynchronous, acknowledged and lost': 3,
    'sync=1, others see the unconfirmed order': true,
  },
  'split-brain': { 'majority, seat 12 at the old leader': 'Alice' },
  'eventual-consistency': { 'stock at n3 during the cut': '10' },
  'read-your-writes': { 'own writes missing, with a token': 0 },
  'monotonic-reads': { 'older data after newer, with a token': 0 },
});

const withoutLeader = (isCouch: boolean): Expected => ({
  quorums: {
    'w = r = 2, price at n3': isCouch ? '10' : 'refused',
    'exit code of that order': isCouch ? 9 : 8,
    'order exists after the repair': isCouch,
  },
  'read-repair': { 'photos at n3 after one read': 2 },
  'anti-entropy': { 'keys that the first repair copied': 3 },
  'happens-before': {
    'Bob writes without a read': isCouch ? 'refused' : 'ok',
    'winner among them': isCouch ? 'milk, eggs, flour, bacon' : 'none',
  },
});

const expected: Readonly<Record<string, Expected>> = {
  postgres: withOneLeader(false),
  redis: withOneLeader(true),
  mariadb: {
    'log-statement': {
      'statements, same time on both nodes': true,
      'statements, same random number': true,
      'statements, same UUID': false,
    },
    'conflict-detection': { 'two updates, title at n1': 'C', 'two updates, title at n2': 'B' },
    'conflict-avoidance': { 'sudden move, city at n1 and n2': ['Boston', 'Rome'] },
    'topology-circular': { 'counter after one round': '1', 'time to catch up (ms)': expect.any(Number) },
  },
  etcd: {
    consensus: { 'weak, leader was unseated': true, 'safe, leader was unseated': false },
  },
  couchdb: {
    ...withoutLeader(true),
    'offline-client': { 'to send when it returns': 2, 'winner among them': 'cinema' },
  },
};

async function expectMeasures(lab: string, engine: string, values: Expected[string]): Promise<void> {
  const ran = (await runJson(shell(), lab, '--engine', engine)).labs[0]!;
  const failed = ran.steps.filter(({ verdict }) => verdict !== 'passed');
  expect(failed, JSON.stringify(failed)).toEqual([]);
  expect(ran).toMatchObject({ engine, verdict: 'passed' });
  expect(findIdleOutputMarks(ran)).toEqual([]);
  expect(Object.fromEntries(ran.measures.map(({ name, value }) => [name, value]))).toMatchObject(values);
}

for (const [engine, labs] of Object.entries(expected)) {
  const isMissing = !(await isEngineInstalled(engine));

  test(`every lab for ${engine} has a test`, { tags: 'commit' }, async () => {
    const listed = await shell().json<{ labs: readonly { name: string }[] }>(
      'lab',
      'list',
      '--engine',
      engine,
    );
    expect(listed.labs.map(({ name }) => name).toSorted()).toEqual(Object.keys(labs).toSorted());
  });

  describe.skipIf(isMissing)(`on ${engine}`, () => {
    test.for(Object.entries(labs))('%s', ([lab, values]) => expectMeasures(lab, engine, values));

    // own-labs/ has this control for the other files. Redis runs the same labs as PostgreSQL, and the built-in nodes
    // the same as CouchDB. Both start faster.
    const withOwnFile = Object.keys(labs).filter((lab) =>
      existsSync(join(root, 'labs/engines', `${lab}.md`)),
    );
    test.for(['postgres', 'couchdb'].includes(engine) ? [] : withOwnFile)('%s fails without its fix', (lab) =>
      expectFailureWithoutFix(lab, '--engine', engine),
    );
  });
}

describe.for(Object.entries(withoutLeader(false)))('%s, as the column beside CouchDB', ([lab, values]) => {
  const file = join(root, 'labs/engines', `${lab}.md`);
  test('holds', () => expectMeasures(file, 'replab', values));
  test('fails without its fix', () => expectFailureWithoutFix(file, '--engine', 'replab'));
});

const hasRedis = await isEngineInstalled('redis');

describe('lab run --engine', { tags: 'commit' }, () => {
  const mine = labOf({
    weak: bitten.replace('lag.entries = 1', 'behind > 0'),
    after: 'wait caught-up',
    explain:
      '{{ w.node }}\n\n<!-- if engine = "redis" -->\nOnly {{ engine }}.\n\n<!-- if w.exit = 8 -->\nNever.',
  }).replace('minutes:', 'engines: [replab, redis]\nmeasures:\n  ran on: engine\nminutes:');

  test.skipIf(!hasRedis)(
    "prints the measures of a user's lab side by side, and the text that the run chose",
    async () => {
      const out = await shell().ok(
        'lab',
        'run',
        'mine',
        '--dir',
        folderOf({ mine }),
        '--engine',
        'redis,replab',
      );
      expect(out).toContain(
        '\nmine    redis   replab\nran on  redis   replab\nresult  passed  passed\n\nredis\n  Only redis.\n\n2 runs',
      );
    },
  );

  test.skipIf(!hasRedis)(
    'in a terminal, asks first, and judges the answer for redis and replab apart',
    async () => {
      const differing = mine
        .replace('Yes. <!-- w.exit = 0', 'Yes. <!-- engine = "redis"')
        .replace('No. <!-- w.exit = 8', 'No. <!-- engine = "replab"');
      const line = `lab run mine --dir ${folderOf({ mine: differing })} --engine redis,replab`;
      const watching = inTerminal(shell(), line, { env: { CI: '' }, rows: 60 });
      const { terminal } = watching;
      await terminal.shows('Your first answer counts');
      expect(terminal.written()).not.toContain('running');
      terminal.type('a\r');
      await expect.poll(() => terminal.written()).toContain('Press Enter');
      terminal.type('\r');
      await expectEnd(
        watching,
        0,
        /redis: you were right: a\) Yes\.\nreplab: not a\), but b\) No\.[^]*ran on +redis +replab/,
      );
      expect(terminal.written()).not.toContain('isolate n2');
    },
  );

  test('a missing engine: 7 with the install command, before anything runs', async () => {
    const words = ['lab', 'run', 'failover', '--engine', 'replab,redis'];
    expect(await shell().run(words, { env: { REPLAB_ENGINE_PATH: tempDir() } })).toMatchObject({
      exit: 7,
      stdout: '',
      stderr: expect.stringContaining('install redis-server'),
    });
  });

  test.for([
    ['run consensus --engine replab,redis', 'runs on replab, etcd, but not on redis'],
    ['show failover --engine replab,redis', 'takes one engine'],
    ['run failover --engine replab,oracle', 'postgres'],
  ] as const)('%s: 3', async ([line, why]) => {
    const { exit, stdout, stderr } = await shell().say(['lab', ...line.split(' ')]);
    expect([exit, stdout, stderr]).toEqual([3, '', expect.stringContaining(why)]);
  });
});
