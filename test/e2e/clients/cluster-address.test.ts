import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { expect, onTestFinished, test } from 'vitest';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { dial, type End } from '../../cluster/proxy/support.ts';
import { isLinux } from '../../support/missing.ts';
import { until } from '../../support/until.ts';
import { cluster } from '../replab.ts';

/** Opens a plain socket, and logs in. */
async function dialAddress(address: string, password: string): Promise<End> {
  const end = await dial(Number(address.split(':')[1]));
  expect(await ask(end, `AUTH ${password}`)).toBe('+OK\r\n');
  return end;
}

/** Sends a command over a plain socket, and returns the answer. */
async function ask({ socket, received }: End, line: string): Promise<string> {
  const before = received().length;
  const answer = (): string => received().subarray(before).toString();
  socket.write(`${line}\r\n`);
  await until(`the answer to ${line}`, () => answer().endsWith('\r\n'));
  return answer();
}

test('ioredis, node-redis and a plain socket follow a killed leader, and then an isolated one', async () => {
  const { ok, json, password } = await cluster('--preset', 'consensus');
  const address = (await json<Snapshot>('status')).address!;
  expect(await ok('status')).toContain(`cluster address ${address}\n`);
  const io = new Redis((await ok('url')).trim());
  const redis = createClient({ url: (await ok('url')).trim() });
  // Both clients report each lost connection.
  io.on('error', () => undefined);
  redis.on('error', () => undefined);
  onTestFinished(() => {
    io.disconnect();
    redis.destroy();
  });
  await redis.connect();
  let plain = await dialAddress(address, password());
  const countAll = async () => [await ask(plain, 'INCR n'), await io.incr('n'), await redis.incr('n')];
  const replaceLeader = async (fault: string): Promise<void> => {
    const noticed = [io, redis].map(
      (client) => new Promise((resolve) => client.once('reconnecting', resolve)),
    );
    await ok(fault, '@leader');
    await Promise.all(noticed);
    await until('the end of the plain connection', () => plain.closed || plain.ended);
    plain = await dialAddress(address, password());
  };

  expect(await countAll()).toEqual([':1\r\n', 2, 3]);
  await replaceLeader('kill');
  expect(await countAll()).toEqual([':4\r\n', 5, 6]);
  await ok('start', 'all');
  await ok('wait', 'caught-up');
  await replaceLeader('isolate');
  expect(await countAll()).toEqual([':7\r\n', 8, 9]);
});

test('each shard has an address for each region, which uses the link from there to its leader', async () => {
  const { ok, json, password } = await cluster(
    '--nodes',
    '2',
    '--shards',
    '2',
    '--regions',
    'eu,us',
    '--latency',
    '2ms',
  );
  const { address, addresses } = await json<Snapshot>('status');
  expect([address, addresses.length]).toEqual([null, 6]);
  const own = addresses.find(({ shard, region }) => shard === 1 && region === 'eu')!.address;
  const findLinks = async (): Promise<readonly string[]> => {
    await ask(await dialAddress(own, password()), 'PING');
    const { links } = await json<Snapshot>('status');
    const used = links.filter(({ from, connections }) => from.startsWith('client') && connections > 0);
    return used.map(({ from, to }) => `${from}:${to}`);
  };
  expect(await findLinks()).toEqual(['client@eu:n2']);
  await ok('promote', 'n1', '--shard', '1');
  expect(await findLinks()).toEqual(['client@eu:n1']);
});

test('without a leader, the address leads to a node that runs', async () => {
  const { ok, json, password } = await cluster('--mode', 'leaderless');
  const address = (await json<Snapshot>('status')).address!;
  expect(await ask(await dialAddress(address, password()), 'SET x 1')).toBe('+OK\r\n');
  await ok('kill', 'n1');
  expect(await ask(await dialAddress(address, password()), 'GET x')).toBe('$1\r\n1\r\n');
});

test('readers stay at a promoted follower or hear nothing from a dead one, until a reset', async () => {
  const { ok, json, password } = await cluster('--nodes', '2', '--replica-address', 'stale');
  const address = new URL(await ok('url', '--replicas')).host;
  const first = await dialAddress(address, password());
  expect(await ask(first, 'SET a 1')).toMatch(/^-READONLY/);
  await ok('switchover');
  await ok('wait', 'caught-up');
  const second = await dialAddress(address, password());
  expect(await ask(first, 'SET a 1')).toBe('+OK\r\n');
  expect(await ask(second, 'SET a 1')).toMatch(/^-READONLY/);
  expect(await ok('status')).toContain('replica-address stale: connections stay · 1 reader at the leader\n');

  expect(await ok('set', 'replica-address=silent')).toContain('replica-address: stale -> silent');
  await until('the reset of the reader at the leader', () => first.closed);
  await ok('pause', 'n1');
  await ok('kill', 'n1');
  expect(await ask(await dialAddress(address, password()), 'SET a 1')).toBe('+OK\r\n');
  expect(await json('status')).toMatchObject({
    addressBehaviour: 'close',
    replicaAddressBehaviour: 'silent',
    addressConnections: { readersAtLeader: 0, readersStayed: 1, readersSilenced: 1, atOldLeader: 0 },
  });
  expect(second.closed || second.ended).toBe(false);

  await ok('reset');
  await until('the end of the silence', () => second.closed);
  expect(await json('set')).toMatchObject({ settings: { 'replica-address': 'stale' } });
});

test.runIf(isLinux())('TCP keepalive ends the connections to a blackhole', async () => {
  const { ok, json, password } = await cluster(
    '--nodes',
    '2',
    '--address',
    'blackhole',
    '--replica-address',
    'blackhole',
  );
  const { address, replicaAddresses } = await json<Snapshot>('status');
  const ends = await Promise.all(
    [address!, replicaAddresses![0]!.address].map((one) => dialAddress(one, password())),
  );
  for (const end of ends) await ask(end, 'PING');
  await ok('kill', 'all');
  expect(await ok('status')).toContain('old connections lose all packets · 1 connection at an old leader');
  for (const { socket } of ends) socket.setKeepAlive(true, 1000);
  await until('ten keepalive probes', () => ends.every(({ closed }) => closed));
  expect(ends.map(({ error }) => error)).toEqual(['ETIMEDOUT', 'ETIMEDOUT']);
  await until(
    'the end at the proxy',
    async () => (await json<Snapshot>('status')).addressConnections!.atOldLeader === 0,
  );
});
