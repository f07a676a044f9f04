/**
 * Decides what a split value (`app/testing/sweep/datasets/split-values.ts`) means for the result of a run. A correct program may leave
 * one too, so it is never a finding. A run that has passed or failed becomes "other data". Any other result stays, but is no
 * longer a mere warning under `--no-strict`.
 */
import type { TrappedRun } from './result.ts';

export function gradeSplit(run: TrappedRun): TrappedRun {
  const { split } = run;
  if (split === undefined) return run;
  const details = [...run.details, ...split.details];
  // An accepted entry must list these places too, so that a harmless difference cannot hide the split.
  const places = [...new Set([...(run.places ?? []), ...split.places])];

  if (run.verdict === 'passed' || run.verdict === 'failed')
    return { ...run, verdict: 'differs', details, places, halfway: false };
  return { ...run, details, places, needsStrict: false };
}
