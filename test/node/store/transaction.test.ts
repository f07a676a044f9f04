import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { newTurn } from '../../../src/replication/store/store-medium.ts';
import { soundDisk } from '../../../src/node/store/disk.ts';
import { kvSchema } from '../../../src/node/store/kv-rows.ts';
import { transactionOf } from '../../../src/node/store/transaction.ts';

test('a transaction that SQLite took back by itself is not committed as if it were there', () => {
  const sql = new DatabaseSync(':memory:');
  sql.exec(kvSchema);
  const turn = newTurn();
  const transaction = transactionOf(sql, turn, soundDisk);
  turn.open = true;
  transaction.write();
  sql.exec("insert into kv values ('a', '1')");
  // ON CONFLICT ROLLBACK, RAISE(ROLLBACK) and some I/O errors have this effect.
  expect(() => sql.exec("insert or rollback into kv values ('a', '2')")).toThrow('UNIQUE');
  expect(() => transaction.commit(() => sql.exec("insert into kv values ('b', '1')"))).toThrow('rolled back');
  expect(sql.prepare('select * from kv').all()).toEqual([]);
});
