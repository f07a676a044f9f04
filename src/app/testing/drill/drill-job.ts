import {
  hasErrorCode,
  ReplabError,
  summarizeError,
  usageError,
} from '../../../cluster/control/errors/errors.ts';
import { shortDuration } from '../../../lib/duration.ts';
import type { Context } from '../../cli/command.ts';
import { isNamed, type DrillCheck } from '../../commands/clusters/check-option.ts';
import { runCaptured, type CapturedRun } from '../program/captured-run.ts';
import type { Series } from '../series/series.ts';
import { closedPortsVariable } from '../../commands/shared/program/restricted-spawn.ts';
import { UserServer } from '../program/user-server.ts';
import type { DrilledDatabase } from './drilled-database.ts';
import type { DrillStores, JobStores, DrilledProgram } from './job-stores.ts';
import type { DrillOptions } from './options.ts';
import { isCheckedAt, nameTask, type DrillTask } from './plan.ts';
import { Prober } from './prober.ts';
import type { IdleRate } from './request-rate.ts';
import type { DrillResult } from './result.ts';
import { ScenarioTrial, type TrialRecord } from './scenario-trial.ts';
import { drillScenarios, unmetNeeds } from './scenarios.ts';
import { watchStandstill } from './standstill.ts';
import {
  drillVerdicts,
  OutsideCause,
  PossibleDamage,
  ScenarioStop,
  type ScenarioJudgement,
} from './verdicts.ts';

/** All jobs share this. */
export interface JobParts {
  readonly context: Context;
  readonly program: DrilledProgram;
  readonly options: DrillOptions;
  readonly series: Series<DrillStores>;
  readonly result: DrillResult;
  readonly canDropPackets: boolean;
  /** For each store, what the scenarios need, as far as it is known. One read at a follower counts for all scenarios. */
  readonly has: readonly Partial<Record<keyof typeof unmetNeeds, boolean>>[];
  takeProbeNumber(): number;
}

interface Attempt<T = ScenarioJudgement> extends TrialRecord {
  readonly outcome: T | ScenarioStop;
}

/** The parts of an attempt that exist so far. */
interface Started {
  database?: DrilledDatabase;
  server?: UserServer;
  prober?: Prober;
  trial?: ScenarioTrial;
}

/** A longer gap can fire the timeouts of a client, or let its idle connections expire. */
const standstillMs = 2000;
const verifyMs = 60_000;

/**
 * Runs scenarios on the stores of one job, each with a new server. The data stay from one to the next, because a server may note in
 * its own files that it has set up the database. Only data that a fault may have damaged are reset.
 */
export class DrillJob {
  readonly #parts: JobParts;
  readonly #index: number;
  readonly #stores: JobStores;
  readonly #signal: AbortSignal;
  /** By the index of the store. */
  readonly #idleRates: IdleRate[] = [];
  #mayBeDamaged = false;

  constructor(parts: JobParts, index: number, stores: JobStores, signal: AbortSignal) {
    this.#parts = parts;
    this.#index = index;
    this.#stores = stores;
    this.#signal = signal;
  }

