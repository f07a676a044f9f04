import { formatEpoch } from '../../log/position.ts';
import type { Core } from './core.ts';
import { usesLease } from '../failover-options.ts';
import type { Peers } from './peers.ts';

/**
 * A follower votes for no other node for one timeout after a heartbeat. The lease is this share of that time, so it
 * also ends first if the leader's clock runs up to a fifth slower than the follower's.
 */
const leaseShare = 0.8;

/** Tells a leader whether a majority still follows it. */
export class Backing {
  readonly #core: Core;
  readonly #peers: Peers;
  readonly #startedAtMs: number;
  /** A majority must have this entry before the leader is established; null once it has. */
  #awaitedIndex: number | null;
  #reportedLapse = false;
  /** The timeouts that this leader has replaced, each with the index of the entry that did so. */
  readonly #formerTimeouts: { readonly ms: number; readonly endsAt: number }[] = [];

  constructor(core: Core, peers: Peers) {
    this.#core = core;
    this.#peers = peers;
    this.#startedAtMs = core.now;
    this.#awaitedIndex = Math.max(core.epochFirst, core.configIndex);
  }

  /**
   * Under quorum failover: whether a majority has the start of this epoch and the newest change of members. Before
   * that, a node with another history or with other members can still win an election.
   */
  get isEstablished(): boolean {
    return this.#awaitedIndex === null || this.#core.settings.failover !== 'quorum';
  }

  /** The highest index that a majority has on disk. */
  get majorityIndex(): number {
    const held = this.#peers.reachedByMajority(({ stream, disk }) =>
      stream?.disk === disk ? stream.durable.index : 0,
    );
    return Math.max(0, Math.min(held, this.#core.durable.index));
  }

  /** Null if the settings ask for no lease. It counts from the sending of a heartbeat, because answers can be late. */
  get hasLease(): boolean | null {
    const { settings, now } = this.#core;
    if (!usesLease(settings)) return null;
    const untilMs = this.#peers.reachedByMajority(({ echo, stream }) =>
      echo === null
        ? Number.NEGATIVE_INFINITY
        : echo.sentAt +
          leaseShare * Math.min(echo.timeoutMs, this.#findShortestTimeout(stream?.durable.index ?? 0)),
    );
    return now < untilMs;
  }

  /** False for a new leader that still waits for the first answers: its requests wait too, instead of failing. */
  get hasLapsed(): boolean {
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

  /** The entry at `index` changes which disks count. */
  awaitEntry(index: number): void {
    this.#awaitedIndex = index;
  }

  noteReplacedTimeout(ms: number, endsAt: number): void {
    this.#formerTimeouts.push({ ms, endsAt });
  }

  /** Since its last answer, a follower may have received any of the entries after `index`, and so any timeout in them. */
  #findShortestTimeout(index: number): number {
    let shortest = this.#core.settings.electionTimeoutMs;
    for (const { ms, endsAt } of this.#formerTimeouts) if (endsAt > index) shortest = Math.min(shortest, ms);
    return shortest;
  }

  update(): void {
    if (this.#awaitedIndex !== null && this.majorityIndex >= this.#awaitedIndex) this.#awaitedIndex = null;
    const { hasLapsed } = this;
    if (hasLapsed === this.#reportedLapse) return;
    this.#reportedLapse = hasLapsed;
    if (usesLease(this.#core.settings))
      this.#core.trace(hasLapsed ? 'lease-lapsed' : 'lease-renewed', {
        epoch: formatEpoch(this.#core.promised),
      });
  }
}
