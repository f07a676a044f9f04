import { mysqlCommands as commands } from './protocol.ts';
import type { MysqlAnswerNotes } from './reads/answer.ts';
import type { MysqlStatement } from './statement.ts';

/**
 * What becomes of an answer.
 * - `raw`: it passes at once and unchanged.
 * - `shown`: the client gets it in the form that it has asked for.
 * - `held`: the same, but its end waits for the steps.
 * - `hidden`: only the reader gets it.
 */
export type MysqlView = 'raw' | 'shown' | 'held' | 'hidden';

/** `MysqlRequest.errno` if the request has failed without an error of its own. */
export const unnumberedMysqlError = 0;

const noBinding = new Uint8Array(0);

/** A command, and what the server has answered so far. */
export class MysqlRequest {
  readonly command: number;
  /** The first bytes of a long one. */
  readonly payload: Uint8Array;
  readonly view: MysqlView;
  /** Those that the server has not finished; undefined until somebody needs them. */
  statements: MysqlStatement[] | undefined;
  /** Only in a trace or a check: the values of a prepared statement, as literals. */
  parameters: readonly string[] = [];
  /** Only in a check: the same with their types, as the end of a command. Null if some have come in other messages. */
  binding: Uint8Array | null = noBinding;
  /** Present if the check for stale reads needs the rows. */
  answer: MysqlAnswerNotes | undefined;
  /** Flags of the status that the client gets in any case, and never. */
  addedStatus = 0;
  hiddenStatus = 0;
  isDone = false;
  errno: number | null = null;
  error: Uint8Array | null = null;
  warnings = 0;
  gtid: string | null = null;
  /** Its last statement has found a row to write. */
  hasMatched = false;
  /** Only of a hidden request. NULL is an empty text. */
  readonly rows: (readonly string[])[] = [];
  rowBytes = 0;

  constructor(payload: Uint8Array, view: MysqlView, command = payload[0] ?? 0) {
    this.payload = payload;
    this.view = view;
    this.command = command;
  }

  /** An estimate of its memory. */
  get bytes(): number {
    return 256 + this.payload.length;
  }

  get runsSql(): boolean {
    const { command } = this;
    return command === commands.query || command === commands.execute || command === commands.executeBulk;
  }

  get opensCursor(): boolean {
    return this.command === commands.execute && (this.payload[5]! & 0x7) !== 0;
  }

  showStatus(status: number): number {
    return (status | this.addedStatus) & ~this.hiddenStatus;
  }
}
