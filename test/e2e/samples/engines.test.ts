// @module-tag full
/** The samples of output on the pages about engines and lost writes. */
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { expectSample } from '../../house/samples.ts';
import { isEngineInstalled } from '../engines/installed.ts';
import { cluster } from '../replab.ts';

test('a follower names the leader, and `lost` lists a stranded write, as the manual shows', async () => {
  const { ok, say } = await cluster();

  const follower = new Redis(new URL(await ok('url', 'n2')).href);
  onTestFinished(() => follower.disconnect());
  const refusal = await follower.set('a', '1').catch((error: unknown) => (error as Error).message);
  expectSample('docs/redis-clients.md', 'READONLY', refusal, ['46677']);

  const stranger = new Redis(new URL(await ok('url')).host, { protocol: 2, enableReadyCheck: false });
  onTestFinished(() => stranger.disconnect());
  const noAuth = await stranger.get('a').catch((error: unknown) => (error as Error).message);
  expectSample('docs/redis-clients.md', 'NOAUTH', noAuth);

  await ok('isolate', 'n1');
  await ok('put', 'order-1', 'book');
  await ok('kill', 'n1');
  await ok('failover');
  const { exit, stdout } = await say(['lost']);
  expect(exit).toBe(1);
  expectSample('docs/lost-writes.md', 'stranded on n1', stdout, ['1@n1/3', '08:33:48.929']);
});

test.runIf(await isEngineInstalled('postgres'))(
  '`lost` lists a dropped row, as the manual shows',
  async () => {
    const { ok, say } = await cluster('--engine', 'postgres', '--nodes', '2');
    await ok('sql', 'create table orders(id int primary key, item text)');
    await ok('wait', 'caught-up');

    await ok('isolate', 'n1');
    await ok('sql', "insert into orders values (3, 'lamp')");
    await ok('kill', 'n1');
    await ok('failover');
    const { exit, stdout } = await say(['lost']);
    expect(exit).toBe(2);
    expectSample('docs/lost-writes.md', 'dropped: 1 committed change', stdout);
  },
);
