/**
 * Collects the statements of a MySQL transaction, and describes its commit for traps and reports. For `select * from
 * stock`, `insert into orders …` and `update stock …`, the commit is named by its first write, the INSERT, and has the
 * tables `orders` and `stock`. Most transactions are never described, so their texts are parsed only on demand, or to bound
 * the memory of a long one.
 */
import { replaceTokens } from '../../lib/sql/split.ts';
import { SpelledWrites } from '../../statements/commit-values.ts';
import type { Commit, TracedStatement } from '../../model/commit.ts';
import { mayChangeData } from '../../statements/effects.ts';
import { hideParameter, mayBindSecret, unknownWording } from '../wording.ts';
import type { MysqlEffect } from './effects.ts';
import type { MysqlStatement } from './statement.ts';

/** A statement that the server has run, or is about to run. */
export interface MysqlRun {
  readonly statement: MysqlStatement;
  /** False if it has found no row to write. */
  readonly hasMatched: boolean;
  readonly parameters: readonly string[];
}

const limits = {
  /** The runs that may pile up before their repeats are dropped. */
  deferredRuns: 200,
  texts: 50,
  runs: 250,
  savepoints: 1000,
  parameters: 20,
  parameterChars: 200,
};

export class MysqlTransaction {
  /** It has dropped a run that may have written. */
  isCut = false;
  #runs: (MysqlRun & { readonly number: number })[] = [];
  /** So many of the first runs are known to have no repeats. */
  #distinct = 0;
  #count = 0;
  /** For each savepoint, the `number` of the first run after it. */
  readonly #savepoints = new Map<string, number>();
  #spelled: SpelledWrites | null = null;

  get isEmpty(): boolean {
    return this.#count === 0 && this.#savepoints.size === 0;
  }

  get runs(): readonly MysqlRun[] {
    this.#dropRepeats();
    return this.#runs;
  }

  get spelledWrites(): readonly string[] {
    return this.#spelled?.list() ?? [];
  }

