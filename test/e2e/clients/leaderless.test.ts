import { spawnSync } from 'node:child_process';
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test } from 'vitest';
import { installed } from '../../support/installed.ts';
import { servedCluster } from './served.ts';

const served = servedCluster('--mode', 'leaderless');

const redisCli = 'redis-cli';
const refusal = (answer: Promise<unknown>): Promise<string> =>
  answer.then(JSON.stringify, (error: unknown) => (error as Error).message);

describe('clients of Redis, where there is no leader', () => {
  test('ioredis: every node takes writes, and a SET leaves no sibling', async () => {
    const { url, json } = await served();
    const [one, two] = ['n1', 'n2'].map((id) => {
      const client = new Redis(url(id));
      onTestFinished(() => client.disconnect());
      return client;
    }) as [Redis, Redis];
    for (let i = 0; i < 5; i += 1) {
      expect(await one.set('a', `one ${i}`)).toBe('OK');
      expect(await two.set('a', `two ${i}`)).toBe('OK');
    }
    expect(await one.get('a')).toBe('two 4');
    expect(await json('get', 'a')).toMatchObject({ values: ['two 4'] });
    expect(await one.exists('a')).toBe(1);
    expect(await two.mget('a')).toEqual(['two 4']);
    expect(await one.info('replication')).toMatch(/^role:master\r$/m);

    // With siblings, which only named writers leave, GET shows the newest and DEL removes all.
    for (const name of ['ann', 'bob']) {
      await one.call('RL.SESSION', name);
      await one.call('RL.PUT', 'b', name);
    }
    await one.call('RL.SESSION');
    expect(await two.get('b')).toBe('bob');
    expect(await two.del('b')).toBe(1);
    expect(await one.get('b')).toBeNull();
    expect(await two.del('b')).toBe(0);
    expect(await one.dbsize()).toBe(1);

    expect(await refusal(one.incr('n'))).toMatch(/^REFUSED unsupported .*no node orders the writes/);
    expect(await refusal(one.mget('a', 'b'))).toMatch(/^REFUSED unsupported .*one key at a time/);
  });

  test.skipIf(!installed([redisCli], 'on Debian: apt-get install redis-tools'))('redis-cli', async () => {
    const { url } = await served();
    const script = 'SET a 1\nSET a 2\nGET a\nEXISTS a\nDEL a\nGET a\n';
    const { stdout } = spawnSync(redisCli, ['--no-auth-warning', '-u', url('n3')], {
      input: script,
      encoding: 'utf8',
    });
    expect(stdout).toBe('OK\nOK\n2\n1\n1\n\n');
  });
});
