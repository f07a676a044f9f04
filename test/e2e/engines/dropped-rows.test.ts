import { expect, test } from 'vitest';
import { PgConnection } from '../../../src/engines/postgres/connection.ts';
import type { LostReport } from '../../../src/model/lost-report.ts';
import { cluster } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

const stranded = [
  'commit',
  "update o set item = 'é', price = -12345.067, at = '2020-01-02 03:04:05.12' where id = 1",
  'delete from o where id = 1',
  'begin; insert into z values (-1); rollback',
  'begin; savepoint s; insert into z values (-2); rollback to s; insert into z values (3); commit',
  'insert into z values (3), (4) on conflict do nothing',
  'truncate z; insert into z values (5)',
  'analyze o; checkpoint',
  "create table fresh (id int8, doc jsonb, ok bool); insert into fresh values (6, '{}', true)",
  'begin; insert into z values (-3); checkpoint',
];

test.skipIf(!(await isEngineInstalled('postgres')))(
  'lost names the committed rows of a PostgreSQL leader that was rewound',
  { timeout: 180_000 },
  async () => {
    const { ok, say } = await cluster('--engine', 'postgres', '--nodes', '2');
    const { hostname: host, port, username: user, password, pathname } = new URL(await ok('url', 'n1'));
    const endpoint = { host, port: Number(port), user, password, database: pathname.slice(1) };
    const client = await PgConnection.open(endpoint, AbortSignal.timeout(60_000));
    await client.query(`create table o (id int primary key, gone int, item text, price numeric, at timestamp);
    alter table o drop gone; insert into o values (1); create table z (a int primary key)`);
    // This row is in an earlier segment than the fork, and only its commit comes later.
    await client.query('begin; insert into z values (2); select pg_switch_wal(); checkpoint');
    await ok('wait', 'caught-up');
    await ok('isolate', 'n1');
    await ok('failover');
    for (const sql of stranded) await client.query(sql);
    client.close();
    await ok('sql', 'drop table o, z');
    await ok('heal');
    await ok('wait', 'caught-up');

    const { dropped } = JSON.parse((await say(['lost', '--json'])).stdout) as LostReport;
    const insert = (a: string) => ({ action: 'insert', table: 'z', values: { a } });
    expect(dropped).toMatchObject([{ from: 'n1', to: 'n2', acknowledged: 'yes', count: 9, unknown: null }]);
    expect(dropped![0]!.rows).toEqual([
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
    ]);
  },
);
