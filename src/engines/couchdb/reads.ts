import { compareNodes, type NodeId } from '../../replication/node-id.ts';
import type { Result } from '../../replication/request.ts';
import { sortRevisions, type Revision } from '../../replication/revisions.ts';
import { CouchError, nullOnStatus, path, type CouchConnection } from './connection.ts';
import { catalogDatabase, readRevision, type CouchDocument, type DocumentPlace } from './documents.ts';
import { findShard, listConnected, listShardsOf, locateShard, readLeaves, type ShardMap } from './shards.ts';

/** The leaves that a replica has; null if the server that was asked does not reach it. */
export interface ReplicaCopy {
  readonly node: NodeId;
  readonly leaves: readonly Revision[] | null;
}

/** More replicas than a database has. CouchDB then waits for all that it can reach. */
const allReplicas = 1000;

/**
 * An ordinary read, which repairs replicas that differ. Null if the key has no value. `open_revs=all` would bring all
 * siblings at once, but it waits for two replicas also with r=1.
 */
export function readWinner(
  connection: CouchConnection,
  { database, id }: DocumentPlace,
  r: number,
): Promise<CouchDocument | null> {
  return connection
    .get<CouchDocument>(path`/${database}/${id}?conflicts=true&r=${r}`)
    .catch((error: unknown) => {
      if (
        error instanceof CouchError &&
        error.status === 404 &&
        ['missing', 'deleted'].includes(error.reason)
      )
        return null;
      throw error;
    });
}

/** The winner and the siblings that it names, the winner last. */
export async function readSiblings(
  connection: CouchConnection,
  place: DocumentPlace,
  r: number,
): Promise<readonly Revision[]> {
  const winner = await readWinner(connection, place, r);
  if (winner === null) return [];
  const readLoser = (rev: string, replicas: number): Promise<CouchDocument> =>
    connection.get(path`/${place.database}/${place.id}?rev=${rev}&r=${replicas}`);
  const all = [winner];
  // The first replicas that answer now may be others than before, and may lack the revision.
  for (const rev of winner._conflicts ?? [])
    all.push((await readLoser(rev, r).catch(nullOnStatus(404))) ?? (await readLoser(rev, allReplicas)));
  return sortRevisions(all.map(readRevision));
}

/** Asks the replicas of a document one by one, through the server of the connection. `only` chooses among them. */
export async function readReplicaCopies(
  connection: CouchConnection,
  place: DocumentPlace,
  members: readonly NodeId[],
  only?: readonly NodeId[],
): Promise<readonly ReplicaCopy[]> {
  const shard = await findShard(connection, place);
  // A call to a node without a connection would wait until the attempt to connect has failed.
  const connected = await listConnected(connection);
  const copies: ReplicaCopy[] = [];
  for (const node of (only ?? shard?.homes ?? members).toSorted(compareNodes)) {
    const isKnown = connected.includes(node) && (shard !== null || only?.length === 1);
    const leaves =
      isKnown && shard !== null
        ? await readLeaves(connection, locateShard(shard.name, node), place.id).catch(nullOnStatus(500))
        : null;
    copies.push({ node, leaves: isKnown && shard === null ? [] : leaves });
  }
  return copies;
}

/** The leaves of a document in the server's own copy. */
export async function readOwnLeaves(
  connection: CouchConnection,
  place: DocumentPlace,
): Promise<readonly Revision[]> {
  const shard = await findShard(connection, place);
  return shard === null ? [] : await readLeaves(connection, locateShard(shard.name), place.id);
}

/** A page of the server's own copy, with the winner of each key. */
export async function scanOwnCopy(
  connection: CouchConnection,
  database: string,
  { after, limit }: { readonly after: string | null; readonly limit: number },
): Promise<Result> {
  const map = await connection
    .get<ShardMap>(locateShard(catalogDatabase) + path`/${database}`)
    .catch(nullOnStatus(404));
  const query = path`/_all_docs?include_docs=true&startkey=${JSON.stringify(after ?? '')}&limit=${limit + 2}`;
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
