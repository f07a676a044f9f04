/**
 * Builds the snapshot of a cluster, which `replab status` shows. It joins the replies of the nodes in the latest round of
 * probes, the states of their processes, and the counters of the proxy. From these the mode's observer derives the leaders,
 * the lag and the health. For example, n2 has answered the round and was killed since: the snapshot shows it without values.
 */
import { clientAt, clientEndpoint, linkName } from '../../../model/link-endpoint.ts';
import { regionNames, regionOf } from '../../../model/regions.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { ProbeReport } from '../../servers/node-runner.ts';
import type { ClusterReport, NodeState, SeenNode } from '../../../replication/status/observer.ts';
import type { ProxyCounters } from '../../proxy/message.ts';
import type { ManagedNode } from '../nodes/node.ts';
import type { Round } from './sampler.ts';
import { buildSnapshot, type NodeObservation } from '../../../snapshot/build-snapshot.ts';
import type { RunningCluster } from '../cluster.ts';

export interface StatusDependencies extends RunningCluster {
  phase(): Snapshot['phase'];
}

/** `fresh`: the snapshot shows a round of probes that began after this call. */
export async function takeSnapshot(world: StatusDependencies, fresh: boolean): Promise<Snapshot> {
  const { sampler } = world;
  if (fresh) await sampler.fresh();
  const counters = await world.proxy.counters();
  // Another round may have ended during the wait, so take the latest only now. The observer has seen that round,
  // and would count the writes that an older one lacks as lost.
  const snapshot = buildWithCounters(world, sampler.latest, counters);
  // The recording gets every state that a command has seen.
  world.recorder.offer(snapshot, world.nowMs());
  return snapshot;
}

export function buildWithCounters(
  world: StatusDependencies,
  round: Round,
  counters: ProxyCounters,
): Snapshot {
  const { spec } = world;
  // Each read of a node's state opens a file in /proc, so the view and the judgement share one read.
  const nodes = world.nodes.map((node) => observe(node, round, world));
  const seen = nodes.map((node) => seenNode(node, node.report));
  return buildSnapshot({
    cluster: spec.name,
    mode: spec.mode,
    engine: spec.engine,
    seq: round.seq,
    tMs: world.nowMs(),
    nowMs: performance.now(),
    phase: world.phase(),
    events: world.events.last,
    nodes,
    report: world.observer.report(seen, performance.now()),
    fields: world.kind.descriptor.fields,
    entrances: { ...world.addresses.view(), addressConnections: counters.addressConnections },
    links: counters.links,
    faults: world.faults.views(counters),
  });
}

/** The observer's report, such as who leads, from the replies in a round and the current states of the processes. */
export function judgeRound(
  { nodes, observer }: Pick<StatusDependencies, 'nodes' | 'observer'>,
  round: Round,
): ClusterReport {
  const seen = nodes.map((node) => {
    const { id, disk, state } = node;
    return seenNode({ id, disk, state }, reportOf(node, state, round));
  });
  return observer.report(seen, performance.now());
}

/**
 * A node, as the observer sees it. `disk` is the one that the node reported with its replicas, even if it has a new
 * disk now.
 */
export function seenNode(
  { id, disk, state }: Pick<NodeObservation, 'id' | 'disk' | 'state'>,
  report: ProbeReport | null,
): SeenNode {
  return {
    id,
    disk: report?.disk ?? disk,
    state,
    replicas: report?.replicas ?? null,
    isAudited: report !== null && report.unaudited !== true,
  };
}

/**
 * The answer of a node in this round; null if it did not answer, or if the process that answered has ended since. The
 * state shows that end before the supervisor has collected the process.
 */
function reportOf({ id, process }: ManagedNode, state: NodeState, round: Round): ProbeReport | null {
  const hasEnded = state === 'killed' || state === 'stopped' || round.processes.get(id) !== process;
  return hasEnded ? null : (round.reports.get(id) ?? null);
}

function observe(
  node: ManagedNode,
  round: Round,
  { spec, sampler, ports, roster }: StatusDependencies,
): NodeObservation & { readonly report: ProbeReport | null } {
  const { id, process, ready, state } = node;
  const report = reportOf(node, state, round);
  const wasProbed = round.processes.get(id) === process;
  const seenAt = sampler.seenAt(id);
  return {
    id,
    state,
    endedBy: node.endedBy,
    pid: process?.identity?.pid ?? null,
    disk: node.disk,
    region: regionOf(spec.regions, id),
    clientPort: ports[linkName({ from: clientEndpoint, to: id })] ?? null,
    clientPortAt: Object.fromEntries(
      regionNames(spec.regions).map((name) => [name, ports[linkName({ from: clientAt(name), to: id })]!]),
    ),
    directHost: ready?.host,
    directPort: ready?.clientPort ?? null,
    sentinelPort: roster.hubs[id]?.['sentinel'],
    report,
    seenAt,
    silentSince: wasProbed && report === null ? (process?.silentSince() ?? seenAt) : null,
    hasTimedOut: wasProbed && round.timedOut.has(id),
    probeError: process?.probeError?.(),
  };
}
