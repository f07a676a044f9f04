import { expect, test } from 'vitest';
import type { AcceptedResults } from '../../../../src/app/testing/accepted/accepted.ts';
import { SweepAcceptor } from '../../../../src/app/testing/sweep/acceptance.ts';
import { judgeTrappedRun } from '../../../../src/app/testing/sweep/judge-run.ts';
import { planSweep } from '../../../../src/app/testing/sweep/plan.ts';
import { labelRun, pickGravest, type RunJudgement } from '../../../../src/app/testing/sweep/result.ts';
import { CleanRuns } from '../../../../src/app/testing/sweep/datasets/clean-runs.ts';
import { fakeContext } from '../fake-context.ts';
import { playTrap } from './traces/play.ts';

/** Judges a run that has ended with exit 1. Without `compares`, replab reads no data, as with --verify. */
async function judgeFailed(cleanScript: string, script: string, compares: boolean) {
  const {
    site,
    clean: played,
    facts: { start, end, effect },
  } = playTrap(cleanScript, script);
  const clean = played.map((run) => ({ ...run, traces: [run], program: { exit: 0, output: '' } }));
  const run = { ...site.trapped.run, traces: [site.trapped.run], program: { exit: 1, output: '' } };
  const comparison = new CleanRuns({
    start,
    ends: [played[0].end, played[1].end],
    commits: clean,
    ignore: [],
  });
  const verdict = compares
    ? comparison.compare(end, effect, run).verdict.replace('equal', 'passed')
    : 'unknown';
  const judge = {
    ...(compares && { starts: [start], comparison }),
    judge: async () => ({ ...(compares && { ends: [end] }), judgement: { verdict, details: [] } }),
  };
  const judged = await judgeTrappedRun(
    { clean, parts: { judge, options: { ignore: [] } } } as never,
    { storeIndex: 0, trap: { effect, match: site.trapped.commit.pattern } } as never,
    { run, site, trap: { fired: {} } } as never,
    { recover: async () => null, loseReply: async () => null, noteSeen() {} },
  );
  return labelRun(judged);
}

test.for([
  ['put t a, add u a, del t', 'put t a, add u a?, del t', true, 'stopped halfway'],
  [
    'once t a, add u paid, wipe t, wipe u',
    'once t a!, once t a, add u refused, wipe t, wipe u',
    true,
    'stopped halfway',
  ],
  ['add t a, add u a, drop u b', 'add t a, add u a?, add u b, drop u b, del t', true, 'stopped halfway'],
  ['add t a, add u a', 'add t a?', true, 'failed honestly'],
  ['add t a, add u a', 'add t a, add u a!', true, 'failed honestly'],
  ['add t a, add u a', 'add t a, add u a?, del t', true, 'failed honestly'],
  ['add t a, add u a, wipe t, wipe u', 'add t a, add u a?, wipe t, wipe u', true, 'stopped halfway'],
  ['add t a, add t b, wipe t', 'add t a!, add t a, wipe t', true, 'committed twice'],
  ['add t a, add t b, wipe t', 'add t a!, add t c, wipe t', true, 'stopped halfway'],
  ['incr t, get t, set t 0', 'incr t!, incr t, get t, set t 0', true, 'committed twice'],
  ['add t a, get t', 'add t a!, add t b, get t', false, 'stopped halfway'],
] as const)(
  'instead of `%s`, a failed `%s` (compared: %s) has %s',
  async ([clean, script, compares, label]) => {
    expect(await judgeFailed(clean, script, compares)).toBe(label);
  },
);

test('the gravest sign has the places of all', () => {
  const signs = [
    { verdict: 'erased', details: [], places: ['charges'] },
    { verdict: 'twice', details: [], places: ['audit'] },
  ] as const;
  expect(pickGravest(signs)).toMatchObject({ verdict: 'twice', places: ['charges', 'audit'] });
});

test('an accepted result names all data that its run may have left wrong', () => {
  const [{ commits }] = playTrap(
    'add old a, wipe old, add w2.other a, add debit a, add credit a',
    'add old a!',
  ).clean;
  const target = planSweep(commits, commits, { only: [], match: null, sample: 3 }, 1).targets.at(-1)!;
  const listPlaces = (...signs: RunJudgement[]) =>
    new SweepAcceptor({ find: ({ places }) => ({ reason: places!.join() }) } as AcceptedResults, String).mark(
      { target, program: {}, ...pickGravest(signs) } as never,
    ).accepted!.reason;
  const twice = { verdict: 'twice', details: [], places: ['log'] } as const;
  expect(listPlaces(twice)).toBe('log');
  expect(listPlaces(twice, { verdict: 'erased', details: [] })).toBe('log,credit,debit');
  expect(listPlaces({ verdict: 'failed', details: [], halfway: true })).toBe('credit,debit');
});

test('an "error ignored" that 0.3.0 has accepted covers the crash that it stood for', () => {
  const [{ commits }] = playTrap('add t a', 'add t a!').clean;
  const [target] = planSweep(commits, commits, { only: [], match: null, sample: 3 }, 1).targets;
  const file = {
    find: ({ result }) => (result === 'error ignored' ? { reason: 'known' } : undefined),
  } as AcceptedResults;
  const mark = (program: object) =>
    new SweepAcceptor(file, String).mark({ target, verdict: 'failed', halfway: true, program } as never)
      .accepted;
  expect([mark({ crash: 'the server ended' }), mark({})]).toEqual([{ reason: 'known' }, undefined]);
});

test('each DEL of several keys has its own sample, unless their order may vary', () => {
  const countTried = (more: object, inFirst = {}) => {
    const all = ['a', 'b'].map((key) => ({
      statement: `DEL ${key} x`,
      pattern: 'DEL *',
      fullPattern: `DEL ${key} *`,
      statements: [],
      tables: [],
      ...more,
    }));
    return (
      planSweep(
        all.map((one) => ({ ...one, ...inFirst })),
        all,
        { only: [], match: null, sample: 1 },
        1,
      ).targets.length / 2
    );
  };
  expect([
    countTried({}),
    countTried({ followsListing: true }),
    countTried({}, { fullPattern: 'DEL x *' }),
  ]).toEqual([2, 1, 1]);
});

test.for([
  [['postgres'], [], 1],
  [['postgres'], ['none'], 0],
  [['postgres', 'redis'], ['redis'], 0],
] as const)(
  'a sweep of %j (--with %j) that traps only SQL drops %i untried entries',
  ([stores, typed, dropped]) => {
    const [{ commits }] = playTrap('add t a', 'add t a!').clean;
    const options = { only: [], match: null, sample: 3 };
    const plan = planSweep(commits, commits, options, 1);
    const runs = plan.targets.map((target) => ({ target, verdict: 'passed', program: {} }));
    const file = {
      find() {},
      listGone: (_: unknown, __: unknown, isWhole: boolean) => (isWhole ? [{}] : []),
    };
    const { gone } = new SweepAcceptor(file as never, String).review(
      { runs, plan, untriedTimeouts: [], skippedAtStartup: 0 } as never,
      options as never,
      stores,
      fakeContext({ typed: { options: { with: typed } } as never }),
    );
    expect(gone).toHaveLength(dropped);
  },
);
