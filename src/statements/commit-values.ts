import { hash48 } from '../lib/hash.ts';
import { pgGrammar } from '../lib/sql/postgres.ts';
import type { Commit } from '../model/commit.ts';
import { readSqlTokens, type SqlToken } from './sql-tokens.ts';

/** A trace keeps so many bytes of one value, and so many characters of one commit. */
export const spellingLimits = { valueBytes: 2048, chars: 16_384 };

/** In spelled values, it stands for a part that the trace does not have. */
export const unknownMark = '…';

export function hasUnknownValue(spelled: string): boolean {
  return spelled.includes(unknownMark);
}

/** Collects `Commit.spelledWrites`. */
export class SpelledWrites {
  readonly #texts: string[] = [];
  #chars = 0;
  #hashOfRest = 0;

  add(statement: string, parameters?: readonly string[]): void {
    const text = spellValues(statement, parameters);
    this.#chars += text.length;
    if (this.#chars <= spellingLimits.chars) this.#texts.push(text);
    else this.#hashOfRest = hash48(text, this.#hashOfRest);
  }

  list(): readonly string[] {
    return this.#chars > spellingLimits.chars ? [...this.#texts, String(this.#hashOfRest)] : [...this.#texts];
  }
}

export function hashSpelledWrites(commit: Commit): Commit {
  if (commit.isHashed || commit.spelledWrites === undefined) return commit;
  return { ...commit, spelledWrites: [String(hash48(commit.spelledWrites.join()))], isHashed: true };
}

/** Puts the parameters in, and drops what a retry may change: times, comments with a trace id, and the way to call a script. */
export function spellValues(statement: string, parameters: readonly string[] = []): string {
  return statement
    .replace(/^EVALSHA/, 'EVAL')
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

/** The tokens of a text from `spellCommit`, each with the column that it is assigned to or compared with. */
export function listSpelledTokens(
  spelled: string,
): readonly (Pick<SqlToken, 'text' | 'clause'> & { readonly column: string | undefined })[] {
  // A commit does not name its dialect, but with other quotes PostgreSQL's lexicon fits all.
  return readSqlTokens(spelled.replaceAll('`', '"'), pgGrammar).map(
    ({ text, clause = 'other', columns }, at, tokens) => {
      const compared = tokens[at - 1]?.word === '=' ? tokens[at - 2]?.path.at(-1) : undefined;
      return { text, clause, column: compared ?? columns![0] };
    },
  );
}
