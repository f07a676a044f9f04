/**
 * Splits a MySQL query into statements, and classifies each by its first words, so that the proxy can predict commits.
 * `ROLLBACK  TO a` has the *outline* `rollback to a` (lower case, single spaces, no comments), and so the kind `savepoint`.
 */
import { SqlLexer } from '../../lib/sql/lexer.ts';
import { mysqlGrammar } from '../../lib/sql/mysql.ts';
import { outlineSql, scanStatement, type SqlGrammar } from '../../lib/sql/split.ts';
import type { TracedStatement } from '../../model/commit.ts';
import { maxTracedBytes, traceSql } from '../../statements/trace-sql.ts';
import { readLatin1 } from '../latin1.ts';
import { readUtf8 } from '../utf8.ts';
import { unknownWording, wordTokens, type Wording, type WordingDialect } from '../wording.ts';

/**
 * - `read` writes only through a function, and `write` only if it finds a row. Both work the same inside a transaction.
 * - `call` runs other statements.
 * - `commit` and `schema` commit the open transaction, and `commit-write` also writes by itself.
 */
export type MysqlStatementKind = (typeof kinds)[number][0] | 'other';

/** The first entry that matches an outline counts. */
const kinds = [
  ['write', /^(?:insert|update|delete|replace|load (?:data|xml))\b|^with\b.*\) ?(?:update|delete)\b/],
  ['schema', /^set (?:password|default role)\b/],
  ['read', /^(?:select|with|do|set|values|table)\b|^\(/],
  ['call', /^(?:call|execute|begin not|if|case|loop|while|repeat|for|declare)\b/],
  ['savepoint', /^(?:savepoint|release|rollback(?: work)? to)\b/],
  // After XA PREPARE, any session can commit the transaction.
  ['rollback', /^(?:rollback|xa (?:rollback|prepare))\b/],
  ['commit-write', /^(?:truncate|xa commit)\b/],
  ['temporary', /^(?:create(?: or replace)?|drop) temporary\b/],
  ['schema', /^(?:create|alter|drop(?! prepare)|rename|grant|revoke|install|uninstall)\b/],
  [
    'commit',
    /^(?:commit|begin|start transaction|lock tables?|flush|(?:analyze|check|optimize|repair)(?: \w+)? tables?)\b/,
  ],
] as const;

/** The settings of a session that decide what a text means. */
export interface MysqlLexing {
  readonly grammar: SqlGrammar;
  /** Double quotes enclose a name. */
  readonly hasAnsiQuotes: boolean;
  readonly database: string;
}

const keptBytes = 16_384;
/** These need no lexer, which keeps a connection fast while no trap is armed. */
const plainStart = /^(?:select|insert|update|delete)(?= )/i;

export class MysqlStatement {
  readonly kind: MysqlStatementKind;
  /** For a plain SELECT, INSERT, UPDATE or DELETE, this is only the first word. */
  readonly outline: string;
  readonly lexing: MysqlLexing;
  readonly #bytes: Uint8Array | null;
  #wording: Wording | undefined;
  #traced: TracedStatement | undefined;

  /** Null `bytes`: the text is unknown, so the statement counts as an EXECUTE, which may do anything. */
  constructor(bytes: Uint8Array | null, lexing: MysqlLexing, kind?: MysqlStatementKind) {
    this.lexing = lexing;
    // One more byte shows that the text is cut.
    this.#bytes = bytes?.slice(0, Math.min(findEnd(bytes), keptBytes + 1)) ?? null;
    this.outline = bytes === null ? 'execute' : this.#readOutline(bytes);
    this.kind = kind ?? kinds.find(([, start]) => start.test(this.outline))?.[0] ?? 'other';
  }

