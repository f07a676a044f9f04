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
import type { ModePage, WriteObstacle, WriteSituation } from '../replication/status/mode-page.ts';
import type { NodeState } from '../replication/status/observer.ts';

/** One shard at one moment. */
export interface WritePath extends Pick<WriteSituation, 'options' | 'replicas'> {
  readonly page: ModePage;
  /** The processes of all members. */
  readonly states: ReadonlyMap<NodeId, NodeState>;
  readonly faults: readonly ActiveFault[];
  readonly links: Connectivity;
  /** It is enough that the clients at one of these endpoints can write. */
  readonly clients: readonly ClientEndpoint[];
  /** How long a `lag` holds back a node's confirmations: 0 without one, and Infinity if it is paused. */
  measureLag(node: NodeId): number;
}

/** Null: a client can get a write acknowledged at `node`. */
export function findObstacleAt(node: NodeId, path: WritePath): WriteObstacle | null {
  const { states, faults, links, options, replicas } = path;
  const isConnected = (client: ClientEndpoint): boolean =>
    links.cutBy(client, node).length === 0 &&
    judgeFlow(faults, { from: client, to: node, direction: 'back' }).state === 'pass';
  if (!path.clients.some(isConnected))
    return { why: 'clients cut off', text: `writes are blocked: clients are cut off from ${node}` };
  if (findFullDisk(node, faults) !== undefined)
    return { why: 'disk full', text: `writes are refused: the disk of ${node} is full` };

  const members = [...states.keys()];
  const alive = members.filter((id) => id !== node && !['killed', 'stopped'].includes(states.get(id)!));
  const heard = alive.filter(
    (id) =>
      states.get(id) === 'running' &&
      findFullDisk(id, faults) === undefined &&
      links.cutBy(node, id).length + links.cutBy(id, node).length === 0,
  );
  const reached = heard.filter((id) => path.measureLag(id) < Infinity);
  const measureRoundTrip = (id: NodeId): number => {
    const delays = [...links.shapeOf(node, id), ...links.shapeOf(id, node)].map(({ delayMs }) => delayMs);
    // A lag that acts on the link is among these delays already.
    return Math.max(
      path.measureLag(id),
      delays.reduce((sum, ms) => sum + ms, 0),
    );
  };
  const situation = { node, members, alive, heard, reached, options, replicas, measureRoundTrip };
  return path.page.findWriteObstacle?.(situation) ?? null;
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
