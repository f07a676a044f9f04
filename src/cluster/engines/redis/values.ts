import { isUtf8 } from 'node:buffer';
import type { RespValue } from '../../../node/process/resp-value.ts';
import type { Pair } from '../../../replication/read-answer.ts';
import {
  listItems,
  readScalar,
  requireReply,
  type RedisCommand,
  type RedisConnection,
} from './connection.ts';
import { countDatabaseKeys, parseRedisInfo, type RedisInfo } from './info.ts';

/** A server that others use too must not be busy with one request for long. */
const batch = 1000;

/** Text as it is. Other bytes get escapes, so that different bytes never look equal. */
export function showRedisBytes(bytes: string): string {
  const buffer = Buffer.from(bytes, 'latin1');
  if (isUtf8(buffer)) return buffer.toString();
  return `(bytes) ${bytes.replaceAll(/[^ -[\]-~]/g, (byte) => `\\x${Buffer.from(byte, 'latin1').toString('hex')}`)}`;
}

function showReply(reply: RespValue): unknown {
  return reply.kind === 'array' ? reply.items.map(showReply) : showRedisBytes(readScalar(reply) ?? '');
}

function readCommandOf(type: string, key: string): RedisCommand {
  const commands: Readonly<Record<string, RedisCommand>> = {
    none: ['GET', key],
    string: ['GET', key],
    list: ['LRANGE', key, '0', '-1'],
    set: ['SMEMBERS', key],
    hash: ['HGETALL', key],
    zset: ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
    stream: ['XRANGE', key, '-', '+'],
  };
  // The type of a module has no general command besides DUMP.
  return commands[type] ?? ['DUMP', key];
}

/** Null if the key has gone. Servers keep the members of sets and hashes in different orders, so they are sorted. */
function showValue(type: string, reply: RespValue): string | null {
  if (reply.kind === 'null') return null;
  if (type === 'string' || type === 'none') return showRedisBytes(readScalar(reply)!);
  if (reply.kind !== 'array') return `(${type}) ${showRedisBytes(readScalar(reply)!)}`;
  if (reply.items.length === 0 && type !== 'stream') return null;
  const items = reply.items.map((item) => JSON.stringify(showReply(item)));
  const members =
    type === 'hash' || type === 'zset'
      ? items.flatMap((item, i) => (i % 2 === 0 ? [`${item}: ${items[i + 1]}`] : []))
      : items;
  return `(${type}) ${(type === 'set' || type === 'hash' ? members.toSorted() : members).join(', ')}`;
}

/** All keys of the selected database, in the order of their bytes. */
export async function listRedisKeys(connection: RedisConnection): Promise<readonly string[]> {
  const keys = new Set<string>();
  let cursor = '0';
  do {
    const [next, found] = listItems(await connection.call(['SCAN', cursor, 'COUNT', String(batch)]));
    for (const key of listItems(found!)) keys.add(readScalar(key)!);
    cursor = readScalar(next)!;
  } while (cursor !== '0');
  return [...keys].toSorted();
}

/** The values of keys of any type, and the state of the replication, from one moment. */
export async function readRedisPairs(
  connection: RedisConnection,
  keys: readonly string[],
): Promise<{ readonly pairs: readonly Pair[]; readonly info: RedisInfo }> {
  for (let tries = 1; ; tries += 1) {
    const typeReplies = await connection.send(...keys.map((key) => ['TYPE', key]));
    const types = typeReplies.map((reply) => readScalar(requireReply(reply))!);
    const reads = keys.map((key, i) => readCommandOf(types[i]!, key));
    const [info, ...replies] = await connection.transact([['INFO', 'replication'], ...reads]);
    // Another client has given a key a new type meanwhile.
    if (tries < 5 && replies.some(({ kind }) => kind === 'error')) continue;
    const pairs = keys.flatMap((key, i): Pair[] => {
      const value = showValue(types[i]!, requireReply(replies[i]!));
      return value === null ? [] : [[showRedisBytes(key), value]];
    });
    return { pairs, info: parseRedisInfo(info!) };
  }
}

/** The pairs of all databases. A key outside the connection's own database, `home`, gets a prefix such as `(db 1) `. */
export async function readAllRedisPairs(connection: RedisConnection, home: string): Promise<readonly Pair[]> {
  const pairs: Pair[] = [];
  const databases = countDatabaseKeys(parseRedisInfo(await connection.call(['INFO', 'keyspace'])));
  for (const database of databases.keys()) {
    const isHome = database === home;
    if (!isHome) await connection.call(['SELECT', database]);
    try {
      const keys = await listRedisKeys(connection);
      for (let from = 0; from < keys.length; from += batch)
        for (const [key, value] of (await readRedisPairs(connection, keys.slice(from, from + batch))).pairs)
          pairs.push([isHome ? key : `(db ${database}) ${key}`, value]);
    } finally {
      if (!isHome) await connection.call(['SELECT', home]);
    }
  }
  return pairs;
}
