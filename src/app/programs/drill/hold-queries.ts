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

/** Returns whether any request waits, or `unused` if the probes ask these nodes nothing. The caller opens the gate again. */
export async function holdQueries(
  prober: Prober,
  cluster: DrilledCluster,
  nodes: readonly NodeId[],
): Promise<boolean | 'unused'> {
  let seen: GateView = { requests: [], held: 0 };
  /** False if the probe does not get as far, because it waits for a worker or a lock that an earlier one has. */
  const probeWith = async (holds: RequestPlace | null): Promise<boolean> => {
    const { held } = seen;
    const hasFired = async (): Promise<boolean> => (seen = await cluster.viewGate()).held > held;
    await cluster.setGate({ nodes, holds });
    for (const endMs = prober.nowMs + cachedMs; ; await prober.wait(100)) {
      const probe = await prober.single(0);
      const isOver = async (): Promise<boolean> => probe.exit !== null || (holds !== null && hasFired());
      if (!(await prober.until(isOver, held === 0 ? firstProbeMs : prober.patienceMs))) return false;
      await hasFired();
      if (seen.requests.length > 0 || prober.nowMs > endMs) return true;
    }
  };
  await probeWith(null);
  if (seen.requests.length === 0) return 'unused';
  const endMs = prober.nowMs + longestMs;
  for (const place of listPlaces(seen.requests))
    if (!(await probeWith(place)) || (seen.held > 0 && prober.nowMs > endMs)) break;
  return seen.held > 0;
}

/**
 * Begins with the last request of each connection, because a server with one worker gets only to the first place. The very
 * first request is always among them, as a probe may make fewer requests than the counted one.
 */
export function listPlaces(requests: readonly number[]): readonly RequestPlace[] {
  const places: RequestPlace[] = [];
  const longest = requests.reduce((a, b) => Math.max(a, b));
  for (let back = 0; back < longest; back += 1)
    for (let at = requests.length - 1; at >= 0 && places.length < mostPlaces; at -= 1) {
      const nth = requests[at]! - back;
      if (nth > 0) places.push({ nth, skip: requests.slice(0, at).filter((count) => count >= nth).length });
    }
  return places.some(({ nth, skip }) => nth === 1 && skip === 0) ? places : [...places, { nth: 1, skip: 0 }];
}
