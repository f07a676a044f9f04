import { expect, test } from 'vitest';
import { findRefusal } from '../../../src/engines/mysql-family/write-refusal.ts';

test.for([
  ['Waiting for global read lock', 'INSERT INTO t VALUES (1)', 'global lock'],
  ['Waiting for backup lock', '/* app */ update t set v = 1', 'global lock'],
  ['Waiting for backup lock', '-- name: AddOrder\nINSERT INTO t VALUES (1)', 'global lock'],
  ['Waiting for global read lock', '/* a comment that SHOW PROCESSLIST has cut o', 'global lock'],
  ['Waiting for backup lock', '-- migration 7\n/* app */ ALTER TABLE t ADD v int', undefined],
  ['Waiting for commit lock', 'COMMIT', 'global lock'],
  ['Waiting for backup lock', 'CREATE TABLE u (id int REFERENCES t ON DELETE CASCADE)', undefined],
  ['Waiting for table metadata lock', 'INSERT INTO t VALUES (1)', undefined],
  [null, null, undefined],
])('a session that has just begun %s for %s: %s', ([state, statement, why]) => {
  const session = [9, 'app', 'localhost', 'shop', 'Query', 0, state, statement];
  expect(findRefusal(false, [session])?.why).toBe(why);
});
