/**
 * Describes a read for the report of stale reads, in the same way for each protocol. For `select * from t where id = 7`
 * with a comment that names its caller, `findOrigin` gives the pattern `select * from t where id = *` as `acceptAs` (its
 * key in the file of accepted results), and the comment separately.
 */
import { formatHash, hash48 } from '../../lib/hash.ts';
import type { Commit } from '../../model/commit.ts';
import { cutOutMiddle } from '../../model/read-report.ts';
import { mayBindSecret, wordTokens, type WordingDialect } from '../wording.ts';
import type { ReadOrigin } from './read.ts';

const longestPattern = 600;

/** This needs all tokens: the text that users see is truncated, and an ORM puts its conditions and its comment at the end. */
export function findOrigin(
  tokens: readonly string[],
  dialect: WordingDialect,
  parameters: readonly string[],
): ReadOrigin {
  const withoutComments: string[] = [];
  for (const token of tokens)
    if (!dialect.isSpace(token)) withoutComments.push(token);
    else if (withoutComments.at(-1) !== ' ') withoutComments.push(' ');
  const { pattern } = wordTokens(withoutComments, dialect, false, Infinity);

  const comments = tokens.filter((token) => dialect.isSpace(token) && token.trim() !== '');
  return {
    acceptAs:
      pattern.length <= longestPattern
        ? pattern
        : `${cutOutMiddle(pattern, longestPattern)} (${formatHash(hash48(pattern))})`,
    comment: wordTokens(
      comments.flatMap((comment) => [comment, '\n']),
      dialect,
      false,
    ).text,
    parameters: mayBindSecret(pattern) ? [] : parameters,
  };
}

/** Whether one of the SQL texts mentions a table of the commit. Schemas and letter case are ignored. */
export function namesTableOf({ tables }: Pick<Commit, 'tables'>, texts: readonly string[]): boolean {
  const split = (text: string): readonly string[] => text.toLowerCase().split(/[^\p{L}\w$]+/u);
  const words = new Set(texts.flatMap(split));
  return tables.some((table) => words.has(split(table).at(-1)!));
}
