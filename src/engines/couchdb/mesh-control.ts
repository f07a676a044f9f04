/**
 * The supervisor's connection to one CouchDB node under `--mode multi-leader`. Each node is a standalone server that pulls the
 * cluster's database from its sources, with continuous replication jobs. Status probes also replace the jobs that have failed.
 * A status lists the revisions that the node holds (`held`). Whether a node is behind follows from those, and never from
 * checkpoints: n2 is behind if it has `x` at 1-a, and n1 has 2-b, whose ancestor is 1-a.
 */
import type { ServerControl, ServerNode, ServerView } from '../../cluster/servers/server.ts';
import { addHash, formatHash } from '../../lib/hash.ts';
import { SerialQueue } from '../../lib/serial-queue.ts';
import type { HeldRevisions, MeshStatus } from '../../replication/multi-leader/servers/status.ts';
import { listMeshSources } from '../../replication/multi-leader/servers/topology.ts';
import { mayHaveAncestors, sortRevisions } from '../../replication/causality/revisions.ts';
import { CouchConnection, nullOnStatus, path, withCouchConnection } from './connection.ts';
import { readRevision, type CouchDocument } from './documents.ts';
import {
  listDeletions,
  ServerInventory,
  sumShards,
  type InventoriedShard,
  type ReadPage,
} from './inventory.ts';
import { PullJobs } from './pull-jobs.ts';
import { locateShard, readChanges } from './shards.ts';

const tendEveryMs = 400;

export class CouchMeshControl implements ServerControl<MeshStatus> {
  readonly #view: ServerView;
  readonly #inventory: ServerInventory;
  readonly #closed = new AbortController();
  readonly #tending = new SerialQueue();
  #probing: CouchConnection | null = null;
  /** `begin` sets it. */
  #jobs: PullJobs | null = null;
  #tendAtMs = 0;
  #lastHeld: { readonly digest: string; readonly keys: HeldRevisions['keys'] } | null = null;

  constructor(view: ServerView) {
    this.#view = view;
    this.#inventory = new ServerInventory(view.id, readChangesWithAncestors);
  }

  async status(): Promise<MeshStatus> {
    const { id, endpoint, readSetting } = this.#view;
    if (this.#probing?.isOpen() !== true)
      this.#probing = await CouchConnection.open(endpoint, this.#closed.signal);
    // False while the inventory has not read all changes, so that the digest is not known.
    const isAudited = await this.#inventory.update(this.#probing);
    this.#tendIfDue();

    const shards = this.#listShards();
    const parts = shards.map(({ inventory }) => inventory);
    const digest = formatHash(parts.map((part) => part.digest).reduce(addHash, 0));
    // The inventory keeps changing, so the status gets a copy of the documents. Equal digests share one copy.
    if (this.#lastHeld?.digest !== digest)
      this.#lastHeld = { digest, keys: new Map(parts.flatMap(({ documents }) => [...documents])) };
    const database = endpoint.database!;
    const others = this.#inventory.shards.map((shard) => shard.database).filter((name) => name !== database);
    return {
      written: sumShards(shards, 'seq'),
      applied: {},
      held: { database, unreplicated: others, keys: this.#lastHeld.keys, deletions: listDeletions(shards) },
      sources: listMeshSources(id, readSetting()).map((node) => ({
        node,
        isHeard: this.#jobs?.heard.includes(node) === true,
        halt: null,
      })),
      conflicts: { siblings: sumShards(shards, 'siblings') },
      digest: isAudited ? digest : null,
      keys: sumShards(shards, 'keys'),
      suspects: [],
      stopped: null,
      pending: 0,
    };
  }

  /** An empty disk needs no copy, because the jobs read the changes of their sources from the start. */
  async begin(node: ServerNode): Promise<void> {
    await withCouchConnection(node.endpoint, this.#closed.signal, async (connection) => {
      await connection.send('PUT', path`/${node.endpoint.database!}`).catch(nullOnStatus(412));
      await this.#inventory.update(connection);
    });
    this.#jobs = new PullJobs(node);
  }

  /** Starts the replication jobs that are missing, and replaces those that have failed. */
  configure(): Promise<void> {
    return this.#tending.run(() =>
      withCouchConnection(this.#view.endpoint, this.#closed.signal, (connection) =>
        this.#jobs!.tend(connection, String(this.#listShards().map(({ name }) => name))),
      ),
    );
  }

  close(): void {
    this.#closed.abort();
    this.#probing?.close();
  }

  /** Runs `configure` in the background. If that fails, no source counts as connected until a later run succeeds. */
  #tendIfDue(): void {
    const jobs = this.#jobs;
    if (jobs === null || performance.now() < this.#tendAtMs) return;
    this.#tendAtMs = Infinity;
    void this.configure()
      .catch(() => (jobs.heard = []))
      .finally(() => (this.#tendAtMs = performance.now() + tendEveryMs));
  }

  #listShards(): readonly InventoriedShard[] {
    return this.#inventory.shards.filter(({ database }) => database === this.#view.endpoint.database);
  }
}

interface FoundRevisions {
  readonly results: readonly { readonly docs: readonly { readonly ok?: CouchDocument }[] }[];
}

/** Reads changes with the ancestors of each leaf. Only those tell a newer revision from a concurrent one. */
const readChangesWithAncestors: ReadPage = (connection, { name, database, homes }, seq) =>
  readChanges(connection, locateShard(name), seq, async (results) => {
    // The feed has the body of the winner. That is enough for a document with one revision that has no ancestors.
    const docs = results.flatMap(({ id, changes }) => {
      const isComplete = changes.length === 1 && !mayHaveAncestors(changes[0]!.rev);
      return isComplete ? [] : changes.map(({ rev }) => ({ id, rev }));
    });
    // With `latest`, a revision that a write has just replaced gives its successor, even after a compaction.
    const target = path`/${database}/_bulk_get?revs=true&latest=true`;
    const isCatalog = homes === null;
    const response =
      isCatalog || docs.length === 0
        ? null
        : await connection.send<FoundRevisions>('POST', target, { docs }).catch(nullOnStatus(404));
    const found = response?.body.results.flatMap((result) => result.docs.map(({ ok }) => ok)) ?? [];
    // A missing leaf would give a wrong digest. So this probe fails, and the next one reads the page again.
    if (!found.every((document) => document !== undefined))
      throw new Error('CouchDB did not show a revision that it had listed');
    const byId = Map.groupBy(found, ({ _id }) => _id);
    return results.map(({ id, doc }) => ({
      id,
      leaves: sortRevisions((byId.get(id) ?? [doc]).map(readRevision)),
    }));
  });
