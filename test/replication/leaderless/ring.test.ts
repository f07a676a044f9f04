import { expect, test } from 'vitest';
import { partitionOf } from '../../../src/replication/leaderless/ring.ts';
import { placeOn } from './placed.ts';

function homesOf(partition: number, nodes: readonly string[], n: number): readonly string[] {
  return placeOn(nodes, n).ring.place(partition).readers;
}

const members = Array.from({ length: 10 }, (_, i) => `n${i + 1}`);
const partitions = Array.from({ length: 256 }, (_, partition) => partition);

test('places stay as they are, because stored keys must be found again', () => {
  expect(['x', 'cart:7', 'é'].map(partitionOf)).toEqual([128, 110, 67]);
  expect([0, 100, 255].map((partition) => homesOf(partition, members, 3).join())).toEqual([
    'n8,n9,n4',
    'n6,n4,n7',
    'n5,n1,n9',
  ]);
});

test('each node has its share of the partitions, and each partition its share of the keys', () => {
  const shares = members.map(
    (node) => partitions.filter((partition) => homesOf(partition, members, 3).includes(node)).length,
  );
  expect(Math.min(...shares)).toBeGreaterThan(0.7 * 76.8);
  expect(Math.max(...shares)).toBeLessThan(1.3 * 76.8);
  const keys = partitions.map(() => 0);
  for (let i = 0; i < 25_600; i += 1) keys[partitionOf(`key:${i}`)]! += 1;
  expect(Math.min(...keys)).toBeGreaterThan(50);
  expect(Math.max(...keys)).toBeLessThan(150);
});

test('a new node takes over its share, and no other partition moves', () => {
  for (const partition of partitions) {
    const before = homesOf(partition, members.slice(0, 9), 3);
    const after = homesOf(partition, members, 3);
    expect(after.filter((node) => node !== 'n10')).toEqual(before.slice(0, after.includes('n10') ? 2 : 3));
  }
});
