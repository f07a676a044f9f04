import { expect, test } from 'vitest';
import {
  countDiverged,
  createMark,
  explainForeignGtids,
  findLogEnd,
  listAncestors,
} from '../../../src/engines/mysql/lineage.ts';
import {
  countGtids,
  formatGtidSet,
  parseGtidSet,
  subtractGtids,
} from '../../../src/replication/log/gtid-set.ts';

const [a, b, c] = [1, 2, 3].map((node) => `0000000${node}-aaaa-aaaa-aaaa-${String(node).repeat(12)}`) as [
  string,
  string,
  string,
];
const lead = (log: string, uuid: string) => `${log},${createMark(parseGtidSet(log), uuid)}`;
const endOf = (log: string, uuid: string) => findLogEnd(parseGtidSet(log), uuid, uuid);
const diverged = (own: string, other: string) => countDiverged(parseGtidSet(own), parseGtidSet(other));

const first = lead('', a);
const second = lead(`${first},${a}:1-4`, b);

test('sets of GTIDs agree with plain lists of numbers', () => {
  const subsets = Array.from({ length: 64 }, (_, bits) =>
    [1, 2, 3, 4, 5, 6].filter((n) => (bits >> (n - 1)) & 1),
  );
  const toSet = (numbers: number[]) => parseGtidSet(...numbers.toReversed().map((n) => `${a}:tag:${n}`));
  for (const one of subsets)
    for (const other of subsets) {
      const [left, expected] = [
        subtractGtids(toSet(one), toSet(other)),
        one.filter((n) => !other.includes(n)),
      ];
      expect([countGtids(left), parseGtidSet(formatGtidSet(left))]).toEqual([
        expected.length,
        toSet(expected),
      ]);
    }
  expect(formatGtidSet(parseGtidSet(`${a}:1-3:x:2,\n${b}:7`, `${a}:4#11:6#12`))).toBe(
    `${a}:1-4:6,${a}:x:2,${b}:7`,
  );
});

test('the marks of a set give its branches, and the offset at which each has ended', () => {
  const log = `${second},${b}:1-2`;
  expect(endOf('', c)).toBeNull();
  expect(listAncestors(parseGtidSet(log))).toEqual([{ branch: endOf(first, a)!.branch, offset: 5 }]);
  for (const uuid of [a, b, c])
    expect(endOf(log, uuid)).toEqual({ branch: endOf(second, b)!.branch, offset: 8 });
});

test('a write at a follower does not pass for one of the leader, also at a former leader', () => {
  expect(endOf(`${second},${c}:1-3`, c)!.offset).toBe(6);
  expect(endOf(`${second},${a}:5`, a)!.offset).toBe(6);
  // The next branch forks where the common log ends, and then has the errant transactions too.
  const third = lead(`${second},${c}:1-3`, c);
  expect(listAncestors(parseGtidSet(third)).at(-1)!.offset).toBe(6);
  expect([endOf(third, c)!.offset, endOf(third, b)!.offset]).toEqual([10, 10]);
});

test('the errant transactions of a new leader do not count at a follower that still lacks its mark', () => {
  const inGap = `${first},${a}:1-4,${b}:1-2:tag:1`;
  expect(endOf(inGap, c)!.offset).toBe(5);
  const third = lead(inGap, c);
  expect(listAncestors(parseGtidSet(third))).toEqual([endOf(`${first},${a}:1-4`, a)]);
  expect(endOf(`${third},${c}:1`, a)!.offset).toBe(7);
  expect(diverged(inGap, third)).toBe(0);
});

test('a GTID of no node puts the positions in doubt', () => {
  const foreign = `${a.replace('00000001', 'abcdef01')}:1`;
  expect(explainForeignGtids(parseGtidSet(second, foreign))).toContain('abcdef01');
  expect([second, foreign].map((log) => explainForeignGtids(parseGtidSet(log)))).toEqual([null, null]);
});

test('a log has diverged also if its GTIDs were given out again', () => {
  expect(diverged(`${first},${a}:1-3`, second)).toBe(0);
  expect(diverged(`${first},${a}:1-6`, second)).toBe(2);
  expect(diverged(`${first},${a}:1-6`, `${lead(second, a)},${a}:5-9`)).toBe(2);
  expect(diverged(`${second},${c}:1`, `${second},${b}:1-5`)).toBe(1);
});
