import type { DriverOutcome } from '../../cluster/servers/driver.ts';
import { count } from '../../lib/text.ts';
import { nodeList, type NodeId } from '../../replication/node-id.ts';
import type { Result } from '../../replication/request.ts';
import { formatRevisionContext } from '../../replication/revisions.ts';
import { CouchError, path, type CouchConnection } from './connection.ts';
import type { DocumentPlace } from './documents.ts';
import { readOwnLeaves, readReplicaCopies, readWinner } from './reads.ts';

export interface DocumentWrite {
  readonly connection: CouchConnection;
  readonly place: DocumentPlace;
  readonly members: readonly NodeId[];
  readonly w: number;
  /** The revisions that the client has seen, the winner last. Null: the write replaces all that a read finds. */
  readonly seen: readonly string[] | null;
}

/** The answer to one request. `isConfirmed` is false after 202. */
type Stored = { readonly rev: string; readonly isConfirmed: boolean };

/**
 * Puts the value on the winner that the client has seen, and then deletes the other siblings that it has seen. In this
 * order, a refused write has removed nothing.
 */
export async function putDocument(write: DocumentWrite, value: string): Promise<DriverOutcome> {
  const seen = write.seen ?? (await listLiveRevisions(write));
  const stored = await store(write, { _rev: seen.at(-1), value });
  if (stored instanceof CouchError) return await judgeRejection(write, stored, value);
  const deletions = await deleteRevisions(write, seen.slice(0, -1));
  return conclude(write, [stored, ...deletions], { kind: 'written' }, [stored.rev]);
}

export async function deleteDocument(write: DocumentWrite): Promise<DriverOutcome> {
  const seen = write.seen?.length ? write.seen : await listLiveRevisions(write);
  if (seen.length === 0)
    return { type: 'ok', result: { kind: 'count', count: 0 }, copies: 0, context: formatRevisionContext([]) };
  if (write.seen?.length === 0)
    return { type: 'refused', code: 'conflict', detail: 'The key has got a value since this user saw it' };
  const deletions = await deleteRevisions(write, seen);
  const [first] = deletions;
  if (first instanceof CouchError && deletions.every((one) => one instanceof CouchError))
    return await judgeRejection(write, first, null);
  return conclude(write, deletions, { kind: 'count', count: 1 }, []);
}

async function listLiveRevisions({ connection, place, w }: DocumentWrite): Promise<readonly string[]> {
  const winner = await readWinner(connection, place, w);
  return winner === null ? [] : [...(winner._conflicts ?? []), winner._rev];
}

async function deleteRevisions(
  write: DocumentWrite,
  revs: readonly string[],
): Promise<readonly (Stored | CouchError)[]> {
  const answers: (Stored | CouchError)[] = [];
  for (const rev of revs) answers.push(await store(write, { _rev: rev, _deleted: true }));
  return answers;
}

async function store(
  { connection, place, w }: DocumentWrite,
  document: object,
): Promise<Stored | CouchError> {
  try {
    const target = path`/${place.database}/${place.id}?w=${w}`;
    const { status, body } = await connection.send<{ readonly rev: string }>('PUT', target, document);
    return { rev: body.rev, isConfirmed: status !== 202 };
  } catch (error) {
    if (error instanceof CouchError) return error;
    throw error;
  }
}

/** At least one request has stored something. A 409 to another one means that a later write has replaced its sibling. */
function conclude(
  { w }: DocumentWrite,
  answers: readonly (Stored | CouchError)[],
  result: Result,
  left: readonly string[],
): DriverOutcome {
  const context = formatRevisionContext(left);
  const failure = answers.find((one) => one instanceof CouchError && one.status !== 409);
  if (failure instanceof CouchError) {
    const detail = `CouchDB has stored a part of the write, but a sibling may be left: it answered ${failure.message}`;
    return { type: 'unknown', code: 'turn-failed', detail, context };
  }
  if (answers.every((one) => one instanceof CouchError || one.isConfirmed))
    return { type: 'ok', result, copies: w, context };
  const detail = `CouchDB answered 202 Accepted: it has stored the write, but fewer than ${count(w, 'replica')} confirmed it`;
  return { type: 'unknown', code: 'not-replicated', isBelowQuorum: true, detail, context };
}

/** A server makes a 403 or a 409 from the replicas that have answered it. Any other replica may have stored the write. */
async function judgeRejection(
  write: DocumentWrite,
  error: CouchError,
  value: string | null,
): Promise<DriverOutcome> {
  const answered = `CouchDB answered ${error.message}`;
  if (error.status >= 500) return { type: 'unknown', code: 'turn-failed', detail: answered };
  if (![401, 403, 409].includes(error.status)) throw error;
  const doubted = await listDoubted(write, value);
  if (doubted.length > 0) {
    const detail = `${answered}. But that answer may leave out ${nodeList(doubted)}, which may store the write`;
    return { type: 'unknown', code: 'not-replicated', isBelowQuorum: true, detail };
  }
  if (error.status !== 409) throw error;
  const detail = 'CouchDB answered 409: it takes a write only on a revision that no other write has replaced';
  return { type: 'refused', code: 'conflict', detail };
}

/** The replicas that do not answer, or that have a revision with this value which the server that was asked lacks. */
async function listDoubted(
  { connection, place, members }: DocumentWrite,
  value: string | null,
): Promise<readonly NodeId[]> {
  try {
    const own = new Set((await readOwnLeaves(connection, place)).map(({ id }) => id));
    return (await readReplicaCopies(connection, place, members))
      .filter(({ leaves }) => leaves?.some((one) => one.value === value && !own.has(one.id)) ?? true)
      .map(({ node }) => node);
  } catch (error) {
    if (error instanceof CouchError) return members;
    throw error;
  }
}
