import { expect, test } from 'vitest';
import { diskOf } from '../../../src/replication/node-id.ts';
import { Solo, threeNodes } from './solo.ts';

const order = { kind: 'repair', id: 'r', from: ['n1', 'n2', 'n3'], collect: true } as const;
const equal = { class: 'repaired', answer: { about: 'root', partitions: null } };
const differing = { class: 'repaired', answer: { about: 'root', partitions: [[0, 7]] } };
const changed = 'the nodes of the cluster have changed';

/** n1 has asked n2, and will ask n3 next. */
function pulling(): Solo {
  const node = new Solo('n1', {}, { nodes: threeNodes });
  node.obey(order);
  expect(node.news()).toEqual(['repair n2']);
  return node;
}

test('a round pulls from one peer after the other, and ignores a repeated order or a stray answer', () => {
  const node = pulling();
  node.obey(order);
  node.reply('n2', { ...equal, id: 'of another question' });
  expect(node.news()).toEqual([]);
  node.reply('n2', equal);
  node.reply('n3', equal);
  expect(node.status.round).toMatchObject({ running: false, complete: ['n2', 'n3'], failed: [] });
  expect(node.status.antiEntropy).toMatchObject({ rounds: 1, exchanges: 2, bytesCopied: 0 });
  expect(node.events).toEqual([]);
});

test('a question is repeated with growing pauses, and given up after 20 s', () => {
  const node = pulling();
  const sent: string[] = [];
  while (node.now < 20_000) {
    node.pass(100);
    sent.push(...node.news().map((message) => `${node.now / 1000} s: ${message}`));
  }
  const repeated = [0.5, 1, 2, 4, 8, 12, 16].map((s) => `${s} s: repair n2`);
  expect(sent).toEqual([...repeated, '20 s: repair n3']);
});

test('a suspected peer has 2 s for its answer', () => {
  const node = pulling();
  node.silent.add('n2');
  node.pass(1900);
  expect(node.status.round!.failed).toEqual([]);
  node.pass(100);
  expect(node.status.round!.failed).toEqual([{ node: 'n2', why: 'n2 did not answer n1' }]);
});

test('a pull fails if the peer has another layout', () => {
  const node = pulling();
  node.reply('n2', { class: 'repaired', answer: null });
  expect([node.status.round!.failed, node.news()]).toEqual([[{ node: 'n2', why: changed }], ['repair n3']]);
});

test('a pull fails if the peer gets another disk between two answers', () => {
  const node = pulling();
  node.reply('n2', differing);
  node.reply('n2', { class: 'repaired', answer: { about: 'ranges', ranges: [] } }, { disk: diskOf('n2', 2) });
  expect(node.status.round!.failed).toEqual([{ node: 'n2', why: 'n2 has got another disk' }]);
});

test('a new layout ends the round', () => {
  const node = pulling();
  node.configure({}, {});
  const failed = ['n2', 'n3'].map((peer) => ({ node: peer, why: changed }));
  expect(node.status.round).toMatchObject({ running: false, failed });
});

test('a pull from a node that is not in the layout fails', () => {
  const node = new Solo('n1');
  node.obey({ ...order, from: ['n6'] });
  expect(node.status.round).toMatchObject({ running: false, failed: [{ why: 'n1 does not know n6' }] });
});

test.for([
  [1, { about: 'root', partitions: null }],
  [2, null],
] as const)('a peer answers only a question of its own layout: %i', ([layout, answer]) => {
  const node = new Solo('n1');
  node.hear('n2', { class: 'repair', id: 'm', layout, question: { about: 'root', hash: 0 } });
  expect(node.sent).toEqual([{ to: 'n2', class: 'repaired', id: 'm', answer }]);
});

test('a round by the clock begins after the interval, and leaves out suspected peers', () => {
  const node = new Solo('n1', { 'anti-entropy': '500ms' }, { nodes: threeNodes });
  node.suspect('n2');
  node.pass(100);
  expect(node.news()).toEqual([]);
  node.pass(100);
  expect(node.news()).toEqual(['repair n3']);
});
