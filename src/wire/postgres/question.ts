/**
 * Asks a PostgreSQL server, just before a commit, what the client's transaction has written.
 *
 * Command tags cannot tell: `select pay(1)` may insert a row, and its tag is still `SELECT 1`. So the proxy injects two
 * queries (*questions*) into the session, and hides their replies. The first gets the transaction's id, which exists only
 * after a write. The second lists the tables that the session has locked for writing, such as `payments`. The questions
 * wait for the commit, because an earlier one would take the snapshot before a `SET TRANSACTION`.
 */
import { escapeControls } from '../../lib/controls.ts';
import type { Commit } from '../../model/commit.ts';
import type { PgExchange, PgSteps } from './exchange.ts';
import { isPgCancel } from './messages.ts';
import type { PgStatement } from './statements.ts';

/** The queries name the schema of every function, table and operator, because `search_path` may put the client's own first. */
const is = 'operator(pg_catalog.=)';

/** Whether the session has the rights that `askForPgTables` needs. */
export const mayAskForPgTables = `pg_catalog.has_function_privilege('pg_catalog.pg_lock_status()', 'execute')
  and pg_catalog.has_table_privilege('pg_catalog.pg_class', 'select')
  and pg_catalog.has_table_privilege('pg_catalog.pg_namespace', 'select')`;

/** An error would end the client's transaction, so this also asks whether the second question is allowed. */
const idQuestion = `select pg_catalog.pg_current_xact_id_if_assigned(), ${mayAskForPgTables}`;

export const maxPgTables = 200;

export const hasPgLock = (modes: string): string => `l.mode ${is} any ('{${modes}}')`;

/** A TRUNCATE inside a function has no tag. It gives its table a new, empty file, and locks it to rebuild the indexes. */
const wasTruncated = `${hasPgLock('ShareLock')} and c.relpages ${is} 0 and c.relkind ${is} 'r' and not c.relfilenode ${is} c.oid`;

/**
 * Lists the tables on which the session has a lock that meets `condition`, without temporary tables and system catalogs.
 * `kinds` are values of `relkind`: ordinary, partitioned and foreign tables. It tells catalogs by their schema, because an
 * OID below 16384 proves nothing: replab creates its table of keys in single-user mode.
 */
export const askForPgTables = (
  condition: string,
  kinds = 'r,p,f',
): string => `select distinct n.nspname, c.relname
  from pg_catalog.pg_lock_status() l
  join pg_catalog.pg_class c on c.oid ${is} l.relation
  join pg_catalog.pg_namespace n on n.oid ${is} c.relnamespace
  where l.pid ${is} pg_catalog.pg_backend_pid() and (${condition})
  and c.relkind ${is} any ('{${kinds}}') and c.relpersistence ${is} any ('{p,u}')
  and (not n.nspname ${is} 'pg_catalog' or c.relname ${is} 'pg_largeobject')
  order by 1, 2 limit ${maxPgTables}`;

/** Reads the result of `askForPgTables`. */
export function namePgTables(rows: readonly (readonly (string | null)[])[]): string[] {
  return rows.map(([schema, name]) => escapeControls(schema === 'public' ? `${name}` : `${schema}.${name}`));
}

/**
 * Asks the server what the open transaction has written; null if nothing. `failed`: a question has made the transaction
 * fail, for example because a cancel request hit it, and the client has the error.
 */
export function* askForPgCommit(exchange: PgExchange): PgSteps<Commit | null | 'failed'> {
  const { transaction, status, wasStandby, database } = exchange.session;
  // Status E is a transaction block that has already failed.
  if (status === 'E' || !transaction?.touchesData) return null;
  // A standby cannot write, but it reports its promotion one request late.
  if (wasStandby && !transaction.looksLikeWrite) return null;

  const idRequest = yield* exchange.ask(idQuestion);
  if (idRequest.error !== null) return showFailure(exchange, idRequest.error);
  const [id = null, seesLocks] = idRequest.rows[0] ?? [];

  let tables: string[] = [];
  if (id !== null && seesLocks === 't') {
    // DDL takes the same lock as TRUNCATE, so that lock counts only if a TRUNCATE has run.
    const modes = transaction.hasTruncated ? 'RowExclusiveLock,AccessExclusiveLock' : 'RowExclusiveLock';
    const { error, rows } = yield* exchange.ask(askForPgTables(`${hasPgLock(modes)} or ${wasTruncated}`));
    if (error !== null) return showFailure(exchange, error);
    tables = namePgTables(rows);
  }

  // The tables may be unknown: a procedure outside a transaction block can commit by itself, or the user may not list locks.
  const isOpaque = (status === 'I' && transaction.hasProcedure) || (id !== null && seesLocks !== 't');
  if (tables.length === 0 && !isOpaque) return null;

  transaction.isCounted = true;
  return {
    ...transaction.describe(tables),
    tables,
    database,
    ...(id !== null && { transaction: id }),
    ...(isOpaque && { isOpaque }),
  };
}

/** A statement that commits where the proxy cannot ask, and so always counts: CALL or DO in autocommit, or COMMIT PREPARED. */
export function describeOpaquePgCommit({ session, host }: PgExchange, statement: PgStatement): Commit {
  const { text, pattern } = statement.wording;
  return {
    statement: text,
    pattern,
    statements: [text],
    tables: [],
    database: session.database,
    isOpaque: true,
    ...(host.trace && { writes: [statement.traced] }),
  };
}

function showFailure(exchange: PgExchange, error: Uint8Array): 'failed' {
  exchange.showError(error);
  if (!isPgCancel(error)) exchange.host.noteUnread('the server refused to say whether a transaction wrote');
  return 'failed';
}
