/**
 * A node's disk is its data directory. The supervisor never changes a disk, but replaces it. For `kill n1 --wipe`:
 *
 *     1. It fills `nodes/n1/disk-2`.
 *     2. `switchDisks` writes to the cluster's record that n1 has the disk n1.2.
 *     3. The process ends, and `disk-1` is removed.
 *
 * So a crash leaves the node with the old disk or the new one, and the next `up` removes the other. If the first two steps
 * fail, as on a full file system, nothing has changed. `disk restore`, `reset` and a kill that loses unsynced data work alike.
 */
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Durability } from '../../../model/spec.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { paths, savedDisksOf } from '../../state/state-dir.ts';
import {
  nothingSynced,
  type LostUnsynced,
  type NodeProcess,
  type Synced,
} from '../../servers/node-runner.ts';
import { conditionsOf } from '../../../faults/faults.ts';
import { diskOf, incarnationOf, noDisk, type DiskId, type NodeId } from '../../../replication/node-id.ts';
import { toDiskError } from '../../servers/disks/disk-failure.ts';
import type { NodeHits } from './node-hits.ts';
import type { RunningCluster } from '../cluster.ts';
import { withProcesses } from '../../os/process-view.ts';

export interface DiskDependencies extends Pick<RunningCluster, 'dir' | 'record' | 'runner'> {
  readonly cluster: string;
  readonly durability: Durability;
  readonly hits: NodeHits;
}

/** A new disk that is complete, but does not belong to a node yet. */
export interface NextDisk {
  readonly node: NodeId;
  readonly id: DiskId;
  readonly dir: string;
}

/** The effect on a disk when its machine dies. */
export interface Death {
  /** The lost commits; null unless a fault lets the disk lose unsynced data. */
  readonly lost: LostUnsynced | null;
  /** The disk without the lost commits; null if nothing is lost, so that the node keeps its disk. */
  readonly next: NextDisk | null;
}

/** The suffix of a copy that is not complete. The name of a copy cannot end with it. */
const draftSuffix = '.new';

const noCommits: LostUnsynced = { commits: 0, bytes: 0 };

/** The disks of one node, one after the other. Their ids are never used twice. */
export class NodeDisk {
  readonly node: NodeId;
  readonly #world: DiskDependencies;
  /** The fault `disk lose-unsynced` is in force. */
  #hasLossFault = false;
  /** The data of a disk that were fsynced when it began to lose unsynced data. */
  #synced: { readonly disk: DiskId; readonly upTo: Synced } | null = null;

  constructor(node: NodeId, world: DiskDependencies) {
    this.node = node;
    this.#world = world;
  }

  get id(): DiskId {
    // A command may still ask after the node was removed.
    return this.#world.record.now.nodes.find(({ id }) => id === this.node)?.disk ?? noDisk;
  }

  get dir(): string {
    return paths.nodeData(this.#world.dir, this.node, this.id);
  }

  /** True if the disk loses unsynced data when its machine dies. */
  get losesUnsynced(): boolean {
    return this.#hasLossFault && this.#world.durability !== 'full';
  }

  prepareEmpty(): Promise<NextDisk> {
    return this.#prepare(({ dir }) => mkdir(dir, { recursive: true, mode: 0o700 }));
  }

  prepareFrom(saved: string): Promise<NextDisk> {
    return this.#prepare(({ id, dir }) => this.#world.runner.disk.copy(saved, dir, id));
  }

  /**
   * Makes a new disk from a saved copy. It gets a new id, because replicas rely on what a disk with the old id has
   * confirmed.
   */
  async prepareCopy(name: string): Promise<{ readonly next: NextDisk; readonly bytes: number }> {
    this.#refuseIfMissing(name);
    const from = paths.savedDisk(this.#world.dir, this.node, name);
    let bytes = 0;
    const next = await this.#prepare(async ({ id, dir }) => {
      bytes = await this.#world.runner.disk.copy(from, dir, id);
    });
    return { next, bytes };
  }

