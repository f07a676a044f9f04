/**
 * Builds the parts of the supervisor, the background process of a cluster, and connects them. For example, for
 * `replab up --nodes 3` it opens the proxy's links between n1, n2, n3 and the clients, and creates a `ManagedNode` for each
 * node. `lifecycle.ts` then starts the nodes.
 */
import { regionNames } from '../../model/regions.ts';
import type { ClusterSpec } from '../../model/spec.ts';
import type { AddressChoice } from '../../model/address.ts';
import { markOf } from '../state/cluster-record.ts';
import { paths } from '../state/state-dir.ts';
import { explainUnseenClients } from '../state/unseen-clients.ts';
import { conditionsOf } from '../../faults/faults.ts';
import type { NodeInit } from '../../node/process/ipc.ts';
import { derivePassword } from '../servers/drivers/login.ts';
import { storeOwnerOf } from './store-owner.ts';
import type { DiskId, NodeId } from '../../replication/node-id.ts';
import type { Observer } from '../../replication/status/observer.ts';
import type { ShutDownOrder } from '../../replication/protocol.ts';
import type { Proxy } from '../proxy/host.ts';
import { openEventLog, type EventLog } from './recording/event-log.ts';
import { ClusterAddresses } from './addresses/cluster-addresses.ts';
import { logCommitNotice } from './faults/commits.ts';
import { FaultControl } from './faults/fault-control.ts';
import type { ClusterOperator } from './operator.ts';
import { Loads } from './loads/loads.ts';
import { clientsFor } from './start/machine-limits.ts';
import { ManagedNode } from './nodes/node.ts';
import { NodeHits } from './nodes/node-hits.ts';
import { keepObserverMemory } from './status/observer-file.ts';
import { startClusterReaper, type Reaper } from './start/reaper-link.ts';
import type { RecordFile } from './record-file.ts';
import { ClusterRecorder } from './recording/recorder.ts';
import { replacedDisks } from './nodes/replaced-disks.ts';
import { listLinks, Roster } from './nodes/roster.ts';
import { KeptRows } from './reset/kept-rows.ts';
import { Sampler } from './status/sampler.ts';
import type { Installation } from '../servers/kind.ts';
import { describeFilter } from '../servers/setting-table.ts';
import type { SupervisorKind } from './supervisor-kind.ts';
import type { NodeRunner } from '../servers/node-runner.ts';
import { readEvent } from '../../model/event.ts';
import { logStateChanges } from './status/state-events.ts';
import { Pacer } from './lag/pacer.ts';

/** The parts of a running cluster. */
export interface RunningCluster {
  readonly spec: ClusterSpec;
  /** The code for the cluster's mode and engine. */
  readonly kind: SupervisorKind;
  /** Starts the processes of nodes. */
  readonly runner: NodeRunner;
  readonly dir: string;
  /** The file `cluster.json`. */
  readonly record: RecordFile;
  readonly events: EventLog;
  readonly proxy: Proxy;
  /** Ends the nodes if the supervisor dies. */
  readonly reaper: Reaper;
  /** The port of every link, by the name of the link. */
  readonly ports: Readonly<Record<string, number>>;
  readonly nodes: readonly ManagedNode[];
  /** Adds and removes nodes. It changes `spec`, `nodes` and `ports` in place, so do not copy their contents. */
  readonly roster: Roster;
  /** Probes the nodes. */
  readonly sampler: Sampler;
  readonly faults: FaultControl;
  /** Derives leaders, lag and losses from the probes. */
  readonly observer: Observer;
  /** Carries out the commands that depend on the mode, such as `promote`. */
  readonly operator: ClusterOperator;
  readonly addresses: ClusterAddresses;
  readonly loads: Loads;
  readonly keptRows: KeptRows;
  readonly recorder: ClusterRecorder;
  /** Saves the observer's memory for the next supervisor. */
  saveObserved(): void;
  /** The time since `up`. */
  nowMs(): number;
}

export interface ClusterStart {
  readonly installation?: Installation | undefined;
  readonly isRecorded?: boolean | undefined;
  readonly address?: AddressChoice | undefined;
}

