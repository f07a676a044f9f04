/** Draws the settings and the clients' habits of one leaderless run from its seed, such as `n=3 w=quorum r=one`. */
import type { Rng } from '../../../lib/rng.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { WorkloadOptions } from '../clients.ts';
import { drawConditions, drawWorkload, type SimOptions } from '../options.ts';
import type { LeaderlessHabits } from './client.ts';
import type { Regions } from '../../../model/regions.ts';
import { leaderlessActions } from './operator.ts';

export interface LeaderlessSimOptions extends SimOptions {
  readonly workload: WorkloadOptions & LeaderlessHabits;
}

export function drawLeaderlessOptions(rng: Rng, nodes: readonly NodeId[]): LeaderlessSimOptions {
  const conditions = drawConditions(rng, nodes, leaderlessActions);
  return {
    modeOptions: drawModeOptions(rng.fork('settings'), nodes.length, conditions.regions),
    ...conditions,
    workload: drawWorkload(rng.fork('workload'), drawHabits),
  };
}

export function describeLeaderlessOptions({ workload }: LeaderlessSimOptions): readonly string[] {
  const { identified, remembering, levels, named, partitions, deleting } = workload;
  return [
    `habits    identified ${identified}, remembering ${remembering}, levels ${levels}, named ${named}, partitions ${partitions}, deleting ${deleting}`,
  ];
}

function drawModeOptions(
  rng: Rng,
  members: number,
  regions: Regions | null,
): Readonly<Record<string, string>> {
  // In a cluster with regions, most seeds give each region its own number of replicas, such as `n=east:2,west:1`.
  const regionOfEachNode = Object.values(rng.chance(0.7) ? (regions?.of ?? {}) : {});
  const counts = Array.from(Map.groupBy(regionOfEachNode, String), ([name, nodes]) => ({
    name,
    count: rng.between(1, Math.min(3, nodes.length)),
  }));
  const isRegional = counts.length > 0;
  const n = isRegional ? counts.reduce((sum, { count }) => sum + count, 0) : drawReplicaCount(rng, members);

  const level = (): string => {
    if (isRegional && rng.chance(0.6)) return rng.pick(['local-quorum', 'each-quorum']);
    return rng.pick(['quorum', 'quorum', 'one', 'all', String(rng.between(1, n))]);
  };
  const versions = rng.chance(0.15)
    ? rng.pick(['vectors', 'single'])
    : rng.pick(['dotted', 'dotted', 'dotted', 'lww']);
  return {
    n: counts.map(({ name, count }) => `${name}:${count}`).join() || String(n),
    w: level(),
    r: level(),
    versions,
    coordinator: versions === 'lww' ? rng.pick(['home', 'any']) : 'home',
    'anti-entropy': rng.pick(['off', 'off', '300ms', '2s']),
    sloppy: rng.pick(['off', 'on']),
    'sloppy-reads': rng.pick(['off', 'off', 'on']),
    'hint-ttl': rng.pick(['3h', '3h', '1s']),
    'read-repair': rng.pick(['async', 'async', 'sync', 'sync', 'off']),
    // A forwarded write takes six messages, each up to 110 ms between distant regions.
    'write-timeout': rng.pick(['1s', '1s', '5s']),
    'election-timeout': rng.pick(['600ms', '1500ms']),
  };
}

function drawReplicaCount(rng: Rng, members: number): number {
  const min = Math.min(members, rng.pick([1, 2, 3, 3, 3]));
  const max = Math.min(members, rng.pick([3, 5]));
  return rng.between(min, max);
}

function drawHabits(rng: Rng): LeaderlessHabits {
  return {
    identified: rng.pick([0, 0.5, 1]),
    remembering: rng.pick([0, 0.5, 1]),
    levels: rng.pick([0, 0, 0.3]),
    partitions: rng.pick([1, 4, 256]),
    deleting: rng.pick([0.2, 0.2, 0.6]),
    named: rng.pick([0, 0, 0.3]),
  };
}
