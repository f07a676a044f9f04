import type { NodeId } from '../../../replication/node-id.ts';
import { newestLeader, type AnsweredNode } from '../../../replication/single-leader/operator/promotion.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import { shardsOf } from '../../../replication/shard.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import { answersOf, type Round } from '../../../cluster/supervisor/status/sampler.ts';

/** The replicas of one shard. `among`: the nodes that share a log, if not all do. Each has a `SingleLeaderStatus`. */
export function logsOf(
  reports: Round['reports'],
  shard: number,
  among?: readonly NodeId[],
): readonly AnsweredNode[] {
  return answersOf(reports, shard)
    .filter(({ id }) => among?.includes(id) ?? true)
    .map(({ id, status }) => ({ id, status: status as SingleLeaderStatus }));
}

/** A fresh round of probes. It waits for stalled nodes only if a shard shows no leader. */
export async function probeLeaders({ sampler, spec, nodes }: OperatorDependencies): Promise<Round> {
  const round = await sampler.fresh();
  const hasLeaders = shardsOf(spec.shards).every(
    (shard) => newestLeader(logsOf(round.reports, shard)) !== null,
  );
  return hasLeaders ? round : await sampler.freshFrom(nodes);
}
