import { describe, expect, test } from 'vitest';
import { openPostgresDriver } from '../../../src/engines/postgres/driver.ts';
import { explainRefusal, readTableRows } from '../../../src/cluster/servers/drivers/table-scan.ts';
import { beginPgWalk, createPgScan } from '../../../src/engines/postgres/walk.ts';
import type { Driver, DriverOutcome } from '../../../src/cluster/servers/driver.ts';
import type { ColumnValue } from '../../../src/replication/log/entry.ts';
import type { KeyWriteOp, Op } from '../../../src/replication/requests/request.ts';
import { planWrite } from '../../../src/replication/store/write-plan.ts';
import { longLimit, longLimitMs } from '../../support/limits.ts';
import { atEnd, until } from '../../support/until.ts';
import { shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';
import { connectAsApp, findPgEndpoint } from './postgres-access.ts';

const replab = shell();
let started: Promise<unknown> | null = null;

async function open(node: string): Promise<Driver> {
  await (started ??= replab.ok(
    'up',
    '--quiet',
    '--engine',
    'postgres',
    '--nodes',
    '2',
    '--sync',
    '1',
    '--ack',
    'applied',
  ));
  const driver = await openPostgresDriver(
    await findPgEndpoint(replab, node),
    AbortSignal.timeout(longLimitMs),
  );
  atEnd(() => driver.close());
  return driver;
}

function run(driver: Driver, op: Op, timeout = longLimit): Promise<DriverOutcome> {
  return driver.run(op, { options: { 'write-timeout': timeout }, members: [], isLocal: false });
}

async function ask(driver: Driver, op: Op): Promise<unknown> {
  const outcome = await run(driver, op);
  return outcome.type === 'ok' ? outcome.result : outcome.code;
}

describe.skipIf(!(await isEngineInstalled('postgres')))('the driver of PostgreSQL', () => {
  test('writes of keys have the results of the built-in nodes, and a standby shows them in byte order', async () => {
    const [leader, follower] = [await open('n1'), await open('n2')];
    const model = new Map<string, string>();
    const values = [null, '1', "it's \\ é", '9223372036854775807', '9223372036854775808', '01'];
    const ops = values.flatMap((first, i): readonly KeyWriteOp[] => [
      first === null ? { kind: 'del', keys: ['k'] } : { kind: 'put', key: 'k', value: first },
      { kind: 'cas', key: 'k', expected: null, value: null },
      { kind: 'incr', key: 'k', by: '1' },
      ...values.map((expected): KeyWriteOp => ({
        kind: 'cas',
        key: 'k',
        expected,
        value: values[i + 1] ?? null,
      })),
      { kind: 'del', keys: ['k', 'k', 'absent'] },
      { kind: 'cas', key: ['b', 'B', 'é', '', 'a', 'a'][i]!, expected: null, value: String(i) },
    ]);
    for (const op of ops) {
      const plan = planWrite(op, (key) => model.get(key) ?? null);
      expect(await ask(leader, op), JSON.stringify(op)).toEqual(plan.ok ? plan.result : plan.code);
      for (const { key, value } of plan.ok ? plan.assignments : [])
        if (value === null) model.delete(key);
        else model.set(key, value);
    }
    const pairs = ['', 'B', 'a', 'b', 'é'].map((key) => [key, model.get(key)]);
    expect(await ask(follower, { kind: 'scan', after: null, limit: 2 })).toMatchObject({
      pairs: pairs.slice(0, 2),
      more: true,
    });
    expect(await ask(follower, { kind: 'scan', after: 'B', limit: 3 })).toMatchObject({
      pairs: pairs.slice(2),
      more: false,
    });
    expect(await ask(follower, { kind: 'mget', keys: ['b', 'no', 'b'] })).toMatchObject({
      values: ['0', null, '0'],
    });
    expect(await ask(follower, { kind: 'put', key: 'x', value: '1' })).toBe('not-leader');
    expect(await ask(leader, { kind: 'put', key: 'x', value: '\0' })).toBe('unsupported');
  });

  test('a request of SQL is one transaction, and its rows reach the contents and the log of a standby', async () => {
    const [leader, follower] = [await open('n1'), await open('n2')];
    const sql = (text: string, ...params: readonly ColumnValue[]) =>
      ask(leader, { kind: 'sql', sql: text, params });
    const row = [{ integer: '9007199254740993' }, "a'?;", -1.5, { blob: 'AAE=' }];
    await sql('create table t (id bigint primary key, v text, r float8, b bytea) -- no ; here');
    expect(
      await sql("insert into t values (?, ?, 0-?*-1, ?); select $$?;$$ as q, '?' as p", ...row),
    ).toMatchObject({
      statements: [{ changed: 1 }, { columns: ['q', 'p'], rows: [['?;', '?']] }],
    });
    expect(await sql(`select '{"a":1}'::jsonb ? 'a'`)).toMatchObject({
      statements: [{ rows: [['true']] }],
    });
    expect(await sql('begin; delete from t; select 1/0; commit')).toBe('sql-error');
    expect(await sql('delete from t; commit; select 1')).toBe('sql-not-allowed');
    expect(await sql("delete from t; /* /* */ ' */ commit; --'\nselect 1/0")).toBe('sql-not-allowed');
    expect(await sql('delete from t; /* /* */')).toBe('sql-error');
    expect(await sql("create tablespace s location '/nowhere'")).toBe('sql-not-allowed');
    expect(await ask(leader, { kind: 'query', sql: 'delete from t' })).toBe('sql-error');
    expect(await ask(follower, { kind: 'sql', sql: 'delete from t' })).toBe('not-leader');
    const { tables } = await follower.readContents();
    expect(tables.map((table) => ({ ...table, rows: [...table.rows] }))).toEqual([
      { name: 't', columns: ['id', 'v', 'r', 'b'], key: ['id'], rows: [row] },
    ]);
    expect(await sql('vacuum t')).toMatchObject({ kind: 'sql' });

    const { point } = await leader.locate();
    await sql("update t set v = 'b'");
    const log = await follower.readLog({ after: point!.offset, limit: 100 });
    if (typeof log === 'string') expect(log).toContain('PostgreSQL 15 and newer');
    else expect(log.find(({ kind }) => kind.endsWith('UPDATE'))?.text).toMatch(/^t: tx \d+/);
  });

  test('a statement ends at the time of its client, and when its client has gone', async () => {
    const [first, second] = [await open('n1'), await open('n1')];
    const op = { kind: 'query', sql: 'select pg_sleep(600)' } as const;
    const context = { options: {}, members: [], isLocal: false, sqlEndMs: performance.now() + 100 };
    expect(await first.run(op, context)).toMatchObject({
      detail: expect.stringContaining('statement timeout'),
    });
    const sql = `select 'asleep' from pg_stat_activity where wait_event = 'PgSleep'`;
    const sleeps = async () => JSON.stringify(await ask(second, { kind: 'query', sql })).includes('asleep');
    run(first, op).catch(() => {});
    await until('it runs', sleeps);
    first.close();
    await until('it has ended', async () => !(await sleeps()));
  });

  test('a write without its standby is unknown after write-timeout, and the connection still works', async () => {
    const leader = await open('n1');
    expect(await run(leader, { kind: 'put', key: 'w', value: '1' })).toMatchObject({
      type: 'ok',
      copies: 2,
    });
    await replab.ok('cut', 'n1:n2');
    const unknown = { type: 'unknown', code: 'not-replicated', copies: 1 };
    expect(await run(leader, { kind: 'put', key: 'w', value: '2' }, '500ms')).toMatchObject(unknown);
    const slow = "select pg_sleep(0.6); update replab_kv set value = '3' where key = 'w'";
    expect(await run(leader, { kind: 'sql', sql: slow }, '500ms')).toMatchObject(unknown);
    expect(await ask(leader, { kind: 'get', key: 'w' })).toMatchObject({ value: '3' });
    await replab.ok('set', 'sync=none');
    expect(await run(leader, { kind: 'put', key: 'w', value: '4' })).toMatchObject({
      type: 'ok',
      copies: 1,
    });
    await replab.ok('heal');
  });

  test('a walk that breaks off after some rows gives none of them', async () => {
    await open('n1');
    const app = await connectAsApp(replab, 'n1');
    await app.query(`begin; ${beginPgWalk}`);
    const table = {
      id: 't',
      holdsKeys: false,
      columns: ['v'],
      types: ['integer'],
      key: [],
      encoding: 'UTF8',
    };
    const walk = (third: string) =>
      readTableRows(
        createPgScan(app, {
          ...table,
          from: `(select case when n = 3 then ${third} else n end as v from generate_series(1, 4) n) t`,
        }),
      ).catch(explainRefusal);
    expect(await walk('1 / (n - 3)')).toBe('division by zero');
    expect(Array.from<unknown>(await walk('0'))).toEqual([[1], [2], [0], [4]]);
    await expect(
      walk('pg_terminate_backend(pg_backend_pid())::int + length(pg_sleep(60)::text)'),
    ).rejects.toThrow(/terminating/);
  });
});
