import { describe, expect, test } from 'vitest';
import type { DataKey, Dataset } from '../../../../../src/model/dataset.ts';
import { CleanRuns, describeLeftOut } from '../../../../../src/app/testing/sweep/datasets/clean-runs.ts';
import { fc } from '../../../../support/property.ts';
import { balance, commits, data, hash, learn, list, nowMs, table, tell, text, uuid } from './builders.ts';

describe('no alarm', () => {
  test('from shifted ids, with and without a foreign key, nor from times and UUIDs that the clean runs hide', () => {
    const shop = (id: number, second: number, random: number): Dataset =>
      data(
        table('users', 'id name', [id, 'ann']),
        table('orders', 'buyer at token', [id, `2027-01-15 08:00:0${second}+00`, uuid(random)]),
        table('outbox', 'user_id body', [
          id,
          `{"userId":${id},"at":180000000${second},"text":"user ${id}, ${uuid(random)}"}`,
        ]),
      );
    const clean = learn(shop(1, 0, 1), { second: shop(1, 0, 2) });
    expect(tell(clean, shop(2, 5, 3), 'lose-request')).toBe('equal');
    expect(clean.doubts).toEqual([]);
    expect(describeLeftOut(clean.leftOut)).toEqual([
      'sequences: users.id',
      'foreign keys to sequences: orders.buyer',
      'timestamps: orders.at, outbox.body.at',
      'UUIDs: orders.token',
    ]);
  });

  test('from ids that concurrent requests have swapped, which hide neither an amount nor a lost update', () => {
    const run = (a: number, b: number, step = 'step 2'): Dataset =>
      data(
        table('orders', 'id', [1], [2]),
        table('lines', 'order_id amount note', [1, a, step], [2, b, step]),
      );
    const keys = (a: number, b: number): Dataset =>
      data(text('next', 2), text('order:1', a), text('order:2', b));
    for (const make of [run, keys]) {
      expect(tell(learn(make(10, 20)), make(20, 10), 'lose-reply')).toBe('equal');
      expect(learn(make(10, 20), { second: make(20, 10) }).compare(make(10, 40), 'lose-reply').verdict).toBe(
        'twice',
      );
    }
    const lost = learn(run(10, 20), { made: 'a b' }).compare(
      run(10, 20, 'step 1'),
      'lose-request',
      commits('a'),
    );
    expect(lost.verdict).toBe('absent');
  });

  test('from random names and values, whose neighbours and number still count', () => {
    const run = (token: string, visits = 1, ...more: DataKey[]): Dataset =>
      data(
        text(`session:${token}`, `{"secret":"${token}","visits":${visits}}`),
        hash('workers', { [token]: 'idle', total: '1' }),
        list('queue', token),
        ...more,
      );
    const clean = learn(run('xQ'), { second: run('pL') });
    expect(tell(clean, run('zZ'), 'lose-reply')).toBe('equal');
    expect(tell(clean, run('zZ', 2), 'lose-reply')).toBe(
      'twice | session:zZ: visits is 2; the clean run left 1',
    );
    expect(tell(clean, run('zZ', 1, text('session:k', '{"secret":"k","visits":1}')), 'lose-reply')).toMatch(
      /^twice \| session:k /,
    );
  });

  test('from a counter that names keys, unless it has named one more', () => {
    const jobs = (...ids: string[]): Dataset =>
      data(
        text('next', ids.at(-1)!),
        list('wait', ...ids),
        ...ids.map((id) => hash(`job:${id}`, { to: 'ann' })),
      );
    expect(tell(learn(jobs('1')), jobs('2'), 'lose-reply')).toBe('equal');
    expect(tell(learn(jobs('1')), jobs('1', '2'), 'lose-reply')).toBe(
      "twice | wait has 2 members; the clean run left 1; extra: 2 | job:2 has to='ann'; the clean run left no such key",
    );
  });

  test('from keys that expire during the sweep, but from a lost TTL', () => {
    const expiring = (name: string, ms: number): DataKey => ({ ...text(name, 1), expiresAtMs: nowMs + ms });
    const seed = expiring('seed', 20_000);
    const clean = learn(data(seed, expiring('lock', 500), expiring('code', 90_000)), { start: data(seed) });
    expect(tell(clean, { ...data(expiring('code', 120_000)), readAtMs: nowMs + 30_000 }, 'lose-reply')).toBe(
      'equal',
    );
    expect(tell(clean, data(seed, text('code', 1)), 'lose-request')).toBe(
      'absent | code has no TTL; the clean run left one',
    );
  });

  test('from a key that a long back-off has outlived, unless a commit lacks', () => {
    const clean = learn(data({ ...text('lock', 1), expiresAtMs: nowMs + 15_000 }), { made: 'a b' });
    const judge = (made: string, tookMs: number): string =>
      clean.compare(data(), 'lose-request', commits(made), tookMs).verdict;
    expect([judge('a b', 16_000), judge('a b', 1000), judge('b', 16_000)]).toEqual([
      'equal',
      'absent',
      'absent',
    ]);
  });

  // Both clean runs end at 23:59:21 UTC, and the third run 100 s later.
  test.for([
    ['23:59:21', '00:01:00', '00:59:21'],
    ['05:29:21+05:30', '05:29:40+05:30', '05:29:01+05:30'],
    ['paid at 23:59', 'paid at 00:01', 'paid at 00:09'],
    ['2027-01-15', '2027-01-16', '2027-01-17'],
    ['20270115235921', '20270116000100', '20270116010100'],
    ['1863129561', '1863129600', '1863139561'],
    ['30000959', '30000960', '30000969'],
    ['eyJh.eyJa.x', 'eyJh.eyJb.y', 'revoked'],
    ['00:01:00', '00:01:00', '00:02:00'],
    ['00:10:45', '00:10:45', '00:10:50'],
  ] as const)('from %s that becomes %s, but from %s', ([first, right, wrong]) => {
    const readAtMs = Date.parse('2027-01-15T23:59:21Z');
    for (const place of [
      (value: string) => table('t', 'id v', [1, value]),
      (value: string) => text(`k:${value}`, 1),
    ]) {
      const clean = learn({ ...data(place(first)), readAtMs }, { start: { ...data(), readAtMs } });
      const judge = (value: string): string =>
        tell(clean, { ...data(place(value)), readAtMs: readAtMs + 100_000 }, 'lose-reply', commits('a a'));
      expect(judge(right)).toBe('equal');
      expect(judge(wrong)).toContain(wrong);
    }
  });

  test('from either clean run, whatever they have left', async () => {
    const value = fc.constantFrom(
      '1',
      '2',
      'x',
      uuid(1),
      uuid(2),
      '{"a":1}',
      '{"b":[1,2]}',
      '[]',
      '1800000000',
    );
    const name = fc.constantFrom('k:1', 'k:2', 'k:x', 'k:y', 'z', uuid(1), uuid(3));
    const key = fc
      .tuple(name, fc.nat(2), value, value)
      .map(([id, type, a, b]) => [text(id, a), hash(id, { [a]: b }), list(id, a, b)][type]!);
    const run = fc
      .tuple(
        fc.array(fc.tuple(fc.nat(3), fc.option(value), value), { maxLength: 2 }),
        fc.uniqueArray(key, { selector: (one) => one.name, maxLength: 3 }),
      )
      .map(([rows, keys]) => data(table('t', 'id a b', ...rows), ...keys));
    await fc.assert(
      fc.property(run, run, (first, second) => {
        const clean = learn(first, { second });
        expect([first, second].map((one) => tell(clean, one, 'lose-request'))).toEqual(['equal', 'equal']);
      }),
      { numRuns: 300 },
    );
  });
});

