/**
 * Counts the columns of a SELECT that are only the time or a random value, and so depend on no stored data. The check for
 * stale reads may ignore such a column when it compares two results.
 *
 * `select id, now() as t, now() - seen_at from users` has one: `now() as t`. The last column depends on `seen_at`.
 */

/**
 * `tokens` has no white space and no comments. `call` matches the dialect's dataless expressions as `flatten` spells them,
 * such as `now ( )`.
 */
export function countDatalessColumns(tokens: readonly string[], call: RegExp): number {
  const outline = flatten(tokens);
  if (/ (?:union|intersect|except) /.test(outline)) return 0;

  // The FROM of `is distinct from` does not end the select list.
  const selectList = / select (.*?)(?:(?<! distinct) from |$)/.exec(outline)?.[1] ?? '';
  // ISNULL and NOTNULL look like an alias, but are operators.
  const callWithAlias = new RegExp(`^(?:${call.source})(?: as)?(?: (?!isnull$|notnull$)(?:\\w+|""))?$`);
  return selectList.split(' , ').filter((column) => callWithAlias.test(column)).length;
}

/** Joins the tokens in lower case. One in brackets or quotes becomes `""`, so that it cannot look like a comma or a keyword. */
function flatten(tokens: readonly string[]): string {
  let outline = '';
  let depth = 0;
  for (const token of tokens) {
    if (token === ')' || token === ']') depth -= 1;
    const isQuoted = /.['"`$]$/s.test(token);
    outline += depth === 0 && !isQuoted ? ` ${token.toLowerCase()}` : ' ""';
    if (token === '(' || token === '[') depth += 1;
  }
  return outline;
}
