import { expect, test } from 'vitest';
import { ReplabError } from '../../../src/cluster/control/errors/errors.ts';
import { DumpError, type DumpTarget } from '../../../src/cluster/init/dumps/contract.ts';
import type { SqliteDump } from '../../../src/engines/replab/dump/load.ts';
import { sqliteDumpReader } from '../../../src/engines/replab/dump/reader.ts';
import type { SqlReadOp, SqlWriteOp } from '../../../src/replication/sql/tables.ts';
import { createPair, SqlNode } from '../../node/store/sql/sql-node.ts';

/** Ends the start of a file, which is never joined. */
const start = `create table first (a); /* ${' '.repeat(64 * 1024)} */\n`;

const insertEach = (table: string, ...rows: readonly string[]): string =>
  rows.map((row) => `INSERT INTO ${table} VALUES(${row});\n`).join('');

function checkFile(sql: string): SqliteDump {
  const bytes = Buffer.from(sql).toString('latin1');
  const text = { length: bytes.length, read: (from: number, to: number) => bytes.slice(from, to) };
  const checking = sqliteDumpReader.check(text, { config: {}, asTransaction: false });
  for (let step = checking.next(); ; step = checking.next()) if (step.done === true) return step.value;
}

/** Loads a file into a real store. Returns the requests, and the number of rows that a command would print. */
async function load(node: SqlNode, sql: string): Promise<{ requests: string[]; rows: number }> {
  const loaded = { requests: [] as string[], rows: 0 };
  const client = {
    read: (op: SqlReadOp) => Promise.resolve(node.store.state.query(op)),
    write(op: SqlWriteOp) {
      loaded.requests.push(op.sql);
      const executed = node.try(op);
      if (executed.ok) return Promise.resolve(executed);
      return Promise.reject(new ReplabError('sql-error', { detail: executed.detail! }));
    },
  };
  const target = {
    client,
    signal: new AbortController().signal,
    advance: () => undefined,
    warn: () => undefined,
    countRows: (changed: number) => void (loaded.rows += changed),
  };
  await sqliteDumpReader.load([checkFile(sql)], target as unknown as DumpTarget);
  return loaded;
}

test('only neighbouring rows of literals with the same start are joined, and not at the start of a file', async () => {
  const rows = insertEach(
    't',
    '1',
    "'it''s ü); --'",
    '-1.5e+3',
    'abs(-4)',
    "X'0a'",
    'NULL',
    '7 -- 8)\n',
    '9',
  );
  const sql = `create table t (a);\n${rows}${insertEach('"t"("a")', '10', '11')}`;
  const large = await load(new SqlNode('n1', {}), start + sql);
  expect(large.requests[1]!.split('\n;')).toEqual([
    'create table t (a)',
    "INSERT INTO t VALUES(1),('it''s ü); --'),(-1.5e+3)",
    'INSERT INTO t VALUES(abs(-4))',
    "INSERT INTO t VALUES(X'0a'),(NULL)",
    'INSERT INTO t VALUES(7 -- 8)\n)',
    'INSERT INTO t VALUES(9)',
    'INSERT INTO "t"("a") VALUES(10),(11)',
  ]);

  const small = await load(new SqlNode('n1', {}), `create table first (a); analyze; ${sql}`);
  expect(small.requests.join()).not.toContain('),(');
});

test.for(['logical', 'statement', 'trigger', 'wal'])(
  'with --log %s, joined rows give a leader and its follower the same tables and count as separate ones',
  async (log) => {
    const sql = `
      create table t (id integer primary key autoincrement, a unique on conflict ignore,
        b text unique on conflict replace, c real not null on conflict replace default 7, d references first);
      ${insertEach('t', 'NULL,1,2,3,1.0', "9,1,'ignored',1,1", "NULL,'1',2,NULL,x'00'", "NULL,2,2.0,'4',9e999")}`;
    const [leader, follower] = createPair({ log });
    const { requests, rows } = await load(leader, start + sql);
    expect(requests[1]).toContain('),(');
    expect(follower.follow(leader)).toBeNull();

    const separate = new SqlNode('n3', { log });
    expect(rows).toBe(separate.run(start + sql).statements.reduce((sum, { changed }) => sum + changed, 0));
    expect([leader.dump(), follower.dump()]).toEqual([separate.dump(), separate.dump()]);
    expect(leader.select('select * from sqlite_sequence')).toEqual(
      separate.select('select * from sqlite_sequence'),
    );
  },
);

const table = 'create table t (id integer primary key autoincrement, a);';
const trigger = `create trigger note after insert on t begin
  update t set a = (select seq from sqlite_sequence) where id = new.id; end;`;
const threeRows = insertEach('t(id)', '1', '2', '3');

test.for<readonly [what: string, earlier: string, sql: string, values: readonly unknown[]]>([
  ['a trigger of an earlier file', table + trigger, threeRows, [null, 1, 2]],
  ['a trigger in the same request', table, trigger + threeRows, [null, 1, 2]],
  ['a trigger in an earlier request', table, `${trigger} analyze; ${threeRows}`, [null, 1, 2]],
  ['a default', 'create table t (id, a default (changes()))', threeRows, [0, 1, 1]],
  ['a later statement', table, `${threeRows} update t set a = changes()`, [1, 1, 1]],
])('rows stay separate if %s could notice a join', async ([, earlier, sql, values]) => {
  const node = new SqlNode('n1', {});
  node.run(earlier);
  await load(node, start + sql);
  expect(node.select('select a from t order by id').flat()).toEqual(values);
});

test.for([
  ['2', 'UNIQUE constraint failed: t.a'],
  ['3,4', 'table t has 1 columns but 2 values were supplied'],
])('an error names the statement of the row (%s), and the rows before it stay', async ([row, message]) => {
  const node = new SqlNode('n1', {});
  const before = `${start}create table t (a unique on conflict fail);\n${insertEach('t', '1', '2')}`;
  const error = await load(node, before + insertEach('t', row!, '5')).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(DumpError);
  expect(error).toMatchObject({ at: before.length, message });
  expect(node.select('select a from t').flat()).toEqual([1, 2]);
});
