/**
 * Decides whether a running node can get a write acknowledged, without making a write. This file works out which other
 * nodes can confirm one, from their processes and the faults in force. The mode then says whether those are enough.
 *
 * For example, n2 is killed and n3 has a full disk, so the leader n1 reaches no node. Under `--sync 1`, the obstacle is
 * `synchronous follower missing`. Both the health of a snapshot and the replay of a `run` use this rule.
 */
import type { Connectivity } from '../faults/connectivity.ts';
import type { ActiveFault } from '../faults/fault.ts';
import { judgeFlow } from '../faults/faults.ts';
import type { ClientEndpoint } from '../model/link-endpoint.ts';
import type { NodeId } from '../replication/node-id.ts';
import {
  describeObstacle,
  type ModePage,
  type WriteObstacle,
  type WriteSituation,
} from '../replication/status/mode-page.ts';
import type { NodeState } from '../replication/status/observer.ts';

/** One shard at one moment. */
export interface WritePath extends Pick<WriteSituation, 'options' | 'replicas' | 'regionOf'> {
  readonly page: ModePage;
  /** The processes of all members. */
  readonly states: ReadonlyMap<NodeId, NodeState>;
  readonly faults: readonly ActiveFault[];
  readonly links: Connectivity;
  /** It is enough that the clients at one of these endpoints can write. */
  readonly clients: readonly ClientEndpoint[];
  /** True if they can also send a write to any node that reaches the leader. */
  readonly writesAnywhere: boolean;
  /** How long a `lag` holds back a node's confirmations: 0 without one, and Infinity if it is paused. */
  measureLag(node: NodeId): number;
}

/** Null: a client can get a write acknowledged at `node`. */
export function findObstacleAt(node: NodeId, path: WritePath): WriteObstacle | null {
  const { states, faults, links, options, replicas, regionOf } = path;
  const members = [...states.keys()];
  const isNear = (id: NodeId): boolean => states.get(id) === 'running' && links.reaches(node, id);
  const entrances = path.writesAnywhere ? members.filter(isNear) : [node];
  if (!entrances.some((id) => hasClients(id, path)))
    return describeObstacle('clients cut off', 'blocked', `clients are cut off from ${node}`);
  if (findFullDisk(node, faults) !== undefined)
    return describeObstacle('disk full', 'refused', `the disk of ${node} is full`);

  const alive = members.filter((id) => id !== node && !['killed', 'stopped'].includes(states.get(id)!));
  const heard = alive.filter(isNear);
  const reached = heard.filter(
    (id) => findFullDisk(id, faults) === undefined && path.measureLag(id) < Infinity,
  );
  const situation = { node, members, alive, heard, reached, options, replicas, regionOf };
  return (
    path.page.findWriteObstacle?.({
      ...situation,
      measureRoundTrip: (id) => measureRoundTrip(node, id, path),
    }) ?? null
  );
}

function hasClients(node: NodeId, { clients, links, faults }: WritePath): boolean {
  return clients.some(
    (client) =>
      links.cutBy(client, node).length === 0 &&
      judgeFlow(faults, { from: client, to: node, direction: 'back' }).state === 'pass',
  );
}

/** The time in ms that faults add until `leader` has the confirmation of `peer`. */
function measureRoundTrip(leader: NodeId, peer: NodeId, path: WritePath): number {
  const { links, faults, options } = path;
  let linkMs = 0;
  for (const { delayMs, only } of [...links.shapeOf(leader, peer), ...links.shapeOf(peer, leader)])
    if (only === null) linkMs += delayMs;

  let diskMs = 0;
  for (const { params } of options['ack'] === 'received' ? [] : faults)
    if (params.kind === 'disk' && params.trouble === 'slow' && params.node === peer) diskMs = params.slowMs;

  // On a real engine, a lag that acts on the link is among its delays already.
  return Math.max(path.measureLag(peer), linkMs) + diskMs;
}

export function findFullDisk(node: NodeId, faults: readonly ActiveFault[]): ActiveFault | undefined {
  return faults.find(
    ({ params }) => params.kind === 'disk' && params.trouble === 'full' && params.node === node,
  );
}

/** A node that applies writes late still confirms them at once, unless `--ack applied` makes it wait. */
export function delaysConfirmations(by: 'apply' | 'link', options: WritePath['options']): boolean {
  return by === 'link' || options['ack'] === 'applied';
}
