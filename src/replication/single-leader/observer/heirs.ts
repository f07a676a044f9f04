/**
 * Forecasts a failover from a snapshot. An *heir* is a follower that could lead if the leader failed now.
 *
 * Example: under quorum failover, `partition n1,n2/n3,n4,n5` leaves n2 up to date with the leader n1, and the others 64
 * entries behind. n2 cannot get three votes, so the heirs are n3, n4 and n5, and each of them loses 64 entries.
 */
import type { NodeId } from '../../node-id.ts';
import type { Heir, ShownShard } from '../../status/mode-picture.ts';
import { ordinaryLagMs } from '../../status/observer.ts';
import type { ModeOptions } from '../../protocol.ts';
import { copiesRequired } from '../ack-rule.ts';
import { readSettings } from '../settings.ts';
import type { LogReplicaReport } from './replica-view.ts';

type ShownNode = LogReplicaReport & { readonly id: NodeId };

/**
 * The heirs, the smallest loss first. `canBypassSync`: a client can get an acknowledgement without the copies that
 * `sync` asks for.
 */
export function forecastHeirs(
  { cluster, replicas, writers, compared, reaches }: ShownShard,
  canBypassSync: boolean,
): readonly Heir[] {
  const nodes = replicas as unknown as readonly ShownNode[];
  const voters = nodes.filter(({ id, member }) => member === 'full' && !writers.includes(id));
  const leader = nodes.find(({ id }) => id === writers[0]);
  const votesNeeded = Number(cluster['votesNeeded'] ?? 0);

  const heirs: Heir[] = [];
  // Among equal losses, the node that has applied most comes first.
  for (const node of voters.filter(canLead).toSorted((a, b) => a.behind! - b.behind!)) {
    const { id, lag, shortfall, errant } = node;
    const votes = voters.filter((voter) => voter === node || reaches(id, voter.id)).length;
    if (votes < votesNeeded) continue;
    heirs.push({
      id,
      loses: lag.entries ?? lag.bytes ?? shortfall?.atLeast ?? 0,
      hasAcknowledged:
        !canBypassSync && leader !== undefined && hasAcknowledged(node, leader, voters, cluster),
      hasDiverged: compared?.[id]?.result === 'diverged' || errant !== undefined,
    });
  }
  return heirs.toSorted((a, b) => a.loses - b.loses);
}

/**
 * Whether a follower is sure to have every acknowledged write. If k followers must have a write before it is
 * acknowledged, that holds unless k other followers may be ahead of this one.
 */
function hasAcknowledged(
  node: ShownNode,
  leader: ShownNode,
  followers: readonly ShownNode[],
  cluster: ShownShard['cluster'],
): boolean {
  const lackOf = ({ lag }: ShownNode): number => lag.entries ?? lag.bytes ?? Infinity;
  // A long lag may date from before `sync` was set, so the missing writes may have been acknowledged. That is ruled out
  // if the follower lacks no more writes than still wait at the leader.
  const isOldLag = (node.lag.receivedMs ?? Infinity) >= ordinaryLagMs && lackOf(node) > leader.pending;
  if (leader.degraded || leader.losesAtKill === true || isOldLag) return false;

  const members = (cluster['nodes'] as readonly unknown[]).length;
  const { sync } = readSettings(cluster['options'] as ModeOptions);
  const required = copiesRequired(sync, members);
  const notAhead = followers.filter((other) => lackOf(other) >= lackOf(node));
  if (required.node !== null && required.node !== leader.id)
    return notAhead.some(({ id }) => id === required.node);
  return members - 1 - notAhead.length < required.count;
}

function canLead({ role, stopped, keptOut, hasSubset, copy, behind, lag, errant }: ShownNode): boolean {
  if (role !== 'follower' || stopped !== null || keptOut) return false;
  if (hasSubset || copy?.phase === 'copying') return false;
  // A log that is unrelated to that of the leader, or on an abandoned branch, loses against any other. A MySQL follower
  // that merely has `errant` transactions (ones that the leader lacks) can still lead.
  return behind !== null && (lag.forked !== true || errant !== undefined);
}
