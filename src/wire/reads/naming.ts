/** The parts of naming a read that are the same for each protocol. */
import { formatHash, hash48 } from '../../lib/hash.ts';
import type { Commit } from '../../model/commit.ts';
import { cutOutMiddle } from '../../model/read-report.ts';
import { mayBindSecret, wordTokens, type WordingDialect } from '../wording.ts';
import type { ReadOrigin } from './read.ts';

const longestPattern = 600;

/** This takes the whole text, because the conditions and the comment of an ORM's query may come after a wording's end. */
export function findOrigin(
  tokens: readonly string[],
  dialect: WordingDialect,
  parameters: readonly string[],
): ReadOrigin {
  const bare: string[] = [];
  for (const token of tokens)
    if (!dialect.isSpace(token)) bare.push(token);
    else if (bare.at(-1) !== ' ') bare.push(' ');
  const { pattern } = wordTokens(bare, dialect, false, Infinity);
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

export function namesTableOf({ tables }: Pick<Commit, 'tables'>, texts: readonly string[]): boolean {
  const split = (text: string): readonly string[] => text.toLowerCase().split(/[^\p{L}\w$]+/u);
  const words = new Set(texts.flatMap(split));
  return tables.some((table) => words.has(split(table).at(-1)!));
}
