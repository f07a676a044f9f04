import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import {
  hasErrorCode,
  ReplabError,
  summarizeError,
  usageError,
} from '../../../cluster/control/errors/errors.ts';
import { shortDuration } from '../../../lib/duration.ts';
import { runCaptured } from '../captured-run.ts';
import type { ProgramHost } from '../host.ts';
import type { Series } from '../series.ts';
import { UserServer } from '../user-server.ts';
import { DrilledCluster } from './drilled-cluster.ts';
import type { DrillOptions } from './options.ts';
import { Prober } from './prober.ts';
import type { DrillResult } from './result.ts';
import { ScenarioTrial, type TrialRecord } from './scenario-trial.ts';
import { drillScenarios, unmetNeeds, type ScenarioName } from './scenarios.ts';
import { watchStandstill } from './standstill.ts';
import { drillVerdicts, PossibleDamage, ScenarioStop, type ScenarioJudgement } from './verdicts.ts';

/** All jobs share this. */
export interface JobParts {
  readonly host: ProgramHost;
  readonly options: DrillOptions;
  readonly series: Series;
  readonly result: DrillResult;
  readonly canDropPackets: boolean;
  /** What the scenarios need, as far as it is known. One read at a follower counts for all scenarios. */
  readonly has: Partial<Record<keyof typeof unmetNeeds, boolean>>;
  takeProbeNumber(): number;
}

interface Attempt<T = ScenarioJudgement> extends TrialRecord {
  readonly outcome: T | ScenarioStop;
}

/** A longer gap can fire the timeouts of a client, or let its idle connections expire. */
const standstillMs = 2000;
const verifyMs = 60_000;

/**
 * Runs scenarios on one cluster, each with a new server. The data stay from one to the next, because a server may note in
 * its own files that it has set up the database. Only data that a fault may have damaged are reset.
 */
export class DrillJob {
  readonly #parts: JobParts;
  readonly #index: number;
  readonly #connection: ClusterConnection;
  readonly #signal: AbortSignal;
  /** A server has used the nodes. */
  #isWarm = false;
  #mayBeDamaged = false;

  constructor(parts: JobParts, index: number, connection: ClusterConnection, signal: AbortSignal) {
    this.#parts = parts;
    this.#index = index;
    this.#connection = connection;
    this.#signal = signal;
  }

