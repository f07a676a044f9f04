import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, test } from 'vitest';
import { onlyReads } from '../../../../src/replication/sql/statements.ts';
import type { SqlDraft } from '../../../../src/replication/sql/tables.ts';
import { turn } from '../kit.ts';
import { createPair, SqlNode } from './sql-node.ts';

const users = 'create table users (id integer primary key autoincrement, name text unique)';

describe.each(['logical', 'statement', 'wal', 'trigger'])('under a %s log', (log) => {
  test('a rowid beyond 2^53 reaches a follower and a copy, and later writes still work', () => {
    const [leader, follower] = createPair({ log });
    const copy = new SqlNode('n3', { log });
    leader.run(users);
    leader.run("insert into users values (9007199254740993, 'a')");
    leader.run("update users set name = 'b'");
    expect(follower.follow(leader)).toBeNull();
    copy.copy(leader);
    for (const node of [leader, follower, copy]) {
      expect(node.select('select * from users')).toEqual([[{ integer: '9007199254740993' }, 'b']]);
      expect(node.audit()).toBeNull();
    }
  });

  test('a refused request leaves nothing, and the other writes of its turn stay', () => {
    const node = new SqlNode('n1', { log });
    node.run(users);
    const notAllowed = [
      "insert or rollback into users values (1, 'a')",
      'create table t (a unique on conflict rollback)',
      "create trigger g after insert on users begin select raise(rollback, 'no'); end",
      ...['commit', 'savepoint s', 'release request', 'vacuum', 'analyze', "attach ':memory:' as other"],
      ...['pragma writable_schema = 1', 'create temp table t (a)', 'create table temp.t (a)'],
      'create trigger temp.g after insert on users begin select 1; end',
      'create virtual table t using fts5(a)',
      'with recursive n(i) as (select 1 union all select i from n) select count(*) from n',
      ...['delete from replab_log', "create table 'REPLAB_x' (a)", 'select "replab_new"(0)'],
      ...[
        "insert into kv values ('a', 'b')",
        'drop table KV',
        'alter table kv add x',
        'create index i on kv (value)',
      ],
      ...[
        'delete from sqlite_sequence',
        'create table json_each (a)',
        'select :name',
        `create table t (${Array.from({ length: 999 }, (_, i) => `c${i}`).join()})`,
      ],
      "create trigger g update on users begin update users set name = 'x'; end",
      ...(log === 'wal'
        ? []
        : ["select * from 'replab_log'", "insert into users values (9, cast(x'ff' as text))"]),
    ];
    const errors = {
      "insert into users values (1, 'again')": 'UNIQUE constraint failed: users.id',
      'create table g (a, b as (date(a)) stored)':
        'non-deterministic functions prohibited in generated columns',
      'selec 1': 'near "selec": syntax error',
      'select ?': 'the number of ? is 1, but the number of values is 0',
      'select length(zeroblob(100000000))': 'string or blob too big',
    };
    turn(node.store, () => {
      node.execute("insert into users values (1, 'kept')");
      const refuse = (sql: string) => node.execute(`insert into users (name) values ('lost'); ${sql}`);
      for (const sql of notAllowed) expect(refuse(sql), sql).toMatchObject({ code: 'sql-not-allowed' });
      for (const [sql, detail] of Object.entries(errors))
        expect(refuse(sql)).toEqual({
          ok: false,
          code: 'sql-error',
          detail: sql === 'select ?' ? detail : `${detail} (statement 2)`,
        });
    });
    expect(node.select('select * from users')).toEqual([[1, 'kept']]);
    expect(node.select('explain delete from users')).not.toEqual([]);
    expect(() => node.select('delete from users')).toThrow('may only read');
    expect([node.entries.length, node.audit()]).toEqual([2, null]);
  });

  test('a request has a result for each statement, and a trigger can update its own row', () => {
    const node = new SqlNode('n1', { log });
    const { statements } = node.run({
      kind: 'sql',
      sql: `begin; create table t (a, edits default 0);
        create trigger g after update on t begin update t set edits = case when true then edits + 1 end; end; -- ;
        select last_insert_rowid(); insert into t (a) values (?); update t set a = ? returning a;
        select typeof(a), edits, now(), changes() from t; commit`,
      params: [1, { real: '2' }],
    });
    expect(statements.map(({ rows, changed }) => [rows, changed]).slice(2)).toEqual([
      [[[0]], 0],
      [[], 1],
      [[[{ real: '2' }]], 1],
      [[['real', 1, '2030-01-01 00:00:00', 1]], 0],
    ]);
  });
});

