import { expect, test } from 'vitest';
import {
  formatGtidSet,
  parseGtidSet,
  splitGtids,
  subtractGtids,
  type GtidSet,
} from '../../../src/replication/log/gtid-set.ts';

/** In the texts of this file, A and B stand for the UUIDs of two servers. */
const uuids = { A: 'aaaaaaaa-0000-0000-0000-000000000000', B: 'bbbbbbbb-0000-0000-0000-000000000000' };
const parse = (text: string) => parseGtidSet(text.replaceAll('A', uuids.A).replaceAll('B', uuids.B));
const format = (set: GtidSet) => formatGtidSet(set).replaceAll(uuids.A, 'A').replaceAll(uuids.B, 'B');

test.for([
  ['A:4-6:1-3', 'A:1-6'],
  ['A:1-3:5', 'A:1-3:5'],
  ['A:1-9:2-3', 'A:1-9'],
  ['A:1:tag:2,B:7#12', 'A:1,A:tag:2,B:7'],
] as const)('the set %s is written %s', ([text, canonical]) => {
  expect(format(parse(text))).toBe(canonical);
});

test.for([
  ['A:1-5', 'A:2-4', 'A:1:5'],
  ['A:1-5,B:1', 'A:1-9', 'B:1'],
] as const)('%s without %s is %s', ([set, other, left]) => {
  expect(format(subtractGtids(parse(set), parse(other)))).toBe(left);
});

test('the transactions of a server include those with a tag', () => {
  const { own, others } = splitGtids(parse('A:1:tag:2,B:7'), uuids.A);
  expect([format(own), format(others)]).toEqual(['A:1,A:tag:2', 'B:7']);
});
