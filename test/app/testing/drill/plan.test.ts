import { expect, test } from 'vitest';
import { nameTask, planDrill } from '../../../../src/app/testing/drill/plan.ts';

const usual = 'stale-dns vanish crash switchover restart follower-dies follower-promoted';
const on = (store: string, names: string) => names.replaceAll(/\S+/g, `${store}:$&`);
const both = ['postgres', 'redis'];

const defaults = { only: [], all: false, count: null, check: [], promisesNoLoss: false };

function plan(stores: readonly string[], all: boolean, ...only: (readonly [string | null, string | null])[]) {
  const { tasks, leftOut } = planDrill(stores, {
    ...defaults,
    all,
    only: only.map(([store, scenario]) => ({ store, scenario })),
  });
  return [tasks.map(nameTask).join(' '), leftOut.join(' ')];
}

test.for([
  [['postgres'], false, usual, 'freeze lost-writes'],
  [['redis'], false, usual, 'freeze loading lost-writes'],
  [['postgres'], true, `${usual} freeze lost-writes`, ''],
  [both, false, `${on('postgres', usual)} ${on('redis', usual)}`, 'freeze loading lost-writes'],
  [
    both,
    true,
    `${on('postgres', `${usual} freeze`)} ${on('redis', `${usual} freeze loading`)} postgres:lost-writes redis:lost-writes`,
    '',
  ],
] as const)(
  '%j with --all %s get the scenarios of their engines, and lost-writes last',
  ([stores, all, ...expected]) => {
    expect(plan(stores, all)).toEqual(expected);
  },
);

test.for([
  ['a scenario on each store', both, [null, 'freeze'], 'postgres:freeze redis:freeze'],
  ['a scenario that --all leaves out', ['upstream'], [null, 'lose-reply'], 'lose-reply'],
  ['a scenario on one store', both, ['redis', 'crash'], 'redis:crash'],
  ['the usual scenarios of a store', both, ['redis', null], on('redis', usual)],
  ['a scenario of the only store by its name', ['redis'], ['redis', 'crash'], 'crash'],
  [
    'a scenario that the engine lacks, so that the drill can say so',
    ['postgres'],
    [null, 'loading'],
    'loading',
  ],
] as const)('--only selects %s', ([, stores, selection, tasks]) => {
  expect(plan(stores, false, selection)).toEqual([tasks, '']);
});

test('--upstream gets only the scenarios that break connections', () => {
  expect(plan(['upstream'], false)).toEqual(['vanish crash switchover', 'freeze']);
});

test.for([
  ['a named check', both, { check: ['lost-writes'] }, 'postgres:lost-writes redis:lost-writes'],
  ['--sync, only on the main store', both, { promisesNoLoss: true }, 'postgres:lost-writes'],
  ['--sync without its check', both, { check: ['no-lost-writes'], promisesNoLoss: true }, ''],
  ['--count, only on the main store', both, { count: 'rows' }, 'postgres:lose-reply'],
  ['--count', ['upstream'], { count: 'rows' }, 'lose-reply'],
] as const)('the scenarios that are added by %s', ([, stores, options, added]) => {
  const { tasks } = planDrill(stores, { ...defaults, ...options });
  const others = tasks.filter(({ scenario }) => !usual.includes(scenario));
  expect(others.map(nameTask).join(' ')).toBe(added);
});
