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

/** The most nodes that a short search visits, to avoid trying an order that would fail. */
const nearMax = 500;

/**
 * Finds out which pairs of runs have only one possible order, without using orders that are only tried. All reasons
 * are inside the cycles that the tried orders made, so only strongly connected components are searched.
 */
export class Implications {
  readonly #txns: TransactionGraph;
  readonly #tried: ReadonlySet<Assumed>;
  readonly #forbidden: ForbiddenCycles;
  readonly #nodes: ReadonlyMap<Operation, number>;
  /** Has each transaction twice if two rw edges in a row are allowed: see `forbiddenGraph`. */
  readonly #graph: Graph;
  readonly #original: readonly number[] | null;
  readonly #component: Int32Array;
  readonly #reachedBy = new Map<number, ReachedBy>();

  constructor(txns: TransactionGraph, tried: ReadonlySet<Assumed>, forbidden: ForbiddenCycles) {
    const { of, original } = forbiddenGraph(txns.graph, forbidden);
    this.#txns = txns;
    this.#tried = tried;
    this.#forbidden = forbidden;
    this.#nodes = new Map(txns.transactions.map((operation, node) => [operation, node]));
    this.#graph = of;
    this.#original = original;
    this.#component = of.components(forbidden.mask);
  }

  /** Pairs of runs whose tried order is impossible, in the reverse order. */
  againstOrder(orders: readonly RunOrder[], outOfTime: OutOfTime): readonly Assumed[] {
    const forced: Assumed[] = [];
    for (const { key, runs } of orders) {
      const within = runs.filter((run) => this.#isWithin(run));
      for (const [i, later] of within.entries()) {
        if (outOfTime()) return forced;
        for (const earlier of within.slice(0, i)) {
          const because = this.#findPath(later, earlier);
          if (because !== null) forced.push({ key, before: later, after: earlier, because: because() });
        }
      }
    }
    return forced;
  }

  /** The tried orders in a cycle; those that could be reversed, as far as a short search can tell, come first. */
  choicesIn(cycle: readonly number[]): readonly Assumed[] {
    const assumed = [...new Set(cycle.flatMap((edge) => this.#txns.assumedBy(edge) ?? []))];
    const choices = assumed.filter((one) => this.#tried.has(one));
    const isImplied = new Set(choices.filter((one) => this.#hasShortPath(one.before, one.after)));
    return [...choices.filter((one) => !isImplied.has(one)), ...isImplied];
  }

  /** Whether a short path leads from the first run to the end of the second. The path may leave the component. */
  #hasShortPath(from: VersionRun, to: VersionRun): boolean {
    return this.#endsOf(from, to).some(({ begin, end }) => {
      const seen = new Set([begin]);
      for (const node of seen) {
        if (node === end && seen.size > 1) return true;
        if (seen.size > nearMax) return false;
        for (const edge of this.#graph.edgesOf(node)) if (this.#isKnown(edge)) seen.add(this.#graph.to(edge));
      }
      return false;
    });
  }

  #isWithin(run: VersionRun): boolean {
    const { writer, readers } = run.at(-1)!;
    return [run[0]!.writer!, writer!, ...readers].some((operation) =>
      [0, 1].some((flag) => this.#component[this.#nodeOf(operation, flag)]! >= 0),
    );
  }

  /** Finds a path from the first run to the end of the second, which then cannot come before the first. */
  #findPath(from: VersionRun, to: VersionRun): (() => readonly Operation[]) | null {
    const found = this.#endsOf(from, to).find(({ begin, end }) => this.#reachableFrom(begin).has(end));
    return found === undefined ? null : () => this.#operations(found.begin, found.end);
  }

  /**
   * If the second run came before the first, an edge would lead from each `end` to its `begin`: ww from the writer,
   * rw from the readers.
   */
  #endsOf(from: VersionRun, to: VersionRun): readonly { readonly begin: number; readonly end: number }[] {
    const head = from[0]!.writer!;
    const { writer, readers } = to.at(-1)!;
    return [
      ...[0, 1].map((flag) => ({ begin: this.#nodeOf(head, 0), end: this.#nodeOf(writer!, flag) })),
      ...readers.map((reader) => ({ begin: this.#nodeOf(head, 1), end: this.#nodeOf(reader, 0) })),
    ];
  }

  #nodeOf(operation: Operation, flag: number): number {
    const node = this.#nodes.get(operation)!;
    return this.#forbidden.apart ? 2 * node + flag : node;
  }

  #reachableFrom(begin: number): ReachedBy {
    return entry(this.#reachedBy, begin, () => {
      const ways = new Map<number, number>();
      const component = this.#component[begin]!;
      const queue = component < 0 ? [] : [begin];
      for (const node of queue) {
        for (const edge of this.#graph.edgesOf(node)) {
          const next = this.#graph.to(edge);
          if (this.#component[next] !== component || ways.has(next) || !this.#isKnown(edge)) continue;
          ways.set(next, edge);
          queue.push(next);
        }
      }
      return ways;
    });
  }

  #isKnown(edge: number): boolean {
    const kind = this.#graph.kind(edge);
    if (kind !== pass && (kind & this.#forbidden.mask) === 0) return false;
    const assumed = this.#txns.assumedBy(this.#original?.[edge] ?? edge);
    return assumed === undefined || !this.#tried.has(assumed);
  }

  #operations(begin: number, end: number): readonly Operation[] {
    const ways = this.#reachableFrom(begin);
    const edges: number[] = [];
    for (let node = end; node !== begin || edges.length === 0;) {
      const edge = ways.get(node)!;
      edges.push(this.#original?.[edge] ?? edge);
      node = this.#graph.from(edge);
    }
    return operationsOn(this.#txns, edges);
  }
}
