/**
 * The checks of `node rm`: whether a shard can do without a node, and when the node's disk may be deleted.
 *
 * Example: with three nodes and `sync 2`, a write needs two followers. Removing n3 would leave only one, so the result is
 * the obstacle `node-needed`, with the advice `sync=1`.
 */
import type { NodeId } from '../../node-id.ts';
import { compareEpochs, formatEpoch, type Epoch } from '../../log/position.ts';
import { majorityOf } from '../../quorum.ts';
import { copiesRequired } from '../ack-rule.ts';
import { countsDisk, fullMembersOf } from '../membership.ts';
import { successorOf, type AnsweredNode } from './promotion.ts';
import { formatSync, readSettings, type SingleLeaderSettings } from '../settings.ts';

/** The replicas of a shard that answer, and the newest leader among them. */
export interface LedShard {
  readonly leader: AnsweredNode;
  readonly answered: readonly AnsweredNode[];
}

interface Shortfall {
  readonly detail: string;
  /** A node that would have to take part. */
  readonly awaited: NodeId;
}

interface RemainingCluster {
  /** The members after the removal. */
  readonly remaining: readonly NodeId[];
  /** The leader, and the nodes that it can count on now. */
  readonly working: readonly NodeId[];
  readonly sync: SingleLeaderSettings['sync'];
  readonly needsMajority: boolean;
}

export type Obstacle =
  | { readonly code: 'last-node' }
  /** `instead`: settings that work without the node. `needsAnyNode`: a new node could take its place. */
  | {
      readonly code: 'node-needed';
      readonly sync: string;
      readonly instead: string;
      readonly needsAnyNode: boolean;
    }
  | ({ readonly code: 'too-few-left' } & Shortfall);

/** The reason why a shard cannot do without a node; null if it can. */
export function findObstacle(node: NodeId, shard: LedShard): Obstacle | null {
  const { status, id: leader } = shard.leader;
  const { sync, failover } = readSettings(status.settings);
  const remaining = fullMembersOf(status.membership).filter((id) => id !== node);
  if (remaining.length === 0) return { code: 'last-node' };

  // The setting `sync` must stay valid.
  const working = listWorking(shard).map(({ id }) => id);
  const needed = { code: 'node-needed', sync: formatSync(sync) } as const;
  if (sync.kind === 'count' && sync.count >= remaining.length)
    return { ...needed, instead: `sync=${remaining.length - 1 || 'none'}`, needsAnyNode: true };
  if (sync.kind === 'node' && sync.node === node) {
    const other = remaining.find((id) => id !== leader && working.includes(id));
    return { ...needed, instead: `sync=${other ?? 'none on-sync-lost=block'}`, needsAnyNode: false };
  }

  const shortfall = findTooFewLeft(node, { remaining, working, sync, needsMajority: failover === 'quorum' });
  return shortfall && { code: 'too-few-left', ...shortfall };
}

/** Says which rule would lack working nodes without `node`. The removal of a node that does no work makes nothing worse. */
export function findTooFewLeft(
  node: NodeId,
  { remaining, working, sync, needsMajority }: RemainingCluster,
): Shortfall | null {
  if (!working.includes(node)) return null;
  const absent = remaining.filter((id) => !working.includes(id));
  const copies = copiesRequired(sync, remaining.length);
  const needs = [
    { by: 'The cluster', nodes: 1 },
    { by: 'A majority', nodes: needsMajority ? majorityOf(remaining.length) : 0 },
    { by: `The setting sync=${formatSync(sync)}`, nodes: copies.count + 1 },
  ];
  const unmet = needs.find(({ nodes }) => nodes > remaining.length - absent.length);
  if (unmet === undefined) return null;
  const detail = `${unmet.by} would need ${unmet.nodes} of ${remaining.join(', ')}, but ${absent.join(', ')} cannot take part`;
  return { detail, awaited: absent[0]! };
}

/**
 * Refuses a removal if the leader was replaced without noticing, and `node` may have the writes of its successor.
 * `newest` is the highest epoch that the shard is known to have reached.
 */
export function findNewerData(
  node: NodeId,
  { leader, answered }: LedShard,
  newest: Epoch | undefined,
): Obstacle | null {
  if (newest === undefined || compareEpochs(newest, leader.status.epoch) <= 0) return null;
  const status = answered.find(({ id }) => id === node)?.status;
  const hasNothingNewer = status !== undefined && compareEpochs(status.epoch, leader.status.epoch) <= 0;
  if (hasNothingNewer) return null;
  const detail = `${leader.id} has not heard of the epoch ${formatEpoch(newest)}, whose writes ${node} may have`;
  return { code: 'too-few-left', detail, awaited: node };
}

/** The follower that takes over from a leader that is removed. One exists if `findObstacle` has found nothing. */
export function chooseHeir(shard: LedShard): NodeId {
  return successorOf(listWorking(shard).filter(({ id }) => id !== shard.leader.id))!.id;
}

/**
 * Says what a removal still waits for; null once the node's disk may be deleted. The disk may hold one of the copies
 * that `sync` has promised, so the other nodes must first have enough copies of all entries up to the removal.
 *
 * If the node is down and too few others work, that wait is skipped. Otherwise two dead nodes could never be removed
 * under `sync=all`.
 */
export function findUnconfirmed(node: NodeId, shard: LedShard): Shortfall | null {
  const { id: leader, status } = shard.leader;
  const { membership, established, committed, settingsAt, followers } = status;
  const members = fullMembersOf(membership);
  const copies = copiesRequired(readSettings(status.settings).sync, members.length);

  const working = listWorking(shard).map(({ id }) => id);
  const canConfirm = working.length > copies.count && working.includes(copies.node ?? leader);
  const mustWaitForCopies = canConfirm || shard.answered.some(({ id }) => id === node);

  // The removal is the newest config entry, at the index `settingsAt`.
  const isLogged = !membership.members.includes(node);
  const isCommitted = committed.index >= settingsAt;
  if (established && !isLogged)
    return { detail: `${leader} did not write the change into its log`, awaited: leader };
  if (established && (isCommitted || !mustWaitForCopies)) return null;

  const confirmed = followers.filter(({ durable }) => durable.index >= settingsAt).map(({ id }) => id);
  const awaited = members.find((id) => id !== leader && !confirmed.includes(id)) ?? leader;
  return { detail: `${awaited} did not confirm the change in time`, awaited };
}

/** The leader, and the full members that it can count on now. */
function listWorking({ leader, answered }: LedShard): readonly AnsweredNode[] {
  const { membership, suspects, settings } = leader.status;
  return answered.filter(
    ({ id, status }) =>
      id === leader.id ||
      (countsDisk(membership, settings['failover'], status.disk) &&
        !suspects.includes(id) &&
        status.stopped === null &&
        !status.keptOut),
  );
}
