/**
 * A silent node runs, but has missed its probe. Its fields in a snapshot are null, and that can make an `expect` true or false:
 * `$count(nodes[behind > 0]) = 0` overlooks a silent follower. So a verdict waits for the silent nodes that could change it.
 *
 *     expression                            the silent nodes that it waits for
 *     $count(nodes[state="running"]) = 3    none: the supervisor knows the processes
 *     nodes[id="n2"].keys = 7               n2
 *     nodes[id="n2"].behind = 0             n2, and the leader that it is measured against
 *     $count(leaders) = 1                   the leader
 *     divergence.state = "equal"            all
 */
import { listSilent, listSilentWriters, type NodeView, type Snapshot } from '../../../model/snapshot.ts';
import { fieldsIn, namesIn } from './fields-in.ts';

/** The fields of a snapshot, and of its nodes, that the supervisor knows without the answer of a node. */
const unprobedFields: ReadonlySet<string> = new Set([
  ...['schema', 'cluster', 'mode', 'engine', 'phase', 'options', 'seq', 'tMs', 'events', 'faults', 'links'],
  ...['address', 'addresses', 'replicaAddresses', 'addressConnections'],
  ...['id', 'state', 'endedBy', 'pid', 'region', 'disk'],
]);
/** The fields of a node that compare it with the nodes that take writes. */
const relativeFields = ['behind', 'lag', 'troubles', 'differsFrom'] as const;
/** An expectation with one of these asks about the silence itself. */
const silenceFields = ['busyMs', 'seenMs', 'isSilent', 'silentWriters'] as const;

/** `nodes`, with the id or the index of one node if that follows. */
const useOfNodes = /\bnodes\b(?:\[(?:id\s*=\s*["'](n\d+)["']|(\d+))\])?/g;

export function listAwaitedNodes(expression: string, snapshot: Snapshot): readonly NodeView[] {
  const silent = listSilent(snapshot);
  const names = namesIn(expression);
  if (silent.length === 0 || silenceFields.some((name) => names.has(name))) return [];

  // A field that sums up all nodes, such as `divergence`, depends on each of them.
  const topFields = listProbed(fieldsIn(expression), snapshot);
  if (topFields.some((name) => name !== 'leaders' && name !== 'nodes')) return silent;

  const readsProbedNodeField = topFields.includes('nodes') && listProbed(names, silent[0]!).length > 0;
  const comparesWithLeader = readsProbedNodeField && relativeFields.some((name) => names.has(name));
  const awaited = topFields.includes('leaders') || comparesWithLeader ? [...listSilentWriters(snapshot)] : [];
  if (!readsProbedNodeField) return awaited;

  for (const [, id, index] of expression.matchAll(useOfNodes)) {
    // Undefined: this use of `nodes` may mean any node.
    const named = index === undefined ? id : snapshot.nodes[Number(index)]?.id;
    awaited.push(...silent.filter((node) => named === undefined || node.id === named));
  }
  return awaited;
}

/** Those of the names that are fields of `owner`, and whose values come from probes. */
function listProbed(names: ReadonlySet<string>, owner: Snapshot | NodeView): readonly string[] {
  return [...names].filter((name) => name in owner && !unprobedFields.has(name));
}
