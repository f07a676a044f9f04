/**
 * A snapshot says how far each log has come, but not when the writes were made. The screen finds that out from the
 * snapshots that it has seen. With these ends of the leader's log:
 *
 *     time   1.0s  1.2s  1.4s  1.6s
 *     end     100   120   140   160
 *
 * the cluster takes 100 writes a second, and a follower at 110 lacks a write of about 1.1s, so its lag is 0.5 s.
 */
import type { NodeView, Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ModePicture, ReplicaSketch } from '../../replication/status/mode-picture.ts';

/** A position in the writes of each origin. Where all nodes copy one log, that log is the only origin. */
export type Positions = Readonly<Record<string, number>>;

export interface WriteSample {
  /** When the nodes were probed. */
  readonly tMs: number;
  /** The furthest position of each origin, among the nodes that answered and a leader that has stopped answering. */
  readonly ends: Positions;
  /** The end of each log that has forked. Clients that stay with an old leader go on writing there. */
  readonly forkedEnds: Readonly<Record<NodeId, number>>;
  /** The last known count of the cluster itself, which a failover or a restart can lower. */
  readonly count: number | null;
  readonly answered: number;
  /** The writes since the first sample, or the bytes if the engine `countsBytes`. It never falls. */
  readonly total: number;
  /** Clients have written since the sample before. */
  readonly hasWrites: boolean;
}

/** The oldest first. */
export type WriteHistory = readonly WriteSample[];

const keptMs = 120_000;
const rateMs = 2000;
const minRateMs = 250;
/** The longest usual time between two rounds of probes. */
const longestRoundMs = 500;

/** True for an engine whose positions are bytes. It does not count its writes. */
export function countsBytes(snapshot: Snapshot): boolean {
  return 'unit' in snapshot && snapshot.unit === 'byte';
}

export function positionsOf({ have, log }: ReplicaSketch): Positions {
  return have ?? (log === undefined || log.isForked ? {} : { log: log.length });
}

export function addWriteSample(writes: WriteHistory, snapshot: Snapshot, picture: ModePicture): WriteHistory {
  const answering = snapshot.nodes.filter(({ role }) => role !== null);
  const ends: Record<string, number> = {};
  const forkedEnds: Record<NodeId, number> = {};
  for (const node of answering) {
    const sketch = picture.sketch({ ...node }, snapshot.options);
    const positions =
      sketch.silentLeaderEnd === undefined ? positionsOf(sketch) : { log: sketch.silentLeaderEnd };
    for (const [origin, position] of Object.entries(positions))
      ends[origin] = Math.max(ends[origin] ?? 0, position);
    if (sketch.log?.isForked === true) forkedEnds[node.id] = sketch.log.length;
  }

  // With several leaders, a silent node may have the newest writes of some origin.
  const last = writes.at(-1);
  if (answering.length < snapshot.nodes.length && snapshot.health.shards[0]!.soleCopies !== undefined)
    for (const [origin, end] of Object.entries(last?.ends ?? {}))
      ends[origin] = Math.max(ends[origin] ?? 0, end);

  const isBytes = countsBytes(snapshot);
  const counted = isBytes ? countBytes(snapshot, ends) : (snapshot.health.shards[0]?.writes ?? null);
  const count = counted ?? last?.count ?? null;
  // Without a log, the count is a sum over the nodes. One that answers again brings its earlier writes into it.
  const isComparable =
    last?.count != null && (picture.lagUnit !== undefined || answering.length <= last.answered);
  const growth = (isComparable ? Math.max(0, count! - last.count) : 0) + measureForkGrowth(last, forkedEnds);
  // Pings and checkpoints let a log of bytes grow too. A server has a digest only while its data stay the same.
  const hasWrites = growth > 0 && !(isBytes && answering.every(hasDigest));

  const tMs = Math.max(last?.tMs ?? 0, snapshot.tMs - (answering[0]?.seenMs ?? 0));
  const total = (last?.total ?? 0) + growth;
  const sample = { tMs, ends, forkedEnds, count, answered: answering.length, total, hasWrites };
  return [...writes.filter((one) => one === last || one.tMs > tMs - keptMs), sample];
}

