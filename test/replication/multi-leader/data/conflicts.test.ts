import { expect, test } from 'vitest';
import { formatDot } from '../../../../src/replication/causality/version-vector.ts';
import type { KeyVersion } from '../../../../src/replication/multi-leader/data/change.ts';
import {
  findMergeRivals,
  findRivals,
  recordConflict,
} from '../../../../src/replication/multi-leader/data/conflicts.ts';
import { applyToKey, type StoredKey } from '../../../../src/replication/multi-leader/data/stored-key.ts';
import { collectionTypes } from '../../../../src/replication/multi-leader/data/types.ts';
import { changeOf, clockOf, settingsOf, versionOf } from '../changes.ts';

const a = versionOf('n1/1', 'a');
const b = versionOf('n2/1', 'b');
const deleted = (version: KeyVersion): KeyVersion => ({ ...version, value: null });
const inMap = (version: KeyVersion, field = 'f'): KeyVersion => ({ ...version, type: 'map', field });
const inSet = (version: KeyVersion): KeyVersion => ({ ...version, type: 'set', field: 'f', value: '' });
const added = (version: KeyVersion): KeyVersion => ({
  ...version,
  type: 'counter',
  field: version.value!,
  value: '1',
});
const ahead = { ...a, wall: 9 };

test.for<readonly [string, before: StoredKey, KeyVersion, causes: string, rivals: readonly KeyVersion[]]>([
  ['a concurrent put', { versions: [a] }, b, '', [a]],
  ['no put that it has seen', { versions: [a] }, b, 'n1/1', []],
  ['not itself, which a merge has brought', { versions: [b] }, b, '', []],
  ['an edit of another type', { versions: [inSet(a)] }, inMap(b), '', [inSet(a)]],
  ['an edit of the same field', { versions: [inMap(a)] }, inMap(b), '', [inMap(a)]],
  ['no edit of another field', { versions: [inMap(a, 'g')] }, inMap(b), '', []],
  ['no addition of the same element', { versions: [inSet(a)] }, inSet(b), '', []],
  ['no other increment', { versions: [added(a)] }, added(b), '', []],
  [
    'nothing if an early change has replaced it',
    { versions: [a], early: [{ context: clockOf('n2/1') }] },
    b,
    '',
    [],
  ],
  [
    'a put beside an early change of others',
    { versions: [a], early: [{ context: clockOf('n3/1') }] },
    b,
    '',
    [a],
  ],
  [
    'a put that it has seen, if that wins by the wall clock',
    { versions: [ahead], winner: ahead },
    b,
    'n1/1',
    [ahead],
  ],
  ['a concurrent winner, once', { versions: [ahead], winner: ahead }, b, '', [ahead]],
  [
    'no winner that it has seen, if it is an increment',
    { versions: [ahead], winner: ahead },
    added(b),
    'n1/1',
    [],
  ],
])('M5: a change conflicts with %s', ([, before, version, causes, rivals]) => {
  const change = changeOf(version, causes);
  const after = applyToKey(
    { stored: before, have: clockOf('n1/1 n2/1') },
    change,
    settingsOf({ conflict: 'lww-wall' }),
  );
  expect(findRivals(before, after, change)).toEqual(rivals);
});

test.for<readonly [string, own: StoredKey, other: StoredKey, rivals: readonly string[]]>([
  ['two puts', { versions: [a] }, { versions: [b] }, ['1@n1/1', '1@n2/1']],
  [
    'two winners, each once',
    { versions: [a], winner: a },
    { versions: [b], winner: b },
    ['1@n1/1', '1@n2/1'],
  ],
  [
    'a put and a stored deletion',
    { versions: [a] },
    { versions: [], winner: deleted(b) },
    ['1@n1/1', '1@n2/1'],
  ],
  ['no two deletions', { versions: [], winner: deleted(a) }, { versions: [], winner: deleted(b) }, []],
  ['no edits that merge', { versions: [inSet(a)] }, { versions: [inSet(b)] }, []],
  ['no version that both have', { versions: [a, b] }, { versions: [b] }, []],
])('M12: in a merge of states, %s conflict', ([, own, other, rivals]) => {
  const found = findMergeRivals(
    { stored: own, have: clockOf('n1/1') },
    { stored: other, have: clockOf('n2/1') },
  );
  expect(found.map(formatDot)).toEqual(rivals);
});

