/**
 * Finds and names the cycles in a graph of dependencies between transactions. An edge from A to B is `ww` if B overwrote
 * a version of A, `wr` if B read one, and `rw` (an anti-dependency) if B overwrote a version that A had read.
 *
 *     A -wr→ B -rw→ A    G-single, such as read skew: snapshot isolation and stronger levels forbid it
 *     A -rw→ B -rw→ A    G2-item, such as write skew: only the serializable levels forbid it
 *
 * Some edges lead through a helper node that stands for no transaction. Their second half has the kind `pass`.
 */
import { InvariantError } from '../../../lib/assert.ts';
import type { Operation } from '../../history/operation.ts';
import { violated, type Finding, type OutOfTime } from '../checker.ts';
import { Graph, pass } from './graph.ts';
import { realTime, rw, wr, ww, type TransactionGraph } from './txn-graph.ts';

/**
 * The kinds of cycles that Adya and Elle name, with the edges that they contain. The first one that exists gives the
 * name.
 */
const classes: readonly { readonly name: string; readonly mask: number; readonly rwLimit: RwLimit }[] = [
  { name: 'G0', mask: ww, rwLimit: 'any' },
  { name: 'G1c', mask: ww | wr, rwLimit: 'any' },
  { name: 'G-single', mask: ww | wr | rw, rwLimit: 'one' },
  { name: 'G-nonadjacent', mask: ww | wr | rw, rwLimit: 'apart' },
  { name: 'G2-item', mask: ww | wr | rw, rwLimit: 'any' },
];

/** How many anti-dependencies a cycle may have: exactly one, no two in a row, any number. */
type RwLimit = 'one' | 'apart' | 'any';

/** The number of nodes from which a short cycle is searched for. Whether a cycle exists is known before. */
const triesMax = 200;

/** The cycles that are a violation. */
export interface ForbiddenCycles {
  /** The kinds of edges that count. */
  readonly mask: number;
  /** A cycle counts only if its rw edges are apart: no two are in a row. That is the rule of snapshot isolation. */
  readonly apart: boolean;
}

export function hasCycle({ graph }: TransactionGraph, forbidden: ForbiddenCycles): boolean {
  const { mask } = forbidden;
  return forbiddenGraph(graph, forbidden)
    .searched.components(mask)
    .some((component) => component >= 0);
}

/** Finds one cycle in each strongly connected component, as edges. */
export function findCycles(
  { graph }: TransactionGraph,
  forbidden: ForbiddenCycles,
): readonly (readonly number[])[] {
  const { mask } = forbidden;
  const { searched, original } = forbiddenGraph(graph, forbidden);
  const components = searched.components(mask);
  const cycles = new Map<number, readonly number[]>();
  for (const [node, component] of components.entries()) {
    if (component < 0 || cycles.has(component)) continue;
    const path = searched.path(node, node, mask, components, () => false)!;
    cycles.set(component, original === null ? path : path.map((edge) => original[edge]!));
  }
  return [...cycles.values()];
}

/** Names a cycle that is as short as a few tries can find, and prefers one that needs no real time. There must be a cycle. */
export function nameCycle(
  txns: TransactionGraph,
  { mask, apart }: ForbiddenCycles,
  outOfTime: OutOfTime,
): Finding {
  for (const timeMask of [0, realTime]) {
    if ((mask & timeMask) !== timeMask) continue;
    for (const { name, mask: kinds, rwLimit } of classes) {
      // If two rw edges in a row are allowed, G2-item is no contradiction.
      if ((kinds & mask) !== kinds || (apart && name === 'G2-item')) continue;
      const cycle = findCycleOf(txns.graph, kinds | timeMask, rwLimit, outOfTime);
      if (cycle !== null) return toFinding(txns, cycle, timeMask === 0 ? name : `${name}-realtime`);
    }
  }
  throw new InvariantError('a cycle that there is has a name', { mask, apart });
}

