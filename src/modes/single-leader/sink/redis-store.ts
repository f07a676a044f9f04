import type { RespValue } from '../../../node/process/resp-value.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { listItems, readScalar, RedisConnection, toRedisBytes } from '../../../engines/redis/connection.ts';
import { connectStore, listStoreServers } from './store-server.ts';
import type { DocumentKey, SinkStore, StoreOpening } from './store.ts';

/** Redis runs a script as one atomic step. The empty text stands for a document that does not exist. */
const swapScript = `
for i, key in ipairs(KEYS) do
  if (redis.call('GET', key) or '') ~= ARGV[2 * i - 1] then return 0 end
end
for i, key in ipairs(KEYS) do
  if ARGV[2 * i] == '' then redis.call('DEL', key) else redis.call('SET', key, ARGV[2 * i]) end
end
return 1`;

export async function openRedisStore(
  target: string,
  { withinMs }: Pick<StoreOpening, 'withinMs'>,
): Promise<SinkStore> {
  const [server, other] = await listStoreServers(target);
  if (other !== undefined)
    throw usageError('sink', 'The URL names several hosts, but a store in Redis has one.');
  const store = await connectStore(target, server!, withinMs, (endpoint, signal) =>
    RedisConnection.open(endpoint, signal),
  );
  const ask = (words: readonly string[]): Promise<RespValue> =>
    store.ask((connection) => connection.call(words.map(toRedisBytes)));

  return {
    read: async (key) => textOf(await ask(['GET', redisKey(key)])),
    async list(only) {
      const pattern = only === null ? 'replab:*:*' : `${redisKey({ collection: only, id: '' })}*`;
      // SCAN may return a key twice.
      const found = new Map<string, string | null>();
      let cursor = '0';
      do {
        const [next, page] = listItems(await ask(['SCAN', cursor, 'MATCH', pattern, 'COUNT', '1000']));
        const keys = listItems(page!).map((key) => textOf(key)!);
        const texts = keys.length === 0 ? [] : listItems(await ask(['MGET', ...keys]));
        for (const [i, key] of keys.entries()) found.set(key, textOf(texts[i]!));
        cursor = textOf(next!)!;
      } while (cursor !== '0');
      return [...found].flatMap(([key, text]) => {
        const [, collection, ...id] = key.split(':');
        return text === null ? [] : [{ collection: decodeURIComponent(collection!), id: id.join(':'), text }];
      });
    },
    async swap(swaps) {
      const texts = swaps.flatMap(({ before, after }) => [before ?? '', after ?? '']);
      const answer = await ask(['EVAL', swapScript, String(swaps.length), ...swaps.map(redisKey), ...texts]);
      return answer.kind === 'integer' && answer.value === '1';
    },
    close: () => store.connection.close(),
  };
}

/** The collection is encoded, so that it contains no colon and no sign of a pattern. */
function redisKey({ collection, id }: DocumentKey): string {
  return `replab:${encodeURIComponent(collection).replaceAll('*', '%2A')}:${id}`;
}

function textOf(value: RespValue): string | null {
  const bytes = readScalar(value);
  return bytes === null ? null : Buffer.from(bytes, 'latin1').toString();
}
