import { expect, test } from 'vitest';
import { addOtherIds, locateStandIn } from '../../../../../src/app/testing/sweep/traces/other-store.ts';
import { listPositions } from '../../../../../src/app/testing/sweep/traces/traced-run.ts';
import { data, table } from '../datasets/builders.ts';
import { traceOf } from './script.ts';

function locate(clean: string, script: string, stepsBeforeTrap = 0) {
  return locateStandIn({ ...traceOf(script), stepsBeforeTrap }, [traceOf(clean), traceOf(clean)]);
}

// `after`: the number of commits before the stand-in.
test.for([
  ['a repeat', 'INCR a; INCR b', 'INCR a; INCR a; INCR b', 'lose-reply', 'INCR a', 1],
  ['a repeat at the end', 'INCR a; INCR b', 'INCR a; INCR b; INCR a', 'lose-reply', 'INCR a', 1],
  ['a skipped commit', 'INCR a; INCR b; INCR c', 'INCR a; INCR c', 'lose-request', 'INCR b', 1],
  ['a skipped last commit', 'INCR a; INCR b', 'INCR a', 'lose-request', 'INCR b', 1],
  ['a skipped use', 'SET a 1; SET a 2', 'SET a 2', 'lose-request', 'SET a 1', 0],
  ['another value', 'SET a 1; SET a 2', 'SET a 1; SET a 3', 'lose-reply', 'SET a 3', 1],
  [
    'another value and an extra use',
    'SET a 1; SET a 2',
    'SET a 1; SET a 3; SET a 2',
    'lose-reply',
    'SET a 3',
    1,
  ],
  ['another order', 'INCR a; INCR b; INCR a', 'INCR a; INCR a; INCR b', 'lose-reply', 'INCR b', 1],
  ['a new statement', 'INCR a; INCR b', 'INCR a; INCR c; INCR b', 'lose-reply', 'INCR b', 1],
  ['a new statement at the end', 'INCR a', 'INCR a; INCR c', 'lose-reply', 'INCR a', 1],
] as const)(
  'in the store without the trap, %s stands in for it',
  ([, clean, script, effect, statement, after]) => {
    const standIn = locate(clean, script)!;
    const { run, at, commit } = standIn.site.trapped;
    expect([standIn.effect, commit.statement]).toEqual([effect, statement]);
    expect(listPositions(run, 'commit').filter((one) => one.at < at)).toHaveLength(after);
  },
);

test('there is no stand-in if the commits are as usual after the trap, or if a clean run has none', () => {
  expect(locate('SET a 1', 'SET a 1')).toBeNull();
  expect(locate('GET a', 'SET a 1')).toBeNull();
  expect(locate('SET a 1', 'SET a 2', 2)).toBeNull();
  expect(locate('SET a 1', 'SET a 2', 1)).not.toBeNull();
});

test('the stand-in moves the later snapshots and releases along with their steps', () => {
  const played = traceOf('@INCR a; @; INCR a; @FLUSHDB');
  const steps = played.steps.map((step, at) => (at === 1 || at === 5 ? { ...step, releasedAt: at } : step));
  const clean = traceOf('INCR a; FLUSHDB');
  const { run } = locateStandIn({ ...played, steps }, [clean, clean])!.site.trapped;
  expect(run.snapshots.map(({ at }) => at)).toEqual([1, 3, 6]);
  expect(run.steps.flatMap((step) => ('releasedAt' in step ? step.releasedAt : []))).toEqual([1, 6]);
});

test('the snapshots learn the ids that the sequences of the other store gave out in the run', () => {
  const orders = (...ids: number[]) => data(table('orders', 'id', ...ids.map((id) => [id])));
  const { snapshots } = addOtherIds(traceOf('@FLUSHDB'), orders(1), [orders(1, 2), orders(1, 4)]);
  expect(snapshots.map((snapshot) => snapshot.data.otherIds)).toEqual([new Set(['2', '4'])]);
});
