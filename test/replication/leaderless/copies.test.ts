import { describe, expect, test } from 'vitest';
import { del, put } from './requests.ts';
import { having, key, neighbour, Solo, threeNodes, version } from './solo.ts';

const write = { ...put(key, 'v'), client: 'ann' };

test('a write is repeated every 500 ms to the homes that have not confirmed it', () => {
  const node = new Solo('n1', { w: 'all' });
  node.ask(write);
  expect(node.news()).toEqual(['store n2', 'store n3']);
  node.confirm('n2');
  node.pass(400);
  expect(node.news()).toEqual([]);
  node.pass(100);
  expect(node.news()).toEqual(['store n3']);
  expect(node.outcomes).toEqual([]);
  node.confirm('n3');
  expect(node.outcomes).toMatchObject([{ type: 'ok', copies: 3, holders: threeNodes }]);
  expect(node.outcomes[0]).not.toHaveProperty('standIns');
});

test('a strict write also goes to a suspected home', () => {
  const node = new Solo('n1');
  node.suspect('n3');
  node.ask(write);
  expect(node.news()).toEqual(['store n2', 'store n3']);
});

test('a strict write ends with its answer, and leaves no hint', () => {
  const node = new Solo('n1');
  node.ask(write);
  node.confirm('n2');
  expect([node.status.pending, node.status.hints.held]).toEqual([0, {}]);
  node.confirm('n3');
  expect(node.outcomes).toMatchObject([{ type: 'ok', copies: 2 }]);
});

test('each write has its own deadline', () => {
  const node = new Solo('n1', { 'write-timeout': '250ms' });
  node.ask(write);
  node.configure({ 'write-timeout': '50ms' });
  node.ask({ ...write, ...put(neighbour, 'v') });
  node.configure({ 'write-timeout': '450ms' });
  node.ask(write);
  const answered = [49, 1, 199, 1, 199, 1].map((ms) => {
    node.pass(ms);
    return node.outcomes.length;
  });
  expect(answered).toEqual([0, 1, 1, 2, 2, 3]);
  expect(node.events[0]).toEqual({ name: 'write-unknown', at: '0@n1/2', code: 'not-replicated', copies: 1 });
});

test('a confirmation for an earlier replica of the process does not count for a new write', () => {
  const node = new Solo('n1');
  node.ask(write);
  const { id } = node.sent[0] as { id: string };
  node.pass(1);
  node.recreate();
  node.ask(write);
  node.hear('n2', { class: 'stored', id });
  expect(node.outcomes).toEqual([]);
});

describe('a sloppy write', () => {
  test.for<readonly [string, object, (node: Solo) => void]>([
    ['confirms', {}, (node) => node.confirm('n3')],
    ['is silent for 500 ms', { n3: 1 }, (node) => node.pass(500)],
    ['is silent until the layout changes', { n3: 1 }, (node) => node.configure({}, {})],
  ])('stays open after its answer until the last home %s', ([, hints, end]) => {
    const node = new Solo('n1', { sloppy: 'on' });
    node.ask(write);
    node.confirm('n2');
    expect(node.status.pending).toBe(1);
    end(node);
    expect([node.status.pending, node.status.hints.held]).toEqual([0, hints]);
    expect(node.outcomes).toMatchObject([{ type: 'ok', holders: ['n1', 'n2'] }]);
    expect(node.sent.filter((message) => message.class === 'store')).toHaveLength(2);
  });

  test('that was acknowledged gets no second answer at its deadline', () => {
    const node = new Solo('n1', { sloppy: 'on', 'write-timeout': '50ms' });
    node.ask(write);
    node.confirm('n2');
    node.pass(50);
    expect(node.outcomes).toMatchObject([{ type: 'ok' }]);
    expect(node.status.hints.held).toEqual({ n3: 1 });
  });

  test('leaves the hint for a suspected home to its stand-in', () => {
    const node = new Solo('n1', { sloppy: 'on' });
    node.suspect('n3');
    node.ask(write);
    expect(node.news()).toEqual(['store n2', 'hint n4']);
    node.confirm('n2');
    expect(node.status.pending).toBe(1);
    node.confirm('n4');
    expect([node.status.pending, node.status.hints.held]).toEqual([0, {}]);
  });

  test('keeps a hint at once for a suspected home without a stand-in', () => {
    const node = new Solo('n1', { sloppy: 'on' }, { nodes: threeNodes });
    node.suspect('n3');
    node.ask(write);
    node.confirm('n2');
    expect([node.status.pending, node.status.hints.held]).toEqual([0, { n3: 1 }]);
  });
});

describe('a deletion that copies the tombstone which it has found', () => {
  const tombstone = version('n2', 1, null);

  test.for([
    ['counts its own disk', false, ['n1', 'n2']],
    ['does not count its own disk if that is full', true, ['n2', 'n3']],
  ] as const)('%s', ([, isFull, holders]) => {
    const node = new Solo('n1', { sloppy: 'on' });
    node.ask(del(key));
    node.fill(isFull);
    node.show('n2', tombstone);
    node.fill(false);
    node.confirm('n2', 'n3');
    expect(node.outcomes).toMatchObject([{ type: 'ok', result: { count: 0 }, holders }]);
    expect(node.status.hints.held).toEqual({});
  });

  test.for([
    ['counts the hint of its own node', false, [{ type: 'ok' }]],
    ['does not count a hint that its full disk has refused', true, []],
  ] as const)('%s', ([, isFull, outcomes]) => {
    const node = new Solo('n4', { sloppy: 'on' });
    node.suspect(...threeNodes);
    node.ask({ ...del(key), ...having(tombstone) });
    node.fill(isFull);
    node.show('n5', tombstone);
    node.confirm('n5');
    expect(node.outcomes).toMatchObject(outcomes);
  });
});
