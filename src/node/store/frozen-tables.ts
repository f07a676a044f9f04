import { DatabaseSync } from 'node:sqlite';
import type { Pair } from '../../replication/read-answer.ts';
import type { FrozenTables } from '../../replication/store-medium.ts';
import { readWritesUpTo } from './dedupe-rows.ts';
import { readConfigUpTo, readEntriesAfter } from './log-rows.ts';

/**
 * Reads a data.db as of its last commit, through a connection of its own. In WAL mode its open transaction keeps that
 * state and blocks no writer.
 */
export function freezeTables(file: string, base: number): FrozenTables {
  const sql = new DatabaseSync(file, { readOnly: true, timeout: 1000 });
  try {
    sql.exec('begin');
    return {
      // The first read fixes the state that the transaction sees.
      config: readConfigUpTo(sql, base),
      pairs: readPairs(sql),
      writes: readWritesUpTo(sql, base),
      entries: readEntriesAfter(sql, base),
      release: () => sql.close(),
    };
  } catch (error) {
    sql.close();
    throw error;
  }
}

/** In the order of the keys, so that the receiver writes each page of its index once. */
function* readPairs(sql: DatabaseSync): Generator<Pair> {
  const all = sql.prepare('select key, value from kv order by key');
  all.setReturnArrays(true);
  yield* all.iterate() as Iterable<unknown> as Iterable<Pair>;
}
