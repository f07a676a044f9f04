import { addHash, hash48, subtractHash, type Hash48 } from '../../lib/hash.ts';
import { SerialQueue } from '../../lib/serial-queue.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { identifyRevisions, listRevisionValues } from '../../replication/causality/revisions.ts';
import type { QuorumStatus } from '../../replication/leaderless/servers/status.ts';
import type { PartitionSummary } from '../../replication/leaderless/stale-replicas.ts';
import { nullOnStatus, type CouchConnection } from './connection.ts';
import {
  catalogShard,
  listOwnShards,
  locateShard,
  readChanges,
  type ChangedDocument,
  type ChangePage,
  type Shard,
} from './shards.ts';

/** Reads the documents of a file that have changed after `seq`. */
export type ReadPage = (connection: CouchConnection, shard: Shard, seq: number) => Promise<ChangePage>;

const updateMs = 100;
/** A database has few files, so writes keep all of them busy. Of so many partitions, most are at rest. */
const partitionsPerFile = 128;

const readPlainPage: ReadPage = (connection, { name }, seq) =>
  readChanges(connection, locateShard(name), seq);

interface DocumentSummary {
  readonly revs: readonly string[];
  /** The ancestors of `revs`, as far as the page had them. */
  readonly replaces: readonly string[];
  /** One for each of `revs`. It covers the id of the document, the revision and its value. */
  readonly hashes: readonly Hash48[];
  readonly values: number;
}

interface FileInfo {
  readonly uuid: string;
  readonly update_seq: number;
  readonly purge_seq: number;
}

/** The documents of one file, without their bodies. */
export class ShardInventory {
  readonly documents = new Map<string, DocumentSummary>();
  /** It does not depend on the order in which the documents came. */
  digest: Hash48 = 0;
  readonly partitions = new Map<number, Omit<PartitionSummary, 'id'>>();
  keys = 0;
  siblings = 0;
  seq = 0;
  /** A new file of the same name starts its numbers again, and a purge leaves no change in the feed. */
  #generation = '';

  /** False if the file has more changes than were read until `endMs`. */
  async follow(connection: CouchConnection, shard: Shard, endMs: number, read: ReadPage): Promise<boolean> {
    const info = await connection.get<FileInfo>(locateShard(shard.name)).catch(nullOnStatus(404));
    const generation = `${info?.uuid} ${info?.purge_seq}`;
    if (generation !== this.#generation) this.#clear(generation);
    // A document that changes meanwhile moves to the end of the feed, so only the last page completes the list.
    for (let isRead = this.seq >= (info?.update_seq ?? 0); !isRead;) {
      const page = await read(connection, shard, this.seq);
      for (const document of page.documents) this.#replace(document);
      this.seq = page.isLast ? Math.max(page.seq, info!.update_seq) : page.seq;
      isRead = page.isLast;
      if (!isRead && performance.now() > endMs) return false;
    }
    return true;
  }

  #clear(generation: string): void {
    this.#generation = generation;
    this.documents.clear();
    this.partitions.clear();
    [this.digest, this.keys, this.siblings, this.seq] = [0, 0, 0, 0];
  }

  #replace({ id, leaves }: ChangedDocument): void {
    const { hashes: oldHashes = [], values: before = 0 } = this.documents.get(id) ?? {};
    const hashes = leaves.map((leaf) => hash48(identifyRevisions([leaf]), hash48(id)));
    const values = listRevisionValues(leaves).length;
    const replaces = leaves.flatMap((leaf) => leaf.replaces);
    const partition = hash48(id) % partitionsPerFile;
    const { digest = 0, rows = 0, live = 0 } = this.partitions.get(partition) ?? {};
    this.partitions.set(partition, {
      digest: hashes.reduce(addHash, oldHashes.reduce(subtractHash, digest)),
      rows: rows + Number(!this.documents.has(id)),
      live: live + Number(values > 0) - Number(before > 0),
    });
    this.documents.set(id, { revs: leaves.map((leaf) => leaf.id), replaces, hashes, values });
    this.digest = hashes.reduce(addHash, oldHashes.reduce(subtractHash, this.digest));
    this.keys += Number(values > 0) - Number(before > 0);
    this.siblings += Number(values > 1) - Number(before > 1);
  }
}

export interface InventoriedShard extends Shard {
  readonly inventory: ShardInventory;
}

/** Follows the changes of all files of one server, so that a probe reads only what is new. */
export class ServerInventory {
  readonly catalog: InventoriedShard = { ...catalogShard, inventory: new ShardInventory() };
  /** The files with the data of users. */
  shards: readonly InventoriedShard[] = [];
  readonly #node: NodeId;
  readonly #read: ReadPage;
  readonly #updates = new SerialQueue();
  /** The digest of the catalog from which `shards` comes. */
  #listedAt: Hash48 = 0;

  constructor(node: NodeId, read: ReadPage = readPlainPage) {
    this.#node = node;
    this.#read = read;
  }

  /** Reads all changes. Probes get their turns in between. */
  async complete(connection: CouchConnection): Promise<void> {
    while (!(await this.update(connection)));
  }

  /** Reads changes for a short time. False if more are left; the next call goes on from there. */
  update(connection: CouchConnection): Promise<boolean> {
    return this.#updates.run(async () => {
      const endMs = performance.now() + updateMs;
      const { inventory: catalog } = this.catalog;
      if (!(await catalog.follow(connection, this.catalog, endMs, this.#read))) return false;
      if (catalog.digest !== this.#listedAt) {
        const known = new Map(this.shards.map(({ name, inventory }) => [name, inventory]));
        const listed = await listOwnShards(connection, this.#node);
        this.shards = listed.map((shard) => ({
          ...shard,
          inventory: known.get(shard.name) ?? new ShardInventory(),
        }));
        this.#listedAt = catalog.digest;
      }
      for (const shard of this.shards)
        if (!(await shard.inventory.follow(connection, shard, endMs, this.#read))) return false;
      return true;
    });
  }

  listPartitions(): QuorumStatus['partitions'] {
    return [this.catalog, ...this.shards].flatMap(({ name, homes, inventory }) =>
      Array.from(inventory.partitions, ([number, summary]) => ({
        id: `${name} ${number}`,
        homes,
        ...summary,
      })),
    );
  }

  /** A digest of the catalog, and of the files that this peer has too. */
  digestSharedWith(peer: NodeId): Hash48 {
    return this.shards
      .filter(({ homes }) => homes!.includes(peer))
      .map(({ name, inventory }) => hash48(name, inventory.digest))
      .reduce(addHash, this.catalog.inventory.digest);
  }
}

export function sumShards(shards: readonly InventoriedShard[], field: 'keys' | 'siblings' | 'seq'): number {
  return shards.reduce((total, { inventory }) => total + inventory[field], 0);
}
