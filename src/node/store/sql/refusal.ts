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
const troubleCodes = [5, 7, 8, 10, 14];

/** SQLite gives this code for a full disk, and also when AUTOINCREMENT has no more ids. */
export const fullCode = 13;

/** Turns the mistake of a statement into a refusal. Throws any other error again, so that it fails the turn. */
export function refuseSqlError(error: unknown): Refused & { readonly detail: string } {
  if (error instanceof SqlRefusal) return { ok: false, code: error.code, detail: error.message };
  const { errcode, message } = error as Error & { readonly errcode?: number };
  if (errcode === undefined || troubleCodes.includes(errcode & 0xff)) throw error;
  return { ok: false, code: 'sql-error', detail: message };
}
