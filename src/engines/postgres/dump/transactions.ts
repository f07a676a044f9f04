/**
 * Decides whether a file runs as one transaction. psql commits each statement, while `sql --file` and most tools for
 * migrations commit once. Some files work in only one of these ways, which replab then uses for any of its commands: a
 * file with VACUUM cannot be one transaction, and a file with SET LOCAL must be one.
 * The patterns match a statement's `outline`: its first words, in lower case and without comments.
 */
import { pgGrammar } from '../../../lib/sql/postgres.ts';
import { blankComments, listWords } from '../../../lib/sql/split.ts';
import { pgBegin, pgEnding, pgPlainCommit } from '../sql-text.ts';
import type { PgDumpStatement } from './split.ts';

const runsAlone =
  /^(?:vacuum|alter system|discard all|(?:create|drop) database|(?:(?:create|drop)(?: unique)? index|reindex\b.*|alter table .* detach partition .*) concurrently|reindex (?:\(.*\) )?(?:schema|database|system))\b/;
const commitsInside = /(?:;|\b(?:begin|loop|then|else))\s*(?:commit|rollback)\s*(?:and [\w ]+)?;/i;
/** The effect of these ends with their transaction. */
const lastsUntilCommit =
  /^(?:set (?:local|constraints|transaction)|lock|savepoint|declare(?!.* with hold))\b/;
/** The same for `set_config(…, true)` and `ON COMMIT DROP`: a pattern for the outline, and one for the whole text. */
const mayLastUntilCommit = [
  [/^select (?:pg_catalog\.)?set_config ?\(/, /,\s*true\s*\)/i],
  [/^create (?:\w+ )?temp/, /\bon\s+commit\s+d/i],
] as const;

export const writesPgRows =
  /^(?:insert|update|delete|merge|copy|truncate|with|call|select(?! (?:pg_catalog\.)?(?:set_config|setval|lo_\w+|lowrite) ?\())\b/;

/**
 * The SQLSTATEs of a statement that cannot share its transaction: it must run alone, it commits, it uses a new value of an
 * enum, or it alters a table whose deferred checks still wait.
 */
export const needsEarlierCommit: readonly string[] = ['25001', '2D000', '55P04', '55006'];

/** Collects what the statements of a file need from a transaction. `add` takes them in their order. */
export class PgTransactionSurvey {
  count = 0;
  /** A statement has no effect, or fails, outside a transaction. */
  needsOne = false;
  /** A statement may take a value of a sequence. */
  drawsValues = false;
  /** The number of statements that begin or end a transaction. */
  #controls = 0;
  #isFirstBegin = false;
  #isLastCommit = false;
  #runsAlone = false;
  /** A statement commits by itself, or needs an earlier one to be committed. */
  #needsCommit = false;
  /** The enum values that the file has added. They cannot be used before a commit. */
  readonly #newLabels: string[] = [];

  add({ text, outline }: PgDumpStatement): void {
    this.count += 1;
    if (this.count === 1) this.#isFirstBegin = pgBegin.test(outline);
    this.#isLastCommit = pgPlainCommit.test(outline);
    if (pgBegin.test(outline) || pgEnding.test(outline)) this.#controls += 1;
    this.#runsAlone ||= runsAlone.test(outline);
    this.drawsValues ||= writesPgRows.test(outline) || outline.startsWith('do ');
    this.needsOne ||=
      lastsUntilCommit.test(outline) ||
      mayLastUntilCommit.some(
        ([start, rest]) => start.test(outline) && rest.test(blankComments(text, pgGrammar)),
      );
    // Detect a DO block that commits, and the use of a new enum value. The server would refuse both in a transaction,
    // but only after earlier statements have used up values of sequences.
    this.#needsCommit ||=
      (outline.startsWith('do ') && commitsInside.test(text)) ||
      (this.#newLabels.length > 0 &&
        !/^(?:alter type|comment) /.test(outline) &&
        listWords(text, pgGrammar).some((word) => this.#newLabels.includes(word)));
    const label = /^alter type \S+ add value ('[^']*')/.exec(outline)?.[1];
    if (label !== undefined) this.#newLabels.push(label);
  }

  /** BEGIN and COMMIT stand around all other statements. */
  get isWrapped(): boolean {
    return this.#isFirstBegin && this.#isLastCommit && this.#controls === 2;
  }

  /** replab can put BEGIN and COMMIT around the file. */
  get allowsOne(): boolean {
    return this.#controls === 0 && !this.#runsAlone && !this.#needsCommit;
  }

  /** The file can be sent as one request, as by `replab sql`. That also runs a lone VACUUM outside a transaction. */
  get fitsRequest(): boolean {
    return this.allowsOne || this.isWrapped || (this.count === 1 && !this.#needsCommit);
  }
}
