/**
 * A follower's failure detector for the leader of one epoch. It suspects the leader after `election-timeout` without a new
 * heartbeat, plus a random part of up to half of that: with 1500 ms, after 1500 to 2250 ms. A follower that suspects its
 * leader does not name it to clients.
 */
import type { NodeId } from '../../node-id.ts';
import { formatEpoch } from '../../log/position.ts';
import type { MessageInput } from '../../protocol.ts';
import type { Core } from './core.ts';
import type { Echo, Heartbeat } from '../message.ts';

export class LeaderWatch {
  /** Null until the first heartbeat. */
  leader: NodeId | null = null;
  isSuspected = false;
  /** The newest heartbeat, which each ack repeats to the leader. */
  echo: Echo | null = null;
  readonly #core: Core;
  /** When the running timeout began, and when it ends. */
  #sinceMs = 0;
  #dueMs = 0;

  constructor(core: Core) {
    this.#core = core;
  }

  /** False for a heartbeat with an old number, because it does not show that the leader is alive. */
  hear({ from, boot }: MessageInput, { seq, sentAt }: Heartbeat): boolean {
    const { echo } = this;
    const isFresh = echo === null || boot > echo.boot || (boot === echo.boot && seq > echo.seq);
    if (!isFresh) return false;
    this.echo = { boot, seq, sentAt, timeoutMs: this.#core.settings.electionTimeoutMs };
    if (this.leader === null)
      this.#core.trace('following', { leader: from, epoch: formatEpoch(this.#core.promised) });
    else if (this.isSuspected) this.#core.trace('unsuspected', { node: from });
    this.leader = from;
    this.isSuspected = false;
    this.#core.noteLeaderHeard();
    this.arm();
    return true;
  }

  /** Begins a timeout. Its random part keeps the followers from standing for election all at once. */
  arm(sinceMs = this.#core.now): void {
    const { settings, rng } = this.#core;
    this.#sinceMs = sinceMs;
    this.#dueMs =
      sinceMs + settings.electionTimeoutMs + rng.below(Math.floor(settings.electionTimeoutMs / 2));
    this.#core.timer('suspect', this.#dueMs);
  }

  /** Called when the timer fires. Returns whether the leader has really been silent for a whole timeout. */
  suspectIfSilent(): boolean {
    const { now, settings } = this.#core;

    // A heartbeat has moved the deadline after this timer had fired, earlier in the same batch of inputs.
    if (this.#dueMs - now > settings.electionTimeoutMs / 2) return false;

    // The setting has grown since the timeout began.
    if (this.#dueMs < this.#sinceMs + settings.electionTimeoutMs) {
      this.arm(this.#sinceMs);
      return false;
    }

    if (this.leader !== null && !this.isSuspected) {
      this.isSuspected = true;
      this.#core.trace('suspected', { node: this.leader, epoch: formatEpoch(this.#core.promised) });
    }
    this.arm();
    return true;
  }
}
