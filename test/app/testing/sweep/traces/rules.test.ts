import { expect, test } from 'vitest';
import { hashSpelledWrites } from '../../../../../src/statements/commit-values.ts';
import { usesOldValue } from '../../../../../src/statements/effects.ts';
import { splitByTable } from '../../../../../src/statements/written-tables.ts';
import { maySwapIds } from '../../../../../src/app/testing/sweep/traces/concurrency.ts';
import { judgeErasedWrites } from '../../../../../src/app/testing/sweep/traces/erased-writes.ts';
import {
  findExactRepeat,
  findLeftTime,
  findUsualNext,
  hasFollowedUp,
  hasSwappedWorkers,
} from '../../../../../src/app/testing/sweep/traces/failure-signs.ts';
import { dropIds, prepareSteadyValues } from '../../../../../src/app/testing/sweep/traces/steady-values.ts';
import { isCumulative } from '../../../../../src/app/testing/sweep/traces/traced-run.ts';
import { traceSql } from '../../../../statements/trace.ts';
import { fc } from '../../../../support/property.ts';
import { playTrap, summarize, toData } from './play.ts';

test.for([
  ['a blind retry', 'add t a, wipe t, add t b', 'add t a!, add t a, wipe t, add t b', 'twice'],
  ['a function as the fixture', 'add t a, call t', 'add t a!, add t a, call t', 'twice'],
  ['a fixture that deletes row by row', 'add t a, del t', 'add t a!, add t a, del t, del t', 'twice'],
  [
    'a retry after a clean-up',
    'add t a, wipe t, add t a, wipe t',
    'add t a!, wipe t, add t a, add t a, wipe t',
    'twice',
  ],
  [
    'a retry of an earlier commit too',
    'add t a, put u b, wipe t',
    'add t a, put u b?, add t a, put u b, wipe t',
    'twice',
  ],
  ['a swallowed insert', 'add t a, wipe t', 'add t a?, wipe t', 'absent'],
  ['a swallowed delete', 'add t a, del t, wipe t', 'add t a, del t?, wipe t', 'absent'],
  [
    'a fixture that finds nothing to delete',
    'add t a, del t, add t a, del t',
    'add t a?, del t, add t a, del t',
    'erased',
  ],
  ['a fixture that sets a row back', 'incr t, set t 0', 'incr t!, incr t, set t 0', 'doubt'],
  ['a retry that computes a new value', 'set t 1, set t 0', 'set t 1!, set t 2, set t 0', 'doubt'],
  ['a retry with the same value', 'set t 1, set t 0', 'set t 1!, set t 1, set t 0', ''],
  [
    'a row-by-row fixture after other writes',
    'add t a, put u a, get t, del t',
    'add t a!, add t a, put u a, get t, del t, del t',
    'twice',
  ],
  [
    'a worker or a test',
    'add t a, get t, put u a, del t',
    'add t a!, add t a, get t, put u a, del t',
    'erased',
  ],
  ['a request that overtakes', 'add t a, del t, add t b, del t', 'add t a!, add t b, del t, del t', ''],
  ['an upsert that overtakes a retry', 'put t a, put t b', 'put t a!, put t b, put t a', ''],
  [
    'a new value that comes back to the old one',
    'set t 9, set t 10, set t 0',
    'set t 9!, set t 8, set t 9, set t 0',
    'doubt,doubt',
  ],
  [
    'a late retry that shows only before the fixture',
    'once t a, once t b, drop t b, set t c, wipe t',
    'once t a?, once t b, drop t b, set t c, once t a, wipe t',
    'doubt',
  ],
  [
    'a fixture that makes up for a lost delete',
    'add t a, del t, get t, del t',
    'add t a, del t?, get t, del t',
    'doubt',
  ],
  [
    'a retry that leads to another value',
    'once t a, add u paid, wipe t, wipe u',
    'once t a!, once t a, add u refused, wipe t, wipe u',
    'doubt',
  ],
  [
    'a retry that leads to another write',
    'once t a, wipe t, del u',
    'once t a!, once t a, add u refund, wipe t, del u',
    'doubt',
  ],
  [
    'a retry that skips a delete',
    'add u a, once t a, del u, wipe u',
    'add u a, once t a!, once t a, wipe u',
    'doubt',
  ],
  [
    'a lost delete before a fixture with the same statement',
    'add t a, add t b, drop t a, drop t b, drop t a',
    'add t a, add t b, drop t a?, drop t b, drop t a',
    'doubt',
  ],
  [
    'a sum that the fixture removes too',
    'add t a, copy u a, wipe t, wipe u',
    'add t a!, add t a, copy u a, wipe t, wipe u',
    'erased',
  ],
  [
    'a test that reads and then writes',
    'add t a, get t, put u a, wipe t, wipe u',
    'add t a!, add t a, get t, put u a, wipe t, wipe u',
    'twice',
  ],
  [
    'a staging table that the client merges',
    'add t a, get t, put u a, wipe t',
    'add t a!, add t a, get t, put u a, wipe t',
    'erased',
  ],
  [
    'a worker that deletes first',
    'add t a, get t, drop t a, put u a',
    'add t a!, add t a, get t, drop t a, put u a',
    'erased',
  ],
  ['a cache in a table', 'put t a, put u a, drop t a', 'put t a?, put u a, drop t a', 'doubt'],
  [
    'a retry that leads to an extra delete',
    'add u a, once t a, wipe u, add u b, drop u b',
    'add u a, once t a!, drop u a, wipe u, add u b, drop u b',
    'doubt',
  ],
  [
    'an extra delete that leaves the fixture no row',
    'add u a, once t a, del u',
    'add u a, once t a!, drop u a, del u',
    'doubt',
  ],
  [
    'a skipped delete that the fixture makes up for',
    'add u a, once t a, drop u a, list u',
    'add u a, once t a!, list u, drop u a',
    'doubt',
  ],
  [
    'another value that the fixture sets back',
    'once t a, set u 9, set u 0',
    'once t a!, set u 8, set u 0',
    'doubt',
  ],
  [
    'a fixture whose deletes overtake each other',
    'put t a, put t b, drop t a, drop t b',
    'put t a!, put t a, put t b, drop t b, drop t a',
    '',
  ],
  [
    'a retry of the fixture before concurrent requests',
    'wipe t, add t a, drop t a, add t b, drop t b',
    'wipe t!, wipe t, add t a, add t b, drop t a, drop t b',
    '',
  ],
  [
    'a delete of another row',
    'add u 1, add u 2, once t a, drop u 1, wipe u',
    'add u 1, add u 2, once t a!, drop u 2, wipe u',
    'doubt',
  ],
  [
    'another value after a harmless repeat',
    'put t a, wipe t, put t b, wipe t',
    'put t a!, put t a, wipe t, put t c, wipe t',
    'doubt',
  ],
  [
    'a skipped delete after a listing',
    'add u a, once t a, list u, drop u a, wipe u',
    'add u a, once t a!, list u, wipe u',
    'doubt',
  ],
  ['an added write that the fixture sets back', 'once t a, set u 0', 'once t a!, put u b, set u 0', 'doubt'],
  [
    'an added write after a delete of the program',
    'once t a, add u a, drop u a, wipe u',
    'once t a!, add u a, drop u a, put u b, wipe u',
    'doubt',
  ],
  [
    'a skipped delete whose row the fixture seeds again',
    'add u a, once t a, drop u a, put u a',
    'add u a, once t a!, put u a',
    'doubt',
  ],
  [
    'two updates in another order',
    'once t a, set u a, set u b, wipe u',
    'once t a!, set u b, set u a, wipe u',
    'doubt',
  ],
  [
    'a program that repeats its delete when it starts over',
    'put u a, drop u a, put u a, once t a',
    'put u a, drop u a, put u a, once t a?, drop u a, put u a, once t a',
    '',
  ],
  ['a later update of another column', 'once t a, set u 1, mark u 1', 'once t a!, set u 2, mark u 1', ''],
  [
    'a repeated addition before an update that may have a trigger',
    'incr t, mark t 1',
    'incr t!, incr t, mark t 1',
    'doubt',
  ],
  ['a queue that releases a lost claim', 'claim t a', 'claim t a!, set t free, claim t a', ''],
  [
    'an added write that the fixture sets back, on the trapped table',
    'once t a, set t 0',
    'once t a!, put t b, set t 0',
    'doubt',
  ],
  ['an idempotent retry', 'put t a, wipe t', 'put t a!, put t a, wipe t', ''],
  ['a retry of the fixture', 'wipe t, add t a, wipe t', 'wipe t!, wipe t, add t a, wipe t', ''],
  [
    'a loader that starts over',
    'wipe t, add t a, add t b, wipe t',
    'wipe t, add t a!, wipe t, add t a, add t b, wipe t',
    '',
  ],
  [
    'a program that removes its duplicate',
    'add t a, put t b, wipe t',
    'add t a!, add t a, del t, put t b, wipe t',
    '',
  ],
  ['a staging table', 'add t a, copy u a, wipe t', 'add t a!, add t a, copy u a, wipe t', 'doubt'],
  [
    'a queue with an idempotent worker',
    'add t a, put u a, del t',
    'add t a!, add t a, put u a, del t, put u a, del t',
    'doubt',
  ],
] as const)('before an erasure: %s', ([, clean, trapped, expected]) => {
  const { site, facts } = playTrap(clean, trapped);
  expect(summarize(judgeErasedWrites(site, facts))).toBe(expected);
});

