/** The cost of a cluster. Each round times all commands that a reader compares, so that a noisy machine hits them alike. */
import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { couchdbEngine } from '../../src/engines/couchdb/couchdb.ts';
import { databases, findEngine } from '../../src/engines/engines.ts';
import type { Bench } from './cluster.ts';
import { load } from './load.ts';
import { repeat, seriesOf, timed, type Figure } from './measure.ts';
import { withPlainCluster } from './plain-cluster.ts';

/** The built-in nodes, beside as many bare Node.js processes. */
export async function up(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const timeReset = async (name: string): Promise<number> => {
    await load((await bench.leader(name)).client, { clients: 10, forMs: 200 });
    return (await timed(() => bench.replab('reset', '-c', name))).ms;
  };
  const small = await repeat(runs, async () => ({
    bare: (await startBareProcesses(3)).ms,
    ...(await timeCluster(bench, 3)),
    run: await timeRun(bench),
    reset: await bench.withCluster(3, timeReset),
  }));
  const large = await repeat(Math.min(runs, 3), async () => ({
    bare: (await startBareProcesses(50)).ms,
    ...(await timeCluster(bench, 50)),
  }));
  const compare = (nodes: number, rounds: typeof large): Figure => ({
    ...seriesOf(`\`up\` of ${nodes} nodes`, rounds, 'up'),
    unit: 'ms',
    beside: [seriesOf(`${nodes} bare Node.js processes`, rounds, 'bare')],
  });
  const beside = [seriesOf('`up` plus `down`', small, 'upAndDown')];
  return [
    compare(3, small),
    compare(50, large),
    { ...seriesOf('`run -- true` on 3 nodes', small, 'run'), unit: 'ms', beside },
    { ...seriesOf('`reset` of 3 nodes, after writes', small, 'reset'), unit: 'ms', beside },
  ];
}

/** Three nodes of each real engine with a leader, beside a script with the engine's own tools. */
export async function engineStarts(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const cache = join(bench.env['XDG_CACHE_HOME']!, 'replab/data');
  const figures: Figure[] = [];
  for (const engine of databases.filter(({ modes }) => 'single-leader' in modes)) {
    const { name, title } = engine;
    const installation = await engine.find(process.env);
    if (installation === null) {
      console.error(`  no ${title} here: it is skipped`);
      continue;
    }
    // A round of MySQL takes longer than those of all others together.
    const rounds = await repeat(name === 'mysql' ? Math.min(runs, 2) : runs, async () => {
      const plain = await withPlainCluster(name, installation.server, ({ startMs }) => startMs);
      rmSync(cache, { recursive: true, force: true });
      const first = await timeCluster(bench, 3, '--engine', name);
      // Only some engines keep a data directory in the cache.
      const later = existsSync(cache) ? await timeCluster(bench, 3, '--engine', name) : first;
      return { plain, first: first.up, ...later, run: await timeRun(bench, '--engine', name) };
    });
    const beside = [seriesOf('a plain script', rounds, 'plain')];
    figures.push({ ...seriesOf(`${title}: \`up\``, rounds, 'up'), unit: 'ms', beside });
    if (existsSync(cache))
      figures.push({ ...seriesOf(`${title}: \`up\`, empty cache`, rounds, 'first'), unit: 'ms', beside });
    figures.push({
      ...seriesOf(`${title}: \`run -- true\``, rounds, 'run'),
      unit: 'ms',
      beside: [seriesOf('`up` plus `down`', rounds, 'upAndDown')],
    });
  }
  return figures;
}

export async function secondStoreCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const servers = await Promise.all(
    ['postgres', 'redis'].map((name) => findEngine(name)!.database!.find(process.env)),
  );
  if (servers.includes(null)) {
    console.error('  no PostgreSQL or no Redis here: it is skipped');
    return [];
  }
  const time = (second: string): Promise<number> => timeRun(bench, '--engine', 'postgres', '--with', second);
  await time('redis');
  const rounds = await repeat(runs, async () => ({ alone: await time('none'), pair: await time('redis') }));
  const beside = [seriesOf('without `--with`', rounds, 'alone')];
  return [{ ...seriesOf('PostgreSQL: `run --with redis -- true`', rounds, 'pair'), unit: 'ms', beside }];
}

/** Three nodes of CouchDB, beside a script with its own tools. */
export async function couchdbStarts(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const installation = await couchdbEngine.database!.find(process.env);
  if (installation === null) {
    console.error('  no CouchDB here: it is skipped');
    return [];
  }
  const rounds = await repeat(runs, async () => {
    const plain = await withPlainCluster('couchdb', installation.server, ({ startMs }) => startMs);
    const start = performance.now();
    const timeReset = async (name: string): Promise<Record<'up' | 'reset', number>> => {
      const upMs = performance.now() - start;
      await bench.replab('load', 'register', '-c', name, '--ops', '50');
      return { up: upMs, reset: (await timed(() => bench.replab('reset', '-c', name))).ms };
    };
    return { plain, ...(await bench.withCluster(3, timeReset, '--engine', 'couchdb')) };
  });
  return [
    {
      ...seriesOf('CouchDB: `up`', rounds, 'up'),
      unit: 'ms',
      beside: [seriesOf('a plain script', rounds, 'plain')],
    },
    {
      ...seriesOf('CouchDB: `reset`, after writes', rounds, 'reset'),
      unit: 'ms',
      beside: [seriesOf('`up`', rounds, 'up')],
    },
  ];
}

/** The resident memory of each of five nodes. */
export async function memory(bench: Bench): Promise<readonly Figure[]> {
  const beside = [{ name: 'a bare Node.js process', values: (await startBareProcesses(5)).megabytes }];
  return await bench.withCluster(5, async (cluster) => {
    const measure = async (name: string): Promise<Figure> => {
      const { nodes } = await bench.snapshot(cluster);
      const values = nodes.flatMap(({ memory: bytes }) => (bytes === null ? [] : [bytes / 1e6]));
      return { name, unit: 'MB', values, beside };
    };
    const fresh = await measure('memory of a new node');
    await load((await bench.leader(cluster)).client, { clients: 50, forMs: 3000 });
    return [fresh, await measure('memory of a node after writes')];
  });
}

async function timeCluster(
  bench: Bench,
  nodes: number,
  ...flags: readonly string[]
): Promise<Record<'up' | 'upAndDown', number>> {
  const start = performance.now();
  const upMs = await bench.withCluster(nodes, () => Promise.resolve(performance.now() - start), ...flags);
  return { up: upMs, upAndDown: performance.now() - start };
}

async function timeRun(bench: Bench, ...flags: readonly string[]): Promise<number> {
  return (
    await timed(() =>
      bench.replab('run', '--nodes', '3', '--check=no-unused-cluster', ...flags, '--', 'true'),
    )
  ).ms;
}

/** Starts processes that do nothing, all at once, and ends them. The time lasts until the last one runs. */
async function startBareProcesses(
  count: number,
): Promise<{ readonly ms: number; readonly megabytes: readonly number[] }> {
  const children: ChildProcess[] = [];
  const { ms, value } = await timed(() =>
    Promise.all(
      Array.from({ length: count }, async () => {
        const child = fork(join(import.meta.dirname, 'fixtures/bare.js'));
        children.push(child);
        const [bytes] = (await once(child, 'message')) as [number];
        return bytes / 1e6;
      }),
    ),
  );
  await Promise.all(
    children.map(async (child) => {
      const exit = once(child, 'exit');
      child.disconnect();
      await exit;
    }),
  );
  return { ms, megabytes: value };
}
