import type { DataChoice, DataFields, DataKey, StoredData } from '../../model/dataset.ts';
import type { RespValue } from '../../node/process/resp-value.ts';
import { listItems, readScalar, type RedisCommand, type RedisConnection } from './connection.ts';
import { listRedisDatabases, showRedisString } from './contents.ts';
import { findRedisRead, listRedisKeys, redisBatch, showRedisBytes } from './values.ts';

type KeyValue = { readonly fields: DataFields } | { readonly members: readonly DataFields[] };

/** The keys of all databases. One outside the connection's own database, `home`, gets a prefix such as `(db 1) `. */
export async function readRedisData(
  connection: RedisConnection,
  home: string,
  only?: DataChoice,
): Promise<StoredData> {
  const batches: Omit<StoredData, 'tables'>[] = [];
  for (const database of await listRedisDatabases(connection)) {
    await connection.call(['SELECT', database]);
    const all = (await listRedisKeys(connection)).filter((key) => only?.(key) ?? true);
    const prefix = database === home ? '' : `(db ${database}) `;
    for (let from = 0; from < all.length; from += redisBatch)
      batches.push(await readBatch(connection, all.slice(from, from + redisBatch), prefix));
  }
  await connection.call(['SELECT', home]);
  return {
    tables: [],
    keys: batches.flatMap(({ keys }) => keys),
    unread: batches.flatMap(({ unread }) => unread),
  };
}

async function readBatch(
  connection: RedisConnection,
  batch: readonly string[],
  prefix: string,
): Promise<Omit<StoredData, 'tables'>> {
  const types = (await connection.send(...batch.map((key) => ['TYPE', key]))).map(
    (one) => readScalar(one) ?? 'none',
  );
  const reads = batch.map((key, i) => findRead(types[i]!, key));
  const replies = await connection.send(...batch.flatMap((key, i) => [reads[i] ?? ['PING'], ['PTTL', key]]));
  const nowMs = Date.now();
  const keys: DataKey[] = [];
  const unread: StoredData['unread'][number][] = [];
  for (const [i, key] of batch.entries()) {
    const name = prefix + showRedisBytes(key);
    const [reply, leftMs] = [replies[2 * i]!, Number(readScalar(replies[2 * i + 1]))];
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
  // The id of an entry is a time.
  if (type === 'stream') return { members: reply.items.map((entry) => listPairs(listItems(entry)[1]!)) };
  const texts = reply.items.map(readText);
  return { members: (type === 'set' ? texts.toSorted() : texts).map((text) => [['', text]]) };
}

/** A lost XACK shows only here. */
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
