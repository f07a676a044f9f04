import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { engines, findEngine } from '../../src/engines/engines.ts';
import type { Bench } from './cluster.ts';
import { repeat, seriesOf, type Figure } from './measure.ts';

const seedRows = 1000;
const numbers = Array.from({ length: seedRows }, (_, i) => i);
const seedSql = `create table orders (id integer primary key, item text);
  insert into orders values ${numbers.map((n) => `(${n}, 'item ${n}')`).join()};`;
const seedCommands = numbers.map((n) => `HSET order:${n} item "item ${n}"\n`).join('');

/** It repeats a write that does no harm twice, so the sweep reads and compares the data after every run. */
const program = 'for key in a b c; do replab put $key 1 --as-app || replab put $key 1 --as-app; done';

/** The search for a timeout takes a fixed time, which would hide the costs that these figures show. */
export const lossTrapsOnly = ['--check', 'no-timeouts'];

interface SweepTimes {
  readonly tookMs: number;
  /** All runs of the program. */
  readonly programRuns: { readonly count: number; readonly tookMs: number };
}

/** The time of a sweep for each run, without the program, and without the start and the end of the cluster. */
export async function sweepCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const figures = new Map<string, Figure>();
  const file = join(bench.env['XDG_STATE_HOME']!, 'seed');
  for (const { name, title, database } of engines.filter(({ wire }) => wire !== undefined)) {
    if ((await database?.find(process.env)) === null) {
      console.error(`  no ${title} here: it is skipped`);
      continue;
    }
    writeFileSync(file, name === 'redis' ? seedCommands : seedSql);
    const rounds = await repeat(runs, () => timeSweep(bench, ['--engine', name, '--init', file]));
    const peer = name === 'mysql' ? figures.get('postgres') : undefined;
    figures.set(name, {
      ...seriesOf(`\`sweep\` overhead per run, ${database?.title ?? 'built-in nodes'}`, rounds, 'added'),
      unit: 'ms',
      beside: [
        seriesOf('the program itself', rounds, 'own'),
        ...(peer === undefined ? [] : [{ name: 'the same on PostgreSQL', values: peer.values }]),
      ],
    });
  }
  return [...figures.values()];
}

async function timeSweep(bench: Bench, flags: readonly string[]): Promise<Record<'added' | 'own', number>> {
  const answer = await bench.replab('sweep', '--json', ...lossTrapsOnly, ...flags, '--', 'sh', '-c', program);
  const { tookMs, programRuns } = JSON.parse(answer) as SweepTimes;
  // The first run needs no reset, and must not lower the figure.
  const added = (tookMs - programRuns.tookMs) / (programRuns.count - 1);
  return { added, own: programRuns.tookMs / programRuns.count };
}

/** The whole command with 1 job and with 4, for a program that waits 2 s and makes 12 commits on Redis. */
export async function sweepJobs(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if ((await findEngine('redis')!.database!.find(process.env)) === null) {
    console.error('  no Redis here: it is skipped');
    return [];
  }
  const waiting =
    'sleep 2; for key in a b c d e f g h i j k l; do until redis-cli -e -u "${REDIS_URL:?}" set $key 1; do :; done; done';
  const time = async (jobs: string): Promise<number> => {
    const beganMs = performance.now();
    await bench.replab(
      'sweep',
      '--engine',
      'redis',
      '--jobs',
      jobs,
      ...lossTrapsOnly,
      '--',
      'sh',
      '-c',
      waiting,
    );
    return performance.now() - beganMs;
  };
  const rounds = await repeat(runs, async () => ({ one: await time('1'), four: await time('4') }));
  const name = '`sweep --jobs 4` of a program that waits';
  return [{ ...seriesOf(name, rounds, 'four'), unit: 'ms', beside: [seriesOf('one job', rounds, 'one')] }];
}
