/**
 * Reads one round of status probes of a multi-leader cluster: which node leads each region, which regions reach each other,
 * and how the nodes differ. A node's `have` is the version vector of the changes that it has applied. A node whose `have`
 * lacks changes is merely behind ("n2 lacks 3 changes"), but two nodes with the same `have` and different digests have
 * diverged.
 */
import { count, someOf } from '../../../lib/text.ts';
import type { NodeId } from '../../node-id.ts';
import { currentLeader } from '../../single-leader/operator/promotion.ts';
import {
  countLacking,
  includesClock,
  joinClocks,
  meetClocks,
  type VersionVector,
} from '../../causality/version-vector.ts';
import type { MultiLeaderSettings } from '../settings.ts';
import type { MultiLeaderStatus } from '../status.ts';
import { findReached } from '../topology.ts';
import type { DigestSample, RoundSamples } from '../../status/comparisons.ts';
import { type NodeDifference, differAt } from '../../status/observer.ts';

export interface RegionNode {
  readonly id: NodeId;
  readonly status: MultiLeaderStatus;
}

/** A region, as snapshots contain it. */
export interface RegionView {
  readonly name: string;
  readonly nodes: readonly NodeId[];
  /** Null: no leader answers. */
  readonly leader: NodeId | null;
  readonly offline: boolean;
  /** Its edges in the topology. */
  readonly sendsTo: readonly string[];
  /** The regions to which a path of running, online leaders leads. Network faults do not count. */
  readonly reaches: readonly string[];
}

/** The responses to one round of probes. */
export interface RegionRound {
  readonly settings: MultiLeaderSettings;
  readonly answered: readonly RegionNode[];
  readonly regions: readonly RegionView[];
  /** The leader of each region that has one. */
  readonly leaders: readonly RegionNode[];
  /** All changes that the nodes have together. */
  readonly all: VersionVector;
}

export function readRound(answered: readonly RegionNode[], settings: MultiLeaderSettings): RegionRound {
  const { regions: regionMap, edges, offline } = settings;
  const withLeaders = regionMap.names.map((name) => {
    const leader = currentLeader(answered.filter(({ id }) => regionMap.regionOf(id) === name))?.id ?? null;
    return { name, nodes: regionMap.nodesIn(name), leader, offline: offline.includes(name) };
  });

  const active = new Set(withLeaders.filter(isActiveRegion).map(({ name }) => name));
  const working = edges.filter(({ from, to }) => active.has(from) && active.has(to));
  const regions = withLeaders.map((region) => {
    const reached = findReached(working, region.name);
    return {
      ...region,
      sendsTo: edges.filter(({ from }) => from === region.name).map(({ to }) => to),
      reaches: regionMap.names.filter((name) => name !== region.name && reached.has(name)),
    };
  });

  const leaders = withLeaders.flatMap(({ leader }) => answered.filter(({ id }) => id === leader));
  return {
    settings,
    answered,
    regions,
    leaders,
    all: answered.map(({ status }) => status.totals.have).reduce(joinClocks, []),
  };
}

export function isActiveRegion({ leader, offline }: Pick<RegionView, 'leader' | 'offline'>): boolean {
  return leader !== null && !offline;
}

/** The leaders that lack writes of this leader's region which this leader has already trimmed from its log. */
export function findBeyondLog(
  { id, status }: RegionNode,
  { leaders, settings: { regions } }: RegionRound,
): readonly NodeId[] {
  if (status.role !== 'leader') return [];
  const trimmedOfRegion = status.trimmed.filter(
    ([actor]) => regions.regionOfActor(actor) === regions.regionOf(id),
  );
  return leaders
    .filter((other) => !includesClock(other.status.totals.have, trimmedOfRegion))
    .map((other) => other.id);
}

/**
 * Whether a node's data reflect exactly its `have`: it is not still copying a snapshot, waiting for the conflict handler, or
 * in the middle of a merge.
 */
function isComparable({ status: { totals, applied } }: RegionNode): boolean {
  return applied.index > 0 && totals.postponed === 0 && totals.isMerging !== true;
}

/** Describes two nodes that have applied the same changes, and differ all the same. Null: there are none. */
export function findDivergence(answered: readonly RegionNode[]): NodeDifference | null {
  const byChanges = Map.groupBy(answered.filter(isComparable), ({ status }) => String(status.totals.have));
  for (const [first, ...others] of byChanges.values()) {
    for (const { id, status } of others) {
      const both = `and ${id} have the same changes`;
      if (status.totals.digest !== first!.status.totals.digest)
        return differAt(first!.id, `${both}, but different values`);
      if (status.totals.answers !== first!.status.totals.answers)
        return differAt(first!.id, `${both}, but the handler gave them different answers`);
    }
  }
  return null;
}

/** The digest of each node, for the search for a divergence. Digests are compared only at an equal `point`, here the `have`. */
export function sampleRegions({ answered, regions }: RegionRound): RoundSamples {
  const samples = new Map<NodeId, readonly DigestSample[]>();
  for (const { id, status } of answered.filter(isComparable)) {
    const { have, digest, answers } = status.totals;
    const region = regions.length > 1 ? regions.find(({ nodes }) => nodes.includes(id))?.name : undefined;
    samples.set(id, [
      { point: String(have), at: countLacking([], have), value: `${digest} ${answers}`, region },
    ]);
  }
  return samples;
}

/** Describes work that is left before the nodes can be equal. Null: there is none. */
export function findBacklog({ answered, leaders, all, settings }: RegionRound): NodeDifference | null {
  for (const node of answered) {
    const { id, status } = node;
    const lacks = countLacking(status.totals.have, all);
    const why = settings.offline.length === 0 ? '' : ` (offline: ${someOf(settings.offline)})`;
    if (lacks > 0) return differAt(id, `lacks ${count(lacks, 'change')}${why}`);
    if (status.role === 'leader' && !leaders.includes(node)) return differAt(id, 'still leads an old epoch');
    if (status.rewinding) return differAt(id, 'has yet to compare logs with its leader');
    if (status.salvaging > 0)
      return differAt(id, `has yet to return ${count(status.salvaging, 'change')} from before a failover`);
    if (status.totals.postponed > 0)
      return differAt(id, `has yet to run the handler for ${count(status.totals.postponed, 'key')}`);
  }
  return null;
}

/**
 * Counts the changes of `seen` that no node has or can get back. All nodes must have answered. Null while a node may
 * still return changes from before a failover.
 */
export function countLostChanges({ answered, all }: RegionRound, seen: VersionVector): number | null {
  // A failover cuts changes off the old leader's log (`cut`). They can come back if that node is resending them, or if
  // another node has some of them, or of their causes, that its region still lacks.
  const mayReturn = answered.some(
    ({ status }) => status.salvaging > 0 || !includesClock(status.totals.have, meetClocks(all, status.cut)),
  );
  // A node that is still rewinding its log may have cut changes that it does not report yet.
  return mayReturn || answered.some(({ status }) => status.rewinding) ? null : countLacking(all, seen);
}
