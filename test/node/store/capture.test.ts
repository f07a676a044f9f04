import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { digestAfter } from '../../../src/replication/rows.ts';
import type { Head } from '../../../src/replication/store-medium.ts';
import { newTurn } from '../../../src/replication/store-medium.ts';
import { emptyHead } from '../../../src/verify/sim/memory-tables.ts';
import { captureOf } from '../../../src/node/store/capture.ts';
import { kvSchema } from '../../../src/node/store/kv-rows.ts';
import { soundDisk } from '../../../src/node/store/disk.ts';
import { transactionOf } from '../../../src/node/store/transaction.ts';

function setUp() {
  const sql = new DatabaseSync(':memory:');
  sql.exec(`pragma recursive_triggers = 1; ${kvSchema}`);
  const head: Head = emptyHead();
  return { sql, head, capture: captureOf(sql, () => head) };
}

const row = (key: string, value: string) => ({ key, value });

test('whatever SQL changes rows, each change is captured, in order, with old and new values', () => {
  const { sql, capture } = setUp();
  sql.exec("insert into kv values ('a', '1'), ('b', '2')");
  sql.exec("insert or replace into kv values ('a', '3')");
  sql.exec("update kv set value = value || '!'");
  sql.exec('delete from kv');
  expect(capture.take().map(({ old, new: now }) => [old, now])).toEqual([
    [null, row('a', '1')],
    [null, row('b', '2')],
    [row('a', '1'), null],
    [null, row('a', '3')],
    [row('b', '2'), row('b', '2!')],
    [row('a', '3'), row('a', '3!')],
    [row('b', '2!'), null],
    [row('a', '3!'), null],
  ]);
  expect(capture.take()).toEqual([]);
});

test('each value keeps its type, and has one form', () => {
  const sql = new DatabaseSync(':memory:');
  sql.exec('create table kv (key, value)');
  const head: Head = emptyHead();
  const capture = captureOf(sql, () => head);
  const forms = [
    ['1', 1],
    ['1.0', { real: '1' }],
    ["'1'", '1'],
    ["x'31'", { blob: 'MQ==' }],
    ['null', null],
    ['0', 0],
    ['-0.0', { real: '-0' }],
    ['0.1', 0.1],
    ['-9007199254740991', -9007199254740991],
    ['9007199254740993', { integer: '9007199254740993' }],
    ['-9223372036854775808', { integer: '-9223372036854775808' }],
    ['1e300', { real: '1e+300' }],
    ['9e999', { real: 'Infinity' }],
    ["x''", { blob: '' }],
  ] as const;
  const digests = forms.map(([literal, form]) => {
    sql.exec(`delete from kv; insert into kv values (1, ${literal})`);
    expect(capture.take().at(-1)!.new, literal).toEqual({ key: 1, value: form });
    return head.digest;
  });
  expect(new Set(digests).size).toBe(forms.length);
  sql.exec('delete from kv');
  expect(head.digest).toBe(0);
});

test('what a savepoint rolls back is cut back, from rows, digest and size alike', () => {
  const { sql, head, capture } = setUp();
  sql.exec("begin; insert into kv values ('a', '1')");
  const [digest, keys] = [head.digest, head.keys];
  const cutBack = capture.mark();
  sql.exec("savepoint s; insert into kv values ('b', '2'); delete from kv where key = 'a'; rollback to s");
  cutBack();
  sql.exec("release s; insert into kv values ('c', '3'); commit");
  expect([digest, keys]).not.toEqual([0, 0]);
  expect(capture.take().map(({ new: now }) => now)).toEqual([row('a', '1'), row('c', '3')]);
  expect(head.digest).toBe(digestAfter(digest, { table: 'kv', old: null, new: row('c', '3') }));
  expect(head.keys).toBe(2);
});

test('while it is paused nothing is captured, and a rollback also takes back the pause', () => {
  const { sql, head, capture } = setUp();
  const insert = sql.prepare('insert into kv values (?, ?)');
  capture.pause();
  insert.run('a', '1');
  expect([capture.take(), head.keys]).toEqual([[], 0]);
  capture.resume();
  insert.run('b', '1');
  sql.exec('begin');
  const cutBack = capture.mark();
  sql.exec('savepoint s');
  capture.pause();
  insert.run('c', '1');
  sql.exec('rollback to s; release s');
  cutBack();
  insert.run('d', '1');
  capture.pause();
  expect(capture.take().map(({ new: now }) => now)).toEqual([row('b', '1'), row('d', '1')]);
  sql.exec('rollback');
  capture.reset();
  insert.run('e', '1');
  expect(capture.take().map(({ new: now }) => now)).toEqual([row('e', '1')]);
});

test('the capture leaves the schema of the file alone', () => {
  const { sql } = setUp();
  expect(sql.prepare("select count(*) as n from main.sqlite_schema where type = 'trigger'").get()).toEqual({
    n: 0,
  });
});

test('a transaction that SQLite took back by itself is not committed as if it were there', () => {
  const { sql } = setUp();
  const turn = newTurn();
  const transaction = transactionOf(sql, turn, soundDisk);
  turn.open = true;
  transaction.write();
  sql.exec("insert into kv values ('a', '1')");
  // ON CONFLICT ROLLBACK, RAISE(ROLLBACK) and some I/O errors have this effect.
  expect(() => sql.exec("insert or rollback into kv values ('a', '2')")).toThrow('UNIQUE');
  expect(() => transaction.commit()).toThrow('rolled back');
});
