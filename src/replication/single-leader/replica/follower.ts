/**
 * A follower of single-leader replication, for one epoch (Raft's term). It copies the leader's log, applies the entries
 * to its state, acknowledges them, and serves reads. It does no I/O: the replica calls the `on…` methods in *turns*,
 * each of which is one transaction on the disk, and `core` collects the messages, replies and timers.
 *
 * Entries arrive on a *stream*, which the follower opens by a `subscribe` with a new id and the end of its log. Appends
 * and rejects with another id are ignored, so late ones do no harm. Example: the log ends at entry 5. If 6 and 7
 * arrive, the follower stores and applies them, and acknowledges 7 once it is durable. If 8 and 9 arrive instead, there
 * is a gap: it stores nothing, and opens a new stream.
 */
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
import { cannotApply, divergedAt, otherPagesAt } from './halt-reasons.ts';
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

/** How much of the log is read at a time to apply it. */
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

export class Follower {
  /** Why it has *halted*, so that it takes no more entries; null while it follows. */
  halt: Halt | null;
  /** Decides whether writes that the leader lacks may be discarded. */
  readonly rejoin: Rejoin;
  readonly deposed: boolean;
  readonly copy: SnapshotReceiver;
  readonly #core: Core;
  readonly #trimmer: Trimmer;
  /** The failure detector: it knows the leader and its newest heartbeat. */
  readonly #watch: LeaderWatch;
  #stream: StreamId | null = null;
  /** The leader accepted this stream, so the log is a prefix of the leader's. */
  #accepted = false;
  /** The leader sent entries that do not form a log, and this was reported. */
  #reportedRefusal = false;
  /** The leader allows the entries up to this index to be deleted from the log. */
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

  /** Also applies entries that an earlier boot received and did not apply. So a restart tries a failed entry again. */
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

