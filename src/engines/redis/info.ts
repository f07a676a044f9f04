import type { RespValue } from '../../node/process/resp-value.ts';
import { readScalar, requireReply } from './connection.ts';

/** The fields of a reply to INFO. */
export type RedisInfo = ReadonlyMap<string, string>;

export function parseRedisInfo(reply: RespValue): RedisInfo {
  const lines = (readScalar(requireReply(reply)) ?? '').matchAll(/^(\w+):(.*)$/gm);
  return new Map([...lines].map(([, name, value]) => [name!, value!]));
}

/** The number of keys in each database that has any. */
export function countDatabaseKeys(info: RedisInfo): ReadonlyMap<string, number> {
  const databases = [...info].filter(([name]) => /^db\d+$/.test(name));
  return new Map(databases.map(([name, value]) => [name.slice(2), Number(/keys=(\d+)/.exec(value)?.[1])]));
}
