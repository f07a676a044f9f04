/**
 * Synchronous conflict detection (`detection=sync`): before a leader makes a write, it asks all other regions. To write
 * "cart", n1 sends `prepare` with its `have`, the version vector of its changes. n2 objects if it has a write of "cart" that
 * n1 lacks, or if it is asking about "cart" itself. Then n1 refuses the write. Nobody takes a lock.
 */
import type { NodeId } from '../../node-id.ts';
import { covers, counterIn } from '../../causality/version-vector.ts';
import type { Prepare, Prepared } from '../message.ts';
import type { MultiLeaderCore } from './core.ts';
import type { LeaderExchange } from './exchange.ts';
import { refusalOf, type Refusal } from '../../requests/request.ts';

const repeatMs = 500;

/** The question of one write to the other leaders. */
export interface Inquiry {
  readonly message: Prepare;
  /** The regions that have not agreed yet. */
  readonly missing: Set<string>;
  askedAtMs: number;
  refusal: Refusal | null;
}

export class Detection {
  readonly #core: MultiLeaderCore;
  readonly #open = new Map<string, Inquiry>();

  constructor(core: MultiLeaderCore) {
    this.#core = core;
  }

  begin({ ledger: { actor, have } }: LeaderExchange, keys: readonly string[]): Inquiry {
    const message = { class: 'prepare', id: this.#core.drawId(), actor, keys, have } as const;
    const inquiry = {
      message,
      missing: new Set(this.#core.otherRegions),
      askedAtMs: -Infinity,
      refusal: null,
    };
    this.#open.set(message.id, inquiry);
    return inquiry;
  }

  end({ message }: Inquiry): void {
    this.#open.delete(message.id);
  }

  /** Sends the question, or repeats it when that is due. */
  ask(inquiry: Inquiry): void {
    const { now, settings } = this.#core;
    if (now - inquiry.askedAtMs < repeatMs) return;
    inquiry.askedAtMs = now;
    for (const region of inquiry.missing) {
      if (this.#core.isOnlineWith(region)) {
        // Any node of the region may be its leader.
        for (const node of settings.regions.nodesIn(region)) this.#core.send(node, inquiry.message);
      } else {
        const offline = settings.offline.includes(region) ? region : this.#core.region;
        inquiry.refusal = refusalOf('not-confirmed', `${offline} is offline`);
      }
    }
  }

  onPrepare({ ledger }: LeaderExchange, from: NodeId, { id, actor, keys, have }: Prepare): void {
    const isAsking = [...this.#open.values()].some(({ message }) =>
      message.keys.some((key) => keys.includes(key)),
    );
    // Does this leader have a write that the asker lacks? A deletion leaves no version, so deletions are looked up
    // separately.
    const hasUnseen = keys.some(
      (key) =>
        ledger.deletions.findLast(key) > counterIn(have, ledger.actor) ||
        ledger.read(key).stored.versions.some((version) => version.actor !== actor && !covers(have, version)),
    );
    this.#core.send(from, { class: 'prepared', id, agrees: !isAsking && !hasUnseen });
  }

  onPrepared(from: NodeId, { id, agrees }: Prepared): void {
    const inquiry = this.#open.get(id);
    if (inquiry === undefined) return;
    if (agrees) inquiry.missing.delete(this.#core.settings.regions.regionOf(from));
    else
      inquiry.refusal = refusalOf(
        'conflict',
        `${from} has a write of this key that had not reached ${this.#core.self}`,
      );
  }
}
