import type { CommitList, TrapDelay, TrapEnding } from '../../../model/commit.ts';
import { listStatementComments } from '../../../statements/comments.ts';
import { hasFollowedUp } from './traces/failure-signs.ts';
import type { SprungTrap, SweepJob } from './job.ts';
import { judgeTrappedRun, type FurtherRuns, type LostReply } from './judge-run.ts';
import { nameFailure } from '../program/output.ts';
import { isSlow, type Target } from './plan.ts';
import type { RecoveryCheck } from './recovery-check.ts';
import {
  isFinding,
  labelRun,
  pickGravest,
  type RunJudgement,
  type SweepResult,
  type TrappedRun,
  type TrapVariant,
} from './result.ts';
import { nameCommit } from './run-text.ts';
import { trySlowTrap, type SlowResult } from './slow-trial.ts';
import type { TimeoutSurvey } from './timeouts.ts';

/** A slow trap has only this variant. */
const plainVariant: TrapVariant = { ending: 'close', pipeline: false };

/** The parts of a sweep that a trial uses. */
export interface TrialSetting {
  readonly job: SweepJob;
  readonly recovery: RecoveryCheck;
  readonly result: SweepResult;
  /** By commit and ending. All jobs share them. */
  readonly lostReplies: Map<string, LostReply | null>;
  readonly timeouts: TimeoutSurvey;
}

/** Tries one trap in each of its variants. Those with the same outcome make one result. */
export class TrapTrial {
  readonly #setting: TrialSetting;
  readonly #target: Target;
  /** Both endings mostly leave the same commits, and then share their reruns. A finding is not kept, as it has to come again. */
  readonly #recoveries = new Map<string, RunJudgement | null>();

  constructor(setting: TrialSetting, target: Target) {
    this.#setting = setting;
    this.#target = target;
  }

