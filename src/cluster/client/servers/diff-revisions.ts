/**
 * `replab diff` for servers that keep a tree of revisions for each key, as CouchDB does. The *leaves* of the tree are the
 * revisions that no write has replaced. No server is the reference: each is compared with the *joined* leaves, which all
 * servers would have after a complete replication.
 *
 * If n1 has `2-b` of x, and n2 only its parent `1-a`, the joined leaves are `2-b`, and n2 is behind.
 */
import { compareText } from '../../../lib/text.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { toVersion } from '../../../replication/requests/request.ts';
import {
  identifyRevisions,
  listLiveIds,
  listRevisionValues,
  shortenRevision,
  type Revision,
} from '../../../replication/causality/revisions.ts';
import {
  describeJoinedReference,
  maxEqualKeys,
  sampleKeys,
  type ClusterDiff,
  type DiffNodes,
  type Holding,
  type KeyDiff,
  type KeyValues,
  type NodeResult,
} from '../diff-cluster.ts';
import { showValues } from '../node-connection.ts';
import { isEqualEverywhere, readOwnCopies, type CopiedKey, type OwnCopies } from './own-copies.ts';

export const diffRevisions: DiffNodes = async ({ nodes }, { cluster, patience }) =>
  compareOwnCopies(
    nodes.map(({ id }) => id),
    await readOwnCopies(cluster, nodes, '', patience),
  );

export function compareOwnCopies(members: readonly NodeId[], { keys, unread }: OwnCopies): ClusterDiff {
  const sorted = keys.toSorted((a, b) => compareText(a.key, b.key));
  // The keys of the catalog describe the databases. They must be equal too, but do not count as keys.
  const userKeys = sorted.filter(({ isCatalog }) => !isCatalog);
  const differing = sorted.filter((copied) => !isEqualEverywhere(copied) || isDefinedTwice(copied));
  const countKeys = (leavesOf: (key: CopiedKey) => readonly Revision[] | undefined): number =>
    userKeys.filter((copied) => leavesOf(copied)?.some(({ value }) => value !== null)).length;

  const nodes = members.map((node): NodeResult => {
    const reason = unread.get(node);
    if (reason !== undefined) return { node, state: 'unknown', reason };
    const diffs = differing.flatMap((copied) => compareKey(copied, node));
    const state = diffs.some((diff) => diff.state === 'diverged') ? 'diverged' : (diffs[0]?.state ?? 'equal');
    return {
      node,
      state,
      forked: false,
      keys: diffs,
      at: null,
      size: countKeys(({ copies }) => copies.get(node)),
    };
  });

  const reference = describeJoinedReference(countKeys(({ joined }) => joined));
  const listed = differing.length > 0 || userKeys.length > maxEqualKeys ? differing : userKeys;
  return {
    reference: unread.size < members.length ? reference : null,
    nodes,
    sample: sampleKeys(
      userKeys.map(({ key, joined }) => [key, joined] as const),
      showLeaves,
    ),
    placed: listed.map((copied) => ({ key: copied.key, holdings: listHoldings(copied) })),
  };
}

/** A server uses only the winner among two definitions of a database, so it hides the documents of the other. */
function isDefinedTwice({ isCatalog, joined }: CopiedKey): boolean {
  return isCatalog && listLiveIds(joined).length > 1;
}

function showLeaves(leaves: readonly Revision[]): KeyValues {
  return showValues(listRevisionValues(leaves));
}

function compareKey(copied: CopiedKey, node: NodeId): readonly KeyDiff[] {
  const { key, copies, joined } = copied;
  const leaves = copies.get(node);
  if (leaves !== undefined && isDefinedTwice(copied))
    return [{ key, state: 'diverged', reference: 'created twice', node: 'shows only one', changedAt: null }];
  if (leaves === undefined || identifyRevisions(leaves) === identifyRevisions(joined)) return [];

  // A client can choose the id of a revision. If two servers have one id with different values, no replication repairs that.
  const clashing = joined.findLast(({ id, value }) =>
    leaves.some((leaf) => leaf.id === id && leaf.value !== value),
  );
  const lacked = clashing ?? joined.findLast(({ id }) => !leaves.some((leaf) => leaf.id === id));
  return [
    {
      key,
      state: clashing === undefined ? 'behind' : 'diverged',
      reference: showLeaves(joined),
      node: showLeaves(leaves),
      changedAt: lacked === undefined ? null : shortenRevision(lacked.id),
    },
  ];
}

/** Groups the nodes that have the same leaves, and puts the groups that lack something last. */
function listHoldings({ copies, joined }: CopiedKey): readonly Holding[] {
  const holdings: Holding[] = [];
  for (const [identity, group] of Map.groupBy(copies, ([, leaves]) => identifyRevisions(leaves))) {
    const [, leaves] = group[0]!;
    const isBehind = identity !== identifyRevisions(joined);
    holdings.push({ nodes: group.map(([node]) => node), isBehind, versions: leaves.map(toVersion) });
  }
  return holdings.toSorted((a, b) => Number(a.isBehind) - Number(b.isBehind));
}