function findCycleOf(
  graph: Graph,
  mask: number,
  rwLimit: RwLimit,
  outOfTime: OutOfTime,
): readonly number[] | null {
  if (rwLimit === 'one') return findWithOneRw(graph, mask, outOfTime);
  if (rwLimit === 'any') return findShortest(graph, mask, outOfTime);
  const { searched, original } = forbiddenGraph(graph, { mask, apart: true });
  return findShortest(searched, mask, outOfTime)?.map((edge) => original![edge]!) ?? null;
}

function findShortest(graph: Graph, mask: number, outOfTime: OutOfTime): readonly number[] | null {
  const component = graph.components(mask);
  let best: number[] | null = null;
  let tries = 0;
  for (let node = 0; node < graph.size && tries < triesMax; node += 1) {
    if (component[node]! < 0) continue;
    tries += 1;
    const path = graph.path(node, node, mask, component, tries === 1 ? () => false : outOfTime);
    if (path !== null && (best === null || path.length < best.length)) best = path;
  }
  return best;
}

function findWithOneRw(graph: Graph, mask: number, outOfTime: OutOfTime): readonly number[] | null {
  const component = graph.components(mask);
  let best: readonly number[] | null = null;
  let tries = 0;
  for (let edge = 0; edge < graph.edges && tries < triesMax && !outOfTime(); edge += 1) {
    const [from, to] = [graph.from(edge), graph.to(edge)];
    if (graph.kind(edge) !== rw || component[from]! < 0 || component[from] !== component[to]) continue;
    tries += 1;
    const back = graph.path(to, from, mask & ~rw, component, outOfTime);
    if (back !== null && (best === null || back.length + 1 < best.length)) best = [edge, ...back];
  }
  return best;
}

/** The operations on a path, and those that prove its edges. */
export function operationsOn(
  { graph, transactions, shownBy }: TransactionGraph,
  edges: readonly number[],
): readonly Operation[] {
  return edges.flatMap((edge) => [
    ...[graph.from(edge), graph.to(edge)].flatMap((node) => transactions[node] ?? []),
    ...shownBy(edge),
  ]);
}

/**
 * Returns a graph in which every cycle is a violation, and the `original` of each of its edges; null if it is the same
 * graph. If two rw edges in a row are allowed, each node n has two copies. An rw edge leads to the copy 2n + 1, from
 * which no other rw edge leaves. All other edges lead to the copy 2n.
 */
export function forbiddenGraph(
  graph: Graph,
  { mask, apart }: ForbiddenCycles,
): { readonly searched: Graph; readonly original: readonly number[] | null } {
  if (!apart) return { searched: graph, original: null };

  const searched = new Graph(2 * graph.size);
  const original: number[] = [];
  const add = (from: number, to: number, edge: number): void => {
    searched.addEdge(from, to, graph.kind(edge));
    original.push(edge);
  };
  for (let edge = 0; edge < graph.edges; edge += 1) {
    const kind = graph.kind(edge);
    if (kind !== pass && (kind & mask) === 0) continue;
    const from = 2 * graph.from(edge);
    const to = 2 * graph.to(edge);
    if (kind === rw) add(from, to + 1, edge);
    else {
      add(from, to, edge);
      // The second half of an edge stays in the copy that the first half has reached.
      add(from + 1, kind === pass ? to + 1 : to, edge);
    }
  }
  return { searched, original };
}

/** Explains a cycle with one sentence for each dependency. The edges through helper nodes are joined. */
function toFinding(txns: TransactionGraph, cycle: readonly number[], anomaly: string): Finding {
  const { graph, transactions, because } = txns;
  const isTransaction = (node: number): boolean => node < transactions.length;
  const first = cycle.findIndex((edge) => isTransaction(graph.from(edge)));
  const edges = [...cycle.slice(first), ...cycle.slice(0, first)];
  const why: string[] = [];
  let firstEdge: number | null = null;
  for (const edge of edges) {
    firstEdge ??= edge;
    if (!isTransaction(graph.to(edge))) continue;
    why.push(because(firstEdge, transactions[graph.from(firstEdge)]!, transactions[graph.to(edge)]!));
    firstEdge = null;
  }
  return violated(
    anomaly,
    [...why, 'so each of them would have to come before itself'],
    operationsOn(txns, edges),
  );
}