  /** A slow trap has no result if the program does not time out. */
  async run(): Promise<readonly TrappedRun[]> {
    if (isSlow(this.#target.trap.effect)) return this.#runSlow();
    const first = await this.#try(plainVariant);
    if (first.verdict === 'missed') return [first];
    const others = (await this.#tryOthers()).map(softenDoubt);
    const results: TrappedRun[] = [];
    for (const equal of Map.groupBy([first, ...others], nameOutcome).values()) {
      const run = { ...pickGravest(equal), variants: equal.flatMap(({ variants }) => variants) };
      // A second variant with the same finding is a repeat. But --leave-up needs the data of the finding.
      const isSure = !isFinding(run) || (equal.length > 1 && !this.#setting.job.parts.options['leave-up']);
      results.push(isSure ? run : await this.#repeat(run));
    }
    return results;
  }

  async #runSlow(): Promise<readonly TrappedRun[]> {
    const { job, timeouts } = this.#setting;
    const { hold, only } = job.parts.options;
    const target = this.#target;
    const attempt = (delayMs: number): Promise<SlowResult | null> =>
      trySlowTrap(target, delayMs, timeouts, {
        spring: (delay) => this.#spring(plainVariant, delay),
        judge: (sprung) => this.#judge(sprung, plainVariant),
      });

    // The search skips no trap that the user has selected, as with `--only slow-reply`, or `--only 3 --check timeouts`.
    const isSelected =
      timeouts.isCheckNamed && only.some(({ commit, effect }) => commit !== null || isSlow(effect));
    const result = await (isSelected ? attempt(hold) : timeouts.admit(target, attempt));
    if (result === null) return [];
    return [isFinding(result.run) ? await this.#repeat(result.run, result.delay) : result.run];
  }

  async #tryOthers(): Promise<readonly TrappedRun[]> {
    const reset = { ending: 'reset', pipeline: false } as const;
    const { storeIndex, number, trap } = this.#target;
    if (trap.effect === 'lose-request') return [await this.#try(reset)];
    // Only a trap with --pipeline shows whether there is a pipeline. If there is none, it has acted as the plain one.
    const sprung = await this.#spring({ ending: 'reset', pipeline: true });
    const pipeline = sprung.run.steps.find((step) => step.type === 'pipeline');
    if (pipeline === undefined) return [await this.#judge(sprung, reset)];
    const isTriedEarlier =
      !pipeline.isFirst &&
      this.#setting.job.parts.options.match === null &&
      this.#setting.result.plan!.targets.some(
        (one) =>
          one.storeIndex === storeIndex && one.number === number - 1 && one.trap.effect === trap.effect,
      );
    if (isTriedEarlier) return [await this.#try(reset)];
    const whole = await this.#judge(sprung, { ending: 'reset', pipeline: true });
    return [await this.#try(reset), await this.#try({ ending: 'close', pipeline: true }), whole];
  }

  async #repeat(run: TrappedRun, delay?: TrapDelay): Promise<TrappedRun> {
    const again = await this.#try(run.variants[0]!, delay);
    if (again.verdict === run.verdict) return run;
    return {
      ...run,
      verdict: 'unsteady',
      details: [`the run gave "${labelRun(run)}", but its repeat gave "${labelRun(again)}"`, ...run.details],
    };
  }

  async #try(variant: TrapVariant, delay?: TrapDelay): Promise<TrappedRun> {
    return this.#judge(await this.#spring(variant, delay), variant);
  }

  #spring(variant: TrapVariant, delay?: TrapDelay): Promise<SprungTrap> {
    const { storeIndex, trap } = this.#target;
    return this.#setting.job.runTrapped(storeIndex, { ...trap, ...variant, ...(delay && { delay }) });
  }

  async #judge(sprung: SprungTrap, variant: TrapVariant): Promise<TrappedRun> {
    const { job, result, lostReplies } = this.#setting;
    const target = this.#target;
    const { run, trap, site } = sprung;
    const hit = site?.trapped.commit ?? target.commit;
    const { statement, tables } = trap?.fired ?? hit;
    result.orderVaries ||= differsInOrder(
      run.traces[target.storeIndex]!,
      job.clean[1]!.traces[target.storeIndex]!,
      target.index,
    );
    if (target.trap.effect === 'lose-reply' && !variant.pipeline)
      lostReplies.set(`${nameCommit(target)} ${variant.ending}`, this.#summarize(sprung));
    const judged = await judgeTrappedRun(job, target, sprung, this.#offerRuns(variant.ending));
    return {
      target,
      statement,
      tables,
      parameters: statement === hit.statement ? (hit.parameters ?? []) : [],
      callers:
        tables.length === 0 && hit.database === undefined
          ? []
          : [...new Set(hit.statements.flatMap(listStatementComments))],
      variants: [variant],
      program: run.program,
      ...judged,
    };
  }

  #offerRuns(ending: TrapEnding): FurtherRuns {
    const { job, recovery, result, lostReplies } = this.#setting;
    const { storeIndex, trap } = this.#target;
    return {
      recover: async (run, left, isFirstAttempt) => {
        const key = run.commits.map(({ pattern }) => pattern).join('\n');
        const judged = this.#recoveries.has(key)
          ? this.#recoveries.get(key)!
          : await recovery.judge(this.#target, run, left, isFirstAttempt);
        if (judged === null || !isFinding(judged)) this.#recoveries.set(key, judged);
        return judged;
      },
      loseReply: async () =>
        lostReplies.get(`${nameCommit(this.#target)} ${ending}`) ??
        this.#summarize(await job.runTrapped(storeIndex, { ...trap, effect: 'lose-reply', ending })),
      noteSeen: () => void (result.hasSeenData = true),
    };
  }

  #summarize({ run: { program }, site }: SprungTrap): LostReply | null {
    const failure = program.exit === 0 ? null : nameFailure(program, this.#setting.job.clean[0]!.program);
    return (
      site && {
        failure,
        hasFollowedUp: hasFollowedUp(site),
        hasCrashed: (program.crash ?? program.unready) !== undefined,
      }
    );
  }
}

function nameOutcome(run: TrappedRun): string {
  return labelRun(run) + (run.split === undefined ? '' : ', with a split value');
}

/**
 * With `--no-strict`, "other data" and "not judged" give exit 2 only if the trap simply closes the connection. After a reset or
 * with a pipeline they are warnings: neither shows a bug, and the plain run already gives this commit a verdict.
 */
function softenDoubt(run: TrappedRun): TrappedRun {
  return run.verdict === 'differs' || run.verdict === 'unknown'
    ? { ...run, needsStrict: run.needsStrict ?? true }
    : run;
}

/** Compares the first `length` commits of two runs. */
export function differsInOrder(run: CommitList, clean: CommitList, length: number): boolean {
  return clean.commits.slice(0, length).some(({ pattern }, at) => run.commits[at]?.pattern !== pattern);
}
