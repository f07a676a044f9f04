import type { Methods } from '../../../cluster/control/message.ts';
import { within } from '../../../cluster/os/poll.ts';
import type { LeaderControl } from '../../../cluster/servers/leader-control.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { readLeaderRecord } from './chosen-leader.ts';

const answerMs = 300;

/** A Sentinel learns of a new leader from any other one that it reaches. */
export async function askSentinels(
  dependencies: OperatorDependencies,
): Promise<Methods['sentinels']['result']> {
  const { node: leader } = readLeaderRecord(dependencies);
  const living = dependencies.nodes.filter(({ process }) => process?.control);
  const answers = await Promise.all(
    living.map(async ({ process, state }) => {
      if (state !== 'running') return false;
      const { namesLeader } = process!.control as LeaderControl;
      if (namesLeader === undefined) return true;
      return await within(namesLeader(leader), answerMs).catch(() => false);
    }),
  );
  const stale = living.filter((_, i) => !answers[i]);
  const sources = living.filter(({ id }, i) => answers[i] === true || id === leader);
  const hearsSource = (node: NodeId): boolean =>
    sources.some(({ id }) => id === node || dependencies.faults.linksPass(id, node));
  return {
    stale: stale.map(({ id }) => id),
    canLearn: stale.some(({ id, state }) => state === 'running' && hearsSource(id)),
  };
}
