/** Which test files there are, and which of them `npm test` runs. test/README.md states the budget of time. */
import { globSync } from 'node:fs';
import { matchesGlob } from 'node:path';

interface Patterns {
  readonly include: string[];
  readonly exclude?: string[];
}

/**
 * These run one at a time, after all other files. Their results depend on latencies below 100 ms, which an overloaded
 * machine does not keep. The challenges also run several clusters at once, which would starve other tests.
 */
const serialFiles: string[] = [
  'test/e2e/challenge/course.test.ts',
  'test/e2e/challenge/maelstrom.test.ts',
  'test/e2e/own-labs/latency.test.ts',
];

/** Only `npm run test:long` runs these. They are in no suite and in no area. */
export const longFiles: string[] = ['test/e2e/paced-labs.test.ts', 'test/e2e/sweep-scripts.test.ts'];

/** The other projects of vitest. */
export const testFiles: Readonly<Record<'unit' | 'seeds' | 'e2e' | 'serial', Patterns>> = {
  unit: {
    include: ['test/**/*.test.ts'],
    // The example is a project of its own: test/e2e/package.test.ts runs it.
    exclude: ['test/e2e/**', 'test/example/**', 'test/**/*.seeds.test.ts'],
  },
  seeds: { include: ['test/**/*.seeds.test.ts'] },
  e2e: { include: ['test/e2e/**/*.test.ts'], exclude: [...serialFiles, ...longFiles] },
  serial: { include: serialFiles },
};

/** Unit tests are quick, except those that need a browser, start many processes or try many random cases. */
const slowUnits: readonly string[] = [
  'test/app/page/browser.test.ts',
  'test/app/library/cluster.test.ts',
  'test/releases/accepted-results.test.ts',
  'test/releases/interface.test.ts',
  'test/releases/stored.test.ts',
  'test/cluster/supervisor/lifecycle.test.ts',
  'test/cluster/supervisor/reset/reset.test.ts',
  'test/engines/sql-splitters.test.ts',
  'test/faults/conformance.test.ts',
  'test/house/bin.test.ts',
  'test/modes/single-leader/operator/leadership.test.ts',
  'test/node/process/multi-leader/handler-process.test.ts',
  'test/node/process/process.test.ts',
  'test/node/store/conformance.test.ts',
  'test/node/store/kill.test.ts',
  'test/node/store/sql/random-sql.test.ts',
  'test/node/store/sql/sql.test.ts',
  'test/node/store/twins.test.ts',
  'test/replication/multi-leader/types.test.ts',
  'test/verify/traces/rules.test.ts',
  'test/wire/postgres/server.test.ts',
];

/** Seeds and end-to-end tests are slow, except these. None of them needs more than the clone. */
const quickOthers: readonly string[] = [
  'test/verify/sim/slice.seeds.test.ts',
  'test/e2e/readme.test.ts',
  'test/e2e/from-up-to-down.test.ts',
  'test/e2e/own-labs/first.test.ts',
];

/** These take longest, so they start first. The others follow by their last time, or else by their size. */
export const longestFirst: readonly string[] = [
  'test/e2e/own-labs/single-leader.test.ts',
  'test/e2e/engines/labs.test.ts',
  'test/e2e/own-labs/leaderless.test.ts',
  'test/e2e/own-labs/multi-leader.test.ts',
  'test/e2e/drill.test.ts',
  'test/e2e/package.test.ts',
  // Far from `conformance-leaderless`: two CouchDB clusters at once starve each other on a busy machine.
  'test/e2e/engines/couchdb/couchdb.test.ts',
  'test/verify/sim/planted.seeds.test.ts',
  'test/e2e/advice.test.ts',
  'test/e2e/examples.test.ts',
  'test/e2e/example-apps.test.ts',
  'test/e2e/drill-failovers.test.ts',
  'test/e2e/sweep-rules.test.ts',
  'test/e2e/baseline.test.ts',
  'test/e2e/docs.test.ts',
  'test/e2e/engines/conformance.test.ts',
  'test/e2e/engines/conformance-leaderless.test.ts',
  'test/verify/sim/single-leader/single-leader.seeds.test.ts',
  'test/verify/sim/single-leader/promises.seeds.test.ts',
  'test/verify/sim/multi-leader/multi-leader.seeds.test.ts',
  'test/verify/sim/leaderless/leaderless.seeds.test.ts',
  'test/e2e/leaderless-repair.test.ts',
  'test/releases/interface.test.ts',
  'test/e2e/chaos.test.ts',
  'test/e2e/soak.test.ts',
  'test/e2e/readme.test.ts',
  'test/e2e/own-labs/first.test.ts',
];

/** The two parts of `testFiles`: each file is in exactly one. */
export function splitTestFiles(root: string): Readonly<Record<'quick' | 'rest', readonly string[]>> {
  const listFiles = ({ include, exclude = [] }: Patterns): readonly string[] =>
    globSync(include, { cwd: root }).filter((path) => !exclude.some((one) => matchesGlob(path, one)));
  const units = listFiles(testFiles.unit);
  const all = Object.values(testFiles).flatMap(listFiles);
  const gone = [...slowUnits, ...quickOthers, ...longestFirst, ...serialFiles].filter(
    (path) => !all.includes(path),
  );
  if (gone.length > 0) throw new Error(`.config/test/suites.ts names files that are no tests: ${gone.join(', ')}`);
  const quick = [...units.filter((path) => !slowUnits.includes(path)), ...quickOthers];
  return { quick, rest: all.filter((path) => !quick.includes(path)) };
}
