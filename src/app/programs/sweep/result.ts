import { count } from '../../../lib/text.ts';
import type { LeftOut } from '../../../verify/datasets/clean-runs.ts';
import type { CapturedRun } from './captured-run.ts';
import type { Plan, Target } from './plan.ts';

/** The results of a run with a trap, in the order of the report. `open` keeps a sweep from saying that it found nothing. */
export const verdicts = {
  twice: { weight: 'finding', label: 'written twice' },
  absent: { weight: 'finding', label: 'write absent' },
  rejected: { weight: 'finding', label: '--verify failed' },
  differs: { weight: 'open', label: 'other data' },
  hung: { weight: 'open', label: 'did not end' },
  unknown: { weight: 'open', label: 'not judged' },
  missed: { weight: 'skipped', label: 'not fired' },
  failed: { weight: 'skipped', label: 'failed honestly' },
  passed: { weight: 'passed', label: 'passed' },
} as const;

export interface RunJudgement {
  readonly verdict: keyof typeof verdicts;
  readonly details: readonly string[];
  /** The number of differences beyond `details`. */
  readonly omitted?: number;
  /** Where the data differ, as names for `--ignore`. */
  readonly places?: readonly string[];
  /** The run of `--verify`. */
  readonly verify?: CapturedRun;
}

export interface TrappedRun extends RunJudgement {
  readonly target: Target;
  /** The commit that the trap hit; if it did not fire, the one that it waited for. */
  readonly statement: string;
  readonly tables: readonly string[];
  readonly program: CapturedRun;
}

export interface CleanRun {
  readonly program: CapturedRun;
  readonly verify?: CapturedRun;
  readonly commits: number;
}

/** It grows during the sweep, so that an interruption or an error loses no finding. */
export interface SweepResult {
  readonly cleanRuns: CleanRun[];
  plan: Plan | null;
  readonly runs: TrappedRun[];
  /** The commits came in another order in some run, so their numbers do not name them. */
  orderVaries: boolean;
  leftOut: readonly LeftOut[];
  /** Sentences that say why the sweep may have missed a bug. */
  readonly doubts: Set<string>;
  readonly warnings: string[];
}

export function isFinding({ verdict }: RunJudgement): boolean {
  return verdicts[verdict].weight === 'finding';
}

/** The program or `--verify`, if it has failed without a trap. A program without a commit may say why, too. */
export function findCleanFailure({ cleanRuns }: SweepResult): CapturedRun | undefined {
  const idle = cleanRuns.find(({ commits }) => commits === 0);
  return (
    idle?.program ?? cleanRuns.map(({ program, verify }) => verify ?? program).find(({ exit }) => exit !== 0)
  );
}

/** Why these runs do not show that the program is right. */
export function listRunDoubts(runs: readonly TrappedRun[]): readonly string[] {
  const having = (verdict: RunJudgement['verdict']): readonly TrappedRun[] =>
    runs.filter((run) => run.verdict === verdict);
  const keyOf = ({ target }: TrappedRun): string => `${target.trap.effect} ${target.group}`;
  // A loop that polls has fewer commits in some runs. It is enough that the trap hit another one of them.
  const hit = new Set(runs.filter(({ verdict }) => verdict !== 'missed').map(keyOf));
  const untried = having('missed').filter((run) => !hit.has(keyOf(run)));
  const isUnjudged = runs.every(({ verdict }) => verdicts[verdict].weight === 'skipped');
  const doubts = [
    [
      having('differs'),
      'reported success and left other data. If these are right too, use --ignore or --verify.',
    ],
    [having('hung'), 'did not end. If the program only needs more time, give --timeout.'],
    [having('unknown'), 'could not be judged.'],
    [untried, 'never reached the commit with the trap. The program has to do the same in each run.'],
    [
      isUnjudged ? having('failed') : [],
      'failed, and none reported success. A program that gives up leaves nothing to judge; include the code that retries.',
    ],
  ] as const;
  return doubts
    .filter(([some]) => some.length > 0)
    .map(([some, rest]) => `${count(some.length, 'run')} ${rest}`);
}

export function concludeSweep({ runs, doubts }: SweepResult): 'violated' | 'inconclusive' | 'ok' {
  if (runs.some(isFinding)) return 'violated';
  return doubts.size > 0 ? 'inconclusive' : 'ok';
}
