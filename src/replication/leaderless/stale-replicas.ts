/**
 * Finds the replicas that lack writes. Without a log no node has a position, and under writes the digests of whole
 * nodes differ nearly always. But each partition (a group of keys) is at rest most of the time, so its digests can be
 * followed from one round of status probes to the next. Here A and B are digests of one partition:
 *
 *     round         1   2   3   4
 *     n1, n2        A   B   B   B
 *     n3            A   -   -   A      (-: n3 is down)
 *
 * In round 2 the others have got a write, and n3 has not. So n3 is stale in this partition until it shows their digest,
 * whether a hint, a read or anti-entropy brings the write. It lacks at least one write there, and one for each missing key.
 */
import { encodeAdvice } from '../../lib/advice.ts';
import type { Hash48 } from '../../lib/hash.ts';
import { count } from '../../lib/text.ts';
import type { DiskId, NodeId } from '../node-id.ts';
import { ordinaryLagMs, type NodeState, type ReportedFinding } from '../status/observer.ts';

/** The number of a partition of the built-in nodes, or the name of a part of a server's shard. */
export type PartitionId = number | string;

/** What a node has of one partition. `rows` counts its keys with the deleted ones, and `live` without them. */
export interface PartitionSummary {
  readonly id: PartitionId;
  readonly digest: Hash48;
  readonly rows: number;
  readonly live: number;
}

export interface ProbedDisk {
  readonly id: NodeId;
  readonly disk: DiskId;
  readonly state: NodeState;
  /** It leaves out partitions that never had a key. Null: the node did not answer, or replab has yet to read its data. */
  readonly partitions: readonly PartitionSummary[] | null;
}

/** The fields that a snapshot has for each replica. Older recordings lack them. */
export interface Staleness {
  /** It has lacked a write for longer than an ordinary lag, or may lack one, because its data differ from another replica's. */
  readonly isStale?: boolean;
  /** A lower bound of the writes that a stale replica lacks. A write that another one has replaced does not count. */
  readonly missingAtLeast?: number;
}

/** `missingAtLeast` of each stale node. */
export type StaleNodes = ReadonlyMap<NodeId, number>;

export interface StaleReport {
  readonly stale: StaleNodes;
  /** The nodes that have just lost a disk with writes that no other replica had. */
  readonly lostWith: readonly NodeId[];
}

type Contents = Omit<PartitionSummary, 'id'>;

/** The last known state of a partition on one disk. */
interface Copy {
  contents: Contents;
  /** Null while nothing shows that it lacks a write. */
  staleSinceMs: number | null;
  /** The writes that it lacks at least; null unless it has been stale for longer than an ordinary lag. */
  missing: number | null;
  /** Another replica has got a write, and this copy has not changed since. */
  hasMissedWrite: boolean;
  /** For each other replica, the time since which no round has shown the two with the same digest. */
  readonly unmatchedSinceMs: Map<NodeId, number>;
}

/** A replica of a partition in one round. `reported` is null if the node is silent. */
interface ReplicaInRound {
  readonly node: NodeId;
  readonly copy: Copy;
  readonly reported: Contents | null;
  /** It is silent although it runs. */
  readonly isBusy: boolean;
}

const empty: Contents = { digest: 0, rows: 0, live: 0 };

/** Longer than an ordinary lag, because probes of healthy replicas can miss each other for several rounds under load. */
const maxUnmatchedMs = 3000;

export class StaleReplicas {
  /** Each disk that has answered. A silent node keeps its last state, because it may have writes that all others lack. */
  readonly #disks = new Map<DiskId, { readonly node: NodeId; readonly copies: Map<PartitionId, Copy> }>();
  /** The partitions of databases that a server has dropped. A node that still has one is not ahead of the others. */
  readonly #dropped = new Set<PartitionId>();

  forget(): void {
    this.#disks.clear();
    this.#dropped.clear();
  }

