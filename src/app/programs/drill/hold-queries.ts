/**
 * A node that freezes between two probes tests only the first step of the next one. That is often a login or a check of the
 * connection, whose timeout the queries lack. So before a freeze, the proxy leaves one request of each kind without an answer,
 * also those of the server's own loops, and at last the login of a new connection.
 */
import { exactDuration } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import type { GateRule, GateTarget, GateView, RequestKind } from '../../../model/query-gate.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { UserServer } from '../user-server.ts';
import type { DrilledCluster } from './drilled-cluster.ts';
import type { Prober } from './prober.ts';
import type { ProbeRun } from './recovery.ts';

/** A cache may answer some probes without the database. */
const cachedMs = 3000;
/** The time in which the loops of a server show up. A worker gets the patience of its probe. */
const serverLoopMs = 250;
/** Further requests with random parts only repeat a loop. */
const mostLoopRequests = 4;
/** Keeps probes that end at once from swamping the server. */
const pauseMs = 100;

interface HolderParts {
  readonly prober: Prober;
  readonly cluster: DrilledCluster;
  readonly server: UserServer;
  /** The longest timeout that the server may have. */
  readonly withinMs: number;
  progress(line: string): void;
}

/** The requests of the server during a probe, and those of its loops after that. */
interface Sample {
  readonly during: readonly RequestKind[];
  readonly after: readonly RequestKind[];
}

interface HoldResult {
  /** Why a recovery proves nothing; null if the server has met each fault. */
  readonly miss: string | null;
  readonly notes: readonly string[];
}

/** Steers the gate of the proxy in one scenario. The gate keeps its last rule until the next scenario. */
export class QueryHolder {
  readonly #parts: HolderParts;
  readonly #rule: Omit<GateRule, 'holds'>;

  constructor(parts: HolderParts, nodes: readonly NodeId[]) {
    this.#parts = parts;
    this.#rule = { nodes, pids: { drill: process.pid, server: parts.server.pid } };
  }

  /** Returns null if the server asks these nodes nothing. Otherwise all its requests to them wait from now on. */
  async holdEachKind(): Promise<HoldResult | null> {
    const { withinMs, progress } = this.#parts;
    const first = await this.#takeSample();
    if (first.during.length === 0) return null;
    const targets = listTargets(first, await this.#takeSample());
    const within = exactDuration(withinMs);
    let absent = 0;
    for (const [at, target] of targets.entries()) {
      progress(`the proxy holds query ${at + 1} of ${targets.length}`);
      if (at > 0 && !(await this.#awaitPass()))
        return {
          miss: `a query without an answer blocked the server for ${within}, so replab could not test its other queries`,
          notes: [],
        };
      await this.#arm(target);
      if (!(await this.#probeUntil(({ held }) => held > 0, cachedMs))) absent += 1;
    }
    progress('the proxy holds all queries, and waits for a new connection');
    const hasLogin = await this.#holdLogin();
    return {
      miss: hasLogin
        ? null
        : `the server opened no connection during ${within} of silence, so replab could not test its timeout to connect`,
      notes:
        absent === 0 ? [] : [`the server stopped sending ${count(absent, 'query')}, which the freeze missed`],
    };
  }

  /** Call this after the freeze. The gate then also counts the later requests on dead connections, and lets new ones pass. */
  holdOld(): Promise<void> {
    return this.#arm('old');
  }

  async #takeSample(): Promise<Sample> {
    const { prober, cluster, server } = this.#parts;
    const endMs = prober.nowMs + (server.mayBeWorker ? prober.patienceMs : serverLoopMs);
    await this.#arm(null);
    await this.#probeUntil(({ kinds }, { exit }) => exit !== null && kinds.length > 0, cachedMs);
    const during = (await cluster.viewGate()).kinds;
    await prober.wait(endMs - prober.nowMs);
    return { during, after: (await cluster.viewGate()).kinds.slice(during.length) };
  }

  /** A held query can take the last worker or connection, or keep a lock, until its timeout. */
  async #awaitPass(): Promise<boolean> {
    const { prober, withinMs } = this.#parts;
    const endMs = prober.nowMs + prober.patienceMs;
    let isSilent = false;
    return await this.#probeUntil(async (_, { exit }) => {
      // A watchdog on another connection may be the only timeout, and a real freeze would silence that too.
      if (exit !== 0 && !isSilent && prober.nowMs > endMs) {
        isSilent = true;
        await this.#arm('old');
      }
      return exit === 0;
    }, withinMs);
  }

  /** Each probe takes one more connection, until the pool has to open one. */
  async #holdLogin(): Promise<boolean> {
    const { prober, cluster, server, withinMs } = this.#parts;
    await this.#arm('all');
    const endMs = prober.nowMs + Math.max(withinMs, prober.patienceMs);
    for (let seen = await cluster.viewGate(); seen.logins === 0;) {
      if (prober.nowMs > endMs || server.exit !== null) return false;
      const [before, probe] = [seen.held, await prober.single(0)];
      const hasEnded = (): boolean => probe.exit !== null && prober.nowMs > probe.fromMs + pauseMs;
      await prober.until(
        async () => (seen = await cluster.viewGate()).held > before || hasEnded(),
        prober.patienceMs,
      );
    }
    return true;
  }

  /** Starts one probe after the other for `forMs`, and gives each the time for a timeout. */
  async #probeUntil(
    holds: (view: GateView, probe: ProbeRun) => boolean | Promise<boolean>,
    forMs: number,
  ): Promise<boolean> {
    const { prober, cluster, server, withinMs } = this.#parts;
    for (const endMs = prober.nowMs + forMs; ; await prober.wait(pauseMs)) {
      const probe = await prober.single(0);
      const look = async (): Promise<boolean> => holds(await cluster.viewGate(), probe);
      await prober.until(
        () => probe.exit !== null || server.exit !== null || look(),
        Math.max(withinMs, prober.patienceMs),
      );
      if (await look()) return true;
      if (probe.exit === null || server.exit !== null || prober.nowMs > endMs) return false;
    }
  }

  #arm(holds: GateTarget | null): Promise<void> {
    return this.#parts.cluster.setGate({ ...this.#rule, holds });
  }
}

/** A kind that comes only once has random parts, or belongs to some probes only. Its position among such requests finds it. */
export function listTargets(first: Sample, second: Sample): readonly GateTarget[] {
  const later = new Set([...second.during, ...second.after]);
  const except = [...new Set([...first.during, ...first.after])].filter((kind) => later.has(kind));
  const countIn = (kinds: readonly RequestKind[]): number =>
    kinds.filter((one) => !except.includes(one)).length;
  const countOthers = ({ during, after }: Sample): number =>
    countIn(during) + Math.min(mostLoopRequests, countIn(after));
  return [
    ...except.map((kind) => ({ kind })),
    ...Array.from({ length: Math.max(countOthers(first), countOthers(second)) }, (_, at) => ({
      nth: at + 1,
      except,
    })),
  ];
}
