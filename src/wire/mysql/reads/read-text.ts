/**
 * Gets the whole text of a MySQL read for the check for stale reads, because a `MysqlStatement` keeps only the start of a
 * long one. It also identifies the read by a hash, which finds the program's retries: `SELECT * FROM t` and `select  * from
 * t;` have the same hash, whatever their comments, if their database and parameters are the same.
 */
import { hash48 } from '../../../lib/hash.ts';
import { readLatin1 } from '../../latin1.ts';
import { findOrigin } from '../../reads/naming.ts';
import type { ReadName } from '../../reads/read.ts';
import { readUtf8 } from '../../utf8.ts';
import { mysqlCommands as commands } from '../protocol.ts';
import type { MysqlRequest } from '../request.ts';
import type { MysqlSession } from '../session.ts';
import { defineMysqlDialect, splitMysqlTokens, stripMysqlSql, type MysqlStatement } from '../statement.ts';
import { shortenMysqlParameters } from '../transaction.ts';

export interface MysqlReadText {
  readonly name: ReadName;
  /** The bytes of the text. Null if the proxy has not kept them all. */
  readonly sql: Uint8Array | null;
  /** The text without comments, and with empty strings. */
  readonly code: string;
}

export function readMysqlText(
  statement: MysqlStatement,
  request: MysqlRequest,
  session: MysqlSession,
): MysqlReadText {
  const { command, payload, parameters, binding } = request;
  const { lexing, wording } = statement;
  let sql: Uint8Array | null;
  if (command === commands.query) sql = payload.subarray(session.findSql(payload));
  else if (command === commands.prepare) sql = payload.subarray(1);
  else sql = session.findPrepared(payload)?.sql ?? null;
  const text = sql === null ? statement.sql : readUtf8(sql);

  const dialect = defineMysqlDialect(lexing);
  const listTokens = (): readonly string[] => [...splitMysqlTokens(text, lexing.grammar)];
  const identify = (): number | null => {
    if (sql === null || binding === null) return null;
    const words = listTokens()
      .filter((token) => !dialect.isSpace(token) && token !== ';')
      .map((token) => (/^\w+$/.test(token) ? token.toLowerCase() : token));
    return hash48([lexing.database, ...words, readLatin1(binding)].join(' '));
  };
  return {
    name: {
      statement: wording.text,
      pattern: wording.pattern,
      text,
      identify,
      findOrigin: () => findOrigin(listTokens(), dialect, shortenMysqlParameters(parameters)),
    },
    sql,
    code: stripMysqlSql(text, lexing.grammar),
  };
}
