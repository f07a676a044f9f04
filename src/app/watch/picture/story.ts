import { isDeepStrictEqual } from 'node:util';
import { connectivityOf, type Connectivity } from '../../../faults/connectivity.ts';
import { wholeUnits } from '../../../lib/duration.ts';
import { ofShard } from '../../../model/shard-view.ts';
import type { FaultView, NodeView, ShardHealth, Snapshot } from '../../../model/snapshot.ts';
import type { ReplicaSketch } from '../../../replication/status/mode-picture.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { judgeState, type ShownState } from '../../text/replica-state.ts';
import { findWritten, isAcknowledgedWrite, listPossibleWrites } from '../observe/anomalies.ts';
import {
  identifyCopy,
  listHomeCopies,
  type Observation,
  type SeenKey,
  type SeenOperation,
  type SeenStore,
} from '../observe/observation.ts';
import { keepLastValues } from '../observe/old-values.ts';
import { asciiGlyphs, unicodeGlyphs, type Glyphs } from '../glyphs.ts';
import { hasConcurrentCopies, labelVersions } from './version-labels.ts';

export interface StoryOptions {
  readonly ascii: boolean;
  /** The observation of the step before. The picture stresses what has happened since. */
  readonly before?: Observation | undefined;
  readonly selected?: NodeId;
  /** The connectivity of the snapshot, if the caller has it already. */
  readonly wires?: Connectivity;
}

/** An observation, with the conclusions that several parts of the picture need. Its snapshot shows the first shard. */
export interface PictureStory extends Observation {
  readonly nodes: readonly StoryNode[];
  readonly keys: readonly StoryKey[];
  readonly shards: readonly ShardHealth[];
  /** The nodes as replicas of each further shard whose log is drawn. Null: not known. */
  readonly otherShards: readonly (readonly StoryNode[] | null)[];
  /** The stores outside the cluster, if any of them has changed since the observation before. */
  readonly changedStores: readonly SeenStore[];
  /** In modes with one leader: the node that led in the observation before, or last before that, as it was then. */
  readonly formerLeader: NodeView | null;
  /** The single commands that have begun or ended since the observation before; without one, the last command. */
  readonly news: readonly SeenOperation[];
  /** The lost writes that the observation before did not know as lost, or still saw at their node. */
  readonly newLosses: readonly SeenOperation[];
  /** The traps that have fired since the observation before; without one, all that have fired. */
  readonly firedTraps: readonly FaultView[];
  readonly hasBefore: boolean;
  readonly repairs: readonly SeenRepair[];
  /** The nodes that have dropped hints since the observation before. */
  readonly expiries: readonly NodeId[];
  readonly wires: Connectivity;
  readonly selected: NodeId | null;
  readonly ascii: boolean;
  readonly glyphs: Glyphs;
}

export interface StoryNode {
  readonly id: NodeId;
  readonly view: NodeView;
  readonly state: ShownState;
  /** It acts as a leader of the first shard, also if another node has replaced it. */
  readonly leads: boolean;
  /** It has only notes if the node did not answer. */
  readonly sketch: ReplicaSketch;
}

export interface StoryKey extends SeenKey {
  /** The nodes whose value is marked as different. Empty if all homes that were read agree. */
  readonly odd: readonly NodeId[];
  /** The nodes that had another value in the observation before. */
  readonly changed: readonly NodeId[];
  /** For each node, the version or the timestamp of each of its values. Empty if these would explain nothing. */
  readonly labels: Readonly<Record<NodeId, readonly string[]>>;
}

export interface SeenRepair {
  readonly node: NodeId;
  /** The reads that have caused it; empty if that is not known. */
  readonly reads: readonly SeenOperation[];
}

/** With more shards, the boxes show only the log of the first one. */
const maxLogs = 3;
/** After this time, a write has reached all replicas that it will reach by itself. */
const restMs = 500;

