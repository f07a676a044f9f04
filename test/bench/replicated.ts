import { join } from 'node:path';
import { until } from '../support/until.ts';
import type { Bench } from './cluster.ts';
import { load } from './load.ts';
import { repeat, seriesOf, type Figure } from './measure.ts';
import { present, redisSettings, startReplicatedRedis, type Durability } from './peers.ts';
import { withPlainPostgres, type PostgresTool } from './plain-cluster.ts';
import {
  figuresOfRounds,
  measureSets,
  prepareWriteRounds,
  roundClients,
  roundSeconds,
} from './write-round.ts';

/** For each durability of replab, the `synchronous_commit` that makes the same promise about a power failure. */
const commitSettings: Readonly<Record<Durability, string>> = { normal: 'off', full: 'on' };

/** SET at one of three nodes. Single-leader is measured once for each durability, and all comparisons use those rounds. */
export async function replicatedWrites(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if (present(['redis-server', 'redis-benchmark']).size < 2) return [];
  const figures = await withPlainPostgres(async (tool) => {
    await tool('psql', ['-Xc', 'create table kv (key text primary key, value text)']);
    await measureUpserts(tool, 'off');
    return [
      ...(await besideDatabases(bench, runs, tool, 'normal')),
      ...(await besideDatabases(bench, runs, tool, 'full')),
    ];
  });
  if (figures.length === 0) return [];
  const beside = [{ name: 'single-leader', values: figures[0]!.values }];
  const modes: Figure[] = [];
  for (const mode of ['multi-leader', 'leaderless']) {
    const measure = async (name: string) => await repeat(runs, await prepareWriteRounds(bench, name));
    const rounds = await bench.withCluster(3, measure, '--mode', mode, '--durability', 'normal');
    modes.push(...figuresOfRounds(`${mode} writes`, rounds, beside));
  }
  return [...figures, ...modes];
}

/** A leader with two followers, in turn with PostgreSQL and Redis. None of the three waits for its followers. */
async function besideDatabases(
  bench: Bench,
  runs: number,
  tool: PostgresTool,
  durability: Durability,
): Promise<readonly Figure[]> {
  const commit = commitSettings[durability];
  const redis = await startReplicatedRedis(durability);
  const measureRedis = async (): Promise<number> => {
    const { perSecond } = await measureSets(redis);
    // The work of the replicas must not fall into replab's round.
    await load(redis, { clients: 1, forMs: 1, waitFor: 2 });
    return perSecond;
  };
  const measure = async (name: string) => {
    const round = await prepareWriteRounds(bench, name);
    return await repeat(runs, async () => ({
      ...(await round()),
      postgres: await measureUpserts(tool, commit),
      redis: await measureRedis(),
    }));
  };
  try {
    const rounds = await bench.withCluster(3, measure, '--sync', 'none', '--durability', durability);
    const what = `single-leader writes${durability === 'full' ? ', `--durability full`' : ''}`;
    return figuresOfRounds(what, rounds, [
      seriesOf(`PostgreSQL, \`synchronous_commit ${commit}\``, rounds, 'postgres'),
      seriesOf(redisSettings[durability].title, rounds, 'redis'),
    ]);
  } finally {
    await redis.stop();
  }
}

async function measureUpserts(tool: PostgresTool, commit: string): Promise<number> {
  const script = join(import.meta.dirname, 'fixtures/upsert.sql');
  const args = ['-n', '-M', 'prepared', '-c', roundClients, '-j', 2, '-T', roundSeconds, '-f', script];
  const printed = await tool('pgbench', args.map(String), `-c synchronous_commit=${commit}`);
  const rate = /^tps = ([\d.]+)/m.exec(printed);
  if (rate === null) throw new Error(`pgbench printed no rate: ${printed}`);
  // The work of the standbys must not fall into the next round.
  const caughtUp = 'select count(*) from pg_stat_replication where replay_lsn >= pg_current_wal_flush_lsn()';
  const haveCaughtUp = async (): Promise<boolean> => (await tool('psql', ['-XAtc', caughtUp])) === '2';
  await until('both standbys to catch up', haveCaughtUp, { deadlineMs: 60_000 });
  return Number(rate[1]);
}
