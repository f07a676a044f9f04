import type { NodeId } from '../../node-id.ts';
import { formatEpoch } from '../../log/position.ts';
import type { Core } from './core.ts';
import type { Peer } from './peers.ts';
import type { Takeover } from '../status.ts';

/** Times the last phase of a failover. It ends when the nodes that took part in the choice follow the new leader. */
export class ReconfigurationTimer {
  takeover: Takeover;
  readonly #core: Core;
  readonly #awaited: ReadonlySet<NodeId>;
  readonly #sinceMs: number;

  constructor(core: Core, takeover: Takeover, awaited: ReadonlySet<NodeId>) {
    this.#core = core;
    this.takeover = takeover;
    this.#awaited = awaited;
    this.#sinceMs = core.now;
  }

  /** Ends the phase once each awaited node has contacted the leader (its `disk` is known then), or is suspected. */
  check(peers: Iterable<Peer>): void {
    if (this.takeover.reconfigurationMs !== null) return;
    const followers: NodeId[] = [];
    for (const { id, disk, suspected } of peers) {
      if (disk !== null) followers.push(id);
      else if (this.#awaited.has(id) && !suspected) return;
    }
    const ms = Math.round(this.#core.now - this.#sinceMs);
    this.takeover = { ...this.takeover, reconfigurationMs: ms };
    this.#core.trace('failover-reconfigured', {
      epoch: formatEpoch(this.#core.promised),
      followers: followers.join(),
      ms,
    });
  }
}