export function tellStory(seen: Observation, { ascii, before, selected, wires }: StoryOptions): PictureStory {
  const snapshot = ofShard(seen.snapshot, 0);
  const connectivity = wires ?? connectivityOf(snapshot);
  const nodes = arrangeNodes(listStoryNodes(seen), connectivity, snapshot.faults);
  const former = seen.kind.rules.leader === null ? undefined : before?.snapshot.health.shards[0];
  const single = seen.operations.filter(({ load }) => load === null);
  const known = new Set(
    before?.operations.flatMap(({ startMs, answer }) => (answer === null ? [] : [startMs])),
  );
  const news = before === undefined ? single.slice(-1) : single.filter(({ startMs }) => !known.has(startMs));
  const compared = keepLastValues(seen, before).map((key): StoryKey => {
    const old = before?.keys.find((one) => one.key === key.key)?.copies ?? {};
    const changed = listHomeCopies(key).filter(
      ([id, copy]) => id in old && identifyCopy(old[id]!) !== identifyCopy(copy),
    );
    return {
      ...key,
      labels: labelVersions(key, single),
      odd: listOddNodes(key, seen, nodes),
      changed: changed.map(([id]) => id),
    };
  });
  const keys = seen.kind.rules.hasCommonLog ? compared : keepSides(compared);
  const { shards } = seen.snapshot.health;
  return {
    ...seen,
    snapshot,
    nodes,
    keys,
    news,
    newLosses: single.filter((one) => one.isLost && isNewLoss(one, seen, before)),
    firedTraps: listFiredTraps(seen).filter(({ id }) => !listFiredTraps(before).some((old) => old.id === id)),
    hasBefore: before !== undefined,
    repairs: before === undefined ? [] : findRepairs(before, { nodes, keys, news, snapshot }),
    expiries: before === undefined ? [] : findExpiries(before, nodes),
    wires: connectivity,
    shards,
    otherShards:
      shards.length > maxLogs ? [] : shards.slice(1).map(({ shard }) => listStoryNodes(seen, shard)),
    changedStores: isDeepStrictEqual(seen.stores, before?.stores) ? [] : (seen.stores ?? []),
    formerLeader:
      before?.snapshot.nodes.find(({ id }) => id === (former?.writers[0] ?? former?.lastWriter)) ?? null,
    selected: selected ?? null,
    ascii,
    glyphs: ascii ? asciiGlyphs : unicodeGlyphs,
  };
}

function isNewLoss(write: SeenOperation, now: Observation, before: Observation | undefined): boolean {
  if (before?.operations.find(({ startMs }) => startMs === write.startMs)?.isLost !== true) return true;
  const [had, has] = [before, now].map(({ keys }) =>
    keys
      .find(({ key }) => key === write.key)
      ?.copies[write.answer!.node!]?.values.includes(findWritten(write)!),
  );
  return had === true && has !== true;
}

function listFiredTraps(seen: Observation | undefined): readonly FaultView[] {
  return seen?.snapshot.faults.filter(({ trap }) => Boolean(trap?.fired)) ?? [];
}

/** The nodes of a region stand together. Without regions, the sides of a partition do, unless one side is a single node. */
function arrangeNodes(
  nodes: readonly StoryNode[],
  { groups }: Connectivity,
  faults: readonly FaultView[],
): readonly StoryNode[] {
  const hasSides = groups.every((ids) => ids.length > 1) || faults.some(({ kind }) => kind === 'partition');
  const sides = hasSides ? groups : [];
  return [
    ...Map.groupBy(nodes, ({ id, view }) => view.region ?? sides.find((ids) => ids.includes(id))).values(),
  ].flat();
}

