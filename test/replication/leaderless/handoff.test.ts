import { expect, test } from 'vitest';
import { batchCharacters } from '../../../src/replication/leaderless/batch.ts';
import { key, neighbour, Solo, version } from './solo.ts';

const [first, second] = [version('n2', 1, 'first'), version('n2', 2, 'second')];
const forN3 = { home: 'n3' };

/** n4 has just sent its hint to n3. */
function delivering(options = {}): Solo {
  const node = new Solo('n4', options);
  node.receive(first, forN3);
  node.pass(100);
  expect(node.news()).toEqual(['handoff n3']);
  return node;
}

test('a hint is sent every 500 ms until its home confirms it', () => {
  const node = delivering();
  node.hear('n3', { class: 'stored', id: 'of another message' });
  node.pass(400);
  expect(node.news()).toEqual([]);
  node.pass(100);
  expect(node.news()).toEqual(['handoff n3']);
  node.confirm('n3');
  node.pass(600);
  expect(node.news()).toEqual([]);
  expect(node.status.hints).toEqual({ held: {}, created: 1, delivered: 1, expired: 0, moved: 0 });
  expect(node.events).toEqual([{ name: 'hints-delivered', home: 'n3', count: 1 }]);
});

test.for([
  { why: 'has not heard its home', silent: ['n3'] },
  { why: 'suspects its home', suspects: ['n3'] },
  { why: 'has a full disk', isFull: true },
])('a hint waits while its node $why', ({ silent = [], suspects, isFull = false }) => {
  const node = new Solo('n4', {}, { silent });
  if (suspects !== undefined) node.suspect(...suspects);
  node.receive(first, forN3);
  node.fill(isFull);
  node.pass(100);
  expect(node.news()).toEqual([]);
  node.silent.clear();
  node.fill(false);
  node.pass(100);
  expect(node.news()).toEqual(['handoff n3']);
});

test.for<readonly [string, (node: Solo) => void]>([
  ['has got a newer write', (node) => node.receive(second, forN3)],
  ['is on a full disk', (node) => node.fill()],
  ['was sent in an earlier layout', (node) => node.configure({}, {})],
])('a confirmation does not remove a hint that %s', ([, act]) => {
  const node = delivering();
  act(node);
  node.confirm('n3');
  expect(node.status.hints).toEqual({ held: { n3: 1 }, created: 1, delivered: 0, expired: 0, moved: 0 });
});

test('a hint expires hint-ttl after its last write', () => {
  const node = delivering({ 'hint-ttl': '300ms' });
  node.receive(second, forN3);
  node.confirm('n3');
  node.pass(200);
  expect(node.status.hints.held).toEqual({ n3: 1 });
  node.pass(100);
  expect(node.status.hints).toEqual({ held: {}, created: 1, delivered: 0, expired: 1, moved: 0 });
  expect(node.events).toEqual([{ name: 'hints-expired', count: 1 }]);
});

test('large hints go one batch after the other, and one event counts them all', () => {
  const node = new Solo('n4');
  for (const one of [key, neighbour])
    node.receive(version('n2', 1, 'v'.repeat(batchCharacters)), { ...forN3, key: one });
  node.pass(100);
  node.confirm('n3');
  expect([node.news(), node.status.hints.held]).toEqual([['handoff n3', 'handoff n3'], { n3: 1 }]);
  node.pass(100);
  node.confirm('n3');
  node.pass(100);
  expect(node.events).toEqual([{ name: 'hints-delivered', home: 'n3', count: 2 }]);
});

test('a hint for a former home goes to the present ones, which may include its own node', () => {
  const node = delivering();
  node.configure({}, { nodes: ['n1', 'n2', 'n4', 'n5'] });
  node.pass(200);
  expect(node.status.keys).toBe(1);
  expect(node.status.hints).toEqual({
    held: { n1: 1, n2: 1 },
    created: 3,
    delivered: 0,
    expired: 0,
    moved: 1,
  });
  expect(node.news()).toEqual(['handoff n1', 'handoff n2']);
});
