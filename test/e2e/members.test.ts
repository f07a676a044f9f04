// @module-tag full
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { openResp } from '../../src/cluster/servers/drivers/resp-connection.ts';
import { readRecord } from '../../src/cluster/state/cluster-record.ts';
import { waitGone } from '../../src/cluster/os/process-identity.ts';
import type { LoadReport } from '../../src/cluster/load/report.ts';
import type { SingleLeaderSnapshot } from '../../src/modes/single-leader/client/view.ts';
import { longLimit, longLimitMs } from '../support/limits.ts';
import { until } from '../support/until.ts';
import { cluster, type Shell } from './replab.ts';

const statusOf = (own: Shell) => own.json<SingleLeaderSnapshot>('status');
const membersOf = async (own: Shell) =>
  (await statusOf(own)).nodes.map(({ id, member }) => `${id} ${member}`);
const dirOf = ({ env }: Shell) => join(env['XDG_STATE_HOME']!, 'replab', 'c1');

/** No node stands for election within a test, however slow the machine is. */
const quorum = ['--failover', 'quorum', '--election-timeout', longLimit];

/** Begins to remove n3 while n2 cannot confirm it, and returns when the leader has the change in its log. */
async function beginStuckRemoval(own: Shell) {
  await own.ok('wait', 'caught-up', 'n2', 'n3');
  await own.ok('link', 'n2:n1', '--delay', '1m');
  const removing = own.start(['node', 'rm', 'n3']);
  await until('the removal to be in the log', async () =>
    (await own.ok('events', '--json')).includes('"change":"removed"'),
  );
  return removing;
}

