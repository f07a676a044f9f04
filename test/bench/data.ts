import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { findEngine } from '../../src/engines/engines.ts';
import type { Bench } from './cluster.ts';
import { timed, type Figure } from './measure.ts';

const rows = 1_000_000;
const mostMegabytes = 400;

/** A row has about 90 bytes in a dump. */
const seed = `create table orders (id serial primary key, buyer integer, item text, token text, made_at timestamptz);
  insert into orders (buyer, item, token, made_at)
    select n % 5000, 'item number ' || n, md5(n::text), timestamptz '2020-01-01' + n * interval '1 minute'
    from generate_series(1, ${rows}) as n;`;

/** Each retry inserts a second row, so the sweep has differences to find and to describe. */
const insert = `replab sql --as-app "insert into orders (buyer, item) values (1, 'tea')"`;
const program = `${insert} || ${insert}`;

/** Time and peak memory of `diff` and `sweep` with a million rows in PostgreSQL. Each runs once, because it takes long. */
export async function largeData(bench: Bench): Promise<readonly Figure[]> {
  if ((await findEngine('postgres')!.database!.find(process.env)) === null) {
    console.error('  no PostgreSQL here: it is skipped');
    return [];
  }
  const file = join(bench.env['XDG_STATE_HOME']!, 'orders.sql');
  writeFileSync(file, seed);
  const flags = ['--engine', 'postgres', '--init', file];
  const diffs = await bench.withCluster(3, (name) => measureDiffs(bench, name), ...flags);
  const sweep = ['sweep', '--json', ...flags, '--nodes', '1', '--', 'sh', '-c', program];
  const doubled = `orders has ${rows + 2} rows`;
  return [...diffs, ...(await measure(bench, '`sweep` of one commit, a million rows', sweep, doubled))];
}

async function measureDiffs(bench: Bench, name: string): Promise<readonly Figure[]> {
  const where = ['-c', name, '--timeout', '5m'];
  const diff = ['diff', '--json', ...where];
  await bench.replab('wait', 'caught-up', ...where);
  const equal = await measure(bench, '`diff` of 3 equal nodes, a million rows', diff, `"rows":${rows}`);
  await bench.replab('partition', 'n3', '-c', name);
  // The changed rows lie all over the table, so that no page of it stays the same.
  await bench.replab('sql', "update orders set item = 'changed' where id % 100 = 0", ...where);
  const title = '`diff` of 3 nodes, a million rows, of which 10,000 differ';
  return [...equal, ...(await measure(bench, title, diff, '"item":"changed"'))];
}

/** The memory is that of the largest Node.js process that the command starts. Its answer must contain `expected`. */
async function measure(
  { program: replab, env }: Bench,
  name: string,
  args: readonly string[],
  expected: string,
): Promise<readonly Figure[]> {
  const peaks = join(env['XDG_STATE_HOME']!, 'peaks');
  writeFileSync(peaks, '');
  const notePeak = `process.on('exit', () => process.getBuiltinModule('fs').appendFileSync(${JSON.stringify(peaks)}, process.resourceUsage().maxRSS + ' '))`;
  const NODE_OPTIONS = `--import data:text/javascript,${encodeURIComponent(notePeak)}`;
  const { ms, value } = await timed(() =>
    execa(replab, args, { env: { ...env, NODE_OPTIONS }, extendEnv: false, stdin: 'ignore', reject: false }),
  );
  if (value.stdout === '' || !JSON.stringify(JSON.parse(value.stdout)).includes(expected))
    throw new Error(`${name}: the answer lacks ${expected}\n${value.stderr}\n${value.stdout.slice(0, 2000)}`);
  const megabytes = (Math.max(...readFileSync(peaks, 'utf8').split(' ').map(Number)) * 1024) / 1e6;
  if (megabytes > mostMegabytes) console.error(`  ${name}: more than ${mostMegabytes} MB`);
  return [
    { name: `${name}, time`, unit: 'ms', values: [ms] },
    { name: `${name}, peak memory`, unit: 'MB', values: [megabytes] },
  ];
}
