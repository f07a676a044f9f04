import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { engines } from '../../../src/engines/engines.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { longLimit } from '../../support/limits.ts';
import { until, atEnd } from '../../support/until.ts';
import { shell, type Shell } from '../replab.ts';
import { expectCleanDown, expectPauseAndKill, expectVerifiedStart } from './every-mode.ts';
import { isEngineInstalled } from './installed.ts';
import { expectOneRoundTrip } from './round-trips.ts';
import { expectOneSlowLogin } from './slow-login.ts';
import type { Engine } from '../../../src/cluster/servers/kind.ts';
import { openCluster } from '../../../src/modes/open-cluster.ts';

const optionalFaults = {
  skew: 'skew n1 --offset 1s',
  'link --duplicate': 'link n1:n2 --duplicate 5%',
  'disk full': 'disk n1 full',
};

async function readRoles({ json }: Shell) {
  // A node that misses one probe has no role in that snapshot.
  const nodes = await until('the role of every node', async () => {
    const snapshot = await json<Snapshot>('status');
    return snapshot.nodes.every(({ role }) => role !== null) && snapshot.nodes;
  });
  const [follower, other] = nodes.filter(({ role }) => role === 'follower');
  return { leader: nodes.find(({ role }) => role === 'leader')!, follower: follower!, other: other! };
}

/** Waits until every running node has the value. */
async function expectEverywhere({ ok, json }: Shell, key: string, value: string): Promise<void> {
  await ok('wait', 'caught-up', '--timeout', longLimit);
  for (const { id } of (await json<Snapshot>('status')).nodes)
    expect(await json('get', key, '--read', id), id).toMatchObject({ value });
}

async function expectKeysOfEachNode({ ok, env }: Shell): Promise<void> {
  const pairs = { a: '1', 'b/x': '2', c: '3' };
  for (const pair of Object.entries(pairs)) await ok('put', ...pair);
  await ok('wait', 'caught-up');
  const cluster = await openCluster({ name: null, root: join(env['XDG_STATE_HOME']!, 'replab') });
  atEnd(() => cluster.close());
  const snapshot = await cluster.freshSnapshot();
  for (const view of snapshot.nodes) {
    const read = async (prefix: string) =>
      Object.fromEntries(await cluster.kind.access.readKeys(cluster, snapshot, view, prefix));
    expect(await read(''), view.id).toMatchObject(pairs);
    expect(await read('b/'), view.id).toEqual({ 'b/x': '2' });
  }
}

async function expectLooksAtData(own: Shell): Promise<void> {
  const { ok, json, say } = own;
  await ok('put', 'gone', '1');
  await ok('del', 'gone');
  await ok('wait', 'caught-up');
  expect(await json('get', 'gone')).toMatchObject({ value: null });
  expect(await json('diff')).toMatchObject({ state: 'equal' });
  await ok('lost');
  // An engine that cannot show its log must say so.
  const { exit, stdout } = await say(['log', '--limit', '1', '--json']);
  expect(stdout).toMatch(exit === 0 ? /"schema"/ : /"code": ?"unsupported"/);
}

async function expectSwitchover(own: Shell): Promise<void> {
  const { leader } = await readRoles(own);
  await own.ok('put', 'before', 'switchover');
  await own.ok('switchover');
  await expectEverywhere(own, 'before', 'switchover');
  expect((await readRoles(own)).leader.id).not.toBe(leader.id);
}

