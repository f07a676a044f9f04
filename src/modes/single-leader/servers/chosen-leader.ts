import { readdirSync } from 'node:fs';
import { tryOr } from '../../../lib/try-or.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { LeaderRecord } from '../../../cluster/state/cluster-record.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { Methods } from '../../../cluster/control/message.ts';
import { within } from '../../../cluster/os/poll.ts';
import { readDiskIncarnation, readDiskMember } from '../../../cluster/servers/disks/disk-incarnation.ts';
import { paths } from '../../../cluster/state/state-dir.ts';
import type { ServerNode } from '../../../cluster/servers/server.ts';
import type { LeaderControl } from '../../../cluster/servers/leader-control.ts';
import { readConfiguration } from '../../../cluster/supervisor/configuration.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';

/** With new data, the first node leads. */
export function readLeaderRecord({ record }: OperatorDependencies): LeaderRecord {
  const { writers, life: incarnation, nodes } = record.now;
  if (writers?.life === incarnation) return writers;
  return { life: incarnation, node: nodes[0]!.id, disk: nodes[0]!.disk, isElected: false, former: [] };
}

/** The previous leader stays among the former ones until it follows. */
export function recordLeader(dependencies: OperatorDependencies, node: NodeId, isElected: boolean): void {
  const { record, nodes } = dependencies;
  const before = readLeaderRecord(dependencies);
  const { disk } = nodes.find(({ id }) => id === node)!;
  const former = isElected ? [] : [...before.former, before.disk].filter((one) => one !== disk);
  record.change({ writers: { ...before, node, disk, isElected, former } });
}

export function recordFollower(dependencies: OperatorDependencies, disk: number): void {
  const before = readLeaderRecord(dependencies);
  if (!before.former.includes(disk)) return;
  dependencies.record.change({ writers: { ...before, former: before.former.filter((one) => one !== disk) } });
}

/** A Sentinel learns of a new leader from any other one that it reaches. */
export async function askSentinels(
  dependencies: OperatorDependencies,
): Promise<Methods['sentinels']['result']> {
  const { node: leader } = readLeaderRecord(dependencies);
  const living = dependencies.nodes.filter(({ process }) => process?.control);
  const answers = await Promise.all(
    living.map(async ({ process, state }) => {
      const naming = state === 'running' && (process!.control as LeaderControl).namesLeader?.(leader);
      return await within(Promise.resolve(naming ?? true), 300).catch(() => false);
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

/** Decides the role in which a server starts. */
export function planServerStart(
  dependencies: OperatorDependencies,
  id: NodeId,
  control: LeaderControl,
): Pick<ServerNode, 'source' | 'leads'> {
  const { nodes, spec } = dependencies;
  const chosen = readLeaderRecord(dependencies);
  const { disk } = nodes.find((node) => node.id === id)!;
  if (control.elect === undefined || control.needsAdmission === true) refuseIfAllWiped(dependencies);
  const asLeader = { source: null, leads: true };
  if (id !== chosen.node) {
    const isUnfenced = readConfiguration(dependencies).options['fencing'] === 'off';
    if (isUnfenced && chosen.former.includes(disk)) return asLeader;
    recordFollower(dependencies, disk);
    return { source: chosen.node, leads: false };
  }
  if (disk === chosen.disk || control.elect !== undefined) return asLeader;
  if (nodes.length === 1) {
    recordLeader(dependencies, id, false);
    return asLeader;
  }
  throw new ReplabError('unsupported', {
    cluster: spec.name,
    detail: `${id} was the leader, and has another disk now. If it led again, its followers would discard their data`,
    advice: `Choose a new leader first: \`replab failover -c ${spec.name}\`, then \`replab start -c ${spec.name} ${id}\`.`,
  });
}

/** Each server would wait for the data of another one. */
function refuseIfAllWiped({ nodes, record, spec }: OperatorDependencies): void {
  if (nodes.length === 1 || record.now.servedLife !== record.now.life) return;
  if (!nodes.every(({ storage }) => tryOr(() => readdirSync(storage.dir).length === 0, false))) return;
  throw new ReplabError('unsupported', {
    cluster: spec.name,
    detail: 'The disks of all nodes were wiped, so no cluster is left that a node could join',
    advice: `Begin a new one at the same addresses: \`replab reset -c ${spec.name}\`.`,
  });
}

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
  const [copy, own] = [
    paths.savedDisk(record.dir, id, name),
    nodes.find((node) => node.id === id)!.storage.dir,
  ];
  const saved = readDiskIncarnation(copy);
  const others = nodes.filter((node) => node.id !== id && node.process !== null);
  if (saved === null || others.length === 0) return;
  const wasReset = others.every(({ storage }) => (readDiskIncarnation(storage.dir) ?? saved) !== saved);
  const wasReplaced =
    readDiskIncarnation(own) === saved && ![null, readDiskMember(copy)].includes(readDiskMember(own));
  if (!wasReset && !wasReplaced) return;
  throw new ReplabError('unsupported', {
    cluster: spec.name,
    detail: `A ${wasReset ? 'reset' : 'wipe'} lies between the copy ${name} of ${id} and the data of the running nodes`,
    advice: 'Stop all nodes, restore a copy from the same time on each, and then start them.',
  });
}
