// @module-tag full
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { reservePorts } from '../../src/cluster/servers/process/reserve-ports.ts';
import { openResp } from '../../src/cluster/servers/drivers/resp-connection.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { longLimitMs } from '../support/limits.ts';
import { root } from '../support/root.ts';
import { tempDir, until } from '../support/until.ts';
import { cluster, reusedCluster, shell, type Shell } from './replab.ts';

const reused = reusedCluster();

/** Runs each text as one transaction at n1. */
async function write({ json, password }: Shell, ...transactions: readonly string[]): Promise<void> {
  const connection = openResp((await json<Snapshot>('status')).nodes[0]!.address.direct!, password());
  for (const sql of transactions)
    expect(await connection.ask(['RL.SQL', sql], longLimitMs)).toMatchObject({ value: { kind: 'array' } });
  connection.close();
}

async function contents(
  { json }: Shell,
  target: string,
  ...only: string[]
): Promise<Record<string, unknown>> {
  type Shown = { documents: { collection: string; id: string; document: unknown }[] };
  const { documents } = await json<Shown>('sink', target, 'show', ...only);
  return Object.fromEntries(
    documents.map(({ collection, id, document }) => [`${collection}/${id}`, document]),
  );
}

test('a snapshot fills a new store, and brings one up to date that the log has left behind', async () => {
  const own = await cluster(
    ...'--nodes 1 --log trigger --publish users.id,users.name,tags,old --log-keep 64kB'.split(' '),
  );
  await write(
    own,
    "create table users (id integer primary key, name, secret); insert into users values (1, 'Ann', 7), (2, 'Bob', 8)",
    "create table tags (tag); insert into tags values ('a'), ('a'); create table old (v); insert into old values (1)",
  );
  await own.ok('put', 'gone', '1');
  expect(await own.json('sink', 'json:behind')).toMatchObject({ snapshot: null, documents: 6 });
  await own.ok('del', 'gone');
  await write(own, 'delete from users where id = 2; drop table old');
  for (const value of ['a'.repeat(70_000), 'b'.repeat(70_000), 'last']) await own.ok('put', 'x', value);
  await until('the log is trimmed', async () => (await own.say(['log', '--cdc', '--after', '6'])).exit === 8);
  for (const store of ['json:behind', 'json:new'])
    expect(await own.json('sink', store)).toMatchObject({
      snapshot: { text: '1@n1/10' },
      applied: 4,
      documents: 4,
    });
  await write(own, 'delete from tags');
  for (const store of ['json:behind', 'json:new']) {
    expect(await own.json('sink', store)).toMatchObject({ snapshot: null, conflicts: 0 });
    expect(await contents(own, store)).toEqual({
      'kv/x': { key: 'x', value: 'last' },
      'users/1': { id: 1, name: 'Ann' },
    });
  }

  const newer = { exit: 8, stderr: expect.stringContaining('written by a newer replab') };
  const readAfter = (cursor: string) => own.say(['log', '--cdc', '--after', cursor]);
  expect((await readAfter('v1.1@n1/10')).stdout).toMatch(/"cursor":"1@n1\/11-\w{12}","cursorFormat":1/);
  expect(await readAfter('v2.anything')).toMatchObject(newer);
  await own.ok('sink', 'json:new', 'edit', 'replab_sink/progress', 'schema=replab.sink-progress/2');
  await own.ok('del', 'x');
  expect(await own.say(['sink', 'json:new'])).toMatchObject(newer);
  expect(await contents(own, 'json:new')).toHaveProperty(['kv/x']);
});

