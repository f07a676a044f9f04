import type { Commit } from '../model/commit.ts';

/**
 * A pattern is a part of a statement, in which `*` stands for any text. Case and the length of white space do not count. It is
 * no regular expression, because users paste statements such as `select pay($1)`. So the `…` of a report is like `*`.
 */
export function matchesStatement(pattern: string, statement: string): boolean {
  const text = foldStatement(statement);
  const parts = foldStatement(pattern).split(/\*| ?… ?/);
  // An ORM writes `"public"."Users"` for `users`. The pattern keeps its quotes, so that `"user"` does not match `"users"`.
  const bare = text.replaceAll(/["`]/g, '');
  return [...new Set([text, bare, bare.replaceAll(/\bpublic\./g, '')])].some((one) => hasInOrder(one, parts));
}

function hasInOrder(text: string, parts: readonly string[]): boolean {
  let from = 0;
  for (const part of parts) {
    const at = text.indexOf(part, from);
    if (at === -1) return false;
    from = at + part.length;
  }
  return true;
}

/** The statement of a commit that matches, or its main statement if the pattern is one of its tables; else null. */
export function matchCommit(pattern: string, { statement, statements, tables }: Commit): string | null {
  const namesTable = tables.some((table) => foldStatement(table) === foldStatement(pattern));
  const matching = [statement, ...statements].find((one) => matchesStatement(pattern, one));
  return matching ?? (namesTable ? statement : null);
}

function foldStatement(text: string): string {
  return text.toLowerCase().replaceAll(/\s+/g, ' ').trim();
}
