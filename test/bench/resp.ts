import type { Bench, Target } from './cluster.ts';
import { repeat, type Figure } from './measure.ts';
import { cpuSecondsOf, present, redisSettings, startRedis, type Durability, type Peer } from './peers.ts';
import { redisBenchmark, type BenchmarkOptions } from './redis-benchmark.ts';

const forMs = 800;

type Server = Target & Pick<Peer, 'cpuSeconds'>;

/** GET and SET of 50 clients at the own port of a single node, beside redis-server. `hop` measures the proxy. */
export async function resp(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if (present(['redis-server', 'redis-benchmark']).size < 2) return [];
  const figures: Figure[] = [];
  for (const [durability, tests] of [
    // SET comes first, so that GET finds its keys.
    ['normal', ['set', 'get']],
    ['full', ['set']],
  ] as const) {
    const redis = await startRedis(...redisSettings[durability].args);
    const measure = async (name: string): Promise<void> => {
      const { direct, pid } = await bench.leader(name);
      const node = { ...direct, cpuSeconds: () => cpuSecondsOf(pid) };
      for (const test of tests)
        for (const pipeline of [1, 16])
          figures.push(
            ...(await compare(node, redis, runs, durability, { test, clients: 50, pipeline, forMs })),
          );
    };
    try {
      await bench.withCluster(1, measure, '--durability', durability);
    } finally {
      await redis.stop();
    }
  }
  return figures;
}

async function compare(
  node: Server,
  redis: Server,
  runs: number,
  durability: Durability,
  options: BenchmarkOptions,
): Promise<readonly Figure[]> {
  const pairs = await repeat(runs, async () => ({
    ours: await measureCost(node, options),
    theirs: await measureCost(redis, options),
  }));
  const pick = (field: 'perSecond' | 'microseconds'): Pick<Figure, 'values' | 'beside'> => ({
    values: pairs.map(({ ours }) => ours[field]),
    beside: [{ name: redisSettings[durability].title, values: pairs.map(({ theirs }) => theirs[field]) }],
  });
  const pipeline = options.pipeline === 1 ? '' : `, pipelines of ${options.pipeline}`;
  const name = `${options.test.toUpperCase()}${pipeline}${durability === 'full' ? ', `--durability full`' : ''}`;
  return [
    { name, unit: 'ops/s', ...pick('perSecond') },
    { name: '… processor time of a command', unit: 'µs', ...pick('microseconds'), isDetail: true },
  ];
}

/** Commands a second, and the processor time of the server for each: that hardly depends on what else runs here. */
async function measureCost(
  { cpuSeconds, ...target }: Server,
  options: BenchmarkOptions,
): Promise<{ readonly perSecond: number; readonly microseconds: number }> {
  const before = cpuSeconds();
  const { perSecond, requests } = await redisBenchmark(target, options);
  return { perSecond, microseconds: ((cpuSeconds() - before) * 1e6) / requests };
}
