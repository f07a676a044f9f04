import { wordTokens, type Wording, type WordingDialect } from '../wording.ts';
import { isPgSpace, splitPgTokens } from './tokens.ts';

/** Tells the shared formatter of SQL which tokens are strings in PostgreSQL: `'a'`, `E'a'` and `$tag$a$tag$`, but not `$1`. */
export const pgDialect: WordingDialect = {
  isText: (token) => /^(?:e?'|\$[^\d$]?[^$]*\$)/i.test(token),
  isSpace: isPgSpace,
};

/**
 * A statement's text for users, and its pattern without values, such as `delete from t where id = *`. `hasEscapes`:
 * `standard_conforming_strings` is off. `isCut`: the statement is longer than `sql`.
 */
export function wordPgStatement(sql: string, hasEscapes: boolean, isCut: boolean): Wording {
  return wordTokens(splitPgTokens(sql, hasEscapes), pgDialect, isCut);
}
