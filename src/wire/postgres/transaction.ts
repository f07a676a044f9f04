/**
 * Collects the statements of a PostgreSQL transaction, and chooses the one that names its commit in traps and reports.
 *
 * Each statement gets a *weight*: how strongly it suggests a write. Of `select * from stock` and `insert into orders …`
 * with the tag `INSERT 0 1`, the INSERT weighs more, and so becomes the commit's `statement`.
 *
 * Most transactions are never described, so parsing is deferred. To bound memory, a long one is parsed 200 statements at a
 * time. Repeats are skipped, and after 50 texts so are statements that differ only in their values.
 */
import { pgGrammar } from '../../lib/sql/postgres.ts';
import { SpelledWrites, spellingLimits } from '../../statements/commit-values.ts';
import type { Commit, TracedStatement } from '../../model/commit.ts';
import { mayChangeData } from '../../statements/effects.ts';
import { traceSql } from '../../statements/trace-sql.ts';
import { readLatin1 } from '../latin1.ts';
import { hideParameter, mayBindSecret, unknownWording, type Wording } from '../wording.ts';
import { readPgParameters } from './parameters.ts';
import type { PgSql, PgStatement } from './statements.ts';

/** A statement that the server has run without an error. */
export interface PgRun {
  /** Null for a call by the fast path, and for the Execute of a cursor that SQL has declared. */
  readonly sql: PgSql | null;
  /** Its index in `sql.statements`. */
  readonly index: number;
  /** The Bind of its portal, or the first bytes of a long one. */
  readonly bind: Uint8Array | null;
  /** Such as `INSERT 0 1`. Empty if the portal has more rows. */
  readonly tag: string;
}

