/**
 * The list of a cluster's nodes, and the ports of the proxy through which they reach each other. A link is the port at which
 * one node, or the clients, reach one node. A hub is one port of a node for all other nodes, which some engines need.
 *
 * For example, `add('n4')` opens all links from and to n4, writes n4 to the cluster's record, and appends it to `nodes`.
 */
import {
  clientAt,
  clientEndpoint,
  isClientEndpoint,
  linkName,
  linksOf,
  type ClientEndpoint,
} from '../../../model/link-endpoint.ts';
import { clientEndpoints, latencyMs, regionNames } from '../../../model/regions.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import type { MemberAddresses } from '../../../node/process/ipc.ts';
import { diskOf, type NodeId } from '../../../replication/node-id.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import type { Proxy } from '../../proxy/host.ts';
import type { OpenLink } from '../../proxy/message.ts';
import type { ManagedNode } from './node.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { Engine } from '../../servers/kind.ts';
import type { ClusterRecord } from '../../state/cluster-record.ts';
import type { RunningCluster } from '../cluster.ts';
import { reserveHubPort } from '../../servers/process/reserve-ports.ts';

export interface RosterDependencies extends Pick<RunningCluster, 'record' | 'runner' | 'ports'> {
  readonly proxy: Pick<Proxy, 'open' | 'openHubs' | 'closeLinks'>;
  readonly engine: Engine;
  createNode(id: NodeId): ManagedNode;
}

/**
 * All parts of the supervisor share `spec`, `nodes` and `ports`. Only this class changes them, in place and in the same
 * step as the record, so they always agree.
 */
export class Roster {
  readonly spec: ClusterSpec;
  readonly nodes: ManagedNode[];
  readonly ports: Record<string, number>;
  /** The ports of the hubs, by node and service. */
  readonly hubs: Record<NodeId, Readonly<Record<string, number>>> = {};
  /**
   * Runs `node add`, `node rm` and `reset` one after the other. A new node may still be copying its data when the next
   * change begins. That is safe, because no other node counts on it yet.
   */
  readonly changes: SerialQueue;
  readonly #world: RosterDependencies;
  #leaving: NodeId | null = null;

  constructor(world: RosterDependencies) {
    const { spec, nodes } = world.record.now;
    this.#world = world;
    this.spec = { ...spec };
    this.nodes = nodes.map(({ id }) => world.createNode(id));
    this.ports = { ...world.ports };
    this.changes = new SerialQueue(() => new ReplabError('stopping', { cluster: spec.name }));
  }

  /** The members as `self` sees them. The ports are those of links, so its traffic passes the proxy unawares. */
  addressesFor(self: NodeId): MemberAddresses {
    const { nodes, regions } = this.spec;
    const portsFrom = (from: ClientEndpoint | NodeId): Readonly<Record<NodeId, number>> =>
      Object.fromEntries(
        nodes.filter((to) => to !== from).map((to) => [to, this.ports[linkName({ from, to })]!]),
      );
    return {
      members: nodes.filter((node) => node !== this.#leaving),
      configuration: this.#world.record.now.configuration,
      peers: portsFrom(self),
      clientPorts: portsFrom(clientEndpoint),
      listeners: Object.fromEntries(regionNames(regions).map((name) => [name, portsFrom(clientAt(name))])),
    };
  }

  /** Asks for the ports that the hubs had at the first start, because the data of the servers may contain them. */
  async openHubs(node: NodeId): Promise<void> {
    const { proxy, runner, record } = this.#world;
    const { services = [], dialsFromOwnAddress } = runner;
    const firstPorts = record.now.hubs?.[node];
    const wanted: Record<string, number> = {};
    for (const service of services) wanted[service] = await reserveHubPort(firstPorts?.[service]);
    const ports =
      services.length === 0 ? {} : await proxy.openHubs(node, services, { wanted, dialsFromOwnAddress });
    this.hubs[node] = ports;
    if (firstPorts === undefined && services.length > 0)
      record.change({ hubs: { ...record.now.hubs, [node]: ports } });
  }

  requireNode(id: NodeId): ManagedNode {
    const node = this.nodes.find((other) => other.id === id);
    if (node !== undefined) return node;
    const { name: cluster, nodes } = this.spec;
    throw new ReplabError('no-such-node', { cluster, node: id, nodes: nodes.join(', ') });
  }

  /** The node to which a link or a hub with this port leads. */
  findNodeAt(port: number): NodeId | null {
    const { nodes } = this.spec;
    const leadsTo = (to: NodeId): boolean =>
      nodes.some((from) => this.ports[linkName({ from, to })] === port) ||
      Object.values(this.hubs[to] ?? {}).includes(port);
    return nodes.find(leadsTo) ?? null;
  }

  /** Adds a node without a process. If this throws, nothing has changed. */
  async add(id: NodeId, region: string | null): Promise<ManagedNode> {
    const { record, proxy, engine } = this.#world;
    const spec = withNodes(this.spec, [...this.spec.nodes, id], region);
    try {
      const ports = await proxy.open(
        listLinks({ ...record.now, spec }, engine).filter(({ from, to }) => from === id || to === id),
      );
      await this.openHubs(id);
      record.change({ spec, nodes: [...record.now.nodes, { id, disk: diskOf(id), process: null }] });
      Object.assign(this.ports, ports);
    } catch (error) {
      await proxy.closeLinks(id);
      throw error;
    }
    Object.assign(this.spec, spec);
    const node = this.#world.createNode(id);
    this.nodes.push(node);
    return node;
  }

  /** Removes a node and its links. `options` replace those of `up`. */
  async remove(node: ManagedNode, options: ModeOptions): Promise<void> {
    const { record, proxy } = this.#world;
    const nodes = record.now.nodes.filter(({ id }) => id !== node.id);
    const spec = withNodes(
      { ...this.spec, options },
      nodes.map(({ id }) => id),
      null,
    );
    record.change({ spec, nodes, removed: [...(record.now.removed ?? []), node.id] });
    Object.assign(this.spec, spec);
    this.nodes.splice(this.nodes.indexOf(node), 1);
    this.announce(null);
    await node.end(0);
    await proxy.closeLinks(node.id);
  }

  /**
   * Sends all processes the list of members, without `leaving`. The record does not note that a node is leaving, so if
   * the supervisor dies, the replicas take that node back at the next `up`.
   */
  announce(leaving: NodeId | null): void {
    this.#leaving = leaving;
    for (const { id, process } of this.nodes) process?.changeMembers(this.addressesFor(id));
  }
}

/** All links, with the latency between their regions. It holds before any node starts, and no fault or `reset` removes it. */
export function listLinks({ spec, attached }: ClusterRecord, engine: Engine): readonly OpenLink[] {
  const { nodes, regions } = spec;
  return linksOf(nodes, clientEndpoints(regions)).map(({ from, to }) => ({
    from,
    to,
    ...(!engine.sendsFrames && { isStream: true }),
    ...(engine.cutsDrop && !isClientEndpoint(from) && { cutsDrop: true }),
    ...(isClientEndpoint(from) && attached === undefined && { wire: engine.wire }),
    latencyMs: { forward: latencyMs(regions, from, to), back: latencyMs(regions, to, from) },
  }));
}

function withNodes(spec: ClusterSpec, nodes: readonly NodeId[], regionOfNew: string | null): ClusterSpec {
  const { regions } = spec;
  if (regions === undefined) return { ...spec, nodes };
  const of = Object.fromEntries(nodes.map((id) => [id, regions.of[id] ?? regionOfNew!]));
  return { ...spec, nodes, regions: { ...regions, of } };
}
