/** The checks before `disk restore` on a real engine, and the step after it. */
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { readDiskIncarnation, readDiskMember } from '../../../cluster/servers/disks/disk-incarnation.ts';
import { paths } from '../../../cluster/state/state-dir.ts';
import type { ClusterOperator, OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { readLeaderRecord } from './chosen-leader.ts';
import { pollAllServers, pollServers } from './round-snapshot.ts';

const electionMs = 15_000;

/** A restore restarts a node that runs. The leader would stop, and then be refused. */
export function refuseLeaderDisk(dependencies: OperatorDependencies, id: NodeId): void {
  const { nodes, spec } = dependencies;
  const { node, isElected } = readLeaderRecord(dependencies);
  const runs = nodes.some((one) => one.id === id && one.process !== null);
  if (id !== node || isElected || !runs || nodes.length === 1) return;
  throw new ReplabError('unsupported', {
    cluster: spec.name,
    detail: `${id} is the leader. If it led with an older disk, its followers would discard their data`,
    advice: `Let another node lead first: \`replab switchover -c ${spec.name}\`.`,
  });
}

/** After a reset, Raft uses the same terms and indexes for other entries. After a wipe, the copy is of a removed member. */
export function refuseOtherHistory(
  { nodes, record, spec }: OperatorDependencies,
  id: NodeId,
  name: string,
): void {
  const copy = paths.savedDisk(record.dir, id, name);
  const own = nodes.find((node) => node.id === id)!.storage.dir;
  const saved = readDiskIncarnation(copy);
  const others = nodes.filter((node) => node.id !== id && node.process !== null);
  if (saved === null || others.length === 0) return;
  const wasReset = others.every(({ storage }) => (readDiskIncarnation(storage.dir) ?? saved) !== saved);
  const member = readDiskMember(own);
  const wasWiped = readDiskIncarnation(own) === saved && member !== null && member !== readDiskMember(copy);
  if (!wasReset && !wasWiped) return;
  throw new ReplabError('unsupported', {
    cluster: spec.name,
    detail: `A ${wasReset ? 'reset' : 'wipe'} lies between the copy ${name} of ${id} and the data of the running nodes`,
    advice: 'Stop all nodes, restore a copy from the same time on each, and then start them.',
  });
}

/** Makes a leader forget the progress of its followers: it hands over, and takes over again. */
export async function renewTerm(
  dependencies: OperatorDependencies,
  promote: ClusterOperator['promote'],
): Promise<void> {
  const { leader: old, servers } = await pollAllServers(dependencies);
  if (servers[0]?.control.remembersProgress !== true) return;
  if (old === null) {
    // The restored node could vote for a candidate that lacks committed entries, so the others elect first if they can.
    if (servers.length > dependencies.nodes.length / 2)
      await pollServers(dependencies, electionMs, ({ leader }) => leader !== null);
    return;
  }
  try {
    for (const node of [null, old.id]) await promote({ way: 'switchover', node, force: false });
  } catch {
    // A leader without a successor has no majority, and soon steps down.
    await pollServers(
      dependencies,
      electionMs,
      ({ leader }) => leader?.status.epochNumber !== old.status.epochNumber,
    );
  }
}
