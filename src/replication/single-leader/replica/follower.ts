import { unreachable } from '../../../lib/assert.ts';
import type { Entry } from '../../log/entry.ts';
import type { NodeId } from '../../node-id.ts';
import {
  comparePositions,
  formatPosition,
  sameEpoch,
  samePosition,
  type Position,
} from '../../log/position.ts';
import type { MessageInput } from '../../protocol.ts';
import type { ReadOp, Request, RequestId } from '../../requests/request.ts';
import type { Core } from './core.ts';
import { findFollowerRefusal } from './follower-refusal.ts';
import { divergedAt, misfitOf, otherPagesAt } from './halt-reasons.ts';
import { LeaderWatch } from './leader-watch.ts';
import type {
  Append,
  Heartbeat,
  Reject,
  SnapshotOffer,
  SnapshotPart,
  StreamId,
  Ack,
  Subscribe,
} from '../message.ts';
import { Rejoin } from './rejoin.ts';
import { rewind } from './rewind.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';
import type { Halt } from '../status.ts';
import { Trimmer } from './trimmer.ts';

const pageBytes = 1024 * 1024;

export interface FollowerStart {
  /** It led until now, so it refuses writes as fenced until it knows the new leader. */
  readonly deposed: boolean;
  readonly halt: Halt | null;
}

/** How long to wait for the answer to a subscription before it is sent again. */
const resubscribeMs = 300;
/** Gaps cause a new stream at most this often. */
const gapMs = 100;

/**
 * Takes entries from the leader of the epoch that it promised, on one stream at a time, which it opens itself. Each
 * epoch gets a new Follower.
 */
export class Follower {
  halt: Halt | null;
  readonly rejoin: Rejoin;
  readonly deposed: boolean;
  readonly copy: SnapshotReceiver;
  readonly #core: Core;
  readonly #trimmer: Trimmer;
  readonly #watch: LeaderWatch;
  #stream: StreamId | null = null;
  /** The leader accepted this stream, so the log is a prefix of the leader's. */
  #accepted = false;
  /** The leader sent entries that do not form a log, and this was reported. */
  #reportedRefusal = false;
  #trimLimit = 0;
  #subscribedAt = Number.NEGATIVE_INFINITY;

  constructor(core: Core, start: FollowerStart) {
    this.#core = core;
    this.rejoin = new Rejoin(core);
    this.#watch = new LeaderWatch(core);
    this.copy = new SnapshotReceiver(core, this.rejoin);
    this.#trimmer = new Trimmer(core);
    this.deposed = start.deposed;
    this.halt = start.halt;
  }

  /** Also applies entries that an earlier boot received and did not apply. */
  start(): void {
    this.#watch.arm();
    this.#apply();
  }

  leave(): void {
    this.#core.timer('suspect', null);
    this.#core.timer('subscribe', null);
    this.copy.cancel();
  }

