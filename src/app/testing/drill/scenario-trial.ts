import { awaitAll } from '../../../lib/await-all.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { describeEnd, type CapturedRun } from '../program/captured-run.ts';
import type { DrillCheck } from '../../commands/clusters/check-option.ts';
import { findLastError, listLastLines } from '../program/output.ts';
import type { DatabaseUse } from './drilled-database.ts';
import { applyFindings, type FindingFacts } from './findings.ts';
import { describeServerOutcome, type ScenarioFacts } from './outcome-text.ts';
import { ProbeChecks, shortHoldMs } from './probe-checks.ts';
import { describeWait, firstProbeMs } from './prober.ts';
import { hasFailed, judgeRecovery, type ProbeRun } from './recovery.ts';
import { RequestRate, type IdleRate, type RequestSurge } from './request-rate.ts';
import type { ScenarioRun } from './result.ts';
import { ScenarioFault, type FaultParts } from './scenario-fault.ts';
import { StoreUsage } from './store-usage.ts';
import {
  isReadOnlyError,
  PossibleDamage,
  ScenarioStop,
  type ScenarioJudgement,
  type ServerOutcome,
} from './verdicts.ts';

/** A probe may fail before the system has reported the end of its server. */
const lateExitMs = 500;
/** A server may log much after its last error. */
const searchedBytes = 512 * 1024;
/** A probe that has passed after a longer time has waited for the end of `--outage`, and not for a timeout. */
const queuedProbeMs = 15_000;
/** Long enough to see a retry loop with the usual pauses. */
const retryWatchMs = 2000;

export type TrialRecord = Pick<ScenarioRun, 'output' | 'course'>;

/** The state of the server and the probes just before the fault. */
interface Baseline {
  readonly output: string;
  readonly bytes: number;
  readonly probes: number;
}

interface TrialParts extends FaultParts {
  /** Runs the command of `--verify`. */
  readonly verify: (() => Promise<CapturedRun>) | null;
  /** With `--leave-up`, the cluster has to stay as the failure has left it. */
  readonly mayStayUp: boolean;
  readonly idleRate: IdleRate;
  readonly isChecked: (check: DrillCheck) => boolean;
  readonly isNamed: (check: DrillCheck) => boolean;
}

/** Takes one server through one scenario. Its methods throw ScenarioStop. */
export class ScenarioTrial {
  readonly #checks: ProbeChecks;
  readonly #parts: TrialParts;
  readonly #fault: ScenarioFault;
  /** Null without the check `busy-loop`. */
  readonly #rate: RequestRate | null;
  /** Only for the second store. */
  readonly #usage: StoreUsage | null;
  /** The checks after the verdict break the server on purpose, so the record ends before them. */
  #record: TrialRecord | null = null;
  #use: DatabaseUse | undefined;

  constructor(parts: TrialParts) {
    this.#parts = parts;
    this.#checks = new ProbeChecks(parts);
    this.#usage = parts.isSecondStore ? new StoreUsage({ ...parts, cluster: parts.cluster! }) : null;
    this.#rate = parts.isChecked('busy-loop') ? new RequestRate(parts, parts.idleRate) : null;
    this.#fault = new ScenarioFault(parts, this.#checks);
  }

