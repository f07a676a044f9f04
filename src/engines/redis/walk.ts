import type { UnreadPart } from '../../cluster/servers/driver.ts';
import type { DataChoice } from '../../model/dataset.ts';
import type { RespValue } from '../../node/process/resp-value.ts';
import type { RedisConnection } from './connection.ts';
import { countDatabaseKeys, parseRedisInfo } from './info.ts';
import { listRedisKeys, redisBatch } from './values.ts';

export interface RedisPage {
  /** Such as `(db 1) `, for the names of keys outside the connection's own database. */
  readonly prefix: string;
  readonly keys: readonly string[];
  /** The reply to TYPE for each key. */
  readonly types: readonly RespValue[];
}

/**
 * Visits the keys of all databases for `diff` and `sweep`, those of the default database first. The database of a page is
 * selected while `visit` runs. Returns the databases that the server refuses. It sends no MULTI, which a read-only user may lack.
 */
export async function walkRedisKeys(
  connection: RedisConnection,
  defaultDatabase: string,
  visit: (page: RedisPage) => Promise<void>,
  only?: DataChoice,
): Promise<readonly UnreadPart[]> {
  const walkDatabase = async (prefix: string): Promise<void> => {
    const all = await listRedisKeys(connection, only);
    for (let from = 0; from < all.length; from += redisBatch) {
      const keys = all.slice(from, from + redisBatch);
      await visit({ prefix, keys, types: await connection.send(...keys.map((key) => ['TYPE', key])) });
    }
  };
  const refused: UnreadPart[] = [];
  await walkDatabase('');
  for (const database of await listRedisDatabases(connection)) {
    if (database === defaultDatabase) continue;
    const prefix = `(db ${database}) `;
    const [selected] = await connection.send(['SELECT', database]);
    if (selected!.kind === 'error') {
      const keys = (key: string): boolean => key.startsWith(prefix);
      refused.push({ name: `database ${database}`, reason: selected!.text, keys });
      continue;
    }
    try {
      await walkDatabase(prefix);
    } finally {
      await connection.call(['SELECT', defaultDatabase]);
    }
  }
  return refused;
}

export async function listRedisDatabases(connection: RedisConnection): Promise<readonly string[]> {
  return [...countDatabaseKeys(parseRedisInfo(await connection.call(['INFO', 'keyspace']))).keys()];
}
