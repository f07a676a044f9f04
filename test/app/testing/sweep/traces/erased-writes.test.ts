import { expect, test } from 'vitest';
import type { RunFacts } from '../../../../../src/app/testing/sweep/traces/compare-before.ts';
import {
  isCommitIgnored,
  judgeErasedWrites,
} from '../../../../../src/app/testing/sweep/traces/erased-writes.ts';
import type { TrapSite } from '../../../../../src/app/testing/sweep/traces/traced-run.ts';
import { data, table } from '../datasets/builders.ts';
import { playRedis } from './play-redis.ts';
import { playTrap } from './play.ts';
import { afterTrap, commitOf, siteOf, succeeded, traceOf } from './script.ts';

const phrases = {
  more: 'this committed more often than in the clean runs',
  less: 'this committed less often than in the clean runs',
  values: 'this had other values than in the clean runs',
  writes: 'the run made other writes than the clean runs',
  rows: 'this found other rows than in the clean runs',
  compared: 'replab compared the data just before',
  unseen: 'replab did not see its data before this removed them',
  hidden: 'this later write may have hidden the effect',
  concurrent: 'concurrent requests kept replab from comparing the data',
  unretried: 'the program did not retry, and went on as in a clean run',
  random: 'replab cannot check its effect on',
  unread: 'replab could not read',
};

/** Each verdict with the phrases of its details. One with `?` counts only with --strict. */
function judge(site: TrapSite, facts: RunFacts): string {
  return judgeErasedWrites(site, facts)
    .map(({ verdict, needsStrict, details }) => {
      const found = details.flatMap((detail) =>
        Object.entries(phrases).filter(([, start]) => detail.startsWith(start)),
      );
      return [needsStrict ? `${verdict}?` : verdict, ...found.map(([name]) => name)].join(' ');
    })
    .join(', ');
}

type Options = Parameters<typeof playTrap>[2] & Partial<RunFacts>;
type Row = [clean: string, trapped: string, expected: string, options?: Options];
const [blind, failed, noData] = [{ hasLooks: false }, { hasSucceeded: false }, { start: undefined }];

function judgePlayed([clean, trapped, , options]: Row): string {
  const { site, facts } = playTrap(clean, trapped, options);
  return judge(site, { ...facts, ...options });
}

test.for<Row>([
  ['add t a, wipe t', 'add t a!, wipe t', 'equal'],
  ['mark t 1, wipe t', 'mark t 1!, wipe t', ''],
  ['add t a, wipe t', 'add t a!, wipe t', '', blind],
  ['add t a, wipe t', 'add t a!, add t a, wipe t', 'twice compared'],
  ['add t a, wipe t', 'add t a!, add t a, wipe t', 'erased more unseen', blind],
  ['add t a, wipe t', 'add t a!, add t a, wipe t', 'erased? more unseen', noData],
  ['add t a, wipe t', 'add t a?, wipe t', 'erased less unseen', blind],
  ['add t a, wipe t', 'add t a?, wipe t', 'partial? compared', failed],
  ['put t a, wipe t', 'put t a!, put t b, wipe t', 'erased? compared', failed],
  ['SET c x, FLUSHDB', 'SET c x?, FLUSHDB', '', { ...blind, play: playRedis, cache: ['c'] }],
  ['once t a, wipe t', 'once t a!, put t b, wipe t', 'erased? compared'],
  ['add t a, add t b, del t, wipe t', 'add t a, add t b, del t!, del t, wipe t', '', blind],
])('the data before an erasure: instead of `%s`, `%s` gives "%s"', (row) => {
  expect(judgePlayed(row)).toBe(row[2]);
});

