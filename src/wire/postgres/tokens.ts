/** Comments, texts, quoted names and words are single tokens, because `;` and `?` mean nothing inside them. */
const token =
  /--[^\n\r]*|\/\*|e'(?:[^'\\]|\\[^]|'')*'|'[^']*'|"[^"]*"|(\$(?:[\p{L}_][\p{L}\d_]*)?\$)[^]*?\1|[\p{L}_][\p{L}\d_$]*|[^]/iuy;

export function* splitPgTokens(sql: string): Generator<string> {
  for (let at = 0; at < sql.length;) {
    token.lastIndex = at;
    const [first] = token.exec(sql)!;
    const text = first === '/*' ? (readComment(sql.slice(at)) ?? first) : first;
    at += text.length;
    yield text;
  }
}

/** PostgreSQL nests comments. Null if the comment has no end; the server then refuses the whole request. */
function readComment(text: string): string | null {
  let depth = 0;
  for (const { 0: mark, index } of text.matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1;
    if (depth === 0) return text.slice(0, index + 2);
  }
  return null;
}

/** The body of a function (`BEGIN ATOMIC … END`) and the actions of a rule have semicolons of their own. */
export function isInsidePgBody(words: readonly string[]): boolean {
  if (words[0] !== 'create') return false;
  const count = (word: string): number => words.filter((one) => one === word).length;
  const hasBody = words.some((word, i) => word === 'atomic' && words[i - 1] === 'begin');
  return count('(') > count(')') || (hasBody && count('end') <= count('case'));
}
