/**
 * Reads all keys of a Redis server for `diff` and for the digest in `status`. Each value becomes a text that depends on
 * neither its encoding nor the server's version:
 *
 *     SADD s b a          (set) "a", "b"
 *     PFADD h x           (hyperloglog) sha256 3fa9…     a hash of its registers
 *     a string of 2 MiB   (2097152 bytes) sha256 91c0…
 */
import { createHash, type Hash } from 'node:crypto';
import type { RespValue } from '../../node/process/resp-value.ts';
import type { Pair } from '../../replication/store/read-answer.ts';
import type { UnreadPart } from '../../cluster/servers/driver.ts';
import { PagePacker } from '../../cluster/servers/drivers/page-packer.ts';
import type { Paged } from '../../lib/paged.ts';
import { listItems, readScalar, RedisError, requireReply, type RedisConnection } from './connection.ts';
import { readHyperLogLog } from './hyperloglog.ts';
import { findRedisRead, redisBatch, showRedisBytes, showRedisReply, showRedisValue } from './values.ts';
import { listRedisDatabases, walkRedisKeys } from './walk.ts';

/** A longer value is compared by its hash, and a longer string is read in pieces of this size. */
const longValue = 1 << 20;

/** The keys of all databases. `unread` lists those that cannot be compared, with the reason. */
export async function readRedisContents(
  connection: RedisConnection,
  defaultDatabase: string,
): Promise<{ readonly pairs: Paged<Pair>; readonly unread: readonly UnreadPart[] }> {
  const pairs = new PagePacker<Pair>();
  const unread: UnreadPart[] = [];
  const refused = await walkRedisKeys(connection, defaultDatabase, async ({ prefix, keys, types }) => {
    const reads = keys.map((key, i) => {
      const type = readScalar(types[i]) ?? 'none';
      return type === 'string' ? ['GETRANGE', key, '0', String(longValue - 1)] : findRedisRead(type, key);
    });
    const replies = await connection.send(...reads.map((read, i) => read ?? ['TYPE', keys[i]!]));
    for (const [i, key] of keys.entries()) {
      const name = prefix + showText(key);
      try {
        const type = readScalar(requireReply(types[i]!))!;
        const value = await showValue(connection, key, type, requireReply(replies[i]!));
        if (value !== null) pairs.add([name, value]);
        // A key of an unreadable type has got a pair with just that type. So `diff` still sees if it is missing.
        if (reads[i] === null) unread.push({ name, reason: `it cannot read the type ${type}` });
      } catch (error) {
        if (!(error instanceof RedisError)) throw error;
        unread.push({ name, keys: name, reason: error.message });
      }
    }
  });
  return { pairs: pairs.finish(), unread: [...unread, ...refused] };
}

async function showValue(
  connection: RedisConnection,
  key: string,
  type: string,
  reply: RespValue,
): Promise<string | null> {
  if (type === 'string') return await showRedisString(connection, key, readScalar(reply) ?? '');
  const items = showRedisValue(type, reply);
  if (items === null) return null;
  const text = type === 'stream' ? items + (await showGroups(connection, key)) : items;
  return text.length < longValue ? text : showHash(type, createHash('sha256').update(text));
}

/** `first` is the start of the value. If it is long, the rest is read in pieces. */
export async function showRedisString(
  connection: RedisConnection,
  key: string,
  first: string,
): Promise<string> {
  const registers = readHyperLogLog(first);
  if (registers !== null) return showHash('hyperloglog', createHash('sha256').update(registers));
  if (first.length < longValue) return showText(first);
  const hash = createHash('sha256');
  let bytes = 0;
  for (let piece = first; piece !== '';) {
    hash.update(piece, 'latin1');
    bytes += piece.length;
    piece =
      readScalar(await connection.call(['GETRANGE', key, String(bytes), String(bytes + longValue - 1)])) ??
      '';
  }
  return showHash(`${bytes} bytes`, hash);
}

/** The consumer groups of a stream. The other fields of a group differ between versions, or are not replicated. */
async function showGroups(connection: RedisConnection, key: string): Promise<string> {
  const groups = listItems(await connection.call(['XINFO', 'GROUPS', key])).map((group) => {
    const fields = listItems(group).map(showRedisReply);
    const read = (name: string): string =>
      String(fields[fields.findIndex((field, i) => i % 2 === 0 && field === name) + 1]);
    return `; group ${JSON.stringify(read('name'))} at ${read('last-delivered-id')}, ${read('pending')} pending`;
  });
  return groups.join('');
}

/** A string that itself begins like `(list)` or `(db 1)` gets the prefix `(text)`, so that it differs from those. */
function showText(bytes: string): string {
  return (/^\([\w -]+\)/.test(bytes) ? '(text) ' : '') + showRedisBytes(bytes);
}

function showHash(mark: string, hash: Hash): string {
  return `(${mark}) sha256 ${hash.digest('hex').slice(0, 32)}`;
}

/** Looks at one page of keys. Returns the next cursor, or nil at a HyperLogLog. */
const seekHyperLogLog = `redis.call('SELECT', ARGV[1])
local page = redis.call('SCAN', ARGV[2], 'COUNT', ${redisBatch}, 'TYPE', 'string')
for _, key in ipairs(page[2]) do if redis.call('GETRANGE', key, 0, 3) == 'HYLL' then return false end end
return page[1]`;

async function hasHyperLogLog(connection: RedisConnection): Promise<boolean> {
  for (const database of await listRedisDatabases(connection)) {
    let cursor: string | null = '0';
    do {
      cursor = readScalar(await connection.call(['EVAL', seekHyperLogLog, '0', database, cursor]));
      if (cursor === null) return true;
    } while (cursor !== '0');
  }
  return false;
}

/** A hash of all data of a server that replab started. DEBUG DIGEST is fast, but differs for equal HyperLogLogs. */
export async function digestRedisContents(connection: RedisConnection): Promise<string> {
  if (!(await hasHyperLogLog(connection))) return readScalar(await connection.call(['DEBUG', 'DIGEST']))!;
  const { pairs, unread } = await readRedisContents(connection, '0');
  if (unread.length > 0) throw new Error(unread[0]!.reason);
  const hash = createHash('sha256');
  for (const pair of pairs) hash.update(JSON.stringify(pair));
  return hash.digest('hex');
}