test.for(['trigger', 'logical'])('the documents follow the rows and tables of a %s log', async (log) => {
  const own = await cluster('--nodes', '1', '--log', log);
  await own.ok('put', 'x', '1');
  await own.ok('put', 'gone', '1');
  await write(
    own,
    "create table users (id integer primary key, name text); insert into users values (1, 'Ann'), (2, 'Bob')",
    "create table tags (tag); insert into tags values ('a'), ('a'), ('a'), ('b')",
    "create table t (a primary key, b); insert into t values (1, 1), ('1', 2)",
  );
  expect(await own.json('sink', 'json:s')).toMatchObject({ applied: 10, documents: 10, conflicts: 0 });
  await own.ok('del', 'gone');
  await write(
    own,
    'update users set id = 3 where id = 1',
    "delete from tags where rowid = 1; update tags set tag = 'c' where tag = 'b'",
    'drop table t; create table t (a, b, primary key (b, a)); insert into t values (7, 8), (7, 9)',
    'delete from t where b = 9',
    "alter table users add column age integer default '30'",
    'alter table users rename column name to called',
    'alter table users rename to people',
    'delete from people where id = 2',
  );
  await own.ok('sink', 'json:s');
  expect(await own.json('sink', 'json:s')).toMatchObject({ applied: 0, conflicts: 0 });
  const all = await contents(own, 'json:s');
  expect(Object.fromEntries(Object.entries(all).filter(([name]) => !name.startsWith('tags/')))).toEqual({
    'kv/x': { key: 'x', value: '1' },
    'people/3': { id: 3, called: 'Ann', age: 30 },
    't/8,7': { a: 7, b: 8 },
  });
  const tags = Object.values(await contents(own, 'json:s', 'tags')).map((tag) => JSON.stringify(tag));
  expect(tags.toSorted()).toEqual(['{"tag":"a"}', '{"tag":"a"}', '{"tag":"c"}']);
  // A store that gets the whole log at once ends the same, although the keys of the tables have changed since.
  await own.ok('sink', 'json:late');
  expect(await contents(own, 'json:late')).toEqual(all);
  await own.ok('down');
  expect(existsSync(join(own.env['XDG_STATE_HOME']!, 'replab/c1'))).toBe(false);
});

test('a rule maps a published subset and resolves conflicts; without one the row wins', async () => {
  const own = await cluster(
    '--nodes',
    '1',
    '--log',
    'trigger',
    '--publish',
    'users.id,users.name,users.city,orders',
  );
  const rule = ['--rule', join(root, 'labs/handlers/customers.mjs')];
  await write(
    own,
    'create table users (id integer primary key, name, password); create table orders (id integer primary key)',
    "insert into users values (1, 'Ann', 'secret'), (2, 'Bob', 'secret'); insert into orders values (1)",
  );
  expect((await own.json('sink', 'json:plain'))['collections']).toEqual([
    { name: 'orders', documents: 1, fields: ['id'] },
    { name: 'users', documents: 2, fields: ['id', 'name'] },
  ]);
  await own.ok('sink', 'json:desk', ...rule);
  await own.ok('sink', 'json:plain', 'edit', 'users/1', 'note=calls');
  await own.ok('sink', 'json:desk', 'edit', 'customers/1', 'note=calls');
  // The note has to survive the second change too, and a table that is sent again.
  await write(
    own,
    "update users set name = 'Anna' where id = 1",
    "update users set name = 'Anne' where id = 1; delete from users where id = 2",
    'alter table users add column city',
  );
  const broken = join(tempDir(), 'customers.mjs');
  writeFileSync(broken, 'export function resolve() { throw new Error("no idea"); }');
  const failed = await own.say(['sink', 'json:desk', '--rule', broken]);
  expect(failed).toMatchObject({ exit: 3, stderr: expect.stringContaining('customers/1: Error: no idea') });
  for (const words of [['json:desk'], ['json:plain', ...rule]])
    expect(await own.say(['sink', ...words])).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('with the rule customers.mjs'),
    });
  expect(await own.json('sink', 'json:plain')).toMatchObject({ conflicts: 1 });
  expect(await contents(own, 'json:plain', 'users')).toEqual({
    'users/1': { id: 1, name: 'Anne', city: null },
  });
  expect(await own.json('sink', 'json:desk', ...rule)).toMatchObject({ conflicts: 2 });
  expect(await contents(own, 'json:desk')).toEqual({
    'customers/1': { number: 1, fullName: 'Anne', note: 'calls' },
  });
});