const byHybridClock = 'the last write by the hybrid clock wins';
const byWallClock = 'the last write by the wall clock wins';
const byField = 'the last write of the field wins';
const byType = 'the key is a map: an edit wins against a put, and against an older edit of another type';
const byIncrements = 'increments add to a concurrent put if its value is an integer';
const loses = { losers: ['1@n1/1'] };
const losesNothing = { ...loses, equals: ['1@n1/1'] };

test.for<
  readonly [
    policy: string,
    resolution: string,
    readonly KeyVersion[],
    Partial<StoredKey>,
    shown: readonly string[],
    more: object,
  ]
>([
  ['lww-hlc', byHybridClock, [a, b], {}, ['b'], loses],
  ['lww-hlc', byHybridClock, [{ ...a, value: 'b' }, b], {}, ['b'], losesNothing],
  ['lww-hlc', 'a write survives a concurrent deletion', [deleted(a), b], {}, ['b'], loses],
  ['lww-wall', byWallClock, [a, deleted(b)], { winner: deleted(b) }, [], loses],
  ['lww-wall', byWallClock, [deleted(a), deleted(b)], { winner: deleted(b) }, [], losesNothing],
  ['lww-wall', byIncrements, [added(a), b], { winner: b }, ['b'], loses],
  ['lww-hlc', byIncrements, [added(a), { ...b, value: '5' }], {}, ['6'], {}],
  ['lww-hlc', byField, [inMap(a), inMap(b)], {}, ['{"f":"b"}'], loses],
  ['lww-hlc', byField, [inMap({ ...a, value: 'b' }), inMap(b)], {}, ['{"f":"b"}'], losesNothing],
  [
    'lww-hlc',
    byField,
    [inMap(a), inMap(b)],
    { versions: [inMap(a), inMap(b), inMap(versionOf('n3/1', 'a'), 'g')] },
    ['{"f":"b","g":"a"}'],
    loses,
  ],
  ['lww-hlc', byType, [a, inMap(b)], {}, ['{"f":"b"}'], loses],
  ['lww-hlc', byType, [inSet(a), inMap({ ...b, value: '' })], {}, ['{"f":""}'], loses],
  ['record', 'reads show all values, until a write replaces them', [a, inMap(b)], {}, ['a', '{"f":"b"}'], {}],
  ['merge', 'the values are sorted and joined with "/"', [a, b], {}, ['a/b'], {}],
  ['custom', 'the handler decides', [a, b], { computed: { value: 'b' } }, ['b'], loses],
  [
    'custom',
    'the handler gave no value, so all values stay',
    [a, b],
    { computed: { error: 'boom' } },
    ['a', 'b'],
    { error: 'boom' },
  ],
])('M6: under %s, a record says: %s (%#)', ([conflict, resolution, versions, stored, shown, more]) => {
  const after = { versions: versions.filter(({ value }) => value !== null), ...stored };
  expect(recordConflict('x', versions, after, settingsOf({ conflict }))).toStrictEqual({
    key: 'x',
    versions,
    shown,
    losers: [],
    resolution,
    ...more,
  });
});

test('a record keeps 500 characters of a value, and nothing of the document of a text', () => {
  const kept = 'v'.repeat(500);
  const versions = [
    { ...a, value: kept },
    { ...b, value: `${kept}w` },
    versionOf('n3/1', 'document', { type: 'text', field: '' }),
  ];
  const record = recordConflict('x', versions, { versions, computed: { value: 'text' } }, settingsOf());
  expect(record.versions.map(({ value }) => value)).toEqual([kept, `${kept}…`, '']);
});

test.for([
  [inSet(a), 'add "f"'],
  [deleted(inSet(a)), 'remove "f"'],
  [inMap(a), 'set "f" "a"'],
  [deleted(inMap(a)), 'unset "f"'],
] as const)('the list of conflicts names an edit by its verb (%#)', ([version, text]) => {
  expect(collectionTypes[version.type as 'set' | 'map'].describe(version)).toBe(text);
});