/** With its old epoch, a later failover would prefer the branch in between, and lose the new writes. */
async function expectOldLeaderToLeadAgain(own: Shell, staysOut: boolean): Promise<void> {
  const { ok, json } = own;
  const { leader, follower } = await readRoles(own);
  const promote = async (id: string) =>
    Number.parseInt((await json<{ epoch: string }>('promote', id, '--force')).epoch);
  await ok('set', 'sync=none', ...(staysOut ? ['rejoin=refuse'] : []));
  await ok('isolate', leader.id);
  await ok('put', 'fork', 'old');
  expect(await own.say(['switchover'])).toMatchObject({
    exit: 8,
    stderr: expect.stringContaining('--force'),
  });
  const between = await promote(follower.id);
  if (staysOut) {
    await ok('heal');
    const isOut = async () => {
      const old = (await json<Snapshot>('status')).nodes.find(({ id }) => id === leader.id)!;
      return old.role === 'follower' && old.troubles.includes('kept-out');
    };
    await until('the old leader stays out as a follower', isOut);
  }
  expect(await promote(leader.id)).toBe(between + 1);
  await ok('heal');
  if (staysOut) await ok('set', 'rejoin=discard');
  await expectEverywhere(own, 'fork', 'old');
  if (staysOut) await expectOldLeaderToLeadAgain(own, false);
}

async function expectFaultsToCount(own: Shell, { faultMisfits }: Engine): Promise<void> {
  const { ok, json, say } = own;
  const { leader, follower } = await readRoles(own);
  const readHit = async () => (await json<Snapshot>('status')).faults[0]!.hit;
  await ok('link', `${leader.id}:${follower.id}`, '--delay', '20ms');
  await ok('put', 'fault', 'slow');
  await expectEverywhere(own, 'fault', 'slow');
  expect((await readHit()).payload).toBeGreaterThan(0);
  await ok('heal');
  await ok('cut', `${leader.id}:${follower.id}`);
  const value = 'held'.repeat(100);
  await ok('put', 'fault', value);
  await until('the cut to hold bytes', async () => (await readHit()).bytes > 0);
  expect((await json<Snapshot>('status')).nodes.find(({ id }) => id === follower.id)!.behind).not.toBe(0);
  await ok('heal');
  await expectEverywhere(own, 'fault', value);
  for (const [name, line] of Object.entries(optionalFaults)) {
    if (name in faultMisfits) {
      expect((await say(line.split(' '))).stderr).toContain('does not work on');
    } else {
      await ok(...line.split(' '));
      expect((await json<Snapshot>('status')).faults).toHaveLength(1);
      await ok('heal');
    }
  }
  expect((await json<Snapshot>('status')).faults).toEqual([]);
}

async function expectTrapOrRefusal({ ok, say, json }: Shell, { wire }: Engine): Promise<void> {
  const armed = await say(['trap', 'lose-reply']);
  if (wire === undefined) {
    expect(armed).toMatchObject({ exit: 8, stderr: expect.stringContaining('do not work on') });
    return;
  }
  const readCounts = async () => (await json<Snapshot>('status')).faults[0]!.hit.counts;
  await ok('put', 'trap', 'own');
  expect(await readCounts()).toEqual({ fired: 0 });
  expect((await say(['put', 'trap', 'unanswered', '--as-app'])).exit).toBe(9);
  expect(await readCounts()).toEqual({ fired: 1 });
  expect(await ok('get', 'trap')).toContain('unanswered');
  await ok('heal');
}

async function expectLagToFollowRole(own: Shell, { modes }: Engine): Promise<void> {
  const { ok, json, say } = own;
  const { leader, follower, other } = await readRoles(own);
  const { by, growsSlowly } = modes['single-leader']!.lagging({});
  await ok('lag', follower.id, '--pause');
  await ok('put', 'lag', 'paused');
  expect((await say(['wait', 'caught-up', follower.id, '--timeout', '3s'])).stderr).toMatch(
    /--pause\)\s+is\s+in\s+force/,
  );
  await ok('heal');
  await ok('lag', '@followers', growsSlowly ? '300ms' : '1m');
  // The write is acknowledged once a follower has received it, and must survive the end of the delay.
  if (by === 'apply') {
    await ok('put', 'lag', 'late');
    expect(await json('get', 'lag', '--read', other.id)).toMatchObject({ value: 'paused' });
    await ok('kill', leader.id);
    await ok('failover');
    await ok('start', leader.id);
  } else {
    const readDelay = async () =>
      (await json<Snapshot>('status')).links.find(({ from, to }) => from === leader.id && to === other.id)!
        .delayMs;
    if (growsSlowly) await until('the whole delay in the proxy', async () => (await readDelay()) === 300);
    await ok('switchover', follower.id);
  }
  const next = await readRoles(own);
  const readLate = async () => (await json<Snapshot>('status')).faults[0]!.lag!.nodes.join();
  await until(
    'the lag of the new followers',
    async () => (await readLate()) === `${next.follower.id},${next.other.id}`,
  );
  await ok('heal');
  await expectEverywhere(own, 'lag', by === 'apply' ? 'late' : 'paused');
}

