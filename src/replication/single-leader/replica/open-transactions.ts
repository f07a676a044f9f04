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

/**
 * Transactions that a client has asked to keep open for a while (`sql --hold`). Neither the state nor the log contains
 * them before they commit, so a crash or a change of the role leaves nothing of them.
 */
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
    this.#keep([...this.#open, { id, request: commit, commitAtMs: now + holdMs }]);
    this.#core.trace('transaction-open', { forMs: holdMs, order: format.order, sql: abridgeSql(op.sql) });
  }

  /** Makes the next transaction due now. The request `commit` then gets its outcome too. */
  endNext(commit: RequestId): void {
    const [next, ...rest] = this.#open;
    this.#core.shareReply(next!.id, commit);
    this.#open = [{ ...next!, commitAtMs: this.#core.now }, ...rest];
  }

  takeDue(untilMs = this.#core.now): readonly OpenTransaction[] {
    const isDue = ({ commitAtMs }: OpenTransaction): boolean => commitAtMs <= untilMs;
    const due = this.#open.filter(isDue);
    this.#keep(this.#open.filter((one) => !isDue(one)));
    return due;
  }

  #keep(open: readonly OpenTransaction[]): void {
    this.#open = open.toSorted((a, b) => a.commitAtMs - b.commitAtMs);
    this.#core.timer('transaction', this.#open[0]?.commitAtMs ?? null);
  }
}