  /** Takes the responses to a round of probes. */
  compare(
    nodes: readonly ProbedDisk[],
    replicasOf: (partition: PartitionId) => readonly NodeId[],
    nowMs: number,
  ): StaleReport {
    const lostWith = this.#dropFormerDisks(nodes);
    const stale = new Map<NodeId, number>();
    for (const replicas of this.#listReplicas(nodes, replicasOf)) {
      // Missing keys are counted against the previous round. Within this round, another node may have been probed
      // later, and so have writes that did not yet exist when this one was probed.
      const earlier = replicas.map(({ copy }) => copy.contents);
      markStaleCopies(replicas, nowMs);
      for (const { node, copy, isBusy } of replicas) {
        // A busy node may have got its writes meanwhile, so it keeps its last verdict.
        if (!isBusy) judgeCopy(copy, earlier, nowMs);
        if (copy.missing !== null) stale.set(node, (stale.get(node) ?? 0) + copy.missing);
      }
      for (const node of listUnmatched(replicas, earlier, nowMs)) stale.set(node, stale.get(node) ?? 0);
    }

    // A new disk whose data are not read yet may have nothing.
    const hasData = nodes.some(({ partitions }) => partitions?.some(({ rows }) => rows > 0));
    for (const { id, disk } of nodes) if (hasData && !this.#disks.has(disk)) stale.set(id, 0);
    return { stale, lostWith };
  }

  /** For each partition that has had data, the replicas that have ever answered. */
  #listReplicas(
    nodes: readonly ProbedDisk[],
    replicasOf: (partition: PartitionId) => readonly NodeId[],
  ): readonly (readonly ReplicaInRound[])[] {
    const used = new Set<PartitionId>();
    for (const { id: node, disk, partitions } of nodes) {
      if (partitions !== null && !this.#disks.has(disk)) {
        const copies = new Map(partitions.map((summary) => [summary.id, createCopy(summary)]));
        this.#disks.set(disk, { node, copies });
      }
      for (const { id } of partitions ?? []) used.add(id);
      for (const id of this.#disks.get(disk)?.copies.keys() ?? []) used.add(id);
    }

    const replicas = new Map([...used].map((partition): [PartitionId, ReplicaInRound[]] => [partition, []]));
    for (const { id: node, disk, state, partitions } of nodes) {
      const copies = this.#disks.get(disk)?.copies;
      if (copies === undefined) continue;
      const summaries = new Map(partitions?.map((summary) => [summary.id, summary]));
      for (const partition of used) {
        if (!replicasOf(partition).includes(node)) {
          copies.delete(partition);
          continue;
        }
        if (!copies.has(partition)) copies.set(partition, createCopy(empty));
        const copy = copies.get(partition)!;
        // A partition with live keys vanishes from a node's list only if its database was dropped.
        if (partitions !== null && !summaries.has(partition) && copy.contents.live > 0)
          this.#dropped.add(partition);
        const reported = partitions === null ? null : (summaries.get(partition) ?? empty);
        replicas
          .get(partition)!
          .push({ node, copy, reported, isBusy: reported === null && state === 'running' });
      }
    }
    for (const partition of this.#dropped) replicas.delete(partition);
    return [...replicas.values()];
  }

  /** Returns the nodes whose former disk had the only current copy of a partition. */
  #dropFormerDisks(nodes: readonly ProbedDisk[]): readonly NodeId[] {
    const lostWith = new Set<NodeId>();
    for (const [disk, { node, copies }] of this.#disks) {
      if (nodes.some((probed) => probed.disk === disk)) continue;
      this.#disks.delete(disk);
      for (const [partition, gone] of copies) {
        const left = [...this.#disks.values()].flatMap((other) => other.copies.get(partition) ?? []);
        if (left.some((copy) => copy.staleSinceMs === null || hasSameData(copy, gone))) continue;
        if (gone.contents.rows > 0 && !this.#dropped.has(partition)) lostWith.add(node);
        // No repair can bring what only that disk had, so the others are compared anew.
        for (const copy of left) markCurrent(copy);
      }
    }
    return [...lostWith];
  }
}

/** Takes the responses of a partition's replicas, and decides which of their copies are stale. */
function markStaleCopies(replicas: readonly ReplicaInRound[], nowMs: number): void {
  const { written, unchanged } = updateCopies(replicas);
  const copies = replicas.map(({ copy }) => copy);
  if (copies.every((copy) => hasSameData(copy, copies[0]!))) return copies.forEach(markCurrent);

  // A copy is stale if it stayed the same while another got a write, or if it has fewer rows than another.
  const current = copies.filter(({ staleSinceMs }) => staleSinceMs === null);
  for (const copy of copies) {
    const hasMissedWrite = unchanged.includes(copy) && written.some((other) => !hasSameData(copy, other));
    const lacksRows = copies.some((other) => other.contents.rows > copy.contents.rows);
    copy.hasMissedWrite ||= hasMissedWrite;
    if (hasMissedWrite || lacksRows) copy.staleSinceMs ??= nowMs;
    else if (current.some((other) => hasSameData(copy, other))) markCurrent(copy);
  }

  // If copies at rest differ, and nothing shows which is newer, all of them count as stale. That happens after writes
  // on both sides of a network partition.
  const trusted = replicas
    .filter(({ copy, reported }) => reported !== null && copy.staleSinceMs === null)
    .map(({ copy }) => copy);
  const isAtRest = trusted.every((copy) => unchanged.includes(copy));
  if (isAtRest && trusted.some((copy) => !hasSameData(copy, trusted[0]!)))
    for (const copy of trusted) copy.staleSinceMs = nowMs;
}

/** Returns the copies that have got a new write since the last round, and those that have stayed the same. */
function updateCopies(
  replicas: readonly ReplicaInRound[],
): Readonly<Record<'written' | 'unchanged', Copy[]>> {
  const before = replicas.map(({ copy }) => copy.contents);
  const currentDigests = replicas.flatMap(({ copy }) =>
    copy.staleSinceMs === null ? copy.contents.digest : [],
  );
  const written: Copy[] = [];
  const unchanged: Copy[] = [];
  for (const { copy, reported } of replicas) {
    if (reported === null || reported.digest === copy.contents.digest) {
      unchanged.push(copy);
      continue;
    }

    // A new digest counts as a new write unless the copy was stale (it may just have been repaired), or now has fewer
    // rows (it has collected tombstones).
    if (copy.staleSinceMs === null && reported.rows >= copy.contents.rows) written.push(copy);

    // A copy is current again if it has reached the digest of a current copy, or if it keeps up: it was not yet stale
    // for longer than an ordinary lag, and the writes that were on their way in the last round have arrived, as far as
    // the counts of keys show.
    const keepsUp = copy.missing === null && before.every((other) => countMissingKeys(reported, other) <= 0);
    if (keepsUp || currentDigests.includes(reported.digest)) copy.staleSinceMs = null;
    copy.hasMissedWrite = false;
    copy.contents = reported;
  }
  return { written, unchanged };
}

/**
 * The replicas of a busy partition that may differ for good. If n3 has missed an overwrite of `x`, and `y` in the same
 * partition is written all the time, all digests change in each round, and n3 seems to keep up. But it never shows a
 * digest of another replica, from this round or from the last one (`earlier`).
 */
function listUnmatched(
  replicas: readonly ReplicaInRound[],
  earlier: readonly Contents[],
  nowMs: number,
): readonly NodeId[] {
  const unmatched: NodeId[] = [];
  for (const [i, a] of replicas.entries()) {
    for (const [j, b] of replicas.entries()) {
      const digests = [a.copy.contents.digest, earlier[i]!.digest];
      const isMatch = digests.includes(b.copy.contents.digest) || digests[0] === earlier[j]!.digest;
      // A silent or stale replica has a finding already, which explains the difference.
      const isExplained = [a, b].some(({ copy, reported }) => reported === null || copy.missing !== null);
      const { unmatchedSinceMs } = a.copy;
      if (isMatch || isExplained) unmatchedSinceMs.delete(b.node);
      else if (!unmatchedSinceMs.has(b.node)) unmatchedSinceMs.set(b.node, nowMs);
      else if (nowMs - unmatchedSinceMs.get(b.node)! >= maxUnmatchedMs) unmatched.push(a.node);
    }
  }
  return unmatched;
}

/** Sets `missing`, if the copy has been stale for longer than an ordinary lag. */
function judgeCopy(copy: Copy, others: readonly Contents[], nowMs: number): void {
  const isOverdue = copy.staleSinceMs !== null && nowMs - copy.staleSinceMs >= ordinaryLagMs;
  const keys = others.map((other) => countMissingKeys(copy.contents, other));
  copy.missing = isOverdue ? Math.max(Number(copy.hasMissedWrite), ...keys) : null;
}

function createCopy(contents: Contents): Copy {
  return { contents, staleSinceMs: null, missing: null, hasMissedWrite: false, unmatchedSinceMs: new Map() };
}

function markCurrent(copy: Copy): void {
  copy.staleSinceMs = null;
  copy.hasMissedWrite = false;
}

function hasSameData(a: Copy, b: Copy): boolean {
  return a.contents.digest === b.contents.digest;
}

/**
 * A lower bound of the keys that a copy lacks. Keys count as missing only if the copy has both fewer rows and fewer
 * live keys: fewer rows alone can mean that it has collected tombstones, and fewer live keys alone that the other has
 * missed a deletion.
 */
function countMissingKeys(contents: Contents, other: Contents): number {
  return Math.min(other.rows - contents.rows, other.live - contents.live);
}

export function viewStaleness(node: NodeId, stale: StaleNodes): Staleness {
  return { isStale: stale.has(node), missingAtLeast: stale.get(node) ?? 0 };
}

export function listStaleFindings(stale: StaleNodes): readonly ReportedFinding[] {
  return [...stale].map(([node, atLeast]) => ({
    level: 'caution',
    node,
    text: atLeast === 0 ? 'may lack writes' : `lacks at least ${count(atLeast, 'write')}`,
    topic: 'behind',
    next: encodeAdvice('repair'),
  }));
}
