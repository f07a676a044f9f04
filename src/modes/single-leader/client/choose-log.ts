import { listProbeErrors } from '../../../model/snapshot.ts';
import type { SingleLeaderNode, SingleLeaderSnapshot } from './view.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { observedRoles } from '../../../cluster/client/selectors.ts';

/**
 * The node whose log to read in the snapshot of one shard: the named one, else the leader, else the node whose log
 * goes furthest. Throws `node-down` or `selector-empty` if that node, or every node, does not answer.
 */
export function chooseLog(snapshot: SingleLeaderSnapshot, named: NodeId | null): SingleLeaderNode {
  const { cluster, nodes } = snapshot;
  const id = named ?? snapshot.leaders.find(({ newest }) => newest)?.id ?? findFurthest(snapshot);
  const view = nodes.find((node) => node.id === id);
  if (view === undefined || view.received === null)
    throw new ReplabError('node-down', {
      cluster,
      node: id,
      state: view?.state ?? 'removed',
      serverError: view?.probeError ?? null,
    });
  return view;
}

function findFurthest(snapshot: SingleLeaderSnapshot): NodeId {
  const byIndex = (node: SingleLeaderNode): number => node.received?.index ?? -1;
  const byEpoch = (node: SingleLeaderNode): number => node.received?.number ?? -1;
  const best = snapshot.nodes.toSorted((a, b) => byEpoch(b) - byEpoch(a) || byIndex(b) - byIndex(a))[0];
  if (best === undefined || best.received === null) {
    throw new ReplabError('selector-empty', {
      selector: '@leader',
      roles: observedRoles(snapshot),
      because: listProbeErrors(snapshot.nodes)[0] ?? null,
      cluster: snapshot.cluster,
    });
  }
  return best.id;
}
