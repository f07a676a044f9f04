/**
 * The transactions that a client keeps open for a while: `sql --hold 5s "UPDATE …"` commits after five seconds. Until then
 * it is in neither the state nor the log, so a crash or a change of role leaves nothing of it.
 *
 * - Under `log-order execution`, the transaction runs only when it commits, and other writes wait behind it.
 * - Under `log-order commit`, it runs at once as a *draft* that no other request sees, and other writes go on.
 */
import type { Request, RequestId } from '../../requests/request.ts';
import { abridgeSql } from '../../sql/statements.ts';
import type { SqlWriteOp } from '../../sql/tables.ts';
import type { Core } from './core.ts';

interface OpenTransaction {
  readonly id: RequestId;
  /** The request that commits it. */
  readonly request: Request;
  readonly commitAtMs: number;
}

export class OpenTransactions {
  readonly #core: Core;
  #open: readonly OpenTransaction[] = [];

  constructor(core: Core) {
    this.#core = core;
  }

  get count(): number {
    return this.#open.length;
  }

  /** A log in the order of execution can have only one open transaction. */
  get locksWrites(): boolean {
    return this.#open.length > 0 && this.#core.format.order === 'execution';
  }

  begin(id: RequestId, request: Request, { holdMs = 0, ...op }: SqlWriteOp): void {
    const { format, store, now } = this.#core;
    const drafted = format.order === 'commit' ? store.state.draft(op) : null;
    if (drafted?.ok === false) return this.#core.refuse(id, drafted);
    const commit = { ...request, op: drafted === null ? op : { ...op, draft: drafted.draft } };
    this.#setOpen([...this.#open, { id, request: commit, commitAtMs: now + holdMs }]);
    this.#core.trace('transaction-open', { forMs: holdMs, order: format.order, sql: abridgeSql(op.sql) });
  }

  /** For a request that is only `COMMIT`: makes the next transaction due now. Both requests get the same reply. */
  endNext(commit: RequestId): void {
    const [next, ...rest] = this.#open;
    this.#core.shareReply(next!.id, commit);
    this.#open = [{ ...next!, commitAtMs: this.#core.now }, ...rest];
  }

  takeDue(untilMs = this.#core.now): readonly OpenTransaction[] {
    const isDue = ({ commitAtMs }: OpenTransaction): boolean => commitAtMs <= untilMs;
    const due = this.#open.filter(isDue);
    this.#setOpen(this.#open.filter((transaction) => !isDue(transaction)));
    return due;
  }

  #setOpen(open: readonly OpenTransaction[]): void {
    this.#open = open.toSorted((a, b) => a.commitAtMs - b.commitAtMs);
    this.#core.timer('transaction', this.#open[0]?.commitAtMs ?? null);
  }
}
