/**
 * Reads the shard files of single CouchDB nodes. A request to `/DATABASE` may repair replicas, and so hide a difference. A
 * request to a file, such as `/_node/n2@127.0.0.1/shards%2F00000000-ffffffff%2Fshop.1700000000`, asks no other replica.
 * The *catalog* is the node-local database `_dbs`, which says which nodes have which files. The *leaves* of a document are
 * the newest revisions in its revision tree; there are several after concurrent writes.
 */
import type { NodeId } from '../../replication/node-id.ts';
import { sortRevisions, type Revision } from '../../replication/causality/revisions.ts';
import { nullOnStatus, path, type CouchConnection } from './connection.ts';
import {
  catalogDatabase,
  locateDocument,
  nameErlangNode,
  parseErlangNode,
  readRevision,
  type CouchDocument,
  type DocumentLocation,
} from './documents.ts';

/** A file that has a range of the documents of a database, or the catalog. */
export interface Shard {
  readonly name: string;
  readonly database: string;
  /** The nodes that have a replica of the file. Null for the catalog, which every node has. */
  readonly homes: readonly NodeId[] | null;
}

/** The document of a database in the catalog. */
export interface ShardMap {
  /** The codes of the characters with which the names of its files end. */
  readonly shard_suffix: readonly number[];
  readonly by_range: Readonly<Record<string, readonly string[]>>;
}

export interface ChangedDocument {
  readonly id: string;
  readonly leaves: readonly Revision[];
}

export interface ChangePage {
  readonly documents: readonly ChangedDocument[];
  /** The next page begins after this number. */
  readonly seq: number;
  readonly isLast: boolean;
}

export interface Change {
  readonly id: string;
  readonly changes: readonly { readonly rev: string }[];
  readonly doc: CouchDocument;
}

export const catalogShard: Shard = { name: catalogDatabase, database: catalogDatabase, homes: null };

const pageDocuments = 500;

/** The path of a file at a node; without `node`, at the server of the connection. Other nodes are asked over the links. */
export function locateShard(name: string, node?: NodeId): string {
  return path`/_node/${node === undefined ? '_local' : nameErlangNode(node)}/${name}`;
}

export function listShardsOf(
  database: string,
  { shard_suffix: codes, by_range: ranges }: ShardMap,
): readonly Shard[] {
  return Object.entries(ranges).map(([range, nodes]) => ({
    name: `shards/${range}/${database}${String.fromCodePoint(...codes)}`,
    database,
    homes: nodes.map(parseErlangNode),
  }));
}

export async function readLocalNode(connection: CouchConnection): Promise<NodeId> {
  return parseErlangNode((await connection.get<{ readonly name: string }>('/_node/_local')).name);
}

/** The nodes with which the server has a connection, and the server itself. */
export async function listConnected(connection: CouchConnection): Promise<readonly NodeId[]> {
  const { all_nodes: names } = await connection.get<{ readonly all_nodes: readonly string[] }>(
    '/_membership',
  );
  return names.map(parseErlangNode);
}

/** The files that the server's catalog gives to `node`. */
export async function listLocalShards(connection: CouchConnection, node: NodeId): Promise<readonly Shard[]> {
  const { rows } = await connection.get<{ readonly rows: readonly { id: string; doc: ShardMap }[] }>(
    `${locateShard(catalogDatabase)}/_all_docs?include_docs=true`,
  );
  return rows
    .flatMap(({ id, doc }) => (id.startsWith('_design/') ? [] : listShardsOf(id, doc)))
    .filter(({ homes }) => homes!.includes(node));
}

/** Null if the server does not know the database. */
export async function findShard(
  connection: CouchConnection,
  { database, id }: DocumentLocation,
): Promise<Shard | null> {
  if (database === catalogDatabase) return catalogShard;
  const map = await connection
    .get<ShardMap>(locateShard(catalogDatabase) + path`/${database}`)
    .catch(nullOnStatus(404));
  const shards = map === null ? [] : listShardsOf(database, map);
  if (shards.length <= 1) return shards[0] ?? null;
  const { range } = await connection.get<{ readonly range: string }>(path`/${database}/_shards/${id}`);
  return shards.find(({ name }) => name.startsWith(`shards/${range}/`))!;
}

/** All leaves of a document with their ancestors, in the form in which another node can take them. */
export async function readLeafDocuments(
  connection: CouchConnection,
  file: string,
  id: string,
): Promise<readonly CouchDocument[]> {
  const found = await connection
    .get<readonly { readonly ok?: CouchDocument }[]>(`${file}${locateDocument(id)}?open_revs=all&revs=true`)
    .catch(nullOnStatus(404));
  return (found ?? []).flatMap(({ ok }) => ok ?? []);
}

/** `file` comes from `locateShard`. */
export async function readLeaves(
  connection: CouchConnection,
  file: string,
  id: string,
): Promise<readonly Revision[]> {
  return sortRevisions((await readLeafDocuments(connection, file, id)).map(readRevision));
}

/** The documents that have changed after `seq`. A file that the server has yet to create counts as empty. */
export async function readChanges(
  connection: CouchConnection,
  file: string,
  seq: number,
  complete: (changes: readonly Change[]) => Promise<readonly ChangedDocument[]> = (changes) =>
    addSiblings(connection, file, changes),
): Promise<ChangePage> {
  const page = await connection
    .get<{ readonly results: readonly Change[]; readonly last_seq: number }>(
      file + path`/_changes?style=all_docs&include_docs=true&since=${seq}&limit=${pageDocuments}`,
    )
    .catch(nullOnStatus(404));
  const documents = await complete(page?.results ?? []);
  return { documents, seq: page?.last_seq ?? seq, isLast: documents.length < pageDocuments };
}

/** The feed has only the body of the winner. */
async function addSiblings(
  connection: CouchConnection,
  file: string,
  results: readonly Change[],
): Promise<readonly ChangedDocument[]> {
  const documents: ChangedDocument[] = [];
  for (const { id, changes, doc } of results)
    documents.push({
      id,
      leaves: changes.length > 1 ? await readLeaves(connection, file, id) : [readRevision(doc)],
    });
  return documents;
}

/** A document comes again if it changes during the walk. */
export async function* walkDocuments(
  connection: CouchConnection,
  file: string,
): AsyncGenerator<ChangedDocument> {
  for (let seq = 0; ;) {
    const page = await readChanges(connection, file, seq);
    yield* page.documents;
    if (page.isLast) return;
    seq = page.seq;
  }
}