/** Creates all parts and opens every link, but starts no node. */
export async function createCluster(
  dir: string,
  { record, kind }: Pick<RunningCluster, 'record' | 'kind'>,
  proxy: Proxy,
  { isRecorded = true, installation, address }: ClusterStart = {},
): Promise<RunningCluster> {
  const { engine, descriptor, hosting } = kind;
  const runner = await hosting.loadRunner(record, installation, () => cluster);
  const upAt = performance.now();
  const nowMs = (): number => performance.now() - upAt;

  // The links, and the files that record what happens.
  const maxClients = clientsFor(record.now.nodes.length);
  const recorder = new ClusterRecorder(dir, record, isRecorded, engine);
  const opened = await proxy.open(listLinks(record.now, engine), maxClients, recorder.targetOf('proxy'));
  const events = openEventLog(paths.events(dir), nowMs, recorder.recordingMs);
  proxy.onNotice((notice) => logCommitNotice(events, notice));

  // The nodes, without processes.
  const reaper = await startClusterReaper(dir, record, hosting);
  const hits = new NodeHits();
  const world = {
    cluster: record.now.spec.name,
    dir,
    durability: record.now.spec.durability,
    hits,
    runner,
    proxy,
    events,
    record,
    reaper,
    mark: markOf(record.now),
    shutDown: (order: ShutDownOrder, by: NodeId): void =>
      nodes.find(({ id }) => id === order.node)?.shutDown(order, by),
    logFile: (node: NodeId) => paths.nodeLog(dir, node),
    init: (node: NodeId, disk: DiskId): NodeInit => nodeInit(cluster, maxClients, node, disk),
  };
  const createNode = (id: NodeId): ManagedNode => new ManagedNode(id, world);
  const roster: Roster = new Roster({ record, proxy, ports: opened, engine, runner, createNode });
  const { spec, nodes, ports } = roster;
  await Promise.all(spec.nodes.map((id) => roster.openHubs(id)));

  // The parts that observe the nodes.
  const observer = observeCluster(kind, record, replacedDisks(events.after(0).map(readEvent), nodes), dir);
  events.subscribe((event) => observer.noteEvent?.(event));
  const sampler = new Sampler({ nodes, hits, shards: spec.shards, mode: descriptor, observer });
  const saveObserved = keepObserverMemory({ dir, record, observer, sampler, events });

  // The parts that carry out commands.
  const pacer = new Pacer({ ...world, kind, nodes, sampler, observer });
  const regions = regionNames(spec.regions);
  const faults = new FaultControl({ ...world, pacer, kind, engine, regions, nodes, nowMs });
  const parts = { spec, kind, nodes, roster, sampler, record, events, faults, observer };
  logStateChanges(parts);
  const operator = kind.createOperator(parts);
  const loads = new Loads(world);
  const cluster: RunningCluster = {
    ...parts,
    runner,
    dir,
    proxy,
    reaper,
    ports,
    operator,
    addresses: await new ClusterAddresses(proxy, parts).open(address),
    loads,
    keptRows: new KeptRows(nodes),
    recorder,
    saveObserved,
    nowMs,
  };
  return cluster;
}

function observeCluster(
  { descriptor, engine }: SupervisorKind,
  record: RecordFile,
  replaced: readonly DiskId[],
  dir: string,
): Observer {
  const { shards, options, config } = record.now.spec;
  return descriptor.observe({
    shards,
    options,
    replaced,
    isFiltered: describeFilter(engine.filters, config) !== null,
    mayHaveOtherClients: () => explainUnseenClients(dir) !== null,
    readConfiguration: () => record.now.configuration,
    readChosenLeader: () => (record.now.writers?.isElected === false ? record.now.writers.node : null),
  });
}

function nodeInit(
  { record, dir, roster, recorder }: RunningCluster,
  maxClients: number,
  self: NodeId,
  disk: DiskId,
): NodeInit {
  const { spec, token, faults, phase } = record.now;
  return {
    type: 'init',
    cluster: spec.name,
    token,
    password: derivePassword(token),
    storeOwner: storeOwnerOf(token),
    self,
    ...roster.addressesFor(self),
    disk,
    shards: spec.shards,
    dir: paths.nodeData(dir, self, disk),
    mode: spec.mode,
    options: spec.options,
    durability: spec.durability,
    mostClients: maxClients,
    recording: recorder.targetOf('node'),
    // A single node checks its store before it serves. Not at `up`, where one damaged store would fail the whole start.
    auditFirst: phase === 'ready',
    conditions: conditionsOf(faults, self),
  };
}
