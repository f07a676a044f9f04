import { firstLayout } from '../../../replication/layout.ts';
import { conflictPolicyOf } from '../../../replication/multi-leader/data/policies.ts';
import { findHome } from '../../../replication/multi-leader/homes.ts';
import type { RegionView } from '../../../replication/multi-leader/observer/regions.ts';
import { policyIn } from '../../../replication/multi-leader/settings.ts';
import { RegionMap } from '../../../replication/multi-leader/topology.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { isDown } from '../../../cluster/client/cluster-view.ts';
import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import { leavesValues, siblingsIn } from '../../../cluster/client/node-connection.ts';
import { regionConditions } from './conditions.ts';
import { readRegionSettings, regionOfNode, withRegions } from './view.ts';
import { clientEndpoint } from '../../../model/link-endpoint.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { troubleOf, checkCause, type FoundCause } from '../../../cluster/client/trouble.ts';
import { advise } from '../../../lib/advice.ts';

export const multiLeaderClient: ClientRules = {
  hasCommonLog: false,
  leader: null,
  losses: null,
  back: 'caught-up',
  chaosCommands: [],
  conditions: regionConditions,
  loadDataReader: async () => (await import('./stored-data.ts')).readRegionData,
  loadDiff: async () => (await import('./diff-regions.ts')).diffRegions,
  importLoadRules: async () => ({ planFinals: (await import('./finals.ts')).planRegionFinals }),
  whyNotKept: () =>
    'a node does not know what a session has seen at other nodes, so let the session stay with one leader (--region, or --at)',
  isOverruled: ({ options }, op, answered) =>
    conflictPolicyOf(policyIn(options)).ignoresCauses === true &&
    (op.kind === 'put' ? siblingsIn(answered) !== null : leavesValues(op, answered)),
  leavesValues,
  readTimestamps: async (...asked) => (await import('./read-timestamps.ts')).readRegionTimestamps(...asked),
  regional: {
    refusals: ['no-leader', 'fenced'],
    explain: explainRegions,
    readConflicts: async (...asked) => (await import('./list-conflicts.ts')).readRegionConflicts(...asked),
    nameBehindUnit: () => 'change',
    describeOutage(snapshot, word) {
      const region = withRegions(snapshot).regions.find(
        ({ name, nodes }) => name === word || nodes.includes(word),
      );
      return region?.leader === null ? `${region.name} has no leader, so its nodes get no writes` : null;
    },
    listGroups({ nodes, regions }) {
      const map = new RegionMap(firstLayout(nodes, regions?.of));
      return map.names.map((name) => map.nodesIn(name));
    },
    findHomeNodes(snapshot, key) {
      if (snapshot.options['avoid'] !== 'home') return [];
      const settings = readRegionSettings(snapshot);
      return settings.regions.nodesIn(findHome(settings, key));
    },
    sendsTo(snapshot, from, to) {
      const [a, b] = [regionOfNode(snapshot, from), regionOfNode(snapshot, to)];
      // The edges of a region without a leader end at a node that is down, so that screens show them as broken.
      const endOf = (region: RegionView) =>
        speakerOf(region) ?? snapshot.nodes.find((one) => region.nodes.includes(one.id) && isDown(one))?.id;
      if (from !== endOf(a)) return false;
      return a === b || (to === endOf(b) && !a.offline && !b.offline && a.sendsTo.includes(b.name));
    },
    expectsMessages(snapshot, node, from) {
      const [own, other] = [regionOfNode(snapshot, node), regionOfNode(snapshot, from)];
      if (own === other) return own.leader === node || own.leader === from;
      return own.leader === node && speakerOf(other) === from && !own.offline && !other.offline;
    },
  },
};

/** The leader, or the node that must be the leader although it does not answer. */
function speakerOf({ leader, nodes }: RegionView): NodeId | null {
  return nodes.length === 1 ? nodes[0]! : leader;
}

/** The cause of an error that comes from a region without a leader. Null: the error has another cause. */
function explainRegions(snapshot: Snapshot, { code, facts }: ReplabError): FoundCause | null {
  const { node } = facts;
  const { regions, cluster, nodes } = withRegions(snapshot);
  const home = code === 'not-home' ? findHome(readRegionSettings(snapshot), String(facts.key)) : null;
  const region = regions.find((one) =>
    home === null ? code === 'leader-unknown' && one.nodes.includes(String(node)) : one.name === home,
  );
  if (region === undefined) return null;
  const { name, leader } = region;
  if (leader !== null)
    return checkCause({
      writer: leader,
      ...troubleOf(leader, snapshot, home === null ? String(node) : clientEndpoint),
    });
  const candidate = nodes.find(({ id, role }) => region.nodes.includes(id) && role !== null)?.id;
  if (candidate === undefined)
    return checkCause({ ...troubleOf(region.nodes[0]!, snapshot, clientEndpoint) });
  return { because: `The region ${name} has no leader`, remedy: advise('promote', cluster, [candidate]) };
}
