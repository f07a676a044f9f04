/**
 * Decides where the two addresses of a shard lead: the cluster address to the leader, and the other one to the followers.
 * The proxy follows the resulting routes. Each region of clients has its own instance, because the nearest node comes first.
 *
 * With `--address stale:10s`, the cluster address behaves like a cached DNS name. After a failover from n1 to n2:
 *
 *     for 10 s     { nodes: ['n2'], pinned: { node: 'n1' } }     new connections still go to n1
 *     then         { nodes: ['n2'], pinned: { node: 'n2' } }
 */
import type { AddressBehaviour } from '../../../model/address.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { NodeState, ShardReport } from '../../../replication/status/observer.ts';
import type { EntranceRoute } from '../../proxy/message.ts';

/** The state of one shard after a round of probes. */
export interface RouteFacts extends Pick<ShardReport, 'writers' | 'roles'> {
  readonly replicas: Readonly<Record<NodeId, { readonly troubles: readonly string[] }>>;
  readonly states: ReadonlyMap<NodeId, NodeState>;
}

/** A follower in one of these states has no data to read yet. */
const withoutData: readonly string[] = ['joining', 'copying'];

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
    const named = this.#named;
    const namesFormerLeader = named !== undefined && states.has(named) && !nodes.includes(named);

    // A stale address keeps naming the former leader. Its time begins only when there is a successor.
    if (behaviour.kind === 'stale' && namesFormerLeader) {
      const hasSuccessor = nodes.length > 0;
      if (hasSuccessor) this.movesAtMs ??= nowMs + behaviour.forMs;
      if (!hasSuccessor || nowMs < this.movesAtMs!) {
        const isDown = states.get(named) === 'killed' || states.get(named) === 'stopped';
        return { nodes, old: 'stale', pinned: { node: named, isDown } };
      }
    }

    // A stale address is pinned at the present leader too, so that new connections stay there when it fails.
    this.movesAtMs = null;
    this.#named = nodes[0] ?? named;
    const isPinned = behaviour.kind === 'stale' && behaviour.forMs > 0 && nodes.length > 0;
    return { nodes, old: behaviour.kind, ...(isPinned && { pinned: { node: nodes[0]!, isDown: false } }) };
  }

  /** Where all nodes take writes, the "followers" are those to which the cluster address does not lead. */
  routeToFollowers({ writers, roles, replicas, states }: RouteFacts): EntranceRoute {
    const [leader, ...otherWriters] = this.#sortByDistance(writers);
    const ready = (roles['followers'] ?? []).filter(
      (id) => !replicas[id]?.troubles.some((word) => withoutData.includes(word)),
    );
    // Followers that have only missed a probe stay, or reads would go to the leader, where they are never stale.
    const busy = this.#followers.filter((id) => states.get(id) === 'running' && replicas[id] === undefined);
    if (ready.length > 0) this.#followers = ready;
    else if (otherWriters.length > 0) this.#followers = otherWriters;
    else this.#followers = busy;

    const minDistance = Math.min(...this.#followers.map(this.#distanceTo));
    const nearest = this.#followers.filter((id) => this.#distanceTo(id) === minDistance);
    return {
      nodes: nearest.length > 0 ? nearest : writers,
      spreads: true,
      // Readers keep their connections to every node but the leader.
      spared: [...states.keys()].filter((id) => id !== leader),
    };
  }

  #sortByDistance(nodes: readonly NodeId[]): readonly NodeId[] {
    return nodes.toSorted((a, b) => this.#distanceTo(a) - this.#distanceTo(b));
  }
}
