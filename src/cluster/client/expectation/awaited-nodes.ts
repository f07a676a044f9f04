/**
 * The fields of a silent node are null, and that can make an expectation true as well as false:
 * `$count(nodes[behind > 0]) = 0` overlooks a silent follower. So a verdict waits for the silent nodes that could change it.
 *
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

  const probed = listProbed(fieldsIn(expression), snapshot);
  if (probed.some((name) => name !== 'leaders' && name !== 'nodes')) return silent;

  const readsAnswers = probed.includes('nodes') && listProbed(names, silent[0]!).length > 0;
  const isRelative = readsAnswers && relativeFields.some((name) => names.has(name));
  const awaited = probed.includes('leaders') || isRelative ? [...listSilentWriters(snapshot)] : [];
  for (const [, id, index] of readsAnswers ? expression.matchAll(useOfNodes) : []) {
    const named = index === undefined ? id : snapshot.nodes[Number(index)]?.id;
    awaited.push(...silent.filter((node) => named === undefined || node.id === named));
  }
  return awaited;
}

function listProbed(names: ReadonlySet<string>, owner: Snapshot | NodeView): readonly string[] {
  return [...names].filter((name) => name in owner && !unprobedFields.has(name));
}
