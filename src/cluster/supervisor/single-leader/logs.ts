import type { AnsweredNode } from '../../../replication/single-leader/operator/promotion.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import { answersOf, type Round } from '../sampler.ts';

/** The replicas of one shard. In the mode `single-leader`, every status is a `SingleLeaderStatus`. */
export function logsOf(reports: Round['reports'], shard: number): readonly AnsweredNode[] {
  return answersOf(reports, shard).map(({ id, status }) => ({ id, status: status as SingleLeaderStatus }));
}