test.for([
  ['add', 'erased'],
  ['put', 'doubt'],
])('a repeated %s whose rows are gone unseen gives: %s', ([verb, expected]) => {
  const { site, facts } = playTrap(`${verb} t a, wipe t`, `${verb} t a!, ${verb} t a, wipe t`, {
    hasLooks: false,
  });
  expect(summarize(judgeErasedWrites(site, facts))).toBe(expected);
  expect(judgeErasedWrites(site, { ...facts, ignore: ['t'] })).toEqual([]);
});

test('a test that fails at its double write shows it, although it skips its fixture or its later writes', () => {
  const { site, facts } = playTrap('add t a, wipe t, add t a', 'add t a!, add t a');
  expect(summarize(judgeErasedWrites(site, { ...facts, hasSucceeded: false }))).toBe('twice');
  expect(findExactRepeat(playTrap('add t a, add t b', 'add t a!, add t a').site)).toBeDefined();
  expect(findExactRepeat(playTrap('put t a, put t b', 'put t a!, put t a').site)).toBeUndefined();
});

test.for([
  ['add t a!, get t', false, true],
  ['add t a!, add log a, get t', false, true],
  ['add t a!, get t, get t', true, true],
  ['add t a!, add t a, get t', true, false],
  ['add t a?', false, false],
] as const)('%s: follows up %s, goes on with the usual read %s', ([trapped, ...expected]) => {
  const { site } = playTrap('add t a, get t', trapped);
  expect([hasFollowedUp(site), findUsualNext(site) !== null]).toEqual(expected);
});

