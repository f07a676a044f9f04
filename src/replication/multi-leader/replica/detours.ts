import { formatActor, type ActorId } from '../../causality/actor.ts';
import type { NodeId } from '../../node-id.ts';
import { counterIn, joinClocks } from '../../causality/version-vector.ts';
import type { MultiLeaderCore } from './core.ts';
import type { Delivery } from './delivery.ts';
import type { Ledger } from './ledger.ts';
import type { PeerLeader } from './peer.ts';

/** A slow detour gets twice as much time at each try, up to this many times the first wait. */
const maxPatience = 16;

interface Stall {
  /** The last change of the origin that this leader has. */
  readonly counter: number;
  sinceMs: number;
  tries: number;
}

/** M2: asks one third leader at a time for the changes of an origin that has stopped delivering them. */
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

  check(delivery: Delivery): void {
    const heard = [...this.#peers.values()].filter(({ isSuspected }) => !isSuspected);
    for (const [origin] of heard.map(({ have }) => have).reduce(joinClocks, [])) {
      const counter = counterIn(this.#ledger.have, origin);
      const helpers = heard.filter(
        (peer) => counterIn(peer.have, origin) > counter && this.#canHelp(peer, origin),
      );
      const stall = this.#stalls.get(origin);
      if (helpers.length === 0 || delivery.holdsNext(origin)) this.#stalls.delete(origin);
      else if (stall?.counter !== counter)
        this.#stalls.set(origin, { counter, sinceMs: this.#core.now, tries: 0 });
      else if (
        this.#core.now - stall.sinceMs >=
        this.#waitMs(origin, heard) * Math.min(maxPatience, 2 ** stall.tries)
      )
        this.#ask(helpers[stall.tries % helpers.length]!, origin, stall);
    }
  }

  /** Ends the detours of the origins that match. */
  end(matches: (origin: ActorId) => boolean): void {
    for (const peer of this.#peers.values()) peer.origins = peer.origins.filter((one) => !matches(one));
  }

  #canHelp({ region: from }: PeerLeader, origin: ActorId): boolean {
    const to = this.#core.region;
    return this.#core.hasEdge(from, to) && !this.#core.relays({ from, to }, origin);
  }

  /** M11: after a failover, only third leaders may have the last changes of the old origin. So it ignores `forward-after=off`. */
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
    this.end((one) => one === origin);
    helper.origins = [...helper.origins, origin];
    helper.askAgain();
    this.#core.rateLimited.trace('rerouted', { origin: formatActor(origin), via: helper.node });
  }
}
