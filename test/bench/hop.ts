import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { Bench } from './cluster.ts';
import { repeat, runProcess, seriesOf, type Figure } from './measure.ts';
import { cpuSecondsOf, end, present, startHaproxy, startNginx, startRedis, type Peer } from './peers.ts';
import { redisBenchmark } from './redis-benchmark.ts';

const forMs = 800;
const blobBytes = 65_536;

/**
 * A hop of our proxy beside nginx (stream) and HAProxy, one thread each, before the same redis-server, by
 * redis-benchmark: the time of a round trip, round trips a second with 50 clients, and processor time for
 * bytes carried (GETs of 64 KiB).
 */
export async function hop(_bench: Bench, runs: number): Promise<readonly Figure[]> {
  const programs = present(['redis-server', 'redis-benchmark', 'nginx', 'haproxy'] as const);
  if (!programs.has('redis-server') || !programs.has('redis-benchmark')) return [];
  const redis = await startRedis('--appendonly', 'no');
  const hops: { readonly name: string; readonly peer: Peer }[] = [
    { name: 'replab', peer: await startOurs(redis.port) },
  ];
  try {
    if (programs.has('nginx')) hops.push({ name: 'nginx', peer: await startNginx(redis.port) });
    if (programs.has('haproxy')) hops.push({ name: 'HAProxy', peer: await startHaproxy(redis.port) });
    await runProcess(
      'redis-cli',
      ['-p', String(redis.port), 'set', 'key:000000000000', 'x'.repeat(blobBytes)],
      process.env,
    );
    return await measure(redis, hops, runs);
  } finally {
    await Promise.all([redis, ...hops.map(({ peer }) => peer)].map((peer) => peer.stop()));
  }
}

async function measure(
  redis: Peer,
  hops: readonly { readonly name: string; readonly peer: Peer }[],
  runs: number,
): Promise<readonly Figure[]> {
  const targets = [...hops, { name: 'a direct connection', peer: redis }];
  const rounds = await repeat(runs, async () => {
    const each = [];
    for (const { peer } of targets) {
      const one = await redisBenchmark(peer, { test: 'ping_mbulk', clients: 1, forMs });
      const many = await redisBenchmark(peer, { test: 'ping_mbulk', clients: 50, forMs });
      const before = peer.cpuSeconds();
      const gigabytes = await carry(peer.port);
      const cpu = (peer.cpuSeconds() - before) / gigabytes;
      // The percentiles of redis-benchmark have steps of 8 µs, which is too coarse here.
      each.push({ microseconds: 1e6 / one.perSecond, perSecond: many.perSecond, cpu });
    }
    return each;
  });
  const compare = (
    name: string,
    unit: Figure['unit'],
    field: keyof (typeof rounds)[0][0],
    count: number,
  ): Figure => {
    const [ours, ...beside] = targets.slice(0, count).map((target, at) =>
      seriesOf(
        target.name,
        rounds.map((round) => round[at]!),
        field,
      ),
    );
    return { name, unit, values: ours!.values, beside };
  };
  return [
    compare('a round trip through the proxy', 'µs', 'microseconds', targets.length),
    compare('round trips of 50 clients', 'ops/s', 'perSecond', targets.length),
    compare('CPU time of the proxy', 's/GB', 'cpu', hops.length),
  ];
}

/** Reads the blob over and over; the gigabytes that took. */
async function carry(port: number): Promise<number> {
  const requests = 8000;
  const args = ['-h', '127.0.0.1', '-p', String(port), '-c', '10', '-n', String(requests), '--csv'];
  await runProcess('redis-benchmark', [...args, 'GET', 'key:000000000000'], process.env);
  return (requests * blobBytes) / 1e9;
}

async function startOurs(upstream: number): Promise<Peer> {
  const child = fork(fileURLToPath(new URL('fixtures/proxy.ts', import.meta.url)), [String(upstream)]);
  const [port] = (await once(child, 'message')) as [number];
  return { port, cpuSeconds: () => cpuSecondsOf(child.pid!), stop: () => end(child) };
}