  add(run: MysqlRun): void {
    this.#runs.push({ ...run, parameters: shortenMysqlParameters(run.parameters), number: this.#count++ });
    if (this.#runs.length > this.#distinct + limits.deferredRuns) this.#dropRepeats();
  }

  /** Records the text of a write with its values. Only the trace that `sweep` records needs them. */
  recordValues(run: MysqlRun): void {
    (this.#spelled ??= new SpelledWrites()).add(spellRun(run));
  }

  followSavepoint(outline: string): void {
    const name = outline.split(' ').at(-1)!;
    if (outline.startsWith('rollback')) {
      const first = this.#savepoints.get(name) ?? Infinity;
      this.#runs = this.#runs.filter(({ number }) => number < first);
      this.#distinct = Math.min(this.#distinct, this.#runs.length);
    } else if (outline.startsWith('release')) this.#savepoints.delete(name);
    else if (this.#savepoints.size < limits.savepoints || this.#savepoints.has(name))
      this.#savepoints.set(name, this.#count);
  }

  /**
   * Keeps only the first use of each statement: a rollback to a savepoint that undoes it also undoes all its repeats.
   * After 50 different texts, statements that differ only in their values count as repeats too.
   */
  #dropRepeats(): void {
    if (this.#distinct === this.#runs.length) return;
    const listed = new Set<string>();
    const distinct = [];
    let writes = 0;
    for (const run of this.#runs) {
      const { statement, hasMatched } = run;
      const { text, pattern } = statement.wording;
      const prefix = `${hasMatched} ${statement.lexing.database} `;
      if (listed.has(prefix + (distinct.length < limits.texts ? text : pattern))) continue;

      // Writes have a limit of their own, so that many reads cannot push them out.
      const mayWrite = hasMatched && statement.kind !== 'read';
      if ((mayWrite ? writes : distinct.length) >= limits.runs) {
        this.isCut ||= mayWrite;
        continue;
      }
      if (mayWrite) writes += 1;
      listed.add(prefix + text).add(prefix + pattern);
      distinct.push(run);
    }
    this.#runs = distinct;
    this.#distinct = this.#runs.length;
  }
}

export function shortenMysqlParameters(parameters: readonly string[]): readonly string[] {
  return parameters
    .slice(0, limits.parameters)
    .map((value) =>
      value.length > limits.parameterChars
        ? `${value.slice(0, limits.parameterChars).toWellFormed()}…`
        : value,
    );
}

/** The text with each `?` replaced by its value. The values of the further rows of a bulk command follow it. */
function spellRun({ statement, parameters }: MysqlRun): string {
  const { text, pattern } = statement.wording;
  if (parameters.length === 0) return text;
  const values = mayBindSecret(pattern) ? parameters.map(hideParameter) : parameters;
  let used = 0;
  const filled = replaceTokens(text, statement.lexing.grammar, (token) =>
    token === '?' ? values[used++] : undefined,
  );
  return [filled, ...values.slice(used)].join(', ');
}

/**
 * Describes a statement for the trace. `effect` comes from the catalog, and so shows whether a read calls a function that writes.
 */
export function traceMysqlStatement(statement: MysqlStatement, effect: MysqlEffect | null): TracedStatement {
  const { kind } = statement;
  const traced = statement.trace();
  if (kind === 'read' || kind === 'call')
    return { ...traced, kind: effect !== null ? 'call' : traced.kind === 'other' ? 'other' : 'read' };
  return kind === 'write' && !mayChangeData(traced) ? { ...traced, kind: 'call' } : traced;
}

export interface MysqlCommitParts {
  readonly transaction: MysqlTransaction | null;
  /** A statement that commits by itself. */
  readonly last: MysqlRun | null;
  readonly findEffect: (statement: MysqlStatement) => MysqlEffect | null;
  readonly isTraced: boolean;
  /** The server has reported a commit, whatever the statements say. */
  readonly isCertain?: boolean;
}

/** Null if nothing has written. */
export function describeMysqlCommit({
  transaction,
  last,
  findEffect,
  isTraced,
  isCertain = false,
}: MysqlCommitParts): Commit | null {
  const runs = [...(transaction?.runs ?? []), ...(last === null ? [] : [last])].map((run) => ({
    ...run,
    effect: findEffect(run.statement),
  }));
  const writing = runs.filter(({ hasMatched, effect }) => hasMatched && effect !== null);
  if (writing.length === 0 && !isCertain) return null;

  const main = writing.find(({ statement }) => statement.kind === 'write') ?? writing[0] ?? runs[0];
  const { text, pattern } = main?.statement.wording ?? unknownWording;

  // A statement that found no row can still have written through a trigger or routine.
  const withoutRows = runs.filter(({ hasMatched, effect }) => !hasMatched && effect?.runsCode === true);
  const tables = [...writing, ...withoutRows].flatMap(({ effect }) => effect!.tables ?? [null]);
  const database = tables[0]?.database ?? main?.statement.lexing.database ?? '';
  // An incomplete list of tables would mislead `sweep` more than an empty one.
  const knowsTables = transaction?.isCut !== true && tables.every((table) => table?.database === database);
  const commit = {
    statement: text,
    pattern,
    statements: [...new Set(runs.map(({ statement }) => statement.wording.text))],
    tables: knowsTables ? [...new Set(tables.map((table) => table!.name))].toSorted() : [],
    database,
    ...(writing.every(({ statement }) => statement.kind === 'read' || statement.kind === 'call') && {
      isOpaque: true as const,
    }),
  };
  if (!isTraced) return commit;

  const spelled = new SpelledWrites();
  if (last !== null) spelled.add(spellRun(last));
  const traced = runs
    .map(({ statement, effect }) => traceMysqlStatement(statement, effect))
    .filter(mayChangeData);
  return {
    ...commit,
    writes: [...new Map(traced.map((write) => [write.pattern, write])).values()],
    parameters: main === undefined || mayBindSecret(pattern) ? [] : shortenMysqlParameters(main.parameters),
    spelledWrites: [...(transaction?.spelledWrites ?? []), ...spelled.list()],
  };
}
