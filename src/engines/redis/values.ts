/**
 * Reads Redis values of any type, and shows them as text that is equal whenever the values are. `HSET u name Ann age 30`
 * shows as `(hash) "age": "30", "name": "Ann"`. Strings from the connection have one character for each byte.
 */
import { isUtf8 } from 'node:buffer';
import type { RespValue } from '../../node/process/resp-value.ts';
import type { Pair } from '../../replication/store/read-answer.ts';
import {
  listItems,
  readScalar,
  requireReply,
  type RedisCommand,
  type RedisConnection,
} from './connection.ts';
import { parseRedisInfo, type RedisInfo } from './info.ts';

/** The number of keys to ask for at a time. A server that others use too must not be busy with one request for long. */
export const redisBatch = 1000;

/** Text as it is. Other bytes get escapes, so that different bytes never look equal. */
export function showRedisBytes(bytes: string): string {
  const buffer = Buffer.from(bytes, 'latin1');
  if (isUtf8(buffer)) return buffer.toString();
  return `(bytes) ${bytes.replaceAll(/[^ -[\]-~]/g, (byte) => `\\x${Buffer.from(byte, 'latin1').toString('hex')}`)}`;
}

export function showRedisReply(reply: RespValue): unknown {
  return reply.kind === 'array' ? reply.items.map(showRedisReply) : showRedisBytes(readScalar(reply) ?? '');
}

/** The command that reads a key. Null for vector sets and types of modules: only DUMP reads all those, and its bytes vary. */
export function findRedisRead(type: string, key: string): RedisCommand | null {
  const commands: Readonly<Record<string, RedisCommand>> = {
    none: ['GET', key],
    string: ['GET', key],
    list: ['LRANGE', key, '0', '-1'],
    set: ['SMEMBERS', key],
    hash: ['HGETALL', key],
    zset: ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
    stream: ['XRANGE', key, '-', '+'],
  };
  return commands[type] ?? null;
}

/** Before version 7.2, Redis prints 0.1 as 0.10000000000000001. */
function showScore(reply: RespValue): string {
  const text = readScalar(reply)!;
  return text.endsWith('inf') ? text : String(Number(text));
}

/** Null if the key has gone. Servers keep the members of sets and hashes in different orders, so they are sorted. */
export function showRedisValue(type: string, reply: RespValue): string | null {
  if (reply.kind === 'null') return null;
  if (type === 'string' || type === 'none') return showRedisBytes(readScalar(reply)!);
  if (reply.kind !== 'array') return `(${type})`;
  if (reply.items.length === 0 && type !== 'stream') return null;
  const items = reply.items.map((item, i) =>
    JSON.stringify(type === 'zset' && i % 2 === 1 ? showScore(item) : showRedisReply(item)),
  );
  const members =
    type === 'hash' || type === 'zset'
      ? items.flatMap((item, i) => (i % 2 === 0 ? [`${item}: ${items[i + 1]}`] : []))
      : items;
  return `(${type}) ${(type === 'set' || type === 'hash' ? members.toSorted() : members).join(', ')}`;
}

/** The keys of the selected database, in the order of their bytes. */
export async function listRedisKeys(
  connection: RedisConnection,
  only: (key: string) => boolean = () => true,
): Promise<readonly string[]> {
  const keys: string[] = [];
  let cursor = '0';
  do {
    const [next, found] = listItems(await connection.call(['SCAN', cursor, 'COUNT', String(redisBatch)]));
    for (const key of listItems(found!).map((item) => readScalar(item)!)) if (only(key)) keys.push(key);
    cursor = readScalar(next)!;
  } while (cursor !== '0');
  // SCAN may give a key twice.
  return keys.toSorted().filter((key, at, sorted) => key !== sorted[at - 1]);
}

/** The values of keys of any type, and the state of the replication, from one moment. */
export async function readRedisPairs(
  connection: RedisConnection,
  keys: readonly string[],
): Promise<{ readonly pairs: readonly Pair[]; readonly info: RedisInfo }> {
  for (let tries = 1; ; tries += 1) {
    const typeReplies = await connection.send(...keys.map((key) => ['TYPE', key]));
    const types = typeReplies.map((reply) => readScalar(requireReply(reply))!);
    const reads = keys.map((key, i) => findRedisRead(types[i]!, key) ?? ['TYPE', key]);
    const [info, ...replies] = await connection.transact([['INFO', 'replication'], ...reads]);
    // Another client has given a key a new type meanwhile.
    if (tries < 5 && replies.some(({ kind }) => kind === 'error')) continue;
    const pairs = keys.flatMap((key, i): Pair[] => {
      const value = showRedisValue(types[i]!, requireReply(replies[i]!));
      return value === null ? [] : [[showRedisBytes(key), value]];
    });
    return { pairs, info: parseRedisInfo(info!) };
  }
}
