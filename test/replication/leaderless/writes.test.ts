import { describe, expect, test } from 'vitest';
import { parseContext } from '../../../src/replication/causality/context.ts';
import { noVersions } from '../../../src/replication/leaderless/siblings.ts';
import { contextIn, del, put, siblings } from './requests.ts';
import { having, key, Solo, threeNodes, version } from './solo.ts';

const write = { ...put(key, 'v'), client: 'ann' };
const old = version('n2', 1, 'old');
/** Each operation is answered in the turn of its request. */
const alone = { w: 'one', r: 'one' };

test.for([
  ['a put without a client or context reads', 'dotted', put(key, 'v'), 'fetch'],
  ['the put of a named client does not read', 'dotted', write, 'store'],
  ['a put with a context does not read', 'dotted', { ...put(key, 'v'), ...having(old) }, 'store'],
  ['under lww, a put does not read', 'lww', put(key, 'v'), 'store'],
  ['under lww, a deletion reads', 'lww', { ...del(key), ...having(old) }, 'fetch'],
] as const)('%s the key first', ([, versions, request, sent]) => {
  const node = new Solo('n1', { versions });
  node.ask(request);
  expect(node.news()).toEqual([`${sent} n2`, `${sent} n3`]);
});

test.for([
  [{}, ', but n1 suspects n2 and n3'],
  [{ w: 'each-quorum' }, ' for each-quorum, but n1 suspects n2 and n3'],
  [{ sloppy: 'on' }, ', but n1 suspects n2 and n3; too few nodes without the key are left to stand in'],
] as const)('with %j, a write that cannot meet its level is refused before it is made', ([options, why]) => {
  const node = new Solo('n1', options, { nodes: threeNodes });
  node.suspect('n2', 'n3');
  for (const request of [write, del(key)]) node.ask(request);
  const refusal = { code: 'unavailable', detail: `the write needs 2 of the replicas n1, n2 and n3${why}` };
  expect(node.outcomes).toMatchObject([refusal, refusal]);
  expect([node.status.written, node.news()]).toEqual([0, []]);
});

test('with coordinator=any, a node without the key makes the write, and keeps no copy', () => {
  const node = new Solo('n4', { coordinator: 'any', versions: 'lww' });
  node.ask(write);
  expect(node.news()).toEqual(['store n1', 'store n2', 'store n3']);
  node.confirm('n1', 'n2');
  expect(node.outcomes).toMatchObject([{ type: 'ok', holders: ['n1', 'n2'] }]);
  expect(node.status.keys).toBe(0);
});

test.for([
  ['the put of a named client shows what the hints have', write, siblings('old', 'v')],
  ['a put replaces what the hints have', put(key, 'v'), siblings('v')],
  ['a deletion with a context is made', { ...del(key), ...having(old) }, { result: { count: 1 } }],
  [
    'a deletion without a context is refused',
    del(key),
    { detail: 'a deletion must read the key at one of n1' },
  ],
] as const)('if only stand-ins answer, %s', ([, request, outcome]) => {
  const node = new Solo('n3', { sloppy: 'on', n: '1' });
  node.receive(old, { home: 'n1' });
  node.suspect('n1');
  expect(node.read(request)).toMatchObject(outcome);
});

test.for([
  [{ client: 'ann', seq: 1 }, { client: 'ann', seq: 1 }, 1],
  [{ client: 'ann', seq: 1 }, { client: 'ann', seq: 2 }, 2],
  [{ client: 'ann', seq: 1 }, { client: 'bob', seq: 1 }, 2],
  [{ client: 'ann' }, { client: 'ann' }, 2],
  [{ seq: 1 }, { seq: 1 }, 2],
] as const)('only the same client and number are a repetition: %j and %j', ([first, second, made]) => {
  const node = new Solo('n1', alone);
  for (const name of [first, second]) node.ask({ ...put(key, 'v'), ...name });
  expect(node.status.written).toBe(made);
});

