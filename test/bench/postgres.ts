import { dirname, join } from 'node:path';
import { databases } from '../../src/engines/engines.ts';
import { until } from '../support/until.ts';
import type { Bench } from './cluster.ts';
import { repeat, runProcess, type Figure } from './measure.ts';
import { present, withMinimalNodes } from './peers.ts';
import { withPlainCluster } from './plain-cluster.ts';
import { pairOf } from './resp.ts';
import { costsOfRounds, measureSets, prepareWriteRounds, roundClients, roundSeconds } from './write-round.ts';

/** Each durability of replab, with the `synchronous_commit` that makes the same promise about a power failure. */
const settings = [
  { durability: 'full', commit: 'on' },
  { durability: 'normal', commit: 'off' },
] as const;

/** Runs psql or pgbench at the primary. */
type Tool = (program: string, args: readonly string[], options?: string) => Promise<string>;

/** SET at a leader with two followers, in turn with upserts at a primary with two standbys. Neither waits for them. */
export async function besidePostgres(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const installation = await databases.find(({ name }) => name === 'postgres')!.find(process.env);
  if (installation === null) console.error('  no PostgreSQL here: it is skipped');
  if (installation === null || present(['redis-benchmark']).size === 0) return [];
  return await withPlainCluster('postgres', installation.server, async ({ port }) => {
    const address = ['-h', '127.0.0.1', '-p', String(port), '-U', 'postgres'];
    const tool: Tool = (program, args, options = '') =>
      runProcess(join(dirname(installation.server), program), [...address, ...args], {
        PGDATABASE: 'postgres',
        PGOPTIONS: options,
      });
    await tool('psql', ['-Xc', 'create table kv (key text primary key, value text)']);
    await measureUpserts(tool, 'off');

    const figures: Figure[] = [];
    for (const { durability, commit } of settings) {
      const compare = async (name: string, minimalPort: number): Promise<void> => {
        const round = await prepareWriteRounds(bench, name);
        const pairs = await repeat(runs, async () => ({
          ours: await round(),
          theirs: await measureUpserts(tool, commit),
          minimal: (await measureSets(minimalPort)).perSecond,
        }));
        figures.push(
          ...pairOf(
            `replicated writes, durability ${durability}`,
            `PostgreSQL ${installation.version}, synchronous_commit ${commit}`,
            pairs.map(({ ours, theirs }) => ({ ours: ours.perSecond, theirs })),
          ),
          ...costsOfRounds(pairs.map(({ ours }) => ours)),
          {
            name: '… minimal nodes / PostgreSQL',
            unit: 'x',
            values: pairs.map(({ minimal, theirs }) => minimal / theirs),
          },
        );
      };
      await withMinimalNodes(durability, (minimalPort) =>
        bench.withCluster(
          3,
          (name) => compare(name, minimalPort),
          '--sync',
          'none',
          '--durability',
          durability,
        ),
      );
    }
    return figures;
  });
}

async function measureUpserts(tool: Tool, commit: string): Promise<number> {
  const script = join(import.meta.dirname, 'fixtures/upsert.sql');
  const args = ['-n', '-M', 'prepared', '-c', roundClients, '-j', 2, '-T', roundSeconds, '-f', script];
  const printed = await tool('pgbench', args.map(String), `-c synchronous_commit=${commit}`);
  const rate = /^tps = ([\d.]+)/m.exec(printed);
  if (rate === null) throw new Error(`pgbench printed no rate: ${printed}`);
  // Their work must not fall into replab's round.
  const caughtUp = 'select count(*) from pg_stat_replication where replay_lsn >= pg_current_wal_flush_lsn()';
  await until('both standbys to catch up', async () => (await tool('psql', ['-XAtc', caughtUp])) === '2');
  return Number(rate[1]);
}
