import { expect, test } from 'vitest';
import { formatContext, parseContext } from '../../../../src/replication/causality/context.ts';
import { zeroPosition } from '../../../../src/replication/log/position.ts';
import { readAfter } from '../../../../src/replication/multi-leader/data/rows.ts';
import { yjsText } from '../../../../src/replication/multi-leader/data/yjs-text.ts';
import { parseEdit } from '../../../../src/replication/requests/edit.ts';
import { maxKeyBytes, maxSiblings, maxVersionBytes } from '../../../../src/replication/requests/limits.ts';
import type { Op, Outcome, Request } from '../../../../src/replication/requests/request.ts';
import { changeOf, clockOf, versionOf } from '../changes.ts';
import { ScriptedReplica } from './scripted.ts';

const put: Op = { kind: 'put', key: 'x', value: 'new' };
const del: Op = { kind: 'del', keys: ['x'] };
const incr: Op = { kind: 'incr', key: 'x', by: '1' };
const edit = (text: string): Op => ({ kind: 'edit', key: 'x', edit: parseEdit(text.split(' '))! });
const contextOf = (seen: string, clusterId = '', key = 'x') =>
  formatContext(key, { clusterId, seen: clockOf(seen), hidden: [] });
const okOf = (outcome: Outcome | null) => outcome as Extract<Outcome, { type: 'ok' }>;

const listIdentified = (n1: ScriptedReplica) =>
  readAfter(n1.store.log, 0, Infinity).flatMap(({ writes }) => writes ?? []);

/** The key `x` has the concurrent values 1 of n2, and 2 of n3. */
function withSiblings(conflict = 'record'): ScriptedReplica {
  const n1 = new ScriptedReplica({ conflict });
  n1.deliver(changeOf(versionOf('n2/1', '1')), changeOf(versionOf('n3/1', '2')));
  return n1;
}

test.for<readonly [string, conflict: string, Op, Omit<Request, 'op'>, left: readonly string[]]>([
  ['a put replaces what its context covers', 'record', put, { context: contextOf('n2/1') }, ['2', 'new']],
  ['so does a deletion', 'record', del, { context: contextOf('n2/1') }, ['2']],
  [
    'a put of a session that has read nothing replaces nothing',
    'record',
    put,
    { client: 'ann' },
    ['1', '2', 'new'],
  ],
  ['a put without a session replaces all', 'record', put, {}, ['new']],
  ['so does a deletion without a context', 'record', del, { client: 'ann' }, []],
  ['other policies ignore the context', 'merge', put, { context: contextOf('n2/1') }, ['new']],
])('M5: %s', ([, conflict, op, parts, left]) => {
  const n1 = withSiblings(conflict);
  n1.ask(op, parts);
  expect(n1.read()).toEqual(left);
});

test('M5: an increment ignores its context, and answers with the sum and a new one', () => {
  const n1 = new ScriptedReplica({ conflict: 'record' });
  n1.ask(incr);
  expect(n1.ask(incr, { client: 'ann', context: contextOf('') })).toMatchObject({
    result: { kind: 'integer', value: '2' },
    context: contextOf('n1/2'),
  });
});

test.for([contextOf('n2/1', 'other'), contextOf('n2/1', '', 'y')])(
  'M5: the context %s of another cluster or key is refused',
  (context) => {
    expect(withSiblings().ask(put, { context })).toMatchObject({ code: 'unsupported' });
  },
);

test('M5: only a deletion of one key that leaves values answers with a context, which hides them', () => {
  const { context } = okOf(withSiblings().ask(del, { context: contextOf('n2/1') }));
  expect(parseContext('x', context!)).toMatchObject({
    seen: clockOf('n2/1'),
    hidden: clockOf('n1/1 n2/1 n3/1'),
  });
  expect(withSiblings().ask(del)).not.toHaveProperty('context');

  const n1 = new ScriptedReplica({ conflict: 'lww-wall' });
  n1.deliver(changeOf(versionOf('n2/1', 'ahead', { wall: 100 })));
  expect(n1.ask({ kind: 'del', keys: ['x', 'y'] })).not.toHaveProperty('context');
});

