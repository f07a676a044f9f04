import type { ColumnValue } from '../../replication/entry.ts';

/** The meaning of a backslash in a string, which depends on `sql_mode`. */
export type Backslash = 'escapes' | 'plain' | 'unknown';

/** Hex is right under each `sql_mode`, but only in an expression, and not after SEPARATOR or COMMENT. */
export function quoteMariaText(text: string, backslash: Backslash = 'unknown'): string {
  const escaped = backslash === 'plain' ? text : text.replaceAll('\\', '\\\\').replaceAll('\0', '\\0');
  if (backslash === 'unknown' && escaped !== text) return `_utf8mb4 x'${Buffer.from(text).toString('hex')}'`;
  return `'${escaped.replaceAll("'", "''")}'`;
}

export function quoteMariaName(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}

/** Parameters become literals, so that a statement in the binary log shows them. */
function quoteMariaValue(value: ColumnValue, backslash: Backslash): string {
  if (typeof value === 'string') return quoteMariaText(value, backslash);
  if (value === null || typeof value === 'number') return String(value);
  if ('integer' in value) return String(BigInt(value.integer));
  if ('real' in value) return Number(value.real).toExponential();
  return `x'${Buffer.from(value.blob, 'base64').toString('hex')}'`;
}

export interface MariaStatement {
  readonly text: string;
  /** The text in lower case, without comments, and with `_` in place of each string and quoted name. */
  readonly outline: string;
}

/** SQLite's rules do not fit: MariaDB has backslashes in strings, and comments that begin with `#`. */
function buildPiecePattern(backslash: Backslash): RegExp {
  const strings = backslash === 'plain' ? /'[^']*'?|"[^"]*"?/ : /'(?:[^'\\]+|\\[^])*'?|"(?:[^"\\]+|\\[^])*"?/;
  const comments = /(?:#|--(?=\s|$))[^\n]*|\/\*(?!M?!)[^]*?(?:\*\/|$)/;
  return new RegExp(`(?<quoted>${strings.source}|\`[^\`]*\`?)|(?<comment>${comments.source})|\\w+|[^]`, 'g');
}

/** The outline of a BEGIN that a request may have around its statements. */
export const mariaBegin = /^(?:begin|start\s+transaction)$/;

/** The body of such a statement has semicolons of its own. */
export const mariaCompound =
  /^\s*(?:begin\s+not\b|create\b[^(]*\b(?:trigger|procedure|function|event)\b[^]*\bbegin\b)/;

/**
 * Splits a request, and puts in the parameters. A compound statement stays together with the rest of the request,
 * which the server then splits. Returns a sentence if the number of parameters is wrong.
 */
export function splitMariaStatements(
  sql: string,
  params: readonly ColumnValue[],
  backslash: Exclude<Backslash, 'unknown'> = 'escapes',
): readonly MariaStatement[] | string {
  const statements: MariaStatement[] = [];
  let [text, outline, marks] = ['', '', 0];
  let quoting: Backslash = backslash;
  const endStatement = (): void => {
    if (outline.trim() !== '') statements.push({ text: text.trim(), outline: outline.trim() });
    if (/sql_mode/i.test(text) && /\bset\b|^\s*(?:prepare|execute)\b/.test(outline)) quoting = 'unknown';
    [text, outline] = ['', ''];
  };
  for (const { 0: found, groups } of sql.matchAll(buildPiecePattern(backslash))) {
    if (found === ';' && !mariaCompound.test(outline)) {
      endStatement();
      continue;
    }
    text += found === '?' ? quoteMariaValue(params[marks++] ?? null, quoting) : found;
    if (groups!['quoted'] === undefined)
      outline += groups!['comment'] === undefined ? found.toLowerCase() : ' ';
    else outline += '_';
  }
  endStatement();
  if (marks !== params.length)
    return `the text has ${marks} of \`?\`, but the request has ${params.length} parameters`;
  const isWrapped = mariaBegin.test(statements[0]?.outline ?? '') && statements.at(-1)!.outline === 'commit';
  return isWrapped ? statements.slice(1, -1) : statements;
}

/** Whether the statement would begin or end a transaction, or keep locks after the request. */
export function controlsMariaTransaction({ outline }: Pick<MariaStatement, 'outline'>): boolean {
  return /^(?:begin(?!\s+not\b)|start\s+transaction|commit|rollback(?!\s+(?:work\s+)?to\b)|xa|lock)\b/.test(
    outline,
  );
}
