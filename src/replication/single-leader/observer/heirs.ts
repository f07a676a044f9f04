/**
 * Forecasts a failover from a snapshot. An *heir* is a follower that could lead if the leader failed now.
 *
 * Example: under quorum failover, `partition n1,n2/n3,n4,n5` leaves n2 up to date with the leader n1, and the others 64
 * entries behind. n2 cannot get three votes, so the heirs are n3, n4 and n5, and each of them loses 64 entries.
 */
import type { NodeId } from '../../node-id.ts';
import type { Heir, ShownShard } from '../../status/mode-picture.ts';
import type { LogReplicaReport } from './replica-view.ts';

type ShownNode = LogReplicaReport & { readonly id: NodeId };

export function forecastHeirs({
  cluster,
  replicas,
  writers,
  compared,
  reaches,
}: ShownShard): readonly Heir[] {
  const nodes = replicas as unknown as readonly ShownNode[];
  const voters = nodes.filter(({ id, member }) => member === 'full' && !writers.includes(id));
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
      hasDiverged: compared?.[id]?.result === 'diverged' || errant !== undefined,
    });
  }
  return heirs.toSorted((a, b) => a.loses - b.loses);
}

function canLead({ role, stopped, keptOut, hasSubset, copy, behind, lag, errant }: ShownNode): boolean {
  if (role !== 'follower' || stopped !== null || keptOut) return false;
  if (hasSubset || copy?.phase === 'copying') return false;
  // A log that is unrelated to that of the leader, or on an abandoned branch, loses against any other.
  return behind !== null && (lag.forked !== true || errant !== undefined);
}
