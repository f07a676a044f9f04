/**
 * The nodes in a frame of a film come from different snapshots. This file brings their logs to the moment of the frame,
 * and derives each lag from these lengths, so that the boxes cannot contradict each other.
 */
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { findApplying, type CopyEvidence } from './copies.ts';

export interface AlignedLogs {
  readonly snapshot: Snapshot;
  /** The entries that the log of each node has more or fewer than its view in the snapshot says. */
  readonly logShifts: ReadonlyMap<NodeId, number>;
}

/** If the film lacks some writes, as under load, all logs are those of the last probe, which `findProbed` gives. */
export function alignLogs(
  snapshot: Snapshot,
  done: number,
  evidence: CopyEvidence,
  findProbed: (id: NodeId) => NodeView | undefined,
): AlignedLogs {
  const { now, deliveries, isLoaded } = evidence;
  const { picture } = now.kind.descriptor.fields;
  const measure = (view: NodeView | undefined): number | null => {
    const log = view?.role == null ? undefined : picture.sketch({ ...view }, snapshot.options).log;
    return log?.isForked === false ? log.length : null;
  };
  const hasAllWrites =
    picture.hasWrite !== undefined &&
    !isLoaded &&
    deliveries.every(({ shard, isWhole }) => isWhole || shard > 0);
  const [lengths, logShifts] = [new Map<NodeId, number>(), new Map<NodeId, number>()];
  for (const view of snapshot.nodes) {
    const length = measure(view);
    if (length === null) continue;
    const shift = hasAllWrites
      ? countShift(view, done, evidence)
      : (measure(findProbed(view.id)) ?? length) - length;
    logShifts.set(view.id, shift);
    lengths.set(view.id, length + shift);
  }
  const { writers } = snapshot.health.shards[0]!;
  const end = lengths.get(writers[0] ?? '') ?? Math.max(...lengths.values());
  const nodes = snapshot.nodes.map((view) => {
    if (!lengths.has(view.id)) return view;
    const follows = now.kind.rules.hasCommonLog && view.role !== 'leader';
    const behind = follows ? Math.max(0, end - lengths.get(view.id)!) : null;
    // With several shards, the picture reads the first replica instead of the node.
    return {
      ...view,
      behind,
      replicas: view.replicas.with(0, { ...view.replicas[0]!, behind, troubles: view.troubles }),
    };
  });
  return { snapshot: { ...snapshot, nodes }, logShifts };
}

/** A view is older or newer than the moment, and its position tells which of the film's writes it counts. */
function countShift(view: NodeView, done: number, evidence: CopyEvidence): number {
  const { now, before, happenings } = evidence;
  const applying = findApplying(evidence, view.id);
  if (applying === 'late') return 0;
  const deliveries = evidence.deliveries.filter(({ shard }) => shard === 0);
  const positions = [...new Set(deliveries.flatMap(({ writes }) => writes.map(({ at }) => at)))];
  const isIn = (one: NodeView | undefined, at: string): boolean =>
    one?.role != null && now.kind.descriptor.fields.picture.hasWrite!({ ...one }, at) === true;
  const sent = happenings
    .slice(0, done + 1)
    .flatMap((one) =>
      'message' in one && one.message.shard === 0 && one.message.from === view.id ? one.message.writes : [],
    );
  const start = before.snapshot.nodes.find(({ id }) => id === view.id);
  const hasByNow = (at: string): boolean => {
    if (sent.some((one) => one.at === at)) return true;
    const first = deliveries.find(
      ({ node, writes }) => node === view.id && writes.some((one) => one.at === at),
    );
    const isOwn = first !== undefined && happenings[first.done - 1]!.kind === 'store';
    if (first === undefined || (applying === 'ordered' && !isOwn)) return isIn(view, at);
    return first.done <= done || isIn(start, at);
  };
  return positions.filter(hasByNow).length - positions.filter((at) => isIn(view, at)).length;
}
