/**
 * The supervisor's connection to one node of a CouchDB cluster, under `--mode leaderless`. There is no log position to report. So
 * a status has a digest for each peer, over the data that both should have: n1 and n2 agree if n1's digest for n2 equals n2's for
 * n1. The digests come from the *inventory*, a summary of the node's documents that each probe brings up to date.
 * The *catalog* is the node-local database `_dbs`, which lists all databases and their shard files.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { within } from '../../cluster/os/poll.ts';
import type {
  ByPart,
  HeldVersions,
  InPlaceEmptying,
  PartKey,
  QuorumControl,
  VersionIds,
} from '../../cluster/servers/quorum-control.ts';
import type { ServerNode, ServerView } from '../../cluster/servers/server.ts';
import { messageOf } from '../../lib/text.ts';
import type { QuorumStatus } from '../../replication/leaderless/servers/status.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { pushShards, switchAntiEntropy } from './anti-entropy.ts';
import {
  createDatabase,
  deleteAllDatabases,
  enrollMembers,
  hasLocalDatabases,
  pullCatalog,
} from './catalog.ts';
import { CouchConnection, nullOnStatus, path, withCouchConnection } from './connection.ts';
import { markIncarnation } from '../../cluster/servers/disks/disk-incarnation.ts';
import { catalogDatabase } from './documents.ts';
import { listDeletions, ServerInventory, sumShards, type InventoriedShard } from './inventory.ts';
import { listConnected, locateShard } from './shards.ts';

/** A start waits this long for the catalogs of other nodes. After that, probes go on with it. */
const catalogWaitMs = 5000;
const revsPerRequest = 2000;
const redialMs = 1000;

export class CouchQuorumControl implements QuorumControl {
  /**
   * A reset deletes the databases without a restart, unless there is a baseline, a node is down, or a client has changed a
   * setting, started a replication job or created a node-local database.
   */
  readonly emptying: InPlaceEmptying = {
    readFingerprint: () => this.#readFingerprint(),
    empty: () => this.#use(deleteAllDatabases),
  };

  readonly #view: ServerView;
  readonly #inventory: ServerInventory;
  readonly #closed = new AbortController();
  readonly #dialled = new Set<NodeId>();
  #probing: CouchConnection | null = null;
  #isFilling = false;
  /** `begin` sets it. */
  #node: ServerNode | null = null;
  /** The settings at the start; null if a client had changed them before. */
  #firstConfig: string | null = null;

  constructor(view: ServerView) {
    this.#view = view;
    this.#inventory = new ServerInventory(view.id);
  }

