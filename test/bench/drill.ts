import { join } from 'node:path';
import { findEngine } from '../../src/engines/engines.ts';
import { quoteLiterally } from '../../src/lib/shell-words.ts';
import type { Bench } from './cluster.ts';
import { repeat, type Figure } from './measure.ts';

const orders = join(import.meta.dirname, '../example-apps/orders');
const server = [process.execPath, join(orders, 'server.js')].map(quoteLiterally).join(' ');
const request = 'curl -fsS 127.0.0.1:${PORT:?}';

/** Whole commands, with the start and the end of their clusters. */
export async function drillCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if (await lacksPostgres()) return [];
  const figures: Figure[] = [];
  for (const [scenarios, serve] of [
    [7, `READERS=1 ${server}`],
    [5, server],
  ] as const) {
    const time = (jobs: string) =>
      timeOrders(bench, ['drill', '--serve', serve, '--jobs', jobs], `${request} -d item=book`);
    const alone: number[] = [];
    const shares = await repeat(runs, async () => {
      alone.push(await time('1'));
      return (await time('4')) / alone.at(-1)!;
    });
    const name = `a passing \`drill\` of ${scenarios} scenarios`;
    figures.push(
      { name, unit: 'ms', values: alone },
      { name: `${name}, time with 4 jobs ÷ time with 1`, unit: 'x', values: shares },
    );
  }
  return figures;
}

export async function keptServerGain(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if (await lacksPostgres()) return [];
  // The retry orders twice, and that finding must not fail the bench.
  const flags = [
    'sweep',
    '--serve',
    `sleep 5; ${server}`,
    '--accept',
    '--accepted',
    join(bench.env['XDG_STATE_HOME']!, 'accepted.yaml'),
  ];
  const program = `for item in book pen tea; do until ${request} -d item=$item; do :; done; done`;
  const values = await repeat(
    runs,
    async () =>
      (await timeOrders(bench, flags, program)) /
      (await timeOrders(bench, [...flags, '--keep-server'], program)),
  );
  return [
    {
      name: '`sweep` of a server that starts in 5 s, time without ÷ with `--keep-server`',
      unit: 'x',
      values,
    },
  ];
}

async function timeOrders(bench: Bench, words: readonly string[], script: string): Promise<number> {
  const beganMs = performance.now();
  await bench.replab(
    ...words,
    '--engine',
    'postgres',
    '--init',
    join(orders, 'schema.sql'),
    '--',
    'sh',
    '-c',
    script,
  );
  return performance.now() - beganMs;
}

async function lacksPostgres(): Promise<boolean> {
  const lacks = (await findEngine('postgres')!.database!.find(process.env)) === null;
  if (lacks) console.error('  no PostgreSQL here: it is skipped');
  return lacks;
}
