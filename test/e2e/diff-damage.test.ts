// @module-tag full
/** Holds `diff` against a slow comparison of all rows. REPLAB_SEED chooses other rows, and other keys for the tables. */
import { join } from 'node:path';
import mysql from 'mysql2/promise';
import pg from 'pg';
import { expect, test } from 'vitest';
import { readDataset } from '../../src/cluster/client/read-dataset.ts';
import { ServerReader } from '../../src/cluster/client/servers/server-reader.ts';
import { TableCache } from '../../src/cluster/servers/drivers/table-cache.ts';
import type { ReadTable } from '../../src/cluster/servers/drivers/table-scan.ts';
import { createRng } from '../../src/lib/rng.ts';
import { openCluster } from '../../src/modes/open-cluster.ts';
import { longLimit, longLimitMs } from '../support/limits.ts';
import { atEnd } from '../support/until.ts';
import {
  createNumbers,
  createPgTypes,
  planKeyDamages,
  planTables,
  refillKeys,
  type DamagedTable,
} from './damages.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { cluster, type Shell } from './replab.ts';

const seed = process.env['REPLAB_SEED'] ?? '1';

type Row = Readonly<Record<string, unknown>>;

interface Server {
  run(sql: string): Promise<unknown>;
  read(table: string): Promise<readonly Row[]>;
}

interface Answer {
  readonly state: string;
  readonly nodes: readonly {
    readonly keys: number;
    readonly differences: readonly Row[];
    readonly tables: { readonly differences: readonly Row[] };
  }[];
}

async function openPostgres(url: URL): Promise<Server> {
  const client = new pg.Client(url.href);
  for (const type of [pg.types.builtins.DATE, pg.types.builtins.TIMESTAMPTZ, pg.types.builtins.JSONB])
    client.setTypeParser(type, String);
  await client.connect();
  atEnd(() => client.end());
  await client.query("set timezone = 'UTC'; set extra_float_digits = 3");
  return {
    run: (sql) => client.query(sql),
    read: async (table) => (await client.query<Row>(`select * from ${table}`)).rows,
  };
}

async function openMysql(url: URL): Promise<Server> {
  const client = await mysql.createConnection({
    uri: url.href,
    multipleStatements: true,
    dateStrings: true,
    jsonStrings: true,
  });
  atEnd(() => client.end());
  await client.query("set time_zone = '+00:00'");
  return {
    run: (sql) => client.query(sql),
    // Only a prepared statement gets all bits of a FLOAT.
    read: async (table) => (await client.execute<mysql.RowDataPacket[]>(`select * from ${table}`))[0],
  };
}

/** They change how a new session prints values, and some of them hide a difference. */
const oddDefaults = {
  postgres: [
    "alter system set timezone = 'Asia/Kolkata'",
    'alter system set extra_float_digits = -3',
    'select pg_reload_conf()',
  ],
  mysql: [
    "set global time_zone = '+05:30'",
    "set global sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH'",
    'set global group_concat_max_len = 4',
  ],
};

/** The difference of two multisets. */
function subtract(rows: readonly Row[], others: readonly Row[]): readonly Row[] {
  const copies = Map.groupBy(others, (row) => JSON.stringify(row));
  return rows.filter((row) => copies.get(JSON.stringify(row))?.pop() === undefined);
}

function pick(row: Row, columns: readonly string[]): Row {
  return Object.fromEntries(
    columns.map((column) => {
      const value = row[column];
      return [column, Buffer.isBuffer(value) ? { blob: value.toString('base64') } : value];
    }),
  );
}

/** The differences of one table, in the form of `diff --json`. */
async function compareSlowly(n1: Server, n2: Server, { name, key }: Pick<DamagedTable, 'name' | 'key'>) {
  const [first, second] = await Promise.all([n1.read(name), n2.read(name)]);
  const unequal = [
    ...subtract(first, second).map((row) => ({ server: n1, row })),
    ...subtract(second, first).map((row) => ({ server: n2, row })),
  ];
  const groups = Map.groupBy(unequal, ({ row }, i) =>
    key.length === 0 ? i : JSON.stringify(pick(row, key)),
  );
  return [...groups.values()].map((group) => {
    const [reference, node] = [n1, n2].map((side) => group.find(({ server }) => server === side)?.row);
    const { row } = group[0]!;
    const columns = Object.keys(row).filter(
      (one) => JSON.stringify(reference?.[one]) !== JSON.stringify(node?.[one]),
    );
    const lone = node === undefined ? 'missing-row' : 'extra-row';
    return {
      table: name,
      kind: group.length === 2 ? 'values' : lone,
      key: key.length === 0 ? null : pick(row, key),
      columns,
      reference: reference === undefined ? null : pick(reference, columns),
      node: node === undefined ? null : pick(node, columns),
    };
  });
}

/** Sorted lines, in which the long text is short enough for the message of a failure. */
function listLines(items: readonly unknown[]): readonly string[] {
  return items
    .map((item) => JSON.stringify(item).replaceAll(/x{99}x*/g, ({ length }) => `<${length} x>`))
    .toSorted();
}

