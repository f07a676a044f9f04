import { describe, expect, test } from 'vitest';
import { formatContext, parseContext } from '../../../src/replication/causality/context.ts';
import {
  joinVersions,
  noVersions,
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
  (rule) => {
    const join = (a: KeyVersions, b: KeyVersions): KeyVersions => joinVersions(a, b, rule);
    fc.assert(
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
    const both = writeVersion(first, versionOf(1, 2), [], 'dotted');
    expect(valuesOf(both)).toEqual(['1.1', '1.2']);
    expect(joinVersions(first, both, 'dotted')).toEqual(both);
  });

  test('replaces exactly what its context covers, also where another replica still has it', () => {
    fc.assert(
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
