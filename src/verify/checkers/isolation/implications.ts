/**
 * Helps the search for an order of versions after a tried order has made a cycle of dependencies. It finds the pairs of
 * *runs* (versions of a key that directly follow each other) for which only one order is possible:
 *
 *     T1: write x=1, write y=1
 *     T2: read y → 1, write x=2    T2 depends on T1, so x=2 cannot come before x=1
 *
 * Such a proof uses only edges that are certain, and none that come from the tried order. All proofs lie inside the
 * cycles that the tried order made, so only its strongly connected components are searched.
 */
import type { Operation } from '../../history/operation.ts';
import type { OutOfTime } from '../checker.ts';
import type { RunOrder } from './commit-guess.ts';
import { forbiddenGraph, operationsOn, type ForbiddenCycles } from './cycles.ts';
import { pass, type Graph } from './graph.ts';
import { entry } from '../walk.ts';
import type { Assumed, TransactionGraph } from './txn-graph.ts';
import type { VersionRun } from './txn-keys.ts';

/** By node: the edge through which it was reached. */
type ReachedBy = ReadonlyMap<number, number>;

/** The most nodes that `#hasShortPath` visits. Its answer only decides which pair is reversed first. */
const nearMax = 500;

export class Implications {
  readonly #txns: TransactionGraph;
  readonly #tried: ReadonlySet<Assumed>;
  readonly #forbidden: ForbiddenCycles;
  readonly #nodes: ReadonlyMap<Operation, number>;
  /**
   * The graph in which every cycle is a violation. Snapshot isolation allows two anti-dependencies (rw edges) in a row,
   * so there it has each transaction twice: copy 1 is reached by an rw edge, and copy 0 by any other.
   */
  readonly #graph: Graph;
  /** For each edge of `#graph`: the edge of `#txns.graph` that it comes from. Null if the two are the same graph. */
  readonly #original: readonly number[] | null;
  readonly #component: Int32Array;
  readonly #reachedBy = new Map<number, ReachedBy>();

  constructor(txns: TransactionGraph, tried: ReadonlySet<Assumed>, forbidden: ForbiddenCycles) {
    const { searched, original } = forbiddenGraph(txns.graph, forbidden);
    this.#txns = txns;
    this.#tried = tried;
    this.#forbidden = forbidden;
    this.#nodes = new Map(txns.transactions.map((operation, node) => [operation, node]));
    this.#graph = searched;
    this.#original = original;
    this.#component = searched.components(forbidden.mask);
  }

  /** Finds the pairs of runs whose tried order is impossible, and returns them in the opposite order. */
  againstOrder(orders: readonly RunOrder[], outOfTime: OutOfTime): readonly Assumed[] {
    const forced: Assumed[] = [];
    for (const { key, runs } of orders) {
      const inCycles = runs.filter((run) => this.#touchesCycle(run));
      for (const [i, later] of inCycles.entries()) {
        if (outOfTime()) return forced;
        for (const earlier of inCycles.slice(0, i)) {
          const because = this.#findPath(later, earlier);
          if (because !== null) forced.push({ key, before: later, after: earlier, because: because() });
        }
      }
    }
    return forced;
  }

  /** The tried pairs in a cycle. Those that could be reversed, as far as a short search can tell, come first. */
  choicesIn(cycle: readonly number[]): readonly Assumed[] {
    const assumed = [...new Set(cycle.flatMap((edge) => this.#txns.assumedBy(edge) ?? []))];
    const choices = assumed.filter((assumption) => this.#tried.has(assumption));
    const isImplied = new Set(
      choices.filter((assumption) => this.#hasShortPath(assumption.before, assumption.after)),
    );
    return [...choices.filter((assumption) => !isImplied.has(assumption)), ...isImplied];
  }

  /** Whether a short path leads from the first run to the end of the second. The path may leave the component. */
  #hasShortPath(from: VersionRun, to: VersionRun): boolean {
    return this.#endsOf(from, to).some(({ begin, end }) => {
      const seen = new Set([begin]);
      for (const node of seen) {
        if (node === end && seen.size > 1) return true;
        if (seen.size > nearMax) return false;
        for (const edge of this.#graph.edgesOf(node))
          if (this.#isCertain(edge)) seen.add(this.#graph.to(edge));
      }
      return false;
    });
  }

  #touchesCycle(run: VersionRun): boolean {
    const { writer, readers } = run.at(-1)!;
    return [run[0]!.writer!, writer!, ...readers].some((operation) =>
      [0, 1].some((copy) => this.#component[this.#nodeOf(operation, copy)]! >= 0),
    );
  }

  /**
   * Finds a path from the start of `from` to the end of `to`, which proves that `to` cannot come first. Returns a
   * function that lists the operations on the path, or null.
   */
  #findPath(from: VersionRun, to: VersionRun): (() => readonly Operation[]) | null {
    const found = this.#endsOf(from, to).find(({ begin, end }) => this.#reachableFrom(begin).has(end));
    return found === undefined ? null : () => this.#operations(found.begin, found.end);
  }

  /**
   * The pairs of nodes between which such a path can lead. If `to` came before `from`, an edge from each `end` to its
   * `begin` would close a cycle: ww from the last writer of `to`, or rw from a reader of its last version.
   */
  #endsOf(from: VersionRun, to: VersionRun): readonly { readonly begin: number; readonly end: number }[] {
    const head = from[0]!.writer!;
    const { writer, readers } = to.at(-1)!;
    return [
      ...[0, 1].map((copy) => ({ begin: this.#nodeOf(head, 0), end: this.#nodeOf(writer!, copy) })),
      ...readers.map((reader) => ({ begin: this.#nodeOf(head, 1), end: this.#nodeOf(reader, 0) })),
    ];
  }

  #nodeOf(operation: Operation, copy: number): number {
    const node = this.#nodes.get(operation)!;
    return this.#forbidden.apart ? 2 * node + copy : node;
  }

  #reachableFrom(begin: number): ReachedBy {
    return entry(this.#reachedBy, begin, () => {
      const reachedBy = new Map<number, number>();
      const component = this.#component[begin]!;
      const queue = component < 0 ? [] : [begin];
      for (const node of queue) {
        for (const edge of this.#graph.edgesOf(node)) {
          const next = this.#graph.to(edge);
          if (this.#component[next] !== component || reachedBy.has(next) || !this.#isCertain(edge)) continue;
          reachedBy.set(next, edge);
          queue.push(next);
        }
      }
      return reachedBy;
    });
  }

  #isCertain(edge: number): boolean {
    const kind = this.#graph.kind(edge);
    if (kind !== pass && (kind & this.#forbidden.mask) === 0) return false;
    const assumed = this.#txns.assumedBy(this.#original?.[edge] ?? edge);
    return assumed === undefined || !this.#tried.has(assumed);
  }

  #operations(begin: number, end: number): readonly Operation[] {
    const reachedBy = this.#reachableFrom(begin);
    const edges: number[] = [];
    for (let node = end; node !== begin || edges.length === 0;) {
      const edge = reachedBy.get(node)!;
      edges.push(this.#original?.[edge] ?? edge);
      node = this.#graph.from(edge);
    }
    return operationsOn(this.#txns, edges);
  }
}
