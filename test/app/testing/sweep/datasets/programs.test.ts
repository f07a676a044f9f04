/** Each row needs a rule that no pair of the corpus needs. */
import { expect, test, vi } from 'vitest';
import type { CommitList, TrapEffect } from '../../../../../src/model/commit.ts';
import type { Dataset } from '../../../../../src/model/dataset.ts';
import type { ColumnValue } from '../../../../../src/replication/log/entry.ts';
import { CleanRuns } from '../../../../../src/app/testing/sweep/datasets/clean-runs.ts';
import {
  balance,
  commits,
  data,
  hash,
  learn,
  list,
  nowMs,
  stamp,
  table,
  tell,
  text,
  uuid,
} from './builders.ts';

interface Options {
  readonly start?: Dataset;
  readonly second?: Dataset;
  /** The commits of the two clean runs, and those of the run with the trap. */
  readonly made?: readonly [string, string, string];
  readonly unlisted?: number;
  readonly effect?: TrapEffect;
}

const readAt = (seconds: number, ...parts: Parameters<typeof data>) => ({
  ...data(...parts),
  readAtMs: nowMs + seconds * 1000,
});
const rows = (header: string, ...all: ColumnValue[][]) => data(table('t', header, ...all));
const tenant = (schema: string, id: number) => data(table(`${schema}.users`, 'id', [id]));
const token = (id: number, value: string) => data(text('user:id', id), hash('tokens', { [id]: value }));
const slots = (...names: string[]) => data(...names.map((name, at) => text(`slot:${at}`, name)));
const orders = (...all: number[][]) => data(table('users', 'id', [1], [2]), table('orders', 'buyer', ...all));
const posts = (...all: string[][]) =>
  data(table('authors', 'key', [uuid(1)], [uuid(2)]), table('posts', 'author', ...all));
const repeated: Options = { made: ['a', 'a', 'a a'] };
const heartbeat: Options = { made: ['a beat', 'a beat beat', 'a beat beat beat'] };
const polled: Options = { made: ['a a', 'a a a', 'a a a'] };

function listCommits(patterns: string): CommitList {
  const all = commits(patterns);
  return { ...all, commits: all.commits.map((one) => ({ ...one, isBlocking: one.pattern === 'BLPOP' })) };
}

test.for<[name: string, clean: Dataset, found: Dataset, expected: string, options?: Options]>([
  [
    'a retry postpones a job',
    rows('run_at', [stamp(3600)]),
    rows('run_at', [stamp(3900)]),
    'equal',
    { effect: 'lose-request' },
  ],
  [
    'a retry leaves a lock that expires in 5 s',
    data(text('a', 1)),
    data(text('a', 1), { ...text('lock', 'x'), expiresAtMs: nowMs + 5000 }),
    'equal',
  ],
  [
    'a retry postpones a job beside a heartbeat',
    rows('due', [stamp(3600)]),
    rows('due', [stamp(3900)]),
    'differs',
    heartbeat,
  ],
  [
    'a worker retries a job, and stops before its last BLPOP',
    rows('retry_count', [0]),
    rows('retry_count', [1]),
    'equal',
    { made: ['a BLPOP', 'a BLPOP', 'a'] },
  ],
  [
    'a retry pushes the last commit of a long run off the list',
    rows('retry_count', [0]),
    rows('retry_count', [1]),
    'equal',
    { made: ['a b', 'a b', 'a retry'], unlisted: 1 },
  ],
  [
    'a repeated pop moves a second job',
    data(list('q', 'job 2'), list('done', 'job 1')),
    data(list('done', 'job 1', 'job 2')),
    'twice',
    repeated,
  ],
  [
    'a program with a heartbeat counts its error in an old row',
    rows('id errors', [1, 0]),
    rows('id errors', [1, 1]),
    'differs',
    { ...heartbeat, start: rows('id errors', [1, 0]) },
  ],
  [
    'a polling worker loses a status update',
    rows('status', ['paid']),
    rows('status', ['new']),
    'absent',
    { ...polled, effect: 'lose-request' },
  ],
  [
    'a polling worker repeats one of three debits',
    balance(70),
    balance(60),
    'twice',
    { ...polled, start: balance(100) },
  ],
  ['a retry debits a money column again', rows('m', ['$990.00']), rows('m', ['$980.00']), 'twice', repeated],
  [
    'a factory fills phone and mail at random',
    rows('k phone mail', ['a', 'x', null]),
    rows('k phone mail', ['a', 'z', 'w']),
    'equal',
    { second: rows('k phone mail', ['a', null, 'y']) },
  ],
  [
    'a retry skips an id in a schema with a random name',
    tenant('xa', 1),
    tenant('xc', 2),
    'equal',
    { second: tenant('xb', 1), effect: 'lose-request' },
  ],
  [
    'a key has the time of day, and the minute turns',
    readAt(1, text('log:08:00:01', 1)),
    readAt(65, text('log:08:01:05', 1)),
    'equal',
    { second: readAt(2, text('log:08:00:02', 1)) },
  ],
  [
    'a retry skips an id in a hash of random tokens',
    token(1, 'xa'),
    token(2, 'xc'),
    'equal',
    { ...repeated, second: token(1, 'xb') },
  ],
  [
    'workers take numbered slots in any order',
    slots('x', 'y'),
    slots('y', 'x'),
    'equal',
    { second: slots('y', 'x') },
  ],
  ['a retry books the order for another old user', orders([1]), orders([2]), 'differs', { start: orders() }],
  [
    'a retry gives a post the UUID of another old author',
    posts([uuid(1)]),
    posts([uuid(2)]),
    'differs',
    { start: posts() },
  ],
  [
    'a repeated upsert sets updated_at in a second row',
    rows('k updated_at', ['a', stamp(0)], ['b', null]),
    rows('k updated_at', ['a', stamp(0)], ['b', stamp(1)]),
    'equal',
    repeated,
  ],
  [
    'a program that samples its traces stores an order twice',
    data(text('order:1', 'tea'), text('trace:xa', 1)),
    data(text('order:1', 'tea'), text('order:2', 'tea')),
    'twice',
    { ...repeated, second: data(text('order:1', 'tea')) },
  ],
])('%s', ([, first, found, expected, options = {}]) => {
  const {
    start = data(),
    second = first,
    made = ['a', 'a', 'a'],
    unlisted = 0,
    effect = 'lose-reply',
  } = options;
  const clean = new CleanRuns({
    start,
    ends: [first, second],
    ignore: [],
    commits: made.slice(0, 2).map(listCommits),
  });
  expect(clean.compare(found, effect, { ...listCommits(made[2]), unlisted }).verdict).toBe(expected);
});

test.for([
  [
    'a repeated transfer changes two new accounts',
    rows('id n', [1, 90], [2, 110]),
    rows('id n', [2, 120], [1, 80]),
    'id=1: n is 80; the clean run left 90',
  ],
  [
    'a program loses the second of three equal inserts',
    rows('id at', [1, stamp(0)], [2, stamp(0)], [3, stamp(0)]),
    rows('id at', [1, stamp(1)], [3, stamp(1)]),
    'missing: id=2',
  ],
] as const)('the result names the right row if %s', ([, clean, found, expected]) => {
  expect(tell(learn(clean), found, 'lose-request')).toContain(expected);
});

test('a program counts visits by local date, and midnight passes', () => {
  vi.stubEnv('TZ', 'America/Los_Angeles');
  const clean = learn(readAt(-20, text('visits:2027-01-14', 1)), { start: readAt(-30) });
  expect(tell(clean, readAt(5, text('visits:2027-01-15', 1)), 'lose-reply')).toBe('equal');
});
