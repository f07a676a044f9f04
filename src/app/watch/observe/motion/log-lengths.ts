/**
 * The nodes in a frame of a film come from different snapshots. This file brings their logs to the moment of the frame,
 * and derives each lag from these lengths, so that the boxes cannot contradict each other.
 */
import type { NodeView, Snapshot } from '../../../../model/snapshot.ts';
import type { ReplicaSketch } from '../../../../replication/status/mode-picture.ts';
import type { NodeId } from '../../../../replication/node-id.ts';
import { findView } from './compare-snapshots.ts';
import { findApplying, type CopyEvidence } from './copies.ts';
import type { Rewind } from './rewinds.ts';

type DrawnLog = NonNullable<ReplicaSketch['log']>;

export interface AlignedLogs {
  readonly snapshot: Snapshot;
  /** These replace the logs that the views in the snapshot have. */
  readonly logs: ReadonlyMap<NodeId, DrawnLog>;
}

/** If the film lacks some writes, as under load, all logs are those of the last probe, which `findProbed` gives. */
export function alignLogs(
  snapshot: Snapshot,
  done: number,
  evidence: CopyEvidence,
  findProbed: (id: NodeId) => NodeView | undefined,
): AlignedLogs {
  const { now, deliveries, happenings, isLoaded } = evidence;
  const { picture } = now.kind.descriptor.fields;
  const findLog = (view: NodeView | undefined): DrawnLog | undefined =>
    view?.role == null ? undefined : picture.sketch({ ...view }, snapshot.options).log;
  const hasAllWrites =
    picture.hasWrite !== undefined &&
    !isLoaded &&
    deliveries.every((one) => one.isWhole || one.shard > 0 || happenings[one.done - 1]!.kind === 'rewind');
  const logs = new Map<NodeId, DrawnLog>();
  for (const view of snapshot.nodes) {
    const log = findLog(view);
    if (log === undefined) continue;
    const probed = findLog(findProbed(view.id));
    const fitting = probed?.isForked === log.isForked ? probed : log;
    const length = hasAllWrites ? log.length + countShift(view, done, evidence) : fitting.length;
    logs.set(view.id, { ...log, length, ...followRewind(view.id, done, evidence) });
  }

  const { writers } = snapshot.health.shards[0]!;
  const lengths = logs.values().map(({ length, isForked }) => (isForked ? 0 : length));
  const end = logs.get(writers[0] ?? '')?.length ?? Math.max(...lengths);
  const nodes = snapshot.nodes.map((view) => {
    const log = logs.get(view.id);
    const common = log?.isForked === true ? findFork(view.id, evidence, findLog) : log?.length;
    if (log === undefined || common === undefined) return view;
    const follows = now.kind.rules.hasCommonLog && !writers.includes(view.id);
    const behind = follows ? Math.max(0, end - common) : null;
    const troubles = view.troubles?.filter((name) => name !== 'forked' || log.isForked) ?? null;
    // With several shards, the picture reads the first replica instead of the node.
    const replicas = view.replicas.with(0, { ...view.replicas[0]!, behind, troubles });
    return { ...view, behind, troubles, replicas };
  });
  return { snapshot: { ...snapshot, nodes }, logs };
}

function findRewind(id: NodeId, { happenings }: CopyEvidence): Rewind | undefined {
  return happenings.find((one): one is Rewind => one.kind === 'rewind' && one.node === id && one.shard === 0);
}

/** A rewind and the entries after it take only milliseconds, so no snapshot has the log in between. */
function followRewind(id: NodeId, done: number, evidence: CopyEvidence): Partial<DrawnLog> {
  const rewind = findRewind(id, evidence);
  if (rewind === undefined) return {};
  const own = evidence.deliveries.filter(({ node, shard }) => node === id && shard === 0);
  const at = own.findIndex((one) => evidence.happenings[one.done - 1] === rewind);
  const rewound = own[at]!.done;
  // The film lacks the writes of a load, so the log is then known only directly before and after the rewind.
  if (evidence.isLoaded && done !== rewound - 1 && done !== rewound) return {};
  const last = own.findLastIndex((one) => one.done <= done);
  if (last === at) return { length: rewind.newEnd.index, isForked: false };
  const hasNewLeader = evidence.happenings
    .slice(done, rewound)
    .every((one) => one.kind !== 'change' || one.changes.every(({ to }) => to !== 'leader'));
  return last === at - 1 && hasNewLeader ? { length: rewind.oldEnd.index, isForked: true } : {};
}

/** The number of entries that a forked log shares with that of the leader. */
function findFork(
  id: NodeId,
  evidence: CopyEvidence,
  findLog: (view: NodeView | undefined) => DrawnLog | undefined,
): number | undefined {
  const { snapshot } = evidence.now;
  const view = findView(snapshot, id);
  const end = findLog(findView(snapshot, snapshot.health.shards[0]!.writers[0] ?? ''))?.length;
  if (findLog(view)?.isForked !== true) return findRewind(id, evidence)?.newEnd.index;
  return end === undefined || view?.behind == null ? undefined : end - view.behind;
}

/** A view is older or newer than the moment, and its position tells which of the film's writes it counts. */
function countShift(view: NodeView, done: number, evidence: CopyEvidence): number {
  const { now, before, happenings } = evidence;
  const applying = findApplying(evidence, view.id);
  if (applying === 'late') return 0;
  const deliveries = evidence.deliveries.filter(
    (one) => one.shard === 0 && happenings[one.done - 1]!.kind !== 'rewind',
  );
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
