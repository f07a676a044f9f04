import { expect, test } from 'vitest';
import { cluster } from './replab.ts';

test('a node that still copies is never offered --force', async () => {
  const { ok, say } = await cluster('--nodes', '1');
  await ok('put', 'large', '0'.repeat(100_000));
  await ok('node', 'add', '--bandwidth', '1KB/s', '--background');
  const { stderr } = await say(['switchover', 'n2']);
  expect(stderr).toMatch(/n2 cannot lead before it has caught up.*caught-up n2/s);
  expect(stderr).not.toContain('--force');
});

test('the advice leads out of a split brain, also after both leaders were shut down', async () => {
  const { ok, say } = await cluster('--nodes', '2', '--fencing', 'off', '--rejoin', 'keep');
  const advise = async (line: string): Promise<string> => (await say(line.split(' '))).stderr;
  await ok('isolate', 'n1');
  await ok('failover');
  await ok('put', 'x', '1', '--at', 'n1');
  expect(await advise('heal')).toContain('fencing=on');
  expect(await advise('wait caught-up --timeout 1s')).toContain('fencing=on');
  expect(await ok('status')).toContain('will keep it aside');

  await ok('isolate', 'n1');
  expect(await ok('set', 'catch=shoot')).toMatch(/^catch: off -> shoot\nvalid/);
  expect(await ok('set')).toMatch(/^catch +shoot$/m);
  await ok('kill', 'all');
  await ok('heal');
  expect(await advise('put x 2')).toMatch(/`replab start -c \S+ n2`/);
  expect(await advise('start n2')).toContain('fencing=on catch=off');
  await ok('set', 'fencing=on', 'catch=off');
  await ok('start', 'n1');
  await ok('wait', 'caught-up', 'n1', 'n2');
});

test('without a leader, commands say that failover is manual', async () => {
  const { ok, say } = await cluster('--nodes', '2');
  await ok('kill', 'n1');
  for (const line of ['put x 1', 'wait leader --timeout 1s'])
    expect((await say(line.split(' '))).stderr).toMatch(/Failover is manual.*`replab promote/s);
  expect(await ok('status')).toContain('failover is manual');
  await ok('failover');
  expect(await ok('wait', 'leader')).toMatch(/^n2 leads epoch 2@n2 after/);
});

test('a forced promotion without a majority says that it will not last, and what will', async () => {
  const { ok } = await cluster('--nodes', '2');
  expect(await ok('set', 'failover=quorum')).toContain('if either fails, writes stop');
  await ok('wait', 'caught-up');
  await ok('kill', 'n1');
  expect(await ok('promote', 'n2', '--force')).toContain('n2 will step down again');
  await ok('start', 'n1');
  expect(await ok('promote', 'n2', '--force')).not.toContain('step down again');
  await ok('put', 'x', '1');
});
