/**
 * Searches for one order of all operations on all keys that keeps the order of each session, and in which each read fits
 * the state of its key. That is sequential consistency.
 *
 *     ann: write x=1   write x=2
 *     bob: read x → 1                 the order is: write x=1, read x → 1, write x=2
 *
 * A *chain* is the operations of a session in their order. The search takes the next operation of some chain, then at
 * once each read that fits, and backtracks at a dead end. It remembers the configurations that it has visited.
 */
import type { Value } from '../../history/value.ts';
import type { ChainNode, Chains } from '../values/chains.ts';
import type { OutOfTime } from '../checker.ts';
import type { HappensBefore, ReadFrom } from '../causality/happens-before.ts';
import type { KeyModel, ModelState } from './models.ts';
import type { SearchResult } from './search.ts';

/** The most configurations that are remembered. */
const memoryMax = 1_000_000;

/** `order`, for registers with unique values, has pairs of operations that every valid order keeps. It prunes the search. */
export function searchSessions(
  chains: Chains,
  model: KeyModel,
  initial: Value,
  outOfTime: OutOfTime,
  order?: HappensBefore,
): SearchResult {
  return new Search(chains, model, model.initial(initial), order).run(outOfTime);
}

interface Frame {
  readonly node: ChainNode;
  /** The state of its key before it. */
  readonly state: ModelState;
  /** A read that was taken at once. Nothing else is tried in its place. */
  readonly forced: boolean;
  /** The index of the next chain to try. */
  readonly choice: number;
}

class Search {
  readonly #chains: Chains['chains'];
  readonly #nodes: Chains['nodes'];
  readonly #model: KeyModel;
  readonly #order: HappensBefore | undefined;
  /** The reads of the order, by key and by the state that they saw. */
  readonly #reads = new Map<string, ReadonlyMap<ModelState, readonly ReadFrom[]>>();
  /** By chain: the number of operations that are taken. */
  readonly #taken: Int32Array;
  /** The state of every key. The order of the keys is fixed, because the states are part of a configuration. */
  readonly #states: Map<string, ModelState>;
  readonly #stack: Frame[] = [];
  readonly #visited = new Set<string>();
  /** The number of `ok` operations that are not taken. Unknown operations need not have happened. */
  #okLeft: number;

  constructor({ chains, nodes }: Chains, model: KeyModel, initial: ModelState, order?: HappensBefore) {
    this.#order = order;
    for (const [key, reads] of Map.groupBy(order?.reads ?? [], ({ reader }) => reader.step.key))
      this.#reads.set(
        key,
        Map.groupBy(reads, ({ writer }) => (writer === null ? initial : model.initial(writer.step.value))),
      );
    this.#chains = chains;
    this.#nodes = nodes;
    this.#model = model;
    this.#taken = new Int32Array(chains.length);
    this.#states = new Map(nodes.map(({ step }) => [step.key, initial]));
    this.#okLeft = nodes.filter(({ operation }) => operation.outcome === 'ok').length;
  }

  run(outOfTime: OutOfTime): SearchResult {
    this.#takeReads();
    let choice: number | null = 0;
    while (this.#okLeft > 0) {
      if (outOfTime()) return 'out of time';
      if (this.#visited.size > memoryMax) return 'out of memory';
      if (this.#tryFrom(choice) && this.#isNew()) {
        choice = 0;
        continue;
      }
      choice = this.#backtrack();
      if (choice === null) return 'no';
    }
    return 'yes';
  }

  /**
   * Takes the next operation of one chain. Tries the chains in the order in which these operations began, from
   * `choice` on.
   */
  #tryFrom(choice: number): boolean {
    const heads = this.#chains
      .flatMap((_, chain) => this.#head(chain) ?? [])
      .toSorted((a, b) => a.operation.start - b.operation.start);
    const keyOfUnknown = this.#keyOfUnknown();
    for (let i = choice; i < heads.length; i += 1) {
      const node = heads[i]!;
      if (keyOfUnknown !== null && (node.step.key !== keyOfUnknown || node.step.kind === 'write')) continue;
      const state = node.step.kind === 'read' ? null : this.#stateAfter(node);
      if (state === null || this.#isTooEarly(node)) continue;
      this.#take(node, state, false, i + 1);
      this.#takeReads();
      return true;
    }
    return false;
  }

  /**
   * The key of the last operation taken, if its outcome is unknown. No session waits for such an operation, so it is
   * enough to try it directly before one that uses its result: an operation on the same key that does not overwrite it.
   */
  #keyOfUnknown(): string | null {
    const last = this.#stack.at(-1)?.node;
    return last?.operation.outcome === 'info' ? last.step.key : null;
  }

  #takeReads(): void {
    for (let hasTaken = true; hasTaken;) {
      hasTaken = false;
      for (let chain = 0; chain < this.#chains.length; chain += 1) {
        for (let node = this.#head(chain); node?.step.kind === 'read'; node = this.#head(chain)) {
          const state = this.#stateAfter(node);
          if (state === null) break;
          this.#take(node, state, true, 0);
          hasTaken = true;
        }
      }
    }
  }

  /** A write waits for all that the order puts before it, and for the reads of the value that it would replace. */
  #isTooEarly(node: ChainNode): boolean {
    if (this.#order === undefined) return false;
    const reads = this.#reads.get(node.step.key)?.get(this.#states.get(node.step.key)!) ?? [];
    return (
      reads.some(({ reader }) => reader !== node && this.#taken[reader.chain]! <= reader.index) ||
      this.#order.countsBefore(node).some((count, chain) => count > this.#taken[chain]!)
    );
  }

  /** The next operation of a chain. */
  #head(chain: number): ChainNode | undefined {
    return this.#chains[chain]![this.#taken[chain]!];
  }

  /** The state of its key after the operation; null: it cannot be next. */
  #stateAfter({ after, step }: ChainNode): ModelState | null {
    const waits = after.some((earlier) => {
      const { chain, index } = this.#nodes[earlier]!;
      return this.#taken[chain]! <= index;
    });
    return waits ? null : this.#model.step(this.#states.get(step.key)!, step);
  }

  #take(node: ChainNode, state: ModelState, forced: boolean, choice: number): void {
    const { step, chain, operation } = node;
    this.#stack.push({ node, state: this.#states.get(step.key)!, forced, choice });
    this.#states.set(step.key, state);
    this.#taken[chain]! += 1;
    if (operation.outcome === 'ok') this.#okLeft -= 1;
  }

  /** Undoes all steps up to the last choice, and returns the next one to try. Null: no choice is left. */
  #backtrack(): number | null {
    for (let frame = this.#stack.pop(); frame !== undefined; frame = this.#stack.pop()) {
      const { step, chain, operation } = frame.node;
      this.#states.set(step.key, frame.state);
      this.#taken[chain]! -= 1;
      if (operation.outcome === 'ok') this.#okLeft += 1;
      if (!frame.forced) return frame.choice;
    }
    return null;
  }

  /** Remembers the configuration, and returns whether it is new. */
  #isNew(): boolean {
    const known = this.#visited.size;
    this.#visited.add(
      JSON.stringify([this.#taken.join(','), this.#keyOfUnknown(), ...this.#states.values()]),
    );
    return this.#visited.size > known;
  }
}
