/**
 * Splits the SQL of a PostgreSQL message into statements, and classifies each by its first words: `begin; insert …; commit`
 * has the kinds `begin`, `data` and `commit`. The proxy needs the kinds to see where a transaction can commit.
 */
import { findPgGrammar } from '../../lib/sql/postgres.ts';
import { listWords, scanStatement } from '../../lib/sql/split.ts';
import type { TracedStatement } from '../../model/commit.ts';
import { maxTracedBytes, traceSql } from '../../statements/trace-sql.ts';
import { readLatin1 } from '../latin1.ts';
import type { Wording } from '../wording.ts';
import { decodePgText, pgHeaderBytes, readPgInt, slicePgText } from './messages.ts';
import { wordPgStatement } from './wording.ts';

/** `data` can read or write rows, and works the same inside a transaction. A `procedure` may commit by itself. */
export type PgStatementKind = (typeof kinds)[number][0] | 'other';

const kinds = [
  [
    'data',
    /^(?:select|insert|update|delete|merge|with|values|table|copy|execute|explain|truncate|fetch|move|\() /,
  ],
  ['begin', /^(?:begin|start transaction) /],
  ['commit-prepared', /^commit prepared /],
  ['commit', /^(?:commit|end) /],
  ['savepoint', /^(?:savepoint|release|rollback(?: work| transaction)? to) /],
  // PREPARE TRANSACTION also ends the transaction of the session without a commit.
  ['rollback', /^(?:rollback(?! prepared)|abort|prepare transaction(?! as | \()) /],
  ['procedure', /^(?:call|do) /],
] as const;

/** The settings of a session that decide how the server reads a text. */
export interface PgLexing {
  readonly encoding: string;
  /** `standard_conforming_strings` is off, so a backslash escapes in every string. */
  readonly hasEscapes: boolean;
}

const maxStatements = 50_000;
const maxWordedBytes = 16_384;

export class PgStatement {
  readonly kind: PgStatementKind;
  /** Its first five tokens without comments, in lower case unless quoted. */
  readonly words: readonly string[];
  /** Without the semicolon. */
  readonly bytes: Uint8Array;
  /** Its offset in the bytes of the whole text. */
  readonly from: number;
  /** The proxy has kept only the start of its message. */
  isCut = false;
  readonly #lexing: PgLexing;
  #wording: Wording | undefined;
  #traced: TracedStatement | undefined;

  constructor(words: readonly string[], bytes: Uint8Array, from: number, lexing: PgLexing) {
    const head = `${words.join(' ')} `;
    // A DO block that cannot commit behaves like any other statement on data.
    const isPlainBlock = words[0] === 'do' && !/commit|rollback|\bcall\b/i.test(readLatin1(bytes));
    this.kind = isPlainBlock ? 'data' : (kinds.find(([, start]) => start.test(head))?.[0] ?? 'other');
    this.words = words;
    this.bytes = bytes;
    this.from = from;
    this.#lexing = lexing;
  }

  /** For COMMIT or ROLLBACK: it has AND CHAIN, and so begins the next transaction. */
  get chains(): boolean {
    return this.words.join(' ').endsWith(' and chain');
  }

  /** Its text for users, and its pattern without values. */
  get wording(): Wording {
    return (this.#wording ??= wordPgStatement(
      decodePgText(this.bytes.subarray(0, maxWordedBytes), this.#lexing.encoding),
      this.#lexing.hasEscapes,
      this.bytes.length > maxWordedBytes,
    ));
  }

  /** What it does to which tables, for the trace that `sweep` records. */
  get traced(): TracedStatement {
    return (this.#traced ??= traceSql(
      decodePgText(this.bytes.subarray(0, maxTracedBytes), this.#lexing.encoding),
      findPgGrammar(this.#lexing.hasEscapes),
      { pattern: this.wording.pattern, isCut: this.isCut || this.bytes.length > maxTracedBytes },
    ));
  }
}

/** The text of a Query or a Parse. It is read only on demand, which is rare while no trap or check is on. */
export class PgSql {
  /** The message, or the first bytes of a long one. */
  readonly message: Uint8Array;
  readonly #from: number;
  readonly #lexing: PgLexing;
  #statements: readonly PgStatement[] | undefined;
  #describedTypes: readonly number[] | undefined;

  constructor(message: Uint8Array, from: number, lexing: PgLexing) {
    this.message = message;
    this.#from = from;
    this.#lexing = lexing;
  }

  get bytes(): Uint8Array {
    return slicePgText(this.message, this.#from);
  }

  /** Without empty ones, as the server counts them. */
  get statements(): readonly PgStatement[] {
    if (this.#statements !== undefined) return this.#statements;
    this.#statements = splitStatements(this.bytes, this.#lexing);
    const last = this.#statements.at(-1);
    if (last !== undefined) last.isCut = !this.message.includes(0, this.#from);
    return this.#statements;
  }

  /** The OID of each parameter's type. JDBC lists them in its Parse; pgx and asyncpg ask the server, which then tells. */
  get parameterTypes(): readonly number[] {
    return this.#describedTypes ?? readTypeList(this.message, this.#from + this.bytes.length + 1);
  }

  /** Takes the server's ParameterDescription. */
  noteParameterTypes(description: Uint8Array): void {
    this.#describedTypes = readTypeList(description, pgHeaderBytes);
  }

  /** `statements` may lack the last ones. */
  get hasTooMany(): boolean {
    return this.statements.length >= maxStatements;
  }
}

/** The list is the end of its message: a count of two bytes, and then the OIDs. */
function readTypeList(message: Uint8Array, from: number): readonly number[] {
  const types: number[] = [];
  for (let at = from + 2; at + 4 <= message.length; at += 4) types.push(readPgInt(message, at));
  return types;
}

function splitStatements(bytes: Uint8Array, lexing: PgLexing): PgStatement[] {
  const text = readLatin1(bytes);
  const lastSemicolon = text.lastIndexOf(';');
  const grammar = findPgGrammar(lexing.hasEscapes);
  const statements: PgStatement[] = [];
  for (let from = 0; from < text.length && statements.length < maxStatements;) {
    // Most texts have no semicolon, and then their first words are enough.
    const end = from > lastSemicolon ? text.length : scanStatement(text, from, grammar).end;
    const words = listWords(text.slice(from, end), grammar, 5);
    if (words.length > 0) statements.push(new PgStatement(words, bytes.subarray(from, end), from, lexing));
    from = end + 1;
  }
  return statements;
}
