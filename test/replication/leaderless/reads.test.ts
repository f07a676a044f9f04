import { describe, expect, test } from 'vitest';
import { noVersions } from '../../../src/replication/leaderless/siblings.ts';
import { del, get, put, siblings } from './requests.ts';
import { having, key, Solo, version } from './solo.ts';

const [old, newest] = [version('n2', 1, 'old'), version('n2', 2, 'new')];
const unavailable = { type: 'refused', code: 'unavailable' };
const twoHomes = 'needs 2 of the replicas n1, n2 and n3';

/** n1 has the newest version, and has asked the other homes for theirs. */
function reading(options = {}, request = {}): Solo {
  const node = new Solo('n1', { 'write-timeout': '950ms', ...options });
  node.receive(newest);
  node.ask({ ...get(key), ...request });
  expect(node.news()).toEqual(['fetch n2', 'fetch n3']);
  return node;
}

describe('read repair', () => {
  test.for([
    ['async', ['store n3']],
    ['off', []],
  ] as const)('%s: a stale home whose answer comes late gets %j', ([repair, sent]) => {
    const node = reading({ 'read-repair': repair });
    node.show('n2', newest);
    node.show('n3', old);
    expect(node.news()).toEqual(sent);
    expect(node.outcomes).toMatchObject([{ ...siblings('new'), holders: ['n1', 'n2'] }]);
  });

  test('a duplicate answer causes no second repair', () => {
    const node = reading();
    node.show('n2', old);
    node.show('n2', old);
    expect(node.news()).toEqual(['store n2']);
  });

  test('the status counts repairs, and not writes', () => {
    const node = new Solo('n1');
    node.receive(old);
    expect(node.status.repairs).toBe(0);
    node.ask(get(key));
    node.show('n2', newest);
    expect([node.status.repairs, node.news()]).toEqual([1, ['fetch n2', 'fetch n3']]);
    for (const id of ['first', 'duplicate'])
      node.hear('n2', { class: 'store', id, for: 'read-repair', key, versions: version('n2', 3, 'newer') });
    expect(node.status.repairs).toBe(2);
  });
});

describe('with read-repair=sync, a read', () => {
  const sync = { 'read-repair': 'sync' };

  test.for<readonly [string, (node: Solo) => void, number]>([
    ['is answered when the repaired home confirms', (node) => node.confirm('n2'), 1],
    ['is answered when a late home has what it shows', (node) => node.show('n3', newest), 1],
    ['goes on waiting when a late home is stale too', (node) => node.show('n3', old), 0],
  ])('%s', ([, act, answers]) => {
    const node = reading(sync);
    node.show('n2', old);
    expect(node.outcomes).toEqual([]);
    act(node);
    expect(node.outcomes).toHaveLength(answers);
  });

  test('repeats an unconfirmed repair, and is refused at its deadline', () => {
    const node = reading(sync);
    node.show('n2', old);
    node.pass(950);
    expect(node.news()).toEqual(['store n2', 'store n2', 'fetch n3']);
    const detail = `the read ${twoHomes}, but only n1 confirmed to have the newest versions`;
    expect(node.outcomes).toEqual([{ ...unavailable, detail }]);
  });

  test('does not repeat a repair to a home that has the newest version', () => {
    const node = reading({ ...sync, r: 'one' });
    node.show('n2', newest);
    node.pass(500);
    expect([node.news(), node.outcomes]).toEqual([['fetch n3'], []]);
  });

  test.for([
    ['counts the repair of its own copy', false, 1],
    ['does not count its own copy if the disk is full', true, 0],
  ] as const)('%s', ([, isFull, answers]) => {
    const node = new Solo('n1', sync);
    node.fill(isFull);
    node.ask(get(key));
    node.show('n2', newest);
    expect(node.outcomes).toHaveLength(answers);
  });

  test('that finds no version has nothing to wait for', () => {
    expect(new Solo('n1', { ...sync, r: 'one' }).read(get(key))).toMatchObject(siblings());
  });

  test('of named replicas waits for their repair', () => {
    const node = new Solo('n1', sync);
    node.receive(newest);
    node.ask({ ...get(key), replicas: ['n1', 'n2'] });
    node.show('n2', old);
    expect([node.news(), node.outcomes]).toEqual([['fetch n2', 'store n2'], []]);
  });
});

