/**
 * Answers the followers that subscribe to a leader's log, and decides how much of the log every node keeps for them.
 *
 * The answer depends on the *fork*, the highest position that both logs have (Kafka's KIP-101). For a log that ends at 5:
 *
 *     the fork is at 5                          a stream with exactly the entries after 5
 *     the fork is at 3                          `reject{fork}`: the follower must undo 4 and 5 first
 *     the leader has trimmed entry 6            `reject{needs-snapshot}`, which offers a full copy
 *     both have 5, with different chain hashes  `reject{diverged}`: the follower halts
 */
import { copyReasons, type CopyReason } from '../../log/copy-reasons.ts';
import { epochAt, formatPosition, samePosition, type Position } from '../../log/position.ts';
import type { MessageInput } from '../../protocol.ts';
import type { QuorumWatch } from './quorum-watch.ts';
import type { Core } from './core.ts';
import type { Subscribe } from '../message.ts';
import { endCopy, type Peer, type Peers } from './peers.ts';
import { SnapshotSender } from './snapshot-sender.ts';
import { Stream } from './stream.ts';
import { Trimmer } from './trimmer.ts';

/** A new leader needs about this long to learn what its followers have. */
const learnMs = 500;

export class Subscriptions {
  readonly #core: Core;
  readonly #peers: Peers;
  readonly #quorum: QuorumWatch;
  readonly #trimmer: Trimmer;
  readonly #startedAtMs: number;

  constructor(core: Core, peers: Peers, quorum: QuorumWatch) {
    this.#core = core;
    this.#peers = peers;
    this.#quorum = quorum;
    this.#trimmer = new Trimmer(core);
    this.#startedAtMs = core.now;
  }

  /** Under `--snapshot locking`, writes wait while a follower copies. One that stops answering blocks them no longer. */
  get locksWrites(): boolean {
    if (this.#core.settings.snapshot !== 'locking') return false;
    return [...this.#peers.all()].some(({ copy }) => copy?.isAnswered === true);
  }

  /** True if the follower has a new stream. */
  answer(peer: Peer, input: MessageInput, message: Subscribe): boolean {
    const { stream, copy } = peer;

    // Stream ids ascend. So the same id is a repeated subscription, which gets its answer again, and a lower id is stale.
    if (stream !== null && stream.disk === input.disk && message.stream <= stream.stream) {
      if (message.stream === stream.stream) stream.open();
      return false;
    }
    if (copy !== null && copy.disk === input.disk && message.stream <= copy.stream) {
      if (message.stream === copy.stream) copy.offer();
      return false;
    }

    if (copy !== null)
      endCopy(peer, samePosition(copy.at, message.last) ? null : 'the follower starts again');
    return this.#open(peer, input, message);
  }

  /** Called for each heartbeat. */
  watchCopies(): void {
    for (const peer of this.#peers.all()) {
      if (peer.copy?.isGone === true) endCopy(peer, 'the follower does not answer');
      peer.copy?.probe(peer.rttMs);
    }
  }

  /**
   * Every node may delete its log up to this index, and heartbeats tell it so. A majority has these entries, each
   * member that answers has them, and no running snapshot needs them. Entries are not kept for a member that is
   * suspected to have failed, or one dead node would fill the disks of all others.
   */
  get trimLimit(): number {
    const needed: number[] = [];
    for (const peer of this.#peers.all()) {
      if (peer.copy !== null) needed.push(peer.copy.base.index);
      else if (!peer.suspected) needed.push(heldIndex(peer));
    }
    return Math.min(this.#majorityIndex, ...needed);
  }

  trim(): void {
    this.#trimmer.step(this.trimLimit);
    const base = this.#core.store.log.base();
    // A follower whose next entry is gone loses its stream. The next heartbeat tells it to subscribe again.
    for (const peer of this.#peers.all()) if (heldIndex(peer) < base.index) peer.stream = null;
  }

  /** Raft 5.4.2: a majority makes entries safe only once it also has one of this epoch. */
  get #majorityIndex(): number {
    const { majorityIndex, isEstablished } = this.#quorum;
    return isEstablished && majorityIndex >= this.#core.epochFirst ? majorityIndex : 0;
  }

  #open(peer: Peer, input: MessageInput, message: Subscribe): boolean {
    const { log } = this.#core.store;
    const answer = { class: 'reject', epoch: this.#core.promised, stream: message.stream } as const;
    const { pageSize } = this.#core.format;
    if ((message.pageSize ?? pageSize) !== pageSize) {
      this.#core.send(input.from, { ...answer, reason: 'page-size', pageSize });
      return false;
    }

    const fork = log.fork(message.epochs, message.last);
    const why = this.#findSnapshotReason(message, fork);
    if (why === 'logGone' && message.last.index > 0 && this.#core.settings.rejoin === 'refuse') {
      this.#core.send(input.from, { ...answer, reason: 'log-gone' });
    } else if (why !== null) {
      this.#takeSnapshot(peer, input, message, copyReasons[why]);
    } else if (fork.index < message.last.index) {
      this.#core.send(input.from, { ...answer, reason: 'fork', fork, rejoin: this.#core.settings.rejoin });
    } else if (log.chainAt(fork) !== message.chain) {
      this.#core.send(input.from, { ...answer, reason: 'diverged', at: fork });
    } else {
      peer.stream = new Stream(this.#core, input.from, input.disk, message);
      this.#core.trace('subscribed', { follower: input.from, from: formatPosition(fork) });
      peer.stream.open();
      return true;
    }
    return false;
  }

  #findSnapshotReason({ last, baseIndex }: Subscribe, fork: Position): CopyReason | null {
    const { log, state } = this.#core.store;
    if (last.index === 0 && state.digest().value !== 0) return 'empty';
    if (fork.index < baseIndex) return 'forked';
    // A follower that can rewind does that first.
    return fork.index === last.index && fork.index < log.base().index ? 'logGone' : null;
  }

  #takeSnapshot(peer: Peer, input: MessageInput, { stream }: Subscribe, why: string): void {
    const { store, settings } = this.#core;
    const index = Math.max(this.#findSafeIndex(peer), store.log.base().index);
    // A new leader first waits to learn what its followers have. Otherwise the snapshot would carry the whole log.
    if (index === store.log.base().index && this.#core.now < this.#startedAtMs + learnMs) return;
    const reader = store.snapshots.take({ epoch: epochAt(store.log.epochs(), index), index });
    // No snapshot can be taken after a write in the same transaction. The follower repeats its subscription.
    if (reader === null) return;
    peer.stream = null;
    peer.copy = new SnapshotSender(this.#core, input, stream, reader);
    const { last, keys } = reader.header.head;
    const locking = settings.snapshot === 'locking';
    this.#core.trace('snapshot-taken', { for: peer.id, at: formatPosition(last), keys, why, locking });
    peer.copy.offer();
  }

  /**
   * The index up to which no failover can take entries back: under quorum failover a majority has them, and otherwise
   * every other member. Besides the newest state, a snapshot carries the entries after this index, because a failover
   * may make the receiver list and undo those.
   */
  #findSafeIndex(receiver: Peer): number {
    const { settings, committed, fullMembers } = this.#core;
    if (settings.failover === 'quorum') return Math.min(committed.index, this.#majorityIndex);
    const others = [...this.#peers.all()].filter(
      (peer) => peer !== receiver && fullMembers.includes(peer.id),
    );
    return Math.min(committed.index, ...others.map(heldIndex));
  }
}

function heldIndex({ stream }: Peer): number {
  return stream?.durable.index ?? 0;
}
