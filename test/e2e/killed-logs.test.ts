import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { openReplabConnection } from '../../src/engines/replab/connection.ts';
import { isDone } from '../../src/cluster/client/node-connection.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { until } from '../support/until.ts';
import { cluster } from './replab.ts';

/** Each transaction changes several pages and two tables, so a half-applied one shows in the total. */
const insertOrder = `insert into orders values (?, randomblob(3000));
  update total set orders = orders + 1`;

test('a wal log keeps every acknowledged transaction through repeated SIGKILL', async () => {
  const { ok, json, password } = await cluster('--log', 'wal', '--sync', '1', '--log-keep', '500KB');
  await ok(
    'sql',
    'create table orders (id text primary key, payload); create table total as select 0 as orders',
  );
  const acknowledged: string[] = [];
  const writing = new AbortController();
  const { nodes } = await json<Snapshot>('status');
  let leader = 0;
  let sent = 0;
  const insert = async (): Promise<boolean> => {
    const id = `order-${(sent += 1)}`;
    // A kill ends a connection for good.
    const connection = openReplabConnection(nodes[leader]!.address.client!, password());
    const isStored = isDone(
      await connection.ask({ kind: 'sql', sql: insertOrder, params: [id] }, {}, 10_000),
    );
    connection.close();
    if (isStored) acknowledged.push(id);
    return isStored;
  };
  // While the leader is down, `until` keeps the clients from spinning. It would hide an exception.
  const thrown: unknown[] = [];
  const tryInsert = () => insert().catch((error: unknown) => void thrown.push(error));
  const write = async (): Promise<void> => {
    while (!writing.signal.aborted) await until('a write', () => writing.signal.aborted || tryInsert());
  };
  const awaitWrites = async (): Promise<void> => {
    const wanted = acknowledged.length + 20;
    await until('more writes are acknowledged', () => acknowledged.length >= wanted);
  };
  const clients = [write(), write()];
  try {
    for (const victim of ['n1', 'n2', 'n1', 'n3', 'n1', 'n2', 'n1', 'n3']) {
      await awaitWrites();
      await ok('kill', victim);
      await ok('start', victim);
    }
    // A node that has only written received pages now leads, and the old leader must give up its last ones.
    await awaitWrites();
    await ok('kill', 'n1');
    await ok('failover');
    leader = (await json<Snapshot>('status')).nodes.findIndex(({ role }) => role === 'leader');
    await ok('start', 'n1');
    await awaitWrites();
  } finally {
    writing.abort();
    await Promise.all(clients);
  }
  expect(thrown).toEqual([]);
  await ok('wait', 'converged');
  for (const { id } of nodes) {
    const select = (sql: string) => json<{ value: unknown }>('sql', sql, '--read', id);
    const { value: ids } = await select('select group_concat(id) from orders');
    const held = new Set(String(ids).split(','));
    expect(acknowledged.filter((one) => !held.has(one))).toEqual([]);
    expect((await select('select orders from total')).value).toBe(held.size);
    expect((await select('pragma quick_check')).value).toBe('ok');
  }
  const checkpoints = await json<{ nodes: readonly { file: string }[] }>('checkpoint');
  const [first, ...others] = checkpoints.nodes.map(({ file }) => readFileSync(file));
  expect(others.map((other) => other.equals(first!))).toEqual([true, true]);
});
