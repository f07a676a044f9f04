import type { ClusterLogin } from '../../../cluster/client/cluster-connection.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { conflictPolicyOf, type ConflictRules } from '../../../replication/multi-leader/data/policies.ts';
import { showKey } from '../../../replication/multi-leader/data/views.ts';
import { isDivergenceRemembered } from '../../../replication/status/observer.ts';
import { registerValue, type FinalPage } from '../../../verify/history/value.ts';
import { readClusterRows, type NodeRows } from './read-rows.ts';
import { hasTrouble, readRegionSettings } from './view.ts';
import { doubtSilentNodes, type FinalPlan } from '../../../cluster/client/load-rules.ts';

/** Any leader can have writes that no other node has yet, so values are final only if all nodes have the same changes. */
export function planRegionFinals(snapshot: Snapshot, cluster: ClusterLogin): FinalPlan {
  const { nodes, health, divergence } = snapshot;
  const doubt = doubtSilentNodes(snapshot);
  if (doubt !== null) return { readings: [], doubt };
  const settings = readRegionSettings(snapshot);
  const isSettled = nodes.every((node) => node.behind === 0 && !hasTrouble(node, 'salvaging'));
  const mayLag = divergence.state === 'behind' || isDivergenceRemembered(health.shards[0]!);
  if (!isSettled || (mayLag && conflictPolicyOf(settings.policy).usesHandler === true))
    return { readings: [], doubt: health.shards[0]!.difference };
  const read = async (prefix: string): Promise<readonly (FinalPage | null)[]> => {
    const rows = await readClusterRows(nodes, cluster, prefix);
    return nodes.map(({ id }) => {
      const own = rows.read.find(({ node }) => node === id);
      return own === undefined ? null : showPage(own, settings);
    });
  };
  return { doubt: null, readings: [{ nodes: nodes.map(({ id }) => id), read }] };
}

function showPage({ keys }: NodeRows, rules: ConflictRules): FinalPage {
  return new Map(
    [...keys].flatMap(([key, stored]) => {
      const value = registerValue(showKey(stored, rules));
      return value === null ? [] : [[key, value] as const];
    }),
  );
}
