import type { NodeView, Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { PositionView } from '../../replication/log/position-view.ts';

/**
 * Data from earlier snapshots, because a snapshot has no history: lag over time, the rate of writes, and the last
 * answer of nodes that are silent now.
 */
export interface ScreenHistory {
  /** The number of the newest bucket. Bucket 0 begins at `up`. */
  readonly bucket: number;
  /** The largest lag in each bucket, in entries, oldest first. The last value belongs to `bucket`. Null: not known. */
  readonly lag: ReadonlyMap<NodeId, readonly (number | null)[]>;
  /** The lag in the newest snapshot. It lasts until the next one, unlike the peak of its bucket. */
  readonly newestLag: ReadonlyMap<NodeId, number | null>;
  /** The last answer of each node. */
  readonly seen: ReadonlyMap<NodeId, SeenNodeView>;
  /** The total number of writes at different times, newest last. */
  readonly writes: readonly Written[];
}

interface Written {
  readonly tMs: number;
  readonly count: number;
}

export interface SeenNodeView {
  readonly node: NodeView;
  readonly tMs: number;
}

/** The number of events that a screen has; older ones are dropped. */
export const maxEvents = 2000;
export const bucketMs = 500;
const maxBuckets = 240;
const rateMs = 2000;

export const noHistory: ScreenHistory = {
  bucket: -1,
  lag: new Map(),
  newestLag: new Map(),
  seen: new Map(),
  writes: [],
};

export function remember(history: ScreenHistory, snapshot: Snapshot): ScreenHistory {
  const { tMs, nodes } = snapshot;
  const bucket = Math.max(history.bucket, Math.floor(tMs / bucketMs));
  const before = advance(history, tMs);
  return {
    bucket,
    lag: new Map(
      nodes.map((node) => [node.id, withLag(before.lag.get(node.id), node, bucket > history.bucket)]),
    ),
    newestLag: new Map(nodes.map(({ id, behind }) => [id, behind])),
    seen: new Map([...before.seen, ...nodes.flatMap((node) => seenOf(node, tMs))]),
    writes: withWrite(before.writes, snapshot),
  };
}

/** Moves the time forward without a new snapshot. The lag of each node stays the same. */
export function advance(history: ScreenHistory, tMs: number): ScreenHistory {
  const bucket = Math.max(history.bucket, Math.floor(tMs / bucketMs));
  const steps = history.bucket < 0 ? 0 : Math.min(maxBuckets, bucket - history.bucket);
  if (steps === 0) return { ...history, bucket };
  const lag = new Map(
    [...history.lag].map(([id, lags]) => {
      const again = Array.from({ length: steps }, () => history.newestLag.get(id) ?? null);
      return [id, lags.concat(again).slice(-maxBuckets)] as const;
    }),
  );
  return { ...history, bucket, lag };
}

/** True for an engine whose positions are bytes. It does not count its writes. */
export function countsBytes(snapshot: Snapshot): boolean {
  return 'unit' in snapshot && snapshot.unit === 'byte';
}

function findLogEnd({ nodes, health }: Snapshot): number | null {
  const leader = nodes.find(({ id }) => id === health.shards[0]?.writers[0]);
  return (leader as { readonly received?: PositionView | null } | undefined)?.received?.index ?? null;
}

/** The recent rate of writes, or of the bytes of the log if the engine `countsBytes`. */
export function writesPerSecond({ writes }: ScreenHistory, nowMs: number): number {
  const last = writes.at(-1);
  if (last === undefined) return 0;
  const from = writes.findLast(({ tMs }) => tMs <= nowMs - rateMs) ?? writes[0]!;
  const spanMs = Math.max(nowMs - from.tMs, 1);
  return spanMs < 250 ? 0 : ((last.count - from.count) * 1000) / Math.max(spanMs, 1000);
}

/**
 * True if the screen changes although no new data arrive, because a rate falls or a peak moves out of the sparkline.
 */
export function isMoving(history: ScreenHistory, nowMs: number, buckets: number): boolean {
  if (writesPerSecond(history, nowMs) > 0) return true;
  return buckets > 0 && [...history.lag.values()].some((lags) => new Set(lags.slice(-buckets)).size > 1);
}

function withLag(
  lags: readonly (number | null)[] = [],
  { behind }: NodeView,
  isFirst: boolean,
): readonly (number | null)[] {
  const newest = isFirst ? null : (lags.at(-1) ?? null);
  // Keeps the largest lag of the bucket, so that no peak is lost between two frames.
  const maxLag = behind === null || newest === null ? (behind ?? newest) : Math.max(newest, behind);
  if (lags.length === 0) return [maxLag];
  return lags.at(-1) === maxLag ? lags : lags.with(lags.length - 1, maxLag);
}

function seenOf(node: NodeView, tMs: number): readonly (readonly [NodeId, SeenNodeView])[] {
  return node.role === null ? [] : [[node.id, { node, tMs }]];
}

/**
 * Adds the number of writes. If the number has fallen, there is a new leader or the cluster was reset, so the older
 * ones are dropped.
 */
function withWrite(writes: readonly Written[], snapshot: Snapshot): readonly Written[] {
  const { health, tMs } = snapshot;
  const count = countsBytes(snapshot) ? findLogEnd(snapshot) : (health.shards[0]?.writes ?? null);
  if (count === null) return [];
  const isSame = count >= (writes.at(-1)?.count ?? 0);
  return [...(isSame ? writes.filter((one) => one.tMs > tMs - 2 * rateMs) : []), { tMs, count }];
}