test.each(['logical', 'wal', 'trigger'])(
  'a transaction that no entry of a %s log can hold is refused',
  (log) => {
    const node = new SqlNode('n1', { log });
    node.run('create table t (a); insert into t values (1)');
    const sql = "insert into t select zeroblob(7000000) from json_each('[1,2,3,4]')";
    expect(node.try(sql)).toMatchObject({ code: 'too-large' });
    expect([node.select('select * from t'), node.audit()]).toEqual([[[1]], null]);
  },
);

test.each(['logical', 'trigger'])('-0.0 arrives as the first node has stored it, under a %s log', (log) => {
  const [first, second] = createPair({ log });
  first.run('create table t (a, b real, c numeric, d integer, e blob)');
  first.run('insert into t values (-0.0, -0.0, -0.0, -0.0, -0.0), (1, 1, 1, 1, 1)');
  first.run('update t set a = -0.0, b = -0.0, c = -0.0 where d = 1');
  first.run('update t set d = 2');
  expect(second.follow(first)).toBeNull();
  expect(second.select('select * from t')).toEqual(first.select('select * from t'));
  expect(second.select('select atan2(a, -1) < 0 from t')).toEqual([[1], [1]]);
  expect([first.audit(), second.audit()]).toEqual([null, null]);
});

test('a result that is too long says so', () => {
  const list = `json_each('${JSON.stringify(Array.from({ length: 101 }, () => 0))}')`;
  const [result] = new SqlNode('n1', {}).run(`select 1 from ${list}, ${list}`).statements;
  expect([result!.rows.length, result!.more]).toEqual([10_000, true]);
});

test.each([
  ['select 1; /* delete */ values (2)', true],
  ["with a as (select 'update') select * from a", true],
  ['with a as (select 1) insert into t select * from a', false],
  ['select 1; drop table t', false],
  ['begin transaction; select 1; commit', true],
  ['begin; select 1', false],
])('%s only reads: %s', (sql, reads) => {
  expect(onlyReads(sql)).toBe(reads);
});

describe('a statement log', () => {
  test.each([
    ['insert into t values (random())', 'random()'],
    ["insert into t values (unixepoch('subsec'))", 'unixepoch()'],
    ['insert into stamped default values', 'current_timestamp'],
    ['insert into watched values (1)', 'rand()'],
  ])('%s diverges with a warning, unless the values are replaced', (sql, name) => {
    const runWith = (replace: string) => {
      const [first, second] = createPair({ log: 'statement', 'replace-values': replace });
      second.wall += 1000;
      first.run(`create table t (a); create table stamped (a default current_timestamp); create table watched (a);
        create trigger g after insert on watched begin insert into t values (rand()); end`);
      const { warnings } = first.run(sql);
      second.follow(first);
      return [warnings, first.store.state.digest().value === second.store.state.digest().value];
    };
    expect(runWith('off')).toEqual([[expect.stringContaining(name)], false]);
    expect(runWith('on')).toEqual([[], true]);
  });

  test('a node halts at a statement that fails on it, and can skip that entry', () => {
    const [first, second] = createPair({ log: 'statement' });
    first.run("create table t (a unique); insert into t values ('n2')");
    first.run("insert into t values ('half'); insert into t values (node_name())");
    first.run("insert into t values ('later')");
    expect(second.follow(first)).toBe('UNIQUE constraint failed: t.a (statement 2)');
    turn(second.store, () => second.store.state.skip(second.entries[1]!));
    expect([second.follow(first), second.audit()]).toEqual([null, null]);
    expect(second.select('select a from t order by rowid')).toEqual([['n2'], ['later']]);
  });
});

