import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findEngine } from '../../src/engines/engines.ts';
import type { Bench } from './cluster.ts';
import { gnuTime, measureProcess, type Figure, type ProcessCost } from './measure.ts';
import { present } from './peers.ts';

const mostMegabytes = 300;

interface FileKind {
  readonly title: string;
  readonly engine: string;
  readonly client: string;
  /** A line of the shell that loads `$FILE` at `$URL` or `$PORT`, with the variables of `--setup`. */
  readonly load: string;
  readonly flags?: readonly string[];
  readonly start: string;
  readonly format: (rows: readonly (readonly [id: number, item: string])[]) => string;
  readonly end?: string;
  /** Each row is a transaction, which takes too long for a large file. */
  readonly isSmall?: true;
}

const table = 'create table orders (id integer primary key, item varchar(100));\n';
const inserts: FileKind['format'] = (rows) =>
  rows.map(([id, item]) => `INSERT INTO orders VALUES (${id},'${item}');\n`).join('');
const psql = {
  engine: 'postgres',
  client: 'psql',
  load: 'psql -Xq -v ON_ERROR_STOP=1 -f "$FILE" "${URL:?}"',
};
const mariadb = {
  engine: 'mariadb',
  client: 'mariadb',
  load: 'mariadb --no-defaults --max-allowed-packet=1G -h127.0.0.1 -P"${PORT:?}" -u"$MYSQL_USER" "$MYSQL_DATABASE" < "$FILE"',
};

/** The client goes past the proxy, as `--init` does. */
const timeClient = `URL=$(replab url n1 --direct); PORT=\${URL##*:}; export URL PORT=\${PORT%%/*}
  ${gnuTime} -f '%e %M' -o "$FILE.cost" sh -c "$LOAD"`;

const kinds: readonly FileKind[] = [
  {
    ...psql,
    title: 'PostgreSQL, COPY',
    start: `${table}COPY orders FROM stdin;\n`,
    format: (rows) => rows.map((row) => `${row.join('\t')}\n`).join(''),
    end: '\\.\n',
  },
  { ...psql, title: 'PostgreSQL, an INSERT for each row', start: table, format: inserts, isSmall: true },
  {
    ...mariadb,
    title: 'MariaDB, long INSERTs',
    start: table,
    format: (rows) => `INSERT INTO orders VALUES ${rows.map(([id, item]) => `(${id},'${item}')`).join()};\n`,
  },
  {
    ...mariadb,
    title: 'MariaDB, one INSERT',
    flags: ['--config', 'max_allowed_packet=1G'],
    start: `${table}INSERT INTO orders VALUES (0,'')`,
    format: (rows) => rows.map(([id, item]) => `,(${id},'${item}')`).join(''),
    end: ';\nDELETE FROM orders WHERE id = 0;\n',
  },
  { ...mariadb, title: 'MariaDB, an INSERT for each row', start: table, format: inserts, isSmall: true },
  {
    title: 'Redis',
    engine: 'redis',
    client: 'redis-cli',
    load: 'redis-cli -h 127.0.0.1 -p "${PORT:?}" --pipe < "$FILE"',
    start: '',
    format: (rows) => rows.map(([id, item]) => `set order:${id} "${item}"\n`).join(''),
  },
  {
    title: 'built-in',
    engine: 'replab',
    client: 'sqlite3',
    load: 'sqlite3 "$FILE.db" < "$FILE"',
    start: `BEGIN;\n${table}`,
    format: inserts,
    end: 'COMMIT;\n',
  },
];

/** Time and peak memory of `--init` on one node, beside the engine's own client in `--setup`, and alone. */
export function initAt(megabytes: number): (bench: Bench) => Promise<readonly Figure[]> {
  return async (bench) => {
    const figures: Figure[] = [];
    for (const kind of kinds.filter(({ isSmall }) => megabytes <= 10 || isSmall !== true)) {
      const isInstalled = (await findEngine(kind.engine)!.database?.find(process.env)) !== null;
      if (isInstalled && present([gnuTime, kind.client]).size === 2)
        figures.push(...(await measureKind(bench, kind, megabytes)));
    }
    return figures;
  };
}

async function measureKind(bench: Bench, kind: FileKind, megabytes: number): Promise<readonly Figure[]> {
  const file = join(bench.env['XDG_STATE_HOME']!, 'orders');
  const env = { ...bench.env, FILE: file, LOAD: kind.load };
  const measureUp = async (flags: readonly string[], check?: () => Promise<void>): Promise<ProcessCost> => {
    const cost = await measureProcess(
      bench.program,
      ['up', '-c', 'init', '--engine', kind.engine, '--nodes', '1', ...(kind.flags ?? []), ...flags],
      env,
    );
    if (cost.exit !== 0) throw new Error(cost.stderr);
    try {
      await check?.();
    } finally {
      await bench.replab('down', '-c', 'init');
    }
    return cost;
  };
  writeFileSync(file, '');
  // The first start of an engine also fills the cache of its data.
  await measureUp(['--init', file]);
  const empty = await measureUp(['--init', file]);
  const rows = writeRows(file, kind, megabytes);
  const inSetup = await measureUp(['--setup', timeClient]);
  const [seconds, kibibytes] = readFileSync(`${file}.cost`, 'utf8').split(' ').map(Number);
  rmSync(`${file}.db`, { force: true });
  const ours = await measureUp(['--init', file], async () => {
    const ask = kind.engine === 'redis' ? ['get', `order:${rows}`] : ['sql', 'select count(*) from orders'];
    const answer = await bench.replab(...ask, '-c', 'init', '--timeout', '5m');
    if (!String((JSON.parse(answer) as { value: unknown }).value).includes(String(rows)))
      throw new Error(`${kind.title} lacks some of its ${rows} rows: ${answer}`);
  });
  if (ours.mb > mostMegabytes) throw new Error(`--init took ${ours.mb} MB on ${kind.title}`);
  const [name, client] = [`\`--init\` of ${megabytes} MB: ${kind.title}`, `\`${kind.client}\``];
  const beside = [
    { name: `${client} in \`--setup\``, values: [inSetup.ms - empty.ms] },
    { name: `${client} alone`, values: [1000 * seconds!] },
  ];
  return [
    { name, unit: 'ms', values: [ours.ms - empty.ms], beside },
    {
      name: `${name}, peak memory`,
      unit: 'MB',
      isDetail: true,
      values: [ours.mb],
      beside: [{ name: client, values: [(kibibytes! * 1024) / 1e6] }],
    },
  ];
}

/** Returns the number of rows. */
function writeRows(file: string, { start, format, end = '' }: FileKind, megabytes: number): number {
  writeFileSync(file, start);
  let id = 0;
  for (let bytes = 0; bytes < megabytes * 1e6;) {
    const text = format(
      Array.from({ length: 5000 }, () => [(id += 1), `item ${id}; ${'tea and cake '.repeat(5)}`]),
    );
    appendFileSync(file, text);
    bytes += text.length;
  }
  appendFileSync(file, end);
  return id;
}
