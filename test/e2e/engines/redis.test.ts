// @module-tag full
import { describe, expect, test } from 'vitest';
import { readScalar, listItems, RedisConnection } from '../../../src/engines/redis/connection.ts';
import { whileRedisLoads } from '../../../src/engines/redis/loading.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { longLimit, longLimitMs } from '../../support/limits.ts';
import { atEnd, until } from '../../support/until.ts';
import { cluster, type Shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

const redis = (...flags: readonly string[]): Promise<Shell> => cluster('--engine', 'redis', ...flags);

/** Connects as an app would. */
async function connect(url: string, otherPort?: string): Promise<RedisConnection> {
  const { hostname: host, port, username: user, password } = new URL(url.trim());
  const endpoint = { host, port: Number(otherPort ?? port), user, password, database: null };
  const connection = await RedisConnection.open(endpoint, AbortSignal.timeout(longLimitMs));
  atEnd(() => connection.close());
  return connection;
}

async function readLeader({ json }: Shell): Promise<string | undefined> {
  return (await json<Snapshot>('status')).health.shards[0]!.writers[0];
}

describe.skipIf(!(await isEngineInstalled('redis')))('Redis', () => {
  test('a follower that dies while all load leaves no slow leader and no filler keys', async () => {
    const { ok, json } = await redis('--nodes', '2');
    const { username: user, password } = new URL((await ok('url')).trim());
    const [leader, follower] = (await json<Snapshot>('status')).nodes.map(({ address }) => ({
      host: '127.0.0.1',
      port: Number(address.direct!.split(':').at(-1)),
      user,
      password,
      database: null,
    }));
    const loading = whileRedisLoads(leader!, [follower!], async () => void (await ok('kill', 'n2')));
    await expect(loading).rejects.toThrow(Error);

    const connection = await connect(await ok('url', 'n1'));
    expect(listItems(await connection.call(['CONFIG', 'GET', 'key-load-delay'])).map(readScalar)[1]).toBe(
      '0',
    );
    expect(readScalar(await connection.call(['INFO', 'keyspace']))).not.toContain('db1');
  });

  test('keys behave as at the built-in nodes, and diff knows all types and bytes', async () => {
    const { ok, say } = await redis('--nodes', '2');
    await ok('put', 'é', '');
    expect((await say(['cas', 'é', 'other', '1'])).stdout).toContain('not changed');
    await ok('cas', 'é', '', '9223372036854775807');
    expect((await say(['incr', 'é', '--json'])).stdout).toContain('"overflow"');
    expect((await say(['cas', 'é', 'other', '1', '--at', 'n2', '--json'])).stdout).toContain('"not-leader"');
    const [leader, follower] = [await connect(await ok('url', 'n1')), await connect(await ok('url', 'n2'))];
    const members = Array.from({ length: 600 }, (_, i) => `m${i}`);
    await follower.call(['CONFIG', 'SET', 'hll-sparse-max-bytes', '0', 'zset-max-listpack-entries', '0']);
    await leader.call(
      ['PFADD', 'counted', ...members],
      ['SETRANGE', 'long', '1100000', 'x'],
      ['SADD', 'set', ...members],
      ['HSET', 'hash', ...members],
      ['RPUSH', 'list', 'a', 'b'],
      ['ZADD', 'zset', '1.5', 'a', '-0', 'b'],
      ['XADD', 'stream', '*', 'a', 'b'],
      ['SELECT', '3'],
      ['SET', 'bytes', '\u00FE'],
    );
    await ok('wait', 'converged');
    await follower.call(['PFCOUNT', 'counted']);
    await ok('diff');

    const allow = async (...rights: readonly string[]): Promise<void> => {
      for (const server of [leader, follower])
        await server.call(['ACL', 'SETUSER', 'guest', 'on', '>secret', ...rights]);
    };
    await allow('~*', '+@read', '+info', '+ping', '+select');
    const urls = [await ok('url', 'n1'), await ok('url', 'n2')];
    await ok(
      'attach',
      '-c',
      'guest',
      urls.map((url) => url.trim().replace(/\/\/.*@/, '//guest:secret@')).join(),
    );
    await ok('diff', '-c', 'guest');
    await allow('resetkeys', '~[^h]*', '-select');
    expect(await say(['diff', '-c', 'guest'])).toMatchObject({
      exit: 2,
      stdout: expect.stringContaining('cannot compare hash, database 3: NOPERM'),
    });
    await ok('down', '-c', 'guest');

    // Neither byte is UTF-8, so a decoder would show both as the same character.
    await follower.call(
      ['CONFIG', 'SET', 'replica-read-only', 'no'],
      ['PFADD', 'counted', 'another'],
      ['SETRANGE', 'long', '1100000', 'y'],
      ['XGROUP', 'CREATE', 'stream', 'readers', '0'],
      ['SET', 'list', '(list) "a", "b"'],
      ['SELECT', '3'],
      ['SET', 'bytes', '\u00FF'],
    );
    const different = await say(['diff']);
    expect([different.exit, different.stdout]).toEqual([1, expect.stringContaining('(db 3) bytes')]);
    for (const key of ['counted', 'long', 'stream', 'list'])
      expect(different.stdout).toMatch(new RegExp(`n2 +${key} +diverged`));
    await until('the digests differ', async () => (await say(['status'])).stdout.includes('diverged'));
    expect(await ok('status')).toContain('n2 may have taken writes as a follower');
  });

  test('WAIT gives up, min-replicas refuses, and a failover loses a write that was not waited for', async () => {
    const { ok, say, json } = await redis('--nodes', '2', '--sync', '1', '--write-timeout', longLimit);
    expect(await json('put', 'kept', '1')).toMatchObject({ copies: 2 });
    await ok('put', 'text', 'a');
    expect((await say(['set', 'sync=n2'])).stderr).toContain('WAIT');
    expect((await say(['set', 'failover=sentinel'])).stderr).toContain('--engine redis');
    await ok('switchover');
    await until('a partial resync', async () =>
      /n1 +subscribed +from=n2 +resync=partial/.test(await ok('events')),
    );
    await ok('set', 'write-timeout=50ms');
    await ok('isolate', 'n1');
    expect((await say(['put', 'unsure', '1', '--json'])).stdout).toContain('"not-replicated"');
    // The WAIT behind a refused write blocks, but the refusal must not wait for it.
    await ok('set', `write-timeout=${longLimit}`);
    expect((await say(['incr', 'text', '--json'])).stdout).toContain('"not-an-integer"');
    await ok('set', 'sync=none');
    await ok('put', 'lost', '1');
    await ok('set', 'min-replicas=1');
    const put = ['put', 'more', '1', '--at', 'n2'];
    await until('a refusal', async () => (await say(put)).stderr.includes('min-replicas'));
    await ok('set', 'min-replicas=0');
    await ok('kill', 'n2');
    await ok('failover');
    await ok('heal');
    await ok('start', 'n2');
    await ok('wait', 'converged');
    expect(await ok('get', 'kept', '--read', 'n2')).toBe('1\n');
    expect((await say(['lost'])).stdout).toMatch(/\blost\b.*\b1\b/);
  });

  test.each([
    ['aof', '2'],
    ['rdb', '1'],
    ['none', null],
  ])(
    'with --persistence %s, a leader that is stopped and later killed passes on %s',
    async (persistence, value) => {
      const { ok, say } = await redis('--nodes', '2', '--persistence', persistence, '--sync', '1');
      await ok('put', 'x', '1');
      await ok('down', '--keep');
      await ok('up');
      await ok('put', 'x', '2');
      await ok('kill', 'n1');
      await ok('start', 'n1');
      await ok('wait', 'converged');
      expect((await say(['get', 'x', '--read', 'n2', '--json'])).document).toMatchObject({ value });
    },
  );

  test('Sentinels can replace the leader as soon as a node was added and another removed', async () => {
    const { ok } = await redis('--failover', 'sentinel', '--election-timeout', '3s');
    await ok('node', 'add', '--timeout', longLimit);
    await ok('node', 'rm', 'n2', '--timeout', longLimit);
    await ok('kill', 'n1');
    expect(await ok('wait', 'leader', 'n3', 'n4', '--timeout', longLimit)).toMatch(/n[34] leads/);
  });

  test('failover kills a paused leader, and a second one waits until the Sentinels have finished', async () => {
    const { ok, json } = await redis('--failover', 'sentinel');
    await ok('pause', 'n1');
    const first = await json<{ node: string }>('failover', '--kill-old');
    expect(first).toMatchObject({ replaced: 'n1', killed: true, staleSentinels: [] });
    for (const node of ['n2', 'n3']) {
      const url = await ok('url', node, '--sentinel');
      const fields = listItems(await (await connect(url)).call(['SENTINEL', 'MASTER', 'replab'])).map(
        readScalar,
      );
      await (await connect(url, fields[fields.indexOf('port') + 1]!)).call(['SET', 'x', '0']);
    }
    const client = await connect(await ok('url', first.node));
    expect(await json('failover')).toMatchObject({
      replaced: first.node,
      node: first.node === 'n2' ? 'n3' : 'n2',
    });
    await expect(client.call(['PING'])).rejects.toThrow(/./);
    await ok('put', 'x', '1');
  });

  test('a master that no Sentinel has elected restarts as a follower after its demotion', async () => {
    const { ok } = await redis('--failover', 'sentinel', '--election-timeout', longLimit);
    const server = await connect(await ok('url', 'n2'));
    const [, host, port] = listItems(await server.call(['ROLE'])).map(readScalar);
    await server.call(['REPLICAOF', 'NO', 'ONE']);
    await until('the new epoch', async () => (await ok('events')).includes('2@n2'));
    await server.call(['REPLICAOF', host!, port!]);
    await ok('wait', 'leader', 'n1');
    await ok('restart', 'n2');
    const [role] = listItems(await (await connect(await ok('url', 'n2'))).call(['ROLE']));
    expect(readScalar(role)).toBe('slave');
  });

  test('failover does not ask the Sentinel of an isolated follower', async () => {
    const { ok, json } = await redis('--failover', 'sentinel');
    await ok('isolate', 'n2');
    await ok('put', 'x', '1');
    await ok('wait', 'caught-up', 'n3');
    expect(await json('failover', '--kill-old')).toMatchObject({ node: 'n3', staleSentinels: ['n2'] });
    expect(await ok('get', 'x')).toBe('1\n');
  });

  test('Sentinels replace a leader that is cut off, and tell apps the new one', async () => {
    const replab = await redis('--failover', 'sentinel', '--sync', 'all', '--election-timeout', '3s');
    const { ok, say } = replab;
    await ok('put', 'x', '1');
    expect((await say(['promote', 'n3'])).stderr).toContain('Sentinels choose');
    await ok('isolate', 'n1');
    await until('a new leader', async () => ['n2', 'n3'].includes((await readLeader(replab)) ?? ''));
    const leader = (await readLeader(replab))!;
    expect(await ok('wait', 'leader')).toMatch(/^.*\nthe Sentinel of n1 does not name this leader.*\n$/);
    const url = await ok('url', leader, '--sentinel');
    const countOpened = async () =>
      (await replab.json<Snapshot>('status')).addressConnections!.openedToNodes!;
    const before = await countOpened();
    const sentinel = await connect(url);
    await sentinel.call(['PING']);
    expect(await countOpened()).toBe(before + 1);
    const ask = async (): Promise<void> => {
      const [, port] = listItems(await sentinel.call(['SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'replab']));
      const master = await connect(url, readScalar(port)!);
      await master.call(['SET', 'x', '2']);
    };
    await until('the write of the app', async () => (await ask(), (await ok('get', 'x')) === '2\n'));
    expect(await replab.json('failover', '--kill-old')).toMatchObject({
      node: leader === 'n2' ? 'n3' : 'n2',
      staleSentinels: ['n1'],
    });
  });
});
