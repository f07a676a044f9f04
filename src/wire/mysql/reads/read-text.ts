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

/** The whole text of a read. A `MysqlStatement` has only the start of a long one. */
export interface MysqlReadText {
  readonly name: ReadName;
  /** Null if the reader lacks a part of it. */
  readonly sql: Uint8Array | null;
  /** As `stripMysqlSql` gives it. */
  readonly code: string;
}

export function readMysqlText(
  statement: MysqlStatement,
  request: MysqlRequest,
  session: MysqlSession,
): MysqlReadText {
  const { command, payload, parameters, binding } = request;
  const { lexing, wording } = statement;
  const sql =
    command === commands.query || command === commands.prepare
      ? payload.subarray(command === commands.query ? session.findSql(payload) : 1)
      : (session.findPrepared(payload)?.sql ?? null);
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