  onHeartbeat(input: MessageInput, message: Heartbeat): void {
    if (!this.#watch.hear(input, message)) return;
    if (this.#stream === null && this.halt === null) this.#newStream();
    if (message.stream !== this.#stream || !this.#accepted) this.#subscribeAfter(resubscribeMs);
    this.#updateCommitted(message.committed);
    // A write to a full disk would end the turn, and the answer with it. The question counts as a refused write.
    const { store, committed } = this.#core;
    if (store.state.applied().index < committed.index && !store.local.isFull()) this.#apply();
    this.#ack(true);
    if (this.#accepted) this.copy.checkCaughtUp(message.last);
    this.#trimLimit = this.#accepted ? message.trimLimit : 0;
    this.#trimmer.step(this.#trimLimit);
  }

  onSnapshot(message: SnapshotPart): void {
    const outcome = this.copy.onPart(message);
    if (outcome === 'installed') {
      this.halt = null;
      this.#newStream();
    }
    if (outcome === 'damaged')
      this.#refuseEntries(this.#core.durable, 'the snapshot does not match its hashes');
  }

  onAppend(message: Append): void {
    if (message.stream !== this.#stream || this.halt !== null) return;
    // Either this message or the offer is late, and only a new stream can tell.
    if (this.copy.isCopying) return this.#newStreamAfter(gapMs);
    const { log } = this.#core.store;
    const lastBefore = log.last();
    const received = log.receive(message.previous, message.previousChain, message.entries);
    switch (received) {
      case 'gap':
        this.#newStreamAfter(gapMs);
        return;
      case 'fork':
        this.#haltFor(divergedAt(message.previous));
        return;
      case 'broken':
        this.#refuseEntries(message.previous, 'the entries do not follow one another, or were changed');
        return;
      case 'ok':
        this.#accepted = true;
        if (message.entries.some((entry) => entry.body.kind === 'config')) this.#core.forgetConfig();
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
    if (message.stream === null || message.stream !== this.#stream || this.halt !== null) return;
    if ('rejoin' in message) this.rejoin.setting = message.rejoin;
    switch (message.reason) {
      case 'stale-epoch':
        return;
      case 'needs-snapshot':
        return this.#onOffer(message.offer);
      case 'diverged':
        return this.#haltFor(divergedAt(message.at));
      case 'page-size':
        return this.#haltFor(
          otherPagesAt(this.#core.store.log.last(), message.pageSize, this.#core.format.pageSize),
        );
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
    if (name === 'trim') this.#trimmer.step(this.#trimLimit);
  }

  /** True if a timeout has passed without a heartbeat. */
  suspectIfSilent(): boolean {
    return this.#watch.suspectIfSilent();
  }

  onRequest(id: RequestId, request: Request): void {
    this.#core.reply(
      id,
      findFollowerRefusal(this.#core, this, request) ?? this.#core.read(request.op as ReadOp),
    );
  }

  /** Reads are refused while the log may end in entries that the leader never had. */
  get rewinding(): boolean {
    return !this.#accepted && this.#core.tailInDoubt();
  }

  /** True if it answers this operation itself once it has the entries for it. */
  serves(request: Request): boolean {
    const refusal = findFollowerRefusal(this.#core, this, request);
    return refusal === null || (refusal.type === 'refused' && refusal.code === 'copying');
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

  /** The state then lacks the changes of this entry for ever. */
  skip(entry: Entry): void {
    this.#core.store.state.skip(entry);
    this.#core.trace('skipped', { at: formatPosition(entry.at) });
    this.halt = this.#core.misfit = null;
    this.#apply();
    this.#newStream();
  }

  #onOffer(offer: SnapshotOffer): void {
    // A late offer must not take back entries that this log has gained since.
    if (comparePositions(offer.header.head.last, this.#core.store.log.last()) <= 0)
      return this.#newStreamAfter(gapMs);
    this.#accepted = false;
    this.copy.onOffer(offer);
  }

  #onFork(fork: Position): void {
    // The other entries of this turn are not committed yet, so they cannot be read back. The next subscription gets
    // this reject again.
    if (!samePosition(this.#core.durable, this.#core.store.log.last())) return;
    if (!this.rejoin.admit(fork)) return;
    rewind(this.#core, fork, this.rejoin);
    this.#newStream();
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
    this.#stream = this.#core.drawId();
    this.copy.cancel();
    this.#accepted = false;
  }

  /** Sends the same stream id again. A leader that already serves this stream answers with an empty append. */
  #subscribeAfter(ms: number): void {
    if (this.#core.now >= this.#subscribedAt + ms) this.#subscribe();
  }

  #subscribe(): void {
    if (this.#watch.leader === null || this.#stream === null || this.halt !== null) return;
    this.#subscribedAt = this.#core.now;
    this.#core.send(this.#watch.leader, buildSubscribe(this.#core, this.#stream));
  }

  #apply(): void {
    if (this.#core.settings.apply === 'committed') this.#applyUpTo(this.#core.committed);
    else this.applyAll();
  }

  #applyUpTo({ index }: Position): void {
    const misfit = this.halt === null ? applyLog(this.#core, index) : null;
    if (misfit === null) return;
    this.#core.misfit = misfit.entry;
    this.#haltFor(misfitOf(misfit.entry, misfit.why));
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
    const stream = this.#accepted ? this.#stream : null;
    this.#core.send(leader, buildAck(this.#core, { stream, echo, answersHeartbeat }));
  }

  /**
   * This disk is sound, so the node goes on: the leader may be repaired, or another node may take over. Reported once.
   */
  #refuseEntries(after: Position, why: string): void {
    if (!this.#reportedRefusal) {
      this.#core.trace('entries-refused', { from: this.#watch.leader, after: formatPosition(after), why });
    }
    this.#reportedRefusal = true;
    this.#newStreamAfter(resubscribeMs);
  }

  #haltFor(halt: Halt): void {
    this.halt = halt;
    this.#core.trace('halted', { at: formatPosition(halt.at), reason: halt.reason });
  }
}

/** Applies the log up to `index`. Returns the first entry that does not fit, or null. */
function applyLog(
  { store, receivedInTurn, pastDigests }: Core,
  index: number,
): { readonly entry: Entry; readonly why: string } | null {
  const { log, state } = store;
  while (state.applied().index < index) {
    const offset = state.applied().index + 1 - (receivedInTurn[0]?.at.index ?? Number.POSITIVE_INFINITY);
    const entries = offset >= 0 ? receivedInTurn.slice(offset) : log.read(state.applied(), pageBytes);
    if (entries.length === 0) break;
    for (const entry of entries) {
      if (entry.at.index > index) break;
      const applied = state.apply(entry);
      if (!applied.ok) return { entry, why: applied.stopped };
      pastDigests.add(entry, state.digest());
    }
  }
  return null;
}

function buildSubscribe({ store: { log }, promised, undoFloor, format }: Core, stream: StreamId): Subscribe {
  const last = log.last();
  return {
    class: 'subscribe',
    epoch: promised,
    stream,
    epochs: log.epochs(),
    last,
    chain: log.chainAt(last)!,
    baseIndex: Math.max(log.base().index, undoFloor),
    ...(format.kind === 'wal' && { pageSize: format.pageSize }),
  };
}

function buildAck(
  { durable, promised, store }: Core,
  { stream, echo, answersHeartbeat }: Pick<Ack, 'stream' | 'echo' | 'answersHeartbeat'>,
): Ack {
  const applied = store.state.applied();
  return {
    class: 'ack',
    epoch: promised,
    stream,
    received: durable,
    durable,
    applied: applied.index <= durable.index ? applied : durable,
    echo,
    answersHeartbeat,
  };
}
