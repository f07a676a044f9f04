/**
 * Injects the fault of one scenario of a drill, which tests whether the user's application survives a database failover.
 * Here, the "server" is that application. A "probe" is the user's command that makes it write once, and a "burst" is
 * several probes at once. replab also makes "own writes", straight to the database, to see when that is back.
 *
 * A scenario (`scenarios.ts`) is a short script that calls the methods of this class. For example, `inject` runs `crash`:
 * it kills the leader, which starts the probes, waits 2 s, and promotes a follower. If the new leader takes an own write
 * at 2.4 s, `inject` returns that time, and the caller measures from there how long the server needs to recover.
 */
import { doClosedPortsRefuse, noRefusal } from '../../../cluster/os/loopback.ts';
import { assert } from '../../../lib/assert.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { wholeUnits } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import type { WaitingRequest } from '../../../model/query-gate.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { clusterFix, type DrilledCluster, type DropCounts } from './drilled-cluster.ts';
import type { DatabaseUse, DrilledDatabase } from './drilled-database.ts';
import { QueryHolder } from './hold-queries.ts';
import { ReplyLoser } from './lose-replies.ts';
import type { ProbeChecks } from './probe-checks.ts';
import { findLongestMs, hasFailed, maxOpen, type ProbeRun } from './recovery.ts';
import type { ScenarioCourse } from './result.ts';
import { unmetNeeds, type DrillScenario, type ScenarioActor } from './scenarios.ts';
import { ScenarioStop, type LostWrites, type Miscount } from './verdicts.ts';
import type { CounterParts } from './write-counter.ts';

export interface FaultParts extends CounterParts {
  readonly scenario: DrillScenario;
  /** The value of `--outage`. */
  readonly outageMs: number | null;
  /** `--only` names the scenario, or its check is on. False if it is merely one of `--all`. */
  readonly isAskedFor: boolean;
}

/** What the probes have done at the old leader while replication was cut. */
interface ReplicationCut {
  /** How many have certainly passed there. */
  readonly passed: number;
  /** None has passed although replication is asynchronous. So the server insists on a follower, as with WAIT in Redis. */
  readonly isRefused: boolean;
  /** Also true if a probe has passed around an election, at either leader. */
  readonly mayHavePassed: boolean;
}

/** The timeouts of replab's own writes during the fault and after it. */
const ownWriteMs = { during: 1000, after: 30_000 };
/** How long to wait for the server to reconnect. Few clients back off for longer. */
const reconnectMs = 15_000;
/** How many writes to lose. PostgreSQL logs a sequence 32 values ahead, so a new leader reuses ids only if more are lost. */
const lostProbes = 40;
/** Semi-synchronous replication acknowledges writes without a follower after a timeout, which is 10 s in MySQL. */
const semiSyncMs = 12_000;
/** After the timeout of `--sync-timeout`, a burst needs this long to pass. */
const afterFallbackMs = 2000;
const bypassedSync =
  'the server got them acknowledged in spite of --sync, as with synchronous_commit=off or a cancelled query';
/** How long Redis answers LOADING. It is so short that, with a fast probe, a client that retries after 1 s gets through. */
const loadingMs = { untilRequest: 3000, afterRequest: 300 };

/** Its methods throw ScenarioStop to end the scenario without a verdict on the server. Times are those of `prober.nowMs`. */
export class ScenarioFault implements ScenarioActor {
  readonly database: DrilledDatabase;
  readonly ownWrites: ScenarioCourse['ownWrites'][number][] = [];
  readonly steps: ScenarioCourse['steps'][number][] = [];
  readonly caveats = new Set<string>();
  /** The time of the first step that has changed the cluster. */
  beganMs = 0;
  /** Set if the fault has not fully reached the server. The caller then throws this instead of reporting a recovery. */
  miss: ScenarioStop | null = null;
  lostWrites: LostWrites | undefined;
  lostReplies: number | undefined;
  readonly #parts: FaultParts;
  readonly #checks: ProbeChecks;
  #use: DatabaseUse | undefined;
  #loser: ReplyLoser | undefined;
  #holder: QueryHolder | undefined;

  constructor(parts: FaultParts, checks: ProbeChecks) {
    this.database = parts.database;
    this.#parts = parts;
    this.#checks = checks;
  }

