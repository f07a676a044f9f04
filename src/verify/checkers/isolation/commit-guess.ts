/**
 * Guesses the order of the versions of each key, where the reads of a history of transactions leave it open. A *run* is
 * a sequence of versions that are known to follow each other directly, so only the order of the runs is open.
 *
 * The guess comes from a plausible sequence of commits. If T1 writes x=1, T2 writes x=2, and nothing else is known, then
 * the one that ends first commits first, and its version comes first. The guess may be wrong, so the caller checks it
 * for cycles.
 */
import type { OutOfTime } from '../checker.ts';
import type { ForbiddenCycles } from './cycles.ts';
import { Graph, pass } from './graph.ts';
import { entry } from '../walk.ts';
import { realTime, rw, type TransactionGraph } from './txn-graph.ts';
import type { KeyRuns, VersionRun } from './txn-keys.ts';

/** A key, and one possible order of its runs, without the first run. */
export interface RunOrder {
  readonly key: KeyRuns;
  readonly runs: readonly VersionRun[];
}

export interface Guess {
  readonly orders: readonly RunOrder[];
  /** The nodes of the transactions, in the order of their commits. */
  readonly sequence: readonly number[];
}

/**
 * Guesses a sequence of commits, and with it the order of each key's runs. The sequence respects the dependencies in
 * the graph. Except under snapshot isolation, the readers of a version commit before the writer of the next one. Where
 * several sequences are possible, it follows `preferred`, a sequence of the transactions' nodes in the graph.
 */
export function commitsByGuess(
  { graph, transactions }: TransactionGraph,
  keys: readonly KeyRuns[],
  { mask, apart }: ForbiddenCycles,
  preferred: readonly number[],
  outOfTime: OutOfTime,
): Guess {
  const nodes = new Map(transactions.map((operation, node) => [operation, node]));
  // Real time is a good guess, even if the level does not require it. Under snapshot isolation (`apart`), a reader may
  // commit after the next version, so rw edges do not order commits.
  const reversed = reverseGraph(graph, (apart ? mask & ~rw : mask) | realTime);

  // A run is added to the order of its key when the writer of its first version commits.
  const orders = keys.map((key) => ({ key, runs: [] as VersionRun[] }));
  const runsBegunBy = new Map<number, { readonly runs: VersionRun[]; readonly run: VersionRun }[]>();
  for (const { key, runs } of orders) {
    for (const run of key.runs.slice(1)) {
      entry(runsBegunBy, nodes.get(run[0]!.writer!)!, () => []).push({ runs, run });
    }
  }

  const sequence: number[] = [];
  const isVisited = new Uint8Array(graph.size);
  function* listPredecessors(node: number): Generator<number> {
    for (const edge of reversed.edgesOf(node)) yield reversed.to(edge);
    // A new run of a key comes after the run that was added last, so it waits for the writers and readers of that one.
    for (const { runs } of runsBegunBy.get(node) ?? []) {
      for (const { writer, readers } of runs.at(-1) ?? []) {
        yield nodes.get(writer!)!;
        if (!apart) for (const reader of readers) yield nodes.get(reader)!;
      }
    }
  }

  // A depth-first search without recursion: a transaction commits after all its predecessors.
  const commit = (first: number): void => {
    const path = [{ node: first, predecessors: listPredecessors(first) }];
    isVisited[first] = 1;
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const next = top.predecessors.next();
      if (next.done === true) {
        path.pop();
        if (top.node < transactions.length) sequence.push(top.node);
        for (const { runs, run } of runsBegunBy.get(top.node) ?? []) runs.push(run);
      } else if (isVisited[next.value] === 0) {
        isVisited[next.value] = 1;
        path.push({ node: next.value, predecessors: listPredecessors(next.value) });
      }
    }
  };

  for (const node of preferred) if (isVisited[node] === 0 && !outOfTime()) commit(node);
  return { orders, sequence };
}

function reverseGraph(graph: Graph, mask: number): Graph {
  const reversed = new Graph(graph.size);
  for (let edge = 0; edge < graph.edges; edge += 1) {
    const kind = graph.kind(edge);
    if (kind === pass || (kind & mask) !== 0) reversed.addEdge(graph.to(edge), graph.from(edge), kind);
  }
  return reversed;
}
