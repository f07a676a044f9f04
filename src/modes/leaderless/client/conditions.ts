import { count } from '../../../lib/text.ts';
import { chosen, firstMissing, type ConditionDefinition, unmet } from '../../../cluster/client/condition.ts';
import { readPlacement, readReplicaReport } from './view.ts';

export const leaderlessConditions = {
  'handed-off': {
    summary: 'no node that is up holds a hint: all were delivered or have expired (leaderless)',
    describe: () => 'no running node holds a hint',
    create: (named) => (snapshot) => {
      readPlacement(snapshot, 'hints');
      for (const node of chosen(snapshot.nodes, named)) {
        const report = readReplicaReport(node);
        if (report === null) return unmet(node.id, 'does not answer');
        const [first] = Object.entries(report.hints.homes);
        if (first !== undefined)
          return unmet(first[0], `has yet to get ${count(first[1], 'hint')} from ${node.id}`);
      }
      return null;
    },
  },
  moved: {
    summary: 'after `node add` or `node rm`, all keys are on their new nodes, and only there (leaderless)',
    describe: () => 'all keys are on their nodes',
    create: () => (snapshot) => {
      const { nodes, change } = readPlacement(snapshot).ring.layout;
      const moving = firstMissing(snapshot.nodes, ({ id }) => {
        if (!nodes.includes(id)) return 'has yet to get its keys';
        return change === null || change.to.includes(id) ? null : 'has yet to give its keys away';
      });
      return (
        moving ??
        firstMissing(chosen(snapshot.nodes, []), (node) =>
          readReplicaReport(node)?.leftover === 0 ? null : 'may still have keys that have moved',
        )
      );
    },
  },
} as const satisfies Record<string, ConditionDefinition>;
