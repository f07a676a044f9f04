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

/** Compares each server with the joined revisions of all. No server is the reference. */
export function compareOwnCopies(members: readonly NodeId[], { keys, unread }: OwnCopies): ClusterDiff {
  const sorted = keys.toSorted((a, b) => compareText(a.key, b.key));
  const ofUsers = sorted.filter(({ isCatalog }) => !isCatalog);
  const differing = sorted.filter((one) => !isEqualEverywhere(one) || isDefinedTwice(one));
  const countKeys = (pick: (key: CopiedKey) => readonly Revision[] | undefined): number =>
    ofUsers.filter((one) => pick(one)?.some(({ value }) => value !== null)).length;
  const nodes = members.map((node): NodeResult => {
    const reason = unread.get(node);
    if (reason !== undefined) return { node, state: 'unknown', reason };
    const diffs = differing.flatMap((one) => compareKey(one, node));
    const state = diffs.find((one) => one.state === 'diverged')?.state ?? diffs[0]?.state ?? 'equal';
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
  const listed = differing.length > 0 || ofUsers.length > maxEqualKeys ? differing : ofUsers;
  return {
    reference: unread.size < members.length ? reference : null,
    nodes,
    sample: sampleKeys(
      ofUsers.map(({ key, joined }) => [key, joined] as const),
      showLeaves,
    ),
    placed: listed.map((one) => ({ key: one.key, holdings: listHoldings(one) })),
  };
}

/** A server uses only the winner among two definitions of a database, so it hides the documents of the other. */
function isDefinedTwice({ isCatalog, joined }: CopiedKey): boolean {
  return isCatalog && listLiveIds(joined).length > 1;
}

function showLeaves(leaves: readonly Revision[]): KeyValues {
  return showValues(listRevisionValues(leaves));
}

/** A client can choose the id of a revision. If two servers have one id with different values, no exchange notices it. */
function compareKey(copied: CopiedKey, node: NodeId): readonly KeyDiff[] {
  const { key, copies, joined } = copied;
  const own = copies.get(node);
  if (own !== undefined && isDefinedTwice(copied))
    return [{ key, state: 'diverged', reference: 'created twice', node: 'shows only one', changedAt: null }];
  if (own === undefined || identifyRevisions(own) === identifyRevisions(joined)) return [];
  const forged = joined.findLast(({ id, value }) => own.some((one) => one.id === id && one.value !== value));
  const lacked = forged ?? joined.findLast(({ id }) => !own.some((one) => one.id === id));
  return [
    {
      key,
      state: forged === undefined ? 'behind' : 'diverged',
      reference: showLeaves(joined),
      node: showLeaves(own),
      changedAt: lacked === undefined ? null : shortenRevision(lacked.id),
    },
  ];
}

/** Puts the nodes that lack something last. */
function listHoldings({ copies, joined }: CopiedKey): readonly Holding[] {
  return Array.from(
    Map.groupBy(copies, ([, leaves]) => identifyRevisions(leaves)),
    ([text, same]): Holding => ({
      nodes: same.map(([node]) => node),
      isBehind: text !== identifyRevisions(joined),
      versions: same[0]![1].map(toVersion),
    }),
  ).toSorted((a, b) => Number(a.isBehind) - Number(b.isBehind));
}
