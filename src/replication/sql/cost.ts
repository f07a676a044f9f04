/** Tells from its text whether SQL needs only a few passes over its tables. In doubt, it may run long. */
import { isKeyword, tokenizeSql, type SqlToken } from './sql-tokens.ts';
import { changesSchema, splitStatements, writesRows } from './statements.ts';
import type { SqlText } from './tables.ts';

/** The names, in lower case, behind which the schema hides work. */
export interface CostlyNames {
  /** Views, and tables with a costly expression in a column, a constraint or an index. */
  readonly always: ReadonlySet<string>;
  /** Tables with a trigger that does more than insert values into plain tables. */
  readonly inWrites: ReadonlySet<string>;
}

/** In all statements of a request that walk a table. */
const maxScans = 8;
const maxScanTokens = 400;
/** In a request with its parameters. A scan may work on each of them once for every row. */
const maxScanCharacters = 4096;

/** Joins, windows, common tables, patterns and `||`. */
const costlyWords = ['join', 'over', 'with', 'like', 'glob', '|'];
/** These can make a large value from a small one, or need more than linear time. */
const costlyFunction =
  /^(?:zeroblob|randomblob|printf|format|replace|instr|like|glob|[lr]?trim|(?:un)?hex|.*quote|concat.*|json.*|geopoly.*)$/;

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
  const notPlain = tablesOf([...triggers, ...costly]);
  const isCostlyTrigger = ({ tokens }: (typeof all)[number]): boolean => {
    // The condition and the body follow `ON table`.
    const rest = tokens.slice(tokens.findIndex((token) => isKeyword(token, 'on')) + 2);
    const leadsOn = (token: SqlToken): boolean =>
      isKeyword(token, 'from', 'update', 'in') || notPlain.has(dropQuotes(token.text));
    return rest.length > maxScanTokens || hasCostlyStep(rest) || rest.some(leadsOn);
  };
  return { always: tablesOf(costly), inWrites: tablesOf(triggers.filter(isCostlyTrigger)) };
}

export function mayRunLong({ sql, params = [] }: SqlText, { always, inWrites }: CostlyNames): boolean {
  const statements = splitStatements(sql);
  let [scans, scanTokens] = [0, 0];
  return statements.some((statement, i) => {
    const { tokens } = statement;
    const isLast = i === statements.length - 1;
    // A definition costs nothing until a later statement uses it.
    if (isKeyword(tokens[0], 'create') && isKeyword(tokens[1], 'view', 'trigger')) return !isLast;
    const writes = writesRows(statement) || changesSchema(statement);
    const names = (set: ReadonlySet<string>): boolean =>
      set.size > 0 && tokens.some(({ text }) => set.has(dropQuotes(text)));
    if (hasCostlyStep(tokens) || names(always) || (writes && names(inWrites))) return true;
    const loops = tokens.filter(
      (token, at) =>
        isKeyword(token, 'from', 'update', 'alter', 'index', 'reindex', 'pragma') ||
        // `IN table` is a subquery.
        (isKeyword(token, 'in') && !isKeyword(tokens[at + 1], '(')),
    );
    if (loops.length === 0) return false;
    scans += 1;
    scanTokens += tokens.length;
    // Each INSERT … SELECT can double a table.
    const copiesRows = writes && tokens.some((token) => isKeyword(token, 'select'));
    return (
      loops.length > 1 ||
      copiesRows ||
      scans > maxScans ||
      scanTokens > maxScanTokens ||
      sql.length + JSON.stringify(params).length > maxScanCharacters ||
      hasSeveralSources(tokens)
    );
  });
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
