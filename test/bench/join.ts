import { setTimeout as wait } from 'node:timers/promises';
import { openResp, type RespConnection } from '../../src/cluster/servers/drivers/resp-connection.ts';
import type { CopyReport } from '../../src/modes/single-leader/client/join.ts';
import { quantilesOf, type Quantiles } from '../../src/cluster/load/quantiles.ts';
import type { Bench } from './cluster.ts';
import { repeat, type Figure } from './measure.ts';

const value = 'v'.repeat(1000);
const keysPerMegabyte = 1e6 / value.length;
const writesPerS = 1000;
const beforeMs = 3000;

interface Added {
  readonly node: string;
  readonly tookMs: number;
  readonly copies: readonly CopyReport[];
}

/** `node add` to a single leader with this much data, while a client overwrites its keys at a fixed rate. */
export function joinAt(megabytes: number): (bench: Bench, runs: number) => Promise<readonly Figure[]> {
  const keys = megabytes * keysPerMegabyte;
  return (bench, runs) =>
    bench.withCluster(1, async (name) => {
      const leader = openResp(`127.0.0.1:${(await bench.leader(name)).direct.port}`, bench.password(name));
      for (let first = 0; first < keys; first += keysPerMegabyte)
        await Promise.all(Array.from({ length: keysPerMegabyte }, (_, i) => write(leader, first + i)));
      const results = await repeat(megabytes >= 1000 ? Math.min(runs, 3) : runs, async () => {
        const before = await writeDuring(wait(beforeMs), leader, keys);
        const adding = bench.replab('node', 'add', '-c', name);
        const during = await writeDuring(adding, leader, keys);
        const { node, tookMs, copies } = JSON.parse(await adding) as Added;
        await bench.replab('wait', 'converged', '-c', name, '--timeout', '10m');
        const memory = (await bench.snapshot(name)).nodes.map((one) => one.memory! / 1e6);
        await bench.replab('node', 'rm', node, '-c', name);
        return { before, during, tookMs, copy: copies[0]!, memory: Math.max(...memory) };
      });
      leader.close();
      const time = (what: string, of: (result: (typeof results)[number]) => number | null): Figure => ({
        name: what,
        unit: 'ms',
        values: results.flatMap((result) => of(result) ?? []),
      });
      return [
        time(`\`node add\` to ${megabytes} MB, under ${writesPerS} writes/s`, ({ tookMs }) => tookMs),
        time('… the copy', ({ copy }) => copy.copyMs),
        time('… the backlog', ({ copy }) => copy.catchUpMs),
        time('… p99 of writes before', ({ before }) => before.p99),
        time('… p99 of writes during', ({ during }) => during.p99),
        time('… slowest write before', ({ before }) => before.max),
        time('… slowest write during', ({ during }) => during.max),
        {
          name: '… memory of the larger node afterwards',
          unit: 'MB',
          values: results.map(({ memory }) => memory),
        },
      ];
    });
}

/** A write does not wait for earlier ones, so a stall of the leader counts for every write that it delays. */
async function writeDuring(work: Promise<unknown>, leader: RespConnection, keys: number): Promise<Quantiles> {
  const beganMs = performance.now();
  const writes: Promise<number>[] = [];
  const timer = setInterval(() => {
    const due = ((performance.now() - beganMs) * writesPerS) / 1000;
    while (writes.length < due) {
      const written = write(leader, (writes.length * 7919) % keys);
      // `Promise.all` reports the error later, so that the cluster is taken down.
      written.catch(() => {});
      writes.push(written);
    }
  }, 1);
  await work.finally(() => clearInterval(timer));
  return quantilesOf(await Promise.all(writes));
}

/** Returns the latency. Each value is new, so that a write that the copy misses makes the contents differ. */
async function write(leader: RespConnection, key: number): Promise<number> {
  const sentMs = performance.now();
  const answer = await leader.ask(['SET', `k${key}`, `${sentMs}${value}`.slice(0, value.length)], 60_000);
  if (answer.type !== 'reply' || answer.value.kind === 'error')
    throw new Error(`SET: ${JSON.stringify(answer)}`);
  return performance.now() - sentMs;
}
