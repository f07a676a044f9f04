/**
 * The happens-before order of a history: a partial order of operations, to which checkers can add pairs. It begins with
 * the order of each session (a *chain*), and with each read after the write that it saw:
 *
 *     ann: write x=1   write y=1
 *     bob:                         read y → 1   read x → 1    `write x=1` comes before both reads
 *
 * For each operation, a vector clock says how many operations of each chain come before it: here [2, 1] for the last
 * read. Call `settle` to compute the clocks before any query, and again after each change.
 */
import { formatValue } from '../../history/value.ts';
import { type ChainNode, type Chains, uniqueWriters } from '../values/chains.ts';
import { unknown, violated, type Finding, type Witness } from '../checker.ts';
import { Graph } from '../isolation/graph.ts';
import { countBefore } from '../../../lib/sorted.ts';
import type { Subject } from '../subject.ts';
import { entry } from '../walk.ts';
import { shownBy } from '../values/versions.ts';
import { describeOperation } from '../words.ts';

/** Explains in a sentence why one operation comes before another. Called only if the sentence is needed. */
type Because = (from: ChainNode, to: ChainNode) => string;

/** A read, and the write that it saw; null: it saw the initial value. */
export interface ReadFrom {
  readonly reader: ChainNode;
  readonly writer: ChainNode | null;
}

/**
 * Pairs a read with the writes that it shows. The last write of each chain is enough, because the earlier ones come
 * before it.
 */
export function readFromAll(reader: ChainNode, shown: readonly ChainNode[]): readonly ReadFrom[] {
  const last = new Map<number, ChainNode>();
  for (const writer of shown) {
    const known = last.get(writer.chain);
    if (known === undefined || known.index < writer.index) last.set(writer.chain, writer);
  }
  return Array.from(last.values(), (writer) => ({ reader, writer }));
}

/** The most numbers in all vector clocks together: about 200 MB. */
const cellsMax = 50_000_000;

/**
 * Limits the search for a short cycle to report. In a graph with more nodes than this, it starts from this many nodes,
 * and each search after the first visits at most this many. In a smaller graph, the first cycle is reported.
 */
const triesMax = 200;

/** The graph has only one kind of edge. */
const anyEdge = 1;

export class HappensBefore {
  readonly reads: readonly ReadFrom[];
  readonly #chains: Chains;
  readonly #graph: Graph;
  /** By edge: its explanation. */
  readonly #because: Because[] = [];
  /** The pairs that `add` got. They are the last edges of the graph. */
  readonly #added = new Set<number>();
  /** By key and chain: the writes, in order. */
  readonly #writes = new Map<string, Map<number, ChainNode[]>>();
  /** The vector clocks of all operations, one after the other. */
  #clock: Int32Array | null = null;

  /** Returns a finding if the order would be too large. */
  static from(chains: Chains, reads: readonly ReadFrom[]): HappensBefore | Finding {
    if (chains.nodes.length * chains.chains.length > cellsMax) return unknown('there are too many sessions');
    return new HappensBefore(chains, reads);
  }

  /** Creates the order for registers, whose values must be unique. */
  static of(chains: Chains, subject: Subject): HappensBefore | Finding {
    const writers = uniqueWriters(chains, subject.initial);
    if (writers === null)
      return unknown('values are written more than once: reads do not say whose they saw');
    const initial = formatValue(subject.initial);
    const reads = chains.nodes.flatMap((reader): readonly ReadFrom[] => {
      const shown = shownBy(reader.step);
      if (shown === undefined || reader.operation.outcome !== 'ok') return [];
      const text = formatValue(shown);
      return [{ reader, writer: text === initial ? null : writers.get(reader.step.key)!.get(text)! }];
    });
    return HappensBefore.from(chains, reads);
  }

  private constructor(chains: Chains, reads: readonly ReadFrom[]) {
    this.#chains = chains;
    this.reads = reads;
    this.#graph = new Graph(chains.nodes.length);
    for (const node of chains.nodes) {
      const before = chains.chains[node.chain]![node.index - 1];
      const all = before === undefined ? node.after : [before.node, ...node.after];
      for (const earlier of all) this.#addEdge(chains.nodes[earlier]!, node, inSession);
      if (node.step.kind !== 'read') {
        const ofKey = entry(this.#writes, node.step.key, () => new Map<number, ChainNode[]>());
        entry(ofKey, node.chain, () => []).push(node);
      }
    }
    for (const { reader, writer } of reads) if (writer !== null) this.#addEdge(writer, reader, readFrom);
  }

  /** Adds a pair. False: it was added before. Queries use the pair only after `settle`. */
  add(from: ChainNode, to: ChainNode, because: Because): boolean {
    const pair = from.node * this.#graph.size + to.node;
    if (this.#added.has(pair)) return false;
    this.#added.add(pair);
    this.#addEdge(from, to, because);
    return true;
  }

  /** Takes back all that `add` did. Queries need `settle` first. */
  removeAdded(): void {
    this.#because.length -= this.#added.size;
    this.#graph.keepEdges(this.#because.length);
    this.#added.clear();
  }

  /** Computes the vector clocks. If the order has a cycle, it returns the violation, under the name `anomaly`. */
  settle(anomaly: string): Finding | null {
    const { nodes, chains } = this.#chains;
    const width = chains.length;
    const clock = this.#clock?.fill(0) ?? new Int32Array(nodes.length * width);
    this.#clock = clock;
    const isOrder = this.#graph.walkInOrder((from, to) => {
      for (let i = 0; i < width; i += 1)
        clock[to * width + i] = Math.max(clock[to * width + i]!, clock[from * width + i]!);
      // Later operations count this one too.
      const { chain, index } = nodes[from]!;
      clock[to * width + chain] = Math.max(clock[to * width + chain]!, index + 1);
    });
    return isOrder ? null : this.#cycle(anomaly);
  }

