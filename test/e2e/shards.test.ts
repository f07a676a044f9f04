import { describe, expect, test } from 'vitest';
import type { SingleLeaderSnapshot } from '../../src/modes/single-leader/client/view.ts';
import { longLimit } from '../support/limits.ts';
import { until } from '../support/until.ts';
import { cluster } from './replab.ts';

function replicaOf({ nodes }: SingleLeaderSnapshot, id: string, shard: number) {
  return nodes.find((node) => node.id === id)!.replicas[shard]!;
}

// x is in the first of two shards, y in the second.
describe('up --shards 2', () => {
  test('if only shard 1 has no leader, the advice names it and `failover` takes it; in doubt, it asks', async () => {
    const { ok, say, json } = await cluster('--shards', '2');
    const asksForShard = { exit: 3, stderr: expect.stringContaining('Name the shard') };
    expect(await say(['failover'])).toMatchObject(asksForShard);
    expect(await say(['promote', 'n3', '--force'])).toMatchObject(asksForShard);

    await ok('kill', 'n2');
    for (const flags of [[], ['--shard', '1']])
      expect((await say(['wait', 'leader', '--timeout', '1s', ...flags])).stderr).toMatch(
        /promote -c c1 n\d --shard 1/,
      );

    expect(await say(['switchover'])).toMatchObject({ exit: 8 });
    expect(await json('failover', '--to', 'follower')).toMatchObject({ shard: 1, node: 'n1' });

    await ok('kill', 'n1');
    expect(await say(['promote', 'n3'])).toMatchObject(asksForShard);
  });

  test('one leader’s link to a follower is cut: that shard lags there, and the other is current', async () => {
    const { ok, say, json } = await cluster('--shards', '2');
    expect(await ok('put', 'x', '1')).toMatch(/^ok 1@n1\/3, on \d of 3 nodes, shard 0\n$/);
    expect(await ok('put', 'y', '1')).toMatch(/^ok 2@n2\/3, on \d of 3 nodes, shard 1\n$/);
    await ok('wait', 'caught-up');
    await ok('cut', '@leader:1:n3');
    await ok('put', 'x', '2');
    await ok('put', 'y', '2');
    await ok('wait', 'caught-up', '--shard', '0');
    expect(await say(['wait', 'caught-up', '--timeout', '200ms'])).toMatchObject({ exit: 5 });
    expect(await ok('get', 'x', '--read', 'n3')).toBe('2\n');
    expect(await ok('get', 'y', '--read', 'n3')).toBe('1\n');
    expect(await ok('get', 'y', '--read', '@leader')).toBe('2\n');
    const shot = await json<SingleLeaderSnapshot>('status');
    expect([0, 1].map((shard) => replicaOf(shot, 'n3', shard).lag.entries)).toEqual([0, 1]);
    await ok(
      'expect',
      'nodes[id = "n3"].replicas[shard = 1].lag.entries = 1 and divergence.state = "behind"',
    );
    const diff = await say(['diff', '--json']);
    expect(diff.exit).toBe(2);
    expect(JSON.parse(diff.stdout)).toMatchObject({
      state: 'behind',
      shards: [{ state: 'equal' }, { state: 'behind' }],
    });

    // Entries that n3 lacks in one shard keep it from leading only this shard.
    const refused = await say(['promote', 'n3', '--shard', '1']);
    expect(refused).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('promote -c c1 n3 --shard 1 --force'),
    });
    expect(await ok('promote', 'n3')).toMatch(/^n3 leads shard 0 in epoch 3@n3\n/);
    await ok('heal');
    await ok('wait', 'converged');
    expect(await ok('promote', 'n1', '--shard', '1')).toMatch(/^n1 leads shard 1 in epoch 4@n1\n/);
    await ok('wait', 'leader', 'n1', '--shard', '1');
    expect(await say(['wait', 'leader', 'n1', '--shard', '0', '--timeout', '100ms'])).toMatchObject({
      exit: 5,
    });
    expect(await ok('put', 'y', '3')).toContain('4@n1/');
    expect(await ok('log', '--shard', '1')).toMatch(/y = "3" {2}\(was "2"\)\n$/);
    expect(await ok('log')).not.toContain('y =');
  });

  test('keys of several shards are refused, keys with a tag are together', async () => {
    const { ok, say, json } = await cluster('--shards', '2');
    await ok('put', 'x', '1');
    await ok('put', 'y', '1');
    const apart = await say(['del', 'x', 'y', '--json']);
    expect(apart.exit).toBe(8);
    expect(JSON.parse(apart.stdout)).toMatchObject({ error: { code: 'cross-shard', definite: true } });
    expect(await ok('get', 'x')).toBe('1\n');
    await ok('put', 'cart:{alice}', '1');
    await ok('put', 'address:{alice}', '1');
    expect(await json('del', 'cart:{alice}', 'address:{alice}')).toMatchObject({ deleted: 2 });
    expect(await say(['promote', 'n1', '--shard', '2'])).toMatchObject({ exit: 4 });
    expect(await say(['up', '--shards', '9'])).toMatchObject({ exit: 3 });
  });

  test('the leader of one shard dies: the other goes on; both come back with it, and after down --keep', async () => {
    const { ok, say, json } = await cluster('--shards', '2');
    await ok('put', 'x', '1');
    await ok('put', 'y', '1');
    await ok('wait', 'caught-up');
    const killed = await say(['kill', '@leader:1']);
    expect(killed).toMatchObject({ exit: 0, stdout: expect.stringContaining('n2 killed') });
    expect(killed.stderr).toMatch(/promote -c c1 n\d --shard 1/);
    expect(await say(['put', 'y', '2', '--timeout', longLimit])).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('Shard 1 has no leader'),
    });
    await ok('put', 'x', '2');
    await ok('promote', '@follower.0:1', '--shard', '1');
    await ok('put', 'y', '2');
    await ok('start', 'n2');
    await ok('wait', 'converged');
    expect([await ok('get', 'x', '--read', 'n2'), await ok('get', 'y', '--read', 'n2')]).toEqual([
      '2\n',
      '2\n',
    ]);

    await ok('down', '--keep');
    expect(await say(['up', '--shards', '3'])).toMatchObject({ exit: 8 });
    await ok('up');
    await until(
      'both to be there',
      async () => (await json<SingleLeaderSnapshot>('status')).divergence.state === 'equal',
    );
    expect([await ok('get', 'x'), await ok('get', 'y')]).toEqual(['2\n', '2\n']);
    expect(await ok('reset')).toMatch(/^c1 is empty, in epochs \d+@n1\.2, \d+@n2\.2, after /);
    expect(await ok('get', 'y')).toBe('');
  });
});
