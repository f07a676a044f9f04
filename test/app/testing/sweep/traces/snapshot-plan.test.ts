import { expect, test } from 'vitest';
import { SnapshotPlan } from '../../../../../src/app/testing/sweep/traces/snapshot-plan.ts';
import { data, list, table, text } from '../datasets/builders.ts';
import { traceOf } from './script.ts';

/** The plan must ask for a snapshot at each `@` of the script, and nowhere else. */
function expectSnapshots(plan: SnapshotPlan, script: string): void {
  const { steps, snapshots } = traceOf(script);
  const earlier = plan.snapshots.length;
  for (const step of steps) if (plan.follow([step]) !== null) plan.add(data());
  expect(plan.snapshots.slice(earlier).map(({ at }) => at)).toEqual(snapshots.map(({ at }) => at));
}

const planTrapped = (clean: string) => new SnapshotPlan(data(), [traceOf(clean), traceOf(clean)]);
const tests = (length: number): string => Array.from({ length }, () => 'add u a; @wipe u').join('; ');

test.for([
  'wipe t; add t a; set t b; get t',
  'add t a; @wipe t; wipe u',
  'add t a; @wipe u',
  'wipe t; @clear t',
  'wipe t; @call u',
  'drop t a; drop t b',
  'SET a 1; DEL b; @DEL a',
  'SET a 1; @FLUSHDB',
  'add t a; create table u (v int); @wipe t',
  'create table u (v int); wipe t',
  tests(6),
])('a clean run gets a snapshot before each statement that may remove unseen writes: %s', (script) => {
  expectSnapshots(new SnapshotPlan(data()), script);
});

const fourKeys = 'INCR n; @DEL n; '.repeat(4);

test.for([
  ['none before the trap', 'add t a; wipe t; add t a!; @wipe t'],
  ['four after it', `once w a!; ${tests(4)}; add u a; wipe u`],
  ['more until its table is erased', `once w a!; ${tests(4)}; put w b; @wipe w; put w b; wipe w`],
  ['no more if the fourth has seen that', `once w a!; ${tests(3)}; put w b; @wipe w; put w b; wipe w`],
  ['one more after an early erasure', `once w a!; @wipe w; ${tests(3)}; put w b; @wipe w`],
  ['more for other keys of its statement', `SET k:1 a!; ${fourKeys}SET k:2 a; @DEL k:2`],
  ['two around the retry of a script', 'EVAL s 1 a!; @; EVAL s 1 a; GET a; @SET b 1; SET b 2'],
] as const)('a run with a trap gets few snapshots: %s', ([, script]) => {
  expectSnapshots(planTrapped(script.replace('!', '')), script);
});

test.for([
  ['add u b; wipe u; add u a; wipe u', 'add u c; @wipe u; add u a; wipe u'],
  ['add u b; add x a; wipe u', 'add u c; add x a; @wipe u'],
  ['drop x b; drop x d; wipe x', 'drop x c; drop x d; @wipe x'],
  ['add x b; wipe u', 'add x c; wipe u'],
] as const)(
  'late in a run, other values than in `%s` get a snapshot if they are erased: %s',
  ([clean, trapped]) => {
    expectSnapshots(planTrapped(`once w a; ${tests(4)}; ${clean}`), `once w a!; ${tests(4)}; ${trapped}`);
  },
);

test('after a trap in the other store, the next erasure gets a snapshot even without a write', () => {
  const plan = planTrapped('add t a');
  plan.followAll();
  expectSnapshots(plan, `get t; @wipe t; wipe u; ${tests(5)}`);
});

test('a run gets at most 500 snapshots', () => {
  const plan = planTrapped('add t a');
  for (let taken = 0; taken < 499; taken += 1) plan.add(data());
  expectSnapshots(plan, 'add t a!; @call u; add t a; wipe t');
});

const wide = (name: string, thousands: number) =>
  table(
    name,
    Array.from({ length: 1000 }, () => 'v').join(' '),
    ...Array.from({ length: thousands }, () => []),
  );

test.for([
  [data(wide('t', 1000)), 'add t a; @wipe t'],
  [data(wide('t', 1000), text('a', 1)), 'add t a; wipe t'],
] as const)('snapshots end once they have read more than a million values: %#', ([read, script]) => {
  const plan = new SnapshotPlan(data());
  plan.add(read);
  expectSnapshots(plan, script);
});

test.for([
  'add t a; @wipe t',
  'add t a; add u a; wipe t',
  'add t a; SET a 1; wipe t',
  'add t a; RPUSH q 1; wipe t',
])('a snapshot reads at most 200,000 values of the start: %s', (script) => {
  expectSnapshots(
    new SnapshotPlan(data(wide('t', 200), table('u', 'v', [1]), text('a', 1), list('q', 'x'))),
    script,
  );
});
