import type { FaultParams } from '../../../faults/fault.ts';
import { parseFault } from '../../../faults/faults.ts';
import { regionNames, regionOf } from '../../../model/regions.ts';
import { maxNodes } from '../../../model/spec.ts';
import { compareNodes, diskOf, isNodeId, type NodeId } from '../../../replication/node-id.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { ReplabError, usageError } from '../../control/errors/errors.ts';
import type { Methods } from '../../control/message.ts';
import type { MethodCall } from '../../control/server.ts';
import { makePrivateDir, paths } from '../../state/state-dir.ts';
import type { RunningCluster } from '../cluster.ts';
import { refuseTooLowLimits } from '../start/machine-limits.ts';
import { removeNodeHome } from './node-disk.ts';
import type { ManagedNode } from './node.ts';
import type { ChangeCall } from '../operator.ts';
import { verifyLinks } from '../start/verify-links.ts';

/** Adds a node with an empty disk and starts it. The replicas do the rest. A node that cannot start is removed again. */
export async function addNode(
  cluster: RunningCluster,
  asked: Methods['node-add']['params'],
  { item, signal }: MethodCall<'node-add'>,
): Promise<Methods['node-add']['result']> {
  const { spec, roster, faults, events, dir } = cluster;
  const { members } = cluster.operator;
  const id = chooseName(cluster);
  const regions = regionNames(spec.regions);
  if (asked.region !== null && !regions.includes(asked.region))
    throw new ReplabError('no-such-region', {
      cluster: spec.name,
      region: asked.region,
      regions: regions.join(', '),
    });
  refuseTooLowLimits(spec.nodes.length + 1);
  const limit = asked.bandwidth === null ? null : parseCopyLimit(cluster, id, asked.bandwidth);
  const source = await members.findSource();
  const region = asked.region ?? regionOf(spec.regions, source);
  refuseIfEnded(cluster, signal);
  item({ progress: `starting ${id}` });
  const node = await roster.add(id, region);
  const event = events.append(id, 'node-added', {
    nodes: spec.nodes.join(),
    ...(region === null ? {} : { region }),
  });
  try {
    makePrivateDir(paths.nodeData(dir, id, diskOf(id)));
    await faults.fitToNodes(source);
    const fault = limit === null ? null : (await faults.inject({ fault: limit })).id;
    await members.admit?.(id);
    await node.start();
    roster.announce(null);
    await verifyLinks(cluster, isUndisturbed(cluster) ? [id] : []);
    await members.settle?.({ item });
    await cluster.sampler.fresh();
    return { changed: true, event, node: id, nodes: spec.nodes, region, fault };
  } catch (error) {
    // While the cluster goes down, the node stays. It joins at the next `up`.
    roster.changes.refuseIfClosed();
    await deleteNode(cluster, node, spec.options);
    throw error;
  }
}

/** Otherwise a new node may have a good reason to connect to no other one. */
function isUndisturbed({ record, nodes }: RunningCluster): boolean {
  return record.now.faults.length === 0 && nodes.every(({ state }) => state === 'running');
}

/** The node keeps its process and its data until the replicas no longer count on it. After an error they take it back. */
export async function removeNode(
  cluster: RunningCluster,
  node: ManagedNode,
  isForced: boolean,
  { item, signal }: MethodCall<'node-rm'>,
): Promise<Methods['node-rm']['result']> {
  const { spec, roster } = cluster;
  const { members } = cluster.operator;
  try {
    const {
      handedOver,
      options,
      moved = null,
    } = await members.release(node.id, {
      ...changeCallOf(cluster, { item, signal }),
      isForced,
      announce: () => roster.announce(node.id),
    });
    item({ progress: `stopping ${node.id}` });
    await node.stop();
    const deleted = await deleteNode(cluster, node, options, isForced);
    await members.settle?.({ item });
    return { changed: true, node: node.id, nodes: spec.nodes, handedOver, moved, ...deleted };
  } catch (error) {
    roster.announce(null);
    throw error;
  }
}

async function deleteNode(
  { roster, events, faults, sampler, spec, dir }: RunningCluster,
  node: ManagedNode,
  options: ModeOptions,
  forced = false,
): Promise<Pick<Methods['node-rm']['result'], 'event' | 'healed'>> {
  await roster.remove(node, options);
  const event = events.append(node.id, 'node-removed', {
    nodes: spec.nodes.join(),
    ...(forced && { forced }),
  });
  const healed = await faults.fitToNodes(null);
  await removeNodeHome(dir, node.id);
  await sampler.fresh();
  return { event, healed };
}

export function changeCallOf(
  cluster: RunningCluster,
  { item, signal }: Pick<ChangeCall, 'item' | 'signal'>,
): ChangeCall {
  return { item, signal, refuseIfEnded: () => refuseIfEnded(cluster, signal) };
}

function chooseName({ spec, record }: RunningCluster): NodeId {
  const refusal = (detail: string) => new ReplabError('too-many-nodes', { cluster: spec.name, detail });
  if (spec.nodes.length >= maxNodes) throw refusal(`A cluster has at most ${maxNodes} nodes`);
  const last = [...spec.nodes, ...(record.now.removed ?? [])].toSorted(compareNodes).at(-1)!;
  const name = `n${Number(last.slice(1)) + 1}`;
  if (!isNodeId(name)) throw refusal(`A name is never used twice, and ${last} was the last one`);
  return name;
}

function parseCopyLimit({ spec, kind }: RunningCluster, node: NodeId, rate: string): FaultParams {
  const others = spec.nodes;
  // A stream has no lanes, so there the limit also slows the log down.
  const lane = kind.engine.sendsFrames ? ['--lane', 'bulk'] : [];
  const words = [`${others.join()}:${node}`, '--bandwidth', rate, ...lane];
  const fault = parseFault('link', words, [...others, node]);
  if (typeof fault === 'string') throw usageError('node', `${fault}.`);
  return fault;
}

function refuseIfEnded({ roster, spec }: RunningCluster, signal: AbortSignal): void {
  roster.changes.refuseIfClosed();
  if (signal.aborted) throw new ReplabError('interrupted', { cluster: spec.name });
}