test('M5: a put is refused if it would leave too many siblings, and a deletion is not', () => {
  const n1 = new ScriptedReplica({ conflict: 'record' });
  n1.deliver(...Array.from({ length: maxSiblings - 1 }, (_, i) => changeOf(versionOf(`n2/${i + 1}`, 'v'))));
  const outcomes = [put, put, del].map((op) => n1.ask(op, { context: contextOf('') }));
  expect(outcomes).toMatchObject([{ type: 'ok' }, { code: 'too-many-siblings' }, { type: 'ok' }]);
});

test('M1: a change names its session, and a context only if that differs from its causes', () => {
  const n1 = new ScriptedReplica({ causal: 'off' });
  n1.subscribe('n3', 'n2/1');
  n1.deliver(changeOf(versionOf('n2/1', 'early'), 'n3/1'));
  n1.put('y');
  n1.put('x', 'v', { client: 'ann' });
  const [usual, replacing] = n1.takeSent('changes').flatMap(({ changes }) => changes);
  expect([Object.keys(usual!), 'client' in usual!.version]).toEqual([
    ['key', 'version', 'causes', 'path'],
    false,
  ]);
  expect(replacing).toMatchObject({
    version: { client: 'ann' },
    causes: clockOf('n1/1 n2/1'),
    context: clockOf('n1/1 n2/1 n3/1'),
  });
});

test.for([
  [{ client: 'ann', seq: 1 }, '1'],
  [{ client: 'ann' }, '2'],
  [{ seq: 1 }, '2'],
] as const)(
  'only a client and a number identify a write: two increments with %j give %s',
  ([parts, value]) => {
    const n1 = new ScriptedReplica();
    n1.askAtOnce({ op: incr, ...parts }, { op: incr, ...parts });
    expect([n1.read(), listIdentified(n1).length]).toEqual([[value], value === '1' ? 1 : 0]);
  },
);

test('a deletion counts each key that has a value once, and gives the same answer when it is repeated', () => {
  const n1 = new ScriptedReplica();
  for (const key of ['a', 'b']) n1.put(key, 'v'.repeat(70_000));
  const ask = () => n1.ask({ kind: 'del', keys: ['a', 'missing', 'b', 'a'] }, { client: 'ann', seq: 1 });
  expect(ask()).toMatchObject({ at: { index: 4 }, result: { count: 2 } });
  expect(listIdentified(n1)).toHaveLength(1);
  expect(ask()).toMatchObject({ at: zeroPosition, result: { count: 2 } });
});

test('a full disk refuses a write without failing the turn', () => {
  const n1 = new ScriptedReplica();
  n1.fillDisk();
  expect(n1.put('x')).toEqual({ type: 'refused', code: 'turn-failed', detail: 'database or disk is full' });
});

test('a key has at most 64 KiB', () => {
  const n1 = new ScriptedReplica();
  expect([0, 1].map((more) => n1.put('k'.repeat(maxKeyBytes + more)))).toMatchObject([
    { type: 'ok' },
    { code: 'too-large' },
  ]);
});

test.for([
  ['no further sibling', { client: 'ann' }, 'refused'],
  ['a put that replaces them', {}, 'ok'],
] as const)('siblings of 2 MiB take %s', ([, parts, type]) => {
  const n1 = new ScriptedReplica({ conflict: 'record' });
  n1.deliver(changeOf(versionOf('n2/1', 'v'.repeat(2 * maxVersionBytes))));
  expect(n1.ask(put, parts)?.type).toBe(type);
});

test('a map that concurrent edits have made too large can shrink, but not grow', () => {
  const n1 = new ScriptedReplica();
  n1.deliver(changeOf(versionOf('n2/1', 'v'.repeat(2 * maxVersionBytes), { type: 'map', field: 'large' })));
  expect([n1.ask(edit('set a 1')), n1.ask(edit('unset a'))]).toMatchObject([
    { code: 'too-large' },
    { type: 'ok' },
  ]);
});

test.for([
  ['an insertion', edit('insert 0 a')],
  ['an erasure', edit('erase 0 0')],
] as const)('%s creates no key that is too long', ([, op]) => {
  expect(new ScriptedReplica().ask({ ...op, key: 'k'.repeat(maxKeyBytes + 1) } as Op)).toMatchObject({
    code: 'too-large',
  });
});

