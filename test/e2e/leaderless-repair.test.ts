// @module-tag full
import { expect, test } from 'vitest';
import { longLimit } from '../support/limits.ts';
import { startInMode } from './typing.ts';

const startLeaderless = (flags: string) => startInMode('leaderless', flags);

test(
  'hints and settings outlive their node and the supervisor, and a reset ends both',
  { tags: 'commit' },
  async () => {
    const { type, ok, json } = await startLeaderless('--nodes 4 --read-repair off');
    await type('set sloppy=on', 'kill n3', 'wait suspects');
    expect(await ok('put', 'basket', 'milk', '--w', 'all')).toContain('(n1 and n2) and n4 in place of n3');
    await type('kill n4', 'start n4');
    expect(await json('hints', '--keys')).toMatchObject({
      held: 1,
      silent: ['n3'],
      keys: [{ node: 'n4', home: 'n3', values: ['milk'] }],
    });
    await type('down --keep', 'up', 'wait handed-off');
    expect(await ok('get', 'basket', '--replicas', 'n3')).toBe('milk\n');
    expect(await json('set')).toMatchObject({ settings: { sloppy: 'on' } });
    await type('reset');
    expect(await json('set')).toMatchObject({ settings: { sloppy: 'off' } });
  },
);

test('kept data get a new hint-ttl before a node looks at its hints', async () => {
  const { type, json } = await startLeaderless('--nodes 4 --sloppy on');
  await type(
    'kill n3',
    'wait suspects',
    'put basket milk --w all',
    'kill n4',
    'set hint-ttl=0s',
    'down --keep',
  );
  await type('up --hint-ttl 1h', 'wait handed-off');
  expect(await json('hints')).toMatchObject({ delivered: 1, expired: 0 });
});

test('a repair that cannot compare two nodes says so', async () => {
  const { type, say } = await startLeaderless('--nodes 2');
  await type('isolate n2', 'wait suspects');
  expect(await say(['repair'])).toMatchObject({
    exit: 9,
    stderr: expect.stringMatching(/n2 did not answer n1[^]*replab heal/),
  });
});

test('all nodes are replaced under load, and clients lose and miss nothing', async () => {
  const { type, json } = await startLeaderless('--nodes 3');
  for (const workload of ['set --reads 0%', 'register'])
    await type(`load ${workload} --rate 30/s --background --repair`);
  await type(
    'node add',
    'node rm n1',
    'kill n2',
    'node add',
    'expect-exit 8 -- node rm n2',
    'node rm n2 --force',
    'node add',
    'wait moved',
  );
  const { moved } = await json<{ moved: { partitions: number } }>('node', 'rm', 'n3');
  expect(moved.partitions).toBeGreaterThan(100);
  await type('load stop l1', 'load stop l2', 'check l1 --as lost-writes', 'check l2 --as staleness', 'diff');
});

test('a write that only a dead home has moves when this home is back', async () => {
  const { type, ok, json } = await startLeaderless('--nodes 2 --read-repair off');
  const keys = Array.from({ length: 12 }, (_, i) => `k${i}`);
  await type('link n1:n2 --loss 100% --class store', ...keys.map((key) => `put ${key} v --at n1 --w one`));
  await type('kill n1', 'heal', 'node add', 'start n1', 'wait moved', 'wait handed-off', 'wait suspects');
  expect((await json<{ delivered: number }>('hints')).delivered).toBeGreaterThan(0);
  for (const key of keys) expect(await ok('get', key)).toBe('v\n');
});

test('a move that was stuck ends after the next start, and a removal that fails is undone', async () => {
  const { type, ok } = await startLeaderless('--nodes 2 --n 1');
  await type('load set --ops 60', 'kill n2', 'expect-exit 5 -- node add', 'expect-exit 8 -- repair');
  await type(
    'down --keep',
    'up',
    'wait moved',
    'wait handed-off',
    'kill n1',
    'expect-exit 8 -- node rm n1 --force',
    'start n1',
    'wait moved',
  );
  expect(await ok('expect', '$sum(nodes.keys) = 60 and $min(nodes.keys) > 0')).toMatch(/^true/);
});

test('homes are not called equal while a write is only in hints', async () => {
  const { type, say } = await startLeaderless('--nodes 5 --sloppy on');
  await type('partition n1,n2,n3/n4,n5', 'wait suspects', 'put basket milk --at n4');
  expect(await say(['diff'])).toMatchObject({
    exit: 2,
    stdout: expect.stringContaining('holds hints for it'),
  });
});

test('the levels of a load count, whatever the settings become', async () => {
  const { type, json } = await startLeaderless('--nodes 2');
  await type('load register --w all --r all --background', 'set w=1 r=1');
  await type(`expect '$sum(nodes.keys) >= 20' --within ${longLimit}`, 'load stop');
  const { claims } = await json<{ claims: { name: string }[] }>('check', 'l1');
  expect(claims.find(({ name }) => name === 'staleness')).toMatchObject({ promise: { state: 'promised' } });
});
