/**
 * Routes changes around a broken link. Suppose that the link from n1 to n2 is cut, and n2 sees that n3 has changes of n1
 * which n2 lacks. After `forward-after` without progress, n2 asks n3 to forward the changes of that *origin* (the leader
 * that made them). It asks one third leader at a time, and moves to the next if the stall goes on.
 */
import { formatActor, type ActorId } from '../../causality/actor.ts';
import type { NodeId } from '../../node-id.ts';
import { counterIn, joinClocks } from '../../causality/version-vector.ts';
import type { MultiLeaderCore } from './core.ts';
import type { Delivery } from './delivery.ts';
import type { Ledger } from './ledger.ts';
import type { PeerLeader } from './peer.ts';

/** A slow detour gets twice as much time at each try, up to this many times the first wait. */
const maxBackoff = 16;

/** An origin whose changes do not arrive. */
interface Stall {
  /** The last change of the origin that this leader has. */
  readonly counter: number;
  sinceMs: number;
  tries: number;
}

export class Detours {
  readonly #core: MultiLeaderCore;
  readonly #ledger: Ledger;
  readonly #peers: ReadonlyMap<NodeId, PeerLeader>;
  readonly #stalls = new Map<ActorId, Stall>();

  constructor(core: MultiLeaderCore, ledger: Ledger, peers: ReadonlyMap<NodeId, PeerLeader>) {
    this.#core = core;
    this.#ledger = ledger;
    this.#peers = peers;
  }

  /** Looks for stalled origins. A `have` is the version vector of the changes that a leader has applied. */
  check(delivery: Delivery): void {
    const heard = [...this.#peers.values()].filter(({ isSuspected }) => !isSuspected);
    const peersHave = heard.map(({ have }) => have).reduce(joinClocks, []);
    for (const [origin] of peersHave) {
      const counter = counterIn(this.#ledger.have, origin);
      const helpers = heard.filter(
        (peer) => counterIn(peer.have, origin) > counter && this.#canHelp(peer, origin),
      );
      // If the next change is here and waits for its causes, the link is not the problem.
      if (helpers.length === 0 || delivery.holdsNext(origin)) {
        this.#stalls.delete(origin);
        continue;
      }

      // Progress starts the wait anew.
      const stall = this.#stalls.get(origin);
      if (stall?.counter !== counter) {
        this.#stalls.set(origin, { counter, sinceMs: this.#core.now, tries: 0 });
        continue;
      }

      const waitMs = this.#waitMs(origin, heard) * Math.min(maxBackoff, 2 ** stall.tries);
      if (this.#core.now - stall.sinceMs >= waitMs)
        this.#ask(helpers[stall.tries % helpers.length]!, origin, stall);
    }
  }

  /** Ends the detours of the origins that match. */
  end(matches: (origin: ActorId) => boolean): void {
    for (const peer of this.#peers.values()) peer.origins = peer.origins.filter((origin) => !matches(origin));
  }

  /** A peer can help if it sends to this region, and does not forward the origin's changes anyway. */
  #canHelp({ region: from }: PeerLeader, origin: ActorId): boolean {
    const to = this.#core.region;
    return this.#core.hasEdge(from, to) && !this.#core.relays({ from, to }, origin);
  }

  /** After a failover, only third leaders may have the old leader's last changes. Then even `forward-after=off` asks them. */
  #waitMs(origin: ActorId, heard: readonly PeerLeader[]): number {
    const { forwardAfterMs, suspectMs, regions } = this.#core.settings;
    const isReplaced = heard.some(
      ({ region, actor }) => region === regions.regionOfActor(origin) && actor !== origin,
    );
    return forwardAfterMs ?? (isReplaced ? suspectMs : Infinity);
  }

  #ask(helper: PeerLeader, origin: ActorId, stall: Stall): void {
    stall.sinceMs = this.#core.now;
    stall.tries += 1;
    if (helper.origins.includes(origin)) return;
    this.end((other) => other === origin);
    helper.origins = [...helper.origins, origin];
    helper.askAgain();
    this.#core.rateLimited.trace('rerouted', { origin: formatActor(origin), via: helper.node });
  }
}
