/**
 * Compares the servers of a *mesh* (database servers that all take writes) in one round of status probes. Each server has a
 * position in the writes of each *origin*, the server that made them. A server is behind by the sum of its distances to the
 * highest known positions: with {n1: 7, n3: 4} against {n1: 10, n3: 5}, by 4. The data have diverged only if all servers
 * have the same positions, and two digests differ.
 */
import { count, someOf } from '../../../lib/text.ts';
import type { NodeId } from '../../node-id.ts';
import { type Agreement, type NodeDifference, differAt } from '../../status/observer.ts';
import type { DigestSample, RoundSamples } from '../../status/comparisons.ts';
import type { ModeOptions } from '../../protocol.ts';
import type { RegionView } from '../observer/regions.ts';
import { findReached } from '../topology.ts';
import { countSoleKeys, type RevisionBacklog } from './revision-progress.ts';
import type { MeshStatus } from './status.ts';
import { listMeshEdges, listOfflineNodes } from './topology.ts';

/** The facts about an engine that the observer needs. */
export interface MeshRules {
  /** The thing that positions count, in the singular: `byte` or `transaction`. */
  readonly unit: string;
  /** A server sends only its own writes, and does not pass on those of others. */
  readonly sendsOnlyOwn?: true;
  /** A server keeps concurrent writes as revisions of their key, and reports them in `held`. It can go offline. */
  readonly keepsRevisions?: true;
}

export interface MeshNode {
  readonly id: NodeId;
  readonly status: MeshStatus;
  /** With `keepsRevisions`, the lag in keys. Positions would count a write once for each node that has it. */
  readonly backlog?: RevisionBacklog;
}

/** The answers of one round of probes. */
export interface MeshRound extends MeshRules {
  readonly members: readonly NodeId[];
  readonly answered: readonly MeshNode[];
  /** Each node is a region of its own, so that commands and screens treat it like a built-in leader. */
  readonly regions: readonly RegionView[];
  /** For each origin whose writes the nodes can get now, the highest known position. */
  readonly origins: Readonly<Record<NodeId, number>>;
}

export function readMeshRound(
  rules: MeshRules,
  options: ModeOptions,
  members: readonly NodeId[],
  answered: readonly MeshNode[],
): MeshRound {
  const responds = (node: NodeId): boolean => answered.some(({ id }) => id === node);
  const edges = listMeshEdges(options, members);
  const offline = listOfflineNodes(options);
  const working = edges.filter(({ from, to }) =>
    [from, to].every((id) => responds(id) && !offline.includes(id)),
  );
  const regions = members.map((name) => {
    const reached = findReached(working, name);
    return {
      name,
      nodes: [name],
      leader: responds(name) ? name : null,
      offline: offline.includes(name),
      sendsTo: edges.flatMap(({ from, to }) => (from === name ? [to] : [])),
      reaches: members.filter((other) => other !== name && reached.has(other)),
    };
  });

  // The position of a silent origin does not count with `sendsOnlyOwn`, where no other server can pass its writes on,
  // nor with `keepsRevisions`, where positions come from a comparison with the origin.
  const needsOrigin = (rules.sendsOnlyOwn ?? rules.keepsRevisions) === true;
  const origins: Record<NodeId, number> = {};
  for (const origin of listOrigins(answered)) {
    if (needsOrigin && !responds(origin)) continue;
    origins[origin] = Math.max(...answered.map((node) => readPositions(node)[origin] ?? 0));
  }
  return { ...rules, members, answered, regions, origins };
}

function listOrigins(answered: readonly MeshNode[]): readonly NodeId[] {
  return [...new Set(answered.flatMap((node) => Object.keys(readPositions(node))))].toSorted();
}

/** The position up to which a node has the writes of each origin, including its own. */
export function readPositions({ id, status }: MeshNode): Readonly<Record<NodeId, number>> {
  return { ...status.applied, [id]: status.written };
}

/** The distance from `have` to `origins`, without the node's own writes: a node probed later may have more of them. */
export function measureLack(
  node: NodeId,
  have: Readonly<Record<NodeId, number>>,
  origins: MeshRound['origins'],
): number {
  return Object.entries(origins).reduce(
    (sum, [origin, end]) => sum + (origin === node ? 0 : Math.max(0, end - (have[origin] ?? 0))),
    0,
  );
}

/** How much of a node's data none of the others has. */
export function measureSole(node: MeshNode, others: readonly MeshNode[]): number {
  if (node.status.held !== undefined)
    return countSoleKeys(
      node.status,
      others.map(({ status }) => status),
    );
  let sole = 0;
  for (const [origin, position] of Object.entries(readPositions(node))) {
    // An origin has all its own writes, also if it was asked before `node` was.
    if (others.some(({ id }) => id === origin)) continue;
    const copied = Math.max(0, ...others.map((other) => readPositions(other)[origin] ?? 0));
    sole += Math.max(0, position - copied);
  }
  return sole;
}

/** Null if it is not known. */
export function countBehind(node: MeshNode, origins: MeshRound['origins']): number | null {
  return node.backlog === undefined
    ? measureLack(node.id, readPositions(node), origins)
    : node.backlog.behind;
}

/** Compares the nodes that answer. `difference` is empty if they are equal. */
export function compareMesh({
  answered,
  origins,
  regions,
  unit,
}: MeshRound): NodeDifference & { readonly contents: Agreement } {
  const offline = regions.filter((region) => region.offline).map(({ name }) => name);
  const why = offline.length === 0 ? '' : ` (offline: ${someOf(offline)})`;
  for (const node of answered) {
    const lacks = countBehind(node, origins) ?? 0;
    if (lacks > 0) return { contents: 'behind', ...differAt(node.id, `lacks ${count(lacks, unit)}${why}`) };
  }

  const unread = answered.find(({ status }) => status.digest === null);
  if (unread !== undefined)
    return { contents: 'unknown', ...differAt(unread.id, 'has yet to check its data') };
  const [first] = answered;
  const other = answered.find(({ status }) => status.digest !== first!.status.digest);
  if (other === undefined) return { contents: 'equal', difference: '' };

  // Different digests are no divergence while the servers have different writes of some origin.
  const both = (clause: string): NodeDifference => differAt(first!.id, `and ${other.id} ${clause}`);
  const uneven = listOrigins(answered).find(
    (origin) => new Set(answered.map((node) => readPositions(node)[origin] ?? 0)).size > 1,
  );
  return uneven === undefined
    ? { contents: 'diverged', ...both('have received the same writes, but have different data') }
    : { contents: 'behind', ...both(`differ, and not all nodes have the same writes of ${uneven}`) };
}

/**
 * The digests of the servers that lack nothing, for the search for a divergence, which compares samples with the same
 * `point`. Different digests are a divergence only if all servers have the same writes. Otherwise each digest is its own
 * point, so that only equal ones meet.
 */
export function sampleMesh(round: MeshRound, at: number | null): RoundSamples {
  const haveSameWrites = compareMesh(round).contents === 'diverged';
  const samples = new Map<NodeId, readonly DigestSample[]>();
  for (const node of round.answered) {
    const { digest } = node.status;
    if (digest !== null && (countBehind(node, round.origins) ?? 0) === 0)
      samples.set(node.id, [{ point: haveSameWrites ? 'all writes' : digest, at, value: digest }]);
  }
  return samples;
}
