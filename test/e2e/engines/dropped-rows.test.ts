// @module-tag full
import { expect, test } from 'vitest';
import type { Endpoint } from '../../../src/cluster/state/attachment.ts';
import { MysqlConnection } from '../../../src/engines/mysql-family/connection.ts';
import { RedisConnection } from '../../../src/engines/redis/connection.ts';
import { PgConnection } from '../../../src/engines/postgres/connection.ts';
import type { LostReport } from '../../../src/model/lost-report.ts';
import { longLimitMs } from '../../support/limits.ts';
import { cluster } from '../replab.ts';
import { isEngineInstalled, listPostgresVersions } from './installed.ts';

type Shell = Awaited<ReturnType<typeof cluster>>;

async function findEndpoint({ ok }: Shell): Promise<Endpoint> {
  const { hostname: host, port, username, password, pathname } = new URL(await ok('url', 'n1'));
  return { host, port: Number(port), user: username || null, password, database: pathname.slice(1) || null };
}

async function readDrops({ say }: Shell): Promise<NonNullable<LostReport['dropped']>> {
  return (JSON.parse((await say(['lost', '--json'])).stdout) as LostReport).dropped!;
}

async function strand({ ok }: Shell, node = 'n1'): Promise<void> {
  await ok('wait', 'caught-up');
  await ok('isolate', node);
}

async function failOver({ ok }: Shell, node = 'n1'): Promise<void> {
  await ok('kill', node);
  await ok('failover');
}

const insert = (a: string) => ({ action: 'insert', table: 'z', values: { a } });

/** A table `v` with one column for each type, and a row whose values must come back as they are written. */
function buildSample(cells: readonly (readonly [type: string, text: string])[]) {
  return {
    create: `create table v (${cells.map(([type], i) => `c${i} ${type}`).join()})`,
    insert: `insert into v values (${cells.map(([, text]) => `'${text.replaceAll("'", "''")}'`).join()})`,
    row: {
      action: 'insert',
      table: 'v',
      values: Object.fromEntries(cells.map(([, text], i) => [`c${i}`, text])),
    },
  };
}

const pgSample = buildSample([
  ['int2', '-7'],
  ['real', '52.520008'],
  ['real', '16777216'],
  ['real', '0.1'],
  ['float8', '19.99'],
  ['uuid', 'a8fa2c7d-2a48-4c9a-84bf-0d77549d700c'],
  ['mood', 'paid'],
  ['date', '1999-12-31'],
  ['bytea', '\\x00ff'],
  ['time', '24:00:00'],
  ['timestamptz', '1969-07-20 20:17:40.5+00'],
  ['numeric', '0.00000010'],
  ['text', 'x'.repeat(150)],
]);

const stranded = [
  'commit',
  "update o set item = 'é', price = -12345.067, at = '2020-01-02 03:04:05.12' where id = 1",
  'delete from o where id = 1',
  'begin; insert into z values (-1); rollback',
  'begin; savepoint s; insert into z values (-2); rollback to s; insert into z values (3); commit',
  'insert into z values (3), (4) on conflict do nothing',
  'truncate z; insert into z values (5)',
  'analyze; checkpoint',
  'create temp table t (id serial primary key, note text); insert into t default values',
  'truncate t; drop table t',
  "create table fresh (id int8, doc jsonb, ok bool); insert into fresh values (6, '{}', true)",
  'alter table o alter id type int8, drop price, drop at; alter table o rename item to it; insert into o values (2)',
  pgSample.insert,
  "copy z from program 'seq 7 8'",
  "begin; insert into z values (-4); prepare transaction 'no'",
  "rollback prepared 'no'",
  "begin; insert into z values (-5); prepare transaction 'open'",
  "begin; savepoint s; insert into z values (9); drop table fresh; prepare transaction 'yes'",
  "commit prepared 'yes'",
  'begin; insert into z values (-3); checkpoint',
];

// The records of the WAL differ between major versions.
const postgresWords = (await listPostgresVersions()).map(({ word }) => word);

test
  .skipIf(!(await isEngineInstalled('postgres')))
  .for(postgresWords.length > 0 ? postgresWords : ['postgres'])(
  'lost names the committed rows of a leader of %s that was rewound',
  async (engine) => {
    const config = ['--config', 'max_prepared_transactions=2', '--config', 'n2:wal_level=replica'];
    const shell = await cluster('--engine', engine, '--nodes', '2', ...config);
    const { ok } = shell;
    const client = await PgConnection.open(await findEndpoint(shell), AbortSignal.timeout(longLimitMs));
    await client.query(`create table o (id int primary key, gone int, item text, price numeric, at timestamp);
    alter table o drop gone; insert into o values (1); create table z (a int primary key);
    create type mood as enum ('new', 'paid'); ${pgSample.create}`);
    // This row is in an earlier segment than the fork, and only its commit comes later.
    await client.query('begin; insert into z values (2); select pg_switch_wal(); checkpoint');
    await strand(shell);
    await ok('failover');
    // `lost` waits until replab has read the catalog at n2, which has to precede the `drop table` below.
    await readDrops(shell);
    for (const sql of stranded) await client.query(sql);
    client.close();
    await ok('sql', 'drop table o, z');
    await ok('heal');
    await ok('wait', 'caught-up');

    const dropped = await readDrops(shell);
    expect(dropped).toMatchObject([{ from: 'n1', to: 'n2', acknowledged: 'yes', count: 16, unknown: null }]);
    expect(dropped[0]!.rows).toEqual([
      insert('2'),
      {
        action: 'update',
        table: 'o',
        values: { id: '1', item: 'é', price: '-12345.067', at: '2020-01-02 03:04:05.12' },
      },
      { action: 'delete', table: 'o', values: { id: '1' } },
      insert('3'),
      insert('4'),
      { action: 'truncate', table: 'z', values: {} },
      insert('5'),
      { action: 'schema', table: null, values: {} },
      { action: 'insert', table: 'fresh', values: { id: '6', ok: 'true' }, unread: ['doc'] },
      { action: 'schema', table: null, values: {} },
      { action: 'insert', table: 'o', values: { id: '2', it: null } },
      pgSample.row,
      insert('7'),
      insert('8'),
      insert('9'),
      { action: 'schema', table: null, values: {} },
    ]);

    // The WAL of n2 has no record of TRUNCATE, and no WAL has the rows of an unlogged table.
    await ok('sql', 'create unlogged table cache as select 1');
    await strand(shell, 'n2');
    await ok('sql', 'truncate v');
    await failOver(shell, 'n2');
    expect((await readDrops(shell))[1]).toMatchObject({
      rows: [{ action: 'schema' }],
      unknown: 'a failover empties unlogged tables, such as cache',
    });
  },
);

