/**
 * Runs the requests of a leader's clients, and holds each reply back until the settings allow it.
 *
 * A write waits until enough followers have it for the setting `sync`. With `sync 1`, a put that becomes entry 7 gets its
 * `ok` when one follower has acknowledged entry 7. What a read waits for depends on the setting `read-level`:
 *
 *     local     nothing
 *     durable   enough followers have the entries that the read saw, and the leader holds its lease, if it uses one
 *     barrier   also, a majority has acked a heartbeat that was sent after the read; this depends on no clock
 */
import { containsAt, formatPosition, type Position } from '../../log/position.ts';
import {
  isWrite,
  type CopiesOp,
  type Outcome,
  type ReadOp,
  type Request,
  type RequestId,
  type Result,
  type WriteOp,
} from '../../requests/request.ts';
import type { QuorumWatch } from './quorum-watch.ts';
import type { Core } from './core.ts';
import type { Peers } from './peers.ts';
import { PendingWrites, type PendingWrite } from './pending.ts';
import { UnloggedDeletions } from './unlogged-deletions.ts';

/** A request that waits until a given number of replicas have a position. */
interface CopiesWait {
  readonly id: RequestId;
  readonly op: CopiesOp;
  readonly deadlineMs: number;
}

/** An answer that shows the state and changes nothing: that of a read, or of a write such as a failed swap. */
interface PendingRead extends PendingWrite {
  /** A majority must answer a heartbeat with a higher number than this one. Null: the read needs no barrier. */
  readonly afterSeq: number | null;
  /** True for a write, whose reply says how many replicas have the data. A read reports one copy. */
  readonly countsCopies: boolean;
}

export class Answers {
  readonly #core: Core;
  readonly #peers: Peers;
  readonly #quorum: QuorumWatch;
  readonly #unlogged: UnloggedDeletions;
  readonly #pending = new PendingWrites();
  /** In the order of arrival, so neither their positions nor their heartbeat numbers fall. */
  readonly #reads: PendingRead[] = [];
  #copiesWaits: CopiesWait[] = [];

