import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import type { HostStore } from '../../../src/replication/store/store.ts';
import { fillSender, receiveSnapshot } from './cases-snapshot.ts';
import { at, contents, memorySubject, turn } from './kit.ts';
import { sqliteSubject } from './sqlite-subject.ts';

function listTables(dir: string): readonly unknown[] {
  const sql = new DatabaseSync(join(dir, 'data.db'), { readOnly: true });
  const tables = sql.prepare('select type, tbl_name from sqlite_schema order by 1, 2').all();
  sql.close();
  return tables;
}

function purgeAll(store: HostStore): void {
  store.begin();
  while (store.snapshots.hasLeftovers()) store.snapshots.purgeLeftovers();
  store.commit();
}

test('purges remove old tables and interrupted copies, but not the running copy; the audit finds nothing', () => {
  const { store, dir, restart, sqlite } = sqliteSubject();
  const tables = listTables(dir);
  const sender = fillSender(memorySubject().store);
  receiveSnapshot(store, sender.snapshots.take(at(190))!);
  restart();
  for (const base of [at(100), at(190)]) {
    const { install } = receiveSnapshot(store, sender.snapshots.take(base)!);
    purgeAll(store);
    turn(store, install);
  }
  expect(listTables(dir)).not.toEqual(tables);
  purgeAll(store);
  expect(listTables(dir)).toEqual(tables);
  expect(contents(store)).toEqual(contents(sender));
  const audit = sqlite().audit();
  let step = audit.next();
  while (step.done !== true) step = audit.next();
  expect(step.value).toBeNull();
});
