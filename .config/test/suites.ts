/** Which test files there are, and which run takes them. test/README.md states the budget of time. */
import { globSync, readFileSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';

interface Patterns {
  readonly include: string[];
  readonly exclude?: string[];
}

/** The projects of vitest. */
export const testFiles: Readonly<Record<'unit' | 'seeds' | 'e2e', Patterns>> = {
  unit: {
    include: ['test/**/*.test.ts'],
    // The example is a project of its own: test/e2e/package.test.ts runs it.
    exclude: ['test/e2e/**', 'test/example/**', 'test/**/*.seeds.test.ts'],
  },
  seeds: { include: ['test/**/*.seeds.test.ts'] },
  e2e: { include: ['test/e2e/**/*.test.ts'] },
};

/** Unit tests are quick, except those that need a browser, start many processes or try many random cases. */
const slowUnits: readonly string[] = [
  'test/app/report/page/browser.test.ts',
  'test/app/main/library/cluster.test.ts',
  'test/app/watch/frames.test.ts',
  'test/releases/accepted-results.test.ts',
  'test/releases/interface.test.ts',
  'test/releases/stored.test.ts',
  'test/cluster/proxy/integrity.test.ts',
  'test/cluster/supervisor/lifecycle.test.ts',
  'test/cluster/supervisor/reset/reset.test.ts',
  'test/engines/dumps.test.ts',
  'test/engines/sql-splitters.test.ts',
  'test/faults/conformance.test.ts',
  'test/modes/single-leader/operator/leadership.test.ts',
  'test/node/process/multi-leader/handler-process.test.ts',
  'test/node/process/process.test.ts',
  'test/node/store/conformance.test.ts',
  'test/node/store/kill.test.ts',
  'test/node/store/sql/random-sql.test.ts',
  'test/node/store/sql/sql.test.ts',
  'test/node/store/twins.test.ts',
  'test/replication/multi-leader/types.test.ts',
  'test/verify/sim/replay.test.ts',
  'test/app/testing/sweep/traces/rules.test.ts',
  'test/wire/postgres/server.test.ts',
];

/** Seeds and end-to-end tests are slow, except these. None of them needs more than the clone. */
const quickOthers: readonly string[] = [
  'test/verify/sim/slice.seeds.test.ts',
  'test/e2e/readme.test.ts',
  'test/e2e/from-up-to-down.test.ts',
  'test/e2e/own-labs/first.test.ts',
];

/**
 * These take longest, so they start first. Two heavy files do not fit on two cores, so a long light one runs beside them.
 * The others follow by their weight, and then by their last time or size.
 */
export const longestFirst: readonly string[] = [
  'test/e2e/own-labs/single-leader.test.ts',
  'test/e2e/engines/conformance-leaderless.test.ts',
  'test/e2e/drill.test.ts',
  'test/e2e/engines/labs.test.ts',
  'test/e2e/sweep-scripts.test.ts',
  'test/e2e/example-apps.test.ts',
  'test/e2e/package.test.ts',
  'test/e2e/advice.test.ts',
  'test/e2e/engines/conformance.test.ts',
  'test/e2e/drill-failovers.test.ts',
  'test/e2e/sweep-rules.test.ts',
  'test/e2e/examples.test.ts',
  'test/e2e/two-stores.test.ts',
  'test/e2e/docs.test.ts',
  'test/releases/interface.test.ts',
  'test/e2e/own-labs/first.test.ts',
  'test/e2e/readme.test.ts',
  'test/e2e/from-up-to-down.test.ts',
];

export interface TestFiles {
  /** `npm test` runs these. */
  readonly quick: readonly string[];
  /** `.ci/run` adds these, but only the tests that `perCommitTags` selects. */
  readonly rest: readonly string[];
  /** These have no test for each commit. */
  readonly fullOnly: readonly string[];
}

/**
 * The filter of vitest for the tests of each commit. A test, a `describe` or a whole file leaves that run with the tag
 * `full`. Inside such a `describe` or file, a test stays with the tag `commit`.
 */
export const perCommitTags: string = '!full || commit';

/** The same rule as `perCommitTags`. */
export function runsPerCommit(tags: readonly string[]): boolean {
  return !tags.includes('full') || tags.includes('commit');
}

/** Each file of `testFiles` is in exactly one part. */
export function splitTestFiles(root: string): TestFiles {
  const listFiles = ({ include, exclude = [] }: Patterns): readonly string[] =>
    globSync(include, { cwd: root }).filter((path) => !exclude.some((one) => matchesGlob(path, one)));
  const all = Object.values(testFiles).flatMap(listFiles);
  const gone = [...slowUnits, ...quickOthers, ...longestFirst].filter((path) => !all.includes(path));
  if (gone.length > 0)
    throw new Error(`.config/test/suites.ts names files that are no tests: ${gone.join(', ')}`);

  const quick = [...listFiles(testFiles.unit).filter((path) => !slowUnits.includes(path)), ...quickOthers];
  const others = all.filter((path) => !quick.includes(path));
  const fullOnly = others.filter((path) => isFullOnly(readFileSync(join(root, path), 'utf8')));
  return { quick, rest: others.filter((path) => !fullOnly.includes(path)), fullOnly };
}

/** Vitest would load such a file only to skip all of it. */
function isFullOnly(source: string): boolean {
  return source.includes('@module-tag full') && !/\btags\b.*\bcommit\b/.test(source);
}
