import { join } from 'node:path';
import { expect, test } from 'vitest';
import { until } from '../support/until.ts';
import { cluster } from './replab.ts';

const program = `node '${join(import.meta.dirname, 'fixtures/telling-node.ts')}'`;

test('of nodes that print no state, commands say only what their answers show', async () => {
  const { ok, say, json, run } = await cluster('--program', `${program} quiet`);
  expect(await json('put', 'x', 'old', '--at', 'n0')).toMatchObject({ copies: null });
  await until('n2 has x', async () => (await say(['get', 'x', '--read', 'n2'])).stdout.includes('old'));
  expect(await ok('isolate', 'n2')).toContain('drops all messages');
  expect(await ok('put', 'x', 'new', '--at', 'n0')).toContain('copies not known');
  const log = await ok('logs', 'n2');
  const { stdout: picture } = await run(['watch', '--once']);
  expect(picture).toMatch(/new \(\d+s ago\).* x +- .*old \(\d+s ago\)/);
  expect(picture).toContain('last answers to clients');
  expect(picture).not.toMatch(/≠|leader|writes\/s|same data/);
  expect(await ok('logs', 'n2')).toBe(log);
  expect(await ok('status')).not.toMatch(/address|EPOCH|KEYS|PORT/);
  for (const words of ['wait converged', 'wait caught-up', 'wait leader', 'ring x', 'repair'])
    expect([words, (await say(words.split(' '))).exit]).toEqual([words, 8]);
  await say(['put', 'crash', '1', '--at', 'n1']);
  await until('the status names the crash', async () =>
    /n1 has ended: .*too short/s.test(await ok('status')),
  );
});

test('nodes that print their state have a leader, a lag and different copies', async () => {
  const { ok, say, run } = await cluster('--program', program);
  expect(await ok('wait', 'leader')).toContain('n0 says that it leads');
  expect(await ok('lag', 'n2', '--pause')).toContain('n2 receives no writes');
  await ok('put', 'x', '1', '--at', '@leader');
  await until(
    'n2 is behind',
    async () =>
      /n2 +follower +1 +0/.test(await ok('status')) && /n1 +follower +1 +1/.test(await ok('status')),
  );
  await ok('wait', 'caught-up', 'n1');
  expect((await say(['wait', 'caught-up', '--timeout', '500ms'])).exit).toBe(5);
  expect((await run(['watch', '--once'])).stdout).toMatch(/n0 \S leader epoch 1.*nothing ≠.*1 behind/s);
});
