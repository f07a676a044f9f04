import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { findCostlyNames, mayRunLong } from '../../../../src/replication/sql/cost.ts';
import { SqlNode } from './sql-node.ts';
import { longLimitMs } from '../../../support/limits.ts';

const fill = `insert into t values ${Array.from({ length: 100 }, (_, i) => `(${i})`).join()}`;
const runaway = 'select count(*) from t a, t b, t c, t d, t e, t f';
const refused = { ok: false, code: 'sql-time-limit', detail: 'the limit is 100ms' };

describe('the cost of a request', () => {
  const names = findCostlyNames([
    { type: 'table', table: 't', create: 'create table t (a, b)' },
    { type: 'view', table: 'My"View', create: 'create view "My""View" as select 1' },
    ...Object.entries({
      watched: 'update t set a = 1',
      audited: 'insert into t values (new.a)',
      chained: 'insert into audited values (1)',
    }).map(([table, body]) => ({
      type: 'trigger',
      table,
      create: `create trigger x after update on ${table} begin ${body}; end`,
    })),
    { type: 'table', table: 'padded', create: 'create table padded (a check (zeroblob(a)))' },
  ]);

  it.each([
    runaway,
    `select 1 from json_each('[1]'), json_each('[1]')`,
    'select 1 from t natural join t',
    'select 1 from (values (1), (2)), (values (1), (2))',
    'select 1 from (select 1 where true), t',
    'select (select count(*) from t b where b.a < t.a) from t',
    'select group_concat(a) over (order by a) from t',
    'select count(*) from t where (a, b + 0.5) not in t',
    'update t set a = 1 from t other',
    'insert into t select * from t',
    'create table u as select * from t',
    'select * from "my""view"',
    'insert into WATCHED values (1)',
    'alter table watched rename to u; insert into u values (1)',
    'update chained set a = 1',
    'insert into padded values (1)',
    'create view v as select 1; select * from v',
    'select 1 from t where a like b',
    'select max("randomblob"(8000000)) from t',
    'update t set a = a + 1;'.repeat(9),
  ])('may be high for %s', (sql) => expect(mayRunLong({ sql }, names)).toBe(true));

  it('may be high for a scan with a long text or parameter', () => {
    const [sql, long] = ['select count(upper(iif(a, ?, 1))) from t', 'x'.repeat(5000)];
    const requests = [
      { sql, params: ['x'] },
      { sql, params: [long] },
      { sql: sql.replace('?', `'${long}'`) },
    ];
    expect(requests.map((one) => mayRunLong(one, names))).toEqual([false, true, true]);
  });

  it.each([
    fill,
    'update audited set a = 1',
    `insert into t values ('join, from');`.repeat(20),
    'select a, count(*) from watched where a in (1, 2) group by a, b',
    'update t set a = a + 1, b = now() where a = ?; delete from t',
    `create table u (a, b); create view v as ${runaway}`,
  ])('is low for request %#', (sql) => expect(mayRunLong({ sql }, names)).toBe(false));
});

describe('the time limit of SQL', () => {
  it.each(['logical', 'wal'])('ends a runaway trigger under a %s log, and changes nothing', (log) => {
    const node = new SqlNode('n1', { log }, 100);
    node.run(`create table t (a); ${fill}; create trigger slow after delete on t begin ${runaway}; end`);
    expect(node.try('insert into t values (100); delete from t where a = 1')).toEqual(refused);
    node.run('create table later (a)');
    expect(node.select('select count(*) from t')).toEqual([[100]]);
    expect(node.audit()).toBeNull();
  });

  it('ends a query of rows that its own turn has written, and keeps these', () => {
    const node = new SqlNode('n1', {}, 100);
    node.store.begin();
    node.execute(`create table t (a); ${fill}; create view slow as ${runaway}`);
    expect(node.store.state.query({ kind: 'query', sql: 'select * from slow' })).toEqual(refused);
    node.store.commit();
    expect(node.select('select count(*) from t')).toEqual([[100]]);
    expect(readdirSync(node.dir).join()).not.toContain('scratch');
  });

  it.each(['logical', 'statement', 'wal', 'trigger'])(
    'lets a join write once under a %s log, and does not apply to a follower',
    (log) => {
      const [leader, follower] = [new SqlNode('n1', { log }, longLimitMs), new SqlNode('n2', { log }, 0)];
      leader.run(`create table t (a); ${fill}; create table sums (n)`);
      leader.run('insert into sums select count(*) from t a, t b, t c');
      leader.store.begin();
      leader.execute({ kind: 'put', key: 'x', value: '1' });
      leader.execute('insert into sums select count(*) from t, kv');
      expect(leader.select('select n from sums, kv')).toEqual([[1e6], [100]]);
      leader.store.commit();
      expect(follower.follow(leader)).toBeNull();
      expect(follower.store.state.digest()).toEqual(leader.store.state.digest());
    },
  );
});
