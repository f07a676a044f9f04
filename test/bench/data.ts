import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findEngine } from '../../src/engines/engines.ts';
import type { Bench } from './cluster.ts';
import { gnuTime, measureProcess, type Figure, type ProcessCost } from './measure.ts';
import { present } from './peers.ts';

const rows = 1_000_000;
const fewRows = 1000;
const mostMegabytes = 400;

/** Each retry inserts a second row, so the sweep has differences to find and to describe. */
const insert = `replab sql --as-app "insert into orders (buyer, item) values (1, 'tea')"`;
const program = `${insert} || ${insert}`;

/** The comparison by hand. A dump has the rows in the order of the disk, so it needs sorting. */
const compareDumps = `set -eo pipefail
  for node in n1 n2 n3; do "$0" --data-only "\${!node:?}" | sed '/^\\\\/d' | LC_ALL=C sort > "$1/$node"; done
  for node in n2 n3; do diff "$1/n1" "$1/$node" || true; done`;

/** Time and peak memory of `diff` and `sweep` with a million rows in PostgreSQL. Each runs once, because it takes long. */
export async function largeData(bench: Bench): Promise<readonly Figure[]> {
  const installation = await findEngine('postgres')!.database!.find(process.env);
  if (installation === null) console.error('  no PostgreSQL here: it is skipped');
  if (installation === null || present([gnuTime]).size === 0) return [];
  const pgDump = join(dirname(installation.server), 'pg_dump');
  const diffs = await bench.withCluster(3, (name) => measureDiffs(bench, name, pgDump), ...seed(bench, rows));
  const sweep = (size: number): Promise<ProcessCost> =>
    measureReplab(
      bench,
      ['sweep', '--json', ...seed(bench, size), '--nodes', '1', '--', 'sh', '-c', program],
      `orders has ${size + 2} rows`,
    );
  const [large, small] = [await sweep(rows), await sweep(fewRows)];
  return [
    ...diffs,
    ...compare('`sweep` of one commit, a million rows', large, 'the same with 1,000 rows', small),
  ];
}

/** Writes a seed whose rows have about 90 bytes in a dump, and returns the flags that load it. */
function seed({ env }: Bench, size: number): readonly string[] {
  const file = join(env['XDG_STATE_HOME']!, 'orders.sql');
  writeFileSync(
    file,
    `create table orders (id serial primary key, buyer integer, item text, token text, made_at timestamptz);
    insert into orders (buyer, item, token, made_at)
      select n % 5000, 'item number ' || n, md5(n::text), timestamptz '2020-01-01' + n * interval '1 minute'
      from generate_series(1, ${size}) as n;`,
  );
  return ['--engine', 'postgres', '--init', file];
}

async function measureDiffs(bench: Bench, name: string, pgDump: string): Promise<readonly Figure[]> {
  const where = ['-c', name, '--timeout', '5m'];
  const env = { ...bench.env };
  for (const node of ['n1', 'n2', 'n3'])
    env[node] = (
      JSON.parse(await bench.replab('url', node, '--direct', ...where)) as { readonly url: string }
    ).url;
  const measure = async (title: string, expected: string, changed: number): Promise<readonly Figure[]> => {
    const ours = await measureReplab(bench, ['diff', '--json', ...where], expected);
    const byHand = await measureProcess('bash', ['-c', compareDumps, pgDump, env['XDG_STATE_HOME']!], env);
    if (byHand.exit !== 0 || byHand.stdout.split('\tchanged\t').length - 1 !== changed)
      throw new Error(`The dumps do not differ in ${changed} rows.\n${byHand.stderr}`);
    return compare(title, ours, '`pg_dump`, `sort` and GNU `diff`', byHand);
  };
  await bench.replab('wait', 'caught-up', ...where);
  const equal = await measure('`diff` of 3 equal nodes, a million rows', `"rows":${rows}`, 0);
  await bench.replab('partition', 'n3', '-c', name);
  // The changed rows lie all over the table, so that no page of it stays the same.
  await bench.replab('sql', "update orders set item = 'changed' where id % 100 = 0", ...where);
  const title = '`diff` of 3 nodes, a million rows, of which 10,000 differ';
  return [...equal, ...(await measure(title, '"item":"changed"', rows / 100))];
}

/** The memory is that of the largest Node.js process that the command starts. Its answer must contain `expected`. */
async function measureReplab(bench: Bench, args: readonly string[], expected: string): Promise<ProcessCost> {
  const peaks = join(bench.env['XDG_STATE_HOME']!, 'peaks');
  writeFileSync(peaks, '');
  const notePeak = `process.on('exit', () => process.getBuiltinModule('fs').appendFileSync(${JSON.stringify(peaks)}, process.resourceUsage().maxRSS + ' '))`;
  const NODE_OPTIONS = `--import data:text/javascript,${encodeURIComponent(notePeak)}`;
  const cost = await measureProcess(bench.program, args, { ...bench.env, NODE_OPTIONS });
  if (cost.stdout === '' || !JSON.stringify(JSON.parse(cost.stdout)).includes(expected))
    throw new Error(
      `The answer of ${args[0]} lacks ${expected}\n${cost.stderr}\n${cost.stdout.slice(0, 2000)}`,
    );
  const mb = (Math.max(...readFileSync(peaks, 'utf8').split(' ').map(Number)) * 1024) / 1e6;
  if (mb > mostMegabytes) console.error(`  ${args[0]} took more than ${mostMegabytes} MB`);
  return { ...cost, mb };
}

function compare(name: string, ours: ProcessCost, peer: string, theirs: ProcessCost): readonly Figure[] {
  return [
    { name, unit: 'ms', values: [ours.ms], beside: [{ name: peer, values: [theirs.ms] }] },
    { name: 'its peak memory', unit: 'MB', values: [ours.mb], beside: [{ name: peer, values: [theirs.mb] }] },
  ];
}