  isBefore(a: ChainNode, b: ChainNode): boolean {
    return this.#clock![b.node * this.#chains.chains.length + a.chain]! > a.index;
  }

  /** For each chain, the last write of the key that comes before `node`. */
  writesBefore(key: string, node: ChainNode): readonly ChainNode[] {
    const last: ChainNode[] = [];
    for (const writes of this.#writes.get(key)?.values() ?? []) {
      const count = this.#countBefore(writes, node);
      if (count > 0) last.push(writes[count - 1]!);
    }
    return last;
  }

  /** For each chain: all its writes of the key, and how many of them come before `node`. */
  *allWritesBefore(key: string, node: ChainNode): Generator<{ writes: readonly ChainNode[]; count: number }> {
    for (const writes of this.#writes.get(key)?.values() ?? [])
      yield { writes, count: this.#countBefore(writes, node) };
  }

  /** `writes` are of one chain. */
  #countBefore(writes: readonly ChainNode[], { node }: ChainNode): number {
    const known = this.#clock![node * this.#chains.chains.length + writes[0]!.chain]!;
    return countBefore(writes.length, (i) => writes[i]!.index >= known);
  }

  /** By chain: the number of its operations that come before `node`. */
  countsBefore({ node }: ChainNode): Int32Array {
    const width = this.#chains.chains.length;
    return this.#clock!.subarray(node * width, (node + 1) * width);
  }

  /** Explains why `from` comes before `to`. */
  explainOrder(from: ChainNode, to: ChainNode): Pick<Witness, 'why' | 'operations'> {
    const oneComponent = new Int32Array(this.#graph.size);
    return this.#describePath(
      this.#graph.path(from.node, to.node, anyEdge, oneComponent, () => false)!,
      to,
    );
  }

  /** For each chain, the first write of the key that comes after `node`. */
  *writesAfter(key: string, node: ChainNode): Generator<ChainNode> {
    for (const writes of (this.#writes.get(key) ?? new Map<number, ChainNode[]>()).values()) {
      const first = writes[countBefore(writes.length, (i) => this.isBefore(node, writes[i]!))];
      if (first !== undefined) yield first;
    }
  }

  /** For each chain, the first write of the key. */
  *firstWrites(key: string): Generator<ChainNode> {
    for (const [first] of (this.#writes.get(key) ?? new Map<number, ChainNode[]>()).values()) {
      if (first !== undefined) yield first;
    }
  }

  #addEdge(from: ChainNode, to: ChainNode, because: Because): void {
    this.#graph.addEdge(from.node, to.node, anyEdge);
    this.#because.push(because);
  }

  #cycle(anomaly: string): Finding {
    const component = this.#graph.components(anyEdge);
    const starts = this.#chains.nodes.filter(({ node }) => component[node]! >= 0).slice(0, triesMax);
    let path: readonly number[] | null = null;
    for (const { node } of starts) {
      let visitsLeft: number = path === null ? Infinity : triesMax;
      const other = this.#graph.path(node, node, anyEdge, component, () => (visitsLeft -= 1) < 0);
      if (path === null || (other !== null && other.length < path.length)) path = other!;
      if (this.#graph.size <= triesMax) break;
    }
    const { why, operations } = this.#describePath(path!, this.#chains.nodes[this.#graph.from(path![0]!)]!);
    return violated(anomaly, [...why, 'so each of them would have to come before itself'], operations);
  }

  #describePath(path: readonly number[], end: ChainNode): Pick<Witness, 'why' | 'operations'> {
    const nodes = [...path.map((edge) => this.#chains.nodes[this.#graph.from(edge)]!), end];
    return {
      why: path.map((edge, i) => this.#because[edge]!(nodes[i]!, nodes[i + 1]!)),
      operations: nodes.map(({ operation }) => operation),
    };
  }
}

const inSession: Because = (from, to) =>
  `${describeOperation(from.operation)} came before ${describeOperation(to.operation)} in its session`;

const readFrom: Because = (from, to) =>
  `${describeOperation(to.operation)} read what ${describeOperation(from.operation)} wrote`;
