import { expect, test } from 'vitest';
import { seal, type EntryBody } from '../../../src/replication/log/entry.ts';
import { zeroPosition } from '../../../src/replication/log/position.ts';
import { maxKeyBytes } from '../../../src/replication/requests/limits.ts';
import { keyChange } from '../../../src/replication/store/rows.ts';
import type { HostStore } from '../../../src/replication/store/store.ts';
import { createMemoryStore } from '../../../src/verify/sim/memory-store.ts';
import { append, at, contents, epoch1, epochOf, put, turn, write } from '../../node/store/kit.ts';

/** A store with the key x, which has received one more entry and not applied it. Its turn is open. */
function receive(body: EntryBody) {
  const store = createMemoryStore(1);
  const [first] = turn(store, () => write(store, put('x', 'text')));
  const { entry } = seal(first!.chain, { at: at(2), wall: 0, body });
  store.begin();
  store.log.receive(first!.at, first!.chain, [entry]);
  return { store, first: first!, entry };
}

const byKey = (key: string) => ({ table: 'kv', old: { key }, new: null });

test.for<[EntryBody, string | null]>([
  [{ kind: 'operation', op: { kind: 'del', keys: ['x'] } }, null],
  [{ kind: 'operation', op: { kind: 'incr', key: 'x', by: '1' } }, 'incr fails here: not-an-integer'],
  [{ kind: 'changes', changes: [byKey('x')] }, null],
  [{ kind: 'changes', changes: [byKey('y')] }, 'kv "y" is not as it was before the entry'],
  [{ kind: 'changes', changes: [keyChange('x', null, '1')] }, 'kv "x" already exists'],
  [{ kind: 'changes', changes: [{ ...byKey('x'), table: 'users' }] }, 'a simulated disk has no tables'],
])('the entry %j deletes x, or changes nothing because: %s', ([body, stopped]) => {
  const { store, entry } = receive(body);
  expect(store.state.apply(entry)).toEqual(stopped === null ? { ok: true } : { ok: false, stopped });
  expect(contents(store)).toEqual(stopped === null ? [] : [['x', 'text']]);
});

test('an entry is applied or undone only if it is the one in the log', () => {
  const { store, first, entry } = receive({ kind: 'epochStart' });
  expect(() => store.state.apply({ ...entry, chain: 1 })).toThrow('an entry is applied right after');
  expect(() => store.state.undo({ ...first, chain: 1 })).toThrow('only the entry that was applied last');
});

test.for<[EntryBody, boolean]>([
  [{ kind: 'epochStart' }, true],
  [{ kind: 'config', config: {} }, true],
  [{ kind: 'operation', op: { kind: 'put', key: 'x', value: '2' } }, false],
])('whether %j can be undone: %s', ([body, isUndone]) => {
  const { store, entry } = receive(body);
  store.state.apply(entry);
  expect([store.state.undo(entry), store.state.applied()]).toEqual([isUndone, at(isUndone ? 1 : 2)]);
});

test.for<[string, (store: HostStore) => unknown]>([
  [
    'a replica appends only after it has applied all entries',
    (store) => append(store, epoch1, { kind: 'epochStart' }),
  ],
  ['a snapshot is taken of a log that is applied', (store) => store.snapshots.take(zeroPosition)],
  ['a log is trimmed to a position that it contains', (store) => store.log.trimTo(at(1, epochOf(2)))],
])('%s', ([invariant, breach]) => {
  expect(() => breach(receive({ kind: 'epochStart' }).store)).toThrow(invariant);
});

test('a snapshot needs its entries in the log, from when it is taken until it is released', () => {
  const store = createMemoryStore(1);
  turn(store, () => ['a', 'b', 'c'].map((key) => write(store, put(key, '1'))));
  const [all, later] = [zeroPosition, at(1)].map((base) => store.snapshots.take(base)!);
  turn(store, () => store.log.trimTo(at(1)));
  for (const base of [zeroPosition, at(2, epochOf(2))])
    expect(() => store.snapshots.take(base)).toThrow('a snapshot is taken');
  expect(() => all!.next(1)).toThrow('a log keeps the entries of a snapshot');
  expect(later!.next(12)).toStrictEqual({
    pairs: [
      ['a', '1'],
      ['b', '1'],
    ],
    writes: [],
    entries: [],
    bytes: 20,
    end: null,
  });
  expect(later!.next(10)).toMatchObject({ pairs: [['c', '1']], entries: [] });
  turn(store, () => {
    store.state.undo(store.log.read(at(2), 1)[0]!);
    store.log.cutAfter(at(2));
  });
  expect(() => later!.next(1)).toThrow('a log keeps the entries of a snapshot');
});

test('assignments name the rows that they change, and no key that stays absent', () => {
  const store = createMemoryStore(1);
  store.begin();
  const values = [null, '1', null];
  expect(store.state.assign(values.map((value) => ({ key: 'x', value })))).toEqual([
    keyChange('x', null, '1'),
    keyChange('x', '1', null),
  ]);
});

test('an increment of a key that is too long is refused', () => {
  const store = createMemoryStore(1);
  store.begin();
  expect(store.state.execute({ kind: 'incr', key: 'k'.repeat(maxKeyBytes + 1), by: '1' })).toEqual({
    ok: false,
    code: 'too-large',
  });
});

test('a deletion counts each key once, and a page has at most as many pairs as its limit', () => {
  const store = createMemoryStore(1);
  store.begin();
  for (const key of ['a', 'b', 'c']) write(store, put(key, '1'));
  expect(write(store, { kind: 'del', keys: ['a', 'a'] })).toEqual({ kind: 'count', count: 1 });
  expect(store.state.read({ kind: 'scan', after: null, limit: 1 })).toEqual({
    kind: 'page',
    pairs: [['b', '1']],
    more: true,
  });
});

test('entries with a gap in their indexes are no log, even if their chain is right', () => {
  const { store, entry } = receive({ kind: 'epochStart' });
  const skipping = seal(entry.chain, { ...entry, at: at(4) }).entry;
  expect(store.log.receive(entry.at, entry.chain, [skipping])).toBe('broken');
});

test.for([
  { change: {}, added: 'complete' },
  { change: { wall: 0 }, added: 'damaged' },
])('a snapshot whose entries have the change $change is $added', ({ change, added }) => {
  const [leader, follower] = [createMemoryStore(1), createMemoryStore(2)];
  turn(leader, () => write(leader, put('x', '1')));
  const reader = leader.snapshots.take(zeroPosition)!;
  const chunk = reader.next(1e6);
  follower.begin();
  const entries = chunk.entries.map((entry) => ({ ...entry, ...change }));
  expect(follower.snapshots.receive(reader.header).add({ ...chunk, entries })).toBe(added);
});

test('a turn writes nothing if its votes, promises and versions are on the disk already', () => {
  const store = createMemoryStore(1);
  const keep = (live: boolean): boolean => {
    turn(store, () => {
      store.local.promise(epoch1);
      store.local.vote(epochOf(2));
      store.versions.set({ key: 'x', text: 'v', live });
      store.versions.remove('absent');
    });
    return store.wrote();
  };
  expect([true, true, false].map(keep)).toEqual([true, false, true]);
});
