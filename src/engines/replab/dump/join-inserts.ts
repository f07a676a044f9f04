/**
 * A dump of `sqlite3` has one INSERT for each row, and compiling an INSERT costs a node more than running it. So
 * neighbouring INSERTs of literals become one multi-row INSERT:
 *
 *     INSERT INTO t VALUES(1,'a'); INSERT INTO t VALUES(2,'b')   →   INSERT INTO t VALUES(1,'a'),(2,'b')
 *
 * SQLite still handles defaults, constraints and conflict clauses row by row, and a node enforces no foreign keys.
 * Only `changes()`, `total_changes()` and `sqlite_sequence` can differ: SQLite updates them at the end of a statement.
 */
import { resultAs } from '../../../cluster/client/node-connection.ts';
import type { DumpStatement, DumpTarget } from '../../../cluster/init/dumps/contract.ts';

const name = String.raw`(?:\w+|"[^"]*")`;
const start = String.raw`insert into ${name} ?(?:\(${name}(?:, ?${name})*\) ?)?values ?`;
/** Strings, NULL, and the characters of numbers and blobs. No two alternatives begin alike, so a match takes linear time. */
const literals = String.raw`(?:'[^']*'|null|[\da-fx.,+ ]|-(?!-))*`;
/** An INSERT of one row of literals. The group is the text before the row. */
const plainInsert = new RegExp(String.raw`^(${start})\(${literals}\)$`, 'i');

/** SQL that could tell joined INSERTs from separate ones: any trigger, or a default or a view with one of these calls. */
const mayNoticeJoin = /\b(?:trigger|changes|total_changes)\b/i;

/** The user's objects and their definitions. With GLOB or LIKE, the node would start a process to limit the query's time. */
export const selectUserSchema =
  "select name, sql from sqlite_schema where sql not null and substr(name, 1, 7) <> 'replab_'";

/** Joins the INSERTs of one file, until the schema or a statement of the file could notice it. */
export class InsertJoiner {
  readonly #target: DumpTarget;
  /** Null until the first `join` has read the schema. */
  #isSafe: boolean | null = null;

  constructor(target: DumpTarget) {
    this.#target = target;
  }

  /**
   * Returns the text of a request, or null to send the batch as it is. After the first call, no batch may be skipped,
   * because any of them may create a trigger.
   */
  async join(batch: readonly DumpStatement[]): Promise<string | null> {
    this.#isSafe ??= await isSchemaSafe(this.#target);
    if (!this.#isSafe) return null;

    const statements: string[] = [];
    let lastStart: string | undefined;
    for (const { text } of batch) {
      // A statement that is alone in its batch may have megabytes, and matching it could overflow the stack.
      const ownStart = batch.length === 1 ? undefined : plainInsert.exec(text)?.[1];
      if (ownStart === undefined && mayNoticeJoin.test(text)) this.#isSafe = false;
      if (ownStart === undefined || ownStart !== lastStart) statements.push(text);
      else statements[statements.length - 1] += `,${text.slice(ownStart.length)}`;
      lastStart = ownStart;
    }
    return this.#isSafe ? statements.join('\n;') : null;
  }
}

/** The node must have run a write before, because a former follower keeps its triggers outside the schema until then. */
async function isSchemaSafe({ client, node, withinMs }: DumpTarget): Promise<boolean> {
  const read = await client.read({ kind: 'query', sql: selectUserSchema }, { at: node, withinMs });
  const { rows, more } = resultAs('sql', read).statements[0]!;
  return !more && !rows.some(([, definition]) => mayNoticeJoin.test(definition as string));
}
