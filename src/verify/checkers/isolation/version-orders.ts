/**
 * Searches for an order of all versions that gives no forbidden cycle of dependencies, if the reads of a history do not
 * show the whole order. If T1 writes x=1 and T2 writes x=2 without reading x, either version may have come first.
 *
 * A *run* is a sequence of versions that are known to follow each other directly. The search guesses an order of the
 * runs of each key. If that makes a cycle, some *tried* pair of runs in it is wrong. Pairs that have only one possible
 * order are then *settled*, and for the others the search tries both orders.
 */
import type { Operation } from '../../history/operation.ts';
import type { OutOfTime } from '../checker.ts';
import { findCycles, operationsOn, type ForbiddenCycles } from './cycles.ts';
import { commitsByGuess, type RunOrder } from './commit-guess.ts';
import { Implications } from './implications.ts';
import { transactionGraph, type Assumed, type TransactionGraph } from './txn-graph.ts';
import type { KeyRuns, VersionRun } from './txn-keys.ts';

/** `operations`: these contradict each other in every order of the versions. */
type SearchResult = 'yes' | 'out of time' | { readonly operations: readonly Operation[] };

export function someVersionOrder(
  committed: readonly Operation[],
  keys: readonly KeyRuns[],
  forbidden: ForbiddenCycles,
  outOfTime: OutOfTime,
): SearchResult {
  const open = keys.filter(({ runs }) => runs.length > 2);
  // The first guess follows the order in which the transactions ended, and each later one follows the guess before it.
  let sequence: readonly number[] = committed
    .map((_, node) => node)
    .toSorted((a, b) => (committed[a]!.end < committed[b]!.end ? -1 : 1));

  const explore = (settled: readonly Assumed[]): SearchResult => {
    // The settled pairs alone may already make a cycle.
    const known = transactionGraph(committed, keys, settled);
    const [contradiction] = settled.length === 0 ? [] : findCycles(known, forbidden);
    if (contradiction !== undefined) return { operations: operationsOn(known, contradiction) };

    // Guess the rest, and test the guess.
    const guess = commitsByGuess(known, open, forbidden, sequence, outOfTime);
    if (outOfTime()) return 'out of time';
    ({ sequence } = guess);
    const orders = guess.orders.map((order) => applySettled(settled, order));
    const tried = orders.flatMap(({ key, runs }) =>
      runs.slice(1).map((after, i): Assumed => ({ key, before: runs[i]!, after, because: [] })),
    );
    const txns = transactionGraph(committed, keys, [...settled, ...tried]);
    const cycles = findCycles(txns, forbidden);
    if (cycles.length === 0) return 'yes';

    // Settle the pairs that can only have the opposite order. If there are none, try the alternatives.
    const implications = new Implications(txns, new Set(tried), forbidden);
    const forced = implications.againstOrder(orders, outOfTime);
    if (forced.length === 0) return tryAlternatives(txns, cycles, implications, settled);
    return explore([...settled, ...forced]);
  };

  const tryAlternatives = (
    txns: TransactionGraph,
    cycles: readonly (readonly number[])[],
    implications: Implications,
    settled: readonly Assumed[],
  ): SearchResult => {
    const choices = cycles.map((cycle) => implications.choicesIn(cycle));
    if (cycles.length > 1 && choices.every(({ length }) => length > 0)) {
      // These cycles are separate, and often all of them can be broken at once.
      const result = explore([...settled, ...choices.map(([first]) => reversed(first!))]);
      if (typeof result === 'string') return result;
    }

    // At least one tried pair in the cycle is wrong: the first, or the second, …
    const operations = [...operationsOn(txns, cycles[0]!)];
    for (const [i, choice] of choices[0]!.entries()) {
      const result = explore([...settled, ...choices[0]!.slice(0, i), reversed(choice)]);
      if (typeof result === 'string') return result;
      operations.push(...result.operations);
    }
    return { operations };
  };

  return explore([]);
}

function reversed({ key, before, after }: Assumed): Assumed {
  return { key, before: after, after: before, because: [] };
}

/**
 * Changes an order of runs so that it agrees with all settled pairs. These are never reversed again, so the search
 * ends.
 */
function applySettled(settled: readonly Assumed[], { key, runs }: RunOrder): RunOrder {
  const earlier = Map.groupBy(
    settled.filter((pair) => pair.key === key),
    ({ after }) => after,
  );
  if (earlier.size === 0) return { key, runs };
  const placed = new Set<VersionRun>();
  const place = (run: VersionRun): void => {
    for (const { before } of earlier.get(run) ?? []) if (!placed.has(before)) place(before);
    placed.add(run);
  };
  for (const run of runs) if (!placed.has(run)) place(run);
  return { key, runs: [...placed] };
}
