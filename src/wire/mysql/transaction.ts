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
  deferredRuns: 200,
  texts: 50,
  runs: 250,
  savepoints: 1000,
  parameters: 20,
  parameterChars: 200,
};

/** The statements of a transaction. Most transactions end without a need for their texts, so it reads them late. */
export class MysqlTransaction {
  /** It has dropped a run that may have written. */
  isCut = false;
  #runs: (MysqlRun & { readonly number: number })[] = [];
  /** So many of them are known to be different. */
  #folded = 0;
  #count = 0;
  readonly #savepoints = new Map<string, number>();
  #spelled: SpelledWrites | null = null;

  get isEmpty(): boolean {
    return this.#count === 0 && this.#savepoints.size === 0;
  }

  get runs(): readonly MysqlRun[] {
    this.#fold();
    return this.#runs;
  }

  get spelledWrites(): readonly string[] {
    return this.#spelled?.list() ?? [];
  }

  add(run: MysqlRun): void {
    this.#runs.push({ ...run, parameters: shortenMysqlParameters(run.parameters), number: this.#count++ });
    if (this.#runs.length > this.#folded + limits.deferredRuns) this.#fold();
  }

  /** Only a trace needs the values of each write. */
  spell(run: MysqlRun): void {
    (this.#spelled ??= new SpelledWrites()).add(spellRun(run));
  }

  followSavepoint(outline: string): void {
    const name = outline.split(' ').at(-1)!;
    if (outline.startsWith('rollback')) {
      const first = this.#savepoints.get(name) ?? Infinity;
      this.#runs = this.#runs.filter(({ number }) => number < first);
      this.#folded = Math.min(this.#folded, this.#runs.length);
    } else if (outline.startsWith('release')) this.#savepoints.delete(name);
    else if (this.#savepoints.size < limits.savepoints || this.#savepoints.has(name))
      this.#savepoints.set(name, this.#count);
  }

  /** Keeps the first use of each statement, so a rollback to a savepoint stays exact. */
  #fold(): void {
    if (this.#folded === this.#runs.length) return;
    const seen = new Set<string>();
    let [kept, writes] = [0, 0];
    this.#runs = this.#runs.filter(({ statement, hasMatched }) => {
      const { text, pattern } = statement.wording;
      const prefix = `${hasMatched} ${statement.lexing.database} `;
      if (seen.has(prefix + (kept < limits.texts ? text : pattern))) return false;
      // Many reads must not push out the writes.
      const mayWrite = hasMatched && statement.kind !== 'read';
      if ((mayWrite ? writes++ : kept) >= limits.runs) {
        this.isCut ||= mayWrite;
        return false;
      }
      seen.add(prefix + text).add(prefix + pattern);
      kept += 1;
      return true;
    });
    this.#folded = this.#runs.length;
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

/** The text with its parameters in their places. Those of the further rows of a bulk follow it. */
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

/** The catalog knows better than the text whether a read calls a function that writes. */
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
  const idle = runs.filter(({ hasMatched, effect }) => !hasMatched && effect?.runsCode === true);
  const tables = [...writing, ...idle].flatMap(({ effect }) => effect!.tables ?? [null]);
  const database = tables[0]?.database ?? main?.statement.lexing.database ?? '';
  // A part of the tables would mislead a sweep more than none.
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
    writes: [...new Map(traced.map((one) => [one.pattern, one])).values()],
    parameters: main === undefined || mayBindSecret(pattern) ? [] : shortenMysqlParameters(main.parameters),
    spelledWrites: [...(transaction?.spelledWrites ?? []), ...spelled.list()],
  };
}
