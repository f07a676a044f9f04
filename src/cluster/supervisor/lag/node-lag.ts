/**
 * Decides the delay that `replab lag` gives one node right now. A node that has to connect to its source again gets no
 * delay until it has caught up, for two reasons. A handshake on a delayed link takes many times the delay. And a
 * PostgreSQL follower connects only after it has replayed all the log that it has, which an apply delay holds up.
 *
 *     replab lag n2 5s              delayMs 5000
 *     n2 restarts                   delayMs 0
 *     n2 has caught up              delayMs 5000
 */
import type { ActiveLag } from '../../../faults/lag.ts';
import { delaysHeartbeats, endlessMs, type Lagging } from '../../servers/lagging.ts';
import type { LagRole } from './lag-roles.ts';
import { growDelay, hasGrownEnough } from './growing-delay.ts';

export interface LagSituation extends LagRole {
  readonly fault: ActiveLag | null;
  /** Names the processes at both ends of its replication. If this text changes, the node has to connect again. */
  readonly ends: string;
  /** One of its sources runs, and no fault cuts it off. */
  readonly reachesSource: boolean;
  /** The node is down, or the cluster needs its followers for a change. */
  readonly isExempt: boolean;
  /** The user has just asked for the lag, so it does not wait for the node to catch up. */
  readonly isAsked: boolean;
}

/** Under load a node may never be seen without a backlog. It lags again when it has been connected for this long. */
const catchUpMs = 2000;
/** A node that could hear its source, and has not for this long, has lost its connection. */
const lostMs = 1000;

export class NodeLag {
  /** 0 while it catches up, or has no lag; `endlessMs` for a pause. */
  delayMs = 0;
  /** The situation at the last update. */
  seen: LagSituation;
  readonly #lagging: Lagging;
  #seenAtMs: number;
  /** Since when `isConnected`, `reachesSource` and `ends` are as in `seen`. */
  #steadySinceMs: number;

  constructor(lagging: Lagging, first: LagSituation, nowMs: number) {
    this.#lagging = lagging;
    this.seen = first;
    this.#seenAtMs = this.#steadySinceMs = nowMs;
  }

  get isGrowing(): boolean {
    return this.delayMs > 0 && this.delayMs < this.#goalMs;
  }

  /** True if the next write gets the whole lag. */
  get isInForce(): boolean {
    return hasGrownEnough(this.delayMs, this.#goalMs);
  }

  update(now: LagSituation, nowMs: number): void {
    const { seen } = this;
    const hasNewEnds = now.ends !== seen.ends;
    if (hasNewEnds || now.isConnected !== seen.isConnected || now.reachesSource !== seen.reachesSource)
      this.#steadySinceMs = nowMs;
    const passedMs = nowMs - this.#seenAtMs;
    this.seen = now;
    this.#seenAtMs = nowMs;

    if (hasNewEnds || !this.#shouldLag(nowMs - this.#steadySinceMs)) this.delayMs = 0;
    else if (this.#lagging.growsSlowly !== true || this.#goalMs === endlessMs) this.delayMs = this.#goalMs;
    else this.delayMs = growDelay(this.delayMs, this.#goalMs, passedMs);
  }

  get #goalMs(): number {
    const { fault } = this.seen;
    return fault === null ? 0 : (fault.params.delayMs ?? endlessMs);
  }

  #shouldLag(steadyMs: number): boolean {
    const { isExempt, isAsked, isConnected, isBehind, reachesSource } = this.seen;
    const delaysOnlyData = this.#lagging.only !== undefined;
    const delaysAll = delaysHeartbeats(this.#lagging);
    if (isExempt) return false;
    // Delayed heartbeats would keep arriving after the source is gone, and hide its loss from the node.
    if (delaysAll && !reachesSource) return false;

    // A lag begins at once if the user has just asked for it. Otherwise the node has to catch up first.
    if (this.delayMs === 0) {
      if (isAsked) return isConnected !== false || delaysOnlyData;
      return isConnected === true && (!isBehind || steadyMs >= catchUpMs);
    }

    // The node lags already. If it has lost its connection, the lag is lifted so that it can connect again. That is not
    // needed if only data are delayed, and not wanted if the user has paused the link.
    const isLinkPaused = delaysAll && this.delayMs === endlessMs;
    if (delaysOnlyData || isLinkPaused) return true;
    const hasLostConnection = isConnected === false && reachesSource && steadyMs >= lostMs;
    return !hasLostConnection;
  }
}
