/** A report becomes rows, JUnit and a page. */
import { describe, expect, test } from 'vitest';
import { formatDrillJunit } from '../../../../src/app/testing/drill/drill-junit.ts';
import { buildDrillPage } from '../../../../src/app/testing/drill/drill-page.ts';
import { describeDrillEnd, describeScenario } from '../../../../src/app/testing/drill/drill-text.ts';
import { plain } from '../../../../src/lib/style.ts';

const run = (verdict: string, more = {}) => ({
  scenario: 'crash',
  verdict,
  summary: verdict,
  again: 'replab drill',
  tookMs: 1000,
  output: '',
  course: null,
  ...more,
});
const accepted = run('crashed', { accepted: { reason: 'known' } });
const acceptance = { file: 'a.yaml', isSaved: false, added: [], gone: [] };
const report = (runs: readonly object[], more = {}) => ({
  title: 'app',
  tookMs: 2000,
  withinMs: 10_000,
  runs,
  notTried: [],
  leftOut: [],
  doubts: [],
  warnings: [],
  acceptance,
  ...more,
});
const listLines = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => line.trim().replaceAll(/ {2,}/g, ': '));
const recipes = '`replab help drill-recipes` has the settings with which common libraries pass.';

describe('the row of a scenario', () => {
  test.for<[string, object, string[]]>([
    ['a recovery', run('recovered'), ['✓ the leader crashes: recovered']],
    [
      'one of two stores',
      run('does-not-apply', { store: 'redis' }),
      ['- the leader crashes: Redis: does-not-apply'],
    ],
    [
      'a doubt',
      run('not-decided', { fix: '' }),
      ['? the leader crashes: not-decided', 'again: replab drill'],
    ],
    [
      'a failure',
      run('crashed', { errors: ['Error: x'], fix: 'mend it', notes: ['a note'] }),
      ['✕ the leader crashes: crashed', '| Error: x', 'usual fix: mend it', 'a note', 'again: replab drill'],
    ],
    [
      'an accepted failure',
      { ...accepted, fix: 'mend it' },
      ['~ the leader crashes: crashed', 'accepted: known'],
    ],
    [
      'a missing reason',
      run('hangs', { accepted: { reason: '' } }),
      ['~ the leader crashes: hangs', 'accepted: without a reason'],
    ],
  ])('with %s', ([, shown, lines]) => {
    expect(listLines(describeScenario(shown, plain))).toEqual(lines);
  });

  test('folds a quoted error within a terminal, and never in a log', () => {
    const shown = run('crashed', { errors: ['x '.repeat(60).trim()] });
    const findWidth = (columns?: number) =>
      Math.max(
        ...describeScenario(shown, plain, columns)
          .split('\n')
          .map(({ length }) => length),
      );
    expect(findWidth(80)).toBeGreaterThan(70);
    expect(findWidth(80)).toBeLessThanOrEqual(80);
    expect(findWidth()).toBeGreaterThan(120);
  });
});

