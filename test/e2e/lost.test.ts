// @module-tag full
import { expect, test } from 'vitest';
import { openResp } from '../../src/cluster/servers/drivers/resp-connection.ts';
import type { LostReport } from '../../src/model/lost-report.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { longLimit, longLimitMs } from '../support/limits.ts';
import { until } from '../support/until.ts';
import { cluster } from './replab.ts';

/** n1 acknowledges a write of alice and one of a plain Redis client, which no follower receives. Then n2 leads. */
async function strandWrites(...flags: readonly string[]) {
  const shell = await cluster('--nodes', '3', ...flags);
  const { ok, json, say, password } = shell;
  const lost = async (): Promise<LostReport & { readonly exit: number }> => {
    const { exit, stdout } = await say(['lost', '--json']);
    return { ...(JSON.parse(stdout) as LostReport), exit };
  };
  await ok('put', 'x', 'old');
  await ok('wait', 'caught-up');
  await ok('partition', 'n1/n2,n3');
  await ok('put', 'x', 'mine', '--as', 'alice');
  const redis = openResp((await json<Snapshot>('status')).nodes[0]!.address.client!, password());
  await redis.ask(['SET', 'y', 'plain'], longLimitMs);
  redis.close();
  expect(await lost()).toMatchObject({ exit: 0, count: 0, complete: true });
  await ok('failover', '--to', 'n2');
  return { ...shell, lost };
}

function bothWrites(state: string): object {
  const writes = [
    { key: 'x', value: 'mine', was: 'old', client: 'alice', acknowledged: true, state, nodes: ['n1'] },
    { key: 'y', value: 'plain', was: null, client: null, acknowledged: true, state, nodes: ['n1'] },
  ];
  return { exit: 1, count: 2, complete: true, writes };
}

test('lost lists the same writes while the old leader is cut off, dead, back and paused', async () => {
  const began = Date.now();
  const { ok, say, lost } = await strandWrites();
  const first = await lost();
  expect(first).toMatchObject(bothWrites('stranded'));
  expect(Date.parse(first.writes[0]!.time!)).toBeGreaterThan(began);
  await ok('kill', 'n1');
  expect(await lost()).toEqual(first);
  await ok('heal');
  await ok('start', 'n1');
  await ok('wait', 'caught-up');
  expect(await lost()).toMatchObject(bothWrites('discarded'));
  await ok('pause', 'n1');
  expect(await lost()).toMatchObject(bothWrites('discarded'));
  expect((await say(['lost'])).stdout).toMatch(/^1@n1\/4 +x +"mine" +alice +[\d:.]{12} +discarded by n1$/m);
  expect(await say(['lost', '--restore'])).toMatchObject({ exit: 1, document: { restored: 0, notKept: 2 } });
});

test('after a wipe, lost lists what a history has, counts the rest, and does not claim to know all', async () => {
  const { ok, lost } = await strandWrites();
  await ok('kill', 'n1', '--wipe');
  expect(await lost()).toMatchObject({
    exit: 1,
    count: 2,
    complete: false,
    writes: [{ key: 'x', value: 'mine', client: 'alice', state: 'gone' }],
    unlisted: [{ first: '1@n1/5', count: 1, acknowledged: true }],
  });
  await ok('reset');
  expect(await lost()).toMatchObject({ exit: 0, count: 0 });
  await ok('kill', 'n1', '--wipe');
  await ok('failover');
  expect(await lost()).toMatchObject({ exit: 2, count: 0, complete: false });
});

test('the losses of a removed node count in all commands, also after `down --keep`', async () => {
  const { ok, say, lost } = await strandWrites('--rejoin', 'keep');
  await ok('heal');
  await ok('wait', 'caught-up');
  expect(await ok('node', 'rm', 'n1')).toMatch(/only n1 had kept[^]*"plain"/);
  expect(await say(['lost', '--restore'])).toMatchObject({ exit: 1, document: { notKept: 2 } });
  await ok('down', '--keep');
  await ok('up', '-c', 'c1');
  expect(await lost()).toMatchObject({ exit: 1, count: 2 });
  await ok('expect', 'lost.acknowledged = 2');
  const checked = await say(['check', 'manual', '--as', 'lost-writes']);
  expect(checked.exit).toBe(1);
  expect(checked.stdout).not.toContain('did not answer');
});

test('--restore undoes no newer deletion, and writes a key back only once', async () => {
  const { ok, say, lost } = await strandWrites('--rejoin', 'keep');
  await ok('put', 'y', 'plain');
  await ok('del', 'y');
  await ok('heal');
  await ok('wait', 'caught-up');
  expect(await say(['lost', '--restore'])).toMatchObject({
    exit: 1,
    document: { restored: 1, byValue: 0, conflicts: [{ key: 'y' }] },
  });
  await ok('put', 'x', 'old');
  expect(await say(['lost', '--restore'])).toMatchObject({ document: { restored: 0, unchanged: 1 } });
  expect((await lost()).writes.map(({ since }) => since)).toEqual(['restored', 'overwritten']);
});

