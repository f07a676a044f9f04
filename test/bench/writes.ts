import type { Bench, Target } from './cluster.ts';
import { load } from './load.ts';
import { repeat, seriesOf, type Figure } from './measure.ts';
import { present, redisSettings, startReplicatedRedis, type Durability } from './peers.ts';
import { redisBenchmark } from './redis-benchmark.ts';

const forMs = 600;
const shapes = [
  { clients: 1, pipeline: 1 },
  { clients: 50, pipeline: 1 },
  { clients: 50, pipeline: 16 },
] as const;

/**
 * Writes to a leader with two followers, whose traffic goes through the proxy, beside redis-server with two
 * replicas, connected directly. Clients ask either at its own port. Where writes wait for followers Redis is
 * sent WAIT after each batch, which redis-benchmark cannot: then both sides have the load of `load.ts`.
 */
export async function writes(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if (present(['redis-server', 'redis-benchmark']).size < 2) return [];
  const figures: Figure[] = [];
  for (const durability of ['normal', 'full'] as const) {
    const redis = await startReplicatedRedis(durability);
    try {
      for (const sync of ['none', '1', 'all'] as const) {
        const part = async (name: string): Promise<readonly Figure[]> =>
          shaped(bench, name, redis, { sync, durability, runs });
        figures.push(...(await bench.withCluster(3, part, '--sync', sync, '--durability', durability)));
      }
    } finally {
      await redis.stop();
    }
  }
  return figures;
}

interface Setting {
  readonly sync: 'none' | '1' | 'all';
  readonly durability: Durability;
  readonly runs: number;
}

async function shaped(
  bench: Bench,
  name: string,
  redis: Target,
  { sync, durability, runs }: Setting,
): Promise<readonly Figure[]> {
  const { direct } = await bench.leader(name);
  const figures: Figure[] = [];
  const waitFor = { none: undefined, 1: 1, all: 2 }[sync];
  for (const shape of shapes) {
    const rate = async (at: Target, wait?: number): Promise<number> => {
      if (sync === 'none') return (await redisBenchmark(at, { test: 'set', ...shape, forMs })).perSecond;
      return (await load(at, { ...shape, forMs, ...(wait === undefined ? {} : { waitFor: wait }) }))
        .perSecond;
    };
    const pairs = await repeat(Math.min(runs, 3), async () => ({
      ours: await rate(direct),
      theirs: await rate(redis, waitFor),
    }));
    const by = `${shape.clients} client${shape.clients === 1 ? '' : 's'}, pipeline ${shape.pipeline}`;
    const what = `writes, sync ${sync}, ${durability}, ${by}`;
    const peer = `${redisSettings[durability].title}${waitFor === undefined ? '' : `, WAIT ${waitFor}`}`;
    figures.push({
      ...seriesOf(what, pairs, 'ours'),
      unit: 'ops/s',
      beside: [seriesOf(peer, pairs, 'theirs')],
    });
  }
  return figures;
}