async function runDiff({ say }: Shell): Promise<Answer> {
  return JSON.parse(
    (await say(['diff', '--json', '--limit', '1000000', '--timeout', longLimit])).stdout,
  ) as Answer;
}

/** Call it before the damage, and its result afterwards. A refused checksum would only make the answers slow, so this counts rows. */
async function watchFetches({ env }: Shell): Promise<() => Promise<void>> {
  const open = await openCluster({ name: null, root: join(env['XDG_STATE_HOME']!, 'replab') });
  atEnd(() => open.close());
  const patience = { withinMs: longLimitMs };
  const read = async (readTable?: ReadTable) =>
    (await readDataset(open, patience, undefined, readTable)).tables;
  const cache = new TableCache();
  const start = await read(cache.fill);
  expect(
    (await read(cache.read)).filter(({ rows }, at) => rows.length > 0 && rows !== start[at]!.rows),
  ).toEqual([]);
  return async () => {
    const [cached, plain] = [await read(cache.read), await read()];
    for (const [at, { name, rows }] of plain.entries()) {
      expect(cached[at]!.rows.length, name).toBe(rows.length);
      expect(listLines([...cached[at]!.rows]), name).toEqual(listLines([...rows]));
    }
    const { nodes } = await open.freshSnapshot();
    const reader = new ServerReader(open, patience);
    await reader.skipEqualRows(nodes, false);
    const leader = await reader.read(nodes[0]!);
    if (typeof leader === 'string') throw new Error(leader);
    expect(leader.skipped.keys).toBe(3000);
    expect(
      leader.tables
        .filter(({ name, rows }) => rows.length > 1000 && !/^(?:all|empty|filled)/.test(name))
        .map(({ name }) => name),
    ).toEqual([]);
  };
}

for (const engine of ['postgres', 'mariadb', 'mysql'])
  test.skipIf(!(await isEngineInstalled(engine)))(
    `diff on ${engine} names exactly the damaged keys and rows, with the seed ${seed}`,
    async () => {
      const dialect = engine === 'postgres' ? engine : 'mysql';
      const isPostgres = dialect === 'postgres';
      const rng = createRng(`${engine} ${seed}`);
      const shell = await cluster('--engine', engine, '--nodes', '2');
      const open = async (node: string): Promise<Server> =>
        (isPostgres ? openPostgres : openMysql)(new URL(await shell.ok('url', node, '--direct', '--admin')));
      const [n1, n2] = [await open('n1'), await open('n2')];
      const catchUp = () => shell.ok('wait', 'caught-up', '--timeout', longLimit);
      const stopReplication = () =>
        isPostgres ? shell.ok('partition', 'n2') : n1.run('set sql_log_bin = 0');
      const state = isPostgres ? 'behind' : 'diverged';

      // The keys come first, because `diff` is faster without the tables.
      await n1.run(`${createNumbers}; ${refillKeys}`);
      await catchUp();
      await stopReplication();
      for (const damage of planKeyDamages(dialect, rng)) {
        await n1.run(damage);
        const expected = await compareSlowly(n1, n2, { name: 'replab_kv', key: ['key'] });
        const answer = await runDiff(shell);
        expect(answer, damage).toMatchObject({ state, nodes: [{}, { keys: 3000 }] });
        expect(
          listLines(answer.nodes[1]!.differences.map(({ key, reference, node }) => [key, reference, node])),
        ).toEqual(
          listLines(
            expected.map(({ key, reference, node }) => [key!['key'], reference?.['value'], node?.['value']]),
          ),
        );
        await n1.run(refillKeys);
      }
      await (isPostgres ? shell.ok('heal') : n1.run('set sql_log_bin = 1'));

      const tables = planTables(dialect, rng);
      if (isPostgres) await n1.run(createPgTypes);
      for (const { create } of tables) await n1.run(create);
      await catchUp();
      for (const sql of oddDefaults[dialect]) await n2.run(sql);
      expect(await runDiff(shell)).toMatchObject({ state: 'equal' });

      // If only one node rounded its floats, that alone would make the damaged rows differ.
      for (const sql of oddDefaults[dialect]) await n1.run(sql);
      await stopReplication();
      const checkFetches = await watchFetches(shell);
      for (const { damage } of tables) await n1.run(damage);
      await checkFetches();
      const answer = await runDiff(shell);
      expect(answer.state).toBe(state);
      expect(answer.nodes[1]!.differences).toEqual([]);
      const found = Map.groupBy(answer.nodes[1]!.tables.differences, ({ table }) => table);
      for (const table of tables)
        expect
          .soft(listLines(found.get(table.name) ?? []), table.name)
          .toEqual(listLines(await compareSlowly(n1, n2, table)));
      // This also proves that each damage has changed its table.
      expect(new Set(found.keys())).toEqual(new Set(tables.map(({ name }) => name)));
    },
  );
