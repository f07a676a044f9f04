/**
 * Prepares the SQL of a user's request, which always runs as one transaction.
 * `BEGIN ISOLATION LEVEL SERIALIZABLE; UPDATE …; COMMIT` gives that BEGIN and the UPDATE; the driver adds its own COMMIT. A
 * BEGIN or COMMIT in the middle is refused.
 */
import { pgGrammar } from '../../lib/sql/postgres.ts';
import { listSpans, listWords, replaceTokens } from '../../lib/sql/split.ts';
import type { Refused, SqlText } from '../../replication/sql/tables.ts';
import { writePgValue } from './values.ts';

/** A request of a user, in the parts that the driver sends. */
export interface PgTransactionText {
  /** The user's own BEGIN, which may name an isolation level. */
  readonly begin: string;
  readonly statements: readonly string[];
}

/** These match the first words of a statement. */
export const pgBegin = /^(?:begin|start transaction)\b/;
export const pgPlainCommit = /^(?:commit|end)(?: work| transaction)?$/;
export const pgEnding =
  /^(?:commit|end|abort|prepare transaction|rollback(?!(?: work| transaction)? to\b))\b/;

/** Splits a request and fills in its parameters. Without parameters, `?` stays an operator of PostgreSQL. */
export function parsePgTransaction({ sql, params = [] }: SqlText): PgTransactionText | Refused {
  let used = 0;
  const fill = (token: string): string | undefined =>
    token === '?' ? ` ${writePgValue(params[used++] ?? null)} ` : undefined;
  const filled = params.length === 0 ? sql : replaceTokens(sql, pgGrammar, fill);
  if (used !== params.length) {
    const detail = `the number of ? in the text is ${used}, and the number of parameters is ${params.length}`;
    return { ok: false, code: 'sql-error', detail };
  }

  // A statement keeps its comments, for the log of the server. The added line break ends a trailing `--` comment.
  const statements = Array.from(listSpans(filled, pgGrammar), ({ start, end }) => {
    const text = `${filled.slice(start, end)}\n`;
    return { text, head: listWords(text, pgGrammar, 5).join(' ') };
  });

  const isWrapped = pgBegin.test(statements[0]?.head ?? '') && pgPlainCommit.test(statements.at(-1)!.head);
  const inner = isWrapped ? statements.slice(1, -1) : statements;
  if (inner.some(({ head }) => pgBegin.test(head) || pgEnding.test(head))) {
    const detail = 'a request is one transaction, so BEGIN and COMMIT can only stand around all of it';
    return { ok: false, code: 'sql-not-allowed', detail };
  }
  if (inner.some(({ head }) => head.startsWith('create tablespace '))) {
    const detail =
      'a tablespace has the same folder on every node, so nodes on one machine would share its files';
    return { ok: false, code: 'sql-not-allowed', detail };
  }
  return { begin: isWrapped ? statements[0]!.text : 'begin', statements: inner.map(({ text }) => text) };
}
