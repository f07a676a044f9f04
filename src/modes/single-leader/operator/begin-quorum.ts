import type { NodeId } from '../../../replication/node-id.ts';
import { fullMembersOf } from '../../../replication/single-leader/membership.ts';
import type { AnsweredNode } from '../../../replication/single-leader/operator/promotion.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import { growingPause } from '../../../cluster/os/growing-pause.ts';
import { logsOf } from './logs.ts';
import { describeLimit } from '../../../cluster/control/errors/facts.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';

type ShardLeader = AnsweredNode & { readonly shard: number };

const confirmMs = 10_000;

/**
 * A member that misses the change to quorum failover can still become the leader without votes, and undo writes that a
 * majority has acknowledged. So every member must take part in this change.
 */
export function refuseAbsentMembers(dependencies: OperatorDependencies, { id, status }: ShardLeader): void {
  const reaches = dependencies.faults.readCuts();
  const members = fullMembersOf(status.membership);
  const absent = dependencies.nodes.find(
    (node) =>
      node.id !== id && members.includes(node.id) && (node.state !== 'running' || !reaches(id, node.id)),
  );
  if (absent !== undefined)
    throw new ReplabError('member-absent', { cluster: dependencies.spec.name, awaited: absent.id });
}

/** `leader` and `answered` are from before the change. */
export async function awaitQuorumEverywhere(
  { sampler, spec }: OperatorDependencies,
  leader: ShardLeader,
  answered: readonly AnsweredNode[],
): Promise<void> {
  // An earlier command may have timed out. Its repetition waits for the members that are known to lack the change.
  const isRepeated = usesQuorum(leader);
  const lacking = answered
    .filter((node) => node.status.settingsAt > 0 && !usesQuorum(node))
    .map(({ id }) => id);
  const open = new Set<NodeId>(
    fullMembersOf(leader.status.membership).filter((id) => !isRepeated || lacking.includes(id)),
  );
  const haveAll = async (): Promise<boolean> => {
    for (const node of logsOf((await sampler.fresh()).reports, leader.shard))
      if (usesQuorum(node) && (isRepeated || node.status.settingsAt > leader.status.settingsAt))
        open.delete(node.id);
    return open.size === 0;
  };
  await pollUntil(haveAll, { pauseMs: growingPause(10), withinMs: confirmMs });
  const [awaited] = open;
  if (awaited === undefined) return;
  const what = `The leader has the new settings, but sending them to ${awaited}`;
  throw new ReplabError('timeout', {
    cluster: spec.name,
    what,
    ...describeLimit(confirmMs),
    awaited,
    // The limit is fixed, so a longer --timeout would not help.
    alternative: `The change is complete after \`replab wait -c ${spec.name} caught-up\`.`,
  });
}

function usesQuorum({ status }: AnsweredNode): boolean {
  return status.settings['failover'] === 'quorum';
}
