/**
 * Checks a script or dump for MariaDB or MySQL before any of it runs, and splits it as the engine's client would. Of the client's
 * commands, `DELIMITER $$` and `USE shop` work. Those that reach the machine, such as `source` and `system`, are refused.
 * A few plain statements fit into one request, as with `replab sql`. Any other file needs a session of its own.
 */
import { DumpError, type DumpReader, type DumpStatement } from '../../../cluster/init/dumps/contract.ts';
import { DumpCursor, type SplitState } from '../../../cluster/init/dumps/cursor.ts';
import { findMissingEnd, refuseClientCommand } from '../../../cluster/init/dumps/sentences.ts';
import { measureStatement } from '../../../cluster/init/dumps/text.ts';
import { findMysqlGrammar, findSqlMode, followSqlMode } from '../../../lib/sql/mysql.ts';
import { controlsMysqlTransaction, mysqlBegin, outlineMysqlStatement } from '../sql-text.ts';
import { needsMysqlAdaptation, needsMysqlSession } from './adapt.ts';
import { loadMysqlDumps, type MysqlDump, type MysqlDumpStatement } from './load.ts';

const dumpHeader = /^-- (?:MariaDB|MySQL) dump/m;
const commandStart = /^(?:delimiter|use|source|system|tee|pager|connect|edit)[ \t]/i;
/** A command of the client. Group 1 is the new delimiter, and group 2 the name of a refused command; USE has neither. */
const lineCommand =
  /^(?:delimiter[ \t]+(\S+)|use[ \t]+(?:`[^`]+`|[^\s;`]+)(?=[ \t\r]*$)|(source|system|tee|pager|connect|edit)[ \t]+[^\s:])/i;

/** `client`: the name of the engine's own client, for errors. */
export const createDumpReader = ({
  title,
  client,
}: Readonly<Record<'title' | 'client', string>>): DumpReader<MysqlDump> => ({
  binaryStart: /^(?:-- (?:MariaDB|MySQL) dump|\/\*M?!\d|SET NAMES)/im,
  load: (dumps, target) => loadMysqlDumps(dumps, target, title),
  *check(text, { config, resetsSession = false }) {
    const firstGrammar = findMysqlGrammar(config['sql_mode'] ?? '');
    const cursor = new DumpCursor(text);
    const state = { grammar: firstGrammar, needsSession: false };
    let count = 0;
    let transactionControls = 0;
    let firstOutline = '';
    let lastOutline = '';
    let isAdapted = false;
    let longest = { at: 0, bytes: 0 };
    for (const statement of splitMysqlDump(cursor, state, client)) {
      count += 1;
      if (count === 1) firstOutline = statement.outline;
      lastOutline = statement.outline;
      if (controlsMysqlTransaction(statement)) transactionControls += 1;
      isAdapted ||= needsMysqlAdaptation(statement.outline);
      state.needsSession ||= needsMysqlSession(statement);
      const bytes = measureStatement(statement);
      if (bytes > longest.bytes) longest = { at: statement.at, bytes };
      yield statement;
    }

    const isWrapped = mysqlBegin.test(firstOutline) && lastOutline === 'commit';
    const isOneTransaction = transactionControls === (isWrapped ? 2 : 0);
    return {
      listStatements: () =>
        splitMysqlDump(new DumpCursor(text), { grammar: firstGrammar, needsSession: false }, client),
      openCommentAt: cursor.openCommentAt,
      isWrapped,
      resetsSession,
      longest,
      configAfter: { ...config, sql_mode: findSqlMode(state.grammar) },
      commitsAtEnd: transactionControls === 0,
      missingEnd: findMissingEnd(text, dumpHeader, '-- Dump completed'),
      fitsRequest: !state.needsSession && (count === 1 || (!isAdapted && isOneTransaction)),
      // If the server refuses the file as one request, `load` may still succeed, because it rewrites some statements.
      mayLoadAfter: () => isAdapted,
    };
  },
});

/** Unlike the engine's client, this also finds the end of a routine's body without `DELIMITER`. */
function* splitMysqlDump(
  cursor: DumpCursor,
  state: SplitState,
  program: string,
): Generator<MysqlDumpStatement> {
  const { file } = cursor;
  const initialGrammar = state.grammar;
  const client = `the ${program} client`;
  let delimiter = ';';
  const describe = ({ at, text }: DumpStatement): MysqlDumpStatement => ({
    at,
    text,
    outline: outlineMysqlStatement(text, state.grammar),
  });
  while (cursor.skipComments(state.grammar)) {
    const { at } = cursor;
    const command = commandStart.test(cursor.peek())
      ? lineCommand.exec(file.read(at, at + 1000).split('\n', 1)[0]!)
      : null;
    const [line, newDelimiter, refused] = command ?? [];
    if (refused !== undefined) throw refuseClientCommand(at, refused, client);
    // DELIMITER ends with its line, and so does a USE without a delimiter.
    if (line !== undefined && (newDelimiter !== undefined || !line.endsWith(delimiter))) {
      if (newDelimiter === undefined) yield describe({ at, text: line });
      else if (newDelimiter.includes('\\')) throw new DumpError(at, 'a delimiter cannot contain a backslash');
      else delimiter = newDelimiter.replace(/^(['"`])(.+)\1$/, '$2');
      state.needsSession = true;
      cursor.takeLine();
      continue;
    }

    // For a very long statement, `text` is only its start, and `whole` its range in the file.
    const { text, whole, backslash } = cursor.takeStatement(state.grammar, delimiter);
    if (backslash !== -1) throw refuseClientCommand(backslash, file.read(backslash, backslash + 2), client);
    if (text !== '') yield { ...describe({ at, text }), whole };
    // The file has changed what a backslash means (`sql_mode`), and the check of a plain request cannot follow that.
    if (state.grammar !== initialGrammar && text.includes('\\')) state.needsSession = true;
    state.grammar = followSqlMode(text, state.grammar, initialGrammar);
  }
}
