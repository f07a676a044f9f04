import { expect, test } from 'vitest';
import type { LinkConditions } from '../../../../src/model/fault-params.ts';
import type { ModeOptions } from '../../../../src/replication/protocol.ts';
import { singleLeaderStage, type SingleLeaderStage } from './stage.ts';

/** n3 is down while the others take 200 KB. */
function missWrites(options: ModeOptions = {}): SingleLeaderStage {
  const stage = singleLeaderStage({
    name: 'snapshots',
    nodes: ['n1', 'n2', 'n3'],
    options: { 'log-keep': '1KB', 'election-timeout': '600ms', ...options },
  });
  stage.begin();
  stage.kill('n3');
  for (let i = 0; i < 400; i += 1) stage.put('n1', `k${i}`, `${i} `.padEnd(500, '.'));
  stage.run(1000);
  return stage;
}

function beginCopy(stage: SingleLeaderStage, link: Partial<LinkConditions>): void {
  const sound = { delayMs: 0, jitterMs: 0, bytesPerSecond: null, loss: 0, duplicate: 0, reorder: 0 };
  stage.fault({
    kind: 'link',
    from: ['n1'],
    to: ['n3'],
    both: true,
    lanes: [],
    classes: [],
    ...sound,
    ...link,
  });
  stage.start('n3');
  stage.runUntil('n3', ({ copy }) => (copy?.bytes ?? 0) > 20_000);
}

function countTraces(stage: SingleLeaderStage, name: string): number {
  return stage.dialogue.text().split(new RegExp(name.replace('-', '[- ]'))).length - 1;
}

function finishWithOneSnapshot(stage: SingleLeaderStage): void {
  stage.runUntil('n3', ({ copy }) => copy === null);
  stage.heal();
  stage.run(1000);
  stage.whole();
  expect(['snapshot-taken', 'caught-up'].map((name) => countTraces(stage, name))).toEqual([1, 1]);
}

test('on a slow link the copy uses the bandwidth, and heartbeats still arrive in time', () => {
  const stage = missWrites();
  beginCopy(stage, { bytesPerSecond: 20_000 });
  // The rest of the data alone take 9 s. Heartbeats and the other fields of the messages also need bandwidth.
  for (let ms = 0; ms < 16_000; ms += 100) {
    stage.run(100);
    expect(stage.status('n3')!.suspects).toEqual([]);
  }
  expect(stage.status('n3')!.keys).toBe(400);
  finishWithOneSnapshot(stage);
});

test('a copy resumes after loss, duplicates, reordering and a reset connection', () => {
  const stage = missWrites();
  beginCopy(stage, { loss: 0.2, duplicate: 0.2, reorder: 0.2 });
  stage.fault({ kind: 'cut', from: ['n1'], to: ['n3'], reset: true });
  stage.run(3000);
  expect(stage.status('n3')!.copy?.phase).toBe('copying');
  stage.heal();
  finishWithOneSnapshot(stage);
});

test('a locking copy holds writes back, but no other reads; a dead receiver ends the lock, and then the copy', () => {
  const stage = missWrites({ snapshot: 'locking' });
  beginCopy(stage, { bytesPerSecond: 50_000 });
  const answered: string[] = [];
  stage.request('n1', { op: { kind: 'put', key: 'k1', value: 'new' } }, () => answered.push('put k1'));
  for (const key of ['k1', 'k2']) stage.request('n1', { op: { kind: 'get', key } }, () => answered.push(key));
  stage.run(2000);
  expect(answered).toEqual(['k2']);
  stage.kill('n3');
  stage.run(1000);
  expect([answered.length, countTraces(stage, 'snapshot-abandoned')]).toEqual([3, 0]);
  stage.run(10_000);
  expect(countTraces(stage, 'snapshot-abandoned')).toBe(1);
});

test('a follower trims like its leader, and takes a snapshot if a forced promotion forks below its base', () => {
  const stage = missWrites();
  expect(stage.status('n2')!.base).toEqual(stage.status('n1')!.base);
  stage.kill('n1');
  stage.start('n3');
  stage.operator.promote('n3', true);
  stage.runUntil('n2', ({ keys }) => keys === 0);
  expect(stage.status('n2')!.discarded).toMatchObject([{ from: 401, to: 402 }]);
  expect(stage.dialogue.text()).toMatch(/unlisted\W+398/);
});
