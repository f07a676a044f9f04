import { count } from '../../../lib/text.ts';
import type { TrapManner } from '../../../model/commit.ts';
import type { LeftOut } from './datasets/clean-runs.ts';
import type { SplitValue } from './datasets/split-values.ts';
import type { CapturedRun } from '../program/captured-run.ts';
import { isSlow, lossEffects, sweptEffects, type Plan, type Target } from './plan.ts';
import type { UntriedTimeout } from './timeouts.ts';

/** The gravest first. `open` keeps a sweep from saying that it found nothing. */
const weights = ['finding', 'open', 'warning', 'skipped', 'passed', 'accepted'] as const;
export type RunWeight = (typeof weights)[number];

/** `doubt` continues a sentence that begins with "2 runs". An open verdict needs it, because the doubts give exit 2. */
type VerdictRow = { readonly label: string; readonly doubt?: string } & (
  | { readonly weight: 'finding' | 'skipped' | 'passed' }
  | { readonly weight: 'open'; readonly doubt: string }
);

/** The results of a run with a trap, in the order of the report. */
export const verdicts = {
  twice: { weight: 'finding', label: 'written twice' },
  absent: { weight: 'finding', label: 'write absent' },
  rejected: { weight: 'finding', label: '--verify failed' },
  stuck: { weight: 'finding', label: 'does not recover' },
  swallowed: {
    weight: 'open',
    label: 'error ignored',
    doubt: 'went on without a lost write, and failed only later. Look for code that swallows the error.',
  },
  repeated: {
    weight: 'open',
    label: 'committed twice',
    doubt: 'repeated a write, and then failed. An assertion may have noticed a double write.',
  },
  erased: {
    weight: 'open',
    label: 'evidence gone',
    doubt: 'may have written twice or lost a write, but a later statement removed the evidence.',
  },
  differs: {
    weight: 'open',
    label: 'other data',
    doubt:
      'may have left other data than the clean runs. Check them with --verify first; --ignore can hide the bug.',
  },
  blocked: { weight: 'open', label: 'may not recover', doubt: 'left data on which the program fails again.' },
  unsteady: {
    weight: 'open',
    label: 'not reproduced',
    doubt: 'gave a finding that did not come again. Does the program keep state outside the database?',
  },
  hung: {
    weight: 'open',
    label: 'did not end',
    doubt: 'did not end. If the program only needs more time, give --timeout.',
  },
  unknown: { weight: 'open', label: 'not judged', doubt: 'could not be judged.' },
  missed: { weight: 'skipped', label: 'not fired' },
  failed: {
    weight: 'skipped',
    label: 'failed honestly',
    doubt:
      'stopped halfway. If the writes belong together, put them into one transaction, or retry each idempotently.',
  },
  passed: { weight: 'passed', label: 'passed' },
} as const satisfies Record<string, VerdictRow>;

export const halfwayLabel = 'stopped halfway';

export interface RunJudgement {
  readonly verdict: keyof typeof verdicts;
  readonly details: readonly string[];
  /** The number of differences beyond `details`. */
  readonly omitted?: number;
  /** Where the data differ, as names for `--ignore`. */
  readonly places?: readonly string[] | undefined;
  /** Data beyond `places` may be wrong: the run stopped halfway, or evidence is gone. */
  readonly hasUnseenLocations?: boolean;
  /** The run of `--verify`. */
  readonly verify?: CapturedRun;
  /** The last run on the data that this one has left. */
  readonly rerun?: CapturedRun;
  /** With `failed`: the run has left a part of its work. */
  readonly halfway?: boolean;
  /** An open result without evidence of a bug. With `--no-strict`, it is only a warning. */
  readonly needsStrict?: boolean;
  /** With `twice`: only a number that is one step too far shows the repeat. */
  readonly hasRepeatedStep?: true;
  readonly split?: SplitValue | undefined;
  readonly accepted?: { readonly reason: string };
}

export type TrapVariant = Required<TrapManner>;

/** It stands for all variants of a trap that had this outcome. */
export interface TrappedRun extends RunJudgement {
  readonly target: Target;
  readonly variants: readonly TrapVariant[];
  /** The commit that the trap hit; if it did not fire, the one that it waited for. */
  readonly statement: string;
  readonly tables: readonly string[];
  readonly parameters: readonly string[];
  /** The SQL comments of its transaction. */
  readonly callers: readonly string[];
  readonly program: CapturedRun;
}

export interface CleanRun {
  readonly program: CapturedRun;
  readonly verify?: CapturedRun;
  readonly commits: number;
}