describe('the verdict', () => {
  test.for([
    [80, 'lose-reply', 'twice'],
    [100, 'lose-request', 'absent'],
    [80, 'lose-request', 'twice'],
    [100, 'lose-reply', 'absent'],
    [95, 'lose-reply', 'differs'],
  ] as const)('on a balance of %i in place of 90, from 100, after %s is %s', ([amount, effect, verdict]) => {
    expect(tell(learn(balance(90), { start: balance(100) }), balance(amount), effect)).toBe(
      `${verdict} | users id=1: balance is ${amount}; the clean run left 90`,
    );
  });

  test('follows the commits where a second debit looks like a missing credit', () => {
    const clean = learn(balance(110), { start: balance(100), made: 'debit credit credit' });
    const judge = (made: string): string => clean.compare(balance(100), 'lose-reply', commits(made)).verdict;
    expect(['debit debit credit credit', 'debit credit', 'debit credit credit'].map(judge)).toEqual([
      'twice',
      'absent',
      'differs',
    ]);
  });

  test('tells a repeated row from a missing and from a new one', () => {
    const log = (...texts: string[]): Dataset =>
      data(table('log', 'id text', ...texts.map((one, i) => [i + 1, one])));
    const clean = learn(log('a', 'b'));
    expect(tell(clean, log('a', 'a', 'b'), 'lose-reply')).toBe(
      "twice | log has 3 rows; the clean run left 2; extra: id=2, text='a'",
    );
    expect(tell(clean, log('b'), 'lose-request')).toBe(
      "absent | log has 1 row; the clean run left 2; missing: id=1, text='a'",
    );
    expect(tell(clean, log('a', 'b', '\u001B[2J'), 'lose-reply')).toMatch(/^differs .*'\\u001b\[2J'$/);
  });

  test('knows a second pop, a lost one, and a second append', () => {
    const clean = learn(data(list('q', 'b', 'c')), { start: data(list('q', 'a', 'b', 'c')) });
    expect(clean.compare(data(list('q', 'c')), 'lose-reply').verdict).toBe('twice');
    expect(clean.compare(data(list('q', 'a', 'b', 'c')), 'lose-request').verdict).toBe('absent');
    for (const [once, twice] of [
      ['{a,b}', '{a,b,b}'],
      ['ab', 'aab'],
      ['["a"]', '["a","a"]'],
    ])
      expect(learn(data(text('k', once!))).compare(data(text('k', twice!)), 'lose-reply').verdict).toBe(
        'twice',
      );
  });

  test('does not take a count for a shifted id, or round a long number', () => {
    const run = (n: number, body: string): Dataset => data(table('t', 'id paid body', [n, n, body]));
    expect(
      learn(run(1, '[9007199254740992]')).compare(run(2, '[9007199254740993]'), 'lose-reply').count,
    ).toBe(2);
  });

  test('sees a timestamp that stays null, and forgives one that a retry sets', () => {
    const at = (time: string | null): Dataset => data(table('t', 'id at', [1, time]));
    expect(learn(at('2027-01-15 08:00:00')).compare(at(null), 'lose-request').verdict).toBe('absent');
    expect(learn(at(null)).compare(at('2027-01-15 08:00:00'), 'lose-reply').verdict).toBe('equal');
  });
});

