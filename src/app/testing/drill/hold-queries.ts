/**
 * A node that freezes between two probes tests only the first step of the next one. That is often a login or a check of the
 * connection, whose timeout the queries lack. So before a freeze, the proxy leaves each query of a probe without an answer once,
 * also those of the server's own loops, and at last the login of a new connection.
 *
 * With packet loss there are two moments. The kernel has acknowledged a held query, so TCP keepalive ends its wait. A query
 * that is sent after the loss stays unacknowledged, which suspends keepalive, and needs `tcp_user_timeout`.
 */
import { exactDuration } from '../../../lib/duration.ts';
import type {
  GateRule,
  GateTarget,
  GateView,
  KindTarget,
  OtherTarget,
  RequestKind,
  WaitingRequest,
} from '../../../model/query-gate.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { UserServer } from '../program/user-server.ts';
import { listOtherTargets, listStableTargets, type QuerySamples } from './hold-targets.ts';
import type { ScenarioStores } from './job-stores.ts';
import { describeWait, type Prober } from './prober.ts';
import { hasFailed, type ProbeRun } from './recovery.ts';

/** Not each probe sends the same queries. Slow probes stop at the time limit, once two have shown what repeats. */
const sampled = { probes: 6, withinMs: 3000 };
/** A cache may answer some probes without the database. */
const cachedMs = 3000;
/** The time in which the loops of a server show up. A worker gets the patience of its probe. */
const serverLoopMs = 250;
/** Keeps probes that end at once from swamping the server. */
const pauseMs = 100;
/** Probes that fail again and again would keep a target open for ever. */
const maxTries = 3;
/** Keepalive that is slower than this many waits cannot be the timeout that lets a server pass. */
const keepaliveWaits = 5;
/** A loop of the server may pause after an error. */
const loopPauseMs = 6000;

export interface HolderParts extends ScenarioStores {
  readonly prober: Prober;
  /** `database` is the store of `--with`, without which a probe may pass. */
  readonly isSecondStore: boolean;
  /** Only if the user has named the check `wrong-database`: the server has to connect to the main store in the scenarios of the second too. */
  readonly needsMainStore?: boolean;
  /** It is ready. */
  readonly server: UserServer;
  readonly withinMs: number;
  progress(line: string): void;
}

/** Steers the gate of the proxy in one scenario. The gate keeps its last rule until the next scenario. */
export class QueryHolder {
  /** The longest wait for a timeout of the server. */
  readonly waitMs: number;
  readonly #parts: HolderParts;
  readonly #rule: Omit<GateRule, 'holds'>;
  /** The sizes of the requests that the server has sent only during probes. */
  #probeSizes = new Set<number>();
  #queries = 0;
  #hasKeepalive = false;

