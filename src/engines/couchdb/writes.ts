/**
 * Writes and deletes a key on CouchDB, as ordinary edits of its document. A write replaces the revisions that its client has
 * `seen`. With the siblings 2-a and 2-b, of which 2-b is CouchDB's winner, `put x 3` is a PUT on 2-b and then a deletion of 2-a.
 *
 *     200 or 201   ok: `w` replicas have confirmed it
 *     202          unknown: it is stored below the quorum, although the body says `ok: true`
 *     409          refused as a conflict, or unknown if some replica may have stored it all the same
 *
 * `new_edits=false` would make siblings without any 409, but its response is 201 even below the quorum.
 */
import type { DriverOutcome } from '../../cluster/servers/driver.ts';
import { count } from '../../lib/text.ts';
import { nodeList, type NodeId } from '../../replication/node-id.ts';
import type { Result } from '../../replication/requests/request.ts';
import {
  formatRevisionContext,
  joinRevisions,
  listLiveIds,
  shortenRevision,
} from '../../replication/causality/revisions.ts';
import { CouchError, path, type CouchConnection } from './connection.ts';
import type { DocumentLocation } from './documents.ts';
import { listAnswered, readLocalLeaves, readReplicaCopies, readSiblings, refuseUnreached } from './reads.ts';

export interface DocumentWrite {
  readonly connection: CouchConnection;
  readonly location: DocumentLocation;
  readonly members: readonly NodeId[];
  readonly w: number;
  /** The revisions that the client has seen, the winner last. Null: the write replaces all that a read finds. */
  readonly seen: readonly string[] | null;
}

/** The response to one request. `isConfirmed` is false after 202. */
type Stored = { readonly rev: string; readonly isConfirmed: boolean };

/** The responses by the revision that was to be deleted. */
type Deletions = ReadonlyMap<string, Stored | CouchError>;

/**
 * Puts the value on the winner that the client has seen, and then deletes the other siblings that it has seen. In this
 * order, a refused write has removed nothing.
 */
export async function putDocument(write: DocumentWrite, value: string): Promise<DriverOutcome> {
  const seen = write.seen ?? listLiveIds(await readSiblings(write.connection, write.location, write.w));
  const stored = await store(write, { _rev: seen.at(-1), value });
  if (stored instanceof CouchError) return await judgeRejection(write, stored, value);
  const deletions = await deleteRevisions(write, seen.slice(0, -1));
  return await conclude(write, stored, deletions, { kind: 'written' });
}

export async function deleteDocument(write: DocumentWrite): Promise<DriverOutcome> {
  const { connection, location, members, w } = write;
  let seen = write.seen?.length ? write.seen : listLiveIds(await readSiblings(connection, location, w));
  if (seen.length === 0) {
    // The key seems absent, but a read does not tell whether it had its quorum. So ask each replica.
    const copies = await readReplicaCopies(connection, location, members);
    const answered = listAnswered(copies);
    if (answered.length < w) return refuseUnreached(copies);
    seen = listLiveIds(joinRevisions(answered));
  }
  if (seen.length === 0)
    return { type: 'ok', result: { kind: 'count', count: 0 }, copies: 0, context: formatRevisionContext([]) };
  // The client has seen no value, so it may not delete the one that exists now.
  if (write.seen?.length === 0)
    return { type: 'refused', code: 'conflict', detail: 'The key has got a value since this user saw it' };

  const deletions = await deleteRevisions(write, seen);
  const rejections = [...deletions.values()].filter((response) => response instanceof CouchError);
  if (rejections.length === seen.length) return await judgeRejection(write, rejections[0]!, null);
  return await conclude(write, null, deletions, { kind: 'count', count: 1 });
}

async function deleteRevisions(write: DocumentWrite, revs: readonly string[]): Promise<Deletions> {
  const answers = new Map<string, Stored | CouchError>();
  for (const rev of revs) answers.set(rev, await store(write, { _rev: rev, _deleted: true }));
  return answers;
}