  async run(name: ScenarioName): Promise<Attempt> {
    const { options, result } = this.#parts;
    const mayReset = this.#mayBeDamaged && !options['leave-up'];
    let attempt = await this.#repeatAfterStandstill(name, name).catch((error: unknown) => {
      if (mayReset && hasErrorCode(error, 'serve-failed')) return null;
      throw error;
    });
    if (attempt === null || (mayReset && hasStoppedEarly(attempt))) {
      result.warnings.push(
        `replab reset the data, because the scenario ${name} could not begin with what earlier ones had left.`,
      );
      await this.#reset(name);
      attempt = await this.#repeatAfterStandstill(name, name);
    }
    const { outcome, course } = attempt;
    if (outcome instanceof PossibleDamage) return await this.#confirmDamage(name, attempt, outcome);
    // The checks of the probe interrupt requests after `--verify` has run, which can break the user's rule too.
    this.#mayBeDamaged ||=
      (course !== null && options.verify !== null) ||
      (!(outcome instanceof ScenarioStop) && drillVerdicts[outcome.verdict].weight === 'failure');
    return attempt;
  }

  /**
   * The probe fails even with a new server. Either the fault has damaged the data, or the probes have used something up,
   * such as a quota or a session. The fault is to blame only if it does so again, and the same probes then pass without it.
   */
  async #confirmDamage(name: ScenarioName, first: Attempt, stop: ScenarioStop): Promise<Attempt> {
    const keepDoubt = (note: string): Attempt => {
      const { kind, message, details } = stop;
      return { ...first, outcome: new ScenarioStop(kind, message, { ...details, notes: [note] }) };
    };
    if (this.#parts.options['leave-up'])
      return keepDoubt(
        'the fault may have damaged the data; without --leave-up, replab resets them to check that',
      );
    try {
      await this.#reset(name);
      const again = await this.#repeatAfterStandstill(name, `${name}, again after a reset`);
      if (hasStoppedEarly(again)) return keepDoubt(uncheckedDamage);
      if (!(again.outcome instanceof PossibleDamage))
        return keepDoubt('that did not happen when the scenario ran again after a reset');
      await this.#reset(name);
      const control = await this.#attempt(name, `${name}, without the fault`, (trial) =>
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

  async #reset(name: ScenarioName): Promise<void> {
    this.#parts.host.progress(`${name}: resetting the data`);
    await this.#connection.request('gate', { rule: null });
    await this.#connection.request('reset', {});
    this.#mayBeDamaged = false;
  }

  async #repeatAfterStandstill(name: ScenarioName, label: string): Promise<Attempt> {
    for (let isFirst = true; ; isFirst = false) {
      const endWatch = watchStandstill();
      let gapMs = 0;
      const done = await this.#attempt(name, label, (trial) => this.#injectFault(name, trial)).finally(
        () => (gapMs = endWatch()),
      );
      if (gapMs < standstillMs) return done;
      const reason = `the machine stood still for ${shortDuration(gapMs)}`;
      if (!isFirst) return { ...done, outcome: new ScenarioStop('not-decided', reason) };
      this.#parts.result.warnings.push(`replab repeated ${name}, because ${reason}.`);
    }
  }

  async #injectFault(name: ScenarioName, trial: ScenarioTrial): Promise<ScenarioJudgement> {
    const { has } = this.#parts;
    const hasPassedBefore = has.address !== undefined;
    const { address, followers } = await trial.warmUp(hasPassedBefore);
    [has.address, has.followers] = [address, followers || has.followers === true];
    this.#requireNeed(name);
    return await trial.run().catch(blameDatabase);
  }

  /** Prepares the cluster, and runs `work` with a new server. */
  async #attempt<T>(
    name: ScenarioName,
    label: string,
    work: (trial: ScenarioTrial) => Promise<T>,
  ): Promise<Attempt<T>> {
    const { host, options, series, canDropPackets, takeProbeNumber } = this.#parts;
    const [scenario, connection, signal] = [drillScenarios[name], this.#connection, this.#signal];
    const { buildEnv, findDrops } = series.clusters[this.#index]!;
    const progress = (line: string): void => host.progress(`${label}: ${line}`);
    let server: UserServer | undefined;
    let prober: Prober | undefined;
    let trial: ScenarioTrial | undefined;
    const run = async (): Promise<T> => {
      this.#requireNeed(name);
      progress('preparing the cluster');
      const plan = { addresses: scenario.addresses, canDropPackets, isWarm: this.#isWarm, findDrops };
      const cluster = await DrilledCluster.prepare(connection, plan);
      this.#isWarm = true;
      // A list of URLs begins with the present leader, so each scenario needs new variables.
      const setting = {
        ...series.buildSetting(this.#index, connection.dir, await buildEnv(connection)),
        signal,
      };
      server = new UserServer(options, setting);
      progress(server.describeWait());
      await server.require(host);
      prober = new Prober(host.argv, setting, cluster, takeProbeNumber);
      const { within: withinMs, outage: outageMs, verify: line, timeout } = options;
      const verify =
        line === null ? null : () => runCaptured(['/bin/sh', '-c', line], setting, timeout ?? verifyMs);
      trial = new ScenarioTrial({ scenario, withinMs, outageMs, cluster, server, prober, verify, progress });
      return await work(trial);
    };
    try {
      const outcome = await run().catch((error: unknown) => {
        signal.throwIfAborted();
        if (!(error instanceof ScenarioStop)) throw error;
        // `--ready true` also passes for a worker that cannot start.
        if (prober?.hasPassedSince(0) === false && server!.exit !== null)
          server!.refuse(host, `ended with exit ${server!.exit} before a probe had passed`);
        return error;
      });
      return {
        outcome,
        output: '',
        course: null,
        ...trial?.record,
      };
    } finally {
      await prober?.end();
      await server?.close();
    }
  }

  #requireNeed(name: ScenarioName): void {
    const { needs } = drillScenarios[name];
    if (needs !== undefined && this.#parts.has[needs] === false)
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
