/**
 * Builds the graph of dependencies between transactions (Adya 1999) from the known order of each key's versions.
 *
 *     T1: write x=1    T2: read x → 1    T3: read x → 1, write x=2
 *
 * Here T2 and T3 read the version of T1 (`wr`), T3 overwrites it (`ww` from T1), and T2 must come before T3 because it
 * has not seen 2 (`rw`). A *run* is a sequence of versions of one key that are known to follow each other directly.
 */
import type { Operation } from '../../history/operation.ts';
import { formatValue, type Value } from '../../history/value.ts';
import { Graph, pass } from './graph.ts';
import { countBefore } from '../../../lib/sorted.ts';
import type { KeyRuns, VersionRun, TransactionVersion } from './txn-keys.ts';
import { describeOperation, ofKey } from '../words.ts';

/** The kinds of edges, as bits of a mask. */
export const ww = 1;
export const wr = 2;
export const rw = 4;
/** One transaction had ended before the other began. */
export const realTime = 8;

/** The assumption that one run of a key came before another. */
export interface Assumed {
  readonly key: KeyRuns;
  readonly before: VersionRun;
  readonly after: VersionRun;
  /** The operations that make the reverse order impossible; empty: the order is only tried. */
  readonly because: readonly Operation[];
}

/**
 * The first nodes of the graph are the transactions. The others are helpers that join the edges which many transactions
 * share. An edge that leaves a helper has the kind `pass`.
 */
export interface TransactionGraph {
  readonly graph: Graph;
  readonly transactions: readonly Operation[];
  /** The number of edges that are not about real time. */
  readonly dependencies: number;
  /** The assumption that an edge rests on; undefined: the edge is certain. */
  assumedBy(edge: number): Assumed | undefined;
  /** A sentence that explains an edge. For an edge through a helper node, give the first half. */
  because(edge: number, from: Operation, to: Operation): string;
  /** Other operations that prove the edge. */
  shownBy(edge: number): readonly Operation[];
}

/** What an edge is about: the key, and the value that was read or written next. Null stands for several versions. */
interface EdgeSubject {
  readonly key: KeyRuns;
  readonly value: Value;
  readonly assumed?: Assumed;
}

export function transactionGraph(
  committed: readonly Operation[],
  keys: readonly KeyRuns[],
  assumptions: readonly Assumed[] = [],
): TransactionGraph {
  const graph = new Graph(committed.length);
  const nodes = new Map(committed.map((operation, node) => [operation, node]));
  const about = new Map<number, EdgeSubject>();
  const builder: Builder = {
    graph,
    node: (operation) => nodes.get(operation)!,
    add(from, to, kind, what) {
      if (from !== to) about.set(graph.addEdge(from, to, kind), what);
    },
  };
  for (const key of keys) addRuns(key, builder);

  const dependencies = graph.edges;
  addRealTime(committed, graph);
  for (const assumed of assumptions) {
    const { key, before, after } = assumed;
    const [{ writer, value }] = after as readonly [TransactionVersion];
    addSuccessor(before.at(-1)!, builder.node(writer!), { key, value, assumed }, builder);
  }
  return {
    graph,
    transactions: committed,
    dependencies,
    assumedBy: (edge) => about.get(edge)?.assumed,
    because: (edge, from, to) => explainEdge(graph.kind(edge), about.get(edge), from, to),
    shownBy: (edge) => proveEdge(graph.kind(edge), about.get(edge)),
  };
}

interface Builder {
  readonly graph: Graph;
  node(operation: Operation): number;
  add(from: number, to: number, kind: number, about: EdgeSubject): void;
}

function addRuns(key: KeyRuns, builder: Builder): void {
  for (const run of key.runs) {
    run.forEach((version, i) => {
      const { writer, value, readers } = version;
      const next = run[i + 1];
      if (next !== undefined) {
        addSuccessor(version, builder.node(next.writer!), { key, value: next.value }, builder);
      }
      if (writer === null) return;
      const from = builder.node(writer);
      for (const reader of readers) builder.add(from, builder.node(reader), wr, { key, value });
    });
  }

  const [first, ...others] = key.runs;
  if (others.length === 0) return;
  // All other runs came after the first run, whatever their order is. The edges to them share one node.
  const helper = builder.graph.addNode();
  addSuccessor(first!.at(-1)!, helper, { key, value: null }, builder);
  for (const [version] of others) builder.graph.addEdge(helper, builder.node(version!.writer!), pass);
}

/** `next` wrote the version after this one, so it comes after the writer and the readers of this one. */
function addSuccessor(
  { writer, readers }: TransactionVersion,
  next: number,
  about: EdgeSubject,
  builder: Builder,
): void {
  if (writer !== null) builder.add(builder.node(writer), next, ww, about);
  for (const reader of readers) builder.add(builder.node(reader), next, rw, about);
}

/**
 * Adds real time as a chain of nodes, one for the end of each transaction. Each node leads to the transactions that
 * began after that end.
 */
function addRealTime(committed: readonly Operation[], graph: Graph): void {
  const ended = committed
    .map((operation, node) => ({ end: operation.end, node }))
    .filter(({ end }) => end !== Infinity)
    .toSorted((a, b) => a.end - b.end);
  const chain = ended.map(({ node }) => {
    const link = graph.addNode();
    graph.addEdge(node, link, realTime);
    return link;
  });
  for (let i = 1; i < chain.length; i += 1) graph.addEdge(chain[i - 1]!, chain[i]!, pass);
  committed.forEach(({ start }, node) => {
    const before = countBefore(ended.length, (i) => ended[i]!.end >= start);
    if (before > 0) graph.addEdge(chain[before - 1]!, node, pass);
  });
}

function proveEdge(kind: number, about: EdgeSubject | undefined): readonly Operation[] {
  if (about === undefined) return [];
  const { assumed } = about;
  if (assumed !== undefined) {
    const { before, after, because } = assumed;
    return [...[...before, ...after].map(({ writer }) => writer!), ...because];
  }
  const { shownBy, runs } = about.key;
  if (shownBy !== null) return kind === ww ? [shownBy] : [];
  // All writers of the first run together prove that no other version was in it.
  return about.value === null ? runs[0]!.flatMap(({ writer }) => writer ?? []) : [];
}

function explainEdge(kind: number, about: EdgeSubject | undefined, from: Operation, to: Operation): string {
  const [a, b] = [describeOperation(from), describeOperation(to)];
  if (kind === realTime || about === undefined) return `${a} had ended before ${b} began`;
  const { key, value, assumed } = about;
  const of = ofKey(key.key);
  if (assumed !== undefined) {
    return kind === rw
      ? `${a} read a version${of} before that of ${b}`
      : `${a} wrote a version${of} before that of ${b}`;
  }
  if (value === null) {
    return kind === rw
      ? `${a} read a version${of} without what ${b} wrote, so it came before`
      : `${b} wrote a version${of} that no read shows, so it came after ${a}`;
  }
  const what = `${formatValue(value)}${of}`;
  if (kind === wr) return `${b} read ${what}, which ${a} had written`;
  if (kind === rw) return `${a} read a version without ${what}, which ${b} wrote: so it came before`;
  return key.shownBy === null
    ? `${a} wrote the version that ${b} read and replaced with ${what}`
    : `${describeOperation(key.shownBy)} shows that ${a} came before ${b}, which wrote ${what}`;
}
