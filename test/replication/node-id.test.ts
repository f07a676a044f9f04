import { expect, test } from 'vitest';
import {
  diskName,
  diskOf,
  isNodeId,
  isNodeName,
  noDisk,
  nodeList,
  parseDisk,
} from '../../src/replication/node-id.ts';

test("nodes are n1 to n1023, and a user's program also has n0", () => {
  const texts = ['n0', 'n1', 'n1023', 'n1024', 'n01', 'eu'];
  expect(texts.filter(isNodeId)).toEqual(['n1', 'n1023']);
  expect(texts.filter(isNodeName)).toEqual(['n0', 'n1', 'n1023']);
});

test.for([
  ['-', noDisk],
  ['n2', 2],
  ['n2.3', 2050],
] as const)('the disk %s has the id %i', ([name, disk]) => {
  expect([diskName(disk), parseDisk(name)]).toEqual([name, disk]);
});

test('the disks of n0 have ids of their own', () => {
  expect([diskOf('n0'), diskOf('n0', 2), diskOf('n2', 3)].map(diskName)).toEqual(['n0', 'n0.2', 'n2.3']);
});

test.for(['n1024', 'n2.0', 'eu'])('%s names no disk', (text) => {
  expect(parseDisk(text)).toBeNull();
});

test('a sentence lists nodes by number', () => {
  expect([nodeList(['n10', 'n2', 'n1']), nodeList([])]).toEqual(['n1, n2 and n10', 'none']);
});