test('only a table that loses commits to its namesake shows another worker', () => {
  const swaps = (trapped: string) => hasSwappedWorkers(playTrap('add w1.t a', trapped).site);
  expect(['add w2.t a!', 'add w1.t a!, add w1.t a', 'add w1.t a?, add w2.u a'].map(swaps)).toEqual([
    true,
    false,
    false,
  ]);
});

test.for([
  ['UPDATE "a" SET "n" = ("a"."n" + *)', 'add'],
  ['insert into a values (*) on conflict (id) do update set n = a.n + *', 'add'],
  ['update a set n = greatest(n - *, *)', 'add'],
  ['update a set n = $1 + n', 'add'],
  ['select * from a, b where a.n = b.n + *', 'read'],
  ['update a set n = m + *', 'set'],
  ['with gone as (delete from a returning id) select count(*) from gone', 'erase'],
  ['prepare wipe as truncate a', 'erase'],
  ['delete from a where id = (select id from a for update skip locked) returning *', 'take'],
  ['create table b (a int references a on delete cascade on update set null)', 'schema'],
  ['select count(*) from a for update', 'read'],
])('%s is a statement of the kind %s', ([pattern, kind]) => {
  expect(traceSql(pattern!).kind).toBe(kind);
});

test.for([
  ['update a set n = greatest(*, n - *) where id = *', true],
  ['update a set m = *, "f" = not "f"', true],
  ['update a set j = jsonb_set(j, *, *)', true],
  ['update a set n = * where id = (select id from a where n is null limit *)', true],
  ['update a set n = * where id = (select id from a limit * for update skip locked)', false],
  ['update a set n = * where n = * returning n', false],
  ['insert into a values (*) on conflict (id) do update set n = excluded.n', false],
] as const)('%s depends on the old data: %s', ([pattern, expected]) => {
  expect(usesOldValue(traceSql(pattern))).toBe(expected);
});

