/**
 * The Merkle tree with which two nodes find the keys in which they differ, and the side that responds to questions about it.
 * Its four levels are the root, the partitions that both nodes store, buckets, and keys. Partitions and buckets are ranges
 * of key hashes. The store maintains the digests of partitions, and computes those of buckets from an index, only for
 * partitions that differ.
 *
 * Equal nodes need one round trip, and nodes that differ in a few keys at most four. A partition of k keys has about √k
 * buckets: to find one differing key among 1,024, the nodes compare 32 buckets, and then the about 32 keys of one
 * bucket.
 */
import { addHash, hash48, type Hash48 } from '../../lib/hash.ts';
import type { NodeId } from '../node-id.ts';
import { partitionOfHash, partitionWidth } from '../store/versions-core.ts';
import type { HashRange, VersionRow } from '../store/versions.ts';
import { batchCharacters, takeWithin } from './batch.ts';
import type { LeaderlessCore } from './core.ts';
import type { RangeAnswer, RepairAnswer, RepairQuestion } from './message.ts';
import type { PartitionClock } from './partition-clocks.ts';
import { parseVersions } from './siblings.ts';

const maxKeysWithoutBuckets = 16;
/** The number of rows whose digests one turn adds up. */
const maxRowsPerTurn = 50_000;

export interface PartitionSummary {
  /** Hashes the keys and the `clock`, so that replicas with equal keys still learn each other's clocks. */
  readonly hash: Hash48;
  readonly clock: PartitionClock;
}

/** The second level of the tree: the partitions that both nodes keep, without empty ones. */
export function summarizePartitions(
  core: LeaderlessCore,
  peer: NodeId,
): ReadonlyMap<number, PartitionSummary> {
  const { versions } = core.store;
  const summaries = new Map<number, PartitionSummary>();
  for (const partition of versions.usedPartitions()) {
    if (!core.hasData(partition) || !core.keeps(partition) || !core.keeps(partition, peer)) continue;
    const clock = core.clocks.get(partition);
    const hash = hash48(JSON.stringify([partition, clock]), versions.partition(partition).digest);
    summaries.set(partition, { hash, clock });
  }
  return summaries;
}

export function hashRoot(summaries: ReadonlyMap<number, PartitionSummary>): Hash48 {
  return [...summaries.values()].reduce((sum, { hash }) => addHash(sum, hash), 0);
}

/** The first ranges, as many as one turn of this node can compare. */
export function takeRanges<R extends HashRange>(
  { store }: LeaderlessCore,
  ranges: readonly R[],
): readonly R[] {
  return takeWithin(
    ranges,
    maxRowsPerTurn,
    ({ from, width }) => (store.versions.partition(partitionOfHash(from)).rows * width) / partitionWidth,
  );
}

/**
 * Answers a peer that compares its keys with this node's. This side is stateless, so a repeated question is harmless.
 */
export function answerRepair(core: LeaderlessCore, peer: NodeId, question: RepairQuestion): RepairAnswer {
  if (question.about === 'root') {
    const summaries = summarizePartitions(core, peer);
    const hashes = Array.from(summaries, ([partition, { hash }]) => [partition, hash] as const);
    return { about: 'root', partitions: hashRoot(summaries) === question.hash ? null : hashes };
  }
  if (question.about === 'ranges')
    return {
      about: 'ranges',
      ranges: takeRanges(core, question.ranges).map((range) => divideRange(core, range)),
    };
  return answerKeys(core, question.hashes);
}

/** The versions of as many of the keys with these hashes as fit into one message. */
function answerKeys(core: LeaderlessCore, hashes: readonly Hash48[]): RepairAnswer {
  const found = takeWithin(readRows(core, hashes), batchCharacters, (rows) =>
    rows.reduce((sum, { key, text }) => sum + key.length + text.length, 0),
  );

  // A floor covers the versions whose tombstones were collected. It lets the peer tell a deleted key from a missing one.
  const floors = hashes
    .slice(0, found.length)
    .map(partitionOfHash)
    .map((partition) => [partition, core.clocks.get(partition).floor] as const);
  return {
    about: 'keys',
    answered: found.length,
    rows: found.flat().map(({ key, text }) => [key, parseVersions(text)]),
    floors: Object.fromEntries(floors.filter(([, floor]) => floor.length > 0)),
  };
}

function* readRows({ store }: LeaderlessCore, hashes: readonly Hash48[]): Iterable<readonly VersionRow[]> {
  for (const hash of hashes) yield store.versions.withHash(hash);
}

/** The digests of the parts of a range. Each part spans `step` hashes, so with a step of 1 the parts are keys. */
function divideRange(core: LeaderlessCore, range: HashRange & { readonly digest?: Hash48 }): RangeAnswer {
  const { versions } = core.store;
  const isBucket = range.width < partitionWidth;
  if (isBucket) return { step: 1, parts: versions.digests(range, 1) };

  const partition = partitionOfHash(range.from);
  const { rows, digest } = versions.partition(partition);
  // With as many buckets as a bucket has keys, one differing key costs the fewest hashes.
  const step = rows <= maxKeysWithoutBuckets ? 1 : partitionWidth / 2 ** Math.ceil(Math.log2(rows) / 2);
  const parts = digest === range.digest ? null : versions.digests(range, step);
  return { step, parts, clock: core.clocks.get(partition) };
}
