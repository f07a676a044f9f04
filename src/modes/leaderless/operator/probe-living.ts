import type { LivingNode } from '../../../replication/leaderless/move-plan.ts';
import type { LeaderlessStatus } from '../../../replication/leaderless/status.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';

export async function probeLiving({ nodes, sampler }: OperatorDependencies): Promise<readonly LivingNode[]> {
  const { reports } = await sampler.fresh();
  return nodes.flatMap(({ id, disk, process }) => {
    const report = reports.get(id);
    const status = report?.disk === disk ? (report.replicas[0] as LeaderlessStatus) : null;
    return process === null ? [] : [{ id, disk, status }];
  });
}
