import { expect, test } from 'vitest';
import {
  chooseReplyTarget,
  listReplyTargets,
  type ReplyTarget,
} from '../../../../src/app/testing/drill/reply-targets.ts';

/** Each letter is a request, and each word a probe. */
const list = (probes: string, idle = '') =>
  listReplyTargets({ idle: [...idle], probes: probes.split(' ').map((kinds) => [...kinds]) });
const name = ({ request, role }: ReplyTarget) =>
  `${'kind' in request ? request.kind : 'other'}${request.nth} ${role}`;

test.for([
  ['axa apya azap', 'p', 'a1 probe, other1 probe, a2 probe, p1 loop'],
  ['ab ah ab', '', 'a1 probe, b1 probe, other1 rare'],
  ['ah a', '', 'a1 probe, other1 rare'],
  ['pppppa pppppa', 'pppppppp', 'a1 probe, p1 loop, p2 loop, p3 loop'],
])('the probes %j and the idle requests %j give the targets %s', ([probes, idle, targets]) => {
  expect(list(probes!, idle).map(name).join(', ')).toBe(targets);
});

test('no query of a long probe is left out', () => {
  expect(list(`${'a'.repeat(20)} ${'a'.repeat(20)}`)).toHaveLength(20);
});

test.for([
  ['keep their kinds', 'abc abc', 'c1 probe'],
  ['change their order', 'cab cab', 'c1 probe'],
  ['get new kinds', 'xyz xyz', 'z1 probe'],
  ['get some new kinds', 'ayz ayz', 'z1 probe'],
])('after two of three queries, the third is next if they %s', ([, probes, next]) => {
  expect(name(chooseReplyTarget(list(probes!), list('ab ab'))!)).toBe(next);
});

test.for([
  ['ab ab', 'xb yb', 'b1 probe'],
  ['wx yz', 'ax ay', 'other1 probe'],
])(
  'after the first query of %j, the second of %j is next, although a kind is stable in only one',
  ([before, now, next]) => {
    expect(name(chooseReplyTarget(list(now!), list(before!).slice(0, 1))!)).toBe(next);
  },
);
