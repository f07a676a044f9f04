import { pgGrammar } from '../../src/lib/sql/postgres.ts';
import { traceSql as trace } from '../../src/statements/trace-sql.ts';

/** Describes a pattern, in which `*` stands for a value. */
export const traceSql = (pattern: string) =>
  trace(pattern.replaceAll('*', '0'), pgGrammar, { pattern, isCut: false });