describe('the records of a job queue', () => {
  const judge = (clean: Dataset, found: Dataset): string =>
    tell(learn(clean), found, 'lose-reply', commits('a a'));

  test.for([
    ['retry_count', 0, 'equal'],
    ['revision', 0, 'equal'],
    ['attemptsMade', 1, 'differs'],
    ['entries', 0, 'twice'],
  ] as const)('%s, one above %i, gives %s', ([column, n, verdict]) => {
    const jobs = (value: number): Dataset => data(table('jobs', `id ${column}`, [1, value]));
    const clean = learn(jobs(n));
    expect(clean.compare(jobs(n + 1), 'lose-reply', commits('a a')).verdict).toBe(verdict);
    expect(clean.leftOut.some(({ reason }) => reason === 'retries')).toBe(verdict === 'equal');
  });

  test('a refused duplicate may use up an id, and an accepted one is one more record', () => {
    const jobs = (id: number, ...names: string[]): Dataset =>
      data(
        text('q:id', id),
        hash('q:jobs', Object.fromEntries(names.map((to, i) => [i + 1, JSON.stringify({ to })]))),
      );
    expect(judge(jobs(2, 'ann', 'bob'), jobs(3, 'ann', 'bob'))).toBe('equal');
    expect(judge(jobs(2, 'ann', 'bob'), jobs(3, 'ann', 'ann', 'bob'))).toBe(
      "twice | q:jobs has 3 members; the clean run left 2; extra: <id>.to='ann'",
    );
  });

  test('a recovery is no double write, and hides none', () => {
    const clean = data(hash('job:1', { starts: '1' }), list('events', 'active'), list('mails', 'ann'));
    const recovered = (...mails: string[]): Dataset =>
      data(
        hash('job:1', { starts: '2', stalls: '1' }),
        list('events', 'active', 'stalled', 'active'),
        list('mails', ...mails),
      );
    const { verdict, places = [] } = learn(clean).compare(recovered('ann'), 'lose-reply', commits('a a'));
    expect([verdict, ...places]).toEqual(['differs', 'job:*.starts', 'events', 'job:*.stalls']);
    expect(tell(learn(clean, { ignore: [...places] }), recovered('ann'), 'lose-reply')).toBe('equal');
    expect(judge(clean, recovered('ann', 'ann'))).toMatch(/^twice \| mails has 2/);
  });

  test.for([
    [{ tables: ['workers'] }, 'absent'],
    [{ tables: ['workers_1'] }, 'absent'],
    [{ tables: ['beats'] }, 'differs'],
    [{ isBlocking: true }, 'differs'],
    [{ isOpaque: true }, 'differs'],
  ] as const)('another row of workers without the commit %j gives %s', ([facts, verdict]) => {
    const run = (...rows: string[][]): Dataset =>
      data(table('beats', 'at'), table('workers', 'state', ...rows));
    const made = { ...commits('a'), commits: commits('a b').commits.map((one) => ({ ...one, ...facts })) };
    const clean = new CleanRuns({ start: run(), ends: [run(), run()], commits: [made, made], ignore: [] });
    expect(
      clean.compare(run(['idle']), 'lose-request', { ...made, commits: made.commits.slice(1) }).verdict,
    ).toBe(verdict);
  });

  test('a rate limit that is about to expire may be lower or gone, but not higher', () => {
    const used = (points: number): Dataset => data({ ...text('limit', points), expiresAtMs: nowMs + 900 });
    expect([data(), used(1), used(3)].map((found) => judge(used(2), found))).toEqual([
      'equal',
      'equal',
      'twice | limit is 3; the clean run left 2',
    ]);
  });
});

