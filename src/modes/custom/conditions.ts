import {
  chosen,
  firstMissing,
  unmet,
  type Condition,
  type ConditionDefinition,
} from '../../cluster/client/condition.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import type { NodeView, Snapshot } from '../../model/snapshot.ts';
import { outdatedClause, unnamedRole, type CustomReplicaReport } from '../../replication/custom/observer.ts';
import { conditions } from '../conditions.ts';

const fields = {
  role: ({ role }: NodeView): boolean => role !== unnamedRole,
  position: ({ behind }: NodeView): boolean => behind !== null,
  values: ({ keys }: NodeView): boolean => keys !== null,
};

/** Refuses to wait for a field that no node prints, because more time would not help. */
function requirePrinted(field: keyof typeof fields, condition: Condition): Condition {
  return (snapshot) => {
    const answering = snapshot.nodes.filter(({ role }) => role !== null);
    if (answering.length === 0) return unmet(null, 'no node answers');
    if (answering.some(fields[field])) return condition(snapshot);
    const advice = '`replab help own-nodes` shows the line with which a program tells its state.';
    throw new ReplabError('unsupported', {
      cluster: snapshot.cluster,
      detail: `No node has printed its ${field}`,
      advice,
    });
  };
}

export function findLeader({ health }: Snapshot): string | undefined {
  return health.shards[0]!.roles['leader']?.[0];
}

/** The conditions of `wait` that rest on what the user's program prints about itself. */
export const customConditions: Readonly<Record<string, Omit<ConditionDefinition, 'summary'>>> = {
  converged: { create: (nodes, kind) => requirePrinted('values', conditions.converged.create(nodes, kind)) },
  'caught-up': {
    create: (nodes) =>
      requirePrinted(
        'position',
        (snapshot) =>
          // Any node may be further than it has said.
          firstMissing(snapshot.nodes, (node) =>
            (node as Partial<CustomReplicaReport>).isOutdated === true ? outdatedClause : null,
          ) ??
          firstMissing(chosen(snapshot.nodes, nodes), ({ behind }) =>
            behind === 0 ? null : behind === null ? 'has printed no position' : `is ${behind} behind`,
          ),
      ),
    describe: () => 'caught up',
  },
  leader: {
    create: (nodes) =>
      requirePrinted('role', (snapshot) => {
        const leader = findLeader(snapshot);
        if (leader === undefined) return unmet(null, 'no node says that it leads');
        return nodes.length === 0 || nodes.includes(leader)
          ? null
          : unmet(null, `${leader} says that it leads`);
      }),
    describe: (snapshot) => `${findLeader(snapshot)} says that it leads`,
  },
};
