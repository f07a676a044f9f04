/** Checks a text of SQL before it is sent, for what a server would refuse without naming the cause. */
import { inputLimits } from '../../lib/input-limits.ts';
import { findInvisible } from '../../lib/pasted.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { tooDeep } from '../control/user-files.ts';
import type { SqlDialect } from '../servers/kind.ts';

const sqliteToken = /(--|\/\*|['"`[])|[\w$\u0080-\uFFFF]+|\S/g;

const closers: Readonly<Record<string, string>> = { '--': '\n', '#': '\n', '/*': '*/', '[': ']' };

/** Throws `sql-error` for a command of a client such as psql or an invisible space, and `over-limit` for too many open parentheses. */
export function checkSqlScript(sql: string, dialect: SqlDialect): void {
  const token = new RegExp(dialect.token ?? sqliteToken);
  let depth = 0;
  let previous = ';';
  for (let match = token.exec(sql); match !== null; match = token.exec(sql)) {
    const [text, opener] = match;
    if (opener !== undefined) {
      token.lastIndex = skipQuoted(sql, token.lastIndex, opener, dialect);
      continue;
    }
    depth += text === '(' ? 1 : text === ')' ? -1 : 0;
    if (depth > inputLimits.sql.depth) throw tooDeep('The SQL', inputLimits.sql);
    const detail =
      (text === '\\' || previous === ';'
        ? describeClientCommand(sql.slice(match.index, match.index + 1000), dialect)
        : null) ?? describeInvisible(text);
    if (detail !== null)
      throw new ReplabError('sql-error', { line: sql.slice(0, match.index).split('\n').length, detail });
    previous = text;
  }
}

/** Web pages and slides have such spaces. A database takes them for a part of a name, and its error cannot show them. */
export function describeInvisible(word: string): string | null {
  // SQLite skips a byte order mark before a word, as in files that were joined.
  const code = findInvisible(word.replace(/^\uFEFF/, ''));
  if (code === undefined) return null;
  return `the invisible character U+${code.toString(16).toUpperCase().padStart(4, '0')} is not a space in SQL`;
}

/** `text` begins with a statement or a backslash. */
function describeClientCommand(text: string, { backslashClients = 'psql' }: SqlDialect): string | null {
  if (/^copy\s[^;']*\sfrom\s+stdin\b/i.test(text))
    return 'COPY FROM stdin needs psql or --file, which send the rows that follow it';
  const [command] =
    /^(?:\\(?:[a-z]+\+?|[.!?])|\.[a-z]+|(?:delimiter|source)(?=[ \t]+[^\s:]))/i.exec(text) ?? [];
  if (command === undefined) return null;
  const mariadb = 'the mariadb client';
  const backslash = command === '\\G' ? `psql or ${mariadb}` : backslashClients;
  const client = command.startsWith('\\')
    ? backslash
    : command.startsWith('.')
      ? 'the sqlite3 shell'
      : mariadb;
  return `${command} is a command of ${client}, and not SQL`;
}

/** Returns the index after the string or comment whose text begins at `from`. */
export function skipQuoted(
  sql: string,
  from: number,
  opener: string,
  { escaping = [], nestsComments }: SqlDialect,
): number {
  const hasEscapes = escaping.includes(opener);
  const closer = hasEscapes ? opener.at(-1)! : (closers[opener] ?? opener);
  let open = 1;
  let at = from;
  while (at < sql.length && open > 0) {
    if (hasEscapes && (sql[at] === '\\' || (sql[at] === closer && sql[at + 1] === closer))) at += 2;
    else if (sql.startsWith(closer, at)) {
      open -= 1;
      at += closer.length;
    } else if (nestsComments && opener === '/*' && sql.startsWith(opener, at)) {
      open += 1;
      at += opener.length;
    } else at += 1;
  }
  return at;
}
