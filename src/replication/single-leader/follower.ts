import { unreachable } from '../../lib/assert.ts';
import type { NodeId } from '../node-id.ts';
import { formatPosition, sameEpoch, samePosition, type Position } from '../position.ts';
import type { MessageInput } from '../protocol.ts';
import { isWrite, type Outcome, type Request, type RequestId } from '../request.ts';
import { applyLog } from './apply-log.ts';
import type { Core } from './core.ts';
import { LeaderWatch } from './leader-watch.ts';
import type { Append, Heartbeat, Reject, StreamId } from './message.ts';
import { Rejoin } from './rejoin.ts';
import { rewind } from './rewind.ts';

export interface FollowerStart {
  /** It led until now, so it refuses writes as fenced until it knows the new leader. */
  readonly deposed: boolean;
  readonly stopped: string | null;
}

export const needsSnapshot = 'needs snapshot';

/** How long to wait for the answer to a subscription before it is sent again. */
const resubscribeMs = 300;
/** Gaps cause a new stream at most this often. */
const gapMs = 100;
/**
 * The low part of a stream id is the time in ms within one boot, the high part is the boot. So the ids ascend over a
 * disk's life.
 */
const streamsPerBoot = 2 ** 36;

/**
 * Takes entries from the leader of the epoch that it promised, on one stream at a time, which it opens itself. Each
 * epoch gets a new Follower.
 */
export class Follower {
  stopped: string | null;
  readonly rejoin: Rejoin;
  readonly #core: Core;
  readonly #deposed: boolean;
  readonly #watch: LeaderWatch;
  #stream: StreamId | null = null;
  /** The leader accepted this stream, so the log is a prefix of the leader's. */
  #accepted = false;
  /** The leader sent entries that do not form a log, and this was reported. */
  #reportedRefusal = false;
  #subscribedAt = Number.NEGATIVE_INFINITY;

  constructor(core: Core, start: FollowerStart) {
    this.#core = core;
    this.rejoin = new Rejoin(core);
    this.#watch = new LeaderWatch(core);
    this.#deposed = start.deposed;
    this.stopped = start.stopped;
  }

  /** Also applies entries that an earlier boot received and did not apply. */
  start(): void {
    this.#watch.arm();
    this.#apply();
  }

  leave(): void {
    this.#core.timer('suspect', null);
    this.#core.timer('subscribe', null);
  }

