import { sameEpoch } from '../../log/position.ts';
import { isWrite, type Request, type RequestId } from '../../requests/request.ts';
import { isLoneCommit } from '../../sql/statements.ts';
import type { Core } from './core.ts';
import { HeldRequests } from './held-requests.ts';
import { OpenTransactions } from './open-transactions.ts';
import type { Roles } from './roles.ts';
import { TokenWaits } from './token-waits.ts';
import { WriteLock } from './write-lock.ts';

/** Gives each request of a client to the current role, once it waits for no switchover, copy, transaction or entry. */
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
   * Only a log that contains the request's token may serve it. A read can wait for that. A write cannot: a leader's
   * log gets no entries but its own, so it will never have the entries of an older epoch that it lacks.
   * `hasLock`: the request commits the transaction for which others wait. It goes before them, and only a copy or a
   * switchover can delay it.
   */
  serve(id: RequestId, request: Request, untilMs: number, hasLock = false): void {
    const { op, after } = request;
    const role = this.#roles.current;
    if (op.kind === 'sql' && this.#open.count > 0 && isLoneCommit(op.sql)) {
      this.#open.endNext(id);
      return this.commitDue();
    }
    if (this.held.holds(op, role)) {
      this.held.add({ id, request, untilMs }, hasLock);
      return;
    }
    const mayWait = hasLock ? this.#isLocked : this.#isLocked || !this.#lock.isEmpty;
    if (mayWait && this.#lock.holds(request)) {
      this.#lock.add({ id, request, untilMs }, hasLock);
      return;
    }
    const check = after === undefined || !this.#serves(request) ? null : this.#tokens.check(after);
    if (check === null || check.held === 'yes') this.#pass(id, request);
    else if (check.held === 'not-yet' && !isWrite(op) && this.#core.now < untilMs)
      this.#tokens.add({ id, request, untilMs });
    else this.#tokens.refuse(id, check);
  }

  serveWaiting(): void {
    for (const { id, request, untilMs } of this.#tokens.takeAll()) this.serve(id, request, untilMs);
  }

  /** A commit passes the gate again, because the role may have changed. It goes before the writes that waited for it. */
  commitDue(): void {
    const hasLock = this.#open.locksWrites;
    for (const { id, request } of this.#open.takeDue()) this.serve(id, request, this.#core.now, hasLock);
  }

  /** They must not wait for their time: this node could lead again by then, and commit what its clients have given up. */
  endOpenUnlessLeading(): void {
    if (this.#open.count === 0 || this.#roles.leader !== null) return;
    for (const { id, request } of this.#open.takeDue(Number.POSITIVE_INFINITY))
      this.serve(id, request, this.#core.now, true);
  }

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
    if (
      op.kind === 'sql' &&
      op.holdMs !== undefined &&
      this.#roles.leader !== null &&
      !this.#isRepeat(request)
    )
      this.#open.begin(id, request, op);
    else this.#roles.current.onRequest(id, request);
  }

  /** The log has this write already, so there is nothing to keep open. */
  #isRepeat({ client, seq }: Request): boolean {
    return client !== undefined && seq !== undefined && this.#core.store.state.repeated(client, seq) !== null;
  }

  #serves(request: Request): boolean {
    return this.#roles.follower?.serves(request) ?? request.op.kind !== 'copies';
  }
}