test('a delete in a transaction excuses only the writes to its own table', () => {
  const writes = ['update a set n = n - *', 'delete from b', 'insert into b values (*)'].map(traceSql);
  const commit = { statement: '', pattern: '', statements: [], tables: ['a', 'b'], writes };
  expect(splitByTable(commit).map(isCumulative)).toEqual([true, false]);
});

test.for([
  ['1970-01-02 00:00Z', '1970-01-02 00:00Z', 'deadline'],
  ['1969-01-01 00:00Z', '1969-01-02 00:00Z', null],
  ['done', '1969-01-02 00:00Z', 'stamp'],
] as const)(
  'in 1970, where a clean run leaves %s, a failed run with %s has left: %s',
  ([clean, failed, left]) => {
    const having = (...rows: string[]) => toData(new Map([['t', rows]]));
    expect(findLeftTime(having(), having(clean), having(failed))).toBe(left);
  },
);

test.for([
  ['update a set n = # where id = 1', false],
  ['update a set paid = #', false],
  ['update a set id = coalesce(#, id)', true],
  ['update a set n = 1, "id" = # where id = #', true],
  ['insert into a values (#)', true],
  ["insert into a (id, note) values (#, 'a, 1'), (#, 'order #')", true],
  ["insert into a (note, id, paid) values ('a, b', 1, '#') returning id", false],
  ['delete from a where id = #', true],
  ['delete from old where id = #', false],
] as const)('in %s, another number may be a new id: %s', ([statement, expected]) => {
  const name = (value: string) =>
    dropIds(statement.replaceAll('#', value), {
      isId: (column) => column === 'id',
      isIgnored: () => false,
      isOld: () => statement.includes('old'),
    });
  expect(name('7') === name('8')).toBe(expected);
});

test('a column whose name only ends in "id" holds no id', () => {
  const { site, facts } = playTrap('add t a', 'add t a!');
  const list = (statement: string) =>
    prepareSteadyValues(
      site,
      facts,
    )({ ...site.trapped, commit: { ...site.trapped.commit, statement } }).join();
  const isId = (column: string) => list(`update t set ${column} = 7`) === list(`update t set ${column} = 8`);
  expect(['paid', 'valid', 'id', 'user_id', '"userId"'].filter(isId)).toEqual(['id', 'user_id', '"userId"']);
});

test.for([
  ['incr t', 'incr t!, incr t', 'differs'],
  ['incr t', 'incr t?', 'differs'],
  ['incr t', 'incr t?, incr t', ''],
  ['get t, set t #1', 'get t, set t #1!, get t, set t #2', 'differs'],
  ['get t, set t #1', 'get t, set t #1!, get t, set t #1', ''],
  ['set t #1', 'set t #1!, set t #2', ''],
  ['mark t 1', 'mark t 1?', ''],
] as const)(
  'on a random value that a fixture removes, %s and then %s give "%s"',
  ([usual, trapped, expected]) => {
    const suite = (steps: string, draw: string) => `add t #, ${steps}, wipe t`.replaceAll('#', draw);
    const { site, facts } = playTrap(suite(usual, '30'), suite(trapped, '50'), {
      secondClean: suite(usual, '70'),
    });
    expect(
      judgeErasedWrites(site, facts)
        .flatMap(({ verdict }) => (verdict === 'equal' ? [] : verdict))
        .join(),
    ).toBe(expected);
  },
);

