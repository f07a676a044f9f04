/**
 * Counts the columns of a plain SELECT that are only the time or a random value. `tokens` has no white space and no comments.
 * `call` matches such a value, with a space between its tokens, and with `""` for each token in brackets or quotes.
 */
export function countDatalessColumns(tokens: readonly string[], call: RegExp): number {
  let [depth, outline] = [0, ''];
  for (const token of tokens) {
    if (token === ')' || token === ']') depth -= 1;
    const isOuter = depth === 0;
    if (token === '(' || token === '[') depth += 1;
    // Nothing in brackets or quotes may look like a comma or a keyword.
    outline += isOuter && !/.['"`$]$/s.test(token) ? ` ${token.toLowerCase()}` : ' ""';
  }
  if (/ (?:union|intersect|except) /.test(outline)) return 0;
  const list = / select (.*?)(?:(?<! distinct) from |$)/.exec(outline)?.[1] ?? '';
  const item = new RegExp(`^(?:${call.source})(?: as)?(?: (?!isnull$|notnull$)(?:\\w+|""))?$`);
  return list.split(' , ').filter((one) => item.test(one)).length;
}
