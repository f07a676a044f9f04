/**
 * Remembers for `replab status` that a leaderless cluster has lost writes. The data cannot show it, because the nodes
 * agree again afterwards. With `versions=lww`, n1 takes "Oslo" and n2 takes "Lima" during a cut. After a repair all
 * nodes have "Lima", and only a counter tells of "Oslo".
 */
import { someOf } from '../../lib/text.ts';
import type { DiskId, NodeId } from '../node-id.ts';
import { describeConflictLosses } from '../status/conflict-losses.ts';
import type { HealthNote, SeenNode } from '../status/observer.ts';
import { versionPartitions } from '../store/versions-core.ts';
import type { Ring } from './ring.ts';
import { StaleReplicas, type PartitionId, type ProbedDisk, type StaleNodes } from './stale-replicas.ts';
import type { HintCounts, LeaderlessStatus } from './status.ts';

/** The form in which `memory` saves the losses. */
export interface RememberedLosses {
  readonly discarded: readonly (readonly [DiskId, number])[];
  readonly lostWith: readonly NodeId[];
  readonly hasLostHints: boolean;
}

/** One round of status probes, and the replicas of each partition. */
export interface PlacedRound {
  readonly disks: readonly ProbedDisk[];
  readonly w: number;
  replicasOf(partition: PartitionId): readonly NodeId[];
}

export class LeaderlessLosses {
  readonly #replicas = new StaleReplicas();
  /** The result for the newest round; null until it is asked for. */
  #stale: StaleNodes | null = null;
  /** The versions that each disk has discarded since `up` or `reset`, and its counter in the last answer. */
  readonly #discarded = new Map<DiskId, number>();
  readonly #counters = new Map<DiskId, number>();
  /** The disk of each node in the last round, and the hints in the last answer of each disk. */
  readonly #disks = new Map<NodeId, DiskId>();
  readonly #hints = new Map<DiskId, HintCounts>();
  /** The nodes whose former disk may have had the only copy of a write. */
  #lostWith = new Set<NodeId>();
  #hasLostHints = false;
  #hasHadKeys = false;

  readonly memory = {
    dump: (): RememberedLosses => ({
      discarded: [...this.#discarded],
      lostWith: [...this.#lostWith],
      hasLostHints: this.#hasLostHints,
    }),
    load: (dumped: unknown): void => {
      const { discarded, lostWith, hasLostHints } = dumped as RememberedLosses;
      for (const [disk, versions] of discarded) this.#discarded.set(disk, versions);
      this.#lostWith = new Set(lostWith);
      this.#hasLostHints = hasLostHints;
    },
  };

  beginRound(): void {
    this.#stale = null;
  }

  /** Finds the nodes that lack writes. Cached for the round: compared twice, all partitions would seem unchanged. */
  findStale({ disks, w, replicasOf }: PlacedRound, nowMs: number): StaleNodes {
    if (this.#stale !== null) return this.#stale;
    const { stale, lostWith } = this.#replicas.compare(disks, replicasOf, nowMs);
    for (const node of lostWith) this.#lostWith.add(node);

    this.#hasHadKeys ||= disks.some(({ partitions }) => partitions?.some(({ rows }) => rows > 0));
    for (const { id, disk } of disks) {
      // With w = 1, a disk can have acknowledged a write after its last probe, and no other node need have that.
      const hasNewDisk = (this.#disks.get(id) ?? disk) !== disk;
      if (w === 1 && this.#hasHadKeys && hasNewDisk) this.#lostWith.add(id);
      this.#disks.set(id, disk);
    }
    this.#stale = stale;
    return stale;
  }

  /** Takes the counters that only the built-in nodes have. Call it before `findStale`. */
  noteCounters(nodes: readonly SeenNode<LeaderlessStatus>[], ring: Ring): void {
    // This round has been counted already.
    if (this.#stale !== null) return;
    // Hints are gone if their disk was replaced, or if they have expired.
    const earlier = new Map(this.#hints);
    let hasDroppedHints = false;
    for (const [disk, { held }] of earlier) {
      if (nodes.some((node) => node.disk === disk)) continue;
      hasDroppedHints ||= Object.keys(held).length > 0;
      this.#hints.delete(disk);
    }

    for (const { disk, replicas } of nodes) {
      if (replicas === null) continue;
      const { hints, discarded } = replicas[0]!;
      hasDroppedHints ||= hints.expired > (earlier.get(disk)?.expired ?? 0);
      this.#hints.set(disk, hints);

      // A node counts from 0 after each start.
      const last = this.#counters.get(disk) ?? 0;
      this.#counters.set(disk, discarded);
      const growth = discarded < last ? discarded : discarded - last;
      this.#discarded.set(disk, (this.#discarded.get(disk) ?? 0) + growth);
    }
    if (hasDroppedHints && mayBeOnlyInHints([...earlier.values()], ring)) this.#hasLostHints = true;
  }

  /** Called at a reset. Until the next round, a report can still have responses from before the reset, which must not count. */
  forget(): void {
    this.#replicas.forget();
    this.#stale = new Map();
    for (const known of [this.#discarded, this.#counters, this.#disks, this.#hints, this.#lostWith])
      known.clear();
    this.#hasLostHints = false;
    this.#hasHadKeys = false;
  }

  listNotes(rule: string): readonly HealthNote[] {
    // Several replicas discard the same version, so a sum would count it several times.
    const notes = [...describeConflictLosses(Math.max(0, ...this.#discarded.values()), `versions ${rule}`)];
    if (this.#lostWith.size > 0)
      notes.push({
        text: `the old disk of ${someOf([...this.#lostWith])} may have had acknowledged writes that no other disk has`,
        topic: 'writes-at-risk',
        brief: 'acknowledged writes may be gone with a disk',
      });
    if (this.#hasLostHints)
      notes.push({
        text: 'acknowledged writes may be lost: hints are gone that were meant for all replicas of some keys',
        topic: 'writes-at-risk',
        brief: 'acknowledged writes may be gone with hints',
      });
    return notes;
  }
}

/**
 * True if there were hints for all replicas of some partition. A write may then have reached only fallback nodes
 * (`standIns`), and be lost with their hints. The loss of any other hint shows as a stale replica.
 */
function mayBeOnlyInHints(hints: readonly HintCounts[], ring: Ring): boolean {
  const awaited = new Set(hints.flatMap(({ held }) => Object.keys(held)));
  const placements = Array.from({ length: versionPartitions }, (_, partition) => ring.place(partition));
  return placements.some(
    ({ readers, standIns }) => standIns.length > 0 && readers.every((replica) => awaited.has(replica)),
  );
}