  get cluster(): DrilledCluster {
    assert(this.#parts.cluster !== null, 'only the scenarios with `upstreamTitle` run without a cluster');
    return this.#parts.cluster;
  }

  /** Runs the scenario, and returns the time at which the database was back. `use` says which addresses the server uses. */
  async inject(use: DatabaseUse): Promise<number> {
    const { scenario, database, prober, progress } = this.#parts;
    this.#use = use;
    if (scenario.testsRefusal === true && !(await doClosedPortsRefuse()))
      this.miss = new ScenarioStop('not-decided', noRefusal.reason, { fix: noRefusal.fix });

    // The database reports each step, such as a kill. The first starts the probes: an idle pool would escape most faults.
    const faultOver = new AbortController();
    database.onStep = (text) => {
      if (this.steps.length === 0) {
        this.beganMs = prober.nowMs;
        this.#startTraffic(faultOver.signal);
      }
      this.steps.push({ atMs: prober.nowMs, text });
      progress(text);
    };

    try {
      await scenario.act(this);
      assert(this.steps.length > 0, 'a scenario has called onStep, which starts the probes');
      await this.requireOwnWrite();

      // The database is back at the first write on a new leader (`database.leader` stays the old one). That can be seconds
      // ago, because an order to change the leader returns only when the other nodes follow.
      const newLeaderWrite = this.ownWrites.find(({ node }) => node !== null && node !== database.leader);
      const backMs = Math.max(this.steps.at(-1)!.atMs, newLeaderWrite?.toMs ?? prober.nowMs);
      this.steps.push({ atMs: backMs, text: 'the clock starts' });

      // Readers are moved when a node rejoins, so the verdict has to wait for that. The recovery time still counts from `backMs`.
      if (scenario.losesLeader !== true) await database.settle();
      return backMs;
    } finally {
      faultOver.abort();
    }
  }

  burst(): Promise<unknown> {
    return this.#parts.prober.burst();
  }

  /** Runs `work` while the proxy in front of the database holds back the request of one probe. */
  duringRequest(work: () => Promise<void>): Promise<unknown> {
    return this.#parts.prober.hold(1, work);
  }

  /** Waits for `defaultMs`. A longer `--outage` extends that, unless the server crashes. */
  async awaitOutage(defaultMs: number): Promise<void> {
    const { prober, server, outageMs, progress } = this.#parts;
    const fromMs = prober.nowMs;
    await prober.wait(defaultMs);
    if (outageMs === null) return;
    const hasCrashed = (): boolean => {
      progress(`the outage goes on: ${wholeUnits(prober.nowMs - fromMs)} of ${wholeUnits(outageMs)}`);
      return server.exit !== null;
    };
    await prober.until(hasCrashed, outageMs - defaultMs, 250);
  }

  /** An automatic election would end `--outage` early, so clients are then cut off from the followers too. */
  async awaitLeaderOutage(defaultMs: number): Promise<void> {
    const { database, outageMs } = this.#parts;
    if (!database.elects || outageMs === null) return await this.awaitOutage(defaultMs);
    await database.cutClients('reset', () => this.awaitOutage(defaultMs), database.followers);
    database.onStep('the outage ends');
  }

  /** Waits until the fault has reached the server (`hasHit`), or the server has exited. Otherwise it records a miss. */
  async awaitHit(missReason: string, hasHit: () => Promise<boolean>, maxMs = reconnectMs): Promise<void> {
    const { prober, server, withinMs } = this.#parts;
    const isHit = await prober.until(() => server.exit !== null || hasHit(), Math.min(withinMs, maxMs));
    if (!isHit)
      this.miss = new ScenarioStop('not-decided', missReason, {
        fix: 'let the probe use each connection of the server, and let the server reconnect sooner',
      });
  }

  /** The server can make no write during `work`. So a probe that passes meanwhile hides errors, or does not write. */
  async withoutWrites(why: string, work: () => Promise<void>): Promise<void> {
    const { scenario, prober, isSecondStore } = this.#parts;
    const fromMs = prober.nowMs;
    await work();

    if (scenario.needs === 'address' && prober.hasPassedSince(fromMs))
      await this.#requireUseOfAddress(fromMs);
    // A server may rightly work without its second store, the Redis of `--with`.
    if (!isSecondStore) this.#checks.requireNoPass(fromMs, why);
    else if (prober.hasPassedSince(fromMs))
      this.caveats.add(`probes passed while ${why}; that suits a cache, but may not suit a queue or a lock`);
  }

  /**
   * A probe has passed since `fromMs`, while the address led to the old leader. Either it hides errors, or the server has found
   * the new leader without the address. Throws in the second case.
   */
  async #requireUseOfAddress(fromMs: number): Promise<void> {
    const { database, prober, isSecondStore } = this.#parts;
    // A server that knows the single nodes finds the leader itself. Perhaps only its migration used the cluster address.
    if (this.#use!.nodes) throw new ScenarioStop('does-not-apply', unmetNeeds.address);
    if (isSecondStore) return;

    // Some drivers ask the nodes only after an error. At the old leader alone, only a probe that hides errors can still pass.
    const passed = prober.probes.filter((run) => run.fromMs >= fromMs && run.exit === 0);
    const probeAgain = (): Promise<ProbeRun> => prober.single(findLongestMs(passed) + prober.patienceMs);
    const repeated = await database.cutClients('reset', probeAgain, database.followers);
    if (repeated.exit === 0) return;
    if (hasFailed(repeated) && !this.#use!.followers)
      throw new ScenarioStop('does-not-apply', unmetNeeds.address);

    // The probe may have failed only at a read, or it still waits.
    throw new ScenarioStop(
      'not-decided',
      'a probe passed while the address led to the old leader; either the server finds the leader itself, or the probe hides a read-only error',
      { fix: 'choose a probe that reads at no follower' },
    );
  }

  /** Freezes the nodes. First the proxy holds back each kind of query once, so that each has to run into a timeout. */
  async pauseDuringQueries(nodes: readonly NodeId[]): Promise<void> {
    const { scenario, database, prober, progress } = this.#parts;
    const step = { atMs: prober.nowMs, text: 'the proxy holds queries' };
    progress('watching the queries of the server');
    const holder = new QueryHolder(this.#parts, nodes);
    this.#holder = holder;
    const samples = await holder.takeSamples();
    if (samples === null) {
      await this.#checks.requireServer();
      throw scenario.needs === 'followers'
        ? new ScenarioStop(
            'does-not-apply',
            'the program connects to a follower, but the server reads nothing there',
          )
        : new ScenarioStop('not-decided', 'the server sent the database no query during a probe', {
            fix: 'let the server write, and not the probe itself',
          });
    }

    const missReason = await holder.holdEachQuery(samples);
    if (missReason !== null)
      this.miss = new ScenarioStop('not-decided', missReason, {
        fix: 'close a connection whose query has timed out, and give --within more time than the timeouts and pauses of the server',
      });

    await database.order('pause', nodes);
    this.steps.unshift(step); // Only now, because `onStep` starts the probes only if `steps` is empty.
    await holder.holdOld();
  }

  /** Loses the reply to each query of a probe, and checks `--count` around each loss. */
  async loseReplies(): Promise<void> {
    const loser = new ReplyLoser(this.#parts);
    this.#loser = loser;
    this.miss = await loser.loseEachReply();
    this.lostReplies = loser.steps.length;
    for (const caveat of loser.caveats) this.caveats.add(caveat);

    // The first `onStep` starts further probes, which would have disturbed the count.
    this.database.onStep('the proxy passes all replies');
    this.steps.unshift(...loser.steps);
    this.beganMs = this.steps[0]!.atMs;
  }

  /** Call this after the recovery. Null unless the number of `--count` is wrong after a lost reply. */
  async findMiscount(): Promise<Miscount | null> {
    if (this.#loser === undefined) return null;
    this.miss ??= await this.#loser.checkCountAgain();
    return this.#loser.miscount;
  }

  /** The wrong count that has ended `lose-reply` early, if any. */
  get miscount(): Miscount | null {
    return this.#loser?.miscount ?? null;
  }

  /** See `ReplyLoser.findHungLoss`. */
  get hungLoss(): string | undefined {
    return this.#loser?.findHungLoss();
  }

  /** Counts the unanswered requests that are only heartbeats of the server's driver, and so wait without harm. */
  countHeartbeats(waiting: readonly WaitingRequest[]): number {
    return waiting.filter((request) => this.#holder?.isHeartbeat(request) === true).length;
  }

  /** Cuts replication, lets probes write to the leader, kills it, and counts the writes that the new leader lacks. */
  async loseWrites(): Promise<void> {
    const { cluster } = this;
    const countDrops = await cluster.watchDrops();
    const probesBeforeCut = this.#parts.prober.probes.length;
    const cut = await cluster.cutReplication(async () => {
      const probed = await this.#probeWithoutFollowers(probesBeforeCut);
      await cluster.order('kill', [cluster.leader]);
      return probed;
    });
    await this.awaitLeaderOutage(0);
    await cluster.replaceLeader();

    const drops = await countDrops();
    if (cut.passed > 0) this.#recordLoss(cut.passed, drops);
    else this.#recordWithoutPass(cut, drops);
  }

  /**
   * `yes`, `perhaps` and `no` count the dropped writes by whether the database had acknowledged them. `unknown` says why
   * there may be more. Probes have passed without a follower, so those under `perhaps` count as lost too.
   */
  #recordLoss(probes: number, { yes, perhaps, no, unknown }: DropCounts): void {
    if (yes + perhaps > 0 || unknown !== null) this.lostWrites = { count: yes + perhaps, unknown, probes };
    else if (no > 0) this.lostWrites = { count: 0, unknown: bypassedSync, probes };
    else
      this.miss = new ScenarioStop(
        'not-decided',
        'probes passed while replication was cut, but no write was lost',
      );
  }

  /** No probe has certainly passed at the old leader, so only writes that were certainly acknowledged count as lost. */
  #recordWithoutPass({ isRefused, mayHavePassed }: ReplicationCut, drops: DropCounts): void {
    const { yes, perhaps, no, unknown } = drops;
    if (yes > 0 && !isRefused) this.lostWrites = { count: yes, unknown, probes: 0 };
    else if (!isRefused && !this.#parts.isAskedFor) this.miss = skipLostWrites();
    else if (mayHavePassed && (perhaps > 0 || unknown !== null))
      this.miss = new ScenarioStop(
        'not-decided',
        'a probe passed around the election, and replab cannot tell whether the new leader has its write',
      );
    else {
      this.lostWrites = { count: 0, unknown: null, probes: 0 };
      if (yes + perhaps + no > 0)
        this.caveats.add(
          `no probe passed while replication was cut, and the failover dropped ${count(yes + perhaps + no, 'write')}; only --verify can show whether the server has confirmed one outside a probe`,
        );
    }
  }

  /** Sends bursts until enough probes have passed at the old leader, or until it is clear that no more will. */
  async #probeWithoutFollowers(probesBeforeCut: number): Promise<ReplicationCut> {
    const { prober, server, withinMs, isAskedFor, progress } = this.#parts;
    const { cluster } = this;
    // A semi-synchronous leader goes on alone after a timeout. Probes may give up sooner, so the cut has to outlast it.
    const cutMs = isAskedFor ? Math.max(semiSyncMs, cluster.syncTimeoutMs + afterFallbackMs) : 0;
    const endMs = prober.nowMs + cutMs;

    let passedBefore = 0;
    for (;;) {
      const burstMs = Math.max(prober.patienceMs, Math.min(withinMs, semiSyncMs), endMs - prober.nowMs);
      const burst = await prober.burst(burstMs);
      const passed = prober.probes.slice(probesBeforeCut).filter(({ exit }) => exit === 0).length;
      const hasWaitedOut = isAskedFor && prober.nowMs >= endMs;
      const isRefused = passed === 0 && cluster.isAsynchronous && (hasWaitedOut || burst.every(hasFailed));

      // The last burst counts only if the leader is the same. After an election, its writes may be safe at the new one.
      const withoutLastBurst = { passed: passedBefore, isRefused, mayHavePassed: passed > 0 };
      if (isRefused || server.exit !== null || !(await cluster.hasSameLeader())) return withoutLastBurst;
      if (passed >= lostProbes) return { ...withoutLastBurst, passed };

      if (passed === 0 && !isAskedFor) throw skipLostWrites();
      const hasStalled = passed === passedBefore && (passed > 0 || hasWaitedOut);
      if (hasStalled) return withoutLastBurst;
      if (passed === 0) progress('no probe passes; waiting whether the leader goes on without its followers');
      passedBefore = passed;
    }
  }

  /** Makes Redis answer LOADING, as after a restart, until the server has sent it a request. */
  async answerLoading(): Promise<void> {
    const { prober } = this.#parts;
    const { cluster } = this;
    // The first request may come from a background loop of the server. So also wait as long as the fastest probe took.
    const probeMs = Math.min(...prober.probes.map(({ fromMs, toMs }) => toMs! - fromMs));
    const hasRequest = async (): Promise<boolean> =>
      prober.nowMs > this.beganMs + probeMs && (await cluster.viewGate()).kinds.length > 0;
    await cluster.whileLoading(async () => {
      await new QueryHolder(this.#parts, [cluster.leader, ...cluster.followers]).watch();
      cluster.onStep('the nodes answer LOADING');
      await this.awaitHit(
        'the probe is too slow, or the server sent no request while the nodes were loading',
        hasRequest,
        loadingMs.untilRequest,
      );
      await prober.wait(loadingMs.afterRequest);
    });

    // The gate is the part of the proxy that watches requests. A probe that uses Redis itself can fail without the server.
    const doProbesUseDatabase = (await cluster.viewGate()).fromProbes > 0;
    if (doProbesUseDatabase && prober.probes.some((run) => run.fromMs >= this.beganMs && hasFailed(run)))
      this.miss = new ScenarioStop(
        'not-decided',
        'a probe failed, perhaps at its own request to the database',
        {
          fix: 'let the probe retry its own requests after LOADING',
        },
      );
  }

  async probe(): Promise<void> {
    const { prober, server } = this.#parts;
    if (hasFailed(await prober.round()) && (await server.findCrash()) !== null)
      this.caveats.add(
        'the port of the server was closed for a time, so it has probably crashed and started again',
      );
  }

  /** Returns whether the database takes a write of replab. */
  async tryOwnWrite(withinMs = ownWriteMs.after, over?: AbortSignal): Promise<boolean> {
    const { prober, cluster } = this.#parts;
    // With `--upstream`, replab never logs in to the user's database. Its proxy makes the outage, so it knows the end.
    if (cluster === null) return true;
    const fromMs = prober.nowMs;
    const node = await cluster.write(withinMs);
    // A write that still waited for the old leader when the fault was `over` would make the outage look longer.
    if (over?.aborted !== true) this.ownWrites.push({ fromMs, toMs: prober.nowMs, node });
    return node !== null;
  }

  async requireOwnWrite(): Promise<void> {
    const attempt = (): Promise<boolean> => this.tryOwnWrite(ownWriteMs.after / 6);
    if (!(await this.#parts.prober.until(attempt, ownWriteMs.after)))
      throw new ScenarioStop('not-decided', 'the database took no write of replab either', {
        fix: clusterFix,
      });
  }

  /** Runs probes and own writes in the background, each in a loop, until the fault is `over`. */
  #startTraffic(over: AbortSignal): void {
    const { scenario, prober } = this.#parts;
    const repeat = async (step: () => Promise<unknown>): Promise<void> => {
      while (!over.aborted) await step();
    };
    const probe = (): Promise<void> => {
      // In a long outage, hanging probes must leave room for those that show the recovery.
      const hanging = prober.probes.filter(({ exit }) => exit === null).length;
      return hanging < maxOpen / 2 ? this.probe() : prober.wait();
    };
    const write = (): Promise<unknown> =>
      awaitAll<unknown>([this.tryOwnWrite(ownWriteMs.during, over), prober.wait(250)]);

    // Own writes would distort a scenario that counts the requests or writes of the server.
    const loops = scenario.countsTraffic === true ? [probe] : [probe, write];
    // A loop fails only when the prober has stopped, which the caller's next step reports.
    void Promise.allSettled(loops.map(repeat));
  }
}

/** If no probe passes, the cut has to last 12 s or more. A drill waits that long only with `--only`, or while the check is on. */
function skipLostWrites(): ScenarioStop {
  return new ScenarioStop('does-not-apply', 'no probe passed at the old leader while replication was cut', {
    notes: ['--check lost-writes goes on with the failover, and checks that it loses nothing'],
  });
}
