import { assert } from '../../../lib/assert.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { wholeUnits } from '../../../lib/duration.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { findLastError } from '../output.ts';
import { clusterFix, type ClusterUse } from './drilled-cluster.ts';
import { describeServerOutcome } from './outcome-text.ts';
import { QueryHolder, type HolderParts } from './hold-queries.ts';
import { ProbeChecks } from './probe-checks.ts';
import { hasFailed, judgeRecovery } from './recovery.ts';
import type { ScenarioCourse, ScenarioRun } from './result.ts';
import { isReadOnlyError, ScenarioStop, type ScenarioJudgement, type ServerOutcome } from './verdicts.ts';
import { unmetNeeds, type DrillScenario, type ScenarioActor } from './scenarios.ts';
import { doClosedPortsRefuse, noRefusal } from '../../../cluster/os/loopback.ts';

/** A probe may fail before the system has reported the end of its server. */
const lateExitMs = 500;

export type TrialRecord = Pick<ScenarioRun, 'output' | 'course'>;

interface TrialParts extends HolderParts {
  readonly scenario: DrillScenario;
}

/** The limits of replab's own writes during the fault and after it. */
const ownWriteMs = { during: 1000, after: 30_000 };
/** Few clients wait longer before they connect again. */
const reconnectMs = 15_000;
/** A server may log much after its last error. */
const searchedBytes = 512 * 1024;

/** Takes one server through one scenario. Its methods throw ScenarioStop. */
export class ScenarioTrial {
  readonly #parts: TrialParts;
  readonly #checks: ProbeChecks;
  readonly #ownWrites: ScenarioCourse['ownWrites'][number][] = [];
  readonly #steps: ScenarioCourse['steps'][number][] = [];
  /** The checks after the verdict break the server on purpose, so the record ends before them. */
  #record: TrialRecord | null = null;
  #use: ClusterUse | undefined;
  #faultMs = 0;
  readonly #caveats = new Set<string>();
  /** The fault has not reached the server in full, so a recovery proves nothing. */
  #miss: ScenarioStop | null = null;

  constructor(parts: TrialParts) {
    const { prober, cluster, server } = parts;
    this.#parts = parts;
    this.#checks = new ProbeChecks(prober, cluster, server);
  }

