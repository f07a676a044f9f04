/**
 * Identifies a PostgreSQL read for the check for stale reads: by its text for the report, and by a hash that finds its
 * retries. `SELECT * FROM t WHERE id = 7` has the same hash as `select * from t where id = $1` with the text parameter 7.
 */
import { hash48 } from '../../../lib/hash.ts';
import { readLatin1 } from '../../latin1.ts';
import { findOrigin } from '../../reads/naming.ts';
import type { ReadName } from '../../reads/read.ts';
import { decodePgText } from '../messages.ts';
import { readPgParameters, splitPgBind } from '../parameters.ts';
import type { PgRequest } from '../requests.ts';
import type { PgSessionState } from '../session.ts';
import type { PgStatement } from '../statements.ts';
import { isPgSpace, splitPgTokens } from '../tokens.ts';
import { pgDialect } from '../wording.ts';
import { isPgMessageCut } from './repeatable.ts';

export function namePgRead(statement: PgStatement, request: PgRequest, session: PgSessionState): ReadName {
  const { wording, bytes } = statement;
  const { lexing } = session;
  const text = decodePgText(bytes, lexing.encoding);
  return {
    statement: wording.text,
    pattern: wording.pattern,
    text,
    identify: () => identifyPgRead(statement, request, session),
    findOrigin: () =>
      findOrigin(
        [...splitPgTokens(text, lexing.hasEscapes)],
        pgDialect,
        request.bind === null
          ? []
          : readPgParameters(request.bind, lexing.encoding, request.sql?.parameterTypes),
      ),
  };
}

/** Hashes the database, the search path, the statement and its values. Null for a cursor, and for a truncated message. */
export function identifyPgRead(
  statement: PgStatement,
  { sql, bind }: PgRequest,
  session: PgSessionState,
): number | null {
  const [first, name = ''] = statement.words;
  if (first === 'declare' || first === 'fetch' || [sql!.message, bind].some(isPgMessageCut)) return null;

  const literals: string[] = [];
  for (const value of bind === null ? [] : splitPgBind(bind)) {
    if (value === null) literals.push('null');
    else literals.push(`${value.isBinary ? 'b' : ''}'${readLatin1(value.bytes).replaceAll("'", "''")}'`);
  }

  // An EXECUTE is hashed together with the statement that it runs.
  const named = first === 'execute' ? session.statements.get(name.replaceAll('"', '')) : undefined;
  const prepared = named?.sql?.statements[named.index];
  const text = `${readLatin1(statement.bytes)}\n${prepared === undefined ? '' : readLatin1(prepared.bytes)}`;

  const words = [...splitPgTokens(text, session.lexing.hasEscapes)]
    .filter((token) => !isPgSpace(token))
    .map((token) => normalizeToken(token, literals));
  return hash48([session.database, session.searchPath, ...words].join(' '));
}

/** A parameter and a number both become a quoted literal, so that a value counts the same in either form. */
function normalizeToken(token: string, literals: readonly string[]): string {
  if (/^\$\d/.test(token)) return literals[Number(token.slice(1)) - 1] ?? token;
  if (/^\d/.test(token)) return `'${token}'`;
  return /^\w+$/.test(token) ? token.toLowerCase() : token;
}
