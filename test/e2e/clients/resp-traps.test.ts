import { createConnection } from 'node:net';
import { text } from 'node:stream/consumers';
import { Redis, type RedisOptions } from 'ioredis';
import { createClient } from 'redis';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { TrapView } from '../../../src/model/commit.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { commandKinds, refineKind } from '../../../src/wire/resp/command-kinds.ts';
import { until } from '../../support/until.ts';
import { isEngineInstalled } from '../engines/installed.ts';
import { reusedCluster, type Shell } from '../replab.ts';

const cluster = reusedCluster();

async function openIoredis(
  url: string,
  options: Pick<RedisOptions, 'retryStrategy'> = { retryStrategy: null },
): Promise<Redis> {
  const client = new Redis(url, { ...options, lazyConnect: true }).on('error', () => undefined);
  onTestFinished(() => client.disconnect());
  await client.connect();
  return client;
}

/** Each way sets a key in one commit. */
type Ways = Record<'command' | 'transaction' | 'script', (key: string) => Promise<unknown>>;
const lua = "return redis.call('set', KEYS[1], 'x')";

async function openNodeRedis(url: string, RESP: 2 | 3): Promise<Ways> {
  const client = createClient({ url, RESP, socket: { reconnectStrategy: false } }).on(
    'error',
    () => undefined,
  );
  onTestFinished(() => void (client.isOpen && client.destroy()));
  await client.connect();
  return {
    command: (key) => client.set(key, 'x'),
    transaction: (key) => client.multi().get(key).set(key, 'x').incr('other').exec(),
    script: (key) => client.eval(lua, { keys: [key] }),
  };
}

const clients: Record<string, (url: string) => Promise<Ways>> = {
  async ioredis(url) {
    const client = await openIoredis(url);
    return {
      command: (key) => client.set(key, 'x'),
      transaction: (key) => client.multi().get(key).set(key, 'x').incr('other').exec(),
      script: (key) => client.eval(lua, 1, key),
    };
  },
  'node-redis-2': (url) => openNodeRedis(url, 2),
  'node-redis-3': (url) => openNodeRedis(url, 3),
};

const readUrl = async ({ ok }: Shell, ...args: readonly string[]): Promise<string> =>
  new URL(await ok('url', ...args)).href;
const readTrap = async ({ json }: Shell): Promise<TrapView> =>
  (await json<Snapshot>('status')).faults.at(-1)!.trap!;
const isAcknowledged = (answer: Promise<unknown>): Promise<boolean> =>
  answer.then(
    () => true,
    () => false,
  );

/** Three commits with a trap on the second, one by one and pipelined, with each client. */
async function expectExactHits(shell: Shell, way: keyof Ways): Promise<void> {
  const url = await readUrl(shell);
  const reader = await openIoredis(url);
  for (const [name, open] of Object.entries(clients)) {
    for (const effect of ['lose-request', 'lose-reply']) {
      for (const pace of ['single', 'pipelined']) {
        const keys = [1, 2, 3].map((n) => [name, way, effect, pace, n].join(':'));
        const write = (await open(url))[way];
        await shell.ok('trap', effect, '--nth', '2');
        const answers: Promise<boolean>[] = [];
        for (const key of keys) {
          answers.push(isAcknowledged(write(key)));
          if (pace === 'single') await answers.at(-1);
        }
        expect(await Promise.all(answers), keys[1]).toEqual([true, false, false]);
        expect(await Promise.all(keys.map((key) => reader.get(key))), keys[1]).toEqual([
          'x',
          effect === 'lose-reply' ? 'x' : null,
          null,
        ]);
        expect((await readTrap(shell)).fired?.statement).toContain(keys[1]);
      }
    }
  }
}

/** Sends all lines at once as inline commands, and returns all bytes of the server. */
async function pipe(url: string, lines: readonly string[]): Promise<string> {
  const { hostname: host, port, password } = new URL(url);
  const socket = createConnection({ host, port: Number(port) });
  const all = [...(password ? [`AUTH ${password}`] : []), ...lines, 'QUIT\r\n'].join('\r\n');
  await new Promise((resolve) => socket.write(all, resolve));
  return await text(socket);
}

/** `script` has commands between semicolons, and `!` before each that commits. */
async function expectDirectReplies(shell: Shell, script: string): Promise<void> {
  const lines = script.replaceAll('!', '').split(/;\s*/);
  const hideId = (replies: string): string => replies.replaceAll(/\nid\r\n:\d+/g, '');
  const direct = await pipe(await readUrl(shell, 'n1', '--direct'), lines);
  await shell.ok('trap', 'lose-reply', '--nth', '1000');
  expect(hideId(await pipe(await readUrl(shell), lines))).toBe(hideId(direct));
  await shell.ok('put', 'own', '1');
  expect(await readTrap(shell)).toEqual({ passed: script.split('!').length - 1, fired: null, unread: [] });
}

