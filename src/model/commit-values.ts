import type { Commit } from './commit.ts';

/** A retry may read the clock again, and may have another trace id in a comment. */
export function dropTimes(text: string): string {
  return text.replaceAll(/\d\d:\d\d:[\d.]+|\b[12]\d{9}[\d.]*|\/\*.*?\*\//g, '');
}

/** Equal for the commits of a trace that write the same values, apart from times. */
export function nameValues({ statement, statements, parameters = [], valuesHash }: Commit): string {
  return dropTimes([statement, ...parameters].join()) + (valuesHash ?? dropTimes(statements.join()));
}