  onHeartbeat(input: MessageInput, message: Heartbeat): void {
    if (!this.#watch.hear(input, message)) return;
    this.rejoin.setting = message.rejoin;
    if (this.#stream === null && this.stopped === null) this.#newStream();
    if (message.stream !== this.#stream || !this.#accepted) this.#subscribeAfter(resubscribeMs);
    this.#updateCommitted(message.committed);
    // A write to a full disk would end the turn, and the answer with it.
    if (!this.#core.store.local.isFull()) this.#apply();
    this.#ack(true);
  }

  onAppend(message: Append): void {
    if (message.stream !== this.#stream || this.stopped !== null) return;
    const { log } = this.#core.store;
    const lastBefore = log.last();
    const received = log.receive(message.previous, message.previousChain, message.entries);
    switch (received) {
      case 'gap':
        this.#newStreamAfter(gapMs);
        return;
      case 'fork':
        this.#stop(`diverged at ${formatPosition(message.previous)}`);
        return;
      case 'broken':
        this.#refuseEntries(message.previous);
        return;
      case 'ok':
        this.#accepted = true;
        if (message.entries.some((entry) => entry.body.kind === 'config')) this.#core.forgetSettings();
        this.#core.receivedInTurn.push(...message.entries.filter(({ at }) => at.index > lastBefore.index));
        this.#updateCommitted(message.committed);
        this.#apply();
        if (samePosition(lastBefore, log.last())) this.#ack(false);
        return;
      default:
        unreachable(received);
    }
  }

  /** A reject counts only for the current stream, because a late one must not cut a log that has changed since. */
  onReject(message: Reject): void {
    if (message.stream === null || message.stream !== this.#stream || this.stopped !== null) return;
    switch (message.reason) {
      case 'stale-epoch':
        return;
      case 'needs-snapshot':
        this.#stop(needsSnapshot);
        return;
      case 'diverged':
        this.#stop(`diverged at ${formatPosition(message.at)}`);
        return;
      case 'fork':
        this.#onFork(message.fork);
        return;
      default:
        unreachable(message);
    }
  }

  /** Called after the commit: the received entries are durable now, and may be acknowledged. */
  onAppended(): void {
    if (this.#accepted) this.#ack(false);
  }

  onTimer(name: string): void {
    if (name === 'subscribe') this.#subscribe();
  }

  /** True if a timeout has passed without a heartbeat. */
  suspectIfSilent(): boolean {
    return this.#watch.suspectIfSilent();
  }

  onRequest(id: RequestId, request: Request): void {
    this.#core.reply(id, this.#answer(request));
  }

  /** Reads are refused while the log may end in entries that the leader never had. */
  get rewinding(): boolean {
    return !this.#accepted && this.#core.tailInDoubt();
  }

  /** True if it would answer this operation itself, instead of refusing it. */
  serves(request: Request): boolean {
    const { op } = request;
    if (isWrite(op) || op.kind === 'copies' || this.#leavesToLeader(request)) return false;
    return this.stopped === null && !this.rewinding;
  }

  /** The node that clients should go to, or null if no leader is known. */
  get knownLeader(): NodeId | null {
    return this.#watch.isSuspected ? null : this.#watch.leader;
  }

  get suspects(): readonly NodeId[] {
    const { isSuspected, leader } = this.#watch;
    return isSuspected && leader !== null ? [leader] : [];
  }

  applyAll(): void {
    this.#applyUpTo(this.#core.store.log.last());
  }

  /**
   * Only a leader can pass a barrier. And a leader that has stepped down has applied entries that its rule may never
   * cover, which some settings promise not to show.
   */
  #leavesToLeader({ local }: Request): boolean {
    const { readLevel, apply } = this.#core.settings;
    if (local === true || (readLevel === 'local' && apply === 'received')) return false;
    // The same can be true after it has begun to follow the next leader, and after a restart it cannot tell.
    if (apply === 'committed' && this.#core.store.state.applied().index > this.#core.committed.index)
      return true;
    return readLevel === 'barrier' || this.#core.promised.disk === this.#core.disk;
  }

  #answer(request: Request): Outcome {
    const { op } = request;
    if (isWrite(op) || op.kind === 'copies' || this.#leavesToLeader(request)) {
      if (this.knownLeader !== null) return { type: 'refused', code: 'not-leader', writer: this.knownLeader };
      return { type: 'refused', code: this.#deposed ? 'fenced' : 'no-leader', writer: null };
    }
    if (this.stopped !== null) return { type: 'refused', code: 'stopped', detail: this.stopped };
    if (this.rewinding) return { type: 'refused', code: 'rewinding', writer: this.knownLeader };
    return this.#core.read(op);
  }

  #onFork(fork: Position): void {
    // The other entries of this turn are not committed yet, so they cannot be read back. The next subscription gets
    // this reject again.
    if (!samePosition(this.#core.durable, this.#core.store.log.last())) return;
    if (!this.rejoin.admit(fork)) return;
    if (rewind(this.#core, fork, this.rejoin)) this.#newStream();
    else this.#stop(needsSnapshot);
  }

  #newStreamAfter(ms: number): void {
    const due = this.#subscribedAt + ms;
    if (this.#core.now >= due) this.#newStream();
    else {
      this.#drawStream();
      this.#core.timer('subscribe', due);
    }
  }

  #newStream(): void {
    this.#drawStream();
    this.#subscribe();
  }

  #drawStream(): void {
    const drawn = this.#core.boot * streamsPerBoot + Math.floor(this.#core.now);
    this.#stream = Math.max(drawn, (this.#stream ?? 0) + 1);
    this.#accepted = false;
  }

  /** Sends the same stream id again. A leader that already serves this stream answers with an empty append. */
  #subscribeAfter(ms: number): void {
    if (this.#core.now >= this.#subscribedAt + ms) this.#subscribe();
  }

  #subscribe(): void {
    if (this.#watch.leader === null || this.#stream === null || this.stopped !== null) return;
    const { log } = this.#core.store;
    const last = log.last();
    this.#subscribedAt = this.#core.now;
    this.#core.send(this.#watch.leader, {
      class: 'subscribe',
      epoch: this.#core.promised,
      stream: this.#stream,
      epochs: log.epochs(),
      last,
      chain: log.chainAt(last)!,
    });
  }

  #apply(): void {
    if (this.#core.settings.apply === 'committed') this.#applyUpTo(this.#core.committed);
    else this.applyAll();
  }

  #applyUpTo({ index }: Position): void {
    const misfit = this.stopped === null ? applyLog(this.#core, index) : null;
    if (misfit !== null) this.#stop(misfit);
  }

  /**
   * Takes over the position that the leader's rule covers, as far as this log has it and the leader has accepted the
   * stream.
   */
  #updateCommitted(covered: Position): void {
    const { durable, committed, store, promised } = this.#core;
    if (sameEpoch(covered.epoch, promised)) this.#core.acknowledged.markUpTo(covered);
    if (!this.#accepted || covered.index <= committed.index) return;
    const reachable = covered.index <= durable.index ? covered : durable;
    if (store.log.contains(reachable) === 'yes') this.#core.committed = reachable;
  }

  #ack(answersHeartbeat: boolean): void {
    const { leader, echo } = this.#watch;
    if (leader === null || echo === null) return;
    const { durable, promised, store } = this.#core;
    const applied = store.state.applied();
    this.#core.send(leader, {
      class: 'ack',
      epoch: promised,
      stream: this.#accepted ? this.#stream : null,
      received: durable,
      durable,
      applied: applied.index <= durable.index ? applied : durable,
      echo,
      answersHeartbeat,
    });
  }

  /**
   * This disk is sound, so the node goes on: the leader may be repaired, or another node may take over. Reported once.
   */
  #refuseEntries(after: Position): void {
    if (!this.#reportedRefusal) {
      const why = 'the entries do not follow one another, or were changed';
      this.#core.trace('entries-refused', { from: this.#watch.leader, after: formatPosition(after), why });
    }
    this.#reportedRefusal = true;
    this.#newStreamAfter(resubscribeMs);
  }

  #stop(reason: string): void {
    this.stopped = reason;
    this.#core.trace('stopped', { reason, at: formatPosition(this.#core.store.state.applied()) });
  }
}
