import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import { multiLeaderClient } from '../client/client-rules.ts';
import { regionConditions } from '../client/conditions.ts';
import { serverClientRules } from '../../../cluster/client/servers/server-rules.ts';
import { count } from '../../../lib/text.ts';
import { measureLack } from '../../../replication/multi-leader/servers/round.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { isDown } from '../../../cluster/client/cluster-view.ts';
import { chosen, firstMissing, type Condition, unmet } from '../../../cluster/client/condition.ts';
import type { MeshSnapshot } from './view.ts';

const regional = multiLeaderClient.regional!;

/** Database servers that all take writes. The snapshot shows each of them as a region of its own. */
export const meshClient: ClientRules = {
  ...multiLeaderClient,
  ...serverClientRules,
  lacksPositions: true,
  conditions: { ...regionConditions, 'caught-up': { create: meshCaughtUp, describe: () => 'caught up' } },
  chooseLog: ({ nodes }, named) =>
    nodes.find(({ id, role }) => (named === null ? role !== null : id === named)) ?? nodes[0]!,
  isOverruled: () => false,
  leavesValues: () => false,
  regional: {
    ...regional,
    explain: () => null,
    readConflicts: async (...asked) => (await import('./conflicts.ts')).readMeshConflicts(...asked),
    nameBehindUnit: (snapshot) => (snapshot as MeshSnapshot).unit,
    describeOutage: () => null,
    listGroups: ({ nodes }) => nodes.map((node) => [node]),
    expectsMessages: (snapshot, node, from) => regional.sendsTo(snapshot, from, node),
  },
};

/** Each origin adds to the mark once, when it first answers. So the wait can end while writes go on. */
function meshCaughtUp(named: readonly NodeId[]): Condition {
  const marks: Record<NodeId, number> = {};
  return (snapshot) => {
    const { nodes, origins, unit } = snapshot as MeshSnapshot;
    // A node that has not read all its data yet would give too low a mark.
    for (const { id, behind } of nodes) if (behind !== null) marks[id] ??= origins[id] ?? 0;
    const unseen = nodes.find(({ id, state }) => state === 'running' && marks[id] === undefined);
    if (unseen !== undefined)
      return unmet(
        unseen.id,
        unseen.role === null ? 'does not answer' : 'is not compared with the others yet',
      );
    if (nodes.every(isDown)) return unmet(null, 'all nodes are down');
    return firstMissing(chosen(nodes, named), ({ id, state, have, sources, behind, unsent }) => {
      if (have === null) return state === 'running' ? 'does not answer' : `is ${state}`;
      const lacks = measureLack(id, have, { ...origins, ...marks });
      if (lacks === 0) return null;
      // The positions of servers with revisions are no count of writes.
      if (unsent !== undefined)
        return behind
          ? `lacks ${count(behind, unit)}`
          : 'may lack writes that a node had when the wait began';
      const halted = sources?.find(({ halt }) => halt !== null);
      return halted === undefined
        ? `lacks ${count(lacks, unit)}`
        : `has halted at a transaction from ${halted.node}: ${halted.halt}`;
    });
  };
}
