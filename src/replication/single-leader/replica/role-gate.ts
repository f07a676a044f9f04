/**
 * Passes each request of a client to the replica's current role (leader or follower), or makes it wait in one of four places:
 *
 *     held      during a switchover, until it is certain which node leads
 *     #lock     while an open transaction, or a copy under `--snapshot locking`, blocks writes
 *     #tokens   a read, until the log has the positions that its client has seen (read-your-writes)
 *     #open     a transaction of `sql --hold`, until its time to commit
 *
 * A request whose wait ends goes through `serve` again, because the role or the locks may have changed meanwhile.
 */
import { sameEpoch } from '../../log/position.ts';
import { isWrite, type Request, type RequestId } from '../../requests/request.ts';
import { isLoneCommit } from '../../sql/statements.ts';
import type { Core } from './core.ts';
import { HeldRequests } from './held-requests.ts';
import { OpenTransactions } from './open-transactions.ts';
import type { Roles } from './roles.ts';
import { TokenWaits } from './token-waits.ts';
import { WriteLock } from './write-lock.ts';

export class RoleGate {
  readonly held: HeldRequests;
  readonly #core: Core;
  readonly #roles: Roles;
  readonly #tokens: TokenWaits;
  readonly #lock = new WriteLock();
  readonly #open: OpenTransactions;

  constructor(core: Core, roles: Roles) {
    this.#core = core;
    this.#roles = roles;
    this.held = new HeldRequests(core);
    this.#tokens = new TokenWaits(core);
    this.#open = new OpenTransactions(core);
  }

  get openTransactions(): number {
    return this.#open.count;
  }

  /**
   * `untilMs`: how long a read may wait for the positions that its client has seen. `hasLock`: the request commits the
   * transaction for which others wait, so it goes before them, also after a switchover that failed.
   */
  serve(id: RequestId, request: Request, untilMs: number, hasLock = false): void {
    const { op, after } = request;
    const role = this.#roles.current;

    // A lone `COMMIT` ends the open transaction that is due next.
    if (op.kind === 'sql' && this.#open.count > 0 && isLoneCommit(op.sql)) {
      this.#open.endNext(id);
      return this.commitDue();
    }

    if (this.held.holds(op, role)) {
      this.held.add({ id, request, untilMs }, hasLock);
      return;
    }

    // A request also queues behind those that still wait for a lock, so that they keep their order.
    const hasQueue = !hasLock && !this.#lock.isEmpty;
    if ((this.#isLocked || hasQueue) && this.#lock.holds(request)) {
      this.#lock.add({ id, request, untilMs }, hasLock);
      return;
    }

    // Only a log that contains the positions in `after` may serve the request. A read can wait for them. A write is refused
    // at once: a leader's log gets no entries but its own, so it will never have those that it lacks.
    const check = after === undefined || !this.#canRoleServe(request) ? null : this.#tokens.check(after);
    if (check === null || check.held === 'yes') this.#pass(id, request);
    else if (check.held === 'not-yet' && !isWrite(op) && this.#core.now < untilMs)
      this.#tokens.add({ id, request, untilMs });
    else this.#tokens.refuse(id, check);
  }

  /** Checks the reads that wait for positions again. Called when entries arrive, and at the deadline of a read. */
  serveWaiting(): void {
    for (const { id, request, untilMs } of this.#tokens.takeAll()) this.serve(id, request, untilMs);
  }

  /**
   * Commits the open transactions whose time has come. A commit is a write like any other: it waits during a switchover,
   * and a node that does not lead refuses it.
   */
  commitDue(): void {
    const hasLock = this.#open.locksWrites;
    for (const { id, request } of this.#open.takeDue()) this.serve(id, request, this.#core.now, hasLock);
  }

  /**
   * A node that has stepped down refuses its open transactions at once. If they waited for their time, it could lead again
   * by then, and commit what its clients have given up.
   */
  endOpenUnlessLeading(): void {
    if (this.#open.count === 0 || this.#roles.leader !== null) return;
    for (const { id, request } of this.#open.takeDue(Number.POSITIVE_INFINITY))
      this.serve(id, request, this.#core.now, true);
  }

  /** Ends the wait of a switchover. */
  serveHeld(): void {
    const { leader } = this.#roles;
    const stillLeads =
      leader !== null && this.held.epoch !== null && sameEpoch(this.held.epoch, leader.epoch);
    const held = this.held.end();
    if (stillLeads) this.#core.trace('writes-resumed', { waited: held.length });
    for (const { id, request, untilMs } of held) this.serve(id, request, untilMs);
  }

  serveUnlocked(): void {
    if (this.#lock.isEmpty || this.#isLocked) return;
    for (const { id, request, untilMs } of this.#lock.takeAll()) this.serve(id, request, untilMs);
  }

  /** During a switchover the locked requests move to `held`, so that they stay ahead of later ones. */
  get #isLocked(): boolean {
    const { leader } = this.#roles;
    return (
      this.held.epoch === null &&
      leader !== null &&
      (leader.subscriptions.locksWrites || this.#open.locksWrites)
    );
  }

  #pass(id: RequestId, request: Request): void {
    const { op } = request;
    const asksToHold = op.kind === 'sql' && op.holdMs !== undefined;
    if (asksToHold && this.#roles.leader !== null && !this.#isRepeat(request))
      this.#open.begin(id, request, op);
    else this.#roles.current.onRequest(id, request);
  }

  /** The log has this write already, so there is nothing to keep open. */
  #isRepeat({ client, seq }: Request): boolean {
    return client !== undefined && seq !== undefined && this.#core.store.state.repeated(client, seq) !== null;
  }

  /** Whether the request's positions are worth checking: the role would serve it, and it shows data, which `copies` does not. */
  #canRoleServe(request: Request): boolean {
    return this.#roles.follower?.serves(request) ?? request.op.kind !== 'copies';
  }
}
