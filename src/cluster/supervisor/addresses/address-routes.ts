import type { AddressBehaviour } from '../../../model/address.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { NodeState, ShardReport } from '../../../replication/status/observer.ts';
import type { EntranceRoute } from '../../proxy/message.ts';

/** The state of one shard after a round of probes. */
export interface RouteFacts extends Pick<ShardReport, 'writers' | 'roles'> {
  readonly replicas: Readonly<Record<NodeId, { readonly troubles: readonly string[] }>>;
  readonly states: ReadonlyMap<NodeId, NodeState>;
}

const withoutData: readonly string[] = ['joining', 'copying'];

/** Decides where the two addresses of a shard lead, for the clients at one endpoint. */
export class AddressRoutes {
  readonly #distanceTo: (node: NodeId) => number;
  /** The node that the cluster address names. */
  #named: NodeId | undefined;
  #followers: readonly NodeId[] = [];
  /** When a stale address moves on to the new leader; null while it is not stale. */
  movesAtMs: number | null = null;

  constructor(distanceTo: (node: NodeId) => number) {
    this.#distanceTo = distanceTo;
  }

  routeToLeader({ writers, states }: RouteFacts, behaviour: AddressBehaviour, nowMs: number): EntranceRoute {
    const nodes = this.#sortByDistance(writers);
    const node = this.#named;
    if (behaviour.kind === 'stale' && node !== undefined && states.has(node) && !nodes.includes(node)) {
      if (nodes.length > 0) this.movesAtMs ??= nowMs + behaviour.forMs;
      if (nodes.length === 0 || nowMs < this.movesAtMs!) {
        const isDown = states.get(node) === 'killed' || states.get(node) === 'stopped';
        return { nodes, old: 'stale', pinned: { node, isDown } };
      }
    }
    this.movesAtMs = null;
    this.#named = nodes[0] ?? node;
    const isPinned = behaviour.kind === 'stale' && behaviour.forMs > 0 && nodes.length > 0;
    return { nodes, old: behaviour.kind, ...(isPinned && { pinned: { node: nodes[0]!, isDown: false } }) };
  }

  /** Where all nodes take writes, the "followers" are those to which the cluster address does not lead. */
  routeToFollowers({ writers, roles, replicas, states }: RouteFacts): EntranceRoute {
    const [leader, ...peers] = this.#sortByDistance(writers);
    const ready = (roles['followers'] ?? []).filter(
      (id) => !replicas[id]?.troubles.some((word) => withoutData.includes(word)),
    );
    // A missed probe must not send reads to the leader, where they would never be stale.
    const busy = this.#followers.filter((id) => states.get(id) === 'running' && replicas[id] === undefined);
    this.#followers = [ready, peers, busy].find((some) => some.length > 0) ?? [];
    const minDistance = Math.min(...this.#followers.map(this.#distanceTo));
    const nearest = this.#followers.filter((id) => this.#distanceTo(id) === minDistance);
    return {
      nodes: nearest.length > 0 ? nearest : writers,
      spreads: true,
      spared: [...states.keys()].filter((id) => id !== leader),
    };
  }

  #sortByDistance(nodes: readonly NodeId[]): readonly NodeId[] {
    return nodes.toSorted((a, b) => this.#distanceTo(a) - this.#distanceTo(b));
  }
}
