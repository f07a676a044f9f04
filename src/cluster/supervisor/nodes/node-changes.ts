/**
 * The steps of `replab node add` and `replab node rm` that all modes share. The supervisor changes the list of nodes and their
 * processes. The mode's operator (`members`) changes the membership among the replicas.
 *
 * For example, `node add` on n1, n2 and n3 records n4, opens its links, and starts it with an empty disk.
 */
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
import { removeNodeDir } from './node-disk.ts';
import type { ManagedNode } from './node.ts';
import type { ChangeCall } from '../operator.ts';
import { verifyLinks } from '../start/verify-links.ts';

/** A node that cannot start is removed again. */
export async function addNode(
  cluster: RunningCluster,
  request: Methods['node-add']['params'],
  { item, signal }: MethodCall<'node-add'>,
): Promise<Methods['node-add']['result']> {
  const { spec, roster, faults, events, dir } = cluster;
  const { members } = cluster.operator;
  const id = chooseName(cluster);
  const regions = regionNames(spec.regions);
  if (request.region !== null && !regions.includes(request.region))
    throw new ReplabError('no-such-region', {
      cluster: spec.name,
      region: request.region,
      regions: regions.join(', '),
    });
  refuseTooLowLimits(spec.nodes.length + 1);
  const limit = request.bandwidth === null ? null : parseCopyLimit(cluster, id, request.bandwidth);
  const source = await members.findSource();
  const region = request.region ?? regionOf(spec.regions, source);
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

/** Only without faults, and with all nodes running, can a new node be required to connect to another one. */
function isUndisturbed({ record, nodes }: RunningCluster): boolean {
  return record.now.faults.length === 0 && nodes.every(({ state }) => state === 'running');
}

/** The node keeps its process and data until the replicas no longer need it. After an error it is a member again. */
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
  await removeNodeDir(dir, node.id);
  await sampler.fresh();
  return { event, healed };
}

export function changeCallOf(
  cluster: RunningCluster,
  { item, signal }: Pick<ChangeCall, 'item' | 'signal'>,
): ChangeCall {
  return { item, signal, refuseIfEnded: () => refuseIfEnded(cluster, signal) };
}

/** A name is never used twice, so the id of a disk is not either. After n3 was removed, the next node is n4. */
function chooseName({ spec, record }: RunningCluster): NodeId {
  const refusal = (detail: string) => new ReplabError('too-many-nodes', { cluster: spec.name, detail });
  if (spec.nodes.length >= maxNodes) throw refusal(`A cluster has at most ${maxNodes} nodes`);
  const last = [...spec.nodes, ...(record.now.removed ?? [])].toSorted(compareNodes).at(-1)!;
  const name = `n${Number(last.slice(1)) + 1}`;
  if (!isNodeId(name)) throw refusal(`A name is never used twice, and ${last} was the last one`);
  return name;
}

/** The fault for `node add --bandwidth`, which slows the new node's copy of the data. */
function parseCopyLimit({ spec, kind }: RunningCluster, node: NodeId, rate: string): FaultParams {
  const others = spec.nodes;
  // Only built-in nodes send copies on a lane of their own. On a real engine, the limit also slows the log down.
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