  get record(): TrialRecord {
    const { prober, server } = this.#parts;
    const { ownWrites, steps } = this.#fault;
    return (
      this.#record ?? {
        output: server.output.read(0, 'both-ends'),
        course: steps.length === 0 ? null : { probes: prober.probes, ownWrites, steps, endMs: prober.nowMs },
      }
    );
  }

  async warmUp(hasPassedBefore: boolean): Promise<DatabaseUse & { readonly writes: boolean }> {
    this.#parts.progress('trying the probe');
    await this.#checks.warmUp(hasPassedBefore, this.#usage).catch(async (error: unknown) => {
      if (!(error instanceof ScenarioStop)) throw error;
      await this.#parts.prober.until(() => this.#parts.server.exit !== null, lateExitMs);
      await this.#checks.requireServer();
      throw error;
    });
    await this.#requireNoBypass();
    this.#use = await this.#parts.database.readUse();
    return { ...this.#use, writes: this.#usage?.writes ?? true };
  }

  async run(): Promise<ScenarioJudgement> {
    const judgement = await this.#judge();
    const death = judgement.verdict === 'recovered' ? null : await this.#parts.database.findDeath?.();
    if (death) throw death;
    return judgement;
  }

  async #judge(): Promise<ScenarioJudgement> {
    const before = await this.#prepareFault();
    const { outcome, epoch, facts } = await this.#undergoFault(before);
    // A driver may find the real address only when the one that it was given fails.
    await this.#requireNoBypass();
    if (!isEarly(outcome) && outcome.verdict !== 'recovered' && outcome.verdict !== 'leaks')
      await this.#requireSoundDatabase(epoch);
    this.#record = structuredClone(this.record);
    if (outcome.verdict === 'recovered') return await this.#judgeRecovery(outcome, facts, before);

    if (
      ['never-recovered', 'worker-hangs'].includes(outcome.verdict) &&
      !isReadOnlyError(facts.error ?? '')
    ) {
      this.#parts.progress('checking the probe');
      const stop = await this.#checks.tryNewServer();
      if (stop === null) return describeServerOutcome(outcome, facts);
      if (await this.#passesAtOldLeader())
        return describeServerOutcome(
          { verdict: 'needs-old-leader', node: this.#parts.database.leader },
          facts,
        );
      throw new PossibleDamage(stop, describeServerOutcome({ verdict: 'lasting-damage' }, facts));
    }
    return describeServerOutcome(outcome, facts);
  }

  /**
   * A new server fails on damaged data, but also if it never gets past a dead host in its list. The old leader copies the data
   * of the new one before it leads again. So if a probe then passes, the data are not to blame.
   */
  async #passesAtOldLeader(): Promise<boolean> {
    const { cluster, prober, mayStayUp, progress } = this.#parts;
    // A server that knows only the cluster address depends on no node. Its probe might pass just because a lock has expired.
    if (cluster === null || mayStayUp || !this.#use!.nodes) return false;
    progress('checking the probe at the old leader');
    if (!(await cluster.restoreLeader())) return false;
    const fromMs = prober.nowMs;
    await this.#checks.tryNewServer();
    return prober.hasPassedSince(fromMs);
  }

  async #prepareFault(): Promise<Baseline> {
    const { scenario, database, server, prober } = this.#parts;
    await this.#usage?.require();
    // A failover must not lose the tables that the server has made at its start.
    await awaitAll([database.settle(), this.#rate?.measureBaseline() ?? Promise.resolve()]);
    await this.#verify('before the fault');
    await this.#fault.requireOwnWrite();
    if (scenario.countsTraffic === true) await database.settle();
    await this.#checks.requireServer();
    return { output: server.output.read(), bytes: server.output.size, probes: prober.probes.length };
  }

  /** Injects the fault, and probes until there is an outcome. `epoch` is the leader's when the database was back. */
  async #undergoFault(
    before: Baseline,
  ): Promise<{ outcome: ServerOutcome; epoch: string | undefined; facts: ScenarioFacts }> {
    const { database, server, prober } = this.#parts;
    const fault = this.#fault;
    if (server.restarter !== null) server.restarter.isOn = true;
    const backMs = await fault.inject(this.#use!);
    const backBytes = server.output.size;
    const { miscount } = fault;
    const [position, atReturn, outcome] = await Promise.all([
      database.readPosition(),
      database.countConnections(),
      // A hang would hide the wrong count, and so would an accepted result for that hang.
      miscount === null ? this.#awaitOutcome(backMs) : ({ verdict: 'wrong-count', miscount } as const),
    ]);
    if (server.restarter !== null) server.restarter.isOn = false;
    if (outcome.verdict === 'crashed')
      fault.steps.push({ atMs: prober.nowMs, text: 'replab finds the server down' });

    const output = server.output.read(isEarly(outcome) ? before.bytes : backBytes, 'end', searchedBytes);
    const isHang = ['hangs', 'leaks', 'worker-hangs'].includes(outcome.verdict);
    const error =
      findLastError(output, before.output) ??
      (isHang ? null : findLastError(prober.output.failed, prober.output.passed));

    const connections = await database.countConnections();
    const use = await database.readUse();
    const { waiting } = await database.viewGate();
    const isUnexplained = waiting.length === 0 && !isReadOnlyError(error ?? '');
    const facts = {
      ...this.#parts,
      failed: this.#countFailed(),
      restarts: server.restarter?.count ?? null,
      connections,
      hasStoppedConnecting:
        !this.#use!.nodes && use.connections === 0 && connections.opened === atReturn.opened,
      waiting,
      retriesAt: isUnexplained ? await this.#findRetryLoop(outcome) : null,
      heartbeats: fault.countHeartbeats(waiting),
      dropsPackets: database.dropsPackets,
      words: database.words,
      isVerified: this.#parts.verify !== null,
      isCounted: this.#parts.count !== null,
      lostWrites: fault.lostWrites,
      lostReplies: fault.lostReplies,
      hungLoss: fault.hungLoss,
      caveats: [...fault.caveats, ...(this.#usage?.caveats ?? [])],
      error,
      output,
    };
    return { outcome, epoch: position?.epoch, facts };
  }

  /** The old leader, if the server keeps sending to it. A loop that swallows each read-only error shows in nothing else. */
  async #findRetryLoop({ verdict }: ServerOutcome): Promise<NodeId | null> {
    const { cluster, prober } = this.#parts;
    // The address of the followers rightly leads to the old leader.
    const mayReadThere = this.#use!.followers && !this.#use!.nodes;
    if (cluster === null || mayReadThere || !['hangs', 'never-recovered'].includes(verdict)) return null;
    return (await cluster.isOldLeaderBusiest(() => prober.wait(retryWatchMs))) ? cluster.leader : null;
  }

  /** The probes pass again. That counts only if the user's own checks pass too, and if the probe is sound. */
  async #judgeRecovery(
    outcome: ServerOutcome,
    facts: ScenarioFacts,
    before: Baseline,
  ): Promise<ScenarioJudgement> {
    const { prober, outageMs, isChecked, isNamed, progress } = this.#parts;
    const sinceFault = prober.probes.slice(before.probes);
    await this.#rate?.watchUntilQuiet();
    // A server that has crashed is quiet too.
    const crash = await this.#findCrash();
    if (crash !== null) return describeServerOutcome(crash, facts);
    const miscount = await this.#fault.findMiscount();
    if (miscount !== null) return describeServerOutcome({ verdict: 'wrong-count', miscount }, facts);
    const rejection = await this.#verify('after the recovery');
    if (rejection !== null) return describeServerOutcome(rejection, facts);

    progress('checking the probe');
    await this.#checks.confirmRecovery(sinceFault, outageMs === null ? Infinity : queuedProbeMs);
    const startNewServer = (): Promise<unknown> => this.#checks.tryNewServer();
    const surge = (await this.#rate?.judgeSurge(startNewServer, isNamed('busy-loop'))) ?? null;
    const recovery = describeServerOutcome(outcome, facts);
    const judgement = applyFindings(recovery, this.#listFindingFacts(sinceFault, surge), isChecked);
    if (judgement.verdict === 'recovered' && this.#fault.miss !== null) throw this.#fault.miss;
    if (judgement.verdict === 'recovered' && facts.lostReplies !== undefined) requireDataCheck(facts);
    return judgement;
  }

  #listFindingFacts(sinceFault: readonly ProbeRun[], surge: RequestSurge | null): FindingFacts {
    const { scenario, cluster } = this.#parts;
    const { lostWrites, beganMs } = this.#fault;
    const failed = sinceFault.filter(hasFailed);
    const whileHeld = failed.filter(({ toMs }) => toMs! < beganMs).length;
    return {
      lostWrites,
      failedReads: scenario.check === 'failed-reads' ? { whileHeld, total: failed.length } : null,
      surge,
      isAsynchronous: cluster?.isAsynchronous ?? true,
      fallsBack: cluster?.isAsynchronous === false && cluster.syncTimeoutMs > 0,
    };
  }

  /** Starts the probes of another trial at their original times, without a fault. Returns whether all have passed. */
  async replay(probes: readonly ProbeRun[]): Promise<boolean> {
    const { prober, progress } = this.#parts;
    for (const group of Map.groupBy(probes, ({ burst, number }) => burst ?? number).values()) {
      progress(`probe ${prober.probes.length + 1} of ${probes.length}`);
      await prober.wait(group[0]!.fromMs - prober.nowMs);
      if (prober.probes.some(hasFailed)) return false;
      await (group.length === 1
        ? prober.single(0)
        : prober.hold(group.length, () => prober.wait(shortHoldMs)));
    }
    await prober.until(() => prober.probes.every(({ exit }) => exit !== null), firstProbeMs);
    // A restart alone can make a probe fail too.
    await this.#checks.tryNewServer();
    return prober.probes.length > probes.length && prober.probes.every(({ exit }) => exit === 0);
  }

  /** The queries that the proxy held before a freeze are no cost of the failover. */
  #countFailed(): number {
    return this.#parts.prober.probes.filter((one) => hasFailed(one) && one.toMs! >= this.#fault.beganMs)
      .length;
  }

  /** Returns null if `--verify` passes or is absent. */
  async #verify(moment: 'before the fault' | 'after the recovery'): Promise<ServerOutcome | null> {
    const { verify, progress } = this.#parts;
    if (verify === null) return null;
    progress(`running --verify ${moment}`);
    const run = await verify();
    if (run.exit === 0) return null;
    const errors = listLastLines(run.output);
    if (run.exit !== null && moment === 'after the recovery')
      return { verdict: 'rejected', exit: run.exit, errors };
    throw new ScenarioStop('not-decided', `${moment}, --verify ${describeEnd(run)}`, {
      errors,
      fix:
        run.exit === null
          ? 'give it more time with --timeout'
          : 'remove wrong data that an earlier run has left, or correct the command, which has to exit with 0 while your rule holds',
    });
  }

  async #awaitOutcome(backMs: number): Promise<ServerOutcome> {
    const { database, prober, server, withinMs } = this.#parts;
    let [isUsed, unusedMs] = [this.#usage === null, 0];
    let [restarts, exitedMs] = [0, 0];
    for (let leakEndMs: number | null = null; ;) {
      const { probes, nowMs, patienceMs } = prober;
      this.#parts.progress(
        leakEndMs === null
          ? describeWait('waiting for the server to recover', nowMs - backMs, withinMs)
          : 'probes pass; waiting for the server to close its dead connections',
      );
      if (server.exit !== null) return (await this.#findCrash())!;
      if ((server.restarter?.count ?? 0) > restarts) [restarts, exitedMs] = [server.restarter!.count, nowMs];
      const next = judgeRecovery(probes, { backMs, nowMs, withinMs, patienceMs, exitedMs });
      // The gate learns of a request whose packets are lost only when it is asked.
      const { waiting } = await database.viewGate();
      const leaks = waiting.length - this.#fault.countHeartbeats(waiting);
      if (next === 'single') await this.#fault.probe();
      else if (next === 'burst') await prober.burst();
      else if (next === 'wait') await prober.wait();
      else if (next.verdict !== 'recovered') {
        // The probe of a worker has a timeout, so only the worker's own query shows a hang.
        const queries = waiting.filter(({ forMs }) => forMs > withinMs).length;
        const isHung = next.verdict === 'never-recovered' && server.mayBeWorker && queries > 0;
        return await this.#preferCrash(isHung ? { verdict: 'worker-hangs', queries } : next);
      } else if (!isUsed) {
        isUsed = await this.#usage!.isAsUsual();
        if (isUsed) await this.#usage!.requireNoneReadOnly(backMs + withinMs - prober.nowMs);
        else unusedMs = prober.nowMs - backMs;
        if (!isUsed && nowMs - backMs > withinMs)
          return await this.#preferCrash({ verdict: 'abandoned', command: this.#usage!.missing[0]! });
      }
      // A server may hide just the error that this fault has left it with.
      else if (leakEndMs === null) {
        if ((await this.#checks.tryWrites(withinMs + patienceMs)) === null)
          leakEndMs = Math.max(backMs + withinMs, prober.nowMs + patienceMs);
      } else if (leaks === 0)
        return await this.#preferCrash(
          this.#hasForbiddenFailure()
            ? { verdict: 'request-failed' }
            : { ...next, afterMs: Math.max(next.afterMs, unusedMs) },
        );
      // Some clients close a connection only in a garbage collection, which needs traffic.
      else if (nowMs < leakEndMs) await this.#fault.probe();
      // A timeout around a request can leave its query waiting. Each failover then takes a part of the pool or of the workers.
      else return await this.#preferCrash({ verdict: 'leaks', queries: leaks });
    }
  }

  #hasForbiddenFailure(): boolean {
    return (
      this.#parts.scenario.allowsNoFailure === true && this.#fault.miss === null && this.#countFailed() > 0
    );
  }

  async #preferCrash(outcome: ServerOutcome): Promise<ServerOutcome> {
    return (await this.#findCrash()) ?? outcome;
  }

  async #findCrash(): Promise<ServerOutcome | null> {
    const { server } = this.#parts;
    const how = await server.findCrash();
    return how === null ? null : { verdict: 'crashed', how, isCommandAlive: server.exit === null };
  }

  async #requireNoBypass(): Promise<void> {
    const bypass = await this.#parts.database.findBypass?.(this.#parts.server.pid);
    if (bypass) throw bypass;
  }

  /** A server gets no blame for a second outage. */
  async #requireSoundDatabase(epoch: string | undefined): Promise<void> {
    const isWritable = await this.#fault.tryOwnWrite();
    const now = (await this.#parts.database.readPosition())?.epoch;
    if (!isWritable || (epoch !== undefined && now !== undefined && now !== epoch))
      throw new ScenarioStop('not-decided', 'the database failed again after the fault');
    if ((await this.#parts.otherStore?.write(firstProbeMs)) === null)
      throw new ScenarioStop('not-decided', 'the other store failed too');
  }
}

/** A retry that writes twice recovers too, so a recovery from lost replies proves nothing by itself. */
function requireDataCheck({ isCounted, isVerified }: ScenarioFacts): void {
  if (!isCounted && !isVerified)
    throw new ScenarioStop(
      'not-decided',
      'the server recovered, but nothing has checked whether it wrote twice',
      {
        fix: "give --count 'COMMAND', which prints a number that each probe raises, such as a count of rows; or give --verify on the command line",
      },
    );
}

/** The errors during the outage are expected, and explain only such an outcome, which has happened in it. */
function isEarly({ verdict }: ServerOutcome): boolean {
  return verdict === 'crashed' || verdict === 'request-failed';
}