describe('the end of a drill', () => {
  const style = {
    ...plain,
    good: (text: string) => `+${text}`,
    bad: (text: string) => `!${text}`,
    caution: (text: string) => `?${text}`,
  };

  test.for<[object, string[]]>([
    [
      report([run('recovered'), run('does-not-apply')]),
      ['+recovered: app, in 2s; 1 recovered, 1 did not apply'],
    ],
    [report([accepted]), ['+only accepted failures: app, in 2s; 1 accepted']],
    [
      report([run('not-decided')], { notTried: ['vanish'] }),
      ['?not decided: app, in 2s; 1 not decided, 1 not tried'],
    ],
    [
      report([run('recovered')], { doubts: ['Why.'] }),
      ['?not decided: Why.', '?not decided: app, in 2s; 1 recovered'],
    ],
    [
      report([run('hangs'), run('not-decided')]),
      [recipes, '!1 failure: app, in 2s; 1 failed, 1 not decided'],
    ],
    [report([run('rejected'), run('lasting-damage')]), ['!2 failures: app, in 2s; 2 failed']],
    [
      report([run('recovered')], { leftOut: ['freeze', 'loading'] }),
      ['left out: freeze, loading; --all adds them', '+recovered: app, in 2s; 1 recovered'],
    ],
  ])('concludes, and counts the results: %#', ([shown, lines]) => {
    expect(listLines(describeDrillEnd(shown, style))).toEqual(lines);
  });

  test('has the counts on a line of their own in a terminal', () => {
    expect(listLines(describeDrillEnd(report([run('recovered')]), plain, 80))).toEqual([
      'recovered: app, in 2s',
      '1 recovered',
    ]);
  });

  const entries = [{ scenario: 'crash', result: 'hangs' }];

  test.for<[object, string[]]>([
    [{ isSaved: true }, ['accepted: no failure needs a new entry']],
    [{ isSaved: true, added: entries }, ['accepted: new: crash, hangs', 'give each a reason in a.yaml']],
    [
      { isSaved: true, gone: entries },
      ['accepted: no longer occurs: crash, hangs', 'replab has removed that from a.yaml'],
    ],
    [{ gone: entries }, ['accepted: no longer occurs: crash, hangs', '--accept removes that from a.yaml']],
  ])('tells of the accepted results %j', ([changes, lines]) => {
    const shown = report([], { acceptance: { ...acceptance, ...changes } });
    expect(listLines(describeDrillEnd(shown, plain)).slice(0, -1)).toEqual(lines);
  });
});

test.for([
  [[], 'none none failure error skipped skipped'],
  [['Why.'], 'error none failure error skipped skipped'],
] as const)('JUnit has a case for the doubts %j, and one for each scenario', ([doubts, elements]) => {
  const runs = [run('recovered'), run('hangs'), run('not-decided'), run('does-not-apply'), accepted];
  const cases = formatDrillJunit(report(runs, { doubts })).split('<testcase').slice(1);
  expect(cases.map((text) => /<(failure|error|skipped)/.exec(text)?.[1] ?? 'none').join(' ')).toBe(elements);
});

describe('the page', () => {
  test.for([
    [
      [undefined, undefined],
      ['✓ the leader crashes', '✕ the leader crashes'],
    ],
    [
      ['postgres', 'redis'],
      ['✕ the leader crashes (Redis)', '✓ the leader crashes (PostgreSQL)'],
    ],
  ] as const)('puts failures first only with two stores: %j', ([[first, second], titles]) => {
    const page = buildDrillPage(
      report([run('recovered', { store: first }), run('hangs', { store: second })]),
    );
    expect(page.cases!.map(({ title }) => title)).toEqual(titles);
    expect(page.summary).not.toContain(recipes);
  });

  test('draws each request with its outcome, and an open one until the end', () => {
    const course = {
      endMs: 900,
      steps: [],
      ownWrites: ['n1', null].map((node) => ({ fromMs: 0, toMs: 5, node })),
      probes: [0, 22, null].map((exit) => ({ number: 1, fromMs: 0, toMs: exit === null ? null : 10, exit })),
    };
    const { lanes } = buildDrillPage(report([run('hangs', { course })])).cases![0]!.chart!;
    expect(lanes.map(({ requests }) => requests.map(({ outcome, toMs }) => `${outcome} ${toMs}`))).toEqual([
      ['passed 5', 'failed 5'],
      ['passed 10', 'failed 10', 'open 900'],
    ]);
  });
});

test.for([
  [3, 30_000, true, '--jobs 3'],
  [7, 30_000, true, '--jobs 4'],
  [2, 30_000, true, undefined],
  [3, 29_000, true, undefined],
  [3, 30_000, false, undefined],
] as const)(
  '%i scenarios in %i ms, where more jobs are possible (%s), suggest %s',
  ([length, tookMs, mayAddJobs, jobs]) => {
    const runs = [...Array.from({ length }, () => run('recovered', { course: {} })), run('does-not-apply')];
    const text = describeDrillEnd(report(runs, { tookMs }), plain, undefined, { mayAddJobs });
    expect(/--jobs \d+/.exec(text)?.[0]).toBe(jobs);
  },
);
