import { clientAt, clientPlace, linkName, linksOf, type ClientPlace } from '../../model/place.ts';
import { clientPlaces, latencyMs, regionNames } from '../../model/regions.ts';
import type { ClusterSpec } from '../../model/spec.ts';
import type { AddressView } from '../../model/snapshot.ts';
import { markOf, type ClusterRecord } from '../control/cluster-record.ts';
import { paths } from '../control/state-dir.ts';
import { conditionsOf } from '../../faults/faults.ts';
import { engines } from '../engines/engines.ts';
import type { NodeInit } from '../../node/process/ipc.ts';
import type { DiskId, NodeId } from '../../replication/node-id.ts';
import { findMode } from '../../replication/modes.ts';
import type { Observer } from '../../replication/observer.ts';
import type { ShutDownOrder } from '../../replication/protocol.ts';
import type { Proxy } from '../proxy/host.ts';
import type { OpenLink } from '../proxy/message.ts';
import { openEventLog, type EventLog } from './event-log.ts';
import { openClusterAddresses } from './cluster-addresses.ts';
import { createFaultControl, type FaultControl } from './fault-control.ts';
import { createOperator, type ClusterOperator } from './operator.ts';
import { Loads } from './loads.ts';
import { clientsFor } from './machine-limits.ts';
import { ManagedNode } from './node.ts';
import { NodeHits } from './node-hits.ts';
import { startReaper, type Reaper } from './reaper-link.ts';
import type { RecordFile } from './record-file.ts';
import { replacedDisks } from './replaced-disks.ts';
import { Sampler } from './sampler.ts';

/** The parts of a running cluster. */
export interface RunningCluster {
  readonly spec: ClusterSpec;
  readonly dir: string;
  readonly record: RecordFile;
  readonly events: EventLog;
  readonly proxy: Proxy;
  readonly reaper: Reaper;
  /** The port of every link, by the name of the link. */
  readonly ports: Readonly<Record<string, number>>;
  readonly nodes: readonly ManagedNode[];
  readonly sampler: Sampler;
  readonly faults: FaultControl;
  readonly observer: Observer;
  readonly operator: ClusterOperator;
  readonly addresses: readonly AddressView[];
  readonly loads: Loads;
  /** The time since `up`. */
  nowMs(): number;
}

/** Creates all parts and opens every link, but starts no node. */
export async function createCluster(dir: string, record: RecordFile, proxy: Proxy): Promise<RunningCluster> {
  const { spec, token } = record.now;
  const upAt = performance.now();
  const nowMs = (): number => performance.now() - upAt;
  const mostClients = clientsFor(spec.nodes.length);
  const ports = await proxy.open(openLinks(spec), mostClients);
  const events = openEventLog(paths.events(dir), nowMs);
  const reaper = startReaper();
  const hits = new NodeHits();
  const world = {
    cluster: spec.name,
    dir,
    durability: spec.durability,
    hits,
    engine: engines[spec.engine],
    proxy,
    events,
    record,
    reaper,
    mark: markOf(token),
    shutDown: (order: ShutDownOrder, by: NodeId): void =>
      nodes.find(({ id }) => id === order.node)?.shutDown(order, by),
    logFile: (node: NodeId) => paths.nodeLog(dir, node),
    init: (node: NodeId, disk: DiskId) => nodeInit({ ...record.now, dir, ports, mostClients }, node, disk),
  };
  const nodes = record.now.nodes.map(({ id }) => new ManagedNode(id, world));
  const mode = findMode(spec.mode)!;
  const { shards, options } = spec;
  const replaced = replacedDisks(events.after(0), record.now.nodes);
  const observer = mode.observe({ shards, options, replaced });
  events.subscribe((event) => observer.noteEvent?.(event));
  const sampler = new Sampler({ nodes, hits, shards, mode, observer });
  const faults = createFaultControl({
    cluster: spec.name,
    regions: regionNames(spec.regions),
    nodes,
    hits,
    proxy,
    record,
    events,
    nowMs,
  });
  const operator = createOperator({ spec, nodes, sampler, record, events });
  const loads = new Loads({ cluster: spec.name, dir, events, record, reaper, mark: markOf(token) });
  return {
    spec,
    dir,
    record,
    events,
    proxy,
    reaper,
    ports,
    nodes,
    sampler,
    faults,
    observer,
    operator,
    addresses: await openClusterAddresses(proxy, { spec, nodes, sampler, observer, events }),
    loads,
    nowMs,
  };
}

/** All links, with the latency between their two ends. Faults come on top of this latency and do not change it. */
function openLinks({ nodes, regions }: ClusterSpec): readonly OpenLink[] {
  return linksOf(nodes, clientPlaces(regions)).map(({ from, to }) => ({
    from,
    to,
    latencyMs: { forward: latencyMs(regions, from, to), back: latencyMs(regions, to, from) },
  }));
}

interface InitFacts extends Pick<ClusterRecord, 'spec' | 'token' | 'faults' | 'phase'> {
  readonly dir: string;
  readonly ports: Readonly<Record<string, number>>;
  readonly mostClients: number;
}

/** The configuration of a node. It has the ports of links, so the node does not know that a proxy listens there. */
function nodeInit(
  { spec, token, faults, phase, dir, ports, mostClients }: InitFacts,
  self: NodeId,
  disk: DiskId,
): NodeInit {
  const others = spec.nodes.filter((node) => node !== self);
  const portsFrom = (from: ClientPlace): Readonly<Record<NodeId, number>> =>
    Object.fromEntries(spec.nodes.map((to) => [to, ports[linkName({ from, to })]!]));
  return {
    type: 'init',
    cluster: spec.name,
    token,
    self,
    members: spec.nodes,
    disk,
    shards: spec.shards,
    dir: paths.nodeData(dir, self, disk),
    mode: spec.mode,
    options: spec.options,
    durability: spec.durability,
    peers: Object.fromEntries(others.map((to) => [to, ports[linkName({ from: self, to })]!])),
    clientPorts: portsFrom(clientPlace),
    listeners: Object.fromEntries(regionNames(spec.regions).map((name) => [name, portsFrom(clientAt(name))])),
    mostClients,
    // When the whole cluster starts, one damaged store must not stop all the other nodes.
    auditFirst: phase === 'ready',
    conditions: conditionsOf(faults, self),
  };
}