test.for<Row>([
  ['add t a, del t, get t', 'add t a, del t?, get t', 'erased unretried'],
  ['add t a, del t, get t', 'add t a, del t?, get t', '', failed],
  ['add t a, del t, get t', 'add t a, del t!, get t', ''],
  ['add t a, del t, get t', 'add t a, del t?, list t', 'erased? rows'],
  ['add t a, del t, get t, del t', 'add t a, del t?, get t, del t', 'erased? unretried'],
  ['add t a, add t b, del t, del t', 'add t a, add t b, del t?, del t, del t', ''],
  ['SET a 1, DEL a, GET a', 'SET a 1, DEL a?, GET a', 'erased? unretried', { play: playRedis }],
  ['add t a, get t', 'add t a?, get t', ''],
])('a lost delete: instead of `%s`, `%s` gives "%s"', (row) => {
  expect(judgePlayed(row)).toBe(row[2]);
});

test.for<Row>([
  ['incr t, set t 0', 'incr t!, incr t, set t 0', 'erased? more hidden'],
  ['incr t, set t 0', 'incr t!, incr t, set t 0', 'erased? more hidden', failed],
  ['incr t, set t 0', 'incr t?, set t 0', 'erased? less hidden'],
  ['incr t, set t 0', 'incr t?, set t 0', '', failed],
])('an overwrite: instead of `%s`, `%s` gives "%s"', (row) => {
  expect(judgePlayed(row)).toBe(row[2]);
});

const inTurn = 'add t a, drop t a, add t b, drop t b';
const overtaken = 'add t b, drop t a, drop t b';

test.for<Row>([
  [inTurn, `add t a!, ${overtaken}`, 'equal'],
  [inTurn, `add t a!, add t a, ${overtaken}`, 'erased more concurrent'],
  [inTurn, `add t a!, add t a, ${overtaken}`, 'erased? more concurrent', noData],
  [inTurn, `add t a!, add t a, ${overtaken}`, 'erased compared', failed],
  [
    inTurn.replaceAll('add', 'put'),
    `add t a!, add t a, ${overtaken}`.replaceAll('add', 'put'),
    'erased? more concurrent',
  ],
  [`put u a, ${inTurn}`, `put u a, add t a!, put u a, add t a, ${overtaken}`, 'erased? more concurrent'],
  [
    inTurn,
    'add t a?, drop t a, add t b, drop t b',
    'erased writes concurrent',
    { secondClean: `add t a, ${overtaken}` },
  ],
  [inTurn, 'add t a?, drop t a, add t b, drop t b', 'erased less unseen'],
])('concurrent deletes: instead of `%s`, `%s` gives "%s"', (row) => {
  expect(judgePlayed(row)).toBe(row[2]);
});

test.for<Row>([
  ['add u a, wipe u', 'add u b, wipe u', 'erased? compared'],
  ['add u a, wipe u', 'add u b, wipe u', 'partial? compared', failed],
  ['add u a, wipe u', 'add u b, wipe u', 'erased? hidden values', blind],
  ['add u a, wipe u', 'add u b, wipe u', 'partial? hidden values', { ...blind, ...failed }],
  ['add u 1, wipe u', 'add u 2, wipe u', 'erased? hidden values', blind],
  ['put u 1, put u 3', 'put u 2, put u 3', ''],
  ['mark u 1, wipe u', 'mark u 2, wipe u', ''],
  ['add u a, wipe u', 'add u a, mark u 1, wipe u', ''],
  ['add u a, wipe u', 'add u a, mark u 1, wipe u', 'erased? hidden more', blind],
  ['add u a, drop u a, wipe u', 'add u a, wipe u', 'erased? hidden less', blind],
  ['add u a', 'add u a, add x a, del x', ''],
  ['add u 1, drop u 1, add u 2, drop u 2', 'add u 2, add u 3, drop u 2, drop u 3', ''],
  ['put u 1, set u 3, wipe u', 'put u 2, set u 3, wipe u', ''],
  [
    'add u a, wipe u, wipe u',
    'wipe u, add u a, wipe u',
    'erased? writes hidden, erased? writes hidden',
    blind,
  ],
  ['add u a, clear u, clear u, wipe w', 'clear u, add u a, clear u, wipe w', 'equal, erased? rows'],
  ['add u a, clear u, clear u', 'clear u, add u a, clear u', 'erased? rows'],
])('another way after the trap: instead of `%s`, `%s` gives "%s"', ([clean, trapped, expected, options]) => {
  expect(judgePlayed([`once w a, ${clean}`, `once w a!, ${trapped}`, expected, options])).toBe(expected);
});