function listStoryNodes({ kind, snapshot: whole }: Observation, shard = 0): readonly StoryNode[] {
  const [snapshot, { picture }] = [ofShard(whole, shard), kind.descriptor.fields];
  return snapshot.nodes.map((view) => {
    const state = judgeState(view, snapshot, kind, wholeUnits);
    const sketch =
      view.role === null
        ? { notes: picture.listSetNotes?.(view.id, snapshot.options) ?? [] }
        : picture.sketch({ ...view }, snapshot.options);
    const leadsOther =
      kind.descriptor.leaderPer === 'shard' &&
      state.sign === 'replica' &&
      whole.health.shards.some(({ writers }) => writers.includes(view.id));
    const shown: ShownState = leadsOther ? { text: 'leader', paint: 'good', sign: 'leader' } : state;
    return { id: view.id, view, state: shown, leads: state.sign === 'leader', sketch };
  });
}

/**
 * Without one leader, each key has its own usual value. If that marks n1 against n2 in one row and n2 against n1 in
 * another, neither side is the right one, and each row that differs is marked whole.
 */
function keepSides(keys: readonly StoryKey[]): readonly StoryKey[] {
  const listHomes = (key: StoryKey): readonly NodeId[] => listHomeCopies(key).map(([id]) => id);
  const marked = new Set<string>();
  let changesSides = false;
  for (const key of keys) {
    for (const usual of listHomes(key).filter((id) => !key.odd.includes(id))) {
      changesSides ||= key.odd.some((odd) => marked.has(`${usual} against ${odd}`));
      for (const odd of key.odd) marked.add(`${odd} against ${usual}`);
    }
  }
  return keys.map((key) => (changesSides && key.odd.length > 0 ? { ...key, odd: listHomes(key) } : key));
}

/**
 * Values are compared with that of the leader, or else of the furthest log. Without a common log, they are compared with
 * the newest write, or else with the most common value.
 */
function listOddNodes(key: SeenKey, seen: Observation, nodes: readonly StoryNode[]): readonly NodeId[] {
  const copies = listHomeCopies(key);
  const groups = [...Map.groupBy(copies, ([, copy]) => identifyCopy(copy)).values()];
  if (groups.length < 2) return [];
  if (hasConcurrentCopies(key, seen.operations)) return copies.map(([id]) => id);
  const leader = seen.kind.rules.hasCommonLog
    ? seen.snapshot.health.shards[key.shard]?.writers[0]
    : undefined;
  // A poll can see a write at the nodes before its client has recorded the answer.
  const newest = listPossibleWrites(key.key, seen.operations).findLast(
    (one) => one.answer === null || (isAcknowledgedWrite(one) && !one.isLost),
  );
  const written = newest && findWritten(newest);
  const bySize = groups.toSorted(
    (a, b) => b[0]![1].values.length - a[0]![1].values.length || b.length - a.length,
  );
  const findLag = (id: NodeId): number =>
    nodes.find((node) => node.id === id)?.view.replicas[key.shard]?.behind ?? Infinity;
  const [furthest] = seen.kind.rules.hasCommonLog
    ? bySize.flat().toSorted(([a], [b]) => findLag(a) - findLag(b))
    : [];
  const usual =
    groups.find((group) => group.some(([id]) => id === leader)) ??
    groups.find((group) => group.some((copy) => copy === furthest)) ??
    bySize.find(([first]) =>
      written === null ? first![1].values.length === 0 : first![1].values.includes(written!),
    ) ??
    bySize[0]!;
  // If several leaders each have their own write, none is the usual one.
  const rivals = copies.filter(
    ([id, { values }]) =>
      nodes.some((node) => node.id === id && node.leads) &&
      findAuthor(seen, key.key, values)?.answer?.node === id,
  );
  // Equal values get the same mark, so the value of the newest leader is the usual one once a follower has it.
  const hasUsual = rivals.length < 2 || (leader !== undefined && usual.length > 1);
  return copies.filter((one) => !hasUsual || !usual.includes(one)).map(([id]) => id);
}

