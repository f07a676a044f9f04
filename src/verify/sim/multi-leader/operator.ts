import type { Rng } from '../../../lib/rng.ts';
import { firstLayout } from '../../../replication/layout.ts';
import { findHome } from '../../../replication/multi-leader/homes.ts';
import { readRound, type RegionRound } from '../../../replication/multi-leader/observer/regions.ts';
import { multiLeaderSettings, type MultiLeaderSettings } from '../../../replication/multi-leader/settings.ts';
import type { MultiLeaderStatus } from '../../../replication/multi-leader/status.ts';
import { topologyKinds } from '../../../replication/multi-leader/topology.ts';
import { diskOf, type NodeId } from '../../../replication/node-id.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { nextEpochNumber, successorOf } from '../../../replication/single-leader/operator/promotion.ts';
import { Operator } from '../operator.ts';
import type { World } from '../world.ts';
import { formatPairs } from '../../../lib/text.ts';

export const regionActions = ['promote', 'hold-writes', 'rewire', 'offline'] as const;

/** Gives each region a leader, and changes the settings. It promotes without any check, which is the worst case. */
export class RegionOperator extends Operator {
  /** The settings by the number of their configuration. */
  readonly history: MultiLeaderSettings[] = [];
  /** Until a leader is replaced, no log is rewound. */
  hasReplacedLeader = false;
  readonly #world: World<MultiLeaderStatus>;
  #epochs = 1;

  constructor(world: World<MultiLeaderStatus>) {
    super(world);
    this.#world = world;
    this.set(world.options.modeOptions);
  }

  get settings(): MultiLeaderSettings {
    return this.history.at(-1)!;
  }

  readRound(): RegionRound {
    const nodes = [...this.#world.nodes.values()];
    return readRound(
      nodes.flatMap(({ id, status, state }) => (status === null || state !== 'up' ? [] : [{ id, status }])),
      this.settings,
    );
  }

  override begin(): void {
    for (const { nodes } of this.readRound().regions) {
      if (nodes.length > 1)
        this.#world.order(nodes[0]!, { kind: 'promote', epoch: { number: 1, disk: diskOf(nodes[0]!) } });
    }
  }

  override attend(rng: Rng): void {
    if (rng.chance(0.3)) this.#replaceLeaders();
  }

  override mend(): void {
    if (this.settings.offline.length > 0) this.set({ offline: 'none' });
    this.#replaceLeaders();
  }

  override writableNode(): NodeId {
    const home = findHome(this.settings, 'last');
    return this.readRound().regions.find(({ name }) => name === home)!.leader!;
  }

  override act(action: string, rng: Rng): boolean {
    const node = this.victim(rng);
    if (action === 'promote') this.promote(node);
    else if (action === 'hold-writes') this.#world.order(node, { kind: 'hold-writes', forMs: 300 });
    else if (action === 'offline') this.set({ offline: rng.pick([node, node, 'none']) });
    else {
      const { ids } = this.#world;
      const backwards = [...ids.map((id, i) => `${id}:${ids.at(i - 1)}`), `${node}:${rng.pick(ids)}`];
      this.set({ topology: rng.pick([...Object.keys(topologyKinds), `star:${node}`, backwards.join()]) });
    }
    return true;
  }

  set(changes: ModeOptions): void {
    const { configuration } = this.#world;
    const { nodes, regions } = this.#world.options;
    const options = { ...configuration?.options, ...changes };
    const layout = { ...firstLayout(nodes, regions?.of), number: (configuration?.layout.number ?? 0) + 1 };
    this.history[layout.number] = multiLeaderSettings(options, layout);
    this.#world.note(`set ${formatPairs(changes)}`);
    this.#world.configure({ options, layout });
  }

  promote(node: NodeId): void {
    this.hasReplacedLeader = true;
    this.#epochs = nextEpochNumber(this.readRound().answered, this.#epochs);
    this.#world.order(node, {
      kind: 'promote',
      epoch: { number: this.#epochs, disk: this.#world.node(node).disk },
    });
  }

  #replaceLeaders(): void {
    const { regions, answered } = this.readRound();
    for (const { nodes, leader } of regions) {
      const next = successorOf(answered.filter(({ id }) => nodes.includes(id)));
      if (leader === null && next !== null && nodes.length > 1) this.promote(next.id);
    }
  }
}
