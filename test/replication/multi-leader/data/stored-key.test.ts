import { expect, test } from 'vitest';
import { withDot } from '../../../../src/replication/causality/version-vector.ts';
import type { Change } from '../../../../src/replication/multi-leader/data/change.ts';
import { listResets } from '../../../../src/replication/multi-leader/data/resets.ts';
import {
  applyToKey,
  mergeKeys,
  serializeVersions,
  type KeyAtReplica,
  type StoredKey,
} from '../../../../src/replication/multi-leader/data/stored-key.ts';
import { showKey } from '../../../../src/replication/multi-leader/data/views.ts';
import type { ModeOptions } from '../../../../src/replication/protocol.ts';
import { changeOf, clockOf, originOf, settingsOf, versionOf } from '../changes.ts';

function applyAll(changes: readonly Change[], options: ModeOptions = {}): KeyAtReplica {
  let key: KeyAtReplica = { stored: { versions: [] }, have: [] };
  for (const change of changes) {
    const have = withDot(key.have, change.version);
    key = { have, stored: applyToKey({ stored: key.stored, have }, change, settingsOf(options)) };
  }
  return key;
}

const a = versionOf('n1/1', 'a');
const b = versionOf('n2/1', 'b');
const c = versionOf('n3/1', 'c');
const element = (dot: string, field: string, value: string | null = '') =>
  versionOf(dot, value, { type: 'set', field });
const sum = (dot: string, value: string) =>
  versionOf(dot, value, { type: 'counter', field: dot.split('/')[0]! });
const eager = { conflict: 'priority', eager: 'on' };

test.for<readonly [string, ModeOptions, readonly Change[], shown: readonly string[]]>([
  ['the later stamp wins', {}, [changeOf({ ...a, stamp: 2 }), changeOf(b)], ['a']],
  ['the origin decides a tie', { conflict: 'lww-wall' }, [changeOf(b), changeOf(c), changeOf(a)], ['c']],
  [
    'the counter decides a tie within an origin',
    { conflict: 'lww-wall' },
    [changeOf(a), changeOf(versionOf('n1/2', 'later'), 'n1/1')],
    ['later'],
  ],
  [
    'the wall clock wins against causes',
    { conflict: 'lww-wall' },
    [changeOf({ ...a, wall: 9 }), changeOf(b, 'n1/1')],
    ['a'],
  ],
  [
    'the last region has the highest priority',
    { conflict: 'priority' },
    [changeOf(b), changeOf({ ...a, stamp: 2 })],
    ['b'],
  ],
  [
    'siblings are in the order of stamps, then of origins',
    { conflict: 'record' },
    [changeOf(b), changeOf(a), changeOf({ ...c, stamp: 0 })],
    ['c', 'a', 'b'],
  ],
  [
    'a change that a merge has brought is no second version',
    { conflict: 'record' },
    [changeOf(a), changeOf(a)],
    ['a'],
  ],
  [
    'a replaced winner leaves the older rival',
    { conflict: 'priority' },
    [changeOf(b), changeOf(c), changeOf(a, 'n3/1')],
    ['b'],
  ],
  ['an eager policy has forgotten that rival', eager, [changeOf(b), changeOf(c), changeOf(a, 'n3/1')], ['a']],
  ['an eager policy keeps its winner against a concurrent write', eager, [changeOf(c), changeOf(a)], ['c']],
  [
    'an increment is no rival of a stored winner',
    { conflict: 'lww-wall' },
    [changeOf({ ...a, value: '5' }), changeOf(sum('n2/1', '1'), 'n1/1')],
    ['6'],
  ],
  [
    'an edit replaces a put for good',
    { conflict: 'lww-wall' },
    [changeOf(a), changeOf(element('n2/1', 'e', null), 'n1/1')],
    [],
  ],
  [
    'an early edit replaces only its own element',
    {},
    [
      changeOf(element('n2/1', 'e', null), 'n1/2'),
      changeOf(element('n1/1', 'e')),
      changeOf(element('n1/2', 'f')),
    ],
    ['["f"]'],
  ],
  [
    'an increment replaces no put',
    {},
    [changeOf({ ...a, value: '5' }), changeOf(sum('n2/1', '1'), 'n1/1')],
    ['6'],
  ],
  [
    'an edit that stays the winner is no plain value',
    { conflict: 'lww-wall' },
    [changeOf({ ...element('n1/1', 'e'), wall: 9 }), changeOf(element('n2/1', 'e', null), 'n1/1')],
    [],
  ],
  [
    'an early change outlasts other changes',
    { conflict: 'record' },
    [changeOf(b, 'n1/1'), changeOf(c), changeOf(a)],
    ['b', 'c'],
  ],
  ['an early put replaces all types', {}, [changeOf(b, 'n1/1'), changeOf(element('n1/1', 'e'))], ['b']],
  [
    'the collection with the newest edit shows',
    {},
    [changeOf(versionOf('n1/1', 'v', { type: 'map', field: 'f' })), changeOf(element('n2/1', 'e'))],
    ['["e"]'],
  ],
])('M5, M6: %s', ([, options, changes, shown]) => {
  expect(showKey(applyAll(changes, options).stored, settingsOf(options))).toEqual(shown);
});

test('M12: a merge keeps what both have or one has not seen, and drops what one has replaced', () => {
  const rules = settingsOf({ conflict: 'record' });
  const merge = (own: KeyAtReplica, other: KeyAtReplica) => showKey(mergeKeys(own, other, rules), rules);
  const [ofA, ofAB, ofAC] = [[a], [a, b], [a, c]].map((all) => applyAll(all.map((one) => changeOf(one))));
  const early = applyAll([changeOf(b, 'n1/1')]);
  const replaced = applyAll([changeOf(a), changeOf(b, 'n1/1')]);
  expect(merge(ofAB!, ofAC!)).toEqual(['a', 'b', 'c']);
  expect([merge(ofA!, replaced), merge(replaced, ofA!), merge(ofA!, early), merge(early, ofA!)]).toEqual([
    ['b'],
    ['b'],
    ['b'],
    ['b'],
  ]);
  // A follower can have the keys of a large merge before its `have`.
  expect(merge({ ...ofA!, have: [] }, ofA!)).toEqual(['a']);
});

test('M12: a merge picks one of two stored winners', () => {
  const options = { conflict: 'lww-wall' };
  expect(
    mergeKeys(applyAll([changeOf(b)], options), applyAll([changeOf(a)], options), settingsOf(options)).winner,
  ).toEqual(b);
});

test('M7: a write resets only the sums that it has seen', () => {
  const stored = { versions: [sum('n1/1', '5'), sum('n2/1', '7'), c] };
  expect(listResets(stored, clockOf('n1/1 n3/1'))).toEqual([{ actor: originOf('n1'), counter: 1, sum: '5' }]);
  expect(listResets(stored, clockOf('n3/1'))).toBeUndefined();
});

test('I17: the digest covers versions, winners and resets, and nothing that differs between replicas', () => {
  const serialize = (stored: StoredKey) => serializeVersions(stored, JSON.stringify(stored));
  const plain = serializeVersions({ versions: [a] });
  const early = [{ context: clockOf('n3/1') }];
  expect(
    [{}, { early }, { computed: { value: 'v' } }].map((more) => serialize({ versions: [a], ...more })),
  ).toEqual([plain, plain, plain]);
  expect(serialize({ versions: [a], winner: a })).not.toBe(plain);
  expect(serialize({ versions: [], early })).toBe('');
  expect(serialize({ versions: [], winner: { ...a, value: null } })).not.toBe('');
});