async function store(
  { connection, location, w }: DocumentWrite,
  document: object,
): Promise<Stored | CouchError> {
  try {
    const target = path`/${location.database}/${location.id}?w=${w}`;
    const { status, body } = await connection.send<{ readonly rev: string }>('PUT', target, document);
    return { rev: body.rev, isConfirmed: status !== 202 };
  } catch (error) {
    if (error instanceof CouchError) return error;
    throw error;
  }
}

/** The outcome of a write of which at least one request has stored something. `put` is null for a deletion. */
async function conclude(
  write: DocumentWrite,
  put: Stored | null,
  deletions: Deletions,
  result: Result,
): Promise<DriverOutcome> {
  const { w } = write;
  const context = formatRevisionContext(put === null ? [] : [put.rev]);
  for (const [rev, answer] of deletions) {
    if (!(answer instanceof CouchError) || (await isReplaced(write, rev))) continue;
    const detail = `CouchDB has stored a part of the write, but the sibling ${shortenRevision(rev)} may be left: it answered ${answer.message}`;
    return { type: 'unknown', code: 'not-replicated', isBelowQuorum: true, detail, context };
  }

  const stored = [put, ...deletions.values()].filter(
    (response): response is Stored => response !== null && !(response instanceof CouchError),
  );
  if (stored.every(({ isConfirmed }) => isConfirmed)) return { type: 'ok', result, copies: w, context };
  const detail = `CouchDB answered 202 Accepted: it has stored the write, but fewer than ${count(w, 'replica')} confirmed it`;
  return { type: 'unknown', code: 'not-replicated', isBelowQuorum: true, detail, context };
}

/** True if `w` replicas have a later revision. A 409 can also come from replicas that never had this one. */
async function isReplaced(
  { connection, location, members, w }: DocumentWrite,
  rev: string,
): Promise<boolean> {
  const copies = await readReplicaCopies(connection, location, members).catch((error: unknown) => {
    if (error instanceof CouchError) return [];
    throw error;
  });
  const withSuccessor = listAnswered(copies).filter((leaves) =>
    leaves.some(({ replaces }) => replaces.includes(rev)),
  );
  return withSuccessor.length >= w;
}

/**
 * The outcome of a write that got only error responses. A 401, 403 or 409 reflects just the replicas that answered the
 * coordinating server. Another replica may have stored the write, and then the outcome is `unknown`.
 */
async function judgeRejection(
  write: DocumentWrite,
  error: CouchError,
  value: string | null,
): Promise<DriverOutcome> {
  const answered = `CouchDB answered ${error.message}`;
  if (error.status >= 500) return { type: 'unknown', code: 'turn-failed', detail: answered };
  if (![401, 403, 409].includes(error.status)) throw error;
  const uncertain = await listUncertainReplicas(write, value);
  if (uncertain.length > 0) {
    const detail = `${answered}. But that answer may leave out ${nodeList(uncertain)}, which may store the write`;
    return { type: 'unknown', code: 'not-replicated', isBelowQuorum: true, detail };
  }
  if (error.status !== 409) throw error;
  const detail = 'CouchDB answered 409: it takes a write only on a revision that no other write has replaced';
  return { type: 'refused', code: 'conflict', detail };
}

/** The replicas that do not answer, or that have a revision with this value which the server that was asked lacks. */
async function listUncertainReplicas(
  { connection, location, members }: DocumentWrite,
  value: string | null,
): Promise<readonly NodeId[]> {
  try {
    const localIds = new Set((await readLocalLeaves(connection, location)).map(({ id }) => id));
    const copies = await readReplicaCopies(connection, location, members);
    return copies
      .filter(
        ({ leaves }) =>
          leaves === null || leaves.some((leaf) => leaf.value === value && !localIds.has(leaf.id)),
      )
      .map(({ node }) => node);
  } catch (error) {
    if (error instanceof CouchError) return members;
    throw error;
  }
}
