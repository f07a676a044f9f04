import type { Commit } from './commit.ts';

/** A retry may read the clock again, and may have another trace id in a comment. */
export function dropTimes(text: string): string {
  return text.replaceAll(/\d\d:\d\d:[\d.]+|\b[12]\d{9}[\d.]*|\/\*.*?\*\//g, '');
}

/** Equal for the commits of a trace that write the same values, apart from times. */
export function nameCommitValues({ statement, statements, parameters = [], valuesHash }: Commit): string {
  return dropTimes([statement, ...parameters].join()) + (valuesHash ?? dropTimes(statements.join()));
}

/** The values of the main statement that cannot be ids. A trap may use up an id, and then all later ones differ. */
export function nameValuesButIds({ statement, parameters = [] }: Commit): string {
  const text = dropTimes(
    statement.replaceAll(/\$(\d+)/g, (_, at: string) => parameters[Number(at) - 1] ?? ''),
  );
  const [, assignments] = /^update .*?\bset\b(.*?)(?:\bwhere\b|$)/i.exec(text) ?? [];
  return assignments?.replaceAll(/id"? ?[=:][^,]*/gi, '') ?? text.replaceAll(/\d\w*/g, '');
}