test('--restore respects newer writes that changed nothing, and those of a lower epoch', async () => {
  const { ok, say, json, password } = await cluster('--nodes', '2');
  await ok('put', 'same', 'old');
  await ok('wait', 'caught-up');
  await ok('isolate', 'n1');
  await ok('promote', 'n2', '--force');
  for (const key of ['same', 'early', 'recorded', 'plain', 'free'])
    await ok('put', key, 'lost', '--at', 'n2');
  await ok('put', 'early', 'newer', '--at', 'n1');
  await ok('del', 'early', '--at', 'n1');
  await ok('del', 'recorded', 'other', '--at', 'n1');
  await ok('promote', 'n1', '--force');
  await ok('put', 'same', 'old');
  const redis = openResp((await json<Snapshot>('status')).nodes[0]!.address.client!, password());
  await redis.ask(['DEL', 'plain'], longLimitMs);
  redis.close();
  await ok('set', 'rejoin=keep');
  await ok('heal');
  await ok('wait', 'caught-up');
  const conflicts = ['same', 'early', 'recorded', 'plain'].map((key) => ({ key }));
  // A Redis client could have deleted it at n1 before n1 led again.
  expect(await say(['lost', '--restore'])).toMatchObject({
    exit: 8,
    stderr: expect.stringContaining('deletion of "free".'),
  });
  expect((await say(['lost', '--restore', '--force'])).document).toMatchObject({ restored: 1, conflicts });
});

test.for(['the log', 'a snapshot'])(
  'the new leader refuses a node, then lets it keep its writes and join by %s',
  async (way) => {
    const { ok, say, lost } = await strandWrites('--election-timeout', '600ms');
    await ok('set', 'rejoin=refuse');
    await ok('put', 'y', 'newer');
    if (way === 'a snapshot') {
      await ok('set', 'log-keep=1KB');
      for (const key of ['a', 'b', 'c']) await ok('put', key, 'v'.repeat(2000));
      await until(
        'the log is trimmed',
        async () => (await ok('events', '--node', 'n2', '--name', 'trimmed', '--json')) !== '',
      );
    }
    await ok('heal');
    await ok('expect', 'nodes[0].keptOut and nodes[0].received.text = "1@n1/5"', '--within', longLimit);
    expect((await say(['status'])).stderr).toContain('rejoin=keep');
    expect((await say(['get', 'x', '--read', 'n1'])).stderr).toContain('rejoin=keep');
    expect(await lost()).toMatchObject(bothWrites('stranded'));

    await ok('set', 'rejoin=keep');
    await ok('wait', 'caught-up');
    expect((await ok('events', '--node', 'n1')).includes('snapshot-installed')).toBe(way === 'a snapshot');
    expect(await lost()).toMatchObject(bothWrites('kept'));
    const conflicts = [{ key: 'y', value: 'plain' }];
    if (way === 'a snapshot') {
      const refused = await say(['lost', '--restore']);
      expect([refused.exit, await ok('get', 'x')]).toEqual([8, 'old\n']);
      expect(refused.stderr).toMatch(/"x"\.[^]*--force/);
    }
    const restore = ['lost', '--restore', ...(way === 'a snapshot' ? ['--force'] : [])];
    expect(await say(restore)).toMatchObject({ exit: 1, document: { restored: 1, conflicts } });
    expect([await ok('get', 'x'), await ok('get', 'y')]).toEqual(['mine\n', 'newer\n']);
    expect(await say(['lost', '--restore'])).toMatchObject({ document: { restored: 0, unchanged: 1 } });
  },
);

test('a write that still waited for a follower when its leader died is no loss', async () => {
  const { ok, say, json } = await cluster('--nodes', '3', '--sync', '1', '--write-timeout', '100ms');
  await ok('partition', 'n1/n2,n3');
  expect((await say(['put', 'x', '1'])).exit).toBe(9);
  expect(await json('failover', '--kill-old')).toMatchObject({ replaced: 'n1', killed: true, from: null });
  expect(await ok('lost')).toBe('no acknowledged write is lost\n');
  await ok('heal');
  await ok('start', 'n1');
  await ok('wait', 'caught-up');
  expect(await ok('log', '--discarded')).toContain('never acknowledged');
  await ok('lost');
  await ok('expect', 'lost.acknowledged = 0 and lost.perhaps = 0');
});
