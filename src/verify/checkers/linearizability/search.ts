/**
 * Searches for an order of the operations on one key that both real time and the key's model allow. This is Wing and
 * Gong's search, with Lowe's memory of visited configurations ("Testing for linearizability", 2017).
 *
 *     ann: |---- write x=1 ----|
 *     bob:   |- write x=2 -|      |- read x → 1 -|
 *
 * The search takes 1 and then 2, finds that the read does not fit, backtracks, and succeeds with 2, 1, read. An
 * *unknown* operation has no outcome, and may take effect at any later time, or never. No pruning changes the result.
 */
import { formatValue, type Value } from '../../history/value.ts';
import type { OutOfTime } from '../checker.ts';
import { unread, type KeyModel, type ModelState } from './models.ts';
import type { TakenStep } from '../subject.ts';
import { isUnknown } from './unseen.ts';

export type SearchResult = 'yes' | 'no' | 'out of time' | 'out of memory';

/** The most configurations that are remembered: a few hundred MB of them. */
const memoryMax = 3_000_000;

/** Whether the operations on one key have such an order. */
export function searchOrder(
  taken: readonly TakenStep[],
  model: KeyModel,
  initial: Value,
  outOfTime: OutOfTime,
): SearchResult {
  const found = searchKeys([taken], model, initial, outOfTime);
  return typeof found === 'string' ? found : 'no';
}

/** The operations of a key that has no order, and the first moment up to which they have none. */
export interface DeadEnd {
  readonly taken: readonly TakenStep[];
  readonly moment: number;
}

/** A turn takes about a millisecond. */
const turnSteps = 2000;

/**
 * Searches an order for each key, until one key has none. The searches take turns, so that a hard key cannot hide the
 * violation of an easy one. If they need too much memory together, the largest begins again after the others.
 */
export function searchKeys(
  keys: readonly (readonly TakenStep[])[],
  model: KeyModel,
  initial: Value,
  outOfTime: OutOfTime,
  maxRemembered = memoryMax,
): DeadEnd | Exclude<SearchResult, 'no'> {
  const running = new Set(keys.map((taken) => new Search(taken, model, model.initial(initial))));
  const postponed: (readonly TakenStep[])[] = [];
  let remembered = 0;
  const end = (search: Search): void => {
    running.delete(search);
    remembered -= search.remembered;
  };
  let result: 'yes' | 'out of memory' = 'yes';
  while (running.size > 0) {
    for (const search of running) {
      const before = search.remembered;
      const outcome = search.takeTurn(outOfTime);
      remembered += search.remembered - before;
      if (outcome === 'no') return search.deadEnd;
      if (outcome === 'out of time') return outcome;
      if (outcome === 'yes') end(search);

      if (remembered <= maxRemembered) continue;
      const largest = [...running].reduce((a, b) => (b.remembered > a.remembered ? b : a));
      if (running.size === 1) result = 'out of memory';
      else postponed.push(largest.deadEnd.taken);
      end(largest);
    }

    const next = running.size === 0 ? postponed.shift() : undefined;
    if (next !== undefined) running.add(new Search(next, model, model.initial(initial)));
  }
  return result;
}

/** An operation that the search has taken, with the state and the `minEnd` from before it. */
interface Frame {
  readonly index: number;
  readonly state: ModelState;
  readonly minEnd: number;
  /** A read that was taken at once. Nothing else is tried in its place. */
  readonly forced: boolean;
}

class Search {
  readonly #taken: readonly TakenStep[];
  readonly #model: KeyModel;
  /** A doubly linked list of the operations that are not taken yet, in the order in which they began. */
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  readonly #done: Uint8Array;
  /** By operation: an unknown one that does the same and began before; -1: none. */
  readonly #earlierTwin: Int32Array;
  readonly #stack: Frame[] = [];
  readonly #visited = new Set<string>();
  readonly #tail: number;
  #state: ModelState;
  /** The number of `ok` operations that are not taken. At 0 the search ends, because unknown ones need not have happened. */
  #okLeft = 0;
  /** Where the next turn goes on. */
  #paused: { readonly at: number; readonly minEnd: number };
  /** The latest end of an operation that the search could not pass. */
  #stuckAt = -1;