  constructor(core: Core, peers: Peers, quorum: QuorumWatch) {
    this.#core = core;
    this.#peers = peers;
    this.#quorum = quorum;
    this.#unlogged = new UnloggedDeletions(core);
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  /** When the write that has waited longest began to wait; null if none waits. */
  get oldestWriteMs(): number | null {
    return this.#pending.oldestMs();
  }

  /** True if a read waits for a heartbeat that has not been sent yet. */
  get needsHeartbeat(): boolean {
    return this.#reads.at(-1)?.afterSeq === this.#peers.heartbeatSeq;
  }

  /** Runs a request. Returns true if its reply waits for no new entry, so that the caller must check whether it is due already. */
  take(id: RequestId, request: Request): boolean {
    const { op } = request;
    if (op.kind === 'copies') {
      this.#copiesWaits.push({ id, op, deadlineMs: this.#core.now + op.timeoutMs });
      return true;
    }
    if (!isWrite(op) && this.#core.readLevelOf(request) === 'local') {
      this.#core.reply(id, this.#core.read(op));
      return false;
    }
    if (this.#quorum.hasLeaseLapsed) {
      this.#core.reply(id, { type: 'refused', code: 'no-quorum' });
      return false;
    }
    return isWrite(op) ? this.#write(id, request, op) : this.#read(id, op);
  }

  /** Sends the answers that depend on no entry after `index`. */
  release(index: number): void {
    for (const write of this.#pending.takeCovered(index)) {
      const copies = this.#copiesOf(write.at.index);
      this.#core.reply(write.id, { type: 'ok', at: write.at, copies, result: write.result });
    }
    if (this.#reads.length === 0) return;
    const { confirmedSeq } = this.#quorum;
    const isDue = ({ at, afterSeq }: PendingRead): boolean =>
      at.index <= index && (afterSeq === null || confirmedSeq > afterSeq);
    for (const { id, at, result, countsCopies } of this.#takeReads(isDue))
      this.#core.reply(id, { type: 'ok', at, copies: countsCopies ? this.#copiesOf(at.index) : 1, result });
  }

  /** Replies to each `copies` request whose count is reached, or whose time is over. */
  answerCopies(): void {
    const { now } = this.#core;
    this.#copiesWaits = this.#copiesWaits.filter(({ id, op, deadlineMs }) => {
      // If the position is not in the leader's own log, the followers have another entry at its index.
      const own = containsAt(this.#core.store.log.epochs(), this.#core.durable, op.at) === 'yes';
      const copies = own ? this.#copiesOf(op.at.index) : 0;
      if (copies < op.count && now < deadlineMs) return true;
      this.#core.reply(id, { type: 'ok', at: op.at, copies, result: { kind: 'count', count: copies } });
      return false;
    });
  }

  /** Ends the requests that have waited for `write-timeout`. The outcome of a write is then unknown: its entry stays in the log. */
  expire(): void {
    const { now, settings } = this.#core;
    for (const { id, at } of this.#pending.takeOlder(now - settings.writeTimeoutMs))
      this.#replyUnknown(id, 'not-replicated', at);
    const detail = 'too few followers confirmed the read in time';
    for (const { id } of this.#takeReads(({ sinceMs }) => sinceMs + settings.writeTimeoutMs <= now))
      this.#core.reply(id, { type: 'refused', code: 'no-quorum', detail });
  }

  /** The times at which requests stop waiting. */
  deadlines(): number[] {
    const oldest = [this.#pending.oldestMs(), this.#reads[0]?.sinceMs ?? null].filter((ms) => ms !== null);
    return [
      ...oldest.map((sinceMs) => sinceMs + this.#core.settings.writeTimeoutMs),
      ...this.#copiesWaits.map((wait) => wait.deadlineMs),
    ];
  }

  /** Ends all requests, because the leader steps down. */
  abandon(): void {
    for (const { id, at } of this.#pending.takeAll()) this.#replyUnknown(id, 'stepped-down', at);
    for (const { id } of [...this.#reads.splice(0), ...this.#copiesWaits.splice(0)])
      this.#core.reply(id, { type: 'refused', code: 'fenced', leader: null });
  }

  #write(id: RequestId, { client, seq }: Request, op: WriteOp): boolean {
    const { store, settings, wall } = this.#core;
    const { log, state } = store;

    // A write whose idempotency key is already in the log gets its first result again.
    const identified = client !== undefined && seq !== undefined;
    const repeated = identified ? state.repeated(client, seq) : null;
    if (repeated !== null) {
      this.#wait(id, repeated.at, repeated.result);
      return true;
    }

    this.#unlogged.note(op);
    const executed = state.execute(op);
    if (!executed.ok) {
      this.#core.refuse(id, executed);
      return false;
    }
    const { body, result } = executed;
    if (body !== null) {
      const writes = identified ? [{ client, seq, result: this.#hideUnpublished(result) }] : [];
      this.#wait(id, this.#core.append({ epoch: log.last().epoch, wall, writes, body }).at, result);
      return false;
    }

    // The write changed nothing, and waits for the entries that it saw. It makes no entry, so only a barrier can show that
    // this leader has not been replaced.
    if (settings.readLevel === 'barrier')
      this.#waitAsRead({ id, at: log.last(), result, countsCopies: true });
    else this.#wait(id, log.last(), result);
    return true;
  }

  /**
   * An entry stores the result of its write, in case the client repeats it. Under `publish`, the rows of that result may
   * have columns that followers must not get, so they are left out.
   */
  #hideUnpublished(result: Result): Result {
    if (result.kind !== 'sql' || this.#core.format.publication === null) return result;
    const statements = result.statements.map(({ rows, changed }) => ({
      columns: [],
      rows: [],
      more: rows.length > 0,
      changed,
    }));
    return { kind: 'sql', statements, warnings: [] };
  }

  #read(id: RequestId, op: ReadOp): boolean {
    const outcome = this.#core.read(op);
    if (outcome.type === 'ok')
      this.#waitAsRead({ id, at: outcome.at, result: outcome.result, countsCopies: false });
    else this.#core.reply(id, outcome);
    return true;
  }

  #wait(id: RequestId, at: Position, result: PendingWrite['result']): void {
    this.#pending.add({ id, at, result, sinceMs: this.#core.now });
  }

  #waitAsRead(read: Omit<PendingRead, 'afterSeq' | 'sinceMs'>): void {
    const { now, settings } = this.#core;
    const afterSeq = settings.readLevel === 'barrier' ? this.#peers.heartbeatSeq : null;
    this.#reads.push({ ...read, afterSeq, sinceMs: now });
  }

  #takeReads(isDue: (read: PendingRead) => boolean): readonly PendingRead[] {
    const firstWaiting = this.#reads.findIndex((read) => !isDue(read));
    return this.#reads.splice(0, firstWaiting < 0 ? this.#reads.length : firstWaiting);
  }

  #copiesOf(index: number): number {
    return this.#peers.copiesOf(index, this.#core.settings.ack);
  }

  #replyUnknown(id: RequestId, code: 'not-replicated' | 'stepped-down', at: Position): void {
    const copies = this.#copiesOf(at.index);
    const outcome: Outcome = { type: 'unknown', code, at, copies };
    this.#core.reply(id, outcome);
    this.#core.trace('write-unknown', { at: formatPosition(at), code, copies });
  }
}
