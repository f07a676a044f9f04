/**
 * Runs replab's operations on one connection to a CouchDB node. Each key is a document.
 * Concurrent writes leave a document with several *leaves* in its tree of revisions, which replab shows as siblings. So
 * `get x` may give the values 1 and 2, and a *context* that names their revisions. A later `put x 3` with that context
 * replaces both. The *level* of an operation is its quorum, `r` or `w`.
 */
import type {
  CopyPart,
  Driver,
  DriverContext,
  DriverOutcome,
  OpenDriver,
} from '../../cluster/servers/driver.ts';
import { isRegional, levelOf } from '../../replication/requests/levels.ts';
import { nodeList } from '../../replication/node-id.ts';
import { namedKeys, refusalOf, toVersion, type Op } from '../../replication/requests/request.ts';
import {
  formatRevisionContext,
  joinRevisions,
  listLiveIds,
  listRevisionValues,
  parseRevisionContext,
  type Revision,
} from '../../replication/causality/revisions.ts';
import { CouchConnection, CouchError, nullOnStatus } from './connection.ts';
import { catalogDatabase, nameKey, placeKey, type DocumentLocation } from './documents.ts';
import {
  listAnswered,
  readLocalLeaves,
  readReplicaCopies,
  readSiblings,
  refuseUnreached,
  scanLocalCopy,
} from './reads.ts';
import { replicatedSetting } from './setting-table.ts';
import { catalogShard, listLocalShards, locateShard, readLocalNode, walkDocuments } from './shards.ts';
import { deleteDocument, putDocument } from './writes.ts';

/** The key is part of the URL, where each byte may need three, and CouchDB limits the first line of a request. */
const longestKeyBytes = 2048;

export const openCouchDriver: OpenDriver = async (endpoint, signal) => {
  const connection = await CouchConnection.open(endpoint, signal);
  const defaultDatabase = endpoint.database!;
  return {
    run: (op, context) => runOperation(connection, defaultDatabase, op, context).catch(refuseAfter),
    locate: () => Promise.resolve({ leads: true, point: null }),
    ownCopy: {
      readParts: (prefix) => readParts(connection, defaultDatabase, prefix),
      readKey: (key) => readLocalLeaves(connection, placeKey(defaultDatabase, key)),
    },
    readLog: () =>
      Promise.resolve('CouchDB keeps no log of its writes, only the newest change of each document'),
    isOpen: () => connection.isOpen(),
    close: () => connection.close(),
  } satisfies Driver;
};

/** Turns an error response into a refusal. That is safe for a write, which throws one only if it stored nothing. */
function refuseAfter(error: unknown): DriverOutcome {
  if (!(error instanceof CouchError)) throw error;
  const code = error.status === 413 ? 'too-large' : error.status >= 500 ? 'unavailable' : 'unsupported';
  return refusalOf(code, `CouchDB answered ${error.message}`);
}

async function runOperation(
  connection: CouchConnection,
  defaultDatabase: string,
  op: Op,
  context: DriverContext,
): Promise<DriverOutcome> {
  if (op.kind === 'scan')
    return { type: 'ok', result: await scanLocalCopy(connection, defaultDatabase, op), copies: 1 };

  const [key = '', ...more] = namedKeys(op) ?? [];
  if (more.length > 0)
    return refusalOf('unsupported', 'CouchDB changes each document by itself, so name one key');
  if (Buffer.byteLength(key) > longestKeyBytes)
    return refusalOf('too-large', `On CouchDB, a key has at most ${longestKeyBytes} bytes`);
  const location = placeKey(defaultDatabase, key.toWellFormed());
  const isWrite = op.kind === 'put' || op.kind === 'del';
  if (isReserved(location, isWrite))
    return refusalOf('unsupported', 'CouchDB keeps ids that begin with _ for itself, and allows no empty id');

  const level = countLevel(isWrite ? 'w' : 'r', context);
  if (typeof level !== 'number') return level;
  if (op.kind === 'versions') return await showVersions(connection, location, context);
  if (op.kind === 'get') return await readKey(connection, location, level, context);

  // `seen` has the revisions that the write replaces; null stands for all that a read finds. A named user (`--as`)
  // replaces only those that it has read. Without such a read, its `put` replaces none, and its `del` replaces all, as
  // on the built-in nodes.
  const replacesAll = context.client === undefined || op.kind === 'del';
  const seen = parseRevisionContext(context.context ?? '') ?? (replacesAll ? null : []);
  const write = { connection, location, members: context.members, w: level, seen };
  return await (op.kind === 'put' ? putDocument(write, op.value) : deleteDocument(write));
}

