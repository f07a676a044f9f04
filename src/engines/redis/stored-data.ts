/**
 * Reads the keys of a Redis server for `sweep`, which compares the data that two runs of a program have left. A value keeps
 * its structure: `HSET u name Ann` gives the `fields` `[['name', 'Ann']]`, and a list, set or stream gives `members`, each
 * with its own fields. A plain value is a field with an empty name.
 */
import { PagePacker } from '../../cluster/servers/drivers/page-packer.ts';
import type { DataChoice, DataFields, DataKey, StoredData } from '../../model/dataset.ts';
import type { RespValue } from '../../node/process/resp-value.ts';
import { listItems, readScalar, type RedisCommand, type RedisConnection } from './connection.ts';
import { showRedisString } from './contents.ts';
import { findRedisRead, showRedisBytes } from './values.ts';
import { walkRedisKeys, type RedisPage } from './walk.ts';

type KeyValue = { readonly fields: DataFields } | { readonly members: readonly DataFields[] };

/** The keys of all databases, with the fields or members of their values. */
export async function readRedisData(
  connection: RedisConnection,
  defaultDatabase: string,
  only?: DataChoice,
): Promise<StoredData> {
  const keys = new PagePacker<DataKey>();
  const unread: StoredData['unread'][number][] = [];
  const visit = async (page: RedisPage): Promise<void> => {
    const read = await readPage(connection, page);
    for (const key of read.keys) keys.add(key);
    unread.push(...read.unread);
  };
  const refused = await walkRedisKeys(connection, defaultDatabase, visit, only);
  return { tables: [], keys: keys.finish(), unread: [...unread, ...refused] };
}

async function readPage(connection: RedisConnection, page: RedisPage): Promise<Omit<StoredData, 'tables'>> {
  const { prefix, keys: batch } = page;
  const types = page.types.map((reply) => readScalar(reply) ?? 'none');
  const reads = batch.map((key, i) => findRead(types[i]!, key));
  // Each key gets two replies. PING holds the place of a type that cannot be read.
  const replies = await connection.send(...batch.flatMap((key, i) => [reads[i] ?? ['PING'], ['PTTL', key]]));
  const nowMs = Date.now();
  const keys: DataKey[] = [];
  const unread: StoredData['unread'][number][] = [];
  for (const [i, key] of batch.entries()) {
    const name = prefix + showRedisBytes(key);
    const reply = replies[2 * i]!;
    // PTTL gives -1 for a key that never expires, and -2 for one that has gone meanwhile.
    const leftMs = Number(readScalar(replies[2 * i + 1]));
    if (leftMs === -2) continue;
    if (reads[i] === null) unread.push({ name, reason: `it has the type ${types[i]}` });
    else if (reply.kind === 'error') unread.push({ name, reason: reply.text });
    else {
      const value = await parseValue(connection, key, types[i]!, reply);
      keys.push({ name, ...value, ...(leftMs >= 0 && { expiresAtMs: nowMs + leftMs }) });
      if (types[i] === 'stream') keys.push(...(await readGroups(connection, key, name)));
    }
  }
  return { keys, unread };
}

function findRead(type: string, key: string): RedisCommand | null {
  if (type === 'ReJSON-RL') return ['JSON.GET', key];
  return findRedisRead(type, key);
}

async function parseValue(
  connection: RedisConnection,
  key: string,
  type: string,
  reply: RespValue,
): Promise<KeyValue> {
  if (type === 'string')
    return { fields: [['', await showRedisString(connection, key, readScalar(reply) ?? '')]] };
  if (reply.kind !== 'array') return { fields: [['', readText(reply)]] };
  if (type === 'hash') return { fields: listPairs(reply) };
  if (type === 'zset')
    return {
      members: listPairs(reply).map(([member, score]) => [
        ['', member],
        ['score', score],
      ]),
    };
  // The id of a stream's entry is left out, because it is a time, and so differs between runs.
  if (type === 'stream') return { members: reply.items.map((entry) => listPairs(listItems(entry)[1]!)) };
  const texts = reply.items.map(readText);
  return { members: (type === 'set' ? texts.toSorted() : texts).map((text) => [['', text]]) };
}

/** The number of pending entries of each consumer group. A lost XACK shows only here. */
async function readGroups(
  connection: RedisConnection,
  key: string,
  name: string,
): Promise<readonly DataKey[]> {
  const [reply] = await connection.send(['XINFO', 'GROUPS', key]);
  const groups = listItems(reply!).map((group) => new Map(listPairs(group)));
  const fields: DataFields = groups.map((group) => [
    `pending of ${group.get('name')}`,
    group.get('pending')!,
  ]);
  return fields.length === 0 ? [] : [{ name, fields }];
}

function listPairs(reply: RespValue): DataFields {
  const texts = listItems(reply).map(readText);
  return texts.flatMap((name, i) => (i % 2 === 0 ? [[name, texts[i + 1]!]] : []));
}

function readText(reply: RespValue): string {
  return showRedisBytes(readScalar(reply) ?? '');
}