  get record(): TrialRecord {
    const { prober, server } = this.#parts;
    const course = {
      probes: prober.probes,
      ownWrites: this.#ownWrites,
      steps: this.#steps,
      endMs: prober.nowMs,
    };
    return (
      this.#record ?? {
        output: server.output.read(0, 'both-ends'),
        course: this.#steps.length === 0 ? null : course,
      }
    );
  }

  async warmUp(hasPassedBefore: boolean): Promise<ClusterUse> {
    this.#parts.progress('trying the probe');
    await this.#checks.warmUp(hasPassedBefore).catch(async (error: unknown) => {
      if (!(error instanceof ScenarioStop)) throw error;
      await this.#parts.prober.until(() => this.#parts.server.exit !== null, lateExitMs);
      await this.#requireServer();
      throw error;
    });
    return (this.#use = await this.#parts.cluster.readUse());
  }

  async run(): Promise<ScenarioJudgement> {
    const { scenario, withinMs, cluster, server, prober } = this.#parts;
    if (scenario.testsRefusal === true && !(await doClosedPortsRefuse()))
      this.#miss = new ScenarioStop('not-decided', noRefusal.reason, { fix: noRefusal.fix });
    // A failover must not lose the tables that the server has made at its start.
    await cluster.settle();
    await this.#requireOwnWrite();
    await this.#requireServer();
    const before = { output: server.output.read(), bytes: server.output.size, probes: prober.probes.length };
    const backMs = await this.#act();
    const backBytes = server.output.size;
    const [position, outcome] = await Promise.all([cluster.readPosition(), this.#awaitOutcome(backMs)]);
    if (outcome.verdict === 'crashed')
      this.#steps.push({ atMs: prober.nowMs, text: 'replab finds the server down' });
    const sinceFault = prober.probes.slice(before.probes);
    // The errors during the outage are expected, and explain only a crash.
    const output = server.output.read(
      outcome.verdict === 'crashed' ? before.bytes : backBytes,
      'end',
      searchedBytes,
    );
    const error =
      findLastError(output, before.output) ??
      (['hangs', 'leaks'].includes(outcome.verdict)
        ? null
        : findLastError(prober.output.failed, prober.output.passed));
    const connections = await cluster.countConnections();
    const judgement = describeServerOutcome(outcome, {
      scenario,
      withinMs,
      // The queries that the proxy held before a freeze are no cost of the failover.
      failed: sinceFault.filter((one) => hasFailed(one) && one.toMs! >= this.#faultMs).length,
      connections,
      caveats: [...this.#caveats],
      errors: error === null ? [] : [error],
    });
    if (outcome.verdict === 'hangs' || outcome.verdict === 'never-recovered')
      await this.#requireSoundDatabase(position?.epoch);
    this.#record = structuredClone(this.record);
    this.#parts.progress('checking the probe');
    if (outcome.verdict === 'never-recovered' && !isReadOnlyError(error ?? ''))
      await this.#checks.confirmFailure();
    if (outcome.verdict !== 'recovered') return judgement;
    await this.#checks.confirmRecovery(sinceFault);
    if (this.#miss !== null) throw this.#miss;
    return judgement;
  }

  /** A probe gets no blame for a server that has ended without a fault. */
  async #requireServer(): Promise<void> {
    const { server } = this.#parts;
    const crash = await server.findCrash();
    if (crash !== null)
      throw new ScenarioStop('not-decided', `${crash} before the fault`, {
        errors: [findLastError(server.output.read()) ?? []].flat(),
        fix: 'correct the server, and keep it in the foreground',
      });
  }

  /** Returns the time at which the database was back. An idle pool would escape most faults, so probes go on meanwhile. */
  async #act(): Promise<number> {
    const { scenario, cluster, prober, progress } = this.#parts;
    const over = new AbortController();
    const repeat = async (step: () => Promise<unknown>): Promise<void> => {
      while (!over.signal.aborted) await step();
    };
    const write = (): Promise<unknown> =>
      awaitAll<unknown>([this.#tryOwnWrite(ownWriteMs.during, over.signal), prober.wait(250)]);
    cluster.onStep = (text) => {
      // A loop fails only when the prober has stopped, which the next step of the trial reports.
      if (this.#steps.length === 0) {
        this.#faultMs = prober.nowMs;
        void Promise.allSettled([repeat(() => this.#probe()), repeat(write)]);
      }
      this.#steps.push({ atMs: prober.nowMs, text });
      progress(text);
    };
    try {
      await scenario.act(this.#buildActor());
      assert(this.#steps.length > 0, 'a scenario has called onStep, which starts the probes');
      await this.#requireOwnWrite();
      // An order to change the leader returns only when the other nodes follow, which can be seconds after the first write.
      const first = this.#ownWrites.find(({ node }) => node !== null && node !== cluster.leader);
      const backMs = Math.max(this.#steps.at(-1)!.atMs, first?.toMs ?? prober.nowMs);
      this.#steps.push({ atMs: backMs, text: 'the clock starts' });
      // A node that comes back moves the readers, so the verdict has to wait for that. The clock does not.
      if (scenario.losesLeader !== true) await cluster.settle();
      return backMs;
    } finally {
      over.abort();
    }
  }

  #buildActor(): ScenarioActor {
    const { scenario, cluster, prober, server, withinMs } = this.#parts;
    return {
      cluster,
      wait: (ms) => prober.wait(ms),
      burst: () => prober.burst(),
      duringRequest: (work) => prober.hold(1, work),
      freeze: (nodes) => this.#freeze(nodes),
      awaitHit: async (miss, hasHit) => {
        if (!(await prober.until(() => server.exit !== null || hasHit(), Math.min(withinMs, reconnectMs))))
          this.#miss = new ScenarioStop('not-decided', miss, {
            fix: 'let the probe use each connection of the server, and let the server reconnect sooner',
          });
      },
      withoutWrites: async (why, work) => {
        const fromMs = prober.nowMs;
        await work();
        // Only the migration of a client of several hosts may have used the address.
        if (scenario.needs === 'address' && this.#use!.nodes && prober.hasPassedSince(fromMs))
          throw new ScenarioStop('does-not-apply', unmetNeeds.address);
        this.#checks.requireNoPass(fromMs, why);
      },
    };
  }

  async #freeze(nodes: readonly NodeId[]): Promise<void> {
    const { scenario, cluster, prober } = this.#parts;
    const step = { atMs: prober.nowMs, text: 'the proxy holds queries' };
    this.#parts.progress('watching the queries of the server');
    const holder = new QueryHolder(this.#parts, nodes);
    const samples = await holder.takeSamples();
    if (samples === null) {
      await this.#requireServer();
      throw scenario.needs === 'followers'
        ? new ScenarioStop(
            'does-not-apply',
            'the program connects to a follower, but the server reads nothing there',
          )
        : new ScenarioStop('not-decided', 'the server sent the leader no query during a probe', {
            fix: 'let the server write, and not the probe itself',
          });
    }
    const miss = await holder.holdEachQuery(samples);
    if (miss !== null)
      this.#miss = new ScenarioStop('not-decided', miss, {
        fix: 'close a connection whose query has timed out, and give --within more time than the timeouts and pauses of the server',
      });
    await cluster.order('pause', nodes);
    this.#steps.unshift(step);
    await holder.holdOld();
  }

  async #awaitOutcome(backMs: number): Promise<ServerOutcome> {
    const { cluster, prober, server, withinMs } = this.#parts;
    for (let leakEndMs: number | null = null; ;) {
      const { probes, nowMs, patienceMs } = prober;
      this.#parts.progress(
        `waiting for the server to recover: ${wholeUnits(nowMs - backMs)} of ${wholeUnits(withinMs)}`,
      );
      if (server.exit !== null) return { verdict: 'crashed', how: (await server.findCrash())! };
      const next = judgeRecovery(probes, { backMs, nowMs, withinMs, patienceMs });
      if (next === 'single') await this.#probe();
      else if (next === 'burst') await prober.burst();
      else if (next === 'wait') await prober.wait();
      // A server may hide just the error that this fault has left it with.
      else if (next.verdict === 'recovered' && leakEndMs === null) {
        if ((await this.#checks.tryWrites(withinMs + patienceMs)) === null)
          leakEndMs = Math.max(backMs + withinMs, prober.nowMs + patienceMs);
      } else {
        // A timeout around a request can leave its query waiting. Each failover then takes a part of the pool or of the workers.
        const queries = next.verdict === 'recovered' ? (await cluster.viewGate()).waiting : 0;
        // Some clients close a connection only in a garbage collection, which needs traffic.
        if (queries > 0 && nowMs < leakEndMs!) await this.#probe();
        else return await this.#preferCrash(queries > 0 ? { verdict: 'leaks', queries } : next);
      }
    }
  }

  async #preferCrash(outcome: ServerOutcome): Promise<ServerOutcome> {
    const how = await this.#parts.server.findCrash();
    return how === null ? outcome : { verdict: 'crashed', how };
  }

  async #probe(): Promise<void> {
    const { prober, server } = this.#parts;
    if (hasFailed(await prober.round()) && (await server.findCrash()) !== null)
      this.#caveats.add(
        'the port of the server was closed for a time, so it has probably crashed and started again',
      );
  }

  /** A write that still waits for the old leader when the fault is `over` would make the outage look longer. */
  async #tryOwnWrite(withinMs: number, over?: AbortSignal): Promise<boolean> {
    const { prober, cluster } = this.#parts;
    const fromMs = prober.nowMs;
    const node = await cluster.write(withinMs);
    if (over?.aborted !== true) this.#ownWrites.push({ fromMs, toMs: prober.nowMs, node });
    return node !== null;
  }

  async #requireOwnWrite(): Promise<void> {
    if (!(await this.#parts.prober.until(() => this.#tryOwnWrite(ownWriteMs.after / 6), ownWriteMs.after)))
      throw new ScenarioStop('not-decided', 'the database took no write of replab either', {
        fix: clusterFix,
      });
  }

  /** A server gets no blame for a second outage. */
  async #requireSoundDatabase(epoch: string | undefined): Promise<void> {
    const isWritable = await this.#tryOwnWrite(ownWriteMs.after);
    const now = (await this.#parts.cluster.readPosition())?.epoch;
    if (!isWritable || (epoch !== undefined && now !== undefined && now !== epoch))
      throw new ScenarioStop('not-decided', 'the database failed again after the fault');
  }
}
