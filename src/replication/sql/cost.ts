/**
 * Guesses from its text whether SQL may run long. node:sqlite cannot interrupt a statement, so such a request is first
 * tried in a process that can be killed. Only SQL that certainly needs just a few passes over its tables skips that trial.
 *
 * For example, `SELECT * FROM users WHERE id = 1` is one scan, and is cheap. A join, a LIKE or a query of a view may run long.
 */
import { isKeyword, tokenizeSql, type SqlToken } from './sql-tokens.ts';
import { changesSchema, splitStatements, writesRows } from './statements.ts';
import type { SqlText } from './tables.ts';

/** The tables and views, in lower case, whose definitions can make a statement costly although its text looks cheap. */
export interface CostlyNames {
  /** Views, and tables with a costly expression in a column, a constraint or an index. */
  readonly always: ReadonlySet<string>;
  /** Tables with a trigger that does more than insert values into plain tables. */
  readonly inWrites: ReadonlySet<string>;
}

/** The limits for all statements of a request that walk a table: their number, and their tokens. */
const maxScans = 8;
const maxScanTokens = 400;
/** The limit for a request with its parameters. A scan may work on each character once for every row. */
const maxScanCharacters = 4096;

/** Joins, windows, common tables, patterns and `||`. */
const costlyWords = ['join', 'over', 'with', 'like', 'glob', '|'];
/** These can make a large value from a small one, or need more than linear time. */
const costlyFunction =
  /^(?:zeroblob|randomblob|printf|format|replace|instr|like|glob|[lr]?trim|(?:un)?hex|.*quote|concat.*|json.*|geopoly.*)$/;

/** `objects` are the tables, indexes, views and triggers of the schema, each with its CREATE statement. */
export function findCostlyNames(
  objects: readonly { readonly type: string; readonly table: string; readonly create: string }[],
): CostlyNames {
  const all = objects.map(({ type, table, create }) => ({
    type,
    table: dropQuotes(table.toLowerCase()),
    tokens: tokenizeSql(create),
  }));
  const tablesOf = (some: typeof all): ReadonlySet<string> => new Set(some.map(({ table }) => table));
  const triggers = all.filter(({ type }) => type === 'trigger');
  const costly = all.filter(
    ({ type, tokens }) => type === 'view' || (type !== 'trigger' && hasCostlyStep(tokens)),
  );

  // A plain table has no trigger and no costly expression.
  const notPlain = tablesOf([...triggers, ...costly]);
  const isCostlyTrigger = ({ tokens }: (typeof all)[number]): boolean => {
    // The condition and the body follow `ON table`.
    const action = tokens.slice(tokens.findIndex((token) => isKeyword(token, 'on')) + 2);
    const causesMoreWork = (token: SqlToken): boolean =>
      isKeyword(token, 'from', 'update', 'in') || notPlain.has(dropQuotes(token.text));
    return action.length > maxScanTokens || hasCostlyStep(action) || action.some(causesMoreWork);
  };
  return { always: tablesOf(costly), inWrites: tablesOf(triggers.filter(isCostlyTrigger)) };
}

export function mayRunLong({ sql, params = [] }: SqlText, { always, inWrites }: CostlyNames): boolean {
  const statements = splitStatements(sql);
  let scans = 0;
  let scanTokens = 0;
  for (const [i, statement] of statements.entries()) {
    const { tokens } = statement;

    // Creating a view or a trigger is cheap. But a later statement may use it, and `CostlyNames` does not have it yet.
    const isDefinition = isKeyword(tokens[0], 'create') && isKeyword(tokens[1], 'view', 'trigger');
    if (isDefinition) return i < statements.length - 1;

    const writes = writesRows(statement) || changesSchema(statement);
    if (hasCostlyStep(tokens) || namesAny(tokens, always)) return true;
    if (writes && namesAny(tokens, inWrites)) return true;

    const loops = countLoops(tokens);
    if (loops === 0) continue;
    if (loops > 1 || hasSeveralSources(tokens)) return true;
    // Each INSERT … SELECT can double a table.
    if (writes && tokens.some((token) => isKeyword(token, 'select'))) return true;

    scans += 1;
    scanTokens += tokens.length;
    if (scans > maxScans || scanTokens > maxScanTokens) return true;
    if (sql.length + JSON.stringify(params).length > maxScanCharacters) return true;
  }
  return false;
}

function namesAny(tokens: readonly SqlToken[], names: ReadonlySet<string>): boolean {
  return names.size > 0 && tokens.some(({ text }) => names.has(dropQuotes(text)));
}

/** The number of places in which a statement may walk a table. `IN table` is a subquery, and so one of them. */
function countLoops(tokens: readonly SqlToken[]): number {
  const beginsLoop = (token: SqlToken, i: number): boolean =>
    isKeyword(token, 'from', 'update', 'alter', 'index', 'reindex', 'pragma') ||
    (isKeyword(token, 'in') && !isKeyword(tokens[i + 1], '('));
  return tokens.filter(beginsLoop).length;
}

function hasCostlyStep(tokens: readonly SqlToken[]): boolean {
  return tokens.some(
    (token, i) =>
      isKeyword(token, ...costlyWords) ||
      // `AS (` begins a generated column.
      (isKeyword(tokens[i + 1], '(') && (isKeyword(token, 'as') || costlyFunction.test(token.text))),
  );
}

/** Whether the FROM clause has more than a name. */
function hasSeveralSources(tokens: readonly SqlToken[]): boolean {
  const from = tokens.findIndex((token) => isKeyword(token, 'from'));
  const next = tokens.slice(from + 1).find((token) => isKeyword(token, ',', '(', 'where', 'group', 'order'));
  return from >= 0 && next?.kind === 'sign';
}

/** A token keeps the doubled quotes inside a name. */
function dropQuotes(name: string): string {
  return name.replaceAll(/["'`]/g, '');
}