  constructor(taken: readonly TakenStep[], model: KeyModel, state: ModelState) {
    this.#taken = taken.toSorted((a, b) => a.operation.start - b.operation.start);
    this.#model = model.narrow?.(taken.map(({ step }) => step)) ?? model;
    this.#state = state;
    const n = taken.length;
    this.#tail = n;

    // The list is a ring. Its tail comes before the first operation and after the last one.
    this.#next = Int32Array.from({ length: n + 1 }, (_, i) => (i === n ? 0 : i + 1));
    this.#previous = Int32Array.from({ length: n + 1 }, (_, i) => (i === 0 ? n : i - 1));
    this.#done = new Uint8Array(n);
    this.#earlierTwin = new Int32Array(n).fill(-1);

    const lastUnknown = new Map<string, number>();
    this.#taken.forEach(({ operation, step }, i) => {
      if (operation.outcome === 'ok') this.#okLeft += 1;
      else {
        const text = `${step.kind} ${step.kind === 'cas' ? formatValue(step.from) : ''} ${formatValue(step.value)}`;
        this.#earlierTwin[i] = lastUnknown.get(text) ?? -1;
        lastUnknown.set(text, i);
      }
    });
    this.#takeReads();
    this.#paused = { at: this.#next[this.#tail]!, minEnd: Infinity };
  }

  get remembered(): number {
    return this.#visited.size;
  }

  get deadEnd(): DeadEnd {
    return { taken: this.#taken, moment: this.#stuckAt };
  }

  /** Null: it needs another turn. */
  takeTurn(outOfTime: OutOfTime): Exclude<SearchResult, 'out of memory'> | null {
    let { at, minEnd } = this.#paused;
    for (let steps = 0; this.#okLeft > 0; steps += 1) {
      if (outOfTime()) return 'out of time';
      if (steps === turnSteps) {
        this.#paused = { at, minEnd };
        return null;
      }

      // An operation can be next only if it began before `minEnd`, the earliest end of those before it in the list.
      const candidate = at === this.#tail ? undefined : this.#taken[at]!;
      if (candidate !== undefined && candidate.operation.start < minEnd) {
        minEnd = Math.min(minEnd, candidate.operation.end);
        if (!this.#tryAt(at, minEnd)) {
          at = this.#next[at]!;
          continue;
        }
        if (this.#isNew()) {
          at = this.#next[this.#tail]!;
          minEnd = Infinity;
          continue;
        }
      } else this.#stuckAt = Math.max(this.#stuckAt, minEnd);

      // No candidate is left, or this configuration was visited before.
      const frame = this.#backtrack();
      if (frame === null) return 'no';
      at = this.#next[frame.index]!;
      minEnd = frame.minEnd;
    }
    return 'yes';
  }

  /** Takes an operation if the model allows it, and then every read that fits. */
  #tryAt(index: number, minEnd: number): boolean {
    const { operation, step } = this.#taken[index]!;
    if (step.kind === 'read') return false;

    // Of equal unknown operations, only the earliest is tried: if another one gives an order, so does the earliest.
    const twin = this.#earlierTwin[index]!;
    if (twin >= 0 && this.#done[twin] === 0) return false;
    // No write directly follows an unknown operation, because the same order without that operation is valid too.
    const last = this.#stack.at(-1);
    if (step.kind === 'write' && last !== undefined && isUnknown(this.#taken[last.index]!)) return false;
    // `unread` stands for all states that no read can show, now or after more appends. No unknown operation leads there.
    const state = this.#model.step(this.#state, step);
    if (state === null || (state === unread && operation.outcome !== 'ok')) return false;
    this.#stack.push({ index, state: this.#state, minEnd, forced: false });
    this.#state = state;
    this.#take(index, operation.outcome === 'ok');
    this.#takeReads();
    return true;
  }

  /** A read that fits the state is taken at once, because it changes nothing. */
  #takeReads(): void {
    let minEnd = Infinity;
    for (let at = this.#next[this.#tail]!; at !== this.#tail; at = this.#next[at]!) {
      const { operation, step } = this.#taken[at]!;
      if (operation.start > minEnd) return;
      if (step.kind === 'read' && this.#model.step(this.#state, step) !== null) {
        this.#stack.push({ index: at, state: this.#state, minEnd, forced: true });
        this.#take(at, true);
        // Starts again, because other reads may be possible now.
        at = this.#tail;
        minEnd = Infinity;
      } else minEnd = Math.min(minEnd, operation.end);
    }
  }

  /** Undoes all steps up to the last choice. Null: no choice is left. */
  #backtrack(): Frame | null {
    for (;;) {
      const frame = this.#stack.pop();
      if (frame === undefined) return null;
      this.#state = frame.state;
      this.#putBack(frame.index, this.#taken[frame.index]!.operation.outcome === 'ok');
      if (!frame.forced) return frame;
    }
  }

  #take(index: number, ok: boolean): void {
    this.#done[index] = 1;
    this.#next[this.#previous[index]!] = this.#next[index]!;
    this.#previous[this.#next[index]!] = this.#previous[index]!;
    if (ok) this.#okLeft -= 1;
  }

  #putBack(index: number, ok: boolean): void {
    this.#done[index] = 0;
    this.#next[this.#previous[index]!] = index;
    this.#previous[this.#next[index]!] = index;
    if (ok) this.#okLeft += 1;
  }

  /**
   * Remembers the *configuration*, and returns whether it is new. A configuration is the key's state and the set of
   * operations that are not taken yet. Listing those that can be next is enough to identify that set.
   */
  #isNew(): boolean {
    const first = this.#next[this.#tail]!;
    let config = `${first} ${this.#state}|`;
    let minEnd = Infinity;
    for (let at = first; at !== this.#tail; at = this.#next[at]!) {
      const { start, end } = this.#taken[at]!.operation;
      // No later operation can have been taken, because one that is not taken ended before they began.
      if (start > minEnd) break;
      minEnd = Math.min(minEnd, end);
      config += encodeOffset(at - first);
    }
    const known = this.#visited.size;
    this.#visited.add(config);
    return this.#visited.size > known;
  }
}

/** Encodes a number in few characters, because these texts fill most of the memory of a search. */
function encodeOffset(offset: number): string {
  if (offset < 0xffff) return String.fromCharCode(offset);
  return `\uFFFF${String.fromCharCode(offset >>> 16, offset & 0xffff)}`;
}