function isReserved({ database, id }: DocumentLocation, isWrite: boolean): boolean {
  if (id === '' || database === '') return true;
  if (isWrite) return id.startsWith('_') || database === catalogDatabase;
  return id.startsWith('_') && !id.startsWith('_design/') && database !== catalogDatabase;
}

/**
 * The quorum as a number. A level above the number of nodes is refused, because CouchDB would accept it, and then reply
 * 202 to each write. `--mode multi-leader` has no options `r` and `w`, so the default there is 1.
 */
function countLevel(name: 'w' | 'r', { level, options, members }: DriverContext): number | DriverOutcome {
  const text = level ?? options[name] ?? 'one';
  if (isRegional(text))
    return refusalOf('unsupported', `CouchDB has no level ${text}: it counts nodes, wherever they are`);
  const needed = levelOf(text, members.length)!;
  return needed > members.length
    ? refusalOf('bad-quorum', `The level is ${needed}, and each key has ${members.length} replicas`)
    : needed;
}

function succeedWith(leaves: readonly Revision[], copies: number): DriverOutcome {
  const context = formatRevisionContext(listLiveIds(leaves));
  return { type: 'ok', result: { kind: 'siblings', values: listRevisionValues(leaves) }, copies, context };
}

/** CouchDB does not say how many replicas have answered an ordinary read, so only one is certain. */
async function readKey(
  connection: CouchConnection,
  location: DocumentLocation,
  r: number,
  { replicas, level, members, isLocal }: DriverContext,
): Promise<DriverOutcome> {
  if (isLocal || (replicas === undefined && location.database === catalogDatabase))
    return succeedWith(await readLocalLeaves(connection, location), 1);
  if (replicas === undefined) return succeedWith(await readSiblings(connection, location, r), 1);

  // The user has named the replicas to read.
  const needed = level === undefined ? replicas.length : r;
  if (needed > replicas.length)
    return refusalOf('bad-quorum', `The level is ${needed}, and the read names only ${nodeList(replicas)}`);
  const copies = await readReplicaCopies(connection, location, members, replicas);
  const answered = listAnswered(copies);
  return answered.length < needed
    ? refuseUnreached(copies)
    : succeedWith(joinRevisions(answered), answered.length);
}

async function showVersions(
  connection: CouchConnection,
  location: DocumentLocation,
  { members, replicas: only }: DriverContext,
): Promise<DriverOutcome> {
  const replicas = (await readReplicaCopies(connection, location, members, only)).map(({ node, leaves }) => ({
    node,
    versions: leaves?.map(toVersion) ?? null,
  }));
  const copies = replicas.filter(({ versions }) => versions !== null).length;
  return { type: 'ok', result: { kind: 'replicas', replicas }, copies };
}

/** For `diff`: the keys with this prefix in each shard file of the node. The local changes feed triggers no read repair. */
async function readParts(
  connection: CouchConnection,
  defaultDatabase: string,
  prefix: string,
): Promise<readonly CopyPart[]> {
  const setting = `/_node/_local/_config/${replicatedSetting.replace('.', '/')}`;
  // Only the standalone servers of `--mode multi-leader` have this setting.
  const isSingle = (await connection.get(setting).catch(nullOnStatus(404))) !== null;
  const parts: CopyPart[] = [];
  const shards = await listLocalShards(connection, await readLocalNode(connection));
  for (const { name, database } of [catalogShard, ...shards]) {
    if (isSingle && database !== defaultDatabase) continue;
    const keys = new Map<string, readonly Revision[]>();
    for await (const { id, leaves } of walkDocuments(connection, locateShard(name))) {
      const key = nameKey(defaultDatabase, { database, id });
      if (key.startsWith(prefix)) keys.set(key, leaves);
    }
    parts.push({ name, isCatalog: database === catalogDatabase, keys });
  }
  // Single nodes have files with names of their own, and a node that lacks the database lacks all its keys.
  return isSingle
    ? [{ name: defaultDatabase, isCatalog: false, keys: new Map(parts.flatMap(({ keys }) => [...keys])) }]
    : parts;
}
