import { shortDuration } from '../../../lib/duration.ts';
import type { NodeView } from '../../../model/snapshot.ts';
import { formatDistance } from '../../../replication/status/distance.ts';
import { readLag, type ReplicaSketch } from '../../../replication/status/mode-picture.ts';
import { ordinaryLagMs } from '../../../replication/status/observer.ts';
import { roundMissed } from '../missed-writes.ts';
import { shortBytes } from '../node-words.ts';
import type { Scene } from '../scene.ts';
import { findOldestMissingWrite, positionsOf } from '../write-history.ts';

/** How far a node is behind, in the unit of the log and in time. Without a log: the writes that it has missed. */
export interface NodeLag {
  readonly amount: number | null;
  /** The age of the oldest write that it lacks; 0 if it lacks none. */
  readonly ms: number;
  /** The lag is longer than `ms`, because it began before the screen was opened. */
  readonly isLowerBound: boolean;
}

/** Null if the node does not answer. */
export function sketchOf(node: NodeView, scene: Scene): ReplicaSketch | null {
  if (node.role === null) return null;
  const { kind, snapshot } = scene;
  const leader = snapshot.nodes.find(({ id, role }) => role !== null && id === findLeader(scene));
  return kind.descriptor.fields.picture.sketch({ ...node }, snapshot.options, leader && { ...leader });
}

export function lagUnitOf({ kind }: Scene): string | undefined {
  return kind.descriptor.fields.picture.lagUnit;
}

/** The node that takes all writes; undefined if there is none, or the mode has several. */
export function findLeader({ kind, snapshot }: Scene): string | undefined {
  return kind.descriptor.leaderPer === 'shard' ? snapshot.health.shards[0]!.writers[0] : undefined;
}

export function findSilentLeader({ kind, snapshot }: Scene): string | undefined {
  return kind.descriptor.leaderPer === 'shard' ? snapshot.health.shards[0]!.silentWriters?.[0] : undefined;
}

export function measureLag(node: NodeView, scene: Scene): NodeLag {
  const { history, snapshot, nowMs } = scene;
  if (lagUnitOf(scene) === undefined) {
    const missed = history.missed.get(node.id);
    const seenMs = nowMs - (missed?.sinceMs ?? nowMs);
    // The supervisor calls a node stale only after an ordinary lag, and does not say since when.
    const isLowerBound = sketchOf(node, scene)?.lag != null && missed?.estimate === null;
    return {
      amount: roundMissed(missed),
      ms: Math.max(seenMs, isLowerBound ? ordinaryLagMs : 0),
      isLowerBound,
    };
  }
  const sketch = sketchOf(node, scene);
  // The leader that answers in place of a silent one is a deposed one, and no measure for the others.
  const isDeposed = findSilentLeader(scene) !== undefined && findLeader(scene) !== undefined;
  const amount = sketch === null || isDeposed ? null : readLag(sketch, node.behind);
  if (sketch === null || amount === null || amount === 0) return { amount, ms: 0, isLowerBound: false };

  const oldest = findOldestMissingWrite(history.writes, positionsOf(sketch));
  // The lag belongs to the moment of the probe. Only if no snapshot follows has it grown since.
  const probedMs = Math.max(snapshot.tMs - (node.seenMs ?? 0), nowMs - ordinaryLagMs);
  const ms = oldest === null ? 0 : Math.max(0, probedMs - oldest.tMs);
  if (oldest === null || oldest.isSeen) return { amount, ms, isLowerBound: false };
  // The supervisor of a single leader has watched for longer, though less closely.
  return { amount, ms: sketch.lagMs ?? ms, isLowerBound: sketch.lagMs == null };
}

/** Probes are 200 ms apart, so the time is an estimate, and has no finer digit than tenths of a second. */
export function formatLagTime({ ms, isLowerBound }: NodeLag): string {
  const time = ms < 1000 ? `${(ms / 1000).toFixed(1)}s` : shortDuration(ms);
  if (isLowerBound) return `>${time}`;
  return ms < 100 ? '<0.1s' : `~${time}`;
}

/** A number in the unit of the log, without the noun: `366`, or `12K` for bytes. */
export function formatAmount(amount: number, scene: Scene): string {
  return lagUnitOf(scene) === 'byte' ? shortBytes(Math.round(amount)) : String(Math.round(amount));
}

/** The same with the noun: `366 entries`, or `12 KB`. */
export function formatCount(amount: number, scene: Scene): string {
  return formatDistance(amount, lagUnitOf(scene)!);
}

/** A position of the log as the engine writes it: `1362`, or `0/1331AC0`. */
export function formatLogPosition(position: number, { kind }: Scene): string {
  return kind.descriptor.fields.picture.formatPosition?.(position) ?? String(position);
}

/** The top of a graph is at least this, so that an ordinary lag of two entries does not fill it. */
export function minScaleOf(scene: Scene): number {
  return lagUnitOf(scene) === 'byte' ? 2000 : 20;
}
