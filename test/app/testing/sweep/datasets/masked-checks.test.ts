import { expect, test } from 'vitest';
import type { DataKey, DataTable } from '../../../../../src/model/dataset.ts';
import { CleanRuns } from '../../../../../src/app/testing/sweep/datasets/clean-runs.ts';
import { commits, data, expiring, hash, list, stamp, table, tell, text, trapped } from './builders.ts';

type Parts = readonly (DataKey | DataTable)[];
interface Options {
  readonly start?: Parts;
  readonly second?: Parts;
  readonly ignore?: string[];
  readonly cache?: string[];
}

const day = 86_400;
const [ab, ba] = [list('q', 'a', 'b'), list('q', 'b', 'a')];
const otherOrder = 'differs | q has another order than the clean run left';
const code = (seconds: number, value = 'x') => expiring(text('code', value), seconds);
const limit = (used: number) => expiring(text('limit', used), 5);
const due = (...seconds: number[]) => table('t', 'due', ...seconds.map((one) => [stamp(one)]));
const moved = (found: number, clean: number) =>
  `t.due is '${stamp(found)}'; the clean run left '${stamp(clean)}'`;
const twoLists = (x: string, y: string, ...members: string[]) => [
  list(`q:${x}`, ...members),
  list(`q:${y}`, ...members),
];
const twoKeys = (x: string, y: string, seconds: number) =>
  [x, y].map((name) => expiring(text(`s:${name}`, 'x'), seconds));

test.for<
  [name: string, how: keyof typeof trapped, clean: Parts, found: Parts, expected: string, options?: Options]
>([
  ['new members in another order', 'lacking', [ab], [ba], otherOrder],
  ['old members that only the run has moved', 'repeated', [ab], [ba], otherOrder, { start: [ab] }],
  ['old members that only the clean run has moved', 'repeated', [ab], [ba], otherOrder, { start: [ba] }],
  ['members that the clean runs order freely', 'lacking', [ab], [ba], 'equal', { second: [ba] }],
  [
    'other members, whose ids have shifted',
    'repeated',
    [text('job:id', 1), list('q', '1')],
    [text('job:id', 2), list('q', '2')],
    'equal',
    { start: [list('q', 'x')] },
  ],
  [
    'one of several lists with random names',
    'lacking',
    twoLists('xa', 'xb', 'a', 'b'),
    twoLists('xe', 'xf', 'b', 'a'),
    'equal',
    { second: twoLists('xc', 'xd', 'a', 'b') },
  ],
  ['an array in another order', 'repeated', [text('a', '[1,2]')], [text('a', '[2,1]')], 'equal'],
  ['an absent short-lived key', 'repeated', [code(5)], [], 'equal'],
  ['a present short-lived key', 'lacking', [code(5)], [code(5)], 'equal'],
  ['an absent short-lived key of the start', 'lacking', [code(5)], [], 'equal', { start: [code(5)] }],
  ['an absent short-lived key of the cache', 'lacking', [code(5)], [], 'equal', { cache: ['code'] }],
  ['an absent short-lived key that is ignored', 'lacking', [code(5)], [], 'equal', { ignore: ['code'] }],
  [
    'an absent key that a short-lived one hides',
    'lacking',
    [expiring(text('k:1', 'x'), 5), expiring(text('k:2', 'x'), 30)],
    [expiring(text('k:1', 'x'), 5)],
    'equal',
  ],
  ['another TTL', 'repeated', [code(day)], [code(2 * day)], 'equal'],
  ['a TTL within a minute', 'lacking', [code(day)], [code(day - 60)], 'equal'],
  [
    'another TTL of one of several keys with random names',
    'lacking',
    twoKeys('xa', 'xb', day),
    twoKeys('xe', 'xf', 100),
    'equal',
    { second: twoKeys('xc', 'xd', day) },
  ],
  ['a later deadline', 'repeated', [due(day)], [due(2 * day)], `twice | ${moved(2 * day, day)}`],
  ['a later deadline', 'lose-reply', [due(day)], [due(2 * day)], `differs | ${moved(2 * day, day)}`],
  ['a later deadline', 'usual', [due(day)], [due(2 * day)], 'equal'],
  [
    'a later deadline in the second row',
    'repeated',
    [due(day, 2 * day)],
    [due(3 * day, day + 1)],
    `twice | ${moved(3 * day, 2 * day)}`,
  ],
  ['an earlier time than the present', 'lacking', [due(0)], [due(-day)], `absent | ${moved(-day, 0)}`],
  [
    'a later updated_at',
    'repeated',
    [hash('h', { updated_at: stamp(day) })],
    [hash('h', { updated_at: stamp(2 * day) })],
    'equal',
  ],
  [
    'the time of the start',
    'lacking',
    [due(0)],
    [due(-5)],
    `absent | t.due is still '${stamp(-5)}'; the clean run changed it`,
    { start: [due(-5)] },
  ],
  ['the time of the start', 'repeated', [due(0)], [due(-5)], 'equal', { start: [due(-5)] }],
  [
    'a new time in an empty field',
    'lacking',
    [table('t', 'due', [null])],
    [due(0)],
    `absent | t: due is '${stamp(0)}'; the clean run left null`,
  ],
  [
    'a time in place of a word',
    'repeated',
    [table('t', 'due', ['never'])],
    [due(0)],
    `differs | t: due is '${stamp(0)}'; the clean run left 'never'`,
    { start: [table('t', 'due', ['never'])] },
  ],
  ['the same short-lived counter', 'repeated', [limit(2)], [limit(2)], 'equal'],
  ['a higher short-lived counter', 'usual', [limit(2)], [limit(3)], 'equal'],
  ['a higher one that is ignored', 'repeated', [limit(2)], [limit(3)], 'equal', { ignore: ['limit'] }],
  ['a higher one that varies', 'repeated', [limit(2)], [limit(3)], 'equal', { second: [limit(1)] }],
  ['a new short-lived counter', 'repeated', [], [limit(3)], 'equal'],
])('behind the masks: %s, with the evidence "%s"', ([, how, clean, found, expected, options = {}]) => {
  const { start = [], second = clean, ignore = [], cache } = options;
  const runs = new CleanRuns({
    start: data(...start),
    ends: [data(...clean), data(...second)],
    commits: [commits('a b'), commits('a b')],
    ignore,
    cache,
  });
  expect(tell(runs, data(...found), ...trapped[how])).toBe(expected);
});
