import { join } from 'node:path';
import { Redis } from 'ioredis';
import { describe, expect, test } from 'vitest';
import { readDataset } from '../../src/cluster/client/read-dataset.ts';
import type { Dataset } from '../../src/model/dataset.ts';
import { openCluster } from '../../src/modes/open-cluster.ts';
import { longLimitMs } from '../support/limits.ts';
import { atEnd } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { connectAsApp } from './engines/postgres-access.ts';
import { cluster, type Shell } from './replab.ts';

async function read({ env }: Shell): Promise<Dataset> {
  const open = await openCluster({ name: null, root: join(env['XDG_STATE_HOME']!, 'replab') });
  const paged = await readDataset(open, { withinMs: longLimitMs }).finally(() => open.close());
  const tables = paged.tables.map((table) => ({ ...table, rows: [...table.rows] }));
  const data = { ...paged, tables, keys: [...paged.keys] };
  expect(data.unread).toEqual([]);
  return data;
}

const [hasPostgres, hasRedis] = [await isEngineInstalled('postgres'), await isEngineInstalled('redis')];

describe('the data that a sweep compares', () => {
  test.for([
    ['--nodes 2 --shards 2', ''],
    ['--mode leaderless --nodes 2 --n 1 --w 1 --r 1', ''],
    ['--mode multi-leader --nodes 2 --lag 200ms', '--at n2'],
  ] as const)('have the keys of all nodes with %s', async ([flags, where]) => {
    const replab = await cluster(...flags.split(' '));
    const at = where.split(' ').filter(Boolean);
    for (const key of 'abcdef') await replab.ok('put', key, '1', ...at);
    await replab.ok('del', 'f', ...at);
    expect(new Set((await read(replab)).keys)).toEqual(
      new Set(Array.from('abcde', (name) => ({ name, fields: [['', '1']] }))),
    );
  });

  test('know the automatic ids of SQLite, and the columns that refer to them', async () => {
    const replab = await cluster('--nodes', '1');
    await replab.ok(
      'sql',
      `create table Users (Id integer primary key); insert into users values (null);
       create table posts (title text primary key, author references users, editor, foreign key (editor) references users (id))`,
    );
    const references = ['author', 'editor'].map((column) => ({ column, table: 'Users', target: 'Id' }));
    expect(Object.fromEntries((await read(replab)).tables.map((one) => [one.name, one]))).toMatchObject({
      Users: { serial: ['Id'], rows: [[1]] },
      posts: { serial: [], references },
    });
  });

  test.skipIf(!hasPostgres)(
    'have partitions, unlogged tables and other databases of PostgreSQL',
    async () => {
      const replab = await cluster('--engine', 'postgres', '--nodes', '1');
      const app = await connectAsApp(replab, 'n1');
      await app.query(`create schema "Q"; create temp table scratch (n int);
      create table "Q".jobs (name text, id serial, primary key (id, name)) partition by list (name);
      create table "Q".rest partition of "Q".jobs default; insert into "Q".jobs values ('mail');
      create unlogged table runs (id int generated always as identity, job int, queue text, foreign key (job, queue) references "Q".jobs)`);
      await app.query('create database other');
      await app.visit('other', (other) =>
        other.query(
          'create table t as select 7 as n; alter table t add primary key (n); create sequence free',
        ),
      );
      const references = [
        { column: 'job', table: 'Q.jobs', target: 'id' },
        { column: 'queue', table: 'Q.jobs', target: 'name' },
      ];
      expect((await read(replab)).tables).toMatchObject([
        { name: 'Q.jobs', key: ['id', 'name'], serial: ['id'], rows: [['mail', 1]] },
        { name: 'replab_kv' },
        { name: 'runs', key: [], serial: ['id'], references },
        { name: 'other.t', serial: ['n'], rows: [[7]] },
      ]);
    },
  );

  test.skipIf(!hasRedis)('have each type and database of Redis', async () => {
    const replab = await cluster('--engine', 'redis', '--nodes', '1');
    const app = new Redis(new URL((await replab.json<{ readonly url: string }>('url')).url).href);
    atEnd(() => app.disconnect());
    const script = `hset h f é; rpush l a a; sadd s a; xadd x * f v; xgroup create x g 0; xreadgroup group g c streams x >;
      zadd z 1.5 a; select 1; set k v ex 999`;
    for (const [name, ...words] of script.split(';').map((line) => line.trim().split(' ')))
      await app.call(name!, ...words);
    const a = ['', 'a'];
    expect((await read(replab)).keys).toEqual([
      { name: 'h', fields: [['f', 'é']] },
      { name: 'l', members: [[a], [a]] },
      { name: 's', members: [[a]] },
      { name: 'x', members: [[['f', 'v']]] },
      { name: 'x', fields: [['pending of g', '1']] },
      { name: 'z', members: [[a, ['score', '1.5']]] },
      { name: '(db 1) k', fields: [['', 'v']], expiresAtMs: expect.any(Number) as number },
    ]);
  });
});
