/** `diff`, `conflicts` and the end of a load, from the own copies of servers that keep revisions. */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { DiffNodes } from '../../../cluster/client/diff-cluster.ts';
import type {
  ConflictSearch,
  RevisionConflict,
  RevisionConflicts,
} from '../../../cluster/client/listed-conflict.ts';
import { doubtSilentNodes, type FinalPlan } from '../../../cluster/client/load-rules.ts';
import { diffRevisions } from '../../../cluster/client/servers/diff-revisions.ts';
import { readOwnCopies, toFinalPage, type CopiedKey } from '../../../cluster/client/servers/own-copies.ts';
import { compareText } from '../../../lib/text.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { identifyRevisions, listRevisionValues } from '../../../replication/causality/revisions.ts';
import type { FinalPage } from '../../../verify/history/value.ts';
import type { MeshSnapshot } from './view.ts';

export const diffMeshRevisions: DiffNodes = async (snapshot, ...asked) => {
  const { reference, ...diff } = await diffRevisions(snapshot, ...asked);
  const scope = ` in the database ${(snapshot as MeshSnapshot).database}`;
  return { ...diff, reference: reference && { ...reference, about: reference.about + scope } };
};

/** Any node can have writes that no other one has yet, so values are final only if no node lacks a revision. */
export function planRevisionFinals(snapshot: Snapshot, cluster: ClusterConnection): FinalPlan {
  const { nodes, health } = snapshot;
  const isSettled = nodes.every(({ behind }) => behind === 0);
  if (!isSettled) return { readings: [], doubt: doubtSilentNodes(snapshot) ?? health.shards[0]!.difference };
  const read = async (prefix: string): Promise<readonly (FinalPage | null)[]> => {
    const { keys, unread } = await readOwnCopies(cluster, nodes, prefix);
    return nodes.map(({ id }) => (unread.has(id) ? null : toFinalPage(keys, id)));
  };
  return { doubt: null, readings: [{ nodes: nodes.map(({ id }) => id), read }] };
}

export async function readRevisionConflicts(
  { nodes }: Snapshot,
  { key, cluster }: ConflictSearch,
): Promise<RevisionConflicts> {
  const { keys, unread } = await readOwnCopies(cluster, nodes, key ?? '');
  return {
    kind: 'revisions',
    conflicts: keys
      .filter((one) => key === null || one.key === key)
      .toSorted((a, b) => compareText(a.key, b.key))
      .flatMap(listRevisionConflicts),
    doubts: Array.from(unread, ([node, reason]) => `${node} may have more, but ${reason}`),
  };
}

/** Each set of siblings that a node has. Writes that have not met at a node are no conflict yet. */
export function listRevisionConflicts({
  key,
  copies,
}: Pick<CopiedKey, 'key' | 'copies'>): readonly RevisionConflict[] {
  const held = Array.from(copies, ([node, leaves]) => ({
    node,
    live: leaves.filter(({ value }) => value !== null),
  })).filter(({ live }) => live.length > 1);
  return Array.from(Map.groupBy(held, ({ live }) => identifyRevisions(live)).values(), (same) => {
    const { live } = same[0]!;
    return {
      key,
      state: 'open',
      versions: live.map(({ id, value }, i) => ({
        revision: id,
        value: value!,
        wins: i === live.length - 1,
      })),
      result: listRevisionValues(live),
      seenBy: same.map(({ node }) => node),
    };
  });
}
