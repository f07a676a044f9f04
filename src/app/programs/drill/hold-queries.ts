/**
 * A node that freezes between two probes tests only the first step of the next one. That is often a login or a check of the
 * connection, whose timeout the queries lack. So before a freeze, one probe counts the requests to the database, and each
 * further probe is stopped at another of them. All these requests stay without an answer.
 */
import type { GateView, RequestPlace } from '../../../model/query-gate.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { DrilledCluster } from './drilled-cluster.ts';
import { firstProbeMs, type Prober } from './prober.ts';

/** Each held request takes a connection of the server's pool. */
const mostPlaces = 12;
/** A cache may answer some probes without the database. */
const cachedMs = 3000;
/** A server with one worker needs a timeout for each place. */
const longestMs = 10_000;
/** A slower loop of a server seldom gets in the way of a probe. */
const serverLoopMs = 250;
/** A login and a query take fewer requests. A connection that makes more stays open, so any of them serves. */
const mostLoopRequests = 8;

/** Returns whether any request waits, or `unused` if the probes ask these nodes nothing. The caller opens the gate again. */
export async function holdQueries(
  prober: Prober,
  cluster: DrilledCluster,
  nodes: readonly NodeId[],
  mayBeWorker: boolean,
): Promise<boolean | 'unused'> {
  let seen: GateView = { requests: [], held: 0 };
  /** Returns a test of whether the rule has fired. */
  const arm = async (holds: RequestPlace | null): Promise<() => Promise<boolean>> => {
    await cluster.setGate({ nodes, holds });
    const before = seen.held;
    return async () => (seen = await cluster.viewGate()).held > before;
  };
  const probeWith = async (holds: RequestPlace | null): Promise<void> => {
    // A probe may wait for a worker or a lock that a held request has.
    const withinMs = seen.held === 0 ? firstProbeMs : prober.patienceMs;
    const hasFired = await arm(holds);
    for (const endMs = prober.nowMs + cachedMs; ; await prober.wait(100)) {
      const probe = await prober.single(0);
      const isOver = await prober.until(
        () => probe.exit !== null || (holds !== null && hasFired()),
        withinMs,
      );
      await hasFired();
      if (!isOver || seen.requests.length > 0 || prober.nowMs > endMs) return;
    }
  };
  /** The gate cannot tell who sends a request. So the program's own loops come first, while no probe runs. */
  const holdLoops = async (loopMs: number): Promise<void> => {
    const look = await arm(null);
    await prober.wait(loopMs);
    await look();
    const nth = Math.min(mostLoopRequests, findLongest(seen.requests));
    if (nth === 0) return;
    const endMs = prober.nowMs + longestMs / 2;
    // A loop may use two connections in each turn.
    for (let held = 0; held < mostPlaces / 2 && prober.nowMs < endMs; held += 1)
      if (!(await prober.until(await arm({ nth, skip: held % 2 }), 2 * loopMs))) return;
  };
  await holdLoops(mayBeWorker ? prober.patienceMs : serverLoopMs);
  await probeWith(null);
  if (seen.requests.length === 0) return seen.held > 0 || 'unused';
  const endMs = prober.nowMs + longestMs;
  for (const place of listPlaces(seen.requests))
    if (seen.held === 0 || prober.nowMs < endMs) await probeWith(place);
  return seen.held > 0;
}

function findLongest(requests: readonly number[]): number {
  return requests.reduce((a, b) => Math.max(a, b), 0);
}

/**
 * Begins with the last request of each connection, because a server with one worker gets only to the first place. The very
 * first request is always among them, as a probe may make fewer requests than the counted one.
 */
export function listPlaces(requests: readonly number[]): readonly RequestPlace[] {
  const places: RequestPlace[] = [];
  const longest = findLongest(requests);
  for (let back = 0; back < longest; back += 1)
    for (let at = requests.length - 1; at >= 0 && places.length < mostPlaces; at -= 1) {
      const nth = requests[at]! - back;
      if (nth > 0) places.push({ nth, skip: requests.slice(0, at).filter((count) => count >= nth).length });
    }
  return places.some(({ nth, skip }) => nth === 1 && skip === 0) ? places : [...places, { nth: 1, skip: 0 }];
}
