/**
 * Checks an SQL file or a dump of `sqlite3` for the built-in nodes, before any of it runs, and gives each statement a `kind`:
 *
 *     CREATE TABLE t …, INSERT INTO t …             sql
 *     BEGIN, COMMIT, PRAGMA foreign_keys=OFF        left-out, because a node has its own transactions and settings
 *     INSERT INTO sqlite_sequence VALUES('t',9)     counter
 *     INSERT INTO kv VALUES('x','1')                key, if the file is a dump of a node's own database
 *
 * The patterns match a statement's `outline`: its first words, in lower case and without comments.
 */
import {
  DumpError,
  DumpLimitError,
  type DumpReader,
  type DumpStatement,
} from '../../../cluster/init/dumps/contract.ts';
import { DumpCursor } from '../../../cluster/init/dumps/cursor.ts';
import { refuseClientCommand, refuseOpenTransaction } from '../../../cluster/init/dumps/sentences.ts';
import { measureStatement, readStatement } from '../../../cluster/init/dumps/text.ts';
import { describeSize } from '../../../lib/input-limits.ts';
import { outlineSql } from '../../../lib/sql/split.ts';
import { sqliteGrammar } from '../../../lib/sql/sqlite.ts';
import { loadSqliteDumps, statementLimit, type SqliteDump, type SqliteDumpStatement } from './load.ts';

const beginning = /^begin\b/;
const ending = /^(?:commit|end)\b/;
/** A node has its own settings, statistics and tables. */
const concernsNode =
  /^(?:pragma\b(?!.*\b(?:table_|index_|quick_check))|analyze\b|vacuum$|(?:insert into|delete from|create table(?: if not exists)?) '?(?:main\.)?sqlite_(?:stat\d|sequence)\b)/;
/** The pragmas that are left out with a warning, because they change what later statements do or a program finds. */
const changesMeaning =
  /^pragma (?:\w+\.)?(foreign_keys|recursive_triggers|case_sensitive_like|legacy_alter_table|ignore_check_constraints|reverse_unordered_selects|query_only|user_version|application_id) ?[=(] ?'?(?! |(?:off|false|no|0)\b)/;
/** These match the statements for a node's own tables, which a dump of a node's data.db has. */
const nodeKeyTable = /^CREATE TABLE kv \(key text primary key not null, value text not null\)/;
const nodeObject = /^(?:insert into|create (?:unique )?\w+(?: if not exists)?) replab_/;

export const sqliteDumpReader: DumpReader<SqliteDump> = {
  load: loadSqliteDumps,
  *check(text) {
    const warnings = new Set<string>();
    let count = 0;
    let notSqlCount = 0;
    let first = '';
    let last = '';
    let lastAt = 0;
    let isOfNode = false;
    let isInTransaction = false;
    let readsWriteCounters = false;
    let clearsSequences = false;
    const cursor = new DumpCursor(text);
    for (const statement of splitSqliteDump(cursor)) {
      const { kind, outline } = statement;
      count += 1;
      last = outline;
      lastAt = statement.at;
      if (count === 1) first = outline;
      isOfNode ||= nodeKeyTable.test(statement.text);
      if (kind !== 'sql') notSqlCount += 1;
      isInTransaction = beginning.test(outline) || (isInTransaction && !ending.test(outline));
      readsWriteCounters ||= /\b(?:last_insert_rowid|changes)\b/i.test(statement.text);
      if (kind === 'counter') clearsSequences = false;
      else clearsSequences ||= /^delete from \S*sqlite_sequence\b/.test(outline);

      const pragma = changesMeaning.exec(outline)?.[1];
      if (pragma !== undefined)
        warnings.add(`PRAGMA ${pragma} is left out, because it concerns the whole node.`);
      if (/\btotal_changes\s*\(/i.test(statement.text))
        warnings.add('total_changes() also counts the writes of replab and of other clients.');
      yield statement;
    }

    if (isInTransaction) throw refuseOpenTransaction(lastAt);
    const isWrapped = beginning.test(first) && ending.test(last);
    return {
      listStatements: () => splitSqliteDump(new DumpCursor(text), isOfNode),
      openCommentAt: cursor.openCommentAt,
      isWrapped,
      readsWriteCounters,
      clearsSequences,
      warnings: [...warnings],
      // The file can be one request if all its statements are ordinary SQL, apart from a BEGIN and COMMIT around them.
      fitsRequest: count === 1 || notSqlCount === (isWrapped ? 2 : 0),
      mayLoadAfter: () => count === 1 && concernsNode.test(first),
    };
  },
};

function* splitSqliteDump(cursor: DumpCursor, isKnownOfNode = false): Generator<SqliteDumpStatement> {
  let isOfNode = isKnownOfNode;
  while (cursor.skipComments(sqliteGrammar)) {
    const command = /^[.\\][a-z!]+/i.exec(cursor.peek())?.[0];
    if (command !== undefined)
      throw refuseClientCommand(cursor.at, command, command.startsWith('.') ? 'the sqlite3 shell' : 'psql');
    const statement = cursor.takeStatement(sqliteGrammar);
    const { at } = statement;
    const isTooLong = measureStatement(statement) > statementLimit.bytes;
    const text = isTooLong ? statement.text : readStatement(statement);
    const outline = outlineSql(text, sqliteGrammar, 80);
    isOfNode ||= nodeKeyTable.test(text);
    const kind = classify({ at, text }, outline, isOfNode);
    if (isTooLong && kind !== 'left-out') throw new DumpLimitError(at, describeSize(statementLimit));
    if (text !== '') yield { at, text, outline, kind };
  }
}

function classify(
  { at, text }: DumpStatement,
  outline: string,
  isOfNode: boolean,
): SqliteDumpStatement['kind'] {
  if (/^insert into sqlite_(?:schema|master)\b/.test(outline))
    throw new DumpError(at, 'this creates a virtual table, and the built-in nodes cannot replicate those');
  if (
    /^insert into '?(?:main\.)?sqlite_sequence'? ?(?:\( ?'?name'? ?, ?'?seq'? ?\) ?)?values\b/.test(outline)
  )
    return 'counter';
  if (/^insert into '?(?:main\.)?sqlite_sequence\b/.test(outline))
    throw new DumpError(at, 'the built-in nodes take rows of sqlite_sequence only as VALUES (name, seq)');
  if (/^rollback\b/.test(outline))
    throw new DumpError(at, 'the built-in nodes cannot roll a part of a file back');
  if (isOfNode && text.startsWith('INSERT INTO kv VALUES')) return 'key';
  if (isOfNode && (nodeKeyTable.test(text) || nodeObject.test(outline))) return 'left-out';
  return beginning.test(outline) || ending.test(outline) || concernsNode.test(outline) ? 'left-out' : 'sql';
}