async function expectSignalsToReachAll(own: Shell): Promise<void> {
  const { ok } = own;
  const { id, pid } = (await readRoles(own)).follower;
  await expectPauseAndKill(own, id, pid!);
  await ok('put', 'after', 'kill');
  await ok('start', id);
  await expectEverywhere(own, 'after', 'kill');
}

async function expectFailover(own: Shell, hasSql: boolean): Promise<void> {
  const { ok } = own;
  const { leader, other } = await readRoles(own);
  if (hasSql) await ok('sql', 'create table t(id int primary key, v text)');
  await (hasSql ? ok('sql', "insert into t values (1, 'kept')") : ok('put', 'v', 'kept'));
  await ok('isolate', other.id);
  await ok('heal');
  await ok('wait', 'caught-up');
  await ok('kill', '@leader');
  await ok('failover');
  const read = hasSql ? ['sql', 'select v from t'] : ['get', 'v'];
  expect(await ok(...read, '--read', 'leader')).toContain('kept');
  await ok('start', leader.id);
  await ok('put', 'after', 'failover');
  await expectEverywhere(own, 'after', 'failover');
}

async function expectKeepAndReset(own: Shell): Promise<void> {
  const { ok, json } = own;
  await ok('put', 'after', 'keep');
  await ok('down', '--keep');
  await ok('up');
  await expectEverywhere(own, 'after', 'keep');
  await ok('reset');
  expect(await json('get', 'after')).toMatchObject({ value: null });
}

for (const engine of engines.filter(({ modes }) => 'single-leader' in modes)) {
  const { name, modes } = engine;
  const { options, accepted } = modes['single-leader']!.descriptor;
  const sync = options.find((option) => option.name === 'sync')?.check('1', ['n1', 'n2', 'n3']) === null;
  const flags = ['--engine', name, '--nodes', '3', ...(sync ? ['--sync', '1'] : [])];

  // The tests of an engine share one cluster, because its start takes seconds. Each leaves it healthy.
  describe.skipIf(!(await isEngineInstalled(name)))(`on ${name}`, () => {
    const own = shell();
    beforeAll(() => expectVerifiedStart(own, engine, flags));
    test('each node shows all its keys, or those with a prefix', () => expectKeysOfEachNode(own));
    test('del, diff, lost and log read a healthy cluster', () => expectLooksAtData(own));
    test.runIf(engine.database !== null)('a put and a get take one round trip each', () =>
      expectOneRoundTrip(own, engine.database!),
    );
    test.runIf(engine.database !== null)('a slow login goes on for the next request', () =>
      expectOneSlowLogin(own),
    );
    test('faults hit the traffic between servers and count it, or are refused', () =>
      expectFaultsToCount(own, engine));
    test('a trap takes only the commit of a program, or is refused', () => expectTrapOrRefusal(own, engine));
    test('pause and kill reach every process of a node', () => expectSignalsToReachAll(own));
    test('a write survives the death of the leader, which then follows', () =>
      expectFailover(own, accepted.operations.includes('sql')));
    test('down --keep keeps the data, and reset removes them', () => expectKeepAndReset(own));
    test('a switchover keeps every write', () => expectSwitchover(own));
    test('a lag acts on the next write, and stays with the role', () => expectLagToFollowRole(own, engine));
    test.skipIf(engine.database === null || !sync)('an old leader that leads again has a new epoch', () =>
      expectOldLeaderToLeadAgain(
        own,
        options.some((option) => option.name === 'rejoin'),
      ),
    );
    test('down leaves no process, port or shared memory', () => expectCleanDown(own));
  });
}
