/**
 * Puts the definitions of SQLite tables into a normal form, so that two nodes can compare their schemas. Letter case,
 * quotes, comments and white space make no difference.
 *
 * For example, `CREATE TABLE t ("Id" INTEGER, UNIQUE(id))` has the column `id` with `integer`, and the constraint `unique (id)`.
 */
import { addHash, hash48, type Hash48 } from '../../lib/hash.ts';
import { isKeyword, tokenizeSql, type SqlToken } from './sql-tokens.ts';
import type { TableDefinition } from './tables.ts';

interface CreatedTable {
  readonly name: string;
  /** Its CREATE TABLE, as SQLite stores it. */
  readonly create: string;
}

/** The columns, constraints and options of a table. */
export function listDefinitions({ name: table, create }: CreatedTable): readonly TableDefinition[] {
  const tokens = tokenizeSql(create);

  // Split at the commas between the outer brackets. What follows the closing bracket are options, such as STRICT.
  const parts: { readonly isOption: boolean; readonly tokens: SqlToken[] }[] = [];
  let depth = 0;
  for (const token of tokens) {
    const isOuterBracket = (depth === 0 && isKeyword(token, '(')) || (depth === 1 && isKeyword(token, ')'));
    if (isKeyword(token, '(')) depth += 1;
    if (isKeyword(token, ')')) depth -= 1;
    if (isOuterBracket || (depth <= 1 && isKeyword(token, ',')))
      parts.push({ isOption: depth === 0, tokens: [] });
    else parts.at(-1)?.tokens.push(token);
  }

  return parts.flatMap(({ isOption, tokens: [first, ...rest] }): readonly TableDefinition[] => {
    if (first === undefined) return [];
    return isOption || isKeyword(first, 'constraint', 'primary', 'unique', 'check', 'foreign')
      ? [{ table, column: null, text: joinTokens(create, [first, ...rest]) }]
      : [{ table, column: first.text, text: joinTokens(create, rest) || 'no type' }];
  });
}

export function hashDefinitions(tables: readonly CreatedTable[]): Hash48 {
  return tables.flatMap(listDefinitions).reduce((sum, part) => addHash(sum, hash48(JSON.stringify(part))), 0);
}

/** Puts a space between two tokens, except next to brackets, commas and dots, and inside an operator such as `<=`. */
function joinTokens(sql: string, tokens: readonly SqlToken[]): string {
  const texts = tokens.map((token, i) => {
    const previous = tokens[i - 1];
    const isTight =
      previous === undefined ||
      isKeyword(previous, '(', '.') ||
      isKeyword(token, ')', ',', '.') ||
      [previous, token].every((sign) => isKeyword(sign, '<', '>', '=', '!', '|'));
    return (isTight ? '' : ' ') + spellToken(sql, token, previous);
  });
  return texts.join('');
}

function spellToken(sql: string, token: SqlToken, previous: SqlToken | undefined): string {
  const { kind, text, start, end } = token;
  // After DEFAULT, SQLite takes a name for a string, so its letter case counts.
  const isConstant = kind === 'word' && /^(?:\d|(?:null|true|false|x|current_\w+)$)/.test(text);
  if (kind === 'string' || (isKeyword(previous, 'default') && !isConstant)) return sql.slice(start, end);
  return kind === 'name' && !/^[a-z_]\w*$/.test(text) ? `"${text}"` : text;
}
