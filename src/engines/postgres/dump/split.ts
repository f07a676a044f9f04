import { DumpError, type DumpStatement } from '../../../cluster/client/dumps/contract.ts';
import {
  decodeDumpText,
  findLineEnd,
  listCodeMarks,
  matchFrom,
  refuseClientCommand,
  skipComments,
} from '../../../cluster/client/dumps/scan.ts';
import type { SqlDialect } from '../../../cluster/servers/kind.ts';

export interface PgDumpStatement extends DumpStatement {
  /** The lines after `COPY … FROM stdin`. */
  readonly rows?: DumpStatement;
  /** The database of `\connect`. */
  readonly database?: string;
  readonly startsProgram?: true;
}

const standard: SqlDialect = { escaping: ["e'", "E'"], nestsComments: true };
const withBackslashes: SqlDialect = { ...standard, escaping: ["e'", "E'", "'"] };
const comment = /--|\/\*/y;
const marks =
  /(--|\/\*|['"]|(?<![\w$\x80-\xFF])(?:e'|\$(?!\d)[\w\x80-\xFF]*\$))|[;()\\]|(?<![\w$.\x80-\xFF])(?:begin|atomic|case|end|from|to|stdin|program)(?![\w$\x80-\xFF])/gi;
const commandName = /\\(?:[a-z]+\+?|[^])?/iy;
/** These change only what psql prints or allows. */
const withoutEffect =
  /^\\(?:(?:un)?restrict|q?echo|timing|pset|x|encoding SQL_ASCII|set\s+(?:ON_ERROR_STOP|ECHO|QUIET|VERBOSITY))(?:\s[^`\\]*)?$/;

/** Splits a script as psql does. */
export function splitPgDump(text: string): {
  readonly statements: readonly PgDumpStatement[];
  readonly hasCommands: boolean;
} {
  const statements: PgDumpStatement[] = [];
  let [dialect, hasCommands] = [standard, false];
  for (let at = 0; (at = skipComments(text, at, comment, dialect)) < text.length;) {
    if (text[at] === '\\') {
      const end = findLineEnd(text, at);
      const line = decodeDumpText(text.slice(at, end)).trim();
      if (!withoutEffect.test(line)) statements.push(readCommand(line, at));
      [at, hasCommands] = [end, true];
      continue;
    }
    const { end, words } = scanStatement(text, at, dialect);
    const statement = { at, text: text.slice(at, end) };
    const source = /^copy\b/i.test(statement.text)
      ? / (from stdin|(?:from|to) program)/.exec(words)?.[1]
      : undefined;
    at = end + 1;
    if (source === 'from stdin') {
      const lineEnd = findLineEnd(text, end);
      if (!/^\s*(?:--|$)/.test(text.slice(at, lineEnd)))
        throw new DumpError(at, 'COPY FROM stdin must end its line');
      const last = matchFrom(/\n\\\.[ \t\r]*(?:\n|$)/g, text, lineEnd);
      if (last === null)
        throw new DumpError(
          statement.at,
          'the rows of COPY lack their last line, `\\.`, so the file may be cut off',
        );
      statements.push({
        ...statement,
        rows: { at: lineEnd + 1, text: text.slice(lineEnd + 1, last.index + 1) },
      });
      [at, hasCommands] = [last.index + last[0].length, true];
    } else if (statement.text !== '')
      statements.push(source === undefined ? statement : { ...statement, startsProgram: true });
    const strings = /^set\s+standard_conforming_strings\s*(?:=|to)\s*'?(\w+)/i.exec(statement.text)?.[1];
    if (strings !== undefined) dialect = /^(?:off|false)$/i.test(strings) ? withBackslashes : standard;
  }
  return { statements, hasCommands };
}

/** `words`: the keywords of `marks` outside parentheses. The body of a function and the actions of a rule have semicolons. */
function scanStatement(
  text: string,
  at: number,
  dialect: SqlDialect,
): { readonly end: number; readonly words: string } {
  let [parentheses, blocks, words] = [0, 0, ''];
  for (const { 0: mark, index } of listCodeMarks(text, at, marks, dialect)) {
    if (mark === '\\') throw refuseClientCommand(index, matchFrom(commandName, text, index)![0], 'psql');
    if (mark === '(' || mark === ')') parentheses += mark === '(' ? 1 : -1;
    else if (parentheses > 0) continue;
    else if (mark === ';' && blocks === 0) return { end: index, words };
    else {
      const word = mark.toLowerCase();
      if (blocks > 0 ? word === 'case' : word === 'atomic' && words.endsWith(' begin')) blocks += 1;
      if (blocks > 0 && word === 'end') blocks -= 1;
      words += ` ${word}`;
    }
  }
  return { end: text.length, words };
}

function readCommand(line: string, at: number): PgDumpStatement {
  const encoding = /^\\encoding\s+'?([\w-]+)'?;?$/.exec(line)?.[1];
  if (encoding !== undefined) return { at, text: `set client_encoding = '${encoding}'` };
  const [name] = matchFrom(commandName, line, 0)!;
  if (name !== '\\c' && name !== '\\connect') throw refuseClientCommand(at, name, 'psql');
  const [, quoted, plain] =
    /^\S+\s+(?:-reuse-previous=on\s+)?(?:"((?:[^"]|"")+)"|'?([^\s;'"`:\\]+)'?)\s*;?$/.exec(line) ?? [];
  const word = quoted?.replaceAll('""', '"') ?? plain;
  // pg_dump writes an unusual name as a connection string.
  const database = /=|:\/\//.test(word ?? '')
    ? /^dbname=('?)((?<=')(?:[^'\\]|\\.)+|[\w.]+)\1$/.exec(word!)?.[2]!.replaceAll(/\\(.)/g, '$1')
    : word;
  if (database === undefined)
    throw new DumpError(at, `${name} can name only a database here, and no user, host or variable`);
  return { at, text: '', database };
}