test('the version of an anonymous write has no optional field, so that a bundle can pack it', () => {
  const node = new Solo('n1', alone);
  node.ask(put(key, 'v'));
  expect((node.sent.at(-1) as { versions: object }).versions).toStrictEqual(version('n1', 1, 'v'));
});

test.for([
  ['dotted', 1],
  ['single', 6],
] as const)(
  'with %s, the first write after the fifth of another node has the number %i',
  ([versions, index]) => {
    const node = new Solo('n1', { ...alone, versions });
    expect(node.read({ ...write, ...having(version('n2', 5, 'old')) })).toMatchObject({ at: { index } });
  },
);

describe('a deletion', () => {
  const other = version('n3', 1, 'other');
  const future = version('n3', 1, 'other', 60_000);

  test.for([
    ['of a missing key makes no version', 'dotted', noVersions, {}, 0],
    ['of a value makes a tombstone', 'dotted', old, {}, 1],
    [
      'whose client has seen more than the homes have makes a tombstone',
      'dotted',
      noVersions,
      having(old),
      1,
    ],
    ['leaves a value that its context does not cover', 'dotted', old, having(noVersions), 0],
    ['under lww ignores its context', 'lww', old, having(noVersions), 1],
  ] as const)('%s', ([, versions, stored, context, count]) => {
    const node = new Solo('n1', { ...alone, versions });
    node.receive(stored);
    expect(node.read({ ...del(key), ...context })).toMatchObject({ result: { count } });
    expect(node.status).toMatchObject({ written: count, tombstones: count });
  });

  const [tombstone, ofOld, ofOther] = [
    [1, 1],
    [2, 1],
    [3, 1],
  ];

  test.for([
    ['no value is left', 'dotted', old, 1, [tombstone, ofOld], []],
    ['a sibling is left', 'dotted', other, 1, [ofOld], [tombstone, ofOld, ofOther]],
    ['a later time wins', 'lww', future, 0, [], [tombstone, ofOld, ofOther]],
  ] as const)('hides unread values in its context: %s', ([, versions, stored, count, seen, hidden]) => {
    const node = new Solo('n1', { ...alone, versions });
    node.receive(old);
    node.receive(stored);
    const outcome = node.read({ ...del(key), ...having(old) });
    expect(outcome).toMatchObject({ result: { count } });
    expect(parseContext(key, contextIn(outcome).context)).toMatchObject({ seen, hidden });
  });
});

describe('at 50 ms, a write', () => {
  test.for([
    ['after an older version keeps its time', 'lww', 49, [{ value: 'v', wall: 50 }]],
    ['wins against a version of the same time', 'lww', 50, [{ value: 'v' }]],
    ['wins against a version that is 9 ms ahead', 'lww', 59, [{ value: 'v' }]],
    ['loses against a version that is 10 ms ahead', 'lww', 60, [{ value: 'old' }]],
    ['keeps its time unless the last write wins', 'dotted', 59, [{ value: 'v', wall: 50 }, { value: 'old' }]],
  ] as const)('%s', ([, versions, wall, kept]) => {
    const node = new Solo('n1', { versions });
    node.pass(50);
    node.receive(version('n2', 1, 'old', wall));
    node.ask(write);
    expect(node.sent.at(-1)).toMatchObject({ versions: { siblings: kept } });
  });
});

test.for([
  ['lww', 60_000, [5, 5, 10]],
  ['lww', -1, [0, 0, 0]],
  ['dotted', -1, [0, 0, 0]],
] as const)(
  'only writes that lose cause conflict events, five a second: %s, %i ms',
  ([versions, wall, counts]) => {
    const node = new Solo('n1', { ...alone, versions });
    node.receive(version('n2', 1, 'old', wall));
    const seen = [0, 999, 1].map((ms) => {
      node.pass(ms);
      for (let i = 0; i < 6; i += 1) node.ask(write);
      return node.events.length;
    });
    expect(seen).toEqual(counts);
  },
);