describe('a repeated or lacking commit', () => {
  const day = 86_400;
  const at = (seconds: number): string => new Date(nowMs + seconds * 1000).toISOString();
  const cell = (value: string): Dataset => data(table('t', 'id v', [1, value]));
  const made = { repeated: 'a a b', lacking: 'b', same: 'a b' };

  // The values at the start, after the two clean runs, and after a run that ends 20 minutes later.
  test.for([
    ['repeated', [at(day), at(31 * day), at(31 * day), at(61 * day)], 'twice'],
    ['lacking', ['', at(60 * day), at(60 * day + 1), at(30 * day)], 'absent'],
    ['repeated', ['', at(30 * day + 1), at(30 * day + 2), at(30 * day + 1200)], 'equal'],
    ['repeated', ['', at(0), at(0), at(3600)], 'equal'],
    ['repeated', ['', at(day), at(day + 30), at(3 * day)], 'equal'],
    ['repeated', ['1800000001', '1800005001', '1800005001', '1800010001'], 'twice'],
    ['repeated', ['', at(0), at(1), at(5000)], 'equal'],
    ['repeated', ['', at(day - 1), at(day - 1), at(2 * day - 1)], 'equal'],
    ['repeated', [at(-9 * day), at(-9 * day), at(-9 * day), at(1200)], 'equal'],
    ['lacking', [at(-1), at(0), at(1), at(-1)], 'absent'],
    ['lacking', ['old hash', 'xQ', 'pL', 'old hash'], 'absent'],
    ['lacking', ['old hash', 'xQ', 'pL', 'zZ'], 'equal'],
    ['lacking', ['[0,1]', '[1,0]', '[1,0]', '[0,1]'], 'differs'],
    ['same', ['[]', '[1,0]', '[1,0]', '[0,1]'], 'equal'],
    ['repeated', ['false', 'true', 'true', 'false'], 'twice'],
    ['repeated', ['00:00:00', '1 day', '1 day', '2 days'], 'twice'],
  ] as const)('%s, with %j, is %s', ([how, [start, first, second, found], verdict]) => {
    const clean = learn(cell(first), { start: cell(start), second: cell(second), made: made.same });
    const run = { ...cell(found), readAtMs: nowMs + 1_200_000 };
    expect(
      clean.compare(run, how === 'repeated' ? 'lose-reply' : 'lose-request', commits(made[how])).verdict,
    ).toBe(verdict);
  });

  test('shows in a second claimed row, and in attempts that were not set back', () => {
    const run = (paid: string | null, attempts: number): Dataset =>
      data(table('t', 'id paid attempts', [1, at(0), attempts], [2, paid, 9]));
    const start = data(table('t', 'id paid attempts', [1, null, 3], [2, null, 9]));
    const clean = learn(run(null, 0), { start, made: made.same });
    expect(clean.compare(run(at(1), 0), 'lose-reply', commits(made.repeated)).verdict).toBe('differs');
    expect(clean.compare(run(null, 3), 'lose-request', commits(made.lacking)).verdict).toBe('differs');
  });

  test('shows in a rotated list, but not in the order of new members', () => {
    const judge = (options: Parameters<typeof learn>[1]): string =>
      tell(
        learn(data(list('q', 'b', 'a')), options),
        data(list('q', 'a', 'b')),
        'lose-reply',
        commits('a a'),
      );
    const start = data(list('q', 'a', 'b'));
    expect([{ start }, { start, ignore: ['q'] }, {}].map(judge)).toEqual([
      'differs | q has another order than the clean run left',
      'equal',
      'equal',
    ]);
  });

  test('shows in a short-lived key, and in the length of a TTL', () => {
    const key = (name: string, seconds: number): DataKey => ({
      ...text(name, 1),
      expiresAtMs: nowMs + seconds * 1000,
    });
    const clean = learn(data(key('code', 5), key('session', day)), { made: made.same });
    expect(tell(clean, data(key('session', 100)), 'lose-request', commits(made.lacking))).toBe(
      'differs | code is absent or has expired; the clean run left it | session has another TTL than the clean run left',
    );
  });

  test('shows in a number that only looks like an id, but not in a padded id', () => {
    const run = (id: number, note: string): Dataset => data(table('t', 'id note', [1, ''], [id, note]));
    expect(tell(learn(run(2, 'level 1')), run(2, 'level 2'), 'lose-reply', commits('a a'))).toBe(
      "differs | t.note is 'level 2'; the clean run left 'level 1'",
    );
    expect(tell(learn(run(2, 'INV-002')), run(3, 'INV-003'), 'lose-reply', commits('a a'))).toBe('equal');
  });
});

