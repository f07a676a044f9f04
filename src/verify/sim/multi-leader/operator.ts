/**
 * Plays the administrator of a simulated multi-leader cluster. It gives each region a leader, changes the topology, and
 * takes regions offline. It promotes nodes without any safety check, which is the worst case for the replicas.
 */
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

export class RegionOperator extends Operator {
  /** The settings by the number of their configuration. */
  readonly history: MultiLeaderSettings[] = [];
  /** Until a leader is replaced, no log is rewound. */
  hasReplacedLeader = false;
  readonly #world: World<MultiLeaderStatus>;
  #highestEpoch = 1;

  constructor(world: World<MultiLeaderStatus>) {
    super(world);
    this.#world = world;
    this.set(world.options.modeOptions);
  }

  get settings(): MultiLeaderSettings {
    return this.history.at(-1)!;
  }

  /** The status of all running nodes, by region. */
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

  /** Called regularly while there are faults. */
  override attend(rng: Rng): void {
    if (rng.chance(0.3)) this.#promoteWhereNoLeader();
  }

  /** Called regularly after all faults are healed. */
  override mend(): void {
    if (this.settings.offline.length > 0) this.set({ offline: 'none' });
    this.#promoteWhereNoLeader();
  }

  /** The run ends with a write of the key `last`, which may have to go to its home region. */
  override writableNode(): NodeId {
    const homeRegion = findHome(this.settings, 'last');
    return this.readRound().regions.find(({ name }) => name === homeRegion)!.leader!;
  }

  override act(action: string, rng: Rng): boolean {
    const node = this.victim(rng);
    if (action === 'promote') this.promote(node);
    else if (action === 'hold-writes') this.#world.order(node, { kind: 'hold-writes', forMs: 300 });
    else if (action === 'offline') this.set({ offline: rng.pick([node, node, 'none']) });
    else this.set({ topology: this.#drawTopology(node, rng) });
    return true;
  }

  /** A built-in topology, a star around `node`, or a ring that runs backwards and has one more edge. */
  #drawTopology(node: NodeId, rng: Rng): string {
    const { ids } = this.#world;
    const backwardRing = ids.map((id, i) => `${id}:${ids.at(i - 1)}`);
    const customEdges = [...backwardRing, `${node}:${rng.pick(ids)}`].join();
    return rng.pick([...Object.keys(topologyKinds), `star:${node}`, customEdges]);
  }

  /** Sends all nodes a new configuration with these options changed. */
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
    this.#highestEpoch = nextEpochNumber(this.readRound().answered, this.#highestEpoch);
    this.#world.order(node, {
      kind: 'promote',
      epoch: { number: this.#highestEpoch, disk: this.#world.node(node).disk },
    });
  }

  #promoteWhereNoLeader(): void {
    const { regions, answered } = this.readRound();
    for (const { nodes, leader } of regions) {
      const next = successorOf(answered.filter(({ id }) => nodes.includes(id)));
      if (leader === null && next !== null && nodes.length > 1) this.promote(next.id);
    }
  }
}
