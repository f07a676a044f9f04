/**
 * The weight of a test file is the number of cores that it keeps busy on average, with all processes that it starts.
 * `admission.ts` starts files as long as their weights fit the machine. To weigh a file, run it alone, and divide the
 * busy time of the cores by its duration.
 */
import { availableParallelism } from 'node:os';
import { matchesGlob } from 'node:path';

/** More cores would not help: the longest file then decides, and the disk becomes the limit. */
export const cores: number = Math.min(availableParallelism(), 8);

/** An ordinary end-to-end test waits for its cluster a third of the time. Three of them fit on two cores. */
const lightest: number = 0.66;

export const maxFilesAtOnce: number = Math.max(1, Math.floor(cores / lightest));

/** Globs without `test/` and `.test.ts`. The first row that matches decides. */
const weights: readonly (readonly [weight: number, globs: readonly string[]])[] = [
  // These run alone, because their results depend on latencies below 100 ms. Keep the list short.
  [Infinity, ['e2e/challenge/*', 'e2e/own-labs/latency']],
  // This one holds measured figures against the theory, and `compare` itself calls those of an overloaded machine unreliable.
  [Infinity, ['e2e/compare-trade-offs']],
  // These run several clusters at once, or CouchDB, whose nodes are slow to start and busy when idle.
  [
    1.33,
    [
      'e2e/{failed-reader,paced-labs,site,sweep-corpus}',
      'e2e/engines/{conformance-leaderless,couchdb-mesh,couchdb/*}',
    ],
  ],
  // These run loads, a browser, or two drills at once.
  [1, ['e2e/{chaos,drill,leaderless-repair,load,playground,soak}', 'e2e/own-labs/{leaderless,multi-leader}']],
  [lightest, ['e2e/**/*', 'releases/{accepted-results,interface}']],
];

export const weighedGlobs: readonly string[] = weights.flatMap(([, globs]) => globs);

/** `file` is a path from the root. A unit test computes in one thread, and so weighs 1. */
export function weigh(file: string): number {
  const row = weights.find(([, globs]) => globs.some((glob) => matchesGlob(file, `test/${glob}.test.ts`)));
  return row?.[0] ?? 1;
}

export function needsIdleMachine(file: string): boolean {
  return weigh(file) === Infinity;
}
