import { count } from '../../../lib/text.ts';
import type { NodeView } from '../../../model/snapshot.ts';
import { nodeList, type NodeId } from '../../../replication/node-id.ts';
import {
  countLacking,
  joinClocks,
  type VersionVector,
} from '../../../replication/causality/version-vector.ts';
import { isDown } from '../../../cluster/client/cluster-view.ts';
import {
  chosen,
  unmetIfOutdated,
  firstMissing,
  type Condition,
  unmet,
} from '../../../cluster/client/condition.ts';
import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import { hasTrouble, readHave, regionOfNode, withRegions } from './view.ts';

/** The meaning that some conditions have with several leaders. */
export const regionConditions: NonNullable<ClientRules['conditions']> = {
  'caught-up': { create: caughtUp, describe: () => 'caught up' },
  leader: {
    create: (named) => (snapshot) => {
      const unled = withRegions(snapshot).regions.find(({ leader }) => leader === null);
      if (named.length === 0)
        return unled === undefined
          ? unmetIfOutdated(snapshot)
          : unmet(null, `the region ${unled.name} has no leader`);
      return (
        unmetIfOutdated(snapshot, named) ??
        firstMissing(chosen(snapshot.nodes, named), ({ id }) =>
          regionOfNode(snapshot, id).leader === id ? null : 'does not lead its region',
        )
      );
    },
    describe: ({ health }) => `the leaders are ${nodeList(health.shards[0]!.writers)}`,
  },
  'no-leader': {
    create:
      () =>
      ({ nodes }) =>
        firstMissing(nodes, ({ role }) => (role === 'leader' ? 'leads' : null)),
  },
};

/** Each node adds to the mark once, when it is first seen. So the wait can end while writes go on. */
function caughtUp(named: readonly NodeId[]): Condition {
  const marks = new Map<NodeId, VersionVector>();
  return (snapshot) => {
    const isReady = (node: NodeView): boolean =>
      node.role !== null && !hasTrouble(node, 'rewinding', 'copying', 'salvaging');
    for (const node of snapshot.nodes)
      if (isReady(node) && !marks.has(node.id)) marks.set(node.id, readHave(node));
    const mark = [...marks.values()].reduce(joinClocks, []);
    const unseen = snapshot.nodes.find(
      ({ id, state, role }) => state === 'running' && role === null && !marks.has(id),
    );
    if (unseen !== undefined) return unmet(unseen.id, 'does not answer');
    if (snapshot.nodes.every(isDown)) return unmet(null, 'all nodes are down');
    return (
      unmetIfOutdated(snapshot) ??
      firstMissing(chosen(snapshot.nodes, named), (node) => {
        if (node.role === null) return node.state === 'running' ? 'does not answer' : `is ${node.state}`;
        if (!isReady(node)) return `is still ${node.troubles!.join(' and ')}`;
        const lacks = countLacking(readHave(node), mark);
        return lacks === 0 ? null : `lacks ${count(lacks, 'change')}`;
      })
    );
  };
}
