/**
 * Remembers the writes that a leaderless cluster has lost, because its nodes agree again afterwards. With `versions=lww`,
 * n1 takes "Oslo" and n2 takes "Lima" during a cut. After a repair all nodes have "Lima", and only a counter tells of "Oslo".
 */
import { someOf } from '../../lib/text.ts';
import type { DiskId, NodeId } from '../node-id.ts';
import { describeConflictLosses } from '../status/conflict-losses.ts';
import type { HealthNote, SeenNode } from '../status/observer.ts';
import type { StaleReport } from './stale-replicas.ts';

export interface RememberedLosses {
  readonly discarded: readonly (readonly [DiskId, number])[];
  readonly lostWith: readonly NodeId[];
}

export class LeaderlessLosses {
  /** The versions that each disk has discarded since `up` or `reset`, and its counter in the last answer. */
  readonly #discarded = new Map<DiskId, number>();
  readonly #counters = new Map<DiskId, number>();
  /** The disk of each node in the last round. */
  readonly #disks = new Map<NodeId, DiskId>();
  /** The nodes whose former disk may have had the only copy of a write. */
  #lostWith = new Set<NodeId>();
  #hasHadKeys = false;

  readonly memory = {
    dump: (): RememberedLosses => ({ discarded: [...this.#discarded], lostWith: [...this.#lostWith] }),
    load: (dumped: unknown): void => {
      const { discarded, lostWith } = dumped as RememberedLosses;
      for (const [disk, versions] of discarded) this.#discarded.set(disk, versions);
      this.#lostWith = new Set(lostWith);
    },
  };

  /** A node counts from 0 after each start. */
  noteDiscarded(disk: DiskId, counter: number): void {
    const last = this.#counters.get(disk) ?? 0;
    this.#counters.set(disk, counter);
    this.#discarded.set(disk, (this.#discarded.get(disk) ?? 0) + (counter < last ? counter : counter - last));
  }

  noteDisks(nodes: readonly SeenNode[], { lostWith }: StaleReport, w: number): void {
    for (const node of lostWith) this.#lostWith.add(node);
    this.#hasHadKeys ||= nodes.some(({ replicas }) => (replicas?.[0]!.keys ?? 0) > 0);
    for (const { id, disk } of nodes) {
      // With w = 1, a disk can have acknowledged a write after its last probe, and no other node need have that.
      if (w === 1 && this.#hasHadKeys && (this.#disks.get(id) ?? disk) !== disk) this.#lostWith.add(id);
      this.#disks.set(id, disk);
    }
  }

  forget(): void {
    this.#discarded.clear();
    this.#counters.clear();
    this.#disks.clear();
    this.#lostWith.clear();
    this.#hasHadKeys = false;
  }

  listNotes(rule: string): readonly HealthNote[] {
    // Several homes discard the same version, so a sum would count it several times.
    const notes = [...describeConflictLosses(Math.max(0, ...this.#discarded.values()), `versions ${rule}`)];
    if (this.#lostWith.size > 0)
      notes.push({
        text: `the old disk of ${someOf([...this.#lostWith])} may have had acknowledged writes that no other disk has`,
        topic: 'writes-at-risk',
        brief: 'acknowledged writes may be gone with a disk',
      });
    return notes;
  }
}