describe('node add and node rm', () => {
  test('all nodes of two shards are replaced under load, and no write is lost', async () => {
    const own = await cluster('--nodes', '2', '--shards', '2', '--sync', '1', ...quorum);
    const before = await statusOf(own);
    await own.ok('load', 'append', '--background', '--rate', '50/s', '--read', 'any', '--settle', longLimit);
    await Promise.all([own.ok('node', 'add'), own.ok('node', 'add')]);
    expect(await own.json('node', 'rm', 'n1')).toMatchObject({ handedOver: [{ shard: 0 }] });
    await own.ok('node', 'rm', 'n2');
    const report = await own.json<LoadReport>('load', 'stop');
    expect(report.nodes.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3', 'n4']);
    await own.ok('check', 'l1', '--as', 'lost-writes');
    await own.ok('check', 'l1', '--as', 'convergence');
    const { links, lost, health } = await statusOf(own);
    expect(links.filter(({ from, to }) => /n[12]/.test(from + to))).toEqual([]);
    expect([lost.acknowledged, health.level]).toEqual([0, 'good']);
    expect(() => process.kill(before.nodes[0]!.pid!, 0)).toThrow('ESRCH');
    expect(existsSync(join(dirOf(own), 'nodes', 'n1'))).toBe(false);
  });

  test('reset and kept data keep the nodes and their regions, and no name comes back', async () => {
    const own = await cluster('--nodes', '2', '--sync', 'n2', '--regions', 'eu,us', '--latency', '1ms');
    await own.ok('set', 'sync=none');
    await own.ok('node', 'rm', 'n2');
    await own.ok('reset');
    expect((await own.say(['node', 'add', '--region', 'mars'])).exit).toBe(4);
    expect(await own.json('node', 'add', '--region', 'us')).toMatchObject({ node: 'n3', region: 'us' });
    await own.ok('promote', 'n3');
    await own.ok('wait', 'caught-up');
    const [n1, n3] = (await statusOf(own)).nodes.map(({ address }) => address.clientAt['eu']!);
    const client = openResp(n1!, own.password());
    expect(JSON.stringify(await client.ask(['SET', 'x', '1'], longLimitMs))).toContain(`n3 at ${n3}`);
    client.close();
    await own.ok('down', '--keep');
    await own.ok('up', '-c', 'c1', '--nodes', '2');
    expect((await statusOf(own)).nodes).toMatchObject([{ id: 'n1' }, { id: 'n3', region: 'us' }]);
  });

  test('a new node does not bridge a partition, and faults forget a removed node', async () => {
    const own = await cluster();
    const faults = async () => (await statusOf(own)).faults.map(({ text }) => text);
    await own.ok('partition', 'n1,n2/n3');
    await own.ok('link', 'n1:n2,n3', '--delay', '1ms');
    await own.ok('limit', 'n3', '100/s');
    await own.ok('node', 'add');
    expect(await faults()).toContain('partition n1,n2,n4/n3');
    await own.ok('pause', 'n3');
    expect(await own.json('node', 'rm', 'n3')).toMatchObject({ healed: [{ id: 'f1' }, { id: 'f3' }] });
    expect(await faults()).toEqual(['link n1:n2 --delay 1ms']);
  });

  test('dead nodes can be removed, but not a node that the majority needs', async () => {
    const own = await cluster('--sync', 'all', ...quorum);
    await own.ok('isolate', 'n3');
    expect((await own.say(['node', 'rm', 'n2'])).stderr).toContain('A majority would need 2 of n1, n3');
    await own.ok('set', 'failover=manual');
    await own.ok('kill', 'n2', 'n3');
    await own.ok('node', 'rm', 'n2');
    await own.ok('node', 'rm', 'n3');
    await own.ok('put', 'x', '1');
  });

  test('a node that has just started counts, although the leader still suspects it', async () => {
    const own = await cluster('--sync', '1', '--election-timeout', '300ms');
    // The delay keeps the suspicion alive for a moment after the start.
    await own.ok('link', 'n3:n1', '--delay', '300ms');
    await own.ok('kill', 'n3');
    await own.ok('expect', '"n3" in nodes[0].suspects', '--within', longLimit);
    await own.ok('start', 'n3');
    expect(await own.json('node', 'rm', 'n2')).toMatchObject({ nodes: ['n1', 'n3'] });
  });

  test('the removal of a replaced leader names the writes that go with it', async () => {
    const own = await cluster('--nodes', '2');
    await own.ok('isolate', 'n1');
    await own.ok('put', 'x', '1');
    await own.ok('promote', 'n2', '--force');
    expect(await own.ok('node', 'rm', 'n1')).toContain('1 acknowledged write');
  });

  test('a removal that is interrupted is taken back', { tags: 'commit' }, async () => {
    const own = await cluster('--sync', '1', ...quorum);
    const { child, ended } = await beginStuckRemoval(own);
    child.kill('SIGINT');
    await ended;
    // It waits for the end of the removal, because changes run one after the other.
    await own.ok('node', 'add', '--background');
    await own.ok('heal');
    await own.ok('wait', 'caught-up');
    expect(await membersOf(own)).toEqual(['n1 full', 'n2 full', 'n3 full', 'n4 full']);
  });

  test(
    'after the death of the supervisor, an addition is completed and a removal is taken back',
    { tags: 'commit' },
    async () => {
      const own = await cluster('--sync', '1', ...quorum);
      await own.ok('put', 'x', 'v'.repeat(200_000));
      await own.ok('node', 'add', '--background', '--bandwidth', '1KB/s');
      const { ended } = await beginStuckRemoval(own);
      const read = readRecord(dirOf(own));
      if (read.type !== 'record') throw new Error(`the record is ${read.type}`);
      process.kill(read.record.supervisor.pid, 'SIGKILL');
      await ended;
      // A killed process closes its sockets before it counts as gone.
      expect(await waitGone([read.record.supervisor], longLimitMs)).toEqual([]);
      await own.ok('up', '-c', 'c1');
      expect(await membersOf(own)).toEqual(['n1 full', 'n2 full', 'n3 full', 'n4 full']);
      await own.ok('diff');
    },
  );
});

describe('snapshots and trimmed logs', () => {
  test('status shows a copy; the node counts and serves only after it, and its log begins there', async () => {
    const own = await cluster('--nodes', '2', '--sync', 'all', ...quorum);
    await own.ok('put', 'big', 'v'.repeat(200_000));
    await own.ok('node', 'add', '--background', '--bandwidth', '1KB/s');
    await own.ok('expect', 'nodes[id="n3"].copy.phase = "copying"', '--within', longLimit);
    expect(await own.ok('status')).toMatch(/n3 copies a snapshot from n1[^]*n3 +copying .* 0% copied/);
    await own.ok('put', 'x', '1');
    for (const _ of ['n2', 'n3'])
      expect(await own.ok('get', 'x', '--read', 'follower', '--as', 'a')).toBe('1\n');
    expect((await own.say(['diff'])).stdout).toMatch(/n3 +unknown .* has no data until/);
    await own.ok('heal');
    await own.ok('wait', 'caught-up');
    expect(await membersOf(own)).toContain('n3 full');
    expect(await own.ok('log', 'n3')).toMatch(/^the log of n3 begins after 1@n1\/\d+;/);
    await own.ok('isolate', 'n3');
    await own.ok('kill', 'n3', '--wipe');
    await own.ok('start', 'n3');
    expect((await statusOf(own)).health.summary).toContain('n3 has a new disk and does not vote yet');
  });

  test('diff does not guess about a node whose entries are trimmed, and check still decides', async () => {
    const own = await cluster('--log-keep', '1KB', '--election-timeout', '300ms');
    await own.ok('isolate', 'n3', '--reset');
    await own.ok('expect', '"n3" in nodes[0].suspects', '--within', longLimit);
    await own.ok('load', 'register', '--ops', '200', '--rate', 'max', '--settle', '0s');
    await own.ok('expect', 'nodes[0].base.index > nodes[2].received.index', '--within', longLimit);
    const { exit, stdout } = await own.say(['diff']);
    expect([exit, stdout]).toEqual([2, expect.stringContaining('n1 has trimmed the entries')]);
    await own.ok('check', 'l1', '--as', 'lost-writes');
    await own.ok('heal');
    await own.ok('wait', 'caught-up');
    await own.ok('diff');
  });
});