test('random values that look alike without their digits give no doubt', () => {
  const { site, facts } = playTrap('once t a, put u 1f, set u 0', 'once t a!, put u e3, set u 0', {
    secondClean: 'once t a, put u 2c, set u 0',
  });
  expect(judgeErasedWrites(site, facts)).toEqual([]);
});

test('a random choice that both clean runs share by chance, and an ignored column, give no doubt', () => {
  const suite = (first: string, names: string) =>
    [first, ...Array.from(names, (name) => `add u ${name}, wipe u`)].join(', ');
  const random = playTrap(suite('once t a', 'abbc'), suite('once t a!', 'bbcc'), {
    secondClean: suite('once t a', 'accb'),
    hasLooks: false,
  });
  expect(judgeErasedWrites(random.site, random.facts)).toEqual([]);
  const { site, facts } = playTrap('once t a, set u 1, set u 0', 'once t a!, set u 2, set u 0');
  expect(judgeErasedWrites(site, { ...facts, ignore: ['u.v'] })).toEqual([]);
});

test('in a long suite, a shift of all numbers costs no further look, and a wrong one gets its own', () => {
  const suite = (first: string, value: (n: number) => number) =>
    [first, ...Array.from({ length: 20 }, (_, n) => `add u ${value(n)}, wipe u`)].join(', ');
  const playSuite = (value: (n: number) => number, hasLooks = true) => {
    const { site, facts } = playTrap(
      suite('once t a', (n) => n),
      suite('once t a!', value),
      { hasLooks },
    );
    return {
      looks: site.trapped.run.snapshots.length,
      doubts: judgeErasedWrites(site, facts).map(({ details }) => details.join()),
    };
  };
  expect(playSuite((n) => n)).toEqual({ looks: 4, doubts: [] });
  expect(playSuite((n) => n + 1).looks).toBe(4);
  expect(playSuite((n) => (n === 15 ? 99 : n + 1))).toEqual({
    looks: 5,
    doubts: [expect.any(String), expect.stringContaining('99')],
  });
  expect(playSuite((n) => (n === 15 ? 99 : n), false).doubts).toEqual([
    expect.stringContaining('had other values'),
  ]);
});

test('a column that differs between the clean runs in one test is random in all', () => {
  const suite = (first: string, ...names: string[]) =>
    [first, ...names.map((name) => `add u ${name}, wipe u`)].join(', ');
  const { site, facts } = playTrap(suite('once t a', 'a', 'a'), suite('once t a!', 'b', 'a'), {
    secondClean: suite('once t a', 'a', 'b'),
  });
  expect(judgeErasedWrites(site, facts)).toEqual([]);
});

test.for([
  ['INCR SET INCR SET', 'INCR INCR SET SET', true],
  ['INCR SET INCR SET', 'INCR SET SET INCR SET', false],
  ['INCR SADD SET', 'INCR SET SADD', false],
] as const)(
  'after clean runs with %s, workers with %s may have swapped ids: %s',
  ([usual, found, expected]) => {
    const [clean, trapped] = [usual, found].map((line) => ({
      run: { commits: line.split(' ').map((pattern) => ({ pattern, writes: [traceSql(pattern)] })) },
    }));
    expect(maySwapIds({ trapped, clean: [clean, clean] } as never)).toBe(expected);
  },
);

test('a trace that runs out of room earlier than the clean runs gives no doubt', () => {
  const { site, facts, clean } = playTrap('once t a, set u 1, set u 0', 'once t a!, set u 1, set u 0');
  const { commits } = site.trapped.run;
  for (const one of [...commits, ...clean.flatMap((run) => run.commits)])
    Object.assign(one, { spelledWrites: one.statements });
  for (const one of commits.slice(1)) Object.assign(one, hashSpelledWrites(one));
  expect(judgeErasedWrites(site, facts)).toEqual([]);
});

