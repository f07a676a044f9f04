/**
 * Writes the *catalog* of one CouchDB node directly, at the first start and at a reset. The catalog is the node-local database
 * `_dbs`, whose documents say which nodes have the shard files of each database. Equal changes give equal revisions, so nodes
 * that all make them stay equal. `_users` is not created, because its documents would count as keys in `status` and `diff`.
 */
import { hash48 } from '../../lib/hash.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { nullOnStatus, path, type CouchConnection } from './connection.ts';
import { catalogDatabase, locateDocument, nameErlangNode } from './documents.ts';
import { listShardsOf, locateShard, readLeafDocuments, walkDocuments } from './shards.ts';

const wholeRange = '00000000-ffffffff';
const localCatalog = locateShard(catalogDatabase);

/** Adds the nodes to the server's `_nodes`. A server that has got such a document from another one by then replies 409. */
export async function enrollMembers(connection: CouchConnection, members: readonly NodeId[]): Promise<void> {
  for (const id of members)
    await connection
      .send('PUT', path`/_node/_local/_nodes/${nameErlangNode(id)}`, {})
      .catch(nullOnStatus(409));
}

/**
 * Creates a database with one shard on all nodes. The name of its file depends on `incarnation`, which each reset changes.
 * `PUT /DATABASE` would use the current second. The files before and after a reset could then share a name, and a late
 * message would bring old data back.
 */
export async function createDatabase(
  connection: CouchConnection,
  database: string,
  members: readonly NodeId[],
  incarnation: string,
): Promise<void> {
  const names = members.map(nameErlangNode);
  const map = {
    shard_suffix: [...Buffer.from(`.${1e9 + (hash48(incarnation) % 1e9)}`)],
    changelog: names.map((name) => ['add', wholeRange, name]),
    by_node: Object.fromEntries(names.map((name) => [name, [wholeRange]])),
    by_range: { [wholeRange]: names },
    props: {},
  };
  await connection.send('PUT', localCatalog + path`/${database}`, map).catch(nullOnStatus(409));
  // The server creates the file a moment later by itself, and would refuse the first request until then.
  await connection.send('PUT', locateShard(listShardsOf(database, map)[0]!.name)).catch(nullOnStatus(412));
}

/** True if a client has made a database of this node alone. The catalog does not list it, so a reset would leave it. */
export async function hasLocalDatabases(connection: CouchConnection): Promise<boolean> {
  const names = await connection.get<readonly string[]>('/_node/_local/_all_dbs');
  return names.some((name) => !/^(?:shards\/|_)/.test(name));
}

export async function deleteAllDatabases(connection: CouchConnection): Promise<void> {
  for await (const { id, leaves } of walkDocuments(connection, localCatalog))
    for (const { id: rev } of leaves.filter(({ value }) => value !== null))
      await connection
        .send('PUT', localCatalog + locateDocument(id), { _rev: rev, _deleted: true })
        .catch(nullOnStatus(409));
  for (const name of await connection.get<readonly string[]>('/_node/_local/_all_dbs'))
    if (name.startsWith('shards/'))
      await connection.send('DELETE', locateShard(name)).catch(nullOnStatus(404));
}

/** Fetches the catalog of another node over the link. */
export async function pullCatalog(connection: CouchConnection, from: NodeId): Promise<void> {
  const theirs = locateShard(catalogDatabase, from);
  for await (const { id } of walkDocuments(connection, theirs)) {
    const docs = await readLeafDocuments(connection, theirs, id);
    await connection.send('POST', `${localCatalog}/_bulk_docs`, { docs, new_edits: false });
  }
}
