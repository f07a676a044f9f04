import { connectivityOf, type Connectivity } from '../../faults/connectivity.ts';
import type { NodeView, Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { readLag, type ModePicture } from '../../replication/status/mode-picture.ts';
import { countMissed, roundMissed, type MissedWrites } from './missed-writes.ts';
import {
  addWriteSample,
  areWritesSteady,
  countsBytes,
  writesPerSecond,
  type WriteHistory,
} from './write-history.ts';

/**
 * Data from earlier snapshots, because a snapshot has no history: lag over time, the writes, and the last answer of
 * nodes that are silent now.
 */
export interface ScreenHistory {
  /** The number of the newest bucket. Bucket 0 begins at `up`. */
  readonly bucket: number;
  /**
   * The largest lag in each bucket, oldest first; without a log, the missed writes. The last value belongs to `bucket`.
   * Null: not known.
   */
  readonly lag: ReadonlyMap<NodeId, readonly (number | null)[]>;
  /** The lag in the newest snapshot. It lasts until the next one, unlike the peak of its bucket. */
  readonly newestLag: ReadonlyMap<NodeId, number | null>;
  /** The last answer of each node. */
  readonly seen: ReadonlyMap<NodeId, SeenNodeView>;
  readonly writes: WriteHistory;
  /** Only in a mode without a log, and only for the nodes that are stale, cut off from another one or down. */
  readonly missed: ReadonlyMap<NodeId, MissedWrites>;
  /** Until then the writes count as steady. Infinite while a fault keeps their clients from writing. */
  readonly steadyUntilMs: number;
  /** When the data of all nodes were last equal; null if the screen has not seen that. Infinite while they are. */
  readonly equalMs: number | null;
  /** The connectivity in the newest snapshot, and the faults and nodes that it follows from. */
  readonly network: { readonly stamp: string; readonly wires: Connectivity } | null;
}

export interface SeenNodeView {
  readonly node: NodeView;
  readonly tMs: number;
}

/** The number of events that a screen has; older ones are dropped. */
export const maxEvents = 2000;
export const bucketMs = 500;
export const maxBuckets = 240;
/** Steady writes have stopped after a pause of this length. */
const quietMs = 5000;

export const noHistory: ScreenHistory = {
  bucket: -1,
  lag: new Map(),
  newestLag: new Map(),
  seen: new Map(),
  writes: [],
  missed: new Map(),
  steadyUntilMs: -Infinity,
  equalMs: null,
  network: null,
};

export function remember(history: ScreenHistory, snapshot: Snapshot, picture: ModePicture): ScreenHistory {
  const { tMs, nodes } = snapshot;
  const bucket = Math.max(history.bucket, Math.floor(tMs / bucketMs));
  const before = advance(history, tMs);
  const writes = addWriteSample(before.writes, snapshot, picture);
  const network = followNetwork(history, snapshot);
  const hasLog = picture.lagUnit !== undefined;
  const missed = hasLog
    ? before.missed
    : countMissed(before.missed, snapshot, picture, network.wires, writes);
  const lagOf = (node: NodeView): number | null =>
    node.role === null ? null : readLag(picture.sketch({ ...node }, snapshot.options), node.behind);
  const newestLag = new Map(
    nodes.map((node) => [node.id, hasLog ? lagOf(node) : roundMissed(missed.get(node.id))]),
  );
  const wasEqualMs = history.equalMs === Infinity ? tMs : history.equalMs;
  return {
    bucket,
    lag: new Map(
      [...newestLag].map(([id, lag]) => [id, withLag(before.lag.get(id), lag, bucket > history.bucket)]),
    ),
    newestLag,
    seen: new Map([...before.seen, ...nodes.flatMap((node) => seenOf(node, tMs))]),
    writes,
    missed,
    steadyUntilMs: findSteadyEnd(history.steadyUntilMs, writes, snapshot),
    equalMs: snapshot.divergence.state === 'equal' ? Infinity : wasEqualMs,
    network,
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

/** True while steady writes go on, and for a moment after them. */
export function hasSteadyWrites({
  history,
  nowMs,
}: {
  readonly history: ScreenHistory;
  readonly nowMs: number;
}): boolean {
  return nowMs < history.steadyUntilMs;
}

/**
 * True if the screen changes although no new data arrive, because a rate falls or a peak moves out of the sparkline.
 */
export function isMoving(history: ScreenHistory, nowMs: number, buckets: number): boolean {
  if (writesPerSecond(history.writes, nowMs) > 0) return true;
  return buckets > 0 && [...history.lag.values()].some((lags) => new Set(lags.slice(-buckets)).size > 1);
}

function findSteadyEnd(steadyUntilMs: number, writes: WriteHistory, snapshot: Snapshot): number {
  const { tMs } = snapshot;
  const wasSteady = tMs < steadyUntilMs;
  if (wasSteady && blocksWrites(snapshot)) return Infinity;
  const goesOn = wasSteady && (steadyUntilMs === Infinity || writes.at(-1)!.hasWrites);
  return goesOn || areWritesSteady(writes, countsBytes(snapshot)) ? tMs + quietMs : steadyUntilMs;
}

/** True if clients cannot write, so that a pause in the writes does not mean that they have stopped. */
function blocksWrites({ health, nodes }: Snapshot): boolean {
  const { writers, findings } = health.shards[0]!;
  const refuses = findings.some(
    ({ level, topic }) => level === 'bad' && (topic === 'refusal' || topic === 'no-writes'),
  );
  return writers.length === 0 || refuses || nodes.some(({ pending }) => (pending ?? 0) > 0);
}

/** The connectivity of fifty nodes is costly, and most snapshots change neither the faults nor the nodes. */
function followNetwork(
  { network }: ScreenHistory,
  snapshot: Snapshot,
): NonNullable<ScreenHistory['network']> {
  const stamp = [...snapshot.faults, ...snapshot.nodes].map(({ id }) => id).join();
  return network?.stamp === stamp ? network : { stamp, wires: connectivityOf(snapshot) };
}

function withLag(
  lags: readonly (number | null)[] = [],
  behind: number | null,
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