/** What a sweep has found so far. It grows in place, so that an interruption or an error loses no finding. */
export interface SweepResult {
  cleanRuns: readonly CleanRun[];
  /** All runs of the program, with each variant, repeat and rerun. */
  readonly programRuns: { count: number; tookMs: number };
  plan: Plan | null;
  runs: TrappedRun[];
  /** A statement for each transaction of the clean run that no trap can hit. */
  schemaChanges: readonly string[];
  rolledBack: readonly string[];
  /** The slow traps of the plan that have no run in `runs`, because the program did not time out. */
  untriedTimeouts: readonly UntriedTimeout[];
  /** The number of traps that `--skip-startup` has left out of the plan. */
  skippedAtStartup: number;
  /** The commits came in another order in some run, so their numbers do not name them. */
  orderVaries: boolean;
  /** A comparison before an erasure has seen data of the program. */
  hasSeenData: boolean;
  /** The cluster of the first new finding, or of a failed clean run. */
  evidenceAt: string | null;
  leftOut: readonly LeftOut[];
  /** Sentences that say why the sweep may have missed a bug. */
  readonly doubts: Set<string>;
  /** A reader of the proxy has failed, and may itself have caused a finding. */
  isSpoiled: boolean;
  readonly warnings: string[];
}

export function createSweepResult(): SweepResult {
  return {
    cleanRuns: [],
    programRuns: { count: 0, tookMs: 0 },
    plan: null,
    runs: [],
    schemaChanges: [],
    rolledBack: [],
    untriedTimeouts: [],
    skippedAtStartup: 0,
    orderVaries: false,
    hasSeenData: false,
    evidenceAt: null,
    leftOut: [],
    doubts: new Set(),
    isSpoiled: false,
    warnings: [],
  };
}

export function weighRun(
  { verdict, halfway, needsStrict, accepted }: RunJudgement,
  isStrict: boolean,
): RunWeight {
  if (accepted !== undefined) return 'accepted';
  if (isStrict) return halfway === true ? 'open' : verdicts[verdict].weight;
  return needsStrict === true ? 'warning' : verdicts[verdict].weight;
}

/** The groups in which a reader sees the results, the gravest first, with their colours. */
export const resultGroups = {
  bug: 'bad',
  'not decided': 'warn',
  accepted: 'plain',
  passed: 'good',
  'not fired': 'plain',
} as const;

export function groupRun(run: RunJudgement): keyof typeof resultGroups {
  const skipped = run.verdict === 'missed' ? 'not fired' : 'passed';
  const groups = {
    finding: 'bug',
    open: 'not decided',
    warning: 'not decided',
    accepted: 'accepted',
    passed: 'passed',
    skipped,
  } as const;
  return groups[weighRun(run, true)];
}

export function sortByGravity(runs: readonly TrappedRun[]): readonly TrappedRun[] {
  const rank = (run: TrappedRun): number => Object.keys(resultGroups).indexOf(groupRun(run));
  return runs.toSorted((a, b) => rank(a) - rank(b));
}

/** The gravest result of each trap, by group. A trap has several results if its variants end differently. */
export function groupTraps(
  runs: readonly TrappedRun[],
): ReadonlyMap<keyof typeof resultGroups, readonly TrappedRun[]> {
  const byTrap = Map.groupBy(sortByGravity(runs), ({ target }) => target);
  return Map.groupBy(
    Array.from(byTrap.values(), ([gravest]) => gravest!),
    groupRun,
  );
}

export function labelRun({ verdict, halfway }: RunJudgement): string {
  return halfway === true ? halfwayLabel : verdicts[verdict].label;
}

export function isFinding({ verdict }: RunJudgement): boolean {
  return verdicts[verdict].weight === 'finding';
}

/** The program failed, and a rerun on its data succeeded, but `--verify` then failed. */
export function isRejectedAfterRerun({ verdict, rerun, verify }: RunJudgement): boolean {
  return verdict === 'differs' && rerun !== undefined && verify !== undefined && verify.exit !== null;
}

export function isNewFinding(run: RunJudgement): boolean {
  return isFinding(run) && run.accepted === undefined;
}

/** Among equals, the first wins. It gets the places of all, so that an accepted result hides no other. */
export function pickGravest<T extends RunJudgement>(all: readonly T[]): T {
  const rank = (one: T): number => weights.indexOf(weighRun(one, false));
  const locations = [...new Set(all.flatMap((one) => one.places ?? []))];
  const hasUnseenLocations = all.some(
    (one) => one.hasUnseenLocations || one.halfway || (one.verdict === 'erased' && one.places === undefined),
  );
  return {
    ...all.toSorted((a, b) => rank(a) - rank(b))[0]!,
    hasUnseenLocations,
    ...(locations.length > 0 && { places: locations }),
  };
}

