import { reachesMigration, stopsAtLock } from './traces/failure-signs.ts';
import { describeEnd } from '../program/captured-run.ts';
import type { SweepJob } from './job.ts';
import type { JudgedData } from './judges.ts';
import { countMatches, toLossEffect, type Target } from './plan.ts';
import { isFinding, type RunJudgement } from './result.ts';
import type { WatchedRun } from './runner.ts';

/** A run on the data of a clean run. It shows what a second run may be expected to do. */
interface Control {
  readonly run: WatchedRun;
  readonly keepsData: boolean;
}

/** Runs the program again on the data of a failed run, as a deployment or its user would. */
export class RecoveryCheck {
  readonly #job: SweepJob;
  /** It costs two runs, so it waits until a rerun looks wrong. */
  #control: Control | undefined;

  constructor(job: SweepJob) {
    this.#job = job;
  }

  /** The program fails on the data of a clean run too, so a failed rerun shows nothing. */
  get isImpossible(): boolean {
    return this.#control !== undefined && this.#control.run.program.exit !== 0;
  }

  /**
   * Gives `passed` if a rerun reaches the data of a clean run, and null if nothing else speaks against the program. This changes
   * the data of the cluster. `isFirstAttempt`: the command has not written yet, so even one that cannot run twice may pass.
   */
  async judge(
    { trap, storeIndex }: Target,
    failed: WatchedRun,
    left: JudgedData,
    isFirstAttempt: boolean,
  ): Promise<RunJudgement | null> {
    if (this.isImpossible && !isFirstAttempt) return null;
    const reruns = [await this.#job.run()];
    // The first rerun of a test suite may fail at the old rows, and then delete them.
    if (reruns[0]!.program.exit !== 0) reruns.push(await this.#job.run());
    const last = reruns.at(-1)!;
    const rerun = last.program;
    const commits = [failed, ...reruns].flatMap((run) => run.commits);
    const data =
      rerun.exit === 0
        ? (await this.#job.parts.judge.judge(toLossEffect(trap.effect), { ...last, commits })).judgement
        : null;
    if (data?.verdict === 'passed') return data;
    const control = (this.#control ??= await this.#runControl());
    if (this.isImpossible) return null;
    // Work that a second run skips is meant to happen once, as a migration is.
    const isOnce = countMatches(trap.match, control.run.traces[storeIndex]!.commits) === 0;
    if (data !== null) {
      if (!isOnce || !control.keepsData) return null;
      const details = [
        'a rerun on its data succeeded, but did not reach the data of a clean run',
        ...data.details,
      ];
      return { ...data, verdict: 'differs', details, rerun, needsStrict: !isFinding(data) };
    }
    const failure = `two reruns on its data failed too, although a rerun after a clean run succeeds; the last ${describeEnd(rerun)}`;
    const time = left.findTime?.() ?? null;
    // A rerun that reaches its migration has waited for no lease, and the `started_at` of a migration never expires.
    const mayExpire =
      time !== null && !reachesMigration(time === 'deadline' ? last : this.#job.clean[0]!, control.run);
    const mayWait = mayExpire || stopsAtLock(failed, last, control.run);
    if (isOnce && !mayWait) return { verdict: 'stuck', details: [failure], rerun };
    return {
      verdict: 'blocked',
      details: [
        failure,
        'replab cannot tell a lock that stays from a lease that expires, or from the leftovers of a test',
      ],
      rerun,
      needsStrict: true,
    };
  }

  async #runControl(): Promise<Control> {
    await this.#job.reset();
    const first = await this.#job.run();
    const run = first.program.exit === 0 ? await this.#job.run() : first;
    const { judgement } = await this.#job.parts.judge.judge('lose-reply', {
      ...run,
      commits: [...first.commits, ...run.commits],
    });
    return { run, keepsData: judgement.verdict === 'passed' };
  }
}
