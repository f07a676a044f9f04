import type { Recording } from '../../../cluster/recording/recording.ts';
import { AddressRoutes } from '../../../cluster/supervisor/addresses/address-routes.ts';
import { parseAddressBehaviour } from '../../../model/address.ts';
import type { ClusterEvent } from '../../../model/event.ts';
import type { ClusterKind } from '../../../cluster/servers/kind.ts';
import type { WriteObstacle } from '../../../replication/status/mode-page.ts';
import { shardsOf } from '../../../replication/shard.ts';
import type { TimeRange } from '../../report/page/page-data.ts';
import { isNamed } from '../../../replication/events/event.ts';
import { ReplayedCluster } from './replayed-cluster.ts';

export type WriteStop = TimeRange & { readonly why: string };

export interface WriteStops {
  /** The times in which some shard could take no write. They do not overlap. */
  readonly stops: readonly WriteStop[];
  /** The time in which a stale address sent new connections to an old leader, although there was a new one. */
  readonly staleAddressMs: number;
  /** The time in which writes needed the confirmation of a node that lags. */
  readonly lateWritesMs: number;
}

type Past = Pick<Recording, 'spec' | 'events' | 'snapshots'> & {
  /** The value of `--address` at the start of the range. */
  readonly address: string;
};

/** Replays the events, because a test write would change the user's data. A `reset` counts as no stop. */
export function findWriteStops(past: Past, kind: ClusterKind, range: TimeRange): WriteStops {
  const shards = shardsOf(past.spec.shards).map((shard) => replayShard(past, kind, shard, range));
  const stops = [...shards.flatMap((one) => one.stops), ...listHolds(past.events)];
  const stale = removeOverlaps(
    shards.flatMap((one) => one.stale),
    range,
  );
  const late = removeOverlaps(
    shards.flatMap((one) => one.late),
    range,
  );
  return {
    stops: removeOverlaps(stops, range),
    staleAddressMs: sumRanges(stale),
    lateWritesMs: sumRanges(late),
  };
}

export function sumRanges(ranges: readonly TimeRange[]): number {
  return Math.round(ranges.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0));
}

function replayShard(
  past: Past,
  kind: ClusterKind,
  shard: number,
  range: TimeRange,
): {
  readonly stops: readonly WriteStop[];
  readonly stale: readonly TimeRange[];
  readonly late: readonly TimeRange[];
} {
  const cluster = new ReplayedCluster(past.spec, kind, shard);
  const moments = [...past.events, ...past.snapshots].toSorted((a, b) => a.tMs - b.tMs);
  const routes = new AddressRoutes(() => 0);
  const obstacles: (WriteObstacle & { readonly fromMs: number; toMs: number })[] = [];
  const stale: TimeRange[] = [];
  const late: TimeRange[] = [];
  let { address } = past;
  let isResetting = false;
  for (const [i, moment] of moments.entries()) {
    const [fromMs, toMs] = [moment.tMs, moments[i + 1]?.tMs ?? range.toMs];
    if ('schema' in moment) cluster.takeSnapshot(moment);
    else {
      cluster.takeEvent(moment);
      isResetting ||= moment.name === 'reset';
      if (moment.name === 'address-set' && fromMs > range.fromMs)
        [address, routes.movesAtMs] = [moment.fields.behaviour, null];
    }
    const facts = { writers: cluster.listLeaders(), states: cluster.states, roles: {}, replicas: {} };
    routes.routeToLeader(
      facts,
      parseAddressBehaviour(isResetting || fromMs <= range.fromMs ? 'close' : address)!,
      fromMs,
    );
    if (routes.movesAtMs !== null && facts.writers.length > 0)
      stale.push({ fromMs, toMs: Math.min(toMs, routes.movesAtMs) });
    // The supervisor has a timer for this moment.
    if (routes.movesAtMs !== null && routes.movesAtMs <= toMs)
      routes.routeToLeader(facts, parseAddressBehaviour(address)!, toMs);
    const obstacle = cluster.findObstacle();
    isResetting &&= obstacle !== null || cluster.isStarting;
    if (!isResetting && cluster.waitsForLag()) late.push({ fromMs, toMs });
    if (obstacle === null || isResetting) continue;
    const last = obstacles.at(-1);
    if (last?.toMs === fromMs && last.why === obstacle.why) last.toMs = toMs;
    else obstacles.push({ ...obstacle, fromMs, toMs });
  }
  const stops = obstacles.map(({ why, fromMs, toMs, afterMs = 0, forMs = Infinity }) => ({
    why: past.spec.shards > 1 ? `${why} in a shard` : why,
    fromMs: fromMs + afterMs,
    toMs: Math.min(toMs, fromMs + forMs),
  }));
  return { stops, stale, late };
}

/** The supervisor measures its own switchovers. One that the servers carry out lasts from the order to its result. */
function listHolds(events: readonly ClusterEvent[]): readonly WriteStop[] {
  return events
    .filter(isNamed('promote', 'promoted', 'promote-failed'))
    .flatMap(({ name, tMs, fields }, i, { [i - 1]: order }) => {
      const heldMs = name === 'promote' ? undefined : fields.heldMs;
      if (heldMs !== undefined) return [{ why: 'switchover', fromMs: tMs - heldMs, toMs: tMs }];
      const isOrdered = name === 'promoted' && order?.name === 'promote' && order.fields.handover === true;
      return isOrdered ? [{ why: 'switchover', fromMs: order.tMs, toMs: tMs }] : [];
    });
}

function removeOverlaps<T extends TimeRange>(ranges: readonly T[], within: TimeRange): readonly T[] {
  const kept: T[] = [];
  for (const one of ranges.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const [fromMs, toMs] = [
      Math.max(one.fromMs, kept.at(-1)?.toMs ?? within.fromMs),
      Math.min(one.toMs, within.toMs),
    ];
    if (fromMs < toMs) kept.push({ ...one, fromMs, toMs });
  }
  return kept;
}
