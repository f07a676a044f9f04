/** Checks a text of SQL before it is sent, for what a server would refuse without naming the cause. */
import { inputLimits } from '../../lib/input-limits.ts';
import { findInvisible } from '../../lib/pasted.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { tooDeep } from '../user-files/read.ts';
import type { SqlDialect } from '../servers/kind.ts';
import { SqlLexer } from '../../lib/sql/lexer.ts';
import { sqliteGrammar } from '../../lib/sql/sqlite.ts';
import { lineAt } from '../../lib/decode-file.ts';

/** Throws `sql-error` for a command of a client such as psql or an invisible space, and `over-limit` for too many open parentheses. */
export function checkSqlScript(sql: string, dialect: SqlDialect): void {
  let depth = 0;
  let previous = ';';
  for (const lexer = new SqlLexer(sql, (dialect.grammar ?? sqliteGrammar).lexicon); lexer.next();) {
    if (lexer.kind !== 'word' && lexer.kind !== 'sign') continue;
    const { token: text, start } = lexer;
    if (text === '(') depth += 1;
    if (text === ')') depth -= 1;
    if (depth > inputLimits.sql.depth) throw tooDeep('The SQL', inputLimits.sql);

    const mayBeCommand = text === '\\' || previous === ';';
    const command = mayBeCommand ? describeClientCommand(sql.slice(start, start + 1000), dialect) : null;
    const detail = command ?? describeInvisible(text);
    if (detail !== null) throw new ReplabError('sql-error', { line: lineAt(sql, start), detail });
    previous = text;
  }
}

/** Pasted SQL may have invisible spaces. A database takes them for a part of a name, and its error cannot show them. */
export function describeInvisible(word: string): string | null {
  // SQLite skips a byte order mark before a word, as in files that were joined.
  const code = findInvisible(word.replace(/^\uFEFF/, ''));
  if (code === undefined) return null;
  return `the invisible character U+${code.toString(16).toUpperCase().padStart(4, '0')} is not a space in SQL`;
}

/** Recognizes a client's command at the start of `text`, such as `\dt`, `.tables` or `DELIMITER //`. */
function describeClientCommand(text: string, { backslashClients = 'psql' }: SqlDialect): string | null {
  if (/^copy\s[^;']*\sfrom\s+stdin\b/i.test(text))
    return 'COPY FROM stdin needs psql or --file, which send the rows that follow it';
  const [command] =
    /^(?:\\(?:[a-z]+\+?|[.!?])|\.[a-z]+|(?:delimiter|source)(?=[ \t]+[^\s:]))/i.exec(text) ?? [];
  if (command === undefined) return null;
  return `${command} is a command of ${nameClient(command, backslashClients)}, and not SQL`;
}

function nameClient(command: string, backslashClients: string): string {
  if (command === '\\G') return 'psql or the mariadb client';
  if (command.startsWith('\\')) return backslashClients;
  return command.startsWith('.') ? 'the sqlite3 shell' : 'the mariadb client';
}
