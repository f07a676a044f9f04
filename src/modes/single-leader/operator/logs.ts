import type { NodeId } from '../../../replication/node-id.ts';
import type { AnsweredNode } from '../../../replication/single-leader/operator/promotion.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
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
