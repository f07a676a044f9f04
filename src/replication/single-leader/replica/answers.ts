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
import type { Backing } from './backing.ts';
import type { Core } from './core.ts';
import type { Peers } from './peers.ts';
import { PendingWrites, type PendingWrite } from './pending.ts';
import { UnloggedDeletions } from './unlogged-deletions.ts';

interface CopiesWait {
  readonly id: RequestId;
  readonly op: CopiesOp;
  readonly deadlineMs: number;
}

/** An answer that shows the state and changes nothing: that of a read, or of a write such as a failed swap. */
interface PendingRead extends PendingWrite {
  /** A majority must answer a heartbeat with a higher number than this one. Null: the read needs no barrier. */
  readonly afterSeq: number | null;
  readonly countsCopies: boolean;
}

/** Carries out the requests of a leader's clients, and holds each answer back until the settings allow it. */
export class Answers {
  readonly #core: Core;
  readonly #peers: Peers;
  readonly #backing: Backing;
  readonly #unlogged: UnloggedDeletions;
  readonly #pending = new PendingWrites();
  /** In the order of arrival, so neither their positions nor their heartbeat numbers fall. */
  readonly #reads: PendingRead[] = [];
  #copiesWaits: CopiesWait[] = [];

  constructor(core: Core, peers: Peers, backing: Backing) {
    this.#core = core;
    this.#peers = peers;
    this.#backing = backing;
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

  /** Returns true if the answer waits for something other than a new entry, so that it may be due already. */
  take(id: RequestId, request: Request): boolean {
    const { op } = request;
    if (op.kind === 'copies') {
      this.#copiesWaits.push({ id, op, deadlineMs: this.#core.now + op.timeoutMs });
      return true;
    }
    if (!isWrite(op) && this.#core.readLevelOf(request) === 'local')
      this.#core.reply(id, this.#core.read(op));
    else if (this.#backing.hasLapsed) this.#core.reply(id, { type: 'refused', code: 'no-quorum' });
    else return isWrite(op) ? this.#write(id, request, op) : this.#read(id, op);
    return false;
  }

  /** Sends the answers that depend on no entry after `index`. */
  release(index: number): void {
    for (const write of this.#pending.takeCovered(index)) {
      const copies = this.#copiesOf(write.at.index);
      this.#core.reply(write.id, { type: 'ok', at: write.at, copies, result: write.result });
    }
    if (this.#reads.length === 0) return;
    const { confirmedSeq } = this.#backing;
    const isDue = ({ at, afterSeq }: PendingRead): boolean =>
      at.index <= index && (afterSeq === null || confirmedSeq > afterSeq);
    for (const { id, at, result, countsCopies } of this.#takeReads(isDue))
      this.#core.reply(id, { type: 'ok', at, copies: countsCopies ? this.#copiesOf(at.index) : 1, result });
  }

  answerCopies(): void {
    const { now } = this.#core;
    this.#copiesWaits = this.#copiesWaits.filter(({ id, op, deadlineMs }) => {
      const own = containsAt(this.#core.store.log.epochs(), this.#core.durable, op.at) === 'yes';
      const copies = own ? this.#copiesOf(op.at.index) : 0;
      if (copies < op.count && now < deadlineMs) return true;
      this.#core.reply(id, { type: 'ok', at: op.at, copies, result: { kind: 'count', count: copies } });
      return false;
    });
  }

  /** Ends the requests that have waited for `write-timeout`. */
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
    // The write makes no entry, so no follower would notice that a leader that has been replaced answers it.
    if (settings.readLevel === 'barrier')
      this.#waitAsRead({ id, at: log.last(), result, countsCopies: true });
    else this.#wait(id, log.last(), result);
    return true;
  }

  /** An entry has the result of its write, for a repetition. Its rows may have data that followers must not get. */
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
