import type { Commit } from './commit.ts';

/** Puts the parameters in, and drops times and comments: a retry may read the clock again, and may have another trace id. */
export function spellValues(statement: string, parameters: readonly string[] = []): string {
  return statement
    .replaceAll(/\$(\d+)/g, (mark, at: string) => parameters[Number(at) - 1] ?? mark)
    .replaceAll(/\d\d:\d\d:[\d.]+|\b[12]\d{9}[\d.]*|\/\*.*?\*\//g, '');
}

/** The main statement of a commit in a trace, and then its writes. */
export function spellCommit({ statement, statements, parameters, spelledWrites }: Commit): readonly string[] {
  return [
    spellValues(statement, parameters),
    ...(spelledWrites ?? statements.map((one) => spellValues(one))),
  ];
}

/** Equal for the commits of a trace that write the same values, apart from times. */
export function nameCommitValues(commit: Commit): string {
  return spellCommit(commit).join();
}
