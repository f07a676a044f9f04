/**
 * One node's anti-entropy with one peer. It descends the peer's Merkle tree where that differs from its own, and merges the
 * keys at the leaves into its store. A partition's *floor* is the clock that covers its collected tombstones.
 *
 *     question   to find one differing key               finds
 *     root       Which partitions differ from mine?      partition 7
 *     ranges     Which buckets of partition 7 differ?    one bucket (a small partition lists its keys at once)
 *     ranges     Which keys of that bucket differ?       one hash
 *     keys       What are the versions of that key?      the versions
 */
import type { Hash48 } from '../../lib/hash.ts';
import type { NodeId } from '../node-id.ts';
import type { RepairCounts } from '../status/repair-counts.ts';
import { includesClock } from '../causality/version-vector.ts';
import { partitionOfHash, rangeOfPartition } from '../store/versions-core.ts';
import type { HashRange } from '../store/versions.ts';
import { hashRoot, summarizePartitions, takeRanges } from './hash-tree.ts';
import type { RangeAnswer, RepairAnswer, RepairQuestion } from './message.ts';
import type { PartitionClock } from './partition-clocks.ts';
import type { LeaderlessParts } from './parts.ts';
import { partitionOf } from './ring.ts';
import { noVersions, parseVersions, withFloor } from './siblings.ts';
import { collectCovered } from './tombstones.ts';

const rangesAtOnce = 64;
const keysAtOnce = 512;

/** Work of several turns. It yields a question and is resumed with the response, or it yields counts of finished work. */
export type RepairSteps<T = void> = Generator<RepairQuestion | Partial<RepairCounts>, T, RepairAnswer | null>;

type AnswerTo<Q extends RepairQuestion> = Extract<RepairAnswer, { about: Q['about'] }>;

function* ask<Q extends RepairQuestion>(question: Q): RepairSteps<AnswerTo<Q>> {
  return (yield question) as AnswerTo<Q>;
}

export class Pull {
  /** The peer's clock of each partition, from before the comparison of that partition. */
  readonly clocks = new Map<number, PartitionClock>();
  readonly #parts: LeaderlessParts;
  readonly #peer: NodeId;
  /** The ranges that are still to be compared, and the hashes of the keys that are still to be copied. */
  #ranges: readonly HashRange[] = [];
  readonly #hashes: Hash48[] = [];

  constructor(parts: LeaderlessParts, peer: NodeId) {
    this.#parts = parts;
    this.#peer = peer;
  }

  *run(): RepairSteps {
    const { clocks, store } = this.#parts.core;
    const differing = yield* this.#compareRoots();
    this.#ranges = differing.map((id) => ({
      ...rangeOfPartition(id),
      digest: store.versions.partition(id).digest,
    }));

    while (this.#ranges.length + this.#hashes.length > 0) {
      if (this.#ranges.length > 0 && this.#hashes.length < keysAtOnce) yield* this.#compareRanges();
      else yield* this.#copyKeys();
    }

    // Only at this point does this node have all that the peer's clocks cover. It takes them over with their floors, and
    // removes the tombstones that the peer has collected.
    for (const partition of differing) {
      clocks.merge(partition, this.clocks.get(partition)!);
      yield { tombstonesCollected: collectCovered(this.#parts, partition, [clocks.get(partition).floor]) };
    }
  }

  /** Returns the partitions that differ. */
  *#compareRoots(): RepairSteps<readonly number[]> {
    const local = summarizePartitions(this.#parts.core, this.#peer);
    const { partitions } = yield* ask({ about: 'root', hash: hashRoot(local) });
    const remote = new Map(partitions);
    // Where the hashes are equal, the peer's clock equals the local one. Null: the roots are equal.
    for (const [partition, { hash, clock }] of local) {
      if (partitions === null || remote.get(partition) === hash) this.clocks.set(partition, clock);
    }
    yield { hashesCompared: 1 + remote.size };
    return [...remote.keys()].filter((partition) => !this.clocks.has(partition));
  }

  *#compareRanges(): RepairSteps {
    const batch = takeRanges(this.#parts.core, this.#ranges.slice(0, rangesAtOnce));
    const { ranges } = yield* ask({ about: 'ranges', ranges: batch });
    this.#ranges = this.#ranges.slice(ranges.length);
    for (const [i, answer] of ranges.entries()) yield this.#compareRange(batch[i]!, answer);
  }

  /** Queues the parts of a range that differ. Each part spans `step` hashes, so with a step of 1 the parts are keys. */
  #compareRange(range: HashRange, { step, parts, clock }: RangeAnswer): Partial<RepairCounts> {
    const partition = partitionOfHash(range.from);
    if (clock !== undefined) this.clocks.set(partition, clock);
    if (parts === null) return { hashesCompared: 1 };

    const remote = new Map(parts);
    const local = new Map(this.#parts.core.store.versions.digests(range, step));
    // Keys that the peer lacks matter only if it may have collected their tombstones.
    const hasFloor = this.clocks.get(partition)!.floor.length > 0;
    const comparedParts = [...new Set([...remote.keys(), ...(hasFloor ? local.keys() : [])])];
    const starts = comparedParts
      .filter((part) => local.get(part) !== remote.get(part))
      .map((part) => range.from + part * step);

    if (step === 1) {
      for (const hash of starts) this.#hashes.push(hash);
      return { keysCompared: comparedParts.length };
    }
    this.#ranges = [...starts.map((from) => ({ from, width: step })), ...this.#ranges];
    return { hashesCompared: comparedParts.length };
  }

  *#copyKeys(): RepairSteps {
    const { core, keys } = this.#parts;
    const { answered, rows, floors } = yield* ask({
      about: 'keys',
      hashes: this.#hashes.slice(0, keysAtOnce),
    });

    // A key that the peer lacks may have been deleted and collected there. Joining it with no versions and the peer's
    // floor removes the deleted values here. A tombstone that the floor covers is left to the end of `run`.
    const remote = new Map(rows);
    for (const hash of this.#hashes.splice(0, answered)) {
      const floor = floors[partitionOfHash(hash)];
      if (floor === undefined) continue;
      for (const { key, live, text } of core.store.versions.withHash(hash)) {
        const isCollectedLater = !live && includesClock(floor, parseVersions(text).clock);
        if (!remote.has(key) && !isCollectedLater) remote.set(key, noVersions);
      }
    }

    let keysCopied = 0;
    for (const [key, versions] of remote) {
      if (keys.join(key, withFloor(versions, floors[partitionOf(key)])) === 'changed') keysCopied += 1;
    }
    yield { keysCopied };
  }
}
