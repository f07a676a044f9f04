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
 * Guesses a sequence of commits, and the order of versions that follows from it. The sequence respects the known
 * dependencies, and transactions that read a version commit before the next version. Where several sequences are
 * possible, it follows `before`. The guess may be wrong.
 */
export function commitsByGuess(
  { graph, transactions }: TransactionGraph,
  keys: readonly KeyRuns[],
  { mask, apart }: ForbiddenCycles,
  before: readonly number[],
  outOfTime: OutOfTime,
): Guess {
  const nodes = new Map(transactions.map((operation, node) => [operation, node]));
  // Real time is a good guess, even if the level does not require it.
  const back = reverseGraph(graph, (apart ? mask & ~rw : mask) | realTime);
  const orders = keys.map((key) => ({ key, runs: [] as VersionRun[] }));
  const begins = new Map<number, { readonly runs: VersionRun[]; readonly run: VersionRun }[]>();
  for (const { key, runs } of orders) {
    for (const run of key.runs.slice(1)) {
      entry(begins, nodes.get(run[0]!.writer!)!, () => []).push({ runs, run });
    }
  }
  const sequence: number[] = [];
  const begun = new Uint8Array(graph.size);
  function* earlier(node: number): Generator<number> {
    for (const edge of back.edgesOf(node)) yield back.to(edge);
    for (const { runs } of begins.get(node) ?? []) {
      for (const { writer, readers } of runs.at(-1) ?? []) {
        yield nodes.get(writer!)!;
        // With snapshots, a reader may commit after the next version.
        if (!apart) for (const reader of readers) yield nodes.get(reader)!;
      }
    }
  }
  const commit = (first: number): void => {
    const path = [{ node: first, rest: earlier(first) }];
    begun[first] = 1;
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const next = top.rest.next();
      if (next.done === true) {
        path.pop();
        if (top.node < transactions.length) sequence.push(top.node);
        for (const { runs, run } of begins.get(top.node) ?? []) runs.push(run);
      } else if (begun[next.value] === 0) {
        begun[next.value] = 1;
        path.push({ node: next.value, rest: earlier(next.value) });
      }
    }
  };
  for (const node of before) if (begun[node] === 0 && !outOfTime()) commit(node);
  return { orders, sequence };
}

function reverseGraph(graph: Graph, mask: number): Graph {
  const back = new Graph(graph.size);
  for (let edge = 0; edge < graph.edges; edge += 1) {
    const kind = graph.kind(edge);
    if (kind === pass || (kind & mask) !== 0) back.addEdge(graph.to(edge), graph.from(edge), kind);
  }
  return back;
}
