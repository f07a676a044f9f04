import type { Refused, SqlText } from '../../replication/sql/tables.ts';
import { PgOutline, splitPgTokens } from '../../wire/postgres/tokens.ts';
import { writePgValue } from './values.ts';

/** A request of a user, in the parts that the driver sends. */
export interface PgTransactionText {
  /** The user's own BEGIN, which may name an isolation level. */
  readonly begin: string;
  readonly statements: readonly string[];
}

const beginning = /^(?:begin|start transaction)\b/;
const plainCommit = /^(?:commit|end)(?: work| transaction)?$/;
const ending = /^(?:commit|end|abort|prepare transaction|rollback(?!(?: work| transaction)? to\b))\b/;

/** Splits a request and fills in its parameters. Without parameters, `?` stays an operator of PostgreSQL. */
export function parsePgTransaction({ sql, params = [] }: SqlText): PgTransactionText | Refused {
  const all = [{ text: '', outline: new PgOutline() }];
  let used = 0;
  for (const text of splitPgTokens(sql)) {
    const last = all.at(-1)!;
    if (text === ';' && last.outline.canEnd) {
      all.push({ text: '', outline: new PgOutline() });
      continue;
    }
    if (text === '?' && params.length > 0) last.text += ` ${writePgValue(params[used++] ?? null)} `;
    else last.text += text;
    last.outline.add(text);
  }
  if (used !== params.length) {
    const detail = `the number of ? in the text is ${used}, and the number of parameters is ${params.length}`;
    return { ok: false, code: 'sql-error', detail };
  }
  // The line break ends a comment at the end of a statement.
  const statements = all
    .filter(({ outline }) => outline.words.length > 0)
    .map(({ text, outline }) => ({ text: `${text}\n`, head: outline.words.join(' ') }));
  const isWrapped = beginning.test(statements[0]?.head ?? '') && plainCommit.test(statements.at(-1)!.head);
  const inner = isWrapped ? statements.slice(1, -1) : statements;
  if (inner.some(({ head }) => beginning.test(head) || ending.test(head))) {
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