/** The followers of an old leader copy its writes, so the largest growth counts, and not the sum. */
function measureForkGrowth(last: WriteSample | undefined, forkedEnds: WriteSample['forkedEnds']): number {
  return Math.max(0, ...Object.entries(forkedEnds).map(([id, end]) => end - (last?.forkedEnds[id] ?? end)));
}

function countBytes({ health }: Snapshot, ends: Positions): number | null {
  if (health.shards[0]!.writers.length === 0) return null;
  return Object.values(ends).reduce((sum, end) => sum + end, 0);
}

function hasDigest(node: NodeView): boolean {
  return 'digest' in node && node.digest !== null;
}

/**
 * When the writes began that `to` shows first. No snapshot is sent while nothing changes, so after a quiet time `from` can
 * be much older than they are.
 */
function findBeginning(from: WriteSample, to: WriteSample): number {
  return Math.max(from.tMs, to.tMs - (from.hasWrites ? 4 : 1) * longestRoundMs);
}

/** The total at any time, as if the writes between two samples were spread evenly. */
function totalAt(writes: WriteHistory, tMs: number): number {
  const before = writes.findLastIndex((one) => one.tMs <= tMs);
  const [from, to] = [writes[before], writes[before + 1]];
  if (from === undefined || to === undefined) return (from ?? to)?.total ?? 0;
  const beganMs = findBeginning(from, to);
  return from.total + ((to.total - from.total) * Math.max(0, tMs - beganMs)) / (to.tMs - beganMs);
}

/** A rate needs two counts from different times. `watch --once` has only one, and a cluster may give none. */
export function isRateMeasured(writes: WriteHistory): boolean {
  const first = writes.find(({ count }) => count !== null);
  return first !== undefined && writes.at(-1)!.tMs - first.tMs >= minRateMs;
}

/** The rate of writes, or of bytes if the engine `countsBytes`, in the `spanMs` before `nowMs`. */
export function writesPerSecond(writes: WriteHistory, nowMs: number, spanMs = rateMs): number {
  const fromMs = Math.max(nowMs - spanMs, writes[0]?.tMs ?? nowMs);
  if (nowMs - fromMs < minRateMs) return 0;
  return ((totalAt(writes, nowMs) - totalAt(writes, fromMs)) * 1000) / (nowMs - fromMs);
}

/**
 * True for a stream of writes, and false for a few single commands: five samples with writes within four seconds, or
 * two that have brought twenty writes.
 */
export function areWritesSteady(writes: WriteHistory, isBytes: boolean): boolean {
  const last = writes.at(-1);
  if (last?.hasWrites !== true) return false;
  const fromMs = last.tMs - 4000;
  const growing = writes.filter(({ tMs, hasWrites }) => hasWrites && tMs > fromMs).length;
  return growing >= 5 || (growing >= 2 && !isBytes && last.total - totalAt(writes, fromMs) >= 20);
}

/**
 * Estimates when the oldest write was made that a node at these positions lacks. `isSeen` is false if that was before the
 * first sample. Null: the node lacks nothing.
 */
export function findOldestMissingWrite(
  writes: WriteHistory,
  positions: Positions,
): { readonly tMs: number; readonly isSeen: boolean } | null {
  let oldest: ReturnType<typeof findOldestMissingWrite> = null;
  for (const [origin, end] of Object.entries(writes.at(-1)?.ends ?? {})) {
    const position = positions[origin] ?? 0;
    if (position >= end) continue;
    const before = writes.findLastIndex(({ ends }) => (ends[origin] ?? 0) <= position && isKnown(ends));
    if (before < 0) return { tMs: writes[0]!.tMs, isSeen: false };

    const [from, to] = [writes[before]!, writes.slice(before + 1).find(({ ends }) => isKnown(ends))!];
    const [fromEnd, toEnd] = [from.ends[origin] ?? 0, to.ends[origin] ?? 0];
    const roundMs = to.tMs - findBeginning(from, to);
    const tMs = to.tMs - (roundMs * (toEnd - position - 1)) / (toEnd - fromEnd);
    if (oldest === null || tMs < oldest.tMs) oldest = { tMs, isSeen: true };
  }
  return oldest;
}

/** A round in which no node answered says nothing about the ends. */
function isKnown(ends: Positions): boolean {
  return Object.keys(ends).length > 0;
}
