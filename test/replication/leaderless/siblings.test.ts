import { describe, expect, test } from 'vitest';
import { formatContext, parseContext } from '../../../src/replication/causality/context.ts';
import {
  containsVersions,
  joinVersions,
  noVersions,
  sameVersions,
  valuesOf,
  writeVersion,
  type KeyVersions,
  type Sibling,
  type VersionRule,
} from '../../../src/replication/leaderless/siblings.ts';
import { covers } from '../../../src/replication/causality/version-vector.ts';
import { fc } from '../../support/property.ts';

const versionOf = (actor: number, counter: number, wall = counter): Sibling => ({
  actor,
  counter,
  wall,
  value: `${actor}.${counter}`,
});

/** Any replica of a key that three disks write: a clock, and some of the versions that it covers. */
const replica = fc
  .tuple(
    ...[1, 2, 3].map((actor) => fc.tuple(fc.constant(actor), fc.integer({ min: 0, max: 4 }), fc.nat(15))),
  )
  .map((disks): KeyVersions => ({
    clock: disks.flatMap(([actor, counter]) => (counter === 0 ? [] : [[actor, counter] as const])),
    siblings: disks
      .flatMap(([actor, highest, alive]) =>
        [1, 2, 3, 4]
          .filter((counter) => counter <= highest && (alive & (1 << (counter - 1))) > 0)
          .map((counter) => versionOf(actor, counter, (counter * 7 + actor) % 3)),
      )
      .toSorted((a, b) => a.wall - b.wall || a.actor - b.actor || a.counter - b.counter),
  }));

test.for<VersionRule>(['dotted', 'lww'])(
  'joins of %s versions do not depend on order, grouping or repetition',
  async (rule) => {
    const join = (a: KeyVersions, b: KeyVersions): KeyVersions => joinVersions(a, b, rule);
    await fc.assert(
      fc.property(replica, replica, replica, (a, b, c) => {
        expect(join(a, b)).toEqual(join(b, a));
        expect(join(join(a, b), c)).toEqual(join(a, join(b, c)));
        expect(join(join(a, b), b)).toEqual(join(a, b));
      }),
    );
  },
);

describe('a write', () => {
  test('with an empty context leaves what is there, also what the same disk wrote', () => {
    const first = writeVersion(noVersions, versionOf(1, 1), [], 'dotted');
    const two = writeVersion(first, versionOf(1, 2), [], 'dotted');
    expect(valuesOf(two)).toEqual(['1.1', '1.2']);
    expect(joinVersions(first, two, 'dotted')).toEqual(two);
  });

  test('replaces exactly what its context covers, also where another replica still has it', async () => {
    await fc.assert(
      fc.property(replica, replica, (read, other) => {
        const old = joinVersions(read, other, 'dotted');
        const written = writeVersion(old, versionOf(4, 1, 9), read.clock, 'dotted');
        const kept = old.siblings.filter((one) => !covers(read.clock, one));
        expect(valuesOf(written)).toEqual([...kept.map(({ value }) => value), '4.1']);
        expect(joinVersions(old, written, 'dotted')).toEqual(written);
      }),
    );
  });

  test('that is older than the newest version changes no value under lww', () => {
    const newer = writeVersion(noVersions, versionOf(2, 1, 9), [], 'lww');
    expect(valuesOf(writeVersion(newer, versionOf(1, 1, 5), newer.clock, 'lww'))).toEqual(['2.1']);
  });
});

/** A key with these versions, and a clock that covers just them. */
function keyOf(...siblings: readonly Sibling[]): KeyVersions {
  return { clock: [...new Map(siblings.map(({ actor, counter }) => [actor, counter]))], siblings };
}

const [ofN1, ofN2] = [versionOf(1, 1), versionOf(2, 1)];
/** The tombstone that replaced `ofN1` was collected. */
const collected: KeyVersions = { ...noVersions, floor: [[1, 2]] };
const withVector = (sibling: Sibling, ...vector: readonly (readonly [number, number])[]) =>
  keyOf({ ...sibling, vector });

