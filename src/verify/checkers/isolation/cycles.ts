import { InvariantError } from '../../../lib/assert.ts';
import type { Operation } from '../../history/operation.ts';
import { violated, type Finding, type OutOfTime } from '../checker.ts';
import { Graph, pass } from './graph.ts';
import { realTime, rw, wr, ww, type TransactionGraph } from './txn-graph.ts';

/**
 * The kinds of cycles that Adya and Elle name, with the edges that they contain. The first one that exists gives the
 * name.
 */
const classes: readonly { readonly name: string; readonly mask: number; readonly rws: Rws }[] = [
  { name: 'G0', mask: ww, rws: 'any' },
  { name: 'G1c', mask: ww | wr, rws: 'any' },
  { name: 'G-single', mask: ww | wr | rw, rws: 'one' },
  { name: 'G-nonadjacent', mask: ww | wr | rw, rws: 'apart' },
  { name: 'G2-item', mask: ww | wr | rw, rws: 'any' },
];

/** How many anti-dependencies a cycle may have: exactly one, no two in a row, any number. */
type Rws = 'one' | 'apart' | 'any';

/** The number of nodes from which a short cycle is searched for. Whether a cycle exists is known before. */
const triesMax = 200;

/** The cycles that are a contradiction: those with edges of `mask`, and without two rw edges in a row if `apart`. */
export interface ForbiddenCycles {
  readonly mask: number;
  readonly apart: boolean;
}

export function hasCycle({ graph }: TransactionGraph, forbidden: ForbiddenCycles): boolean {
  const { mask } = forbidden;
  const { of } = forbiddenGraph(graph, forbidden);
  return of.components(mask).some((component) => component >= 0);
}

/** Finds one cycle in each strongly connected component, as edges. */
export function findCycles(
  { graph }: TransactionGraph,
  forbidden: ForbiddenCycles,
): readonly (readonly number[])[] {
  const { mask } = forbidden;
  const { of, original } = forbiddenGraph(graph, forbidden);
  const component = of.components(mask);
  const cycles = new Map<number, readonly number[]>();
  component.forEach((one, node) => {
    if (one < 0 || cycles.has(one)) return;
    const path = of.path(node, node, mask, component, () => false)!;
    cycles.set(one, original === null ? path : path.map((edge) => original[edge]!));
  });
  return [...cycles.values()];
}

/** Names a cycle that is as short as a few tries can find. There must be one: see `hasCycle`. */
export function nameCycle(
  txns: TransactionGraph,
  { mask, apart }: ForbiddenCycles,
  outOfTime: OutOfTime,
): Finding {
  for (const clock of [0, realTime]) {
    if ((mask & clock) !== clock) continue;
    for (const { name, mask: kinds, rws } of classes) {
      // If two rw edges in a row are allowed, G2-item is no contradiction.
      if ((kinds & mask) !== kinds || (apart && name === 'G2-item')) continue;
      const cycle = findCycleOf(txns.graph, kinds | clock, rws, outOfTime);
      if (cycle !== null) return toFinding(txns, cycle, clock === 0 ? name : `${name}-realtime`);
    }
  }
  throw new InvariantError('a cycle that there is has a name', { mask, apart });
}

function findCycleOf(graph: Graph, mask: number, rws: Rws, outOfTime: OutOfTime): readonly number[] | null {
  if (rws === 'one') return findWithOneRw(graph, mask, outOfTime);
  if (rws === 'any') return findShortest(graph, mask, outOfTime);
  const { of, original } = forbiddenGraph(graph, { mask, apart: true });
  return findShortest(of, mask, outOfTime)?.map((edge) => original![edge]!) ?? null;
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
 * Returns a graph in which every cycle is a contradiction, and the original of each of its edges; null: it is the
 * same graph. If two rw edges in a row are allowed, the graph has each node twice, as 2n and 2n + 1. An rw edge leads
 * from 2n to the second copy of its target, from which no other rw edge leaves. All other edges lead to the first
 * copy, except that the second half of a cut edge (`pass`) ends at the same copy as the first half.
 */
export function forbiddenGraph(
  graph: Graph,
  { mask, apart }: ForbiddenCycles,
): { readonly of: Graph; readonly original: readonly number[] | null } {
  if (!apart) return { of: graph, original: null };
  const of = new Graph(2 * graph.size);
  const original: number[] = [];
  const add = (from: number, to: number, edge: number): void => {
    of.addEdge(from, to, graph.kind(edge));
    original.push(edge);
  };
  for (let edge = 0; edge < graph.edges; edge += 1) {
    const [from, to, kind] = [2 * graph.from(edge), 2 * graph.to(edge), graph.kind(edge)];
    if (kind !== pass && (kind & mask) === 0) continue;
    if (kind === rw) add(from, to + 1, edge);
    else {
      add(from, to, edge);
      add(from + 1, kind === pass ? to + 1 : to, edge);
    }
  }
  return { of, original };
}

/** Joins the edges that were cut in two. */
function toFinding(txns: TransactionGraph, cycle: readonly number[], anomaly: string): Finding {
  const { graph, transactions, because } = txns;
  const isReal = (node: number): boolean => node < transactions.length;
  const first = cycle.findIndex((edge) => isReal(graph.from(edge)));
  const edges = [...cycle.slice(first), ...cycle.slice(0, first)];
  const why: string[] = [];
  let begun: number | null = null;
  for (const edge of edges) {
    begun ??= edge;
    if (!isReal(graph.to(edge))) continue;
    why.push(because(begun, transactions[graph.from(begun)]!, transactions[graph.to(edge)]!));
    begun = null;
  }
  return violated(
    anomaly,
    [...why, 'so each of them would have to come before itself'],
    operationsOn(txns, edges),
  );
}
