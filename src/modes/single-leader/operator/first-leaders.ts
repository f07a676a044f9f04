import type { NodeId } from '../../../replication/node-id.ts';
import {
  successorOf,
  wasBrokenOff,
  type AnsweredNode,
} from '../../../replication/single-leader/operator/promotion.ts';
import { shardsOf } from '../../../replication/shard.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import type { Round } from '../../../cluster/supervisor/status/sampler.ts';
import { growingPause } from '../../../cluster/os/growing-pause.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';
import { logsOf } from './logs.ts';

/** A slow node may be the only one with the data, so the supervisor waits this long for the answers of all nodes. */
const askMs = 30_000;

/** The shards in which no disk knows an epoch, because they have never had a leader. */
export async function shardsWithoutEpoch({
  sampler,
  nodes,
  spec,
}: OperatorDependencies): Promise<readonly number[]> {
  const ask = async (): Promise<readonly (boolean | null)[]> => {
    const { reports } = await sampler.fresh();
    return shardsOf(spec.shards).map((shard) => knowNoEpoch(nodes.length, logsOf(reports, shard)));
  };
  const known = await pollUntil(ask, {
    pauseMs: growingPause(5 + nodes.length),
    withinMs: askMs,
    isDone: (answers) => !answers.includes(null) || nodes.some((node) => node.process === null),
  });
  return shardsOf(spec.shards).filter((shard) => known[shard] === true);
}

/**
 * True if no disk knows an epoch; null if it is too early to say. A node that has not answered may have all the data.
 * If n1 was wiped and became the leader, these data would be lost.
 */
export function knowNoEpoch(nodes: number, answered: readonly AnsweredNode[]): boolean | null {
  if (answered.some(({ status }) => status.epoch.number > 0)) return false;
  return answered.length === nodes ? true : null;
}

/**
 * The shards whose last promotion was interrupted, each with the node that has the most entries and must become the
 * leader.
 */
export function brokenPromotions(
  { nodes, spec }: OperatorDependencies,
  { reports }: Round,
): readonly { readonly node: NodeId; readonly shard: number }[] {
  if (reports.size < nodes.length) return [];
  return shardsOf(spec.shards).flatMap((shard) => {
    const answered = logsOf(reports, shard);
    const next = wasBrokenOff(answered) ? successorOf(answered) : null;
    // With automatic failover the nodes choose a leader themselves.
    return next?.status.settings['failover'] !== 'manual' ? [] : [{ node: next.id, shard }];
  });
}