describe('traps on built-in nodes', () => {
  test.for([
    ['--mode', 'leaderless'],
    ['--mode', 'multi-leader', '--nodes', '2'],
    ['--nodes', '1'],
  ])('hit exactly the chosen commit: %s %s', async (flags) => {
    await expectExactHits(await cluster(...flags), 'command');
  });

  test('change no reply', async () => {
    await expectDirectReplies(
      await cluster('--nodes', '1'),
      '!SET a 1; !INCR a; GET a; HSET h f 1; NO.SUCH; MULTI; INCR a; EXEC; SUBSCRIBE a b; HELLO 3; !DEL a; GET a',
    );
  });
});

describe.skipIf(!(await isEngineInstalled('redis')))('traps on Redis', () => {
  const redis = (): Promise<Shell> => cluster('--engine', 'redis', '--nodes', '1');

  test('hit exactly the chosen commit', async () => {
    const shell = await redis();
    for (const way of ['command', 'transaction', 'script'] as const) await expectExactHits(shell, way);
  });

  test('change no reply', async () => {
    const both = `!FLUSHALL; !SET a x; INCR a; NO.SUCH a; EVALSHA ${'0'.repeat(40)} 0; !EVAL "return nil" 0;
      WATCH a; !SET a 1; MULTI; INCR a; EXEC; MULTI; INCR a; SET; EXEC; MULTI; GET a; EXEC; EXEC;
      MULTI; MULTI; INCR a; BLPOP q 0; !EXEC; BLPOP q 0.01; ZPOPMIN z; !RPUSH q 1; SORT q; !SORT q STORE r; !BLPOP q 0;
      !XGROUP CREATE s g $ MKSTREAM; XREADGROUP GROUP g c BLOCK 1 STREAMS s >; FUNCTION LIST; UNSUBSCRIBE;
      SUBSCRIBE; SUBSCRIBE c c; PSUBSCRIBE p; SSUBSCRIBE d; PING; UNSUBSCRIBE; PUNSUBSCRIBE; SUNSUBSCRIBE; !DEL a`;
    await expectDirectReplies(
      await redis(),
      `${both}; HELLO 3; ${both}; CLIENT TRACKING on; GET a; !INCR a; SUBSCRIBE c; PUBLISH c x;
      MULTI; PUBLISH c y; INCR a; !EXEC; !INCR a`,
    );
  });

  test('a waiting pop counts only when it gets an item', async () => {
    const shell = await redis();
    const url = await readUrl(shell);
    const [worker, producer] = [await openIoredis(url), await openIoredis(url)];
    await shell.ok('trap', 'lose-request');
    const popped = isAcknowledged(worker.blpop('jobs', 0));
    await until('the worker to wait', async () =>
      (await producer.info('clients')).includes('blocked_clients:1'),
    );
    expect(await readTrap(shell)).toMatchObject({ passed: 0, fired: null });
    await shell.ok('heal');

    await shell.ok('trap', 'hang', '--match', 'blpop');
    await producer.rpush('jobs', 'one');
    await shell.ok('wait', 'trapped');
    await shell.ok('heal');
    expect([await popped, await producer.llen('jobs')]).toEqual([false, 0]);
  });

  test('a client may send a long pipeline before it reads, as redis-py does', async () => {
    const shell = await redis();
    await shell.ok('trap', 'hang', '--match', 'never');
    const replies = await pipe(
      await readUrl(shell),
      Array<string>(400).fill(`GETSET a ${'x'.repeat(50_000)}`),
    );
    expect(replies.split('$50000')).toHaveLength(400);
  });

  test('ioredis with its defaults counts twice, without an error', async () => {
    const shell = await redis();
    const client = await openIoredis(await readUrl(shell), {});
    await shell.ok('trap', 'lose-reply');
    expect(await client.incr('visits')).toBe(2);
  });

  test('the table of commands agrees with the server', async () => {
    type Info = [string, number, string[], ...unknown[]];
    const client = await openIoredis(await readUrl(await redis()));
    const all = ((await client.call('COMMAND')) as Info[]).flatMap((info) =>
      (info[9] as Info[]).length > 0 ? (info[9] as Info[]) : [info],
    );
    const wrong = all.filter(([fullName, , flags]) => {
      const [name = '', first = 'key'] = fullName.toUpperCase().split('|');
      const kind = commandKinds.get(name);
      const args = first === 'HELP' ? [first] : [first, 'STORE'];
      return (
        kind !== undefined && /write|pop/.test(refineKind(name, kind, () => args)) !== flags.includes('write')
      );
    });
    expect(all.length).toBeGreaterThan(200);
    expect(wrong.map(([name]) => name)).toEqual([]);
  });
});