test('a text that is too large takes an erasure, and no insertion', () => {
  const n1 = new ScriptedReplica();
  const key = 'k'.repeat(maxKeyBytes + 1);
  const document = yjsText.edit([], { verb: 'insert', at: 0, text: 'ab' }, 1);
  n1.deliver(changeOf(versionOf('n2/1', document, { type: 'text', field: '' }), '', { key }));
  const outcomes = ['insert 0 c', 'erase 0 1'].map((text) => n1.ask({ ...edit(text), key } as Op));
  expect(outcomes).toMatchObject([{ code: 'too-large' }, { result: { value: 'b' } }]);
});

test('M6: under lww-wall, a put that loses at once answers with the value that stays', () => {
  const n1 = new ScriptedReplica({ conflict: 'lww-wall' });
  n1.deliver(changeOf(versionOf('n2/1', '5', { wall: 100 })));
  expect(okOf(n1.ask(put)).result).toEqual({ kind: 'siblings', values: ['5'] });
  expect(okOf(n1.ask(incr)).result).toEqual({ kind: 'integer', value: '6' });
  expect(n1.ask(put)).toMatchObject({
    code: 'clock-behind',
    detail: 'n2 wrote the key at a time that is 100ms ahead of the clock of n1',
  });
  n1.tickAt(101);
  expect(okOf(n1.ask(put)).result).toEqual({ kind: 'written' });
});

test.for([
  ['a put into an emptied set is refused', { conflict: 'lww-wall' }, null, put, 'refused'],
  ['a deletion of an emptied set has nothing to lose', { conflict: 'lww-wall' }, null, del, 'ok'],
  ['a deletion of a set is refused', { conflict: 'lww-wall' }, '', del, 'refused'],
  ['an edit is taken', { conflict: 'lww-wall' }, '', edit('add b'), 'ok'],
  ['an eager policy follows causes', { conflict: 'priority', eager: 'on' }, '', put, 'ok'],
] as const)('M6: after an edit from a clock that is ahead, %s', ([, options, value, op, type]) => {
  const n1 = new ScriptedReplica(options);
  n1.deliver(changeOf(versionOf('n2/1', value, { type: 'set', field: 'a', wall: 100 })));
  expect(n1.ask(op)?.type).toBe(type);
});

test.for<readonly [before: readonly Op[], Op, outcome: object]>([
  [[put], incr, { code: 'not-an-integer' }],
  [[{ kind: 'put', key: 'x', value: String(2n ** 63n - 1n) }], incr, { code: 'overflow' }],
  [[edit('insert 0 5')], incr, { code: 'not-an-integer' }],
  [
    [put],
    edit('add a'),
    { detail: '`add` changes a set, but the key has a plain value until you delete it' },
  ],
  [
    [edit('set a 1')],
    edit('add a'),
    { detail: '`add` changes a set, but the key has a map until you delete it' },
  ],
  [[edit('insert 0 a😀')], edit('erase 1 2'), { detail: 'the text ends at position 2' }],
  [[edit('insert 0 a😀')], edit('erase 1 1'), { result: { value: 'a' } }],
  [[edit('insert 0 a😀')], edit('insert end b'), { result: { value: 'a😀b' } }],
  [[edit('insert 0 ab')], edit('insert 1 c'), { result: { value: 'acb' } }],
  [[edit('add b')], edit('add a'), { result: { value: '["a","b"]' } }],
])('M7: after %j, the answer to %j', ([before, op, outcome]) => {
  const n1 = new ScriptedReplica();
  for (const earlier of before) n1.ask(earlier);
  expect(n1.ask(op)).toMatchObject(outcome);
});

test('M7: a key with siblings takes no increment and no edit', () => {
  const n1 = withSiblings();
  expect([n1.ask(incr), n1.ask(edit('add a'))]).toMatchObject([
    { code: 'not-an-integer' },
    { detail: 'the key has several values, which a put or a deletion must replace first' },
  ]);
});

test('M7: a leader adds to its own sum, which a deletion resets', () => {
  const n1 = new ScriptedReplica();
  n1.deliver(changeOf(versionOf('n2/1', '10', { type: 'counter', field: '1@n2' })));
  const valueAfter = (op: Op) => n1.ask(op) && n1.read().join();
  expect([incr, incr, del, incr].map(valueAfter)).toEqual(['11', '12', '', '1']);
  n1.deliver(changeOf(versionOf('n2/2', '15', { type: 'counter', field: '1@n2' }), 'n2/1'));
  expect(n1.read()).toEqual(['6']);
});
