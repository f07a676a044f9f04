import { join } from 'node:path';
import { findEngine } from '../../src/engines/engines.ts';
import { quoteLiterally } from '../../src/lib/shell-words.ts';
import type { Bench } from './cluster.ts';
import { repeat, runProcess, seriesOf, type Figure } from './measure.ts';
import { withRelease } from './release.ts';
import { lossTrapsOnly } from './sweep.ts';

const orders = join(import.meta.dirname, '../e2e/fixtures/orders');
const server = [process.execPath, join(orders, 'server.js')].map(quoteLiterally).join(' ');
const request = 'curl -fsS 127.0.0.1:${PORT:?}';

/** Whole commands, with the start and the end of their clusters. */
export async function drillCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if (await lacksPostgres()) return [];
  // The last two scenarios apply only to a server that reads at a follower.
  const time = (words: readonly string[], program?: string): Promise<number> =>
    timeOrders(bench, [...words, '--serve', `READERS=1 ${server}`], `${request} -d item=book`, program);
  const rounds = await withRelease('53dd1ea8', (release) =>
    repeat(runs, async () => ({
      run: await time(['run']),
      one: await time(['drill', '--jobs', '1']),
      released: await time(['drill', '--jobs', '1'], release),
      four: await time(['drill', '--jobs', '4']),
    })),
  );
  const one = seriesOf('a passing `drill` of 7 scenarios', rounds, 'one');
  return [
    {
      ...one,
      unit: 'ms',
      beside: [
        seriesOf('a `run` without faults', rounds, 'run'),
        seriesOf('replab 0.4.0', rounds, 'released'),
      ],
    },
    {
      ...seriesOf('the same with `--jobs 4`', rounds, 'four'),
      unit: 'ms',
      beside: [{ ...one, name: 'one job' }],
    },
  ];
}

export async function keptServerGain(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if (await lacksPostgres()) return [];
  // The retry orders twice, and that finding must not fail the bench.
  const flags = [
    'sweep',
    ...lossTrapsOnly,
    '--serve',
    `sleep 5; ${server}`,
    '--accept',
    '--accepted',
    join(bench.env['XDG_STATE_HOME']!, 'accepted.yaml'),
  ];
  const program = `for item in book pen tea; do until ${request} -d item=$item; do :; done; done`;
  const rounds = await repeat(runs, async () => ({
    anew: await timeOrders(bench, flags, program),
    kept: await timeOrders(bench, [...flags, '--keep-server'], program),
  }));
  return [
    {
      ...seriesOf('`sweep --keep-server` of a server that starts in 5 s', rounds, 'kept'),
      unit: 'ms',
      beside: [seriesOf('a new server for each run', rounds, 'anew')],
    },
  ];
}

async function timeOrders(
  bench: Bench,
  words: readonly string[],
  script: string,
  program = bench.program,
): Promise<number> {
  const cluster = ['--engine', 'postgres', '--init', join(orders, 'schema.sql')];
  const beganMs = performance.now();
  await runProcess(program, [...words, ...cluster, '--json', '--', 'sh', '-c', script], bench.env);
  return performance.now() - beganMs;
}

async function lacksPostgres(): Promise<boolean> {
  const lacks = (await findEngine('postgres')!.database!.find(process.env)) === null;
  if (lacks) console.error('  no PostgreSQL here: it is skipped');
  return lacks;
}
