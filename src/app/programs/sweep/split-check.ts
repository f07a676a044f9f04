/**
 * Decides what a split value (`verify/datasets/split-values.ts`) means for the result of a run. It is always reported. But a
 * correct program may leave one too, so it changes the exit code only with `--check split-values`.
 *
 * | the other rules give    | without the check        | with the check                             |
 * | ----------------------- | ------------------------ | ------------------------------------------ |
 * | passed, failed honestly | other data, as a warning | other data                                 |
 * | stopped halfway         | stopped halfway          | other data                                 |
 * | any other result        | that result              | that result, and never a mere warning      |
 */
import { count } from '../../../lib/text.ts';
import { groupRun, type TrappedRun } from './result.ts';

export function gradeSplit(run: TrappedRun, isChecked: boolean): TrappedRun {
  const { split } = run;
  if (split === undefined) return run;
  const details = [...run.details, ...split.details];
  // An accepted entry must list these places too, so that a harmless difference cannot hide the split.
  const places = [...new Set([...(run.places ?? []), ...split.places])];

  if (!isChecked)
    return groupRun(run) === 'passed'
      ? { ...run, verdict: 'differs', details, places, isUncheckedSplit: true }
      : { ...run, details };
  if (run.verdict === 'passed' || run.verdict === 'failed')
    return { ...run, verdict: 'differs', details, places, halfway: false };
  return { ...run, details, places, needsStrict: false };
}

/** The runs with a split value that no accepted entry covers. */
export function listOpenSplits(runs: readonly TrappedRun[]): readonly TrappedRun[] {
  return runs.filter(({ split, accepted, places = [] }) => {
    if (split === undefined) return false;
    return accepted === undefined || split.places.some((place) => !places.includes(place));
  });
}

/** For a sweep without the check. */
export function warnOfSplits(runs: readonly TrappedRun[]): readonly string[] {
  const open = listOpenSplits(runs);
  if (open.length === 0) return [];
  const places = new Set(open.flatMap(({ split }) => split!.places));
  return [
    `${count(open.length, 'run')} left a random value split in two, in ${[...places].join(', ')}. With --check split-values, that is not decided.`,
  ];
}