test.for<readonly [VersionRule, string, KeyVersions, KeyVersions, readonly string[]]>([
  ['lww', 'the later time wins', keyOf(versionOf(1, 2, 5)), keyOf(versionOf(2, 3, 4)), ['1.2']],
  [
    'lww',
    'the actor decides between equal times',
    keyOf(versionOf(1, 3, 5)),
    keyOf(versionOf(2, 1, 5)),
    ['2.1'],
  ],
  ['lww', 'then the counter decides', keyOf(versionOf(1, 1, 5)), keyOf(versionOf(1, 2, 5)), ['1.2']],
  [
    'lww',
    'a later write can lose by its time',
    keyOf(versionOf(1, 1, 5)),
    keyOf(versionOf(1, 2, 4)),
    ['1.1'],
  ],
  ['dotted', 'a floor drops what it covers', keyOf(ofN1, ofN2), collected, ['2.1']],
  ['dotted', 'a floor keeps what its side has', keyOf(ofN1), { ...keyOf(ofN1), floor: [[1, 2]] }, ['1.1']],
  [
    'vectors',
    'a greater vector replaces',
    withVector(ofN1, [1, 1]),
    withVector(ofN2, [1, 1], [2, 1]),
    ['2.1'],
  ],
  ['vectors', 'concurrent vectors stay', withVector(ofN1, [1, 1]), withVector(ofN2, [2, 1]), ['1.1', '2.1']],
  [
    'vectors',
    'equal vectors stay',
    withVector(ofN1, [1, 1], [2, 1]),
    withVector(ofN2, [1, 1], [2, 1]),
    ['1.1', '2.1'],
  ],
  [
    'single',
    'a write replaces the number that it has read',
    keyOf({ ...ofN1, read: 0 }),
    keyOf({ ...versionOf(2, 2), read: 1 }),
    ['2.2'],
  ],
  [
    'single',
    'an unread number stays',
    keyOf({ ...ofN1, read: 0 }),
    keyOf({ ...versionOf(2, 2), read: 0 }),
    ['1.1', '2.2'],
  ],
  [
    'single',
    'of equal numbers, the one that has read more wins',
    keyOf({ ...versionOf(1, 2), read: 1 }),
    keyOf({ ...versionOf(2, 2), read: 0 }),
    ['1.2'],
  ],
  ['single', 'then the newer one wins', keyOf({ ...ofN1, read: 0 }), keyOf({ ...ofN2, read: 0 }), ['2.1']],
])('in a join with %s, %s', ([rule, , a, b, values]) => {
  expect([joinVersions(a, b, rule), joinVersions(b, a, rule)].map(valuesOf)).toEqual([values, values]);
});

test.for<readonly [VersionRule, object, readonly (readonly [number, number])[]]>([
  [
    'dotted',
    {},
    [
      [1, 2],
      [2, 1],
    ],
  ],
  [
    'vectors',
    {
      vector: [
        [1, 2],
        [2, 1],
      ],
    },
    [
      [1, 2],
      [2, 1],
    ],
  ],
  [
    'single',
    { read: 1 },
    [
      [1, 2],
      [2, 1],
    ],
  ],
  ['lww', {}, [[1, 2]]],
])('a write with %s keeps only what this rule needs of its context', ([rule, fields, clock]) => {
  const written = writeVersion(noVersions, versionOf(1, 2), [[2, 1]], rule);
  expect(written).toEqual({ clock, siblings: [{ ...versionOf(1, 2), ...fields }] });
});

const both = keyOf(ofN1, ofN2);

test.for<readonly [string, KeyVersions, KeyVersions, boolean]>([
  ['the same versions and clock', both, keyOf(ofN1, ofN2), true],
  ['one version more', both, { ...both, siblings: [ofN1] }, false],
  ['another version', { ...both, siblings: [ofN1] }, { ...both, siblings: [ofN2] }, false],
  ['a greater clock', { ...both, siblings: [ofN1] }, keyOf(ofN1), false],
])('two copies with %s are the same: $3', ([, a, b, isSame]) => {
  expect([sameVersions(a, b), sameVersions(b, a)]).toEqual([isSame, isSame]);
});

test.for<readonly [string, KeyVersions, KeyVersions, boolean]>([
  ['a version that it has', both, keyOf(ofN1), false],
  ['a version that it lacks', keyOf(ofN1), both, true],
  ['a version that its floor covers', collected, keyOf(ofN1), false],
  ['a version beyond its floor', collected, both, true],
  ['a clock beyond its floor', collected, { clock: [[1, 3]], siblings: [] }, true],
  [
    'a version that the sender has under the same floor',
    { ...keyOf(ofN1), floor: [[1, 2]] },
    keyOf(ofN1),
    false,
  ],
  ['the removal of its version', { ...keyOf(ofN1), floor: [[1, 2]] }, collected, true],
])('a home that is shown %s needs a repair: $3', ([, own, other, needsRepair]) => {
  expect(containsVersions(own, other, 'dotted')).toBe(!needsRepair);
});

test('a context is read back, for its own key only', () => {
  const clock = [
    [1, 5],
    [1026, 7],
  ] as const;
  const none = { clusterId: '', seen: [], hidden: [] };
  const text = formatContext('x', { ...none, seen: clock });
  expect(text).toMatch(/^[\da-f]{4}\/n1:5,n2\.2:7$/);
  expect(parseContext('x', text)?.seen).toEqual(clock);
  expect(parseContext('x', formatContext('x', none))).toEqual(none);
  const hiding = { clusterId: 'c01d9e', seen: [], hidden: clock };
  expect(parseContext('x', formatContext('x', hiding))).toEqual(hiding);
  expect(parseContext('x', `${text},n9:1`)).not.toBeNull();
  expect(parseContext('x', `${text},n9:1,n9:2`)).toBeNull();
  expect(parseContext('y', text)).toBeNull();
  expect(parseContext('x', `${text},n3`)).toBeNull();
});
