import { describe, expect, test } from 'vitest';
import { partitionOf } from '../../../src/replication/leaderless/ring.ts';
import { Pump } from './pump.ts';
import { del, get, put, siblings } from './requests.ts';

const noRepair = { 'read-repair': 'off' };

function keysOfOnePartition(count: number): readonly string[] {
  const keys: string[] = [];
  for (let i = 0; keys.length < count; i += 1) if (partitionOf(`k${i}`) === 0) keys.push(`k${i}`);
  return keys;
}

function countTombstones(pump: Pump): readonly number[] {
  return pump.members.map((node) => pump.status(node).tombstones);
}

describe('anti-entropy', () => {
  test('finds one key among many with four exchanges, and equal nodes need one', () => {
    const pump = new Pump(2, { ...noRepair, w: '1', r: '1' });
    const keys = keysOfOnePartition(400);
    for (const key of keys) pump.run('n1', put(key, 'old'));
    pump.pass(10);
    pump.stop('n2');
    pump.run('n1', put(keys[7]!, 'new'));
    pump.pass(10);
    pump.restart('n2');
    const { counts } = pump.repair('n2');
    expect(counts).toMatchObject({ exchanges: 4, keysCopied: 1 });
    expect(counts.keysCompared + counts.hashesCompared).toBeLessThan(60);
    expect(pump.run('n2', get(keys[7]!))).toMatchObject(siblings('new'));
    expect(pump.repair('n2').counts).toMatchObject({ exchanges: 1, keysCompared: 0 });
  });

  test('fills an empty disk in batches, although messages are lost', () => {
    const pump = new Pump(3);
    const wipe = pump.save('n3');
    for (let i = 0; i < 700; i += 1) pump.run('n1', put(`k${i}`, 'v'.repeat(500)));
    pump.pass(10);
    wipe();
    const questions = new Map<string, object>();
    pump.copies = ({ message }) => {
      if (message.class !== 'repair') return 1;
      if (!questions.has(message.id)) questions.set(message.id, message);
      return questions.get(message.id) === message ? 0 : 2;
    };
    expect(pump.repair('n3')).toMatchObject({ complete: ['n1', 'n2'], counts: { keysCopied: 700 } });
    expect(pump.status('n3').shared['n1']).toBe(pump.status('n1').shared['n3']);
  });

  test('names the peers that it could not compare', () => {
    const pump = new Pump(3);
    pump.stop('n2');
    expect(pump.repair('n1')).toMatchObject({ complete: ['n3'], failed: [{ why: 'n2 did not answer n1' }] });
    pump.fill('n1', true);
    expect(pump.repair('n1').failed[1]).toEqual({ node: 'n3', why: 'the disk of n1 is full' });
  });
});

describe('tombstones', () => {
  test.for([
    ['safe', [1, 1, 0], []],
    ['0s', [0, 0, 0], ['1']],
  ] as const)('%s, while a home is down', ([tombstones, kept, values]) => {
    const pump = new Pump(3, { ...noRepair, tombstones, 'anti-entropy': '200ms' });
    pump.run('n1', { ...put('x', '1'), level: 'all' });
    pump.stop('n3');
    pump.run('n1', del('x'));
    pump.pass(2000);
    expect(countTombstones(pump)).toEqual(kept);
    pump.restart('n3');
    pump.pass(2000);
    expect(countTombstones(pump)).toEqual([0, 0, 0]);
    expect(pump.run('n1', { ...get('x'), replicas: ['n1'] })).toMatchObject(siblings(...values));
  });

  test.for(['dotted', 'vectors'])('%s: an old copy brings nothing back after the collection', (versions) => {
    const pump = new Pump(3, { ...noRepair, versions, w: 'all' });
    pump.run('n1', put('x', '1'));
    const restore = pump.save('n3');
    pump.run('n2', del('x'));
    for (const node of [...pump.members, ...pump.members]) pump.repair(node);
    expect(countTombstones(pump)).toEqual([0, 0, 0]);
    restore();
    pump.pass(200);
    expect(pump.run('n3', { ...get('x'), level: 'one' })).toMatchObject(siblings('1'));
    expect(pump.run('n3', get('x'))).toMatchObject(siblings());
    for (const node of pump.members) pump.repair(node);
    for (const node of pump.members) expect(pump.status(node)).toMatchObject({ keys: 0, tombstones: 0 });
    pump.run('n1', put('x', '2'));
    expect(pump.run('n3', get('x'))).toMatchObject(siblings('2'));
  });
});

test('with lww, a tombstone outlasts a repair, because an older write may wait in a hint', () => {
  const pump = new Pump(5, { versions: 'lww', sloppy: 'on', 'anti-entropy': '200ms' });
  const { homes, others } = pump.placesOf('x');
  pump.stop(...homes);
  pump.run(others[0]!, put('x', 'old'));
  expect(pump.run(others[0]!, del('x'))).toMatchObject({ type: 'refused', code: 'unavailable' });
  pump.stop(...others);
  for (const home of homes) pump.restart(home);
  pump.run(homes[0]!, put('x', 'new'));
  pump.run(homes[0]!, del('x'));
  pump.pass(2000);
  for (const node of others) pump.restart(node);
  pump.pass(2000);
  expect(pump.run(homes[0]!, get('x'))).toMatchObject(siblings());
});

test('a large answer of small keys is not sent again while it may be on its way', () => {
  const pump = new Pump(2);
  const wipe = pump.save('n2');
  for (let i = 0; i < 400; i += 1) pump.run('n1', put(`k${i}`, 'v'));
  wipe();
  pump.copies = ({ message }) => (message.class === 'repaired' && message.answer?.about === 'keys' ? 0 : 1);
  pump.configure({ 'anti-entropy': '100ms' });
  pump.pass(1800);
  expect(
    pump.sent.filter(({ message }) => message.class === 'repaired' && message.answer?.about === 'keys'),
  ).toHaveLength(1);
});
