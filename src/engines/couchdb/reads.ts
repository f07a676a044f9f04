/**
 * Reads documents from a CouchDB cluster in three ways: with a quorum (`readSiblings`), from each replica by itself
 * (`readReplicaCopies`), or from the server's own copy (`readLocalLeaves`). Only the first triggers read repair.
 * A read gives the *leaves* of the document's revision tree. After concurrent writes there are several, which replab calls
 * siblings. CouchDB chooses one of them as the *winner*.
 */
import type { DriverOutcome } from '../../cluster/servers/driver.ts';
import { compareNodes, nodeList, type NodeId } from '../../replication/node-id.ts';
import type { Result } from '../../replication/requests/request.ts';
import { sortRevisions, type Revision } from '../../replication/causality/revisions.ts';
import { CouchError, nullOnStatus, path, type CouchConnection } from './connection.ts';
import {
  catalogDatabase,
  locateDocument,
  readRevision,
  type CouchDocument,
  type DocumentLocation,
} from './documents.ts';
import { findShard, listConnected, listShardsOf, locateShard, readLeaves, type ShardMap } from './shards.ts';

/** The leaves that a replica has; null if the server that was asked does not reach it. */
export interface ReplicaCopy {
  readonly node: NodeId;
  readonly leaves: readonly Revision[] | null;
}

/** More replicas than a database has. CouchDB then waits for all that it can reach. */
const allReplicas = 1000;

/** An ordinary read. It repairs the replicas that differ among its answers. Null if the key has no value. */
function readWinner(connection: CouchConnection, document: string, r: number): Promise<CouchDocument | null> {
  return connection.get<CouchDocument>(`${document}?conflicts=true&r=${r}`).catch((error: unknown) => {
    const isAbsent =
      error instanceof CouchError && error.status === 404 && ['missing', 'deleted'].includes(error.reason);
    if (isAbsent) return null;
    throw error;
  });
}

/**
 * The leaves that `r` replicas have, the winner last. If replicas differ, the ordinary read names only the siblings of one
 * of them, so `open_revs` follows it. That alone would not do: it repairs less, and waits for two replicas also with r=1.
 */
export async function readSiblings(
  connection: CouchConnection,
  { database, id }: DocumentLocation,
  r: number,
): Promise<readonly Revision[]> {
  const document = path`/${database}` + locateDocument(id);
  const winner = await readWinner(connection, document, r);
  if (r > 1) {
    const found = await connection
      .get<readonly { readonly ok?: CouchDocument }[]>(`${document}?open_revs=all&r=${r}`)
      .catch(nullOnStatus(404));
    return sortRevisions((found ?? []).flatMap(({ ok }) => (ok === undefined ? [] : [readRevision(ok)])));
  }

  // With r=1, the winner names the other leaves.
  if (winner === null) return [];
  const readLoser = (rev: string, replicas: number): Promise<CouchDocument> =>
    connection.get(document + path`?rev=${rev}&r=${replicas}`);
  const all = [winner];
  // The first replica that answers now may be another one than before, and may lack the revision.
  for (const rev of winner._conflicts ?? [])
    all.push((await readLoser(rev, r).catch(nullOnStatus(404))) ?? (await readLoser(rev, allReplicas)));
  return sortRevisions(all.map(readRevision));
}

/** Asks the replicas of a document one by one, through the server of the connection. `only` chooses among them. */
export async function readReplicaCopies(
  connection: CouchConnection,
  location: DocumentLocation,
  members: readonly NodeId[],
  only?: readonly NodeId[],
): Promise<readonly ReplicaCopy[]> {
  const shard = await findShard(connection, location);
  if (shard === null)
    throw new CouchError(404, JSON.stringify({ error: 'not_found', reason: 'Database does not exist' }));
  // A call to a node without a connection would wait until the attempt to connect has failed.
  const connected = await listConnected(connection);
  const copies: ReplicaCopy[] = [];
  // `homes` lists the replicas of the shard.
  for (const node of (only ?? shard.homes ?? members).toSorted(compareNodes)) {
    const read = connected.includes(node)
      ? readLeaves(connection, locateShard(shard.name, node), location.id)
      : null;
    copies.push({ node, leaves: (await read?.catch(nullOnStatus(500))) ?? null });
  }
  return copies;
}

export function listAnswered(copies: readonly ReplicaCopy[]): readonly (readonly Revision[])[] {
  return copies.flatMap(({ leaves }) => (leaves === null ? [] : [leaves]));
}

export function refuseUnreached(copies: readonly ReplicaCopy[]): DriverOutcome {
  const suspects = copies.filter(({ leaves }) => leaves === null).map(({ node }) => node);
  const detail = `The node that was asked does not reach ${nodeList(suspects)}`;
  return { type: 'refused', code: 'unavailable', detail, suspects };
}

/** The leaves of a document in the server's own copy. */
export async function readLocalLeaves(
  connection: CouchConnection,
  location: DocumentLocation,
): Promise<readonly Revision[]> {
  const shard = await findShard(connection, location);
  return shard === null ? [] : await readLeaves(connection, locateShard(shard.name), location.id);
}

/** A page of the server's own copy, with the winner of each key. */
export async function scanLocalCopy(
  connection: CouchConnection,
  database: string,
  { after, limit }: { readonly after: string | null; readonly limit: number },
): Promise<Result> {
  const map = await connection
    .get<ShardMap>(locateShard(catalogDatabase) + path`/${database}`)
    .catch(nullOnStatus(404));
  const query = path`/_all_docs?include_docs=true&startkey=${JSON.stringify(after ?? '')}&limit=${limit + 2}`;
  // Each shard may begin with `after` itself, and one more document shows that a next page exists.
  const found: CouchDocument[] = [];
  for (const { name } of map === null ? [] : listShardsOf(database, map)) {
    const page = await connection
      .get<{ readonly rows: readonly { readonly doc: CouchDocument }[] }>(locateShard(name) + query)
      .catch(nullOnStatus(404));
    found.push(...(page?.rows ?? []).map(({ doc }) => doc).filter(({ _id }) => _id !== after));
  }
  found.sort((a, b) => Buffer.compare(Buffer.from(a._id), Buffer.from(b._id)));
  const pairs = found.slice(0, limit).map((doc) => [doc._id, readRevision(doc).value!] as const);
  return { kind: 'page', pairs, more: found.length > limit };
}
