import type { NodeId } from '../replication/node-id.ts';

/** A committed change that the log of a new leader lacks. */
export interface DroppedRow {
  /** `insert`, `update`, `delete`, `truncate`, `schema` or `statement`; for a key, the command, such as `set`. */
  readonly action: string;
  /** Null for a key, and for a statement. */
  readonly table: string | null;
  /** The columns as text: of the new row, or as many of a deleted row as the log has. Long values are shortened. */
  readonly values: Readonly<Record<string, string | null>>;
  /** Of a Redis command: its arguments in order, including keys. A shortened list ends with `…`. */
  readonly arguments?: readonly string[];
  /** The columns whose values replab cannot decode. */
  readonly unread?: readonly string[];
}

/** The changes in an old leader's log after the fork. */
export interface DroppedTail {
  readonly count: number;
  /** The first `maxDroppedRows`, in the order of the log. */
  readonly rows: readonly DroppedRow[];
  /** Why there may be more, as a clause; null if `count` is exact. */
  readonly unknown: string | null;
}

/** The changes that one failover has dropped. */
export interface FailoverDrop extends DroppedTail {
  /** The newest event at the time when replab saw the loss. */
  readonly event: number;
  /** The old and the new leader. Null where the changes are those of all failovers since `up` or `reset`. */
  readonly from: NodeId | null;
  readonly to: NodeId | null;
  /** `yes`: nothing held the answers back. `no`: the commits still waited for a synchronous follower. */
  readonly acknowledged: 'yes' | 'no' | 'perhaps';
}

const maxDroppedRows = 10_000;
const maxCharacters = 200;
const maxArguments = 21;

export function createUnknownTail(unknown: string): DroppedTail {
  return { count: 0, rows: [], unknown };
}

/** Counts all rows, and keeps the first ones. */
export class TailBuilder {
  readonly #rows: DroppedRow[] = [];
  #count = 0;

  add(decode: () => DroppedRow): void {
    this.#count += 1;
    if (this.#count > maxDroppedRows) return;
    const row = decode();
    const values = Object.entries(row.values).map(([name, text]) => [name, text && shorten(text)] as const);
    const words = row.arguments
      ?.slice(0, maxArguments + 1)
      .map((word, i) => (i < maxArguments ? shorten(word) : '…'));
    this.#rows.push({ ...row, values: Object.fromEntries(values), ...(words && { arguments: words }) });
  }

  finish(unknown: string | null = null): DroppedTail {
    return { count: this.#count, rows: this.#rows, unknown };
  }
}

function shorten(text: string): string {
  return text.length > maxCharacters ? `${text.slice(0, maxCharacters).toWellFormed()}…` : text;
}
