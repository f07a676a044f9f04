/** Builds the one description of an SQL statement that the rules of a sweep read. */
import { sqlClauses, type StatementEffect, type TracedStatement } from '../model/commit.ts';
import { isNamedLikeBuiltIn, isPureFunction } from './pure-functions.ts';
import { readSqlTokens, type SqlDialect, type SqlExpression, type SqlToken } from './sql-tokens.ts';
import { sqlWords } from './sql-words.ts';

/** A longer statement counts as cut, because the proxy serves no other connection while it reads one. */
export const maxTracedBytes = 256 * 1024;

export function traceSql(
  sql: string,
  dialect: SqlDialect,
  { pattern, isCut }: Pick<TracedStatement, 'pattern' | 'isCut'>,
): TracedStatement {
  const tokens = readSqlTokens(sql, dialect);
  const words = ` ${tokens.map(({ word }) => word).join(' ')} `;
  const has = (phrase: string): boolean => words.includes(` ${phrase} `);
  const verbs = tokens.filter(({ role }) => role === 'verb').map(({ word }) => word);
  const first = verbs[0] ?? '';
  const tables = tokens.filter(({ role }) => role === 'table');
  const isTarget = ({ clause }: SqlToken): boolean => clause === 'target' && !has('to stdout');
  const written = new Set(tables.filter(isTarget).map(nameOf));
  const sources = [...new Set(tables.filter((token) => !isTarget(token)).map(nameOf))];
  const statement = {
    pattern,
    verbs: sqlWords.schemaChanges.has(first) ? [first, tokens[1]?.word ?? ''] : [...new Set(verbs)],
    tables: [...written],
    sources,
    calls: [...new Set(tokens.filter(({ role }) => role === 'call').map(nameCall))],
    assigned: listAssignments(
      tokens,
      sources.some((name) => written.has(name)),
    ),
    clauses: sqlClauses.filter(has),
    isCut,
  };
  return { ...statement, kind: classify(statement, has) };
}

function classify(
  { verbs, tables, calls, assigned, isCut }: Omit<TracedStatement, 'kind'>,
  has: (phrase: string) => boolean,
): StatementEffect {
  const [verb = '', object = ''] = verbs;
  if (verb === 'truncate' || (verb === 'drop' && sqlWords.containers.has(object))) return 'erase';
  if (verb === 'create' && ['temp', 'temporary', 'local', 'global'].includes(object)) return 'other';
  if (sqlWords.schemaChanges.has(verb)) return 'schema';
  const mayCallWrite = isCut || !calls.every(isPureFunction);
  // Two utilities evaluate expressions: `declare c cursor for select f()`, and MySQL's `set @x = f()`.
  if (sqlWords.utilities.has(verb))
    return ['declare', 'set'].includes(verb) && mayCallWrite ? 'call' : 'other';
  const inserts = verbs.includes('insert') || (['copy', 'load'].includes(verb) && tables.length > 0);
  const movesRows = has('insert into') && verbs.indexOf('insert') > verbs.indexOf('delete');
  if (verbs.includes('delete'))
    return has('skip locked') || movesRows || (has('limit') && has('returning')) ? 'take' : 'erase';
  if (assigned.some(({ oldValue }) => oldValue === 'accumulated')) return 'add';
  const isGuarded = ['on conflict', 'on duplicate', 'not exists', 'insert or', 'insert ignore'].some(has);
  if (inserts && !isGuarded && !verbs.includes('merge')) return 'add';
  if (verbs.some((word) => sqlWords.writes.has(word))) return 'set';
  // A statement that replab does not know may write.
  if (mayCallWrite || !(sqlWords.queries.has(verb) || verb === 'copy')) return 'call';
  return has('into') ? 'schema' : 'read';
}

/** `readsTarget`: a subquery or a join reads the written table, so an old value may come under any alias. */
function listAssignments(tokens: readonly SqlToken[], readsTarget: boolean): TracedStatement['assigned'] {
  // These include the aliases. `excluded.n` and MySQL's `VALUES(n)` are new values.
  const targets = new Set(tokens.filter(({ clause }) => clause === 'target').map(nameOf));
  const oldValues = tokens.filter(
    (token) =>
      token.path.length > 0 &&
      token.role === undefined &&
      token.clause !== 'values' &&
      token.columns!.some((column) => column.toLowerCase() === nameOf(token)) &&
      token.expression!.opener?.word !== 'values' &&
      (token.path.length === 1 || readsTarget || targets.has(token.path.at(-2)!.toLowerCase())),
  );
  return Array.from(new Set(tokens.filter(({ role }) => role === 'assigned').map(nameOf)), (column) => {
    const uses = oldValues.filter((token) => nameOf(token) === column);
    const isAccumulated = uses.some(({ expression }) => accumulates(expression));
    return { column, oldValue: isAccumulated ? 'accumulated' : uses.length > 0 ? 'read' : 'unused' };
  });
}

/** Whether an operator, an append or an unknown function applies to the value of an expression. */
function accumulates(inner: SqlExpression | undefined): boolean {
  for (let expression = inner; expression !== undefined; expression = expression.outer) {
    const call = expression.opener?.role === 'call' ? nameCall(expression.opener) : null;
    if (expression.hasOperator) return true;
    if (call === null) continue;
    if (sqlWords.appendingFunctions.has(call)) return true;
    if (!isPureFunction(call) && !isNamedLikeBuiltIn(call)) return true;
  }
  return false;
}

function nameOf({ path }: SqlToken): string {
  return path.at(-1)?.toLowerCase() ?? '';
}

function nameCall({ path }: SqlToken): string {
  return path.join('.').toLowerCase();
}
