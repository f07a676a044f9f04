import { assert } from '../../lib/assert.ts';
import type { Rng } from '../../lib/rng.ts';
import { diskOf, type DiskId, type NodeId } from '../../replication/node-id.ts';
import type { SimMachine } from './machine.ts';
import type { DiskCopy, MemoryStore } from './memory-store.ts';

/**
 * The disks of one simulated node, one after another. A disk that has lost data gets a new id, so that other nodes do
 * not rely on what it promised or acknowledged. `wipe`, `restore` and `loseUnsynced` may be called only while no
 * process runs.
 */
export class SimDisk {
  store: MemoryStore;
  readonly #node: NodeId;
  readonly #machine: SimMachine;
  readonly #make: (disk: DiskId) => MemoryStore;
  readonly #rng: Rng;
  /** The number of the disk, from 1. It is part of the disk's id, so that each disk has another id. */
  #incarnation = 1;
  /** True if a process has opened this disk before. */
  #used = false;
  /** True while a fault keeps commits from being fsynced. */
  #forgets = false;
  #saved: DiskCopy | null = null;

  constructor(node: NodeId, machine: SimMachine, make: (disk: DiskId) => MemoryStore, rng: Rng) {
    this.#node = node;
    this.#machine = machine;
    this.#make = make;
    this.#rng = rng;
    this.store = make(this.id);
  }

  get id(): DiskId {
    return diskOf(this.#node, this.#incarnation);
  }

  /** Called when a new process opens the disk. */
  open(): void {
    if (this.#used) this.store.reopen();
    if (this.#forgets) this.store.setForgetting(true);
    this.#used = true;
  }

  /** Called when the conditions of the node's machine have changed. */
  conditionsChanged(): void {
    const { diskLosesUnsynced } = this.#machine.conditions;
    this.#applyFullDisk();
    if (diskLosesUnsynced !== this.#forgets) this.store.setForgetting(diskLosesUnsynced);
    this.#forgets = diskLosesUnsynced;
  }

  /** Replaces the disk by an empty one. No earlier promise, acknowledgement or epoch belongs to its new id. */
  wipe(): void {
    this.#incarnation += 1;
    this.#replace();
  }

  /** Keeps a copy of the disk for `restore`. */
  save(): void {
    this.#saved = this.store.copy();
  }

  get isSaved(): boolean {
    return this.#saved !== null;
  }

  /** Replaces the disk by the saved copy: its log, state, promises and discarded entries, under a new id. */
  restore(): void {
    assert(this.#saved !== null, 'only what was saved comes back', { node: this.#node });
    this.#incarnation += 1;
    this.#replace();
    this.store.load(this.#saved);
  }

  /**
   * Called when the node's machine has died. The newest commits that were not fsynced are lost. Their number is random,
   * because SQLite may have made a checkpoint at any time. Returns this number. A disk that lost commits gets a new id.
   */
  loseUnsynced(): number {
    if (!this.#forgets) return 0;
    const commits = this.#rng.between(0, this.store.unsynced());
    this.#machine.hit('diskLosesUnsynced', 'kills');
    this.#machine.hit('diskLosesUnsynced', 'lostCommits', commits);
    if (commits === 0) return 0;
    this.#incarnation += 1;
    this.store.loseUnsynced(commits, this.id);
    return commits;
  }

  #replace(): void {
    this.store = this.#make(this.id);
    this.#applyFullDisk();
    this.store.setForgetting(this.#forgets);
    this.#used = false;
  }

  #applyFullDisk(): void {
    const refused = (): void => this.#machine.hit('diskFull', 'refused');
    this.store.setFull(this.#machine.conditions.diskFull ? refused : null);
  }
}