/** The program or `--verify`, if it has failed without a trap. A program without a commit may say why, too. */
export function findCleanFailure({ cleanRuns }: SweepResult): CapturedRun | undefined {
  const idle = cleanRuns.find(({ commits }) => commits === 0);
  return (
    idle?.program ?? cleanRuns.map(({ program, verify }) => verify ?? program).find(({ exit }) => exit !== 0)
  );
}

/** Each run has failed, so no comparison speaks for the program. */
export function hasOnlyFailures(runs: readonly TrappedRun[]): boolean {
  return runs.every(({ verdict, program }) => verdict === 'missed' || program.exit !== 0);
}

/** Adds why the runs do not show that the program is right. */
export function addRunDoubts({ runs, doubts, warnings }: SweepResult, isStrict: boolean): void {
  const having = (weight: RunWeight): readonly TrappedRun[] =>
    runs.filter((run) => weighRun(run, isStrict) === weight);
  const describe = (some: readonly TrappedRun[]): readonly string[] =>
    Object.entries(verdicts).flatMap(([verdict, row]) => {
      const { length } = some.filter((run) => run.verdict === verdict);
      return length > 0 && 'doubt' in row ? `${count(length, 'run')} ${row.doubt}` : [];
    });
  // The usual doubt about other data advises --verify, which would not look for a split, or has failed already.
  const hasSplit = ({ verdict, split }: TrappedRun): boolean => verdict === 'differs' && split !== undefined;
  const splits = having('open').filter(hasSplit).length;
  if (splits > 0) doubts.add(`${count(splits, 'run')} left a random value split in two.`);
  const rejected = having('open').filter(isRejectedAfterRerun).length;
  if (rejected > 0) doubts.add(`${count(rejected, 'run')} left data on which --verify fails after a rerun.`);
  const others = having('open').filter((run) => !hasSplit(run) && !isRejectedAfterRerun(run));
  for (const doubt of describe(others)) doubts.add(doubt);
  warnings.push(...describe(having('warning')).map((doubt) => `${doubt} Only --no-strict lets that pass.`));
  const keyOf = ({ target }: TrappedRun): string => `${target.trap.effect} ${target.group}`;
  // A loop that polls has fewer commits in some runs. It is enough that the trap hit another one of them.
  const hit = new Set(runs.filter(({ verdict }) => verdict !== 'missed').map(keyOf));
  const untried = runs.filter((run) => !hit.has(keyOf(run))).length;
  if (untried > 0)
    doubts.add(
      `${count(untried, 'run')} never reached the commit with the trap. The program has to do the same in each run.`,
    );
  const failed = runs.filter((run) => groupRun(run) === 'not decided').length;
  if (failed > 0 && hasOnlyFailures(runs) && having('open').length + having('finding').length === 0)
    doubts.add(`${count(failed, 'run')} may have left a part of the work, and none reported success.`);
}

export function hasSlowTraps({ plan }: SweepResult): boolean {
  return plan?.targets.some(({ trap }) => isSlow(trap.effect)) === true;
}

export function countResults(
  result: SweepResult,
): Readonly<Record<'passed' | 'failed' | 'halfway' | 'accepted' | 'notTried', number>> {
  const { runs, cleanRuns, schemaChanges } = result;
  const effects = hasSlowTraps(result) ? sweptEffects : lossEffects;
  const having = (fits: (run: TrappedRun) => unknown): number => runs.filter(fits).length;
  const tried = new Set(runs.filter(({ verdict }) => verdict !== 'missed').map(({ target }) => target));
  return {
    passed: having(({ verdict }) => verdict === 'passed'),
    failed: having(({ verdict }) => verdict === 'failed'),
    halfway: having(({ halfway }) => halfway),
    accepted: having(({ accepted }) => accepted),
    notTried: ((cleanRuns.at(-1)?.commits ?? 0) + schemaChanges.length) * effects.length - tried.size,
  };
}

export function concludeSweep({ runs, doubts, isSpoiled }: SweepResult): 'violated' | 'inconclusive' | 'ok' {
  if (runs.some(isNewFinding) && !isSpoiled) return 'violated';
  return doubts.size > 0 ? 'inconclusive' : 'ok';
}
