/**
 * Gives each token of an SQL statement its role: the clause that it is in, and whether it names a table, a function or an
 * assigned column. This is no parser. It follows parentheses and the keywords that begin clauses, so it accepts any dialect
 * and any truncated text.
 */
import { SqlLexer, type SqlLexicon } from '../lib/sql/lexer.ts';
import { sqlWords } from './sql-words.ts';

export interface SqlDialect {
  readonly lexicon: SqlLexicon;
  /** The lexicon reads a name in double quotes as a string. */
  readonly hasAnsiQuotes?: boolean;
}

/** `target` lists the written tables, and `columns` the columns of an INSERT. */
type SqlClause = 'with' | 'target' | 'columns' | 'values' | 'set' | 'from' | 'where' | 'other';

/** An expression between commas, or between the keywords of a CASE or a condition. */
export interface SqlExpression {
  /** The expression that contains its parentheses, and the token before them. */
  readonly outer?: SqlExpression | undefined;
  readonly opener?: SqlToken | undefined;
  hasOperator?: boolean;
}

export interface SqlToken {
  text: string;
  /** In lower case. Empty for a value, and for a quoted or qualified name, which is never a keyword. */
  word: string;
  /** The parts of a name, without quotes. Empty for other tokens. */
  readonly path: string[];
  role?: 'verb' | 'table' | 'call' | 'assigned' | undefined;
  clause?: SqlClause;
  /** The columns that get their value from the expression with this token. */
  columns?: readonly string[];
  expression?: SqlExpression;
}

/** The state inside one pair of parentheses. */
interface Level {
  /** Empty unless the parentheses contain a statement. */
  verb: string;
  clause: SqlClause;
  expects: 'table' | 'assigned' | null;
  columns: string[];
  /** The columns of the INSERT at this level. In one of its rows: those that have no value yet. */
  readonly inserted: string[];
  expression: SqlExpression;
}

export function readSqlTokens(sql: string, dialect: SqlDialect): readonly SqlToken[] {
  const tokens = dropWrapper(splitTokens(sql, dialect));
  const levels: Level[] = [
    { verb: '', clause: 'other', expects: null, columns: [], inserted: [], expression: {} },
  ];
  for (const [at, token] of tokens.entries()) {
    const level = levels.at(-1)!;
    const near = (offset: number): string => tokens[at + offset]?.word ?? '';
    if ((at === 0 && token.word !== '(') || isVerb(level, near)) {
      token.role = 'verb';
      beginStatement(level, near);
    } else if (token.word === '(' || token.word === '[') levels.push(openLevel(level, tokens[at - 1]));
    else if (token.word === ')' || token.word === ']') levels.length = Math.max(1, levels.length - 1);
    else if ((token.word === '' || !followKeyword(level, near)) && token.path.length > 0) {
      token.role = findRole(level, near);
      if (token.role === 'assigned') level.columns.push(token.path.at(-1)!);
      if (level.clause === 'columns') levels.at(-2)!.inserted.push(token.path.at(-1)!);
    }
    token.clause = level.clause;
    token.columns = level.columns;
    token.expression = level.expression;
  }
  return tokens;
}

/** A qualified name becomes one token, and so does an operator such as `->`. */
function splitTokens(sql: string, { lexicon, hasAnsiQuotes }: SqlDialect): readonly SqlToken[] {
  const tokens: SqlToken[] = [];
  for (const lexer = new SqlLexer(sql, lexicon); lexer.next();) {
    if (!lexer.isCode) continue;
    const { kind, token: text } = lexer;
    const isQuoted = kind === 'name' || (hasAnsiQuotes === true && text.startsWith('"'));
    const isWord = kind === 'word' && Number.isNaN(Number(text));
    const path = isQuoted
      ? [text.slice(1, -1).replaceAll(text[0]!.repeat(2), text[0]!)]
      : isWord
        ? [text]
        : [];
    const last = tokens.at(-1);
    if (path.length > 0 && last?.word === '.' && tokens.at(-2)?.path.length) {
      const [qualifier] = tokens.splice(-2);
      tokens.push({ text: `${qualifier!.text}.${text}`, word: '', path: [...qualifier!.path, ...path] });
    } else if (last !== undefined && sqlWords.longOperators.has(last.word + text))
      last.text = last.word += text;
    else tokens.push({ text, word: isWord || kind === 'sign' ? text.toLowerCase() : '', path });
  }
  return tokens;
}

/** `PREPARE … AS`, `EXPLAIN ANALYZE` and MariaDB's `SET STATEMENT … FOR` stand for the statement that follows them. */
function dropWrapper(tokens: readonly SqlToken[]): readonly SqlToken[] {
  const [first, second] = tokens;
  const inner = tokens.findIndex(({ word }) => sqlWords.queries.has(word) || sqlWords.writes.has(word));
  const isWrapper =
    first?.word === 'prepare' ||
    (first?.word === 'set' && second?.word === 'statement') ||
    (first?.word === 'explain' && tokens.slice(0, inner).some(({ word }) => word.startsWith('analy')));
  return isWrapper && inner !== -1 ? tokens.slice(inner) : tokens;
}