    // Subscribe if there is no stream yet, and again if the leader does not serve it, as after its restart.
    if (this.#stream === null && this.halt === null) this.#newStream();
    if (message.stream !== this.#stream || !this.#accepted) this.#subscribeAfter(resubscribeMs);

    // Applying on a full disk would abort the turn, and the ack with it. `isFull` is asked last, because an injected
    // full disk counts each `true` as a refused write in its statistics.
    this.#updateCommitted(message.committed);
    const { store, committed } = this.#core;
    if (store.state.applied().index < committed.index && !store.local.isFull()) this.#apply();
    this.#ack(/* answersHeartbeat */ true);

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
    // No entries are sent during a snapshot. So this append or the snapshot's offer is stale; a new stream tells which.
    if (this.copy.isCopying) return this.#newStreamAfter(gapMs);

    const { log } = this.#core.store;
    const lastBefore = log.last();
    const received = log.receive(message.previous, message.previousChain, message.entries);
    switch (received) {
      case 'gap':
        this.#newStreamAfter(gapMs);
        return;
      // The log has a different entry at a position that the append names.
      case 'fork':
        this.#haltFor(divergedAt(message.previous));
        return;
      case 'broken':
        this.#refuseEntries(message.previous, 'the entries do not follow one another, or were changed');
        return;
      case 'ok':
        return this.#onReceived(message, lastBefore);
      default:
        unreachable(received);
    }
  }

  /** The log now has the entries of the append. It ended at `lastBefore`. */
  #onReceived({ entries, committed }: Append, lastBefore: Position): void {
    this.#accepted = true;
    this.rejoin.isKeptOut = false;
    const changesSettings = entries.some((entry) => entry.body.kind === 'config');
    if (changesSettings) this.#core.forgetConfig();
    this.#core.receivedInTurn.push(...entries.filter(({ at }) => at.index > lastBefore.index));
    this.#updateCommitted(committed);
    this.#apply();

    // `onAppended` acknowledges new entries once they are durable. An empty or repeated append is acknowledged here.
    if (samePosition(lastBefore, this.#core.store.log.last())) this.#ack(false);
  }

  /**
   * The leader refuses a subscription. That counts only for the current stream, because a late reject must not cut a
   * log that has changed since.
   *
   *     fork            the entries after it are from a deposed leader: undo them (rewind), and open a new stream
   *     needs-snapshot  copy a snapshot, and then open a new stream
   *     log-gone        the leader has trimmed the next entries, and may send no snapshot: stay out
   *     diverged        the logs hold different entries at one position: halt
   */
  onReject(message: Reject): void {
    if (message.stream === null || message.stream !== this.#stream || this.halt !== null) return;
    if ('rejoin' in message) this.rejoin.setting = message.rejoin;
    switch (message.reason) {
      case 'stale-epoch':
        return;
      case 'needs-snapshot':
        return this.#onOffer(message.offer);
      case 'log-gone':
        return this.rejoin.stayOut(this.#core.store.log.last());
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

  /** Called after the turn's commit: the received entries are durable now, and may be acknowledged. */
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

  /** True if this follower can answer the request, at once or when it has copied the data. */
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

  /** Ends a halt: the entry that failed counts as applied, durably. The state lacks its changes for ever. */
  skip(entry: Entry): void {
    this.#core.store.state.skip(entry);
    this.#core.trace('skipped', { at: formatPosition(entry.at) });
    this.#core.failedEntry = null;
    this.halt = null;
    this.#apply();
    this.#newStream();
  }

  #onOffer(offer: SnapshotOffer): void {
    // A snapshot that is not ahead of this log is stale, and would remove the entries that came since.
    if (comparePositions(offer.header.head.last, this.#core.store.log.last()) <= 0)
      return this.#newStreamAfter(gapMs);
    this.#accepted = false;
    this.copy.onOffer(offer);
  }

  /** Rewinds the log to `fork`, the last position that it shares with the leader's. */
  #onFork(fork: Position): void {
    // A rewind cannot read back the entries of the running turn. The next subscription gets this reject again.
    if (!samePosition(this.#core.durable, this.#core.store.log.last())) return;
    if (!this.rejoin.admit(fork)) return;
    rewind(this.#core, fork, this.rejoin);
    this.#newStream();
  }

  /** Drops the stream now, and subscribes to a new one no sooner than `ms` after the last subscription. */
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

  /** Takes a new stream id, so that the messages of the old stream no longer count. */
  #drawStream(): void {
    this.#stream = this.#core.drawId();
    this.copy.cancel();
    this.#accepted = false;
  }

  /**
   * Repeats the subscription if `ms` have passed. The id stays the same, so a slow link never causes one new stream after
   * another. A leader that already serves this stream answers with an empty append.
   */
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
    const failure = this.halt === null ? applyLog(this.#core, index) : null;
    if (failure === null) return;
    this.#core.failedEntry = failure.entry;
    this.#haltFor(cannotApply(failure.entry, failure.why));
  }

  /** Advances the commit position to `covered`, the leader's, but not beyond the entries that are durable here. */
  #updateCommitted(covered: Position): void {
    const { durable, committed, store, promised } = this.#core;
    // If a rewind discards these writes later, it can tell that they were acknowledged.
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
   * Reports damaged data from the leader once, and subscribes again. The follower does not halt, because its own disk is
   * sound: the leader may be repaired, or another node may take over.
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

/** Applies the log up to `index`. Returns the first entry that the state rejects, or null. */
function applyLog(
  { store, receivedInTurn, pastDigests }: Core,
  index: number,
): { readonly entry: Entry; readonly why: string } | null {
  const { log, state } = store;
  while (state.applied().index < index) {
    // `log.read` has only the entries of earlier turns. Those of the running turn are in memory.
    const firstInTurn = receivedInTurn[0]?.at.index ?? Number.POSITIVE_INFINITY;
    const offset = state.applied().index + 1 - firstInTurn;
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
    // This follower cannot rewind below here, so an earlier fork needs a snapshot.
    baseIndex: Math.max(log.base().index, undoFloor),
    ...(format.kind === 'wal' && { pageSize: format.pageSize }),
  };
}

/** An ack claims only what is durable, also while the running turn has received or applied more. */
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
