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

/** Work of several turns. It yields a question for the peer and gets the answer, or yields the work that it has done. */
export type RepairSteps<T = void> = Generator<RepairQuestion | Partial<RepairCounts>, T, RepairAnswer | null>;

type AnswerTo<Q extends RepairQuestion> = Extract<RepairAnswer, { about: Q['about'] }>;

function* ask<Q extends RepairQuestion>(question: Q): RepairSteps<AnswerTo<Q>> {
  return (yield question) as AnswerTo<Q>;
}

/** Goes down the hash tree of one peer where it differs from that of this node, and joins the keys at its leaves. */
export class Pull {
  /** The peer's clock of each partition, from before the comparison of that partition. */
  readonly clocks = new Map<number, PartitionClock>();
  readonly #parts: LeaderlessParts;
  readonly #peer: NodeId;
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
    // Only now does this node have all that the peer's clocks cover.
    for (const partition of differing) {
      clocks.merge(partition, this.clocks.get(partition)!);
      yield { tombstonesCollected: collectCovered(this.#parts, partition, [clocks.get(partition).floor]) };
    }
  }

  /** Returns the partitions that differ. */
  *#compareRoots(): RepairSteps<readonly number[]> {
    const own = summarizePartitions(this.#parts.core, this.#peer);
    const { partitions } = yield* ask({ about: 'root', hash: hashRoot(own) });
    const theirs = new Map(partitions);
    for (const [partition, { hash, clock }] of own) {
      if (partitions === null || theirs.get(partition) === hash) this.clocks.set(partition, clock);
    }
    yield { hashesCompared: 1 + theirs.size };
    return [...theirs.keys()].filter((partition) => !this.clocks.has(partition));
  }

  *#compareRanges(): RepairSteps {
    const asked = takeRanges(this.#parts.core, this.#ranges.slice(0, rangesAtOnce));
    const { ranges } = yield* ask({ about: 'ranges', ranges: asked });
    this.#ranges = this.#ranges.slice(ranges.length);
    for (const [i, answer] of ranges.entries()) yield this.#compareRange(asked[i]!, answer);
  }

  #compareRange(range: HashRange, { step, parts, clock }: RangeAnswer): Partial<RepairCounts> {
    const partition = partitionOfHash(range.from);
    if (clock !== undefined) this.clocks.set(partition, clock);
    if (parts === null) return { hashesCompared: 1 };
    const theirs = new Map(parts);
    const own = new Map(this.#parts.core.store.versions.digests(range, step));
    // Keys that the peer lacks matter only if it may have collected their tombstones.
    const hasFloor = this.clocks.get(partition)!.floor.length > 0;
    const all = [...new Set([...theirs.keys(), ...(hasFloor ? own.keys() : [])])];
    const starts = all
      .filter((part) => own.get(part) !== theirs.get(part))
      .map((part) => range.from + part * step);
    if (step === 1) {
      for (const hash of starts) this.#hashes.push(hash);
      return { keysCompared: all.length };
    }
    this.#ranges = [...starts.map((from) => ({ from, width: step })), ...this.#ranges];
    return { hashesCompared: all.length };
  }

  *#copyKeys(): RepairSteps {
    const { core, keys } = this.#parts;
    const { answered, rows, floors } = yield* ask({
      about: 'keys',
      hashes: this.#hashes.slice(0, keysAtOnce),
    });
    const theirs = new Map(rows);
    for (const hash of this.#hashes.splice(0, answered)) {
      const floor = floors[partitionOfHash(hash)];
      if (floor === undefined) continue;
      for (const { key, live, text } of core.store.versions.withHash(hash)) {
        const goesWithFloor = !live && includesClock(floor, parseVersions(text).clock);
        if (!theirs.has(key) && !goesWithFloor) theirs.set(key, noVersions);
      }
    }
    let keysCopied = 0;
    for (const [key, versions] of theirs) {
      if (keys.join(key, withFloor(versions, floors[partitionOf(key)])) === 'changed') keysCopied += 1;
    }
    yield { keysCopied };
  }
}
