import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { capitalize } from '../../../lib/text.ts';
import { isNamed } from '../../commands/clusters/check-option.ts';
import { jobsAdvice } from '../program/user-server.ts';
import { DrillJob, type JobParts } from './drill-job.ts';
import type { DrillStores, JobStores } from './job-stores.ts';
import type { DrillTask } from './plan.ts';
import type { ScenarioRun } from './result.ts';
import { ScenarioStop } from './verdicts.ts';
import { drillScenarios } from './scenarios.ts';

interface DrillParts extends Omit<JobParts, 'takeProbeNumber'> {
  addRun(run: ScenarioRun): void;
  /** The run has failed, and nobody has accepted that. */
  isNewFailure(run: ScenarioRun): boolean;
}

/** Hands the scenarios to the jobs, and collects their results. */
export class Driller {
  /** With `--leave-up`: the cluster on which the drill has stopped. */
  failedCluster: DrillStores | null = null;
  readonly #parts: DrillParts;
  readonly #waiting: DrillTask[];
  /** Ends the other jobs after a bad probe or an error. */
  readonly #stop = new AbortController();
  /** Ends the start of a cluster for which no scenario is left. */
  readonly #allTaken = new AbortController();
  #probes = 0;

  constructor(parts: DrillParts, tasks: readonly DrillTask[]) {
    this.#parts = parts;
    // One job shows the likely failures first. Several jobs can each end with a scenario that needs a repair, and save that.
    const rank = ({ scenario }: DrillTask): number =>
      Number(parts.options.jobs > 1 && drillScenarios[scenario].losesLeader === true);
    this.#waiting = tasks.toSorted((a, b) => rank(a) - rank(b));
  }

  async drill(): Promise<void> {
    const { series } = this.#parts;
    const signal = AbortSignal.any([series.signal, this.#stop.signal]);
    const stopOthers = (error: unknown): void => {
      if (this.#stop.signal.aborted) return;
      this.#stop.abort();
      throw error;
    };
    const runJob = (job: number): Promise<unknown> =>
      series.clusters[job]!.open((stores) => this.#work(job, stores, signal), signal)
        // The removal of a cluster takes time, which passes beside the work of the other jobs. The page needs no cluster.
        .then(() => (series.clusters[job] === this.failedCluster ? null : series.clusters[job]!.end()))
        .catch(stopOthers);
    const addJobs = async (): Promise<void> => {
      const isNeedless = AbortSignal.any([signal, this.#allTaken.signal]);
      if ((await series.startNext(isNeedless).catch(stopOthers)) === true)
        await awaitAll([runJob(series.clusters.length - 1), addJobs()]);
    };
    await awaitAll([...series.clusters.map((_, job) => runJob(job)), addJobs()]);
  }

  async #work(job: number, stores: JobStores, signal: AbortSignal): Promise<void> {
    const mayStayUp = this.#parts.options['leave-up'];
    const parts = { ...this.#parts, takeProbeNumber: (): number => (this.#probes += 1) };
    const runner = new DrillJob(parts, job, stores, signal);
    for (let task = this.#waiting.shift(); task !== undefined; task = this.#waiting.shift()) {
      if (this.#waiting.length === 0) this.#allTaken.abort();
      const [{ storeIndex: _, ...names }, beganMs] = [task, performance.now()];
      const { outcome, output, course } = await runner.run(task);
      signal.throwIfAborted();
      const isUnconnected = outcome instanceof ScenarioStop && outcome.kind === 'unconnected';
      const isBadProbe = outcome instanceof ScenarioStop && outcome.kind === 'bad-probe';
      const hasFailedCommand = outcome instanceof ScenarioStop && outcome.details.errors !== undefined;
      if (isUnconnected || isBadProbe || hasFailedCommand) this.#parts.program.guard.explainClosedPorts();
      // A probe with a typo makes no connection either, so by default the drill ends as not decided.
      if (isUnconnected && isNamed(this.#parts.options, 'wrong-database')) throw refuseUnconnected(outcome);
      const judgement = outcome instanceof ScenarioStop ? outcome.toJudgement() : outcome;
      const run = { ...names, ...judgement, tookMs: Math.round(performance.now() - beganMs), output, course };
      this.#parts.addRun(run);
      if (mayStayUp && (isBadProbe || isUnconnected || this.#parts.isNewFailure(run))) {
        this.failedCluster ??= this.#parts.series.clusters[job]!;
        // The gate would hold the queries with which the user inspects the cluster.
        await stores.liftGate();
        this.#stop.abort();
      }
      if (isBadProbe) return this.#refuseProbe();
      if (isUnconnected) return this.#stopUnconnected();
      if (this.failedCluster !== null) break;
    }
    for (const doubt of stores.listDoubts()) this.#parts.result.doubts.add(doubt);
  }

  #stopUnconnected(): void {
    this.#parts.result.doubts.add(
      'The drill has stopped, because further probes could write to another database.',
    );
    this.#stop.abort();
  }

  #refuseProbe(): void {
    const { result, series } = this.#parts;
    // Only servers that have run side by side can have disturbed each other.
    if (series.clusters.length > 1) result.warnings.push(jobsAdvice);
    const takenBack = new ScenarioStop(
      'not-decided',
      'the probe passed here, but proves nothing',
    ).toJudgement();
    const hasPassed = result.runs.some(({ verdict }) => verdict === 'recovered');
    result.runs = result.runs.map((run) =>
      run.verdict === 'recovered' ? { ...run, ...takenBack, recoveredMs: undefined } : run,
    );
    result.doubts.add(
      `The drill has stopped, because the probe proves nothing.${hasPassed ? ' The recoveries before that do not count.' : ''}`,
    );
    this.#stop.abort();
  }
}

function refuseUnconnected({ message, details: { errors = [], fix } }: ScenarioStop): ReplabError {
  const detail = [capitalize(message), ...errors.map((line) => `"${line}"`)].join('. ');
  return new ReplabError('wrong-database', { detail: `${detail}.`, advice: `${capitalize(fix!)}.` });
}
