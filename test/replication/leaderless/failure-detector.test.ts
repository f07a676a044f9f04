import { expect, test } from 'vitest';
import { diskOf } from '../../../src/replication/node-id.ts';
import { Solo, threeNodes } from './solo.ts';

test('a peer is suspected once its silence exceeds the election timeout, and until its next heartbeat', () => {
  const node = new Solo('n1');
  node.silent.add('n2');
  node.pass(300);
  expect(node.status.suspects).toEqual([]);
  node.pass(100);
  expect(node.status.suspects).toEqual(['n2']);
  node.pass(200);
  node.silent.clear();
  node.pass(200);
  expect(node.status.suspects).toEqual([]);
  expect(node.events).toEqual([
    { name: 'suspected', node: 'n2' },
    { name: 'unsuspected', node: 'n2' },
  ]);
});

test.for([
  ['a later heartbeat ends', 2, 2, 51, []],
  ['a duplicate heartbeat does not end', 2, 2, 50, ['n2']],
  ['a delayed heartbeat does not end', 2, 2, 49, ['n2']],
  ['a heartbeat of a later process ends', 2, 3, 1, []],
  ['a heartbeat of an earlier process does not end', 2, 1, 99, ['n2']],
  ['a heartbeat of a later disk ends', 3, 1, 1, []],
  ['a heartbeat of an earlier disk does not end', 1, 3, 99, ['n2']],
] as const)('%s a suspicion', ([, disk, boot, sentAt, suspects]) => {
  const node = new Solo('n1');
  node.hear('n2', { class: 'heartbeat', sentAt: 50, startedAt: 0 }, { disk: diskOf('n2', 2), boot: 2 });
  node.suspect('n2');
  node.hear('n2', { class: 'heartbeat', sentAt, startedAt: 0 }, { disk: diskOf('n2', disk), boot });
  expect(node.status.suspects).toEqual(suspects);
});

test('a new layout keeps what is known of the peers that stay, and forgets the others', () => {
  const node = new Solo('n1', {}, { silent: ['n3'] });
  node.configure({}, { nodes: threeNodes });
  expect(node.status.heard).toEqual(['n2']);
  node.suspect('n4', 'n5');
  expect(node.events).toEqual([{ name: 'suspected', node: 'n3' }]);
});