  constructor(parts: HolderParts, nodes: readonly NodeId[]) {
    this.#parts = parts;
    this.#rule = {
      nodes,
      pids: { drill: process.pid, server: parts.server.pid },
      dropsPackets: parts.database.dropsPackets,
    };
    this.waitMs = Math.max(parts.withinMs, parts.prober.patienceMs);
  }

  /** Lets the gate list the requests of the server. */
  watch(): Promise<void> {
    return this.#arm(null);
  }

  /** Returns null if the server asks these nodes nothing. */
  async takeSamples(): Promise<QuerySamples | null> {
    const { prober, database, server } = this.#parts;
    const sample = async (work: () => Promise<unknown>): Promise<GateView> => {
      await this.watch();
      await work();
      return await database.viewGate();
    };
    const idle = await sample(() => prober.wait(server.mayBeWorker ? prober.patienceMs : serverLoopMs));

    const probe = (): Promise<boolean> =>
      this.probeUntil(({ kinds }, { exit }) => exit !== null && kinds.length > 0, cachedMs);
    const probes: GateView[] = [];
    const endMs = prober.nowMs + sampled.withinMs;
    while (probes.length < 2 || (probes.length < sampled.probes && prober.nowMs < endMs))
      probes.push(await sample(probe));

    // A heartbeat can fall into one probe by chance.
    const sizes = probes.flatMap((view) => [...new Set(view.sizes)]);
    const repeated = sizes.filter((bytes, at) => sizes.indexOf(bytes) < at);
    this.#probeSizes = new Set(repeated).difference(new Set(idle.sizes));

    if ([idle, ...probes].every(({ kinds }) => kinds.length === 0)) return null;
    return { idle: idle.kinds, probes: probes.map(({ kinds }) => kinds) };
  }

  /**
   * Whether its connection has only ever repeated one request, which no probe causes. A polling loop looks the same as such a
   * heartbeat, so this is false for a database whose drivers need no excuse. Call `takeSamples` first.
   */
  isHeartbeat({ heartbeatBytes }: WaitingRequest): boolean {
    return (
      this.#parts.database.allowsHungHeartbeats &&
      heartbeatBytes !== null &&
      !this.#probeSizes.has(heartbeatBytes)
    );
  }

  /** Returns null if the server has met each fault, or else why a recovery would prove nothing. */
  async holdEachQuery(samples: QuerySamples): Promise<string | null> {
    const within = exactDuration(this.#parts.withinMs);
    const isComplete = await this.#holdTargets(samples);
    await this.#arm('all');
    if (!isComplete)
      return `${this.#nameBlock()} within ${within} after the proxy had held a query, so later queries are untested`;
    return (await this.#holdLogin())
      ? null
      : `the server opened no connection during ${within} of silence, so its timeout to connect is untested`;
  }

  /** Probes until the database has answered this request, and the proxy has dropped that reply. Returns whether it has. */
  async loseReply(target: KindTarget | OtherTarget): Promise<boolean> {
    await this.#parts.database.setGate({ ...this.#rule, holds: target, losesReply: true });
    return await this.probeUntil(({ held }) => held > 0, cachedMs);
  }

  /** Call this after the freeze. The gate then also counts the later requests on dead connections, and lets new ones pass. */
  holdOld(): Promise<void> {
    return this.#arm('old');
  }

  #nameBlock(): string {
    if (this.#parts.server.restarter !== null) return 'the server neither gave up nor exited';
    return this.#parts.isSecondStore ? 'the server did not resume its requests' : 'probes did not pass again';
  }

  /** Returns false if probes did not pass again in between. */
  async #holdTargets(samples: QuerySamples): Promise<boolean> {
    const held = new Set<RequestKind>();
    let hasNewKinds = false;
    for (const target of listStableTargets(samples)) {
      const outcome = await this.#hold(target);
      if (outcome === 'blocked') return false;
      if (outcome === 'held') held.add(target.kind);
      else hasNewKinds ||= samples.probes.every((kinds) => kinds.includes(target.kind));
    }

    // If a query of each probe is gone, an error has changed its kind: in MongoDB, each query names its session, and an error
    // ends that session. The held queries may then have new kinds too, and only the positions of all queries are left.
    for (const target of listOtherTargets(samples, hasNewKinds ? new Set() : held))
      if ((await this.#hold(target)) === 'blocked') return false;
    if (!this.#parts.database.dropsPackets && this.#parts.server.restarter === null) return true;
    // Only an open connection can lose its packets, so the server first has to replace those of the held queries.
    if (!(await this.#awaitPass())) return false;
    if (this.#hasKeepalive) await this.#awaitLoops(samples);
    return true;
  }

  /** Probes can pass while a loop of the server still waits for keepalive on a connection of its own. */
  async #awaitLoops({ idle }: QuerySamples): Promise<void> {
    const { prober, database, server } = this.#parts;
    const beganMs = prober.nowMs;
    const awaitGate = (isDone: (view: GateView) => boolean, withinMs: number): Promise<boolean> =>
      prober.until(async () => {
        this.#showWait('waiting for the server to replace its connections', beganMs);
        return server.exit !== null || isDone(await database.viewGate());
      }, withinMs);
    await this.watch();
    await awaitGate(
      ({ waiting }) => !waiting.some(({ loss }) => this.#isTimely(loss?.keepaliveMs)),
      this.waitMs,
    );
    await awaitGate(({ kinds }) => idle.every((kind) => kinds.includes(kind)), loopPauseMs);
  }

  #isTimely(keepaliveMs: number | null | undefined): boolean {
    return (keepaliveMs ?? Infinity) <= keepaliveWaits * this.waitMs;
  }

  /** A request is `gone` only if probes pass without it. An earlier hold can also make them fail, as with a circuit breaker. */
  async #hold(target: KindTarget | OtherTarget): Promise<'held' | 'gone' | 'blocked'> {
    const { prober, database, isSecondStore, progress } = this.#parts;
    // Probes also pass while a server avoids its second store, so they do not show that a usual request is gone.
    const isAwaited = isSecondStore && 'kind' in target;
    for (let tries = 0; tries < maxTries && (await this.#awaitPass()); tries += 1) {
      const before = prober.probes.length;
      progress(`the proxy holds query ${this.#queries + 1}`);
      await this.#arm(target);
      if (await this.probeUntil(({ held }) => held > 0, isAwaited ? this.waitMs : cachedMs)) {
        this.#queries += 1;
        // A timeout of the client itself ends both moments alike, so only keepalive calls for the second.
        if (!this.#isTimely((await database.viewGate()).keepaliveMs)) return 'held';
        this.#hasKeepalive = true;
        return (await this.#repeatUnacknowledged()) ? 'held' : 'blocked';
      }
      if (prober.probes.slice(before).every(({ exit }) => exit === 0)) return isAwaited ? 'blocked' : 'gone';
    }
    return 'blocked';
  }

  /** The gate cannot recognize each request whose packets are lost, so a probe that fails has met the loss too. */
  async #repeatUnacknowledged(): Promise<boolean> {
    if (!(await this.#awaitPass())) return false;
    this.#parts.progress(`the proxy drops the packets of query ${this.#queries}`);
    await this.#arm('unacknowledged');
    await this.probeUntil(({ held }, probe) => held > 0 || hasFailed(probe), cachedMs);
    return true;
  }

  /** Returns whether the server is ready for the next hold. */
  async #awaitPass(): Promise<boolean> {
    if (this.#queries === 0) return true;
    if (!(await this.#awaitTimeout())) return false;
    return this.#parts.server.restarter === null || (await this.#awaitHeldQueries());
  }

  /** A held query can take the last worker or connection, or keep a lock, until its timeout. */
  async #awaitTimeout(): Promise<boolean> {
    const { prober } = this.#parts;
    const beganMs = prober.nowMs;
    let isSilent = false;
    return await this.probeUntil(async (_, { exit, fromMs }) => {
      if (exit === 0) return true;
      this.#showWait(`waiting for a timeout of query ${this.#queries}`, beganMs);
      const hangs = exit === null && prober.nowMs > fromMs + prober.patienceMs;
      // A watchdog on another connection may be the only timeout, and a real freeze would silence that too.
      if (!isSilent && (hangs || prober.nowMs > beganMs + this.waitMs / 2)) {
        isSilent = true;
        await this.#arm('old');
      }
      return false;
    }, this.waitMs);
  }

  /** If a later query makes the server exit, the restart also cures a hang of the earlier ones. So each has to end by itself first. */
  async #awaitHeldQueries(): Promise<boolean> {
    const beganMs = this.#parts.prober.nowMs;
    // Each further query that the gate held would need the time of its own timeout.
    await this.watch();
    return await this.probeUntil(({ waiting }, { exit }) => {
      this.#showWait(`waiting for a timeout of query ${this.#queries}`, beganMs);
      return exit === 0 && waiting.every((request) => this.isHeartbeat(request));
    }, this.waitMs);
  }

  /** Each probe takes one more connection, until the pool has to open one. */
  async #holdLogin(): Promise<boolean> {
    const { prober, database, server } = this.#parts;
    const beganMs = prober.nowMs;
    for (let seen = await database.viewGate(); seen.logins === 0;) {
      if (prober.nowMs > beganMs + this.waitMs || server.exit !== null) return false;
      this.#showWait('the proxy waits for a new connection', beganMs);
      const [before, probe] = [seen.held, await prober.single(0)];
      const hasEnded = (): boolean => probe.exit !== null && prober.nowMs > probe.fromMs + pauseMs;
      await prober.until(
        async () => (seen = await database.viewGate()).held > before || hasEnded(),
        prober.patienceMs,
      );
    }
    return true;
  }

  /** Starts one probe after the other for `forMs`, and gives each the time for a timeout. */
  async probeUntil(
    isDone: (view: GateView, probe: ProbeRun) => boolean | Promise<boolean>,
    forMs: number,
  ): Promise<boolean> {
    const { prober, database, server } = this.#parts;
    const tryProbe = async (): Promise<'done' | 'stuck' | null> => {
      const probe = await prober.single(0);
      const poll = async (): Promise<boolean> => isDone(await database.viewGate(), probe);
      await prober.until(() => probe.exit !== null || server.exit !== null || poll(), this.waitMs);
      if (await poll()) return 'done';
      return probe.exit === null || server.exit !== null ? 'stuck' : null;
    };
    return (await prober.until(tryProbe, forMs, pauseMs)) === 'done';
  }

  #showWait(what: string, beganMs: number): void {
    const { prober, progress } = this.#parts;
    progress(describeWait(what, prober.nowMs - beganMs, this.waitMs));
  }

  #arm(holds: GateTarget | null): Promise<void> {
    return this.#parts.database.setGate({ ...this.#rule, holds });
  }
}