test('ignores tables, columns, fields and keys, and names a name that matches nothing', () => {
  const run = (n: number): Dataset =>
    data(
      table('audit.log', 'n', [n]),
      table('jobs', 'tries body', [n, `{"a":{"b":${n}},"c":1}`]),
      table('empty', 'x'),
      text(`(db 1) try:${n}`, 1),
    );
  const clean = learn(run(1), {
    ignore: ['log', '*.tries', 'public.jobs.body.a', 'try:*', 'empty.x', 'jbos'],
  });
  expect(tell(clean, run(2), 'lose-reply')).toBe('equal');
  expect(clean.listUnmatched()).toEqual([
    '--ignore jbos matches no table, column or key. Did you mean jobs?',
  ]);
});

test('says when equal data prove nothing', () => {
  const unread = { ...balance(90), unread: [{ name: 'bloom', reason: 'it has the type X' }] };
  expect(learn(unread).doubts).toEqual(['replab could not read bloom: it has the type X.']);
  expect(learn(unread, { ignore: ['bloom'] }).doubts).toEqual([]);
  expect(learn(unread).compare(unread, 'lose-reply').verdict).toBe('unknown');
  expect(learn(balance(90)).compare(unread, 'lose-reply').verdict).toBe('unknown');
  expect(learn(balance(90), { start: balance(90) }).isBlind).toBe(true);
  expect(learn(data(list('q', 'a')), { second: data(list('q', 'a', 'a')) }).doubts[0]).toContain(
    'The size of q differs',
  );
});

