/** A piece of SQL text. White space and comments are not tokens. */
export interface SqlToken {
  /** `name` is a quoted identifier; `word` is a keyword, a number or an identifier without quotes. */
  readonly kind: 'word' | 'name' | 'string' | 'parameter' | 'sign';
  /** In lower case, and without its quotes. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

const closers: Readonly<Record<string, string>> = { "'": "'", '"': '"', '`': '`', '[': ']' };
/** As in SQLite, every character beyond ASCII can be part of a word, except for a byte order mark before it. */
const simpleToken =
  /([ \t\n\f\r\uFEFF]+|--[^\n]*)|(\?\d*|[:@$#][\w$\u0080-\uFFFF]+)|([\w$\u0080-\uFFFF]+)|[^]/y;

/** Splits text as SQLite does. It accepts any text, because SQLite reports the mistakes. */
export function tokenizeSql(sql: string): readonly SqlToken[] {
  const tokens: SqlToken[] = [];
  for (let start = 0, end = 0; start < sql.length; start = end) {
    const closer = closers[sql[start]!];
    if (sql.startsWith('/*', start)) {
      end = findEnd(sql, '*/', start + 2);
    } else if (closer !== undefined) {
      end = findEnd(sql, closer, start + 1);
      // A doubled quote stands for itself.
      while (sql[end] === closer && sql[end] !== ']') end = findEnd(sql, closer, end + 1);
      const text = sql.slice(start + 1, end - 1).toLowerCase();
      tokens.push({ kind: closer === "'" ? 'string' : 'name', text, start, end });
    } else {
      simpleToken.lastIndex = start;
      const [text, space, parameter, word] = simpleToken.exec(sql)!;
      end = start + text.length;
      const kind = word === undefined ? (parameter === undefined ? 'sign' : 'parameter') : 'word';
      if (space === undefined) tokens.push({ kind, text: text.toLowerCase(), start, end });
    }
  }
  return tokens;
}

function findEnd(sql: string, closer: string, from: number): number {
  const found = sql.indexOf(closer, from);
  return found < 0 ? sql.length : found + closer.length;
}

/** Whether the token is one of these keywords or signs, and not a name or a string with the same text. */
export function isKeyword(token: SqlToken | undefined, ...words: readonly string[]): boolean {
  return (token?.kind === 'word' || token?.kind === 'sign') && words.includes(token.text);
}
