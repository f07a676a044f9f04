import type { RespValue } from '../../../../node/process/resp-value.ts';
import { openResp } from '../../../engines/resp-connection.ts';
import {
  decodeCredential,
  storeFailure,
  type DocumentKey,
  type SinkStore,
  type StoreOpening,
} from './store.ts';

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
  const url = URL.parse(target);
  if (url === null) throw storeFailure(target, 'this is not a valid URL');
  const credentials = [url.username, url.password].filter(Boolean).map(decodeCredential);
  const connection = openResp(`${url.hostname.replaceAll(/[[\]]/g, '') || '127.0.0.1'}:${url.port || 6379}`);
  const ask = async (words: readonly string[]): Promise<RespValue> => {
    const answer = await connection.ask(words, withinMs);
    if (answer.type === 'reply' && answer.value.kind !== 'error') return answer.value;
    connection.close();
    if (answer.type === 'reply') throw storeFailure(target, `Redis answered: ${textOf(answer.value)}`);
    throw storeFailure(target, 'detail' in answer ? answer.detail : 'Redis did not answer in time');
  };
  if (url.password !== '') await ask(['AUTH', ...credentials]);
  await ask(['SELECT', url.pathname.slice(1) || '0']);

  return {
    read: async (key) => textOf(await ask(['GET', redisKey(key)])),
    async list(only) {
      const pattern = only === null ? 'replab:*:*' : `${redisKey({ collection: only, id: '' })}*`;
      // SCAN may return a key twice.
      const found = new Map<string, string | null>();
      let cursor = '0';
      do {
        const [next, page] = itemsOf(await ask(['SCAN', cursor, 'MATCH', pattern, 'COUNT', '1000']));
        const keys = itemsOf(page!).map((key) => textOf(key)!);
        const texts = keys.length === 0 ? [] : itemsOf(await ask(['MGET', ...keys]));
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
    close: () => connection.close(),
  };
}

/** The collection is encoded, so that it contains no colon and no sign of a pattern. */
function redisKey({ collection, id }: DocumentKey): string {
  return `replab:${encodeURIComponent(collection).replaceAll('*', '%2A')}:${id}`;
}

function textOf(value: RespValue): string | null {
  return 'text' in value ? value.text : null;
}

function itemsOf(value: RespValue): readonly RespValue[] {
  return value.kind === 'array' ? value.items : [];
}
