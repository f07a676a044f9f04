import { awaitAll } from '../../../lib/await-all.ts';
import { count } from '../../../lib/text.ts';
import { listPositions } from '../../../verify/traces/traced-run.ts';
import type { SweepJob } from './job.ts';
import type { SweepOptions } from './options.ts';
import { planSweep, type Plan } from './plan.ts';
import { RecoveryCheck } from './recovery-check.ts';
import { hasOnlyFailures, isNewFinding, type SweepResult, type TrappedRun } from './result.ts';
import { nameRun } from './run-text.ts';
import { differsInOrder, TrapTrial, type TrialSetting } from './trial.ts';

interface SweepParts {
  readonly jobs: readonly SweepJob[];
  readonly options: SweepOptions;
  progress(line: string): void;
  markAccepted(run: TrappedRun): TrappedRun;
}

/** Makes the clean runs, hands the traps to the jobs, and writes what they see into a result. */
export class Sweeper {
  readonly #parts: SweepParts;
  readonly #result: SweepResult;
  #taken = 0;
  #hasFailed = false;

  constructor(parts: SweepParts, result: SweepResult) {
    this.#parts = parts;
    this.#result = result;
  }

  async sweep(): Promise<void> {
    const result = this.#result;
    if (!(await this.#runClean(1)) || !(await this.#runClean(2))) return;
    const { targets } = (result.plan = this.#plan());
    const lostReplies: TrialSetting['lostReplies'] = new Map();
    const settings = this.#parts.jobs.map((job) => ({
      job,
      recovery: new RecoveryCheck(job),
      result,
      lostReplies,
    }));
    try {
      await awaitAll(settings.map((setting) => this.#work(setting)));
    } finally {
      result.runs.sort((a, b) => targets.indexOf(a.target) - targets.indexOf(b.target));
      this.#addLimits(settings);
    }
  }

  /** False if the sweep cannot go on. */
  async #runClean(number: 1 | 2): Promise<boolean> {
    const { jobs, progress } = this.#parts;
    progress(`clean run ${number} of 2`);
    const obstacles = await awaitAll(jobs.map((job) => job.runClean()));
    const at = obstacles.findIndex((one) => one !== null);
    this.#result.cleanRuns = (jobs[at] ?? jobs[0]!).cleanRuns;
    if (at === -1) return true;
    this.#result.evidenceAt = jobs[at]!.parts.cluster.name;
    this.#result.doubts.add(obstacles[at]!);
    return false;
  }

  async #work(setting: TrialSetting): Promise<void> {
    const { options, progress, markAccepted } = this.#parts;
    const result = this.#result;
    const { targets, commits } = result.plan!;
    while (
      this.#taken < targets.length &&
      !this.#hasFailed &&
      !(options['leave-up'] && result.evidenceAt !== null)
    ) {
      const target = targets[this.#taken++]!;
      const name = nameRun({ target, statement: target.commit.statement }, commits);
      progress(
        `trap ${this.#taken} of ${targets.length}, ${result.runs.filter(isNewFinding).length} found; ${name}`,
      );
      try {
        const runs = (await new TrapTrial(setting, target).run()).map(markAccepted);
        result.runs.push(...runs);
        if (runs.some(isNewFinding)) result.evidenceAt ??= setting.job.parts.cluster.name;
      } catch (error) {
        this.#hasFailed = true;
        throw error;
      }
    }
  }

  #plan(): Plan {
    const { jobs, options } = this.#parts;
    const result = this.#result;
    const { doubts, warnings } = result;
    const [one, other] = [jobs[0]!.clean[0]!, jobs[0]!.clean[1]!];
    const [first, second] = [one.commits, other.commits];
    const plan = planSweep(first, second, options, options.seed);
    result.orderVaries = differsInOrder(one, other, second.length);
    result.schemaChanges = listPositions(other, 'schema').map(({ commit }) => commit.statement);
    result.rolledBack = listPositions(other, 'rollback').map(({ commit }) => commit.statement);
    if (other.unlisted > 0)
      doubts.add(
        `The sweep covers the first ${second.length} commits, and not the other ${other.unlisted}. Use a shorter scenario.`,
      );
    if (first.length !== second.length)
      warnings.push(
        `The first clean run made ${count(first.length, 'commit')}, and the second ${second.length}. The sweep follows the second.`,
      );
    if (plan.commits === 0)
      doubts.add(
        `--match fits no commit. The clean run made ${second.length}, such as: ${second[0]!.statement}`,
      );
    for (const { commit } of options.only)
      if (commit !== null && commit > plan.commits)
        doubts.add(
          `--only names commit ${commit}, but the clean run made ${count(plan.commits, options.match === null ? 'commit' : 'matching commit')}.`,
        );
    return plan;
  }

  /** Adds what the jobs did not see. */
  #addLimits(settings: readonly TrialSetting[]): void {
    const result = this.#result;
    const all = settings.flatMap(({ job }) => job.parts.judge.comparison ?? []);
    result.leftOut = [
      ...new Map(all.flatMap(({ leftOut }) => leftOut.map((one) => [one.name, one] as const))).values(),
    ];
    for (const doubt of all.flatMap(({ doubts }) => doubts)) result.doubts.add(doubt);
    if (all.some(({ isBlind }) => isBlind) && !result.hasSeenData)
      result.doubts.add('The clean run leaves no change in the data that replab compares.');
    const [unmatched = [], ...others] = all.map((clean) => clean.listUnmatched());
    result.warnings.push(...unmatched.filter((sentence) => others.every((some) => some.includes(sentence))));
    const programs = settings.map(({ job }) => job.parts.swept);
    for (const crash of new Set(programs.flatMap(({ crashes }) => [...crashes])))
      result.warnings.push(`In some runs, ${crash}.`);
    for (const crash of new Set(programs.flatMap(({ resetCrashes }) => [...resetCrashes])))
      result.warnings.push(`During a reset, ${crash}. replab started it again.`);
    if (
      programs.some((one) => one.hasRunUnconnected) &&
      result.runs.some(({ program }) => program.exit !== 0)
    )
      result.doubts.add(
        'The kept server may have spent its retry on a connection that the reset had closed. Let --before-each send a request that makes it reconnect.',
      );
    if (
      this.#parts.options['keep-server'] &&
      hasOnlyFailures(result.runs) &&
      result.runs.some((run) => run.program.crash && !run.accepted)
    )
      result.doubts.add(
        'No run reported success, and the reset may have caused the crash of the kept server. Try without --keep-server.',
      );
    if (settings.some(({ job }) => !job.maySnapshot))
      result.warnings.push(
        'The program failed while replab paused it to read data before an erasure, so replab stopped that. Raise its timeouts.',
      );
    if (settings.some(({ recovery }) => recovery.isImpossible))
      result.warnings.push(
        'replab cannot check whether the program recovers, because it also fails on the data of a clean run.',
      );
  }
}