  /** Prepares the disk that remains if the machine dies now. The process that writes to the disk must be frozen. */
  async prepareDeath(): Promise<Death> {
    if (!this.losesUnsynced) return { lost: this.#hasLossFault ? noCommits : null, next: null };
    const synced = this.#synced?.disk === this.id ? this.#synced.upTo : nothingSynced;
    let lost = noCommits;
    const next = await this.#prepare(async ({ id, dir }) => {
      lost = await this.#world.runner.disk.loseUnsynced({ from: this.dir, synced }, { to: dir, as: id });
    });
    return { lost, next: lost.commits > 0 ? next : null };
  }

  /** Counts these losses for the faults that caused them, after the machine has died. */
  countDeath({ commits, bytes }: LostUnsynced): void {
    const { record, hits } = this.#world;
    for (const id of conditionsOf(record.now.faults, this.node).by.diskLosesUnsynced) {
      hits.count(id, { kills: 1, lostCommits: commits, lostBytes: bytes });
    }
  }

  /**
   * Copies the disk while the process that writes to it is frozen. `keep` gives the copy its name, and replaces an
   * earlier copy of that name.
   */
  async copyAs(name: string): Promise<{ readonly bytes: number; keep(): Promise<void> }> {
    const to = paths.savedDisk(this.#world.dir, this.node, name);
    const draft = `${to}${draftSuffix}`;
    const bytes = await this.#filling(draft, () => this.#world.runner.disk.copy(this.dir, draft, null));
    return {
      bytes,
      async keep() {
        await removeTree(to);
        await rename(draft, to);
      },
    };
  }

  /**
   * Sets whether the fault `disk lose-unsynced` is in force. replab fsyncs the disk only when that begins, and when
   * a process starts under it. So a kill loses exactly the writes since then, or since the store's last checkpoint.
   */
  async setLosesUnsynced(loses: boolean): Promise<void> {
    if (loses && !this.#hasLossFault) await this.#sync();
    this.#hasLossFault = loses;
  }

  /** Call it when a new process is ready. If the disk loses unsynced data, this fsyncs all that it has now. */
  async served(): Promise<void> {
    this.#hasLossFault = false;
    await this.setLosesUnsynced(conditionsOf(this.#world.record.now.faults, this.node).diskLosesUnsynced);
  }

  async #sync(): Promise<void> {
    const disk = this.id;
    this.#synced = { disk, upTo: await this.#world.runner.disk.sync(this.dir) };
  }

  /** Throws `no-such-copy` if there is no copy of that name. */
  #refuseIfMissing(name: string): void {
    const { cluster, dir } = this.#world;
    const names = savedDisksOf(dir, this.node);
    if (names.includes(name)) return;
    throw new ReplabError('no-such-copy', { cluster, node: this.node, name, names: names.join(', ') });
  }

  async #prepare(fill: (next: NextDisk) => Promise<unknown>): Promise<NextDisk> {
    const { node } = this;
    const id = diskOf(node, incarnationOf(this.id) + 1);
    const next = { node, id, dir: paths.nodeData(this.#world.dir, node, id) };
    await removeTree(next.dir);
    await this.#filling(next.dir, () => fill(next));
    return next;
  }

  /** Runs `fill`, and removes the directory if that fails. */
  async #filling<T>(dir: string, fill: () => Promise<T>): Promise<T> {
    try {
      return await fill();
    } catch (error) {
      await removeTree(dir);
      throw toDiskError(error, { cluster: this.#world.cluster, node: this.node, path: dir });
    }
  }
}

/**
 * Gives the nodes their new disks, all of them or none. The record has them when this settles. Returns a function that
 * removes the former disks; call it when no process has them open any more.
 */
export async function switchDisks(
  nexts: readonly NextDisk[],
  { dir, record }: Pick<DiskDependencies, 'dir' | 'record'>,
): Promise<() => Promise<void>> {
  if (nexts.length === 0) return async () => {};
  const { nodes } = record.now;
  const switching = new Set(nexts.map(({ node }) => node));
  const formers = nodes
    .filter(({ id }) => switching.has(id))
    .map(({ id, disk }) => paths.nodeData(dir, id, disk));
  try {
    record.tookDisks(new Map(nexts.map(({ node, id }) => [node, id])));
  } catch (error) {
    await Promise.all(nexts.map((next) => removeTree(next.dir)));
    throw error;
  }
  return async () => void (await Promise.all(formers.map(removeTree)));
}

/** Pauses a process if it runs, so that its disk can be copied. Returns a function that resumes it. */
export async function freeze(process: NodeProcess | null): Promise<() => Promise<void>> {
  const state = process && (await withProcesses(() => process.state()));
  if (process === null || state === null || state === 'paused') return async () => {};
  await process.pause();
  return () => process.resume();
}

/** Removes what a dead supervisor has left: disks that do not belong to the node, and incomplete copies. */
export async function removeOtherDisks(dir: string, node: NodeId, disk: DiskId): Promise<void> {
  const nodeDir = paths.nodeDir(dir, node);
  const savedDir = paths.savedDisks(dir, node);
  const drafts = (await readdir(savedDir).catch(() => [])).filter((name) => name.endsWith(draftSuffix));
  const disks = (await readdir(nodeDir)).filter((name) => /^disk-[1-9]\d*$/.test(name));
  const found = [...disks.map((name) => join(nodeDir, name)), ...drafts.map((name) => join(savedDir, name))];
  const others = found.filter((path) => path !== paths.nodeData(dir, node, disk));
  await Promise.all(others.map(removeTree));
}

/** Removes all disks and saved copies of a node that the record no longer names. */
export function removeNodeDir(dir: string, node: NodeId): Promise<void> {
  return removeTree(paths.nodeDir(dir, node));
}

async function removeTree(path: string): Promise<void> {
  await rm(path, { recursive: true, force: true });
}