test('a look does not count for an erasure that was already running', () => {
  const { site, facts } = playTrap('add t a, wipe t', 'add t a!, add t a, wipe t');
  const { steps, snapshots: looks } = site.trapped.run;
  Object.assign(steps.at(-1)!, { releasedAt: looks[0]!.at - 1 });
  expect(summarize(judgeErasedWrites(site, facts))).toBe('erased');
});

test('a look that has failed does not count as empty data', () => {
  const { site, facts } = playTrap('add t a, wipe t', 'add t a?, add t a, wipe t');
  Object.assign(site.trapped.run.snapshots[0]!.data, {
    tables: [],
    unread: [{ name: 'the data', reason: 'no leader' }],
  });
  expect(judgeErasedWrites(site, facts)).toEqual([]);
});

test.for(['wipe', 'clear'])(
  'a random suite never passes if a %s has met other rows, and always if it has taken the usual way',
  async (fixture) => {
    const step = fc
      .tuple(
        fc.constantFrom('add', 'put', 'once', 'set', 'drop', 'list'),
        fc.constantFrom('u', 'w'),
        fc.constantFrom('a', 'b', '1', '2'),
      )
      .map((words) => words.join(' '));
    const steps = (maxLength: number) => fc.array(step, { maxLength });
    const tests = fc.array(
      steps(3).map((all) => [...all, 'wipe u, wipe w'].join(', ')),
      { maxLength: 6 },
    );
    await fc.assert(
      fc.property(
        tests,
        steps(4),
        steps(2),
        steps(2),
        steps(3),
        tests,
        (earlier, before, usual, taken, after, later) => {
          const suite = (first: string, branch: string[]) =>
            [first, ...earlier, ...before, ...branch, ...after, 'wipe u, wipe w', ...later]
              .join(', ')
              .replaceAll('wipe', fixture);
          const { site, facts, wipesOtherRows } = playTrap(
            suite('once t a', usual),
            suite('once t a!', taken),
          );
          const passes = summarize(judgeErasedWrites(site, facts)) === '';
          return passes ? !wipesOtherRows : usual.join() !== taken.join();
        },
      ),
      { numRuns: 600 },
    );
  },
);

/** Each order in which the steps of the workers can come. */
function interleave(workers: readonly (readonly string[])[]): string[] {
  const busy = workers.filter(({ length }) => length > 0);
  if (busy.length === 1) return [busy[0]!.join(', ')];
  return busy.flatMap(([step, ...rest], at) =>
    interleave(busy.with(at, rest)).map((later) => `${step}, ${later}`),
  );
}

test.for([
  ['once t a!, once t a, drop t a', ['']],
  ['once t a?, once t a, drop t a', ['']],
  ['once t a, drop t a!, drop t a', ['']],
  ['once t a, drop t a?, drop t a', ['']],
  ['put t a?, put t a, drop t a', ['']],
  ['put t a!, put t a, drop t a', ['', 'doubt']],
  ['add t a!, add t a, drop t a', ['erased', 'twice']],
  ['put t a?, drop t a', ['absent', 'erased']],
  ['add t a?, drop t a', ['absent', 'erased']],
] as const)('in each order of concurrent workers, %s gives only %j', ([trapped, allowed]) => {
  const work = (row: string) => [`${trapped.split(' ')[0]} t ${row}`, `drop t ${row}`];
  const other = [...work('b'), ...work('c')];
  const orders = interleave([work('a'), other]);
  for (const [at, clean] of orders.entries())
    for (const script of interleave([trapped.split(', '), other])) {
      const secondClean = at % 3 === 2 ? orders.at(at - 4)! : clean;
      const { site, facts } = playTrap(clean, script, { secondClean });
      expect(allowed, [clean, secondClean, script].join('\n')).toContain(
        summarize(judgeErasedWrites(site, facts)).split(',')[0],
      );
    }
});
