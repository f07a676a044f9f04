import { awaitAll } from '../../../lib/await-all.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import { CacheKeys } from './datasets/cache-keys.ts';
import { listPositions, listSent } from './traces/traced-run.ts';
import { referToStore, titleStore } from '../stores/store-names.ts';
import { explainIdleRun, type SweepJob } from './job.ts';
import type { SweepOptions } from './options.ts';
import { deferStartup, isSlow, joinPlans, planSweep, selectsStore, type Plan, type Target } from './plan.ts';
import { RecoveryCheck } from './recovery-check.ts';
import { hasOnlyFailures, isNewFinding, type SweepResult, type TrappedRun } from './result.ts';
import { nameRun } from './run-text.ts';
import { pickTraces } from './runner.ts';
import { longestBusyMs } from './quiet.ts';
import { countStartupCommits } from './startup.ts';
import { orderTraps, TimeoutSurvey } from './timeouts.ts';
import { differsInOrder, TrapTrial, type TrialSetting } from './trial.ts';

interface SweepParts {
  readonly jobs: readonly SweepJob[];
  readonly stores: readonly string[];
  readonly options: SweepOptions;
  progress(line: string): void;
  /** Applies the rule for split values, and the user's accepted results. */
  grade(run: TrappedRun): TrappedRun;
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
    const { hold, only, namesTimeouts } = this.#parts.options;
    const timeouts = new TimeoutSurvey(hold, namesTimeouts || only.some(({ effect }) => isSlow(effect)));
    const queue = orderTraps(targets);
    const settings = this.#parts.jobs.map((job) => ({
      job,
      recovery: new RecoveryCheck(job),
      result,
      lostReplies,
      timeouts,
    }));
    try {
      await awaitAll(settings.map((setting) => this.#work(setting, queue)));
    } finally {
      const byPlan = (a: { target: Target }, b: { target: Target }): number =>
        targets.indexOf(a.target) - targets.indexOf(b.target);
      result.runs.sort(byPlan);
      result.untriedTimeouts = timeouts.untried.toSorted(byPlan);
      result.warnings.push(...timeouts.listWarnings());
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
    this.#result.evidenceAt = jobs[at]!.parts.clusters[0]!.name;
    this.#result.doubts.add(obstacles[at]!);
    return false;
  }

  async #work(setting: TrialSetting, targets: readonly Target[]): Promise<void> {
    const { options, progress, grade } = this.#parts;
    const result = this.#result;
    while (
      this.#taken < targets.length &&
      !this.#hasFailed &&
      !(options['leave-up'] && result.evidenceAt !== null)
    ) {
      const target = targets[this.#taken++]!;
      const name = nameRun({ target, statement: target.commit.statement });
      const phase = target.isStartup === true ? 'at startup, ' : '';
      progress(
        `trap ${this.#taken} of ${targets.length}, ${result.runs.filter(isNewFinding).length} found; ${phase}${name}`,
      );
      try {
        const runs = (await new TrapTrial(setting, target).run()).map(grade);
        result.runs.push(...runs);
        if (runs.some(isNewFinding)) result.evidenceAt ??= setting.job.parts.clusters[0]!.name;
      } catch (error) {
        this.#hasFailed = true;
        throw error;
      }
    }
  }

  #plan(): Plan {
    const { jobs, stores, options } = this.#parts;
    const result = this.#result;
    const clean = jobs[0]!.clean[1]!;
    const plan = joinPlans(stores.map((_, at) => this.#planStore(at)));
    result.schemaChanges = listPositions(clean.traces[0]!, 'schema').map(({ commit }) => commit.statement);
    result.rolledBack = clean.steps.flatMap((step) =>
      step.type === 'rollback' ? step.commit.statement : [],
    );
    if (plan.commits === 0)
      result.doubts.add(
        `--match fits no commit. The clean run made ${clean.commits.length}, such as: ${clean.commits[0]!.statement}`,
      );
    result.warnings.push(
      ...new CacheKeys(options.cache).describeUnmatched(listSent(clean).flatMap(({ keys = [] }) => keys)),
    );
    if (!jobs[0]!.hasStartupPhase) return plan;

    const ordered = deferStartup(plan, clean.traces.map(countStartupCommits), options);
    result.skippedAtStartup = plan.targets.length - ordered.targets.length;
    if (result.skippedAtStartup > 0 && ordered.targets.length === 0)
      result.doubts.add('--skip-startup leaves no commit to try.');
    return ordered;
  }

  #planStore(storeIndex: number): Plan {
    const { jobs, stores, options } = this.#parts;
    const { doubts, warnings } = this.#result;
    const ref = referToStore(stores, storeIndex);
    const where = ref.store === undefined ? '' : ` on ${titleStore(ref.store)}`;
    const [one, other] = pickTraces(jobs[0]!.clean, storeIndex);
    const [first, second] = [one.commits, other.commits];
    const plan = planSweep(first, second, options, options.seed, ref);
    this.#result.orderVaries ||= differsInOrder(one, other, second.length);
    const idle = second.length === 0 && explainIdleRun(other, jobs[0]!.parts.clusters[storeIndex]!);
    if (idle) doubts.add(`replab saw no commit of the program${where}. ${idle}`);
    if (other.unlisted > 0)
      doubts.add(
        `The sweep covers the first ${second.length} commits${where}, and not the other ${other.unlisted}. Use a shorter scenario.`,
      );
    if (first.length !== second.length)
      warnings.push(
        `The first clean run made ${count(first.length, 'commit')}${where}, and the second ${second.length}. The sweep follows the second.`,
      );
    for (const { commit, store } of options.only.filter((selection) => selectsStore(selection, ref)))
      if (commit === null ? store !== null && plan.commits === 0 : commit > plan.commits)
        doubts.add(
          `--only names ${commit === null ? store : `commit ${commit}`}, but the clean run made ${count(plan.commits, options.match === null ? 'commit' : 'matching commit')}${where}.`,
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
    if (this.#parts.options.checksSplits && all.some(({ skipsLinks }) => skipsLinks))
      result.warnings.push(
        'The program writes too many linked values, so replab has not checked its largest tables for a split.',
      );
    const [unmatched = [], ...others] = all.map((clean) => clean.listUnmatched());
    result.warnings.push(...unmatched.filter((sentence) => others.every((some) => some.includes(sentence))));
    const programs = settings.map(({ job }) => job.parts.swept);
    if (programs.some(({ startup }) => startup.isEndless))
      result.warnings.push(
        `The server still committed ${formatDuration(longestBusyMs)} after it was ready, so replab cannot tell where its startup ends. Turn its periodic jobs off for the sweep.`,
      );
    if (result.runs.length === 0 && result.untriedTimeouts.length > 0)
      result.doubts.add('replab never saw the program time out, so no trap has tested it.');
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