  #readOutline(bytes: Uint8Array): string {
    const plain = plainStart.exec(readLatin1(bytes, 0, Math.min(7, bytes.length)));
    if (plain !== null) return plain[0].toLowerCase();
    // MariaDB's `SET STATEMENT … FOR x` has the kind of x.
    return outlineSql(this.sql, this.lexing.grammar, keptBytes).replace(/^set statement .*? for /, '');
  }

  /** An estimate of its memory. */
  get size(): number {
    return 256 + 2 * (this.#bytes?.length ?? 0);
  }

  /** The start of its text. */
  get sql(): string {
    return this.#bytes === null ? '' : readUtf8(this.#bytes);
  }

  /** Its text for users, and its pattern without values. */
  get wording(): Wording {
    if (this.#bytes === null) return unknownWording;
    return (this.#wording ??= wordMysqlStatement(this.sql, this.lexing, this.#bytes.length > keptBytes));
  }

  /** What it does to which tables, for `sweep`. The result is cached, so the first call should pass the `whole` text. */
  trace(whole?: Uint8Array): TracedStatement {
    const bytes = whole ?? this.#bytes;
    const isCut = bytes === null || bytes.length > (whole === undefined ? keptBytes : maxTracedBytes);
    return (this.#traced ??= traceSql(
      bytes === null ? '' : readUtf8(bytes.subarray(0, maxTracedBytes)),
      { lexicon: this.lexing.grammar.lexicon, hasAnsiQuotes: this.lexing.hasAnsiQuotes },
      { pattern: this.wording.pattern, isCut },
    ));
  }
}

export function wordMysqlStatement(
  sql: string,
  lexing: Omit<MysqlLexing, 'database'>,
  isCut: boolean,
  maxLength?: number,
): Wording {
  return wordTokens(splitMysqlTokens(sql, lexing.grammar), defineMysqlDialect(lexing), isCut, maxLength);
}

/**
 * Whether it reads the warnings or counts of the last statement, which a query of the proxy would replace. `code` has no strings.
 */
export function readsMysqlDiagnostics(code: string): boolean {
  return /\b(?:row_count|found_rows) ?\(|@@(?:\w+\.)?(?:warning|error)_count\b|\b(?:show (?:warnings|errors|count)|get (?:\w+ )?diagnostics)\b/i.test(
    code,
  );
}

export function defineMysqlDialect({ hasAnsiQuotes }: Pick<MysqlLexing, 'hasAnsiQuotes'>): WordingDialect {
  return {
    isText: (token) => token.startsWith("'") || (token.startsWith('"') && !hasAnsiQuotes),
    isSpace,
    isName: (token) => !/^(?:[\d.]+(?:e[+-]?\d*)?|0x[\da-f]+|0b[01]+)$/i.test(token),
  };
}

function isSpace(token: string): boolean {
  return /^(?:[ \t-\r#]|--|\/\*|\*\/)/.test(token);
}

/**
 * MySQL lists stored code without the escapes of its strings. This finds the traces that a lost escape leaves: a backslash
 * in a string, a string without an end, or a word just behind a string.
 */
export function hasUnclearStrings(sql: string): boolean {
  for (const lexer = new SqlLexer(sql, mysqlGrammar.lexicon); lexer.next();)
    if (
      lexer.kind === 'string' &&
      (lexer.isCut || /\\|['"][\w$\x80-\uFFFF]$/.test(sql.slice(lexer.start, lexer.end + 1)))
    )
      return true;
  return false;
}

/** The whole text with single spaces, without comments, and with empty strings. It keeps all that can be a name. */
export function stripMysqlSql(sql: string, grammar: SqlGrammar): string {
  const kept: string[] = [];
  for (const token of splitMysqlTokens(sql, grammar))
    if (!isSpace(token)) kept.push(/^(?:'|".*[\\@(;])/s.test(token) ? "''" : token);
    else if (kept.at(-1) !== ' ') kept.push(' ');
  return kept.join('');
}

/** The lexer would split `1.5` at its dot, so numbers are matched here. */
const number = /\d+(?:\.\d*)?(?:e[+-]?\d+)?(?![\w$\x80-\uFFFF])/iy;

export function* splitMysqlTokens(sql: string, { lexicon }: SqlGrammar): Generator<string> {
  for (const lexer = new SqlLexer(sql, lexicon); lexer.next();) {
    number.lastIndex = lexer.start;
    if (lexer.kind === 'word' && number.test(sql)) lexer.end = number.lastIndex;
    yield lexer.token;
  }
}

/** Cuts a query into the statements that the server would run one by one. `findGrammar` follows their `SET sql_mode`. */
export function* splitMysqlQuery(
  bytes: Uint8Array,
  findGrammar: () => SqlGrammar,
): Generator<{ readonly from: number; readonly to: number; readonly isLast: boolean }> {
  const length = findEnd(bytes);
  const text = bytes.subarray(0, length).includes(0x3b) ? readLatin1(bytes, 0, length) : '';
  for (let from = 0; ;) {
    const { end } = scanStatement(text, from, findGrammar());
    const isLast = end >= text.length;
    yield { from, to: isLast ? bytes.length : end, isLast };
    if (isLast) return;
    from = end + 1;
  }
}

/** The server drops the white space and the semicolons at the end of a query. */
function findEnd(bytes: Uint8Array): number {
  return bytes.findLastIndex((byte) => byte !== 0x3b && byte !== 0x20 && (byte < 9 || byte > 13)) + 1;
}