test('with read-repair=async, a read of named replicas does not wait for their repair', () => {
  const node = new Solo('n1');
  node.receive(newest);
  node.ask({ ...get(key), replicas: ['n1', 'n2'] });
  node.show('n2', old);
  expect(node.outcomes).toMatchObject([siblings('new')]);
});

describe('a read without enough answers', () => {
  test('asks only the silent homes again, and repairs none yet', () => {
    const node = reading({ r: 'all' });
    node.show('n2', old);
    node.pass(500);
    expect(node.news()).toEqual(['fetch n3']);
  });

  test.for([
    ['the read', get(key)],
    ['a deletion reads the key first, and', del(key)],
    ['a write without a context reads the key first, and', put(key, 'v')],
  ] as const)('is refused at its deadline: %s needs more homes', ([subject, request]) => {
    const node = reading({}, request);
    node.pass(950);
    const detail = `${subject} ${twoHomes}, but only n1 answered`;
    expect(node.outcomes).toEqual([{ ...unavailable, detail }]);
  });

  test('is refused as soon as suspicions leave too few homes', () => {
    const node = reading();
    node.suspect('n2', 'n3');
    const detail = `the read ${twoHomes}, but n1 suspects n2 and n3`;
    expect(node.outcomes).toEqual([{ ...unavailable, detail, suspects: ['n2', 'n3'] }]);
    expect(node.news()).toEqual([]);
  });

  test('keeps the answer of a home that is suspected later', () => {
    const node = reading({ r: 'all' });
    node.show('n2', newest);
    node.suspect('n2');
    node.show('n3', newest);
    expect(node.outcomes).toMatchObject([{ type: 'ok', copies: 3 }]);
  });

  test('does not wait for a home that it has not asked', () => {
    const node = new Solo('n1');
    node.suspect('n3');
    node.ask(get(key));
    node.silent.clear();
    node.suspect('n2');
    expect(node.outcomes).toMatchObject([unavailable]);
  });

  test.for([
    ['begins again in a new layout', { number: 2 }, ['fetch n2', 'fetch n3']],
    ['goes on if only the settings change', null, []],
    ['goes on if an older layout arrives', { number: 0 }, []],
  ] as const)('%s', ([, layout, sent]) => {
    const node = reading();
    node.configure({}, layout);
    expect(node.news()).toEqual(sent);
  });
});

test.for<readonly [string, (node: Solo) => void]>([
  ['until its deadline', (node) => node.pass(950)],
  ['after a new suspicion', (node) => node.suspect('n4')],
  ['in a new layout', (node) => node.configure({}, {})],
])('a read that has its answer neither asks nor answers again %s', ([, act]) => {
  const node = reading();
  node.show('n2', newest);
  act(node);
  expect([node.news(), node.outcomes.length]).toEqual([[], 1]);
});

test.for<readonly [string, (node: Solo) => void, object | null]>([
  ['answers', (node) => node.show('n3', noVersions), []],
  ['is suspected', (node) => node.suspect('n3'), null],
  ['is silent until the deadline', (node) => node.pass(950), null],
])('a list of the versions at each home waits until the last one %s', ([, act, versions]) => {
  const node = reading({ r: 'all' }, { op: { kind: 'versions', key } });
  node.show('n2', old);
  expect(node.outcomes).toEqual([]);
  act(node);
  const replicas = [
    { node: 'n1', versions: [{ value: 'new' }] },
    { node: 'n2', versions: [{ value: 'old' }] },
    { node: 'n3', versions },
  ];
  expect(node.outcomes).toMatchObject([{ result: { replicas }, ...having(newest) }]);
  expect(node.news()).not.toContain('store n2');
});

test.for([
  [1, 'a value', newest],
  [0, 'a tombstone', version('n2', 2, null)],
] as const)('exists counts %i for %s', ([count, , versions]) => {
  const node = new Solo('n1', { r: 'one' });
  node.receive(versions);
  expect(node.read({ op: { kind: 'exists', keys: [key] } })).toMatchObject({ result: { count } });
});