  async run(task: DrillTask): Promise<Attempt> {
    const { options, result } = this.#parts;
    const mayReset = this.#mayBeDamaged && !options['leave-up'] && this.#stores.reset !== null;
    let attempt = await this.#repeatAfterStandstill(task, nameTask(task)).catch((error: unknown) => {
      if (mayReset && hasErrorCode(error, 'serve-failed')) return null;
      throw error;
    });
    if (attempt === null || (mayReset && hasStoppedEarly(attempt))) {
      result.warnings.push(
        `replab reset the data, because the scenario ${nameTask(task)} could not begin with what earlier ones had left.`,
      );
      await this.#reset(task);
      attempt = await this.#repeatAfterStandstill(task, nameTask(task));
    }
    const { outcome, course } = attempt;
    if (outcome instanceof PossibleDamage) return await this.#confirmDamage(task, attempt, outcome);
    // The checks of the probe interrupt requests after `--verify` has run, which can break the user's rule too.
    this.#mayBeDamaged ||=
      (course !== null && (options.verify !== null || task.scenario === 'lost-writes')) ||
      (!(outcome instanceof ScenarioStop) && drillVerdicts[outcome.verdict].weight === 'failure');
    return attempt;
  }

  /**
   * The probe fails even with a new server. Either the fault has damaged the data, or the probes have used something up,
   * such as a quota or a session. The fault is to blame only if it does so again, and the same probes then pass without it.
   */
  async #confirmDamage(task: DrillTask, first: Attempt, stop: ScenarioStop): Promise<Attempt> {
    const keepDoubt = (note: string): Attempt => {
      const { kind, message, details } = stop;
      return { ...first, outcome: new ScenarioStop(kind, message, { ...details, notes: [note] }) };
    };
    if (this.#stores.reset === null)
      return keepDoubt(
        'the fault may have damaged the data; replab cannot reset your database to check that',
      );
    if (this.#parts.options['leave-up'])
      return keepDoubt(
        'the fault may have damaged the data; without --leave-up, replab resets them to check that',
      );
    try {
      await this.#reset(task);
      const again = await this.#repeatAfterStandstill(task, `${nameTask(task)}, again after a reset`);
      if (hasStoppedEarly(again)) return keepDoubt(uncheckedDamage);
      if (!(again.outcome instanceof PossibleDamage))
        return keepDoubt('that did not happen when the scenario ran again after a reset');
      await this.#reset(task);
      const control = await this.#attempt(task, `${nameTask(task)}, without the fault`, (trial) =>
        trial.replay(again.course!.probes),
      );
      return control.outcome === true
        ? { ...again, outcome: again.outcome.judgement }
        : keepDoubt('after a reset, the same probes also failed without a fault');
    } catch (error) {
      if (hasErrorCode(error, 'serve-failed')) return keepDoubt(uncheckedDamage);
      throw error;
    }
  }

  async #reset(task: DrillTask): Promise<void> {
    this.#parts.context.progress(`${nameTask(task)}: resetting the data`);
    await this.#stores.reset!();
    this.#mayBeDamaged = false;
  }

  async #repeatAfterStandstill(task: DrillTask, label: string): Promise<Attempt> {
    for (let isFirst = true; ; isFirst = false) {
      const endWatch = watchStandstill();
      let gapMs = 0;
      const done = await this.#attempt(task, label, (trial) => this.#injectFault(task, trial)).finally(
        () => (gapMs = endWatch()),
      );
      if (gapMs < standstillMs) return done;
      const reason = `the machine stood still for ${shortDuration(gapMs)}`;
      if (!isFirst) return { ...done, outcome: new ScenarioStop('not-decided', reason) };
      this.#parts.result.warnings.push(`replab repeated ${nameTask(task)}, because ${reason}.`);
    }
  }

  async #injectFault(task: DrillTask, trial: ScenarioTrial): Promise<ScenarioJudgement> {
    const has = this.#parts.has[task.storeIndex]!;
    const hasPassedBefore = this.#parts.has.some(({ address }) => address !== undefined);
    const { address, followers, writes } = await trial.warmUp(hasPassedBefore);
    [has.address, has.writes, has.followers] = [address, writes, followers || has.followers === true];
    this.#requireNeed(task);
    return await trial.run().catch(blameDatabase);
  }

  /** Prepares the stores, and runs `work` with a new server. */
  async #attempt<T>(
    task: DrillTask,
    label: string,
    work: (trial: ScenarioTrial) => Promise<T>,
  ): Promise<Attempt<T>> {
    const started: Started = {};
    try {
      const outcome = await this.#startTrial(task, label, started)
        .then(work)
        .catch((error: unknown) => this.#explainStop(error, started));
      return { outcome, output: '', course: null, ...started.trial?.record };
    } finally {
      await started.prober?.end();
      await started.server?.close();
    }
  }

  /** Adds each part to `started` as soon as it exists. */
  async #startTrial(task: DrillTask, label: string, started: Started): Promise<ScenarioTrial> {
    const { context, program, options, series, canDropPackets, takeProbeNumber } = this.#parts;
    const progress = (line: string): void => context.progress(`${label}: ${line}`);
    this.#requireNeed(task);
    progress('preparing the database');
    const stores = await this.#stores.prepare(task, canDropPackets);
    started.database = stores.database;

    const setting = {
      ...series.buildSetting(this.#index, this.#stores.dir, await this.#stores.buildEnv()),
      hide: program.upstream?.hidePassword,
      signal: this.#signal,
    };
    started.server = new UserServer(options, setting);
    progress(started.server.describeWait());
    const watched = [stores.database, stores.otherStore].filter((store) => store !== undefined);
    await started.server.require(
      context,
      program.guard,
      task.storeIndex === 0 ? watched : watched.toReversed(),
    );
    started.prober = new Prober(program.argv, setting, stores.database, takeProbeNumber);

    const scenario = drillScenarios[task.scenario];
    const { verify, count, timeout, only } = options;
    // With --upstream, these commands inspect the user's own database, in whatever way.
    const unrestricted = { ...setting, variables: { ...setting.variables, [closedPortsVariable]: null } };
    const inspecting = program.upstream === undefined ? setting : unrestricted;
    const toRunner = (line: string | null): (() => Promise<CapturedRun>) | null =>
      line === null ? null : () => runCaptured(['/bin/sh', '-c', line], inspecting, timeout ?? verifyMs);
    const isChecked = (check: DrillCheck): boolean => isCheckedAt(options, check, task.storeIndex);
    const hasCheck = scenario.check !== undefined && isChecked(scenario.check);
    started.trial = new ScenarioTrial({
      ...stores,
      isSecondStore: task.storeIndex > 0,
      needsMainStore: isNamed(options, 'wrong-database'),
      scenario,
      withinMs: options.within,
      outageMs: options.outage,
      server: started.server,
      prober: started.prober,
      verify: toRunner(verify),
      count: toRunner(count),
      mayStayUp: options['leave-up'],
      isChecked,
      isNamed: (check) => isNamed(options, check),
      idleRate: (this.#idleRates[task.storeIndex] ??= {}),
      isAskedFor: hasCheck || only.some((selection) => selection.scenario === task.scenario),
      progress,
    });
    return started.trial;
  }

  /** Returns the stop that explains the end of a scenario best, and throws an error that has to end the drill. */
  async #explainStop(error: unknown, { database, server, prober }: Started): Promise<ScenarioStop> {
    this.#signal.throwIfAborted();
    if (error instanceof OutsideCause) return error;
    if (error instanceof ScenarioStop || hasErrorCode(error, 'serve-failed')) {
      const death = await database?.findDeath?.();
      const cause = death ?? (server?.isStarted === true ? await database?.findBypass?.(server.pid) : null);
      if (cause) return cause;
    }

    if (!(error instanceof ScenarioStop)) throw error;
    const { context, program } = this.#parts;
    // `--ready true` also passes for a worker that cannot start.
    if (prober?.hasPassedSince(0) === false && server!.exit !== null)
      await server!.refuse(
        context,
        program.guard,
        `ended with exit ${server!.exit} before a probe had passed`,
      );
    return error;
  }

  #requireNeed(task: DrillTask): void {
    const { needs, upstreamTitle } = drillScenarios[task.scenario];
    if (this.#parts.program.upstream !== undefined && upstreamTitle === undefined)
      throw new ScenarioStop('does-not-apply', 'it needs a cluster, and --upstream breaks only connections');
    if (needs !== undefined && this.#parts.has[task.storeIndex]![needs] === false)
      throw new ScenarioStop('does-not-apply', unmetNeeds[needs]);
  }
}

const uncheckedDamage =
  'the fault may have damaged the data, but replab cannot check that, because the probe fails after a reset too; a reset keeps only the data of --init and --setup';

/** The server or `--verify` has failed before the fault. */
function hasStoppedEarly({ outcome, course }: Attempt): boolean {
  return outcome instanceof ScenarioStop && outcome.kind !== 'does-not-apply' && course === null;
}

/** A fault that fails ends only its own scenario. */
function blameDatabase(error: unknown): never {
  if (hasErrorCode(error, 'unsupported'))
    throw usageError(
      'drill',
      `${summarizeError(error)} Leave out the option that prevents it, such as --log logical.`,
    );
  if (
    !(error instanceof ReplabError) ||
    hasErrorCode(error, 'supervisor-gone', 'stopping', 'internal', 'no-such-program')
  )
    throw error;
  throw new ScenarioStop('not-decided', summarizeError(error));
}