describe('transactions that overlap', () => {
  function overlap(node: SqlNode, held: string, other: string) {
    let draft: SqlDraft | undefined;
    turn(node.store, () => ({ draft } = node.store.state.draft({ sql: held }) as { draft: SqlDraft }));
    node.run(other);
    return node.try({ kind: 'sql', sql: held, draft: draft! });
  }

  test.each([
    [{ log: 'statement' }, ['bob', 'alice']],
    [{ log: 'statement', 'replace-values': 'on' }, ['alice', 'bob']],
    [{ log: 'logical' }, ['alice', 'bob']],
  ])('take their ids when they run; with %o another node has the order %o', (options, names) => {
    const [first, second] = createPair({ ...options, 'log-order': 'commit' });
    first.run(users);
    overlap(first, "insert into users (name) values ('alice')", "insert into users (name) values ('bob')");
    second.follow(first);
    const select = 'select name from users order by id';
    expect([first.select(select).flat(), second.select(select).flat()]).toEqual([['alice', 'bob'], names]);
    expect([first.audit(), second.audit()]).toEqual([null, null]);
  });

  test('a transaction is refused if another one takes its rowid, or changes the schema', () => {
    const node = new SqlNode('n1', { 'log-order': 'commit' });
    node.run('create table t (a)');
    expect(overlap(node, 'insert into t values (1)', 'insert into t values (3)')).toMatchObject({
      detail: expect.stringContaining('t.rowid'),
    });
    const refused = overlap(
      node,
      'insert into t values (-1)',
      'alter table t add constraint c check (a > 0)',
    );
    expect(refused).toMatchObject({ detail: expect.stringContaining('the schema has changed') });
    expect(node.select('select rowid, a from t')).toEqual([[1, 3]]);
  });

  test('of equal rows, a transaction changes the one that it chose', () => {
    const node = new SqlNode('n1', { 'log-order': 'commit' });
    node.run("create table t (v); insert into t values ('x'), ('x'), ('x')");
    const book = (name: string, rowid: number): string => `update t set v = '${name}' where rowid = ${rowid}`;
    overlap(node, `${book('ann', 3)}; insert into t (rowid, v) values (77, 'w')`, 'select 1');
    expect(overlap(node, book('alice', 1), book('bob', 1))).toMatchObject({ ok: false });
    expect(node.select('select rowid || v from t').flat()).toEqual(['1bob', '2x', '3ann', '77w']);
  });

  test('the second one to commit a change of a row is refused', () => {
    const node = new SqlNode('n1', { 'log-order': 'commit' });
    node.run('create table t (id primary key, n); insert into t values (1, 0)');
    const refused = overlap(node, 'update t set n = n + 1', 'update t set n = n + 10');
    expect(refused).toMatchObject({ ok: false, detail: expect.stringContaining('conflicting write') });
    expect(node.select('select n from t')).toEqual([[10]]);
  });
});

test('a logical log has all old values; a trigger log has only the key, if there is one', () => {
  const oldRows = (log: string) => {
    const node = new SqlNode('n1', { log });
    node.run(
      'create table k (id primary key, v); create table n (id, v); insert into k values (1, 2); insert into n values (1, 2)',
    );
    node.run('delete from k; delete from n');
    const { body } = node.entries.at(-1)!;
    return 'changes' in body ? body.changes.map(({ old }) => old) : null;
  };
  expect(oldRows('logical')).toEqual([
    { id: 1, v: 2 },
    { id: 1, v: 2 },
  ]);
  expect(oldRows('trigger')).toEqual([{ id: 1 }, { id: 1, v: 2 }]);
});

test('data that are not published are in no entry and in no snapshot', () => {
  const options = { log: 'trigger', publish: 'users.id,users.name,users.mail,secret' };
  const [first, second] = createPair(options);
  const { warnings } = first.run(
    'create table users (id primary key, name, secret); create table secrets (a)',
  );
  first.run("insert into users values (1, 'a', 'secret'); insert into secrets values ('secret')");
  first.run("update users set secret = 'secret 2'");
  const third = new SqlNode('n3', options);
  third.copy(first);
  second.follow(first);
  expect(warnings).toEqual([expect.stringContaining('secret, but'), expect.stringContaining('users.mail')]);
  expect(JSON.stringify(first.entries)).not.toContain('secret');
  expect(first.entries.at(-1)!.body).toEqual({ kind: 'changes', changes: [] });
  for (const node of [second, third]) {
    expect(node.select('select * from users')).toEqual([[1, 'a']]);
    expect(() => node.select('select * from secrets')).toThrow(/no such table.*--publish/);
  }
});

test('the first rows of a new table have their rowids, as later changes do', () => {
  const node = new SqlNode('n1', {});
  node.run('create table t as select 5 as a');
  expect(node.entries[0]!.body).toMatchObject({ steps: [expect.any(String), { rowids: [null, 1] }] });
});

test('views of one name differ in the digest if their definitions do', () => {
  const digests = [1, 2].map((value) => {
    const node = new SqlNode('n1', {});
    node.run(`create view v as select ${value}`);
    return node.store.state.digest().value;
  });
  expect(digests[0]).not.toBe(digests[1]);
});

test('a published key that is not the rowid does not become one', () => {
  const [first, second] = createPair({ log: 'trigger', publish: 't' });
  first.run("create table t (id integer primary key desc); insert into t values (null), ('a')");
  expect([second.follow(first), second.dump()]).toEqual([null, first.dump()]);
});

test('the audit finds a row that another program has changed', () => {
  const node = new SqlNode('n1', {});
  node.run('create table t (a); insert into t values (1)');
  const other = new DatabaseSync(join(node.dir, 'data.db'));
  other.exec('update t set a = 1.0');
  other.close();
  expect(node.audit()).toContain('a table');
});