/** Returns the `word` of the token at this distance from the current one. */
type Near = (offset: number) => string;

/** Most verbs are not reserved, so they count only where a statement can begin. */
function isVerb({ verb }: Level, near: Near): boolean {
  if (near(0) === 'select' || (near(-1) === '(' && ['with', 'table'].includes(near(0)))) return true;
  if (!sqlWords.writes.has(near(0))) return false;
  if (near(-1) === '(') return near(1) !== '(' && ['as', 'materialized', 'copy'].includes(near(-2));
  return (
    (verb === 'with' && near(-1) === ')') || (verb === 'merge' && near(-1) === 'then' && near(1) !== '(')
  );
}

function beginStatement(level: Level, near: Near): void {
  // The actions of a MERGE have no table of their own.
  if (level.verb === 'merge') return;
  const verb = (level.verb = near(0));
  const hasTarget = sqlWords.writes.has(verb) || ['copy', 'lock'].includes(verb);
  enterClause(level, hasTarget ? 'target' : verb === 'table' ? 'from' : verb === 'with' ? 'with' : 'other');
}

function enterClause(level: Level, clause: SqlClause): void {
  if (clause === 'set' || (level.clause === 'set' && level.verb !== 'select')) level.columns = [];
  level.clause = clause;
  level.expects = clause === 'set' ? 'assigned' : clause === 'target' || clause === 'from' ? 'table' : null;
}

function openLevel(outer: Level, opener: SqlToken | undefined): Level {
  const { verb, clause, expects } = outer;
  const isRow = clause === 'values' && verb !== '';
  if (expects === 'table') outer.expects = null;
  return {
    verb: '',
    clause: clause === 'target' && expects === null ? 'columns' : clause,
    // Behind an assigned column, brackets contain a subscript.
    expects: opener?.role === 'assigned' ? null : expects,
    columns: isRow ? outer.inserted.slice(0, 1) : outer.columns,
    inserted: isRow ? outer.inserted.slice(1) : [],
    expression: { outer: outer.expression, opener },
  };
}

/** Returns whether the token begins a clause, or the next item of its list. */
function followKeyword(level: Level, near: Near): boolean {
  const word = near(0);
  if (sqlWords.separators.has(word)) level.expression = { ...level.expression, hasOperator: false };
  if (sqlWords.operators.has(word) || (word === 'not' && near(-1) === '='))
    level.expression.hasOperator = true;
  if (word === '=') level.expects = null;
  if (word === ',' && level.verb === '' && level.inserted.length > 0)
    level.columns = level.inserted.splice(0, 1);
  const clause = findNextClause(level, near);
  if (clause !== null) enterClause(level, clause);
  return clause !== null;
}

function findNextClause({ verb, clause, expects }: Level, near: Near): SqlClause | null {
  const word = near(0);
  if (word === 'join' || word === 'straight_join') return clause === 'target' ? clause : 'from';
  if (word === 'values' && near(-1) === '(' && expects === 'table') return 'other';
  // Functions such as EXTRACT have a FROM too.
  if (verb === '' || expects === 'assigned') return null;
  if (sqlWords.schemaChanges.has(verb) || verb === 'load')
    return sqlWords.containers.has(word) || (word === ',' && verb === 'drop') ? 'target' : null;
  if (word === ',') return clause;
  if (word === 'from' && near(-1) !== 'distinct')
    return verb === 'delete' ? 'target' : verb === 'copy' ? 'other' : 'from';
  if (word === 'using' && clause === 'target' && verb !== 'update') return 'from';
  if (word === 'set' && (sqlWords.writes.has(verb) || near(-1) === 'update')) return 'set';
  if (word === 'update' && near(-2) === 'duplicate') return 'set';
  if (word === 'where' || (word === 'values' && clause === 'target')) return word;
  const beginsAction = ['on conflict', 'when matched', 'not matched'].includes(`${word} ${near(1)}`);
  return beginsAction || sqlWords.lastClauses.has(word) ? 'other' : null;
}

function findRole(level: Level, near: Near): SqlToken['role'] {
  const { verb, clause, expects } = level;
  if (expects === 'assigned') return 'assigned';
  if (expects === 'table' && sqlWords.beforeTable.has(near(0))) return undefined;
  level.expects = null;
  if (expects === 'table' && (clause === 'target' || near(1) !== '(')) return 'table';
  if (near(1) !== '(' || sqlWords.beforeParentheses.has(near(0))) return undefined;
  // A type has its size in parentheses, and an alias or a common table expression its columns.
  const isDeclaration =
    ['as', '::', 'ordinality'].includes(near(-1)) ||
    verb === 'with' ||
    (clause === 'from' && near(-1) === ')');
  return isDeclaration ? undefined : 'call';
}
