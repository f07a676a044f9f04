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

/** See `ReadName.identify`. A value counts the same in the text and as a parameter. */
export function identifyPgRead(
  statement: PgStatement,
  { sql, bind }: PgRequest,
  session: PgSessionState,
): number | null {
  const [first, name = ''] = statement.words;
  if (first === 'declare' || first === 'fetch' || [sql!.message, bind].some(isPgMessageCut)) return null;
  const values = Array.from(bind === null ? [] : splitPgBind(bind), (value) =>
    value === null
      ? 'null'
      : `${value.isBinary ? 'b' : ''}'${readLatin1(value.bytes).replaceAll("'", "''")}'`,
  );
  const prepared = first === 'execute' ? session.statements.get(name.replaceAll('"', '')) : undefined;
  const text = [statement, prepared?.sql?.statements[prepared.index]]
    .map((one) => one && readLatin1(one.bytes))
    .join('\n');
  const words = [...splitPgTokens(text, session.lexing.hasEscapes)]
    .filter((token) => !isPgSpace(token))
    .map((token) => {
      if (/^\$\d/.test(token)) return values[Number(token.slice(1)) - 1] ?? token;
      if (/^\d/.test(token)) return `'${token}'`;
      return /^\w+$/.test(token) ? token.toLowerCase() : token;
    });
  return hash48([session.database, session.searchPath, ...words].join(' '));
}
