/**
 * The supervisor's summary of the documents on one CouchDB node, from which `status` gets its counts and digests. It follows
 * the changes feed of each shard file, and keeps a hash of each leaf revision. A digest is the sum of these hashes, so an
 * update of `x` from revision 1-a to 2-b subtracts one hash and adds another.
 * A probe thus reads only what is new, and has digests even while clients write. Memory grows with the documents.
 * The *catalog* is the file that lists the databases. It counts as data: a node that lacks a database differs, even an empty one.
 */
import { addHash, hash48, subtractHash, type Hash48 } from '../../lib/hash.ts';
import { SerialQueue } from '../../lib/serial-queue.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { Deletions, type DeletionVerdicts } from '../../replication/causality/deletions.ts';
import { identifyRevisions, listRevisionValues } from '../../replication/causality/revisions.ts';
import type { QuorumStatus } from '../../replication/leaderless/servers/status.ts';
import type { PartitionSummary } from '../../replication/leaderless/stale-replicas.ts';
import { nullOnStatus, type CouchConnection } from './connection.ts';
import {
  catalogShard,
  listLocalShards,
  locateShard,
  readChanges,
  type ChangedDocument,
  type ChangePage,
  type Shard,
} from './shards.ts';

/** Reads the documents of a file that have changed after `seq`. */
export type ReadPage = (connection: CouchConnection, shard: Shard, seq: number) => Promise<ChangePage>;

/** The time after which one update stops reading further pages. */
const updateMs = 100;
/**
 * Two digests can be compared only while their data get no writes, and under load a whole file always gets some. So the
 * documents of a file are hashed into partitions with a digest each, of which most are at rest.
 */
const partitionsPerFile = 128;

const readPlainPage: ReadPage = (connection, { name }, seq) =>
  readChanges(connection, locateShard(name), seq);

interface DocumentSummary {
  readonly revs: readonly string[];
  /** The ancestors of `revs`, as far as the page had them. */
  readonly replaces: readonly string[];
  /** One for each of `revs`. It covers the id of the document, the revision and its value. */
  readonly hashes: readonly Hash48[];
  /** The number of live values: 0 if it is deleted, and more than 1 with siblings. */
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
  deletions = new Deletions();
  /** The documents that have a value, and those that have several. */
  keys = 0;
  siblings = 0;
  /** The feed has been read up to this sequence number. */
  seq = 0;
  /**
   * The file's UUID and purge number. If either changes, the feed is read from its start again: a new file of the same
   * name restarts its sequence numbers, and a purge does not show in the feed.
   */
  #generation = '';

  /** Applies the file's new changes. False if `endMs` came before the end of the feed. */
  async follow(connection: CouchConnection, shard: Shard, endMs: number, read: ReadPage): Promise<boolean> {
    const info = await connection.get<FileInfo>(locateShard(shard.name)).catch(nullOnStatus(404));
    const generation = `${info?.uuid} ${info?.purge_seq}`;
    if (generation !== this.#generation) this.#clear(generation);
    if (this.seq >= (info?.update_seq ?? 0)) return true;
    // A document that changes meanwhile moves to the end of the feed. So only the last page ends the loop.
    for (;;) {
      const page = await read(connection, shard, this.seq);
      for (const document of page.documents) this.#replace(document);
      this.seq = page.isLast ? Math.max(page.seq, info!.update_seq) : page.seq;
      if (page.isLast) return true;
      if (performance.now() > endMs) return false;
    }
  }

  #clear(generation: string): void {
    this.#generation = generation;
    this.documents.clear();
    this.partitions.clear();
    this.deletions = new Deletions();
    this.digest = 0;
    this.keys = 0;
    this.siblings = 0;
    this.seq = 0;
  }

  #replace({ id, leaves }: ChangedDocument): void {
    this.deletions.noteChange(id, leaves, this.documents.get(id));
    const { hashes: oldHashes = [], values: oldValues = 0 } = this.documents.get(id) ?? {};
    const hashes = leaves.map((leaf) => hash48(identifyRevisions([leaf]), hash48(id)));
    const values = listRevisionValues(leaves).length;
    const updateDigest = (digest: Hash48): Hash48 =>
      hashes.reduce(addHash, oldHashes.reduce(subtractHash, digest));
    const addedKeys = Number(values > 0) - Number(oldValues > 0);

    const partition = hash48(id) % partitionsPerFile;
    const { digest = 0, rows = 0, live = 0 } = this.partitions.get(partition) ?? {};
    this.partitions.set(partition, {
      digest: updateDigest(digest),
      rows: rows + Number(!this.documents.has(id)),
      live: live + addedKeys,
    });

    const replaces = leaves.flatMap((leaf) => leaf.replaces);
    this.documents.set(id, { revs: leaves.map((leaf) => leaf.id), replaces, hashes, values });
    this.digest = updateDigest(this.digest);
    this.keys += addedKeys;
    this.siblings += Number(values > 1) - Number(oldValues > 1);
  }
}

export interface InventoriedShard extends Shard {
  readonly inventory: ShardInventory;
}

/** The inventories of all files of one server. */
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
        const listed = await listLocalShards(connection, this.#node);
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

  /** `homes` lists the nodes that have a replica of the file. */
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

export function listDeletions(shards: readonly InventoriedShard[]): DeletionVerdicts {
  return new Map(
    shards.flatMap(({ database, inventory }) =>
      Array.from(inventory.deletions.verdicts, ([id, verdict]) => [`${database} ${id}`, verdict] as const),
    ),
  );
}

export function sumShards(shards: readonly InventoriedShard[], field: 'keys' | 'siblings' | 'seq'): number {
  return shards.reduce((total, { inventory }) => total + inventory[field], 0);
}