test('a store holds nothing that its rule leaves out, and its documents outlast ALTER TABLE', async () => {
  const own = await cluster('--nodes', '1', '--log', 'trigger');
  const dir = tempDir();
  const sink = () => own.ok('sink', dir, '--rule', join(root, 'labs/handlers/customers.mjs'));
  await write(
    own,
    "create table users (id, name, password); insert into users values (1, 'Ann', 'secret'), (2, 'Bob', 'secret')",
    "create table cards (number primary key); insert into cards values ('secret')",
  );
  await sink();
  const files = readdirSync(dir, { recursive: true, withFileTypes: true }).filter((file) => file.isFile());
  const texts = files.map(({ parentPath, name }) => name + readFileSync(join(parentPath, name), 'utf8'));
  expect(texts.join()).toContain('Ann');
  expect(texts.join()).not.toContain('secret');
  await write(own, 'alter table users drop column password', 'delete from users where id = 1');
  await sink();
  expect(await contents(own, dir)).toEqual({ 'customers/@2': { number: 2, fullName: 'Bob' } });
});

test(
  'sinks that are killed, or run at the same time, apply each change once',
  { tags: 'commit' },
  async () => {
    const own = await cluster('--nodes', '1', '--log', 'trigger', '--publish', 'visits');
    const dir = join(tempDir(), 'store');
    // Under --publish, a row without a key would be there twice if its transaction were applied twice.
    await write(
      own,
      'create table visits (n)',
      ...Array.from({ length: 150 }, (_, n) => `insert into visits values (${n})`),
    );
    for (let round = 0; round < 2; round += 1) {
      const sinks = [own.start(['sink', dir, '--follow']), own.start(['sink', dir, '--follow'])];
      await write(own, 'insert into visits values (-1)');
      await until('a sink to work', () => sinks.some(({ seen }) => seen.stdout.includes('1 change applied')));
      for (const { child } of sinks) child.kill('SIGKILL');
      await Promise.all(sinks.map(({ ended }) => ended));
    }
    await write(own, 'insert into visits values (-1)');
    const ends = await Promise.all([own.run(['sink', dir]), own.run(['sink', dir])]);
    expect(ends).toMatchObject([{ exit: 0 }, { exit: 0 }]);
    expect(readdirSync(join(dir, 'visits'))).toHaveLength(153);

    await own.ok('reset');
    expect((await own.say(['sink', dir, '--json'])).document).toMatchObject({
      error: { code: 'sink-foreign' },
    });
  },
);

test('a server that is not there is explained, without the password', async () => {
  const [port] = await reservePorts(1);
  for (const start of ['redis://:secret', 'rediss://secret', 'postgres://u:secret']) {
    const { exit, stderr } = await shell().say(['sink', `${start}@127.0.0.1:${port}`, 'show']);
    expect({ exit, stderr }).toMatchObject({ exit: 8, stderr: expect.stringContaining('ECONNREFUSED') });
    expect(stderr).not.toContain('secret');
  }
});

test('a password that is not encoded is explained', async () => {
  const { say } = shell();
  for (const target of ['postgres://u:50%x@h/db', 'postgres://h/db?password=50%x', 'redis://u:50%x@h/0']) {
    const { exit, stderr } = await say(['sink', target, 'show']);
    expect({ exit, stderr }).toMatchObject({ exit: 3, stderr: expect.stringContaining('%25') });
    expect(stderr).not.toContain('50%x');
  }
});

test('only a store that checks the token refuses the old leader of a split brain', async () => {
  const own = await cluster('--nodes', '2', '--fencing', 'off');
  await own.ok('put', 'seat', 'free');
  await own.ok('wait', 'caught-up');
  await own.ok('isolate', 'n1');
  await own.ok('promote', 'n2', '--force');
  await own.ok('put', 'seat', 'Alice', '--at', 'n1');
  await own.ok('put', 'seat', 'Bob', '--at', 'n2');
  const seat = async (target: string): Promise<unknown> =>
    (await own.json('sink', target, 'show', 'kv/seat'))['document'];

  await own.ok('sink', 'json:careful', '--from', 'n2');
  expect(await own.say(['sink', 'json:careful', '--from', 'n1', '--json'])).toMatchObject({
    exit: 8,
    document: { applied: 0, refused: 1, fencedBy: { node: 'n2' } },
  });
  expect(await own.run(['sink', 'json:careful', '--from', 'n1', '--follow'])).toMatchObject({ exit: 8 });
  expect(await seat('json:careful')).toMatchObject({ value: 'Bob' });

  await own.ok('sink', 'json:careless', '--from', 'n2');
  expect(await own.json('sink', 'json:careless', '--from', 'n1', '--fencing', 'ignore')).toMatchObject({
    applied: 1,
  });
  expect(await seat('json:careless')).toMatchObject({ value: 'Alice' });
  expect(await own.json('sink', 'json:careless', '--from', 'n2')).toMatchObject({
    applied: 0,
    abandoned: [{ node: 'n1' }],
  });
});

