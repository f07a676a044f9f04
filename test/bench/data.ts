import { readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import mysql from 'mysql2/promise';
import { findEngine } from '../../src/engines/engines.ts';
import type { Bench } from './cluster.ts';
import { gnuTime, measureProcess, type Figure, type ProcessCost } from './measure.ts';
import { present } from './peers.ts';
import { lossTrapsOnly } from './sweep.ts';

const rows = 1_000_000;
const allChangedRows = 300_000;
const fewRows = 1000;
const mostMegabytes = 400;

/** Each retry inserts a second row, so the sweep has differences to find and to describe. */
const insert = `replab sql --as-app "insert into orders (buyer, item) values (1, 'tea')"`;
const program = `${insert} || ${insert}`;

const nodes = ['n1', 'n2', 'n3'];

interface Dumper {
  readonly path: string;
  /** Shell code that prints one row per line. `$0` is the program, and `$address` says where the node is. */
  readonly command: string;
  formatAddress(url: URL): string;
}

const pgDump: Omit<Dumper, 'path'> = {
  command: `"$0" --data-only "$address" | sed '/^\\\\/d'`,
  formatAddress: ({ href }) => href,
};

const mysqlDump: Omit<Dumper, 'path'> = {
  command: `echo "$address" > "$1/client.cnf"
    "$0" --defaults-file="$1/client.cnf" --ssl-mode=DISABLED --single-transaction --set-gtid-purged=OFF \\
      --no-tablespaces --no-create-info --compact --skip-extended-insert replab`,
  formatAddress: ({ hostname, port, username, password }) =>
    `[client]\nhost=${hostname}\nport=${port}\nuser=${username}\npassword=${password}`,
};

/** The comparison by hand. A dump has the rows in the order of the disk, so it needs sorting. */
const compareDumps = ({ command }: Dumper): string => `set -eo pipefail
  for node in n1 n2 n3; do address=\${!node:?}; ${command} | LC_ALL=C sort > "$1/$node"; done
  for node in n2 n3; do diff "$1/n1" "$1/$node" || true; done`;

interface DiffCase {
  readonly title: string;
  readonly size: number;
  /** The number of rows in which n3 differs. It divides `size`. */
  readonly changed: number;
}

const listCases = (which: string): readonly DiffCase[] => [
  { title: `\`diff\` of 3 equal ${which}, a million rows`, size: rows, changed: 0 },
  {
    title: `\`diff\` of 3 ${which}, a million rows, of which 10,000 differ`,
    size: rows,
    changed: rows / 100,
  },
];

const allChanged: DiffCase = {
  title: '`diff` of 3 nodes, 300,000 rows, all of which differ',
  size: allChangedRows,
  changed: allChangedRows,
};

/** Time and peak memory of `diff` and `sweep` with a large table. Each runs once, because it takes long. */
export async function largeData(bench: Bench): Promise<readonly Figure[]> {
  if (present([gnuTime]).size === 0) return [];
  return [...(await measurePostgres(bench)), ...(await measureMysql(bench))];
}

async function measurePostgres(bench: Bench): Promise<readonly Figure[]> {
  const installation = await findEngine('postgres')!.database!.find(process.env);
  if (installation === null) {
    console.error('  no PostgreSQL here: it is skipped');
    return [];
  }
  const dumper = { ...pgDump, path: join(dirname(installation.server), 'pg_dump') };
  const diff = (cases: readonly DiffCase[]): Promise<readonly Figure[]> =>
    bench.withCluster(3, (name) => measureDiffs(bench, name, dumper, cases), ...seed(bench, cases[0]!.size));
  const diffs = [...(await diff(listCases('nodes'))), ...(await diff([allChanged]))];
  const sweep = (size: number): Promise<ProcessCost> =>
    measureReplab(
      bench,
      ['sweep', '--json', ...lossTrapsOnly, ...seed(bench, size), '--nodes', '1', '--', 'sh', '-c', program],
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

async function measureMysql(bench: Bench): Promise<readonly Figure[]> {
  const installation = await findEngine('mysql')!.database!.find(process.env);
  if (installation === null) {
    console.error('  no MySQL here: it is skipped');
    return [];
  }
  const dumper = { ...mysqlDump, path: installation.programs['mysqldump']! };
  const work = async (name: string): Promise<readonly Figure[]> => {
    await loadMysql(bench, name);
    return measureDiffs(bench, name, dumper, listCases('MySQL nodes'));
  };
  return bench.withCluster(3, work, '--engine', 'mysql');
}

/** Rows like those of `seed`. For speed, each node computes them from statements, and writes no redo log meanwhile. */
async function loadMysql(bench: Bench, name: string): Promise<void> {
  const batch = rows / 20;
  const clients: mysql.Connection[] = [];
  const switchRedoLogs = (verb: 'enable' | 'disable'): Promise<unknown> =>
    Promise.all(clients.map((client) => client.query(`alter instance ${verb} innodb redo_log`)));
  try {
    for (const node of nodes)
      clients.push(await mysql.createConnection((await findUrl(bench, name, node, '--admin')).href));
    await switchRedoLogs('disable');
    const leader = clients[0]!;
    await leader.query("set binlog_format = 'STATEMENT', time_zone = '+00:00'");
    await leader.query(
      'create table orders (id integer primary key, buyer integer, item text, token text, made_at timestamp)',
    );
    for (let done = 0; done < rows; done += batch)
      await leader.query(`insert into orders
        select n, n % 5000, concat('item number ', n), left(sha2(n, 256), 32), date '2020-01-01' + interval n minute
        from (select ${done} + i as n from json_table(
          concat('[0', repeat(',0', ${batch - 1}), ']'), '$[*]' columns (i for ordinality)) as list) as numbers`);
    await bench.replab('wait', 'caught-up', '-c', name, '--timeout', '5m');
    await switchRedoLogs('enable');
  } finally {
    for (const client of clients) client.destroy();
  }
}

async function findUrl(bench: Bench, name: string, ...args: readonly string[]): Promise<URL> {
  const answer = await bench.replab('url', ...args, '--direct', '-c', name);
  return new URL((JSON.parse(answer) as { readonly url: string }).url);
}

async function measureDiffs(
  bench: Bench,
  name: string,
  dumper: Dumper,
  cases: readonly DiffCase[],
): Promise<readonly Figure[]> {
  const where = ['-c', name, '--timeout', '5m'];
  const env = { ...bench.env };
  for (const node of nodes) env[node] = dumper.formatAddress(await findUrl(bench, name, node));
  // This also waits for the supervisor's first digests, which would slow down whichever command came first.
  await bench.replab('wait', 'converged', ...where);
  const figures: Figure[] = [];
  for (const { title, size, changed } of cases) {
    if (changed > 0) {
      await bench.replab('partition', 'n3', '-c', name);
      // The changed rows lie all over the table, so that no page of it stays the same.
      await bench.replab(
        'sql',
        `update orders set item = 'changed' where id % ${size / changed} = 0`,
        ...where,
      );
      await bench.replab('wait', 'caught-up', 'n2', ...where);
    }
    const ours = await measureReplab(
      bench,
      ['diff', '--json', ...where],
      changed === 0 ? `"rows":${size},` : '"item":"changed"',
    );
    checkDiff(ours.stdout, changed);
    const byHand = await measureProcess(
      'bash',
      ['-c', compareDumps(dumper), dumper.path, env['XDG_STATE_HOME']!],
      env,
    );
    const counts = [/^< .*\bchanged\b/gm, /^> .*item number/gm].map(
      (line) => byHand.stdout.match(line)?.length ?? 0,
    );
    if (byHand.exit !== 0 || counts.some((count) => count !== changed))
      throw new Error(`The dumps do not differ in ${changed} rows.\n${byHand.stderr}`);
    figures.push(...compare(title, ours, `\`${basename(dumper.path)}\`, \`sort\` and GNU \`diff\``, byHand));
  }
  return figures;
}

interface DiffAnswer {
  readonly nodes: readonly { readonly state: string; readonly tables?: { readonly differing: number } }[];
}

function checkDiff(answer: string, changed: number): void {
  const found = (JSON.parse(answer) as DiffAnswer).nodes
    .map(({ state, tables }) => `${state} ${tables?.differing}`)
    .join(', ');
  const expected = `equal 0, equal 0, ${changed === 0 ? 'equal' : 'behind'} ${changed}`;
  if (found !== expected)
    throw new Error(`diff answers "${found}" instead of "${expected}".\n${answer.slice(0, 2000)}`);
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