test('a further attempt of a job is no deviation, but another value is', () => {
  const attempt = (n: number) => `update jobs set attempts = ${n}; wipe jobs`;
  expect(judge(afterTrap('wipe jobs', attempt(1)), { ...succeeded, ...failed })).toBe('');
  expect(judge(afterTrap(attempt(1), attempt(2)), succeeded)).toBe('erased? hidden values');
});

test('a snapshot that could not be read is no evidence', () => {
  const unread = { ...data(), unread: [{ name: 't', reason: 'it is locked' }] };
  const play = (script: string, read = data(table('t', 'v', ['a']))) => traceOf(`${script}; @wipe t`, read);
  const judgeUnread = (clean: string, trapped: string) =>
    judge(siteOf(play(clean), play(trapped, unread)), { ...succeeded, start: data() });
  expect(judgeUnread('add t a', 'add t a!; add t a')).toBe('erased more unseen unread');
  expect(judgeUnread('once w a; add t a', 'once w a!; add t b')).toBe('erased? hidden values');
  expect(judgeUnread('once w a; add t a', 'once w a!; add t a')).toBe('');
});

const rows = (...values: string[]) => data(table('t', 'v', ...values.map((value) => [value])));

test.for([
  ['add t a?; add t b; @drop t b', 'erased less unseen'],
  ['add t a?; add t b; @drop t b; drop t a', 'equal'],
  ['add t a?; add t b; @drop t b; drop t a; drop t c', 'equal'],
  ['add t a!; add t b; @drop t b', 'equal, erased? hidden less'],
] as const)(
  'equal data prove nothing if a write lacks together with its delete: `%s` gives "%s"',
  ([script, expected]) => {
    const site = siteOf(
      traceOf('add t a; add t b; @drop t a; drop t b', rows('b')),
      traceOf(script, rows('b')),
    );
    expect(judge(site, { ...succeeded, start: data() })).toBe(expected);
  },
);

test('a duplicate row without a repeated commit is no finding', () => {
  const site = siteOf(traceOf('add t a; @wipe t', rows('a')), traceOf('add t a!; @wipe t', rows('a', 'a')));
  expect(judge(site, { ...succeeded, start: data() })).toBe('erased? compared');
});

test.for([
  ['set t 1', 'set t 1!', true, 'differs? compared'],
  ['set t 1', 'set t 1!', false, 'partial? compared'],
  ['once w a; set t 1', 'once w a!; set t 2', true, 'differs? compared'],
] as const)('a wrong counter among random values before an erasure: `%s`, `%s`, success %s, "%s"', (row) => {
  const [clean, trapped, hasSucceeded, expected] = row;
  const play = (script: string, salt: string, credits: number) =>
    traceOf(`${script}; @wipe t`, data(table('t', 'name v', ['salt', salt], ['credits', credits])));
  const site = siteOf(
    play(clean, 'a1b2c3d4e', 99),
    play(trapped, 'c3d4e5f6a', 98),
    play(clean, 'b2c3d4e5f', 99),
  );
  expect(judge(site, { ...succeeded, hasSucceeded, start: data() })).toBe(expected);
});

test('a write to a random field is a doubt', () => {
  const randomFields = [{ owner: 't', name: 't.v', field: 'v', isNumeric: true }];
  expect(judge(siteOf('incr t 1', 'incr t 1!; incr t 1'), { ...succeeded, randomFields })).toBe(
    'differs? more random',
  );
});

test.for([
  ['add t a', ['t'], true],
  ['add t a', ['public.t'], true],
  ['add t a & add u a', ['t'], false],
  ['DEL a b', ['a', 'b'], true],
  ['DEL a', ['public.a'], false],
  ['FLUSHDB', ['*'], false],
] as const)('`%s` writes only what --ignore %j covers: %s', ([line, ignore, expected]) => {
  expect(isCommitIgnored(commitOf(line), ignore)).toBe(expected);
});
