import type { NodeId } from '../../node-id.ts';
import { formatEpoch } from '../../log/position.ts';
import type { MessageInput } from '../../protocol.ts';
import type { Core } from './core.ts';
import type { Echo, Heartbeat } from '../message.ts';

/** A follower's failure detector for the leader of one epoch. */
export class LeaderWatch {
  /** Null until the first heartbeat. */
  leader: NodeId | null = null;
  isSuspected = false;
  /** The newest heartbeat. */
  echo: Echo | null = null;
  readonly #core: Core;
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

  /** False if the timer is out of date, because a heartbeat came earlier in the same turn, or the timeout has grown. */
  suspectIfSilent(): boolean {
    if (this.#dueMs - this.#core.now > this.#core.settings.electionTimeoutMs / 2) return false;
    if (this.#dueMs < this.#sinceMs + this.#core.settings.electionTimeoutMs) {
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
