import { expect, test } from 'vitest';
import { partitionOf } from '../../../src/replication/leaderless/ring.ts';
import { fiveNodes, Solo, version } from './solo.ts';

/** n4 is a home of two keys. Once n1 has joined, it keeps only `a`, which n1 does not have. */
function beforeJoin(versions = version('n2', 2, 'v')): Solo {
  const node = new Solo('n4', { tombstones: '0s' }, { nodes: fiveNodes.slice(1) });
  node.receive(versions);
  node.receive(version('n2', 1, 'v'), { key: 'a' });
  node.pass(100);
  node.events.length = 0;
  return node;
}

test.for([
  ['keys', version('n2', 2, 'v')],
  ['only a clock', version('n2', 1, null)],
] as const)('a former home drops a partition that has %s, once', ([, versions]) => {
  const node = beforeJoin(versions);
  node.configure({}, { nodes: fiveNodes });
  expect(node.status).toMatchObject({ leftover: 1, shared: { n1: 0 } });
  expect(Object.keys(node.status.shared)).toEqual(['n1', 'n2', 'n3', 'n5']);
  node.pass(100);
  node.configure({}, {});
  node.pass(100);
  expect(node.status).toMatchObject({ keys: 1, leftover: 0, hints: { created: 0 } });
  expect(node.events).toEqual([{ name: 'partitions-dropped', count: 1 }]);
});

test('a full disk keeps its partitions', () => {
  const node = beforeJoin();
  node.configure({}, { nodes: fiveNodes });
  node.fill();
  node.pass(100);
  expect(node.status).toMatchObject({ keys: 2, leftover: 1 });
});

test('a former home that was down during the move turns its keys into hints', () => {
  const node = beforeJoin();
  node.recreate({ nodes: fiveNodes });
  node.pass(100);
  expect([node.status.keys, node.status.hints.held]).toEqual([1, { n1: 1, n2: 1, n3: 1 }]);
});

test('anti-entropy leaves out a partition that waits to be dropped', () => {
  const node = beforeJoin();
  node.configure({}, { nodes: fiveNodes });
  node.hear('n2', { class: 'repair', id: 'm', layout: 2, question: { about: 'root', hash: 0 } });
  expect(node.sent.at(-1)).toMatchObject({
    answer: { partitions: [[partitionOf('a'), expect.any(Number)]] },
  });
});
