/**
 * One command to a MySQL server, of the client or of the proxy itself, and what is known of its reply so far. The proxy
 * fills in the fields as the packets arrive: after a successful INSERT, `isDone` and `hasMatched` are true, and `gtid` may
 * name its commit.
 */
import { mysqlCommands as commands } from './protocol.ts';
import type { MysqlAnswerNotes } from './reads/answer.ts';
import type { MysqlStatement } from './statement.ts';

/**
 * What becomes of the reply.
 * - `raw`: it passes at once and unchanged.
 * - `shown`: the client gets it, converted to the format that the client has negotiated.
 * - `held`: the same, but its end waits until traps and checks have decided.
 * - `hidden`: only the proxy gets it.
 */
export type MysqlView = 'raw' | 'shown' | 'held' | 'hidden';

/** `MysqlRequest.errno` if the request has failed without an error of its own. */
export const unnumberedMysqlError = 0;

const noBinding = new Uint8Array(0);

export class MysqlRequest {
  readonly command: number;
  /** Only the first bytes, if the command is long. */
  readonly payload: Uint8Array;
  readonly view: MysqlView;
  /** Its statements that the server has not finished; undefined until they are needed. */
  statements: MysqlStatement[] | undefined;
  /** The values of a prepared statement, as literals. Only `sweep` and the check for stale reads fill this. */
  parameters: readonly string[] = [];
  /** The same in binary, with their types, so that the leader can repeat a read. Null if some came in other messages. */
  binding: Uint8Array | null = noBinding;
  /** Present if the check for stale reads needs the rows. */
  answer: MysqlAnswerNotes | undefined;
  /** Status flags that are set, and cleared, in the client's copy of the reply. */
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
