import { expect, test } from 'vitest';
import { partitionOf } from '../../../src/replication/leaderless/ring.ts';
import { Pump } from './pump.ts';
import { del, get, put, siblings } from './requests.ts';
import { key, neighbour } from './solo.ts';

const alone = { w: 'one', r: 'one', 'read-repair': 'off' };

/** Carries out writes at n1, which reach the other nodes or are lost. */
function write(pump: Pump, reach: 'all' | 'n1', ...requests: readonly Parameters<Pump['run']>[1][]): void {
  pump.copies = ({ message }) => (reach === 'n1' && message.class === 'store' ? 0 : 1);
  for (const request of requests) pump.run('n1', request);
  pump.pass(10);
}

test('a pull descends only into a partition that differs, and copies only the key that differs', () => {
  const pump = new Pump(2, alone);
  write(pump, 'all', put('x', 'v'), put(neighbour, 'v'));
  write(pump, 'n1', put(key, 'v'));
  const { counts } = pump.repair('n2');
  expect(counts).toMatchObject({ exchanges: 3, hashesCompared: 3, keysCompared: 2, keysCopied: 1 });
  expect(pump.sent.at(-1)!.message).toMatchObject({ answer: { rows: [[key, {}]] } });
  expect(pump.sent.at(-1)!.message).toHaveProperty('answer.floors', {});
  expect(pump.events).toEqual([{ name: 'repaired', from: 'n1', keys: 1, bytes: counts.bytesCopied }]);
  expect(Math.min(counts.bytesCopied, counts.bytesCompared)).toBeGreaterThan(0);
});

test.for([
  ['asks for no key that the peer lacks', neighbour, { exchanges: 2, keysCompared: 1, keysCopied: 0 }],
  ['does not count a key of which the peer has less', key, { exchanges: 3, keysCompared: 1, keysCopied: 0 }],
] as const)('a pull %s', ([, missed, counts]) => {
  const pump = new Pump(2, alone);
  write(pump, 'all', put(key, 'old'));
  write(pump, 'n1', put(missed, 'new'));
  expect(pump.repair('n1').counts).toMatchObject(counts);
});

test('homes with equal keys still learn the clock of each other, without comparing keys', () => {
  const pump = new Pump(2, alone);
  write(pump, 'n1', put(key, 'missed'));
  write(pump, 'all', put(key, 'v'));
  expect(pump.repair('n2').counts).toMatchObject({ exchanges: 2, hashesCompared: 3, keysCompared: 0 });
  expect(pump.repair('n2').counts).toMatchObject({ exchanges: 1 });
});

test.for([
  [16, 3],
  [17, 4],
] as const)(
  'a partition of more than 16 keys has buckets: %i keys need %i exchanges',
  ([count, exchanges]) => {
    const keys: string[] = [];
    for (let i = 0; keys.length < count; i += 1) if (partitionOf(`k${i}`) === 0) keys.push(`k${i}`);
    const pump = new Pump(2, alone);
    write(pump, 'n1', ...keys.map((one) => put(one, 'v')));
    expect(pump.repair('n2').counts).toMatchObject({ exchanges, keysCopied: count });
  },
);

test('two nodes compare only the partitions that both keep', () => {
  const pump = new Pump(2, { ...alone, n: '1' });
  write(pump, 'all', put(key, 'v'));
  for (const node of pump.members)
    expect(pump.repair(node).counts).toMatchObject({ exchanges: 1, hashesCompared: 1 });
});

test('a home takes over the floor of a peer, and removes only the tombstones that it covers', () => {
  const pump = new Pump(2, alone);
  write(pump, 'all', put(key, 'v'), del(key));
  pump.repair('n1');
  pump.copies = ({ message }) => (message.class === 'store' ? 0 : 1);
  for (const request of [put(neighbour, 'v'), del(neighbour)]) pump.run('n2', request);
  expect(pump.repair('n2', false).counts).toMatchObject({ keysCopied: 0, tombstonesCollected: 1 });
  expect(pump.status('n2').tombstones).toBe(1);
});

test.for([
  ['removes a value whose tombstone the peer has collected', [], []],
  ['replaces such a value by the one that was written since', [put(key, 'new')], ['new']],
] as const)('on an old copy of a disk, a pull %s', ([, later, values]) => {
  const pump = new Pump(2, alone);
  write(pump, 'all', put(key, 'old'));
  const restore = pump.save('n2');
  write(pump, 'all', del(key));
  pump.repair('n1');
  write(pump, 'all', ...later);
  restore();
  expect(pump.repair('n2').counts).toMatchObject({ keysCopied: 1 });
  expect(pump.run('n2', get(key))).toMatchObject(siblings(...values));
  expect(pump.repair('n2').counts).toMatchObject({ exchanges: 1 });
});