  async status(): Promise<QuorumStatus> {
    if (this.#probing?.isOpen() !== true)
      this.#probing = await CouchConnection.open(this.#view.endpoint, this.#closed.signal);
    const inventory = this.#inventory;
    const isAudited = await inventory.update(this.#probing);
    const connected = await listConnected(this.#probing);
    const peers = this.#listPeers();
    const suspects = peers.filter((id) => !connected.includes(id));
    if (this.#node?.installation.version.startsWith('3.2.')) for (const id of suspects) void this.#redial(id);
    if (suspects.length === 0) void this.#fillCatalog(peers);
    return {
      keys: sumShards(inventory.shards, 'keys'),
      siblings: sumShards(inventory.shards, 'siblings'),
      deletions: listDeletions(inventory.shards),
      stored: sumShards(inventory.shards, 'seq'),
      isAudited,
      divergence: describeDuplicateDatabase(inventory.catalog),
      shared: Object.fromEntries(peers.map((id) => [id, inventory.digestSharedWith(id)])),
      partitions: inventory.listPartitions(),
      suspects,
      stopped: null,
      pending: 0,
    };
  }

  async begin(node: ServerNode): Promise<void> {
    this.#node = node;
    const isUnchanged = (await readFile(join(node.dir, 'local.ini'), 'utf8')) === '';
    await this.#use(async (connection) => {
      await enrollMembers(connection, node.readSetting().members);
      this.#firstConfig = isUnchanged ? await readConfig(connection) : null;
    });
    await within(this.#fillCatalog(this.#listPeers().filter((id) => node.reaches(id))), catalogWaitMs);
  }

  /**
   * Copies the catalog of the `reached` peers to a node that has restarted with an empty disk. Without it, the node
   * knows no database, and answers each request with 404. Probes repeat a failed attempt.
   */
  async #fillCatalog(reached: readonly NodeId[]): Promise<void> {
    const isEmpty = this.#inventory.catalog.inventory.documents.size === 0;
    if (!isEmpty || this.#isFilling || this.#node?.isFirstStart !== false) return;
    const { id: self, endpoint, readSetting } = this.#view;
    const { members } = readSetting();
    this.#isFilling = true;
    await this.#use(async (connection) => {
      for (const id of reached) await pullCatalog(connection, id);
      // Create the default database if no peer had it (412 says that one did). Two databases of one name would hide
      // each other's data, so only the first member does this, and only if it has reached all others.
      if (reached.length === members.length - 1 && self === members[0])
        await connection.send('PUT', path`/${endpoint.database!}`).catch(nullOnStatus(412));
    }).catch((error: unknown) => console.error(messageOf(error)));
    this.#isFilling = false;
  }

  configure(): Promise<void> {
    return switchAntiEntropy(this.#node!);
  }

  createKeySpace(): Promise<void> {
    const { endpoint, readSetting } = this.#view;
    return this.#use(async (connection) => {
      const { members, incarnation } = readSetting();
      await markIncarnation(this.#node!);
      await createDatabase(connection, endpoint.database!, members, incarnation!);
      // A request to each peer makes the server connect to it now. By itself, it tries only once a second.
      for (const id of this.#listPeers())
        await connection.get(locateShard(catalogDatabase, id)).catch(nullOnStatus(500));
    });
  }

  async listVersions(): Promise<ByPart<HeldVersions>> {
    await this.#use((connection) => this.#inventory.complete(connection));
    const { catalog, shards } = this.#inventory;
    return new Map(
      [catalog, ...shards].map(({ name, inventory }) => [
        name,
        new Map(Array.from(inventory.documents, ([id, { revs, hashes }]) => [id, { ids: revs, hashes }])),
      ]),
    );
  }

  /** Which of the `wanted` revisions this node should have, but has neither as a leaf nor as an ancestor of one. */
  findLacking(wanted: VersionIds): ReturnType<QuorumControl['findLacking']> {
    return this.#use(async (connection) => {
      await this.#inventory.complete(connection);
      // The catalog comes first, because it decides which files the node must have. It may change during this question.
      const hasCatalog = (await listLackingIds(connection, this.#inventory.catalog, wanted)).length === 0;
      await this.#inventory.complete(connection);
      const keys: (readonly PartKey[])[] = [];
      for (const shard of this.#inventory.shards) {
        const ids = await listLackingIds(connection, shard, wanted);
        keys.push(ids.map((id) => [shard.name, id]));
      }
      return { keys: keys.flat(), hasCatalog };
    });
  }

  async findDivergence(): ReturnType<QuorumControl['findDivergence']> {
    await this.#use((connection) => this.#inventory.complete(connection));
    return { divergence: describeDuplicateDatabase(this.#inventory.catalog) };
  }

  async pushTo(peers: readonly NodeId[], signal: AbortSignal): Promise<void> {
    // A job for a node without a connection would wait until the attempt to connect has failed.
    const connected = await this.#use(listConnected);
    const { catalog, shards } = this.#inventory;
    await pushShards(
      this.#node!,
      [catalog, ...shards],
      peers.filter((id) => connected.includes(id)),
      signal,
    );
  }

  close(): void {
    this.#closed.abort();
    this.#probing?.close();
  }

  /** Deleting the databases is an exact reset if all nodes give the same text. Null: this node has state that would stay. */
  #readFingerprint(): Promise<string | null> {
    return this.#use(async (connection) => {
      const { jobs } = await connection.get<{ readonly jobs: readonly unknown[] }>('/_scheduler/jobs');
      if (
        jobs.length > 0 ||
        (await hasLocalDatabases(connection)) ||
        (await readConfig(connection)) !== this.#firstConfig
      )
        return null;
      const { catalog } = this.#inventory;
      await this.#inventory.complete(connection);
      return String(catalog.inventory.digest);
    });
  }

  /** Before 3.3, a server opens a lost connection again only for a request. Without one, the peer would stay a suspect. */
  async #redial(id: NodeId): Promise<void> {
    if (this.#dialled.has(id)) return;
    this.#dialled.add(id);
    await this.#use((connection) => connection.get(locateShard(catalogDatabase, id))).catch(() => {});
    await wait(redialMs, undefined, { ref: false });
    this.#dialled.delete(id);
  }

  #listPeers(): readonly NodeId[] {
    return this.#view.readSetting().members.filter((id) => id !== this.#view.id);
  }

  /** Each task has a connection of its own, so that it does not delay `status`. */
  #use<T>(use: (connection: CouchConnection) => Promise<T>): Promise<T> {
    return withCouchConnection(this.#view.endpoint, this.#closed.signal, use);
  }
}

/** Each side of a cut can create a database of the same name. The two have different files, and never merge. */
function describeDuplicateDatabase({ inventory }: InventoriedShard): string | null {
  if (inventory.siblings === 0) return null;
  const [name] = [...inventory.documents].find(([, { values }]) => values > 1)!;
  return `has two databases named ${name}, which were created apart, and shows only the documents of one`;
}

/** The settings of the server, without the one that replab itself changes. */
async function readConfig(connection: CouchConnection): Promise<string> {
  const sections = await connection.get<Record<string, Record<string, string>>>('/_node/_local/_config');
  delete sections['mem3']?.['sync_concurrency'];
  return Object.entries(sections)
    .flatMap(([name, values]) => Object.entries(values).map((pair) => `${name} ${pair.join('=')}`))
    .toSorted()
    .join('\n');
}

/** The documents that lack a `wanted` revision. One that is no leaf may be an ancestor, which only the server knows. */
async function listLackingIds(
  connection: CouchConnection,
  { name, inventory }: InventoriedShard,
  wanted: VersionIds,
): Promise<readonly string[]> {
  const all = [...(wanted.get(name) ?? [])];
  const lacking = all.flatMap(([id]) => (inventory.documents.has(id) ? [] : [id]));
  const uncertain = all.filter(([id, revs]) =>
    revs.some((rev) => inventory.documents.get(id)?.revs.includes(rev) === false),
  );
  for (let at = 0; at < uncertain.length; at += revsPerRequest) {
    const asked = Object.fromEntries(uncertain.slice(at, at + revsPerRequest));
    const answer = await connection
      .send<object>('POST', `${locateShard(name)}/_revs_diff`, asked)
      .catch(nullOnStatus(404));
    lacking.push(...Object.keys(answer?.body ?? asked));
  }
  return lacking;
}
