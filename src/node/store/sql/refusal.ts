/**
 * Decides whether an SQL error refuses only its request, or fails the node's whole transaction (its turn). A violated
 * constraint is the statement's fault, and its client gets `sql-error`. An I/O error is the node's, and is thrown on.
 */
import type { Refused } from '../../../replication/sql/tables.ts';

/** Ends a request of SQL. It also passes through SQLite, from a function that a trigger has called. */
export class SqlRefusal extends Error {
  readonly code: Refused['code'];

  constructor(code: 'sql-error' | 'sql-not-allowed' | 'too-large', detail: string) {
    super(detail);
    this.code = code;
  }
}

/** BUSY, NOMEM, READONLY, IOERR and CANTOPEN: the same statement could succeed later. */
const transientCodes = [5, 7, 8, 10, 14];

/** SQLite gives this code for a full disk, and also when AUTOINCREMENT has no more ids. */
export const fullCode = 13;

export function refuseSqlError(error: unknown): Refused & { readonly detail: string } {
  if (error instanceof SqlRefusal) return { ok: false, code: error.code, detail: error.message };
  const { errcode, message } = error as Error & { readonly errcode?: number };
  if (errcode === undefined || transientCodes.includes(errcode & 0xff)) throw error;
  return { ok: false, code: 'sql-error', detail: message };
}
