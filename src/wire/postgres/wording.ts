import { wordTokens, type Wording, type WordingDialect } from '../wording.ts';
import { isPgSpace, splitPgTokens } from './tokens.ts';

export const pgDialect: WordingDialect = {
  isText: (token) => /^(?:e?'|\$[^\d$]?[^$]*\$)/i.test(token),
  isSpace: isPgSpace,
};

/** `isCut`: the statement is longer than `sql`. */
export function wordPgStatement(sql: string, hasEscapes: boolean, isCut: boolean): Wording {
  return wordTokens(splitPgTokens(sql, hasEscapes), pgDialect, isCut);
}
