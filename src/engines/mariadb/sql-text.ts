import type { ColumnValue } from '../../replication/entry.ts';

/** The meaning of a backslash depends on `sql_mode`, so a text that would need one is written in hex. */
export function quoteMariaText(text: string): string {
  if (text.includes('\\') || text.includes('\0')) return `_utf8mb4 x'${Buffer.from(text).toString('hex')}'`;
  return `'${text.replaceAll("'", "''")}'`;
}

export function quoteMariaName(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}

/** Parameters become literals, so that a statement in the binary log shows them. */
function quoteMariaValue(value: ColumnValue): string {
  if (typeof value === 'string') return quoteMariaText(value);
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
const piece =
  /(?<quoted>'(?:[^'\\]+|\\[^])*'?|"(?:[^"\\]+|\\[^])*"?|`[^`]*`?)|(?<comment>(?:#|--(?=\s|$))[^\n]*|\/\*(?!M?!)[^]*?(?:\*\/|$))|\w+|[^]/g;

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
): readonly MariaStatement[] | string {
  const statements: MariaStatement[] = [];
  let [text, outline, marks] = ['', '', 0];
  const endStatement = (): void => {
    if (outline.trim() !== '') statements.push({ text: text.trim(), outline: outline.trim() });
    [text, outline] = ['', ''];
  };
  for (const { 0: found, groups } of sql.matchAll(piece)) {
    if (found === ';' && !mariaCompound.test(outline)) {
      endStatement();
      continue;
    }
    text += found === '?' ? quoteMariaValue(params[marks++] ?? null) : found;
    if (groups!['quoted'] === undefined)
      outline += groups!['comment'] === undefined ? found.toLowerCase() : ' ';
    else outline += '_';
  }
  endStatement();
  if (marks !== params.length)
    return `the text has ${marks} of \`?\`, but the request has ${params.length} parameters`;
  const isWrapped =
    /^(?:begin|start\s+transaction)$/.test(statements[0]?.outline ?? '') &&
    statements.at(-1)!.outline === 'commit';
  return isWrapped ? statements.slice(1, -1) : statements;
}

/** Whether the statement would begin or end a transaction, or keep locks after the request. */
export function controlsMariaTransaction({ outline }: Pick<MariaStatement, 'outline'>): boolean {
  return /^(?:begin(?!\s+not\b)|start\s+transaction|commit|rollback(?!\s+(?:work\s+)?to\b)|xa|lock)\b/.test(
    outline,
  );
}