test('unusual names and defaults do not stop a sink, and a mistyped store is not created', async () => {
  const own = await reused('--nodes', '1');
  const names = ['pragma_table_info', 'я'.repeat(41), ''];
  await write(
    own,
    ...names.flatMap((name) => [
      `create table "${name}" (id integer primary key); insert into "${name}" values (1)`,
      `alter table "${name}" add column city text default "New York"`,
    ]),
    'create table t (id integer primary key); insert into t values (1)',
    `alter table t add a "my-int" default '-1'; alter table t add b default -1.5; alter table t add c default x'00'`,
  );
  await own.ok('sink', 'json:names');
  expect(await contents(own, 'json:names')).toEqual({
    ...Object.fromEntries(names.map((name) => [`${name}/1`, { id: 1, city: 'New York' }])),
    't/1': { id: 1, a: -1, b: -1.5, c: { blob: 'AA==' } },
  });
  expect(await own.say(['sink', 'show'])).toMatchObject({ exit: 3 });
  expect(await own.say(['sink', 'json:typo', 'show'])).toMatchObject({
    exit: 4,
    stderr: expect.stringContaining('There is no store json:typo.'),
  });
});

test('an added column of the type ANY converts its default only if the table is not strict', async () => {
  const own = await reused('--nodes', '1');
  for (const [name, kind] of [
    ['exact', 'strict'],
    ['loose', ''],
  ])
    await write(
      own,
      `create table ${name} (id integer primary key) ${kind}; insert into ${name} values (1)`,
      `alter table ${name} add column c any default '007'`,
    );
  await own.ok('sink', 'json:any');
  expect(await contents(own, 'json:any')).toEqual({
    'exact/1': { id: 1, c: '007' },
    'loose/1': { id: 1, c: 7 },
  });
});

test('a rule may give a document to another row, but not to two rows at once', async () => {
  const own = await reused('--nodes', '1');
  const rule = join(tempDir(), 'by-name.mjs');
  writeFileSync(rule, 'export const map = ({ row }) => ({ id: row.name });');
  const sink = () => own.run(['sink', 'json:owner', '--rule', rule]);
  await write(
    own,
    "create table t (id primary key, name); insert into t values (1, 'a'), ('b', 'b')",
    "update t set name = 'c' where id = 1; insert into t values (2, 'a')",
  );
  expect(await sink()).toMatchObject({ exit: 0 });
  await write(own, "insert into t values (3, 'a')", "insert into t values (4, 'b')");
  expect(await sink()).toMatchObject({ exit: 3, stderr: expect.stringContaining('t/2 and t/3') });
  // The document of the row b has the id that it would have without a rule.
  writeFileSync(rule, 'export const map = ({ row }) => (row.id === 3 ? null : { id: row.name });');
  expect(await sink()).toMatchObject({ exit: 3, stderr: expect.stringContaining('t/b and t/4') });
});

test('rows may swap their documents, and a table may be rebuilt', async () => {
  const own = await reused('--nodes', '1');
  const rule = join(tempDir(), 'by-seat.mjs');
  writeFileSync(rule, "export const map = ({ table, row }) => (table === 't' ? { id: row.seat } : null);");
  const create = 'create table t (id integer primary key, seat)';
  const rebuild = [
    'alter table t rename to old',
    create,
    'insert into t select * from old',
    'drop table old',
  ];
  await write(own, `${create}; insert into t values (1, 1), (2, 2)`, 'update t set seat = 3 - seat');
  await write(own, rebuild.join(';'), ...rebuild);
  expect(await own.json('sink', 'json:seats', '--rule', rule)).toMatchObject({ conflicts: 0 });
  expect(await contents(own, 'json:seats')).toEqual({ 't/1': { id: 2, seat: 1 }, 't/2': { id: 1, seat: 2 } });
});
