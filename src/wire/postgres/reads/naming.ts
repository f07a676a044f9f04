import { formatHash, hash48 } from '../../../lib/hash.ts';
import { cutOutMiddle } from '../../../model/read-report.ts';
import { readLatin1 } from '../../latin1.ts';
import type { ReadName, ReadOrigin } from '../../reads/read.ts';
import { decodePgText } from '../messages.ts';
import { mayBindSecret } from '../../wording.ts';
import { readPgParameters, splitPgBind } from '../parameters.ts';
import type { PgRequest } from '../requests.ts';
import type { PgSessionState } from '../session.ts';
import type { PgLexing, PgStatement } from '../statements.ts';
import { isPgSpace, splitPgTokens } from '../tokens.ts';
import { wordPgStatement } from '../wording.ts';
import { isPgMessageCut } from './repeatable.ts';

const longestPattern = 600;

export function namePgRead(statement: PgStatement, request: PgRequest, session: PgSessionState): ReadName {
  const { wording, bytes } = statement;
  const { lexing } = session;
  const text = decodePgText(bytes, lexing.encoding);
  return {
    statement: wording.text,
    pattern: wording.pattern,
    text,
    identify: () => identifyPgRead(statement, request, session),
    findOrigin: () => findOrigin(text, request.bind, lexing),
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

/** This reads the whole text, because the conditions and the comment of an ORM's query may come after a wording's end. */
function findOrigin(text: string, bind: Uint8Array | null, { encoding, hasEscapes }: PgLexing): ReadOrigin {
  const tokens = [...splitPgTokens(text, hasEscapes)];
  const bare = tokens.map((token) => (isPgSpace(token) ? ' ' : token)).join('');
  const { pattern } = wordPgStatement(bare, hasEscapes, false, Infinity);
  const comments = tokens.filter((token) => isPgSpace(token) && token.trim() !== '');
  return {
    acceptAs:
      pattern.length <= longestPattern
        ? pattern
        : `${cutOutMiddle(pattern, longestPattern)} (${formatHash(hash48(pattern))})`,
    comment: wordPgStatement(comments.join('\n'), hasEscapes, false).text,
    parameters: bind === null || mayBindSecret(pattern) ? [] : readPgParameters(bind, encoding),
  };
}
