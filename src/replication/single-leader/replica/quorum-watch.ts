/**
 * Tells a leader whether a majority (a quorum) still follows it. The acks of the followers answer three questions:
 *
 * - Is the leader *established*? It is once a majority has stored the start of its epoch and the newest change of members.
 * - Does it hold its *lease*? While it does, a majority of the nodes will not vote in an automatic election.
 * - Has it lost the majority? Then it must step down (Raft's CheckQuorum).
 *
 * Example, with three nodes and an election timeout of 1000 ms: n2 acks the heartbeat that was sent at 5000, so the lease
 * lasts until 5800. If nobody acks the heartbeat of 5100 or a later one, the majority is lost after 6100.
 */
import { formatEpoch } from '../../log/position.ts';
import type { Core } from './core.ts';
import { usesLease } from '../failover-options.ts';
import type { Peers } from './peers.ts';

/**
 * A follower votes for no other node for one timeout after a heartbeat. The lease is this share of that time, so it
 * also ends first if the leader's clock runs up to a fifth slower than the follower's.
 */
const leaseShare = 0.8;

export class QuorumWatch {
  readonly #core: Core;
  readonly #peers: Peers;
  readonly #startedAtMs: number;
  /** A majority must have this entry before the leader is established; null once it has. */
  #awaitedIndex: number | null;
  #reportedLapse = false;
  /** The election timeouts that this leader has raised, each with the index of the config entry that replaced it. */
  readonly #replacedTimeouts: { readonly ms: number; readonly replacedAtIndex: number }[] = [];

  constructor(core: Core, peers: Peers) {
    this.#core = core;
    this.#peers = peers;
    this.#startedAtMs = core.now;
    this.#awaitedIndex = Math.max(core.epochFirst, core.configIndex);
  }

  /**
   * Under quorum failover, a node with another history or with other members can win an election until a majority has the
   * awaited entry. With any other kind of failover, a leader is always established.
   */
  get isEstablished(): boolean {
    return this.#awaitedIndex === null || this.#core.settings.failover !== 'quorum';
  }

  /** The highest index that a majority has on disk. */
  get majorityIndex(): number {
    const index = this.#peers.reachedByMajority(({ stream, disk }) =>
      stream?.disk === disk ? stream.durable.index : 0,
    );
    return Math.max(0, Math.min(index, this.#core.durable.index));
  }

  /**
   * Null if the settings ask for no lease. A lease keeps two leaders from acknowledging writes at the same time. It does
   * not prevent the loss of asynchronous writes.
   */
  get hasLease(): boolean | null {
    const { settings, now } = this.#core;
    if (!usesLease(settings)) return null;
    const untilMs = this.#peers.reachedByMajority(({ echo, stream }) => {
      if (echo === null) return Number.NEGATIVE_INFINITY;
      const timeoutMs = Math.min(echo.timeoutMs, this.#findShortestTimeout(stream?.durable.index ?? 0));
      // The lease counts from the sending of the heartbeat that the ack echoes, because the ack may have been delayed.
      return echo.sentAt + leaseShare * timeoutMs;
    });
    return now < untilMs;
  }

  /**
   * True if the leader lacks its lease. For the first 0.8 timeouts of a new leader it is false, so that requests wait for
   * the first acks and do not fail.
   */
  get hasLeaseLapsed(): boolean {
    const { settings, now } = this.#core;
    return this.hasLease === false && now >= this.#startedAtMs + leaseShare * settings.electionTimeoutMs;
  }

  /** The number of the newest heartbeat that a majority has answered. */
  get confirmedSeq(): number {
    return this.#peers.reachedByMajority(({ echo }) => echo?.seq ?? 0);
  }

  /**
   * True if no majority has answered for a timeout. The time counts from the first heartbeat without an answer, and not
   * from the last answer, because a leader that was paused has asked for none.
   */
  get isLost(): boolean {
    const { settings, now } = this.#core;
    const sinceMs = this.#peers.reachedByMajority(({ unansweredSinceMs }) => unansweredSinceMs ?? now);
    return now - Math.max(sinceMs, this.#startedAtMs) > settings.electionTimeoutMs;
  }

  /** The entry at `index` changes the voters, so the leader is not established until a majority has stored it. */
  awaitEntry(index: number): void {
    this.#awaitedIndex = index;
  }

  noteReplacedTimeout(ms: number, replacedAtIndex: number): void {
    this.#replacedTimeouts.push({ ms, replacedAtIndex });
  }

  /**
   * The shortest election timeout that a follower may use, if it has acknowledged the log up to `index`. It may have
   * received any of the later entries. So a raised timeout counts only once the follower has acknowledged its entry.
   */
  #findShortestTimeout(index: number): number {
    let shortest = this.#core.settings.electionTimeoutMs;
    for (const { ms, replacedAtIndex } of this.#replacedTimeouts)
      if (replacedAtIndex > index) shortest = Math.min(shortest, ms);
    return shortest;
  }

  /** Notes that the leader has become established, and reports each lapse and renewal of the lease. */
  update(): void {
    if (this.#awaitedIndex !== null && this.majorityIndex >= this.#awaitedIndex) this.#awaitedIndex = null;

    const { hasLeaseLapsed } = this;
    if (hasLeaseLapsed === this.#reportedLapse) return;
    this.#reportedLapse = hasLeaseLapsed;
    if (usesLease(this.#core.settings))
      this.#core.trace(hasLeaseLapsed ? 'lease-lapsed' : 'lease-renewed', {
        epoch: formatEpoch(this.#core.promised),
      });
  }
}