/** The weights, by evidence: the statement reads data, may call a function, has the text of a write, or its tag reports rows. */
const evidence = { none: 0, data: 1, call: 2, text: 3, tag: 4 };
const writingTag = /^(?:(?:INSERT \d+|UPDATE|DELETE|MERGE) [1-9]|TRUNCATE)/;
const writingText =
  /^(?:call|do|truncate)\b|^copy [^(].* from |\b(?:insert into|delete from|merge into|(?<!for |key )update)\b/i;
/**
 * Words before `(` that suggest no write. Do not extend the list: that can change which statement names a commit, and
 * users' files of accepted results refer to commits by that statement.
 */
const harmlessSqlCall =
  /^(?:pg_\w+|set_config|current_setting|nextval|now|count|sum|min|max|avg|coalesce|cast|lower|any|exists|in|as|on|and|or|not|select|from|join|where|values|using|over)$/i;

const limits = { deferredRuns: 200, deferredBytes: 2 ** 20, texts: 50, entries: 250, keyBytes: 8192 };

/** With an escape, a comment or a dollar quote, only the tokenizer can tell where a value ends. */
const needsTokenizer = /\\|--|\/\*|\$(?!\d)/;
const nameOrValue = /("[^"]*")|(')[^']*'|(?<![\w$\x80-\xFF])\d+/g;

/** False for a plain read. */
export function mayPgWrite(statement: PgStatement): boolean {
  return statement.words[0] === 'execute' || weigh(statement.wording, '') > evidence.data;
}

function weigh({ pattern }: Wording, tag: string): number {
  if (writingTag.test(tag)) return evidence.tag;
  if (writingText.test(pattern))
    // With such a tag, the statement itself has found no row, but a function or trigger may have written.
    return /^(?:INSERT|UPDATE|DELETE|MERGE)/.test(tag) ? evidence.call : evidence.text;
  const calls = pattern.match(/(?<![\w\x80-\uFFFF])[\w\x80-\uFFFF]+(?="? ?\()/g) ?? [];
  return calls.every((name) => harmlessSqlCall.test(name)) ? evidence.data : evidence.call;
}

export class PgTransaction {
  hasTruncated = false;
  /** It has been reported as a commit, so the trace must not list it again. */
  isCounted = false;
  readonly #findPrepared: (word: string) => PgStatement | undefined;
  readonly #traceEncoding: string | null;
  #deferred: PgRun[] = [];
  #deferredBytes = 0;
  /** Its distinct statements, in order. */
  readonly #entries: {
    readonly wording: Wording;
    weight: number;
    readonly parameters: readonly string[];
  }[] = [];
  /** Only in a trace: the descriptions of the entries, by pattern. */
  readonly #traced = new Map<string, TracedStatement>();
  /** The keys of runs that need not be parsed again. */
  readonly #parsedKeys = new Set<string>();
  #maxWeight = evidence.none;
  #hasProcedure = false;
  readonly #spelledWrites = new SpelledWrites();

  /** `traceEncoding`: the encoding of the session while `sweep` records a trace, which needs the values of writes; else null. */
  constructor(findPrepared: (word: string) => PgStatement | undefined, traceEncoding: string | null) {
    this.#traceEncoding = traceEncoding;
    this.#findPrepared = findPrepared;
  }

  add(run: PgRun): void {
    this.hasTruncated ||= run.tag === 'TRUNCATE TABLE';
    if (this.#traceEncoding !== null && writingTag.test(run.tag))
      this.#recordValues(run, this.#traceEncoding);
    this.#deferred.push(run);
    this.#deferredBytes += (run.sql?.message.length ?? 0) + (run.bind?.length ?? 0);
    if (this.#deferred.length > limits.deferredRuns || this.#deferredBytes > limits.deferredBytes)
      this.readTexts();
  }

  get touchesData(): boolean {
    this.readTexts();
    return this.#maxWeight > evidence.none;
  }

  get looksLikeWrite(): boolean {
    this.readTexts();
    return this.#maxWeight > evidence.data;
  }

  get hasProcedure(): boolean {
    this.readTexts();
    return this.#hasProcedure;
  }

  /** `tables`: those that the server says it has written. */
  describe(
    tables: readonly string[],
  ): Pick<
    Commit,
    'statement' | 'pattern' | 'fullPattern' | 'statements' | 'writes' | 'parameters' | 'spelledWrites'
  > {
    this.readTexts();
    // Prefer a write that names one of `tables`. Any other may have gone to a temporary table, or been rolled back.
    const names = tables.map((table) => table.slice(table.indexOf('.') + 1).toLowerCase());
    const scores = this.#entries.map(({ wording, weight }) => {
      const words = new Set(wording.pattern.toLowerCase().split(/[\s".,(]/));
      return weight >= evidence.text && names.some((name) => words.has(name)) ? evidence.tag + 1 : weight;
    });
    const main = this.#entries[scores.indexOf(Math.max(...scores))];

    const { text, pattern: fullPattern } = main?.wording ?? unknownWording;
    // Django names the tables of its TRUNCATE in another order in each run, so the pattern leaves the list out.
    const pattern = fullPattern.replace(/^(truncate) .*,.*/i, '$1 *');

    const texts = { statement: text, pattern, statements: this.#entries.map(({ wording }) => wording.text) };
    if (this.#traceEncoding === null) return texts;
    return {
      ...texts,
      ...(pattern !== fullPattern && { fullPattern }),
      writes: [...this.#traced.values()].filter(mayChangeData),
      parameters: main?.parameters ?? [],
      spelledWrites: this.#spelledWrites.list(),
    };
  }

  /** Parses the deferred statements. */
  readTexts(): void {
    for (const run of this.#deferred) this.#readRun(run);
    this.#deferred = [];
    this.#deferredBytes = 0;
  }

  #readRun(run: PgRun): void {
    const key = this.#buildKey(run);
    if (key !== null && this.#parsedKeys.has(key)) return;

    const { sql, index, tag } = run;
    const statement = sql?.statements[index];
    if (statement === undefined) return this.#addEntry(null, evidence.call);
    const { words, kind } = statement;
    // The text of a PREPARE with another tag means that the protocol has executed the prepared statement.
    const runsPrepared = words[0] === 'prepare' && tag !== 'PREPARE';
    if (kind === 'other' && !runsPrepared) return this.#addEntry(statement, evidence.none);
    if (kind === 'savepoint') return;

    // For EXECUTE, the prepared statement gets the weight.
    const { wording } = statement;
    const prepared = words[0] === 'execute' ? this.#findPrepared(words[1] ?? '') : undefined;
    if (prepared !== undefined) this.#addEntry(prepared, weigh(prepared.wording, tag));
    this.#addEntry(statement, prepared === undefined ? weigh(wording, tag) : evidence.data, run);
    this.#hasProcedure ||= kind === 'procedure';

    // Three kinds are parsed each time: a DO, whose code is a string value; an EXECUTE, whose name can be prepared
    // anew; and a long text, whose values decide where it is truncated.
    const canSkipRepeats = words[0] !== 'do' && words[0] !== 'execute' && !wording.text.endsWith('…');
    if (key !== null && canSkipRepeats && this.#parsedKeys.size < limits.entries) this.#parsedKeys.add(key);
  }

  /** Equal keys mark repeats of a statement. A key costs far less than parsing. Null: always parse this run. */
  #buildKey({ sql, index, tag }: PgRun): string | null {
    if (sql === null || index > 0 || sql.message.length > limits.keyBytes) return null;
    const text = readLatin1(sql.bytes);
    const keepsValues = this.#entries.length < limits.texts || needsTokenizer.test(text);
    return `${writingTag.test(tag)} ${keepsValues ? text : text.replace(nameOrValue, '$1$2\0')}`;
  }

  #recordValues({ sql, index, bind }: PgRun, encoding: string): void {
    const { text, pattern } = sql?.statements[index]?.wording ?? unknownWording;
    const parameters =
      bind === null
        ? []
        : readPgParameters(bind, encoding, sql?.parameterTypes, Infinity, spellingLimits.valueBytes);
    this.#spelledWrites.add(text, mayBindSecret(pattern) ? parameters.map(hideParameter) : parameters);
  }

  #readParameters({ pattern }: Wording, run: PgRun | undefined): readonly string[] {
    return !run?.bind || this.#traceEncoding === null || mayBindSecret(pattern)
      ? []
      : readPgParameters(run.bind, this.#traceEncoding, run.sql?.parameterTypes);
  }

  #addEntry(statement: PgStatement | null, weight: number, run?: PgRun): void {
    const wording = statement?.wording ?? unknownWording;
    const { pattern } = wording;
    // Once there are many entries, statements that differ only in their values share one.
    const key = this.#entries.length < limits.texts ? 'text' : 'pattern';
    const existing = this.#entries.find((entry) => entry.wording[key] === wording[key]);
    if (existing !== undefined) existing.weight = Math.max(existing.weight, weight);
    else if (this.#entries.length < limits.entries || weight > this.#maxWeight) {
      this.#entries.push({ wording, weight, parameters: this.#readParameters(wording, run) });
      if (this.#traceEncoding !== null)
        this.#traced.set(pattern, statement?.traced ?? traceSql('', pgGrammar, { pattern, isCut: true }));
    }
    this.#maxWeight = Math.max(this.#maxWeight, weight);
  }
}