/** The recorded write that left this one value. Undefined if there is none, or if several clients wrote the value. */
export function findAuthor(
  { operations }: Pick<Observation, 'operations'>,
  key: string,
  values: readonly string[],
): SeenOperation | undefined {
  if (values.length !== 1) return undefined;
  const writes = operations.filter(
    (one) =>
      one.key === key &&
      one.load === null &&
      one.answer?.outcome !== 'fail' &&
      findWritten(one) === values[0],
  );
  return new Set(writes.map(({ client }) => client)).size === 1 ? writes.at(-1) : undefined;
}

function findExpiries(before: Observation, nodes: readonly StoryNode[]): readonly NodeId[] {
  const counting = nodes.filter(({ sketch }) => (sketch.expiredHints ?? 0) > 0);
  const earlier = counting.length === 0 ? [] : listStoryNodes(before);
  return counting.flatMap(({ id, sketch }) =>
    sketch.expiredHints! > (earlier.find((one) => one.id === id)?.sketch.expiredHints ?? Infinity) ? id : [],
  );
}

/** A node counts its repairs. Reads have caused them if anti-entropy has copied nothing, and the numbers agree. */
function findRepairs(
  before: Observation,
  now: Pick<PictureStory, 'nodes' | 'keys' | 'news' | 'snapshot'>,
): readonly SeenRepair[] {
  const { nodes, keys, news } = now;
  if (nodes.every(({ sketch }) => sketch.repairs === undefined)) return inferReadRepairs(before, now);
  const earlier = listStoryNodes(before);
  const countNew = ({ id, view, sketch }: StoryNode, counter: 'received' | 'copied'): number => {
    const old =
      earlier.find((one) => one.id === id)?.view.boot === view.boot
        ? earlier.find((one) => one.id === id)
        : null;
    // The counters begin again when a node starts.
    const from = old === null ? 0 : (old?.sketch.repairs?.[counter] ?? Infinity);
    return (sketch.repairs?.[counter] ?? 0) - from;
  };
  const hasCopied = nodes.some((node) => countNew(node, 'copied') > 0);
  return nodes.flatMap((node) => {
    const count = countNew(node, 'received');
    if (count <= 0) return [];
    const mayHaveRepaired = ({ f, key, answer }: SeenOperation): boolean => {
      if (f !== 'read' || answer?.outcome !== 'ok' || answer.replicas.join() === node.id) return false;
      const wasRead = before.keys.some((one) => one.key === key && node.id in one.copies);
      return !wasRead || keys.some((one) => one.key === key && one.changed.includes(node.id));
    };
    const reads = news.filter(mayHaveRepaired);
    return [{ node: node.id, reads: hasCopied || reads.length !== count ? [] : reads }];
  });
}

/**
 * A server counts no repairs. But without anti-entropy and faults, only a read can give a node the values that others had
 * before. A write that is still under way could do that too, so the key must have been at rest.
 */
function inferReadRepairs(
  before: Observation,
  { nodes, keys, news, snapshot }: Pick<PictureStory, 'nodes' | 'keys' | 'news' | 'snapshot'>,
): readonly SeenRepair[] {
  const isQuiet = ({ faults, options }: Snapshot): boolean =>
    faults.length === 0 && options['anti-entropy'] === 'off';
  if (!isQuiet(before.snapshot) || !isQuiet(snapshot)) return [];
  const hasRested = (key: string): boolean =>
    listPossibleWrites(key, [...before.operations, ...news]).every(
      ({ answer }) => answer !== null && answer.endMs < before.snapshot.tMs - restMs,
    );
  return nodes.flatMap(({ id }) => {
    const reads = keys.flatMap(({ key, changed, copies }) => {
      if (!changed.includes(id) || !hasRested(key)) return [];
      const earlier = listHomeCopies(before.keys.find((one) => one.key === key)!);
      if (!earlier.some(([, copy]) => identifyCopy(copy) === identifyCopy(copies[id]!))) return [];
      return (
        news.findLast((one) => one.key === key && one.f === 'read' && one.answer?.outcome === 'ok') ?? []
      );
    });
    return reads.length === 0 ? [] : [{ node: id, reads }];
  });
}
