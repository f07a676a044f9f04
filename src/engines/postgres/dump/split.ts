/**
 * Splits a script into statements as psql does. Three things in it are more than SQL:
 *
 *     COPY t FROM stdin;                       takes the following lines as its rows, up to the line \.
 *     \connect shop                            is a command of psql; most others, such as \i, are refused
 *     SET standard_conforming_strings = off;   changes the grammar: from here on, a backslash escapes a quote
 */
import {
  DumpError,
  type DumpStatement,
  type DumpText,
  type DumpRange,
} from '../../../cluster/init/dumps/contract.ts';
import { DumpCursor, type SplitState } from '../../../cluster/init/dumps/cursor.ts';
import { refuseClientCommand } from '../../../cluster/init/dumps/sentences.ts';
import { decodeDumpText, findInDump, readStatement } from '../../../cluster/init/dumps/text.ts';
import { findPgGrammar } from '../../../lib/sql/postgres.ts';
import { listWords, type SqlGrammar } from '../../../lib/sql/split.ts';
import { outlinePgStatement } from './adapt.ts';

export interface PgDumpStatement extends DumpStatement {
  /** The first words, in lower case and without comments, for matching with patterns. */
  readonly outline: string;
  /** The place of the lines after `COPY … FROM stdin`. */
  readonly rows?: DumpRange;
  /** It is a `COPY … TO`, whose rows the server counts as it does those of `COPY … FROM`. */
  readonly copiesOut?: boolean;
  /** The database of `\connect`. */
  readonly database?: string;
}

const commandName = /^\\(?:[a-z]+\+?|[^])?/i;
/** These change only what psql prints or allows. */
const withoutEffect =
  /^\\(?:(?:un)?restrict|q?echo|timing|pset|x|encoding SQL_ASCII|set\s+(?:ON_ERROR_STOP|ECHO|QUIET|VERBOSITY))(?:\s[^`\\]*)?$/;
export const pgOffValue = /^'?(?:off|false|no|0)\b/i;
const setsPgStrings =
  /^(?:set (?:session |local )?standard_conforming_strings ?(?:=|to)|select (?:pg_catalog\.)?set_config ?\( ?'standard_conforming_strings' ?,) ?/;

/**
 * Updates `state` as it goes: the grammar in force, and whether the file needs a session because one request cannot run it.
 */
export function* splitPgDump(file: DumpText, state: SplitState): Generator<PgDumpStatement> {
  const initialGrammar = state.grammar;
  const cursor = new DumpCursor(file);
  while (cursor.skipComments(state.grammar)) {
    const { grammar } = state;
    if (cursor.peek().startsWith('\\')) {
      const { at, text } = cursor.takeLine();
      const line = decodeDumpText(text).trim();
      state.needsSession = true;
      if (!withoutEffect.test(line)) yield readCommand(line, at);
      continue;
    }

    const { at, text, whole, backslash } = cursor.takeStatement(grammar);
    if (backslash !== -1)
      throw refuseClientCommand(
        backslash,
        commandName.exec(file.read(backslash, backslash + 32))![0],
        'psql',
      );
    if (text === '') continue;

    const outline = outlinePgStatement(text, grammar);
    const source = /^copy\b/.test(outline) ? findCopySource(readStatement({ at, text, whole }), grammar) : '';
    if (source === 'from stdin') yield { at, text, outline, whole, rows: takeRows(cursor, file, at) };
    else
      yield {
        at,
        text,
        outline,
        whole,
        copiesOut: source.startsWith('to '),
        startsProgram: source.endsWith(' program'),
      };

    state.grammar = followPgStrings(outline, grammar, initialGrammar);
    // The server reads all strings of a request before it runs a SET.
    state.needsSession ||= state.grammar !== initialGrammar;
  }
}

/** The grammar after a statement. */
function followPgStrings(outline: string, current: SqlGrammar, initial: SqlGrammar): SqlGrammar {
  if (setsPgStrings.test(outline)) return findPgGrammar(pgOffValue.test(outline.replace(setsPgStrings, '')));
  return /^reset (?:all|standard_conforming_strings)$/.test(outline) ? initial : current;
}

/** The first FROM or TO outside parentheses, with the word after it, such as `from stdin`. */
function findCopySource(text: string, grammar: SqlGrammar): string {
  const words = listWords(text, grammar);
  let parentheses = 0;
  for (const [i, word] of words.entries()) {
    if (word === '(' || word === ')') parentheses += word === '(' ? 1 : -1;
    else if (parentheses <= 0 && words[i - 1] !== '.' && (word === 'from' || word === 'to'))
      return `${word} ${words[i + 1]}`;
  }
  return '';
}

function takeRows(cursor: DumpCursor, file: DumpText, statementAt: number): DumpRange {
  const rest = cursor.takeLine();
  if (!/^\s*(?:--|$)/.test(rest.text)) throw new DumpError(rest.at, 'COPY FROM stdin must end its line');
  const at = cursor.at + 1;
  for (let end = findInDump(file, '\n\\.', cursor.at); end !== -1; end = findInDump(file, '\n\\.', end + 1)) {
    cursor.at = end + 1;
    if (/^\\\.[ \t\r]*$/.test(cursor.takeLine().text)) return { file, at, end: end + 1 };
  }
  throw new DumpError(
    statementAt,
    'the rows of COPY lack their last line, `\\.`, so the file may be cut off',
  );
}

/** Reads `\encoding NAME` or `\connect DATABASE`, and refuses any other command. */
function readCommand(line: string, at: number): PgDumpStatement {
  const encoding = /^\\encoding\s+'?([\w-]+)'?;?$/.exec(line)?.[1];
  if (encoding !== undefined) {
    const text = `set client_encoding = '${encoding}'`;
    return { at, text, outline: text.toLowerCase() };
  }
  const [name] = commandName.exec(line)!;
  if (name !== '\\c' && name !== '\\connect') throw refuseClientCommand(at, name, 'psql');
  const [, quoted, plain] =
    /^\S+\s+(?:-reuse-previous=on\s+)?(?:"((?:[^"]|"")+)"|'?([^\s;'"`:\\]+)'?)\s*;?$/.exec(line) ?? [];
  const word = quoted?.replaceAll('""', '"') ?? plain;
  // pg_dump writes an unusual name as a connection string: \connect -reuse-previous=on "dbname='my shop'"
  const isConnectionString = /=|:\/\//.test(word ?? '');
  const database = isConnectionString
    ? /^dbname=('?)((?<=')(?:[^'\\]|\\.)+|[\w.]+)\1$/.exec(word!)?.[2]!.replaceAll(/\\(.)/g, '$1')
    : word;
  if (database === undefined)
    throw new DumpError(at, `${name} can name only a database here, and no user, host or variable`);
  return { at, text: '', outline: '', database };
}
