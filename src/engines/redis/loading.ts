/**
 * Keeps running servers in the state in which they answer LOADING. DEBUG RELOAD loads the dataset again, and
 * `key-load-delay` slows that down until the caller is done. Filler keys make a small dataset last long enough.
 */
import { pollUntil } from '../../cluster/os/poll.ts';
import type { WhileLoading } from '../../cluster/servers/kind.ts';
import type { Endpoint } from '../../cluster/state/attachment.ts';
import { awaitAll } from '../../lib/await-all.ts';
import { listItems, readScalar, RedisLine } from './connection.ts';
import { parseRedisInfo, type RedisInfo } from './info.ts';

/**
 * At 2 ms each, the filler keys take 6 s to load. More would slow down clients such as ioredis, which sleep for the
 * time that Redis estimates. While it loads, Redis answers its clients after each KiB, or about 15 filler keys.
 */
const fillerKeys = 3000;
const slowSettings = { 'key-load-delay': '2000', 'loading-process-events-interval-bytes': '1024' };
const stepMs = 60_000;
const tooFast = 'Redis has finished loading too early';

export const whileRedisLoads: WhileLoading = async (leader, followers, work) => {
  // The filler keys go into another database than the one that clients use.
  const first = new ReloadedServer({ ...leader, database: leader.database === '1' ? '0' : '1' });
  const others = followers.map((endpoint) => new ReloadedServer(endpoint));
  try {
    await first.callForFillers("'set', key, redis.sha1hex(key)");
    // A follower that loads would refuse the writes of its leader too. So the leader begins first, and ends last.
    const offset = readOffset(await first.begin());
    await awaitAll(others.map((server) => server.awaitInfo((info) => readOffset(info) >= offset)));
    await awaitAll(others.map((server) => server.begin()));
    await work();
    if ((await first.awaitInfo(() => true)).get('loading') !== '1') throw new Error(tooFast);
  } finally {
    try {
      await endLoading(first, others);
    } finally {
      for (const server of [...others, first]) server.close();
    }
  }
};

/** A follower that has died must not leave the other servers slow, nor the filler keys in the dataset. */
async function endLoading(leader: ReloadedServer, followers: readonly ReloadedServer[]): Promise<void> {
  try {
    await awaitAll(followers.map((server) => server.end()));
  } finally {
    await leader.end();
    await leader.callForFillers("'del', key");
  }
}

class ReloadedServer {
  readonly #line: RedisLine;
  /** DEBUG RELOAD has a connection of its own, because it answers only at its end. */
  readonly #reloadLine: RedisLine;
  #reload: { readonly done: Promise<unknown>; readonly settings: readonly string[] } | null = null;

  constructor(endpoint: Endpoint) {
    this.#line = new RedisLine(endpoint);
    this.#reloadLine = new RedisLine(endpoint);
  }

  async callForFillers(luaArguments: string): Promise<void> {
    const script = `for n = 1, ${fillerKeys} do local key = 'replab:loading:' .. n redis.call(${luaArguments}) end`;
    await this.#line.call(['EVAL', script, '0']);
  }

  async begin(): Promise<RedisInfo> {
    const before = await this.#line.call(['CONFIG', 'GET', ...Object.keys(slowSettings)]);
    await this.#line.call(['CONFIG', 'SET', ...Object.entries(slowSettings).flat()]);
    const done = this.#reloadLine.call(['DEBUG', 'RELOAD']);
    this.#reload = { done, settings: listItems(before).map((item) => readScalar(item)!) };
    const early = done.then(() => Promise.reject(new Error(tooFast)));
    return await Promise.race([this.awaitInfo((info) => info.get('loading') === '1'), early]);
  }

  async end(): Promise<void> {
    if (this.#reload === null) return;
    await this.#line.call(['CONFIG', 'SET', ...this.#reload.settings]);
    await this.#reload.done;
  }

  async awaitInfo(isDone: (info: RedisInfo) => boolean): Promise<RedisInfo> {
    // All polls use one connection, so that `close` ends the loop. `#line.call` would connect again.
    const connection = await this.#line.connect();
    const read = async (): Promise<RedisInfo> => parseRedisInfo(await connection.call(['INFO']));
    return await pollUntil(read, { pauseMs: 10, isDone, signal: AbortSignal.timeout(stepMs) });
  }

  close(): void {
    this.#line.close();
    this.#reloadLine.close();
  }
}

function readOffset(info: RedisInfo): number {
  return Number(info.get('master_repl_offset'));
}