test('a run whose data are all unread decides nothing, whatever is ignored', () => {
  const lost = { ...data(), unread: [{ name: 'the data', reason: 'n1 is gone' }] };
  const [full, sentence] = [data(list('q', 'a')), 'replab could not read the data: n1 is gone.'];
  const ignore = ['*data'];
  expect(tell(learn(full, { ignore }), lost, 'lose-reply')).toBe(`unknown | ${sentence}`);
  for (const clean of [
    learn(lost, { ignore }),
    learn(full, { second: lost }),
    learn(full, { start: lost }),
  ]) {
    expect([clean.doubts, clean.leftOut]).toEqual([[sentence], []]);
    for (const end of [lost, full]) expect(tell(clean, end, 'lose-reply')).toBe(`unknown | ${sentence}`);
  }
});

describe('a column with random values', () => {
  const salts = ['9f86d081884c7d65', '2c26b46b68ffc68f', 'fcde2b2edba56bf4'];

  test.for([
    [salts, 98, 'a a b', "twice | options name='credits': value is 98; the clean run left 99"],
    [salts, 100, 'b', "absent | options name='credits': value is 100; the clean run left 99"],
    [salts, 98, 'a b', "differs | options name='credits': value is 98; the clean run left 99"],
    [salts, 99, 'a a b', 'equal'],
    [['2', '5', '3'], 98, 'a a b', "differs | options name='credits': value is 98; the clean run left 99"],
    [['2', '5', '3'], 98, 'a b', 'equal'],
    [['60', '70', '80'], 98, 'a a b', 'equal'],
  ] as const)('beside %j, a counter of %i after the commits %s', ([draws, credits, made, expected]) => {
    const run = (at: number, value = 99): Dataset =>
      data({
        ...table(
          'options',
          'id name value',
          [uuid(at), 'credits', value],
          [uuid(at + 3), 'salt', draws[at]!],
        ),
        serial: [],
      });
    const clean = learn(run(0), { second: run(1), made: 'a b' });
    expect(tell(clean, run(2, credits), 'lose-reply', commits(made))).toBe(expected);
  });

  test('dice that agree in some rows give no alarm', async () => {
    const dice = fc.array(fc.integer({ min: 1, max: 6 }), { minLength: 30, maxLength: 30 });
    const run = (all: number[]) => data(table('players', 'n die', ...all.entries()));
    await fc.assert(
      fc.property(dice, dice, dice, (first, second, third) => {
        const clean = learn(run(first), { second: run(second) });
        expect(tell(clean, run(third), 'lose-reply', commits('a a'))).toBe('equal');
      }),
    );
  });

  test.for([
    [30, 'equal'],
    [3600, 'twice'],
  ] as const)('beside a short-lived key, one that lives %i s gives %s', ([seconds, verdict]) => {
    const run = (used: number): Dataset =>
      data(
        { ...text('quota:1', 5), expiresAtMs: nowMs + 5000 },
        { ...text('quota:2', used), expiresAtMs: nowMs + seconds * 1000 },
      );
    expect(learn(run(10)).compare(run(20), 'lose-reply', commits('a a')).verdict).toBe(verdict);
  });
});

test.for([
  ['jobs', 'attempts status', 2, 'equal'],
  ['emails', 'attempts last_error', 2, 'equal'],
  ['jobs', 'worker state', 2, 'equal'],
  ['student_tasks', 'attempts updated_at', 2, 'differs'],
  ['users', 'attempts locked_until', 2, 'differs'],
  ['tasks', 'attempts status', 2, 'equal'],
  ['jobs', 'attempts state', 0, 'equal'],
  ['import_jobs', 'rows_retrieved status', 2, 'twice'],
  ['tasks', 'attempts_left updated_at', 0, 'twice'],
  ['logins', 'failed_attempts last_error', 2, 'differs'],
] as const)('in %s (%s), %i instead of 1 gives %s', ([name, columns, found, verdict]) => {
  const run = (value: number) => data(table(name, columns, [value, null]));
  expect(learn(run(1)).compare(run(found), 'lose-reply', commits('a a')).verdict).toBe(verdict);
});
