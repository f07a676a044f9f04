import { readdirSync } from 'node:fs';
import { tryOr } from '../../../lib/try-or.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { LeaderRecord } from '../../../cluster/state/cluster-record.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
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