const mariaSample = buildSample([
  ['double', '19.99'],
  ['float', '52.52'],
  ['decimal(12,2)', '-0.05'],
  ['mediumint unsigned', '16777215'],
  ['tinyint', '-1'],
  ['year', '0000'],
  ['date', '1999-12-31'],
  ['time(3)', '-01:02:03.500'],
  ['datetime(6)', '2020-01-02 03:04:05.000006'],
  ['timestamp', '0000-00-00 00:00:00'],
  ['timestamp(1)', '2020-01-02 03:04:05.6'],
  ["enum('a', 'b')", 'b'],
  ['json', '{"a":"x\\"y"}'],
  ['binary(3)', 'A\0\0'],
  ['text', "O'B \\x41 ü\n😀"],
]);

test.skipIf(!(await isEngineInstalled('mariadb')))(
  'lost names the rows that MariaDB has committed, and none that it has rolled back',
  async () => {
    const shell = await cluster(
      '--engine',
      'mariadb',
      '--nodes',
      '2',
      '--config',
      'sql_mode=NO_BACKSLASH_ESCAPES',
    );
    const joined = 'select group_concat(a separator ?) from (select 1 a union select 2) t';
    expect(await shell.ok('sql', joined, '--params', JSON.stringify(['\\']), '--json')).toContain(
      JSON.stringify('1\\2'),
    );
    const client = new MysqlConnection(await findEndpoint(shell));
    await client.ask(`set time_zone = '+00:00'; create table z (a int); create table zm (a int) engine = MyISAM;
    create table odd (wide text charset utf16, escape text); ${mariaSample.create}`);
    await strand(shell);
    await client.ask(`${mariaSample.insert}; insert into odd values ('a', '\\x09');
    begin; insert into z values (1); savepoint s; insert into z values (-1); insert into zm values (2); rollback to S; commit;
    begin; insert into z values (-2); create temporary table t (a int); rollback;
    xa start 'x'; insert into z values (-3); xa end 'x'; xa prepare 'x'; xa rollback 'x';
    xa start 'x'; insert into z values (3); xa end 'x'; xa prepare 'x'; xa commit 'x';
    xa start 'x'; insert into z values (4); xa end 'x'; xa commit 'x' one phase;
    alter table zm add b int first; insert into zm values (5, 6); insert into z values (7);
    xa start 'x'; insert into z values (-4); xa end 'x'; xa prepare 'x'`);
    client.close();
    await failOver(shell);
    expect((await readDrops(shell))[0]!.rows).toEqual([
      mariaSample.row,
      { action: 'insert', table: 'odd', values: {}, unread: ['wide', 'escape'] },
      { ...insert('2'), table: 'zm' },
      insert('1'),
      insert('3'),
      insert('4'),
      { action: 'statement', table: null, values: { sql: 'alter table zm add b int first' } },
      { action: 'insert', table: 'zm', values: { '@1': '5', '@2': '6' } },
      insert('7'),
    ]);
  },
);

test.skipIf(!(await isEngineInstalled('redis')))(
  'lost names the commands of Redis, with their database and their bytes',
  async () => {
    const shell = await cluster('--engine', 'redis', '--nodes', '2', '--database', '3');
    const client = await RedisConnection.open(await findEndpoint(shell), AbortSignal.timeout(longLimitMs));
    await client.send(['select', '5'], ['set', 'kept', '1']);
    await strand(shell);
    await client.send(['del', 'kept'], ['select', '3'], ['multi'], ['set', 'no', '1'], ['discard']);
    await client.send(['multi'], ['hset', 'h', 'a', 'b c'], ['set', '\xC3\xA9', '\x80\0a'], ['exec']);
    await client.send(['eval', "redis.call('incr', 'n')", '0'], ['publish', 'news', '1']);
    client.close();
    await failOver(shell);
    expect((await readDrops(shell))[0]!.rows.map(({ action, values }) => [action, values])).toEqual([
      ['del', { key: 'kept', database: '5' }],
      ['hset', { key: 'h', value: "a 'b c'" }],
      ['set', { key: 'é', value: '\\x80\\x00a' }],
      ['incr', { key: 'n' }],
    ]);
  },
);
