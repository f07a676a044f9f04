/**
 * A test is skipped if the machine lacks something that it needs. `.ci/run` fails on such a skip, unless the user has
 * named that thing in REPLAB_TEST_MISSING. So each test file records what it lacks:
 *
 *     test.runIf(has('pgbouncer', existsSync('/usr/sbin/pgbouncer'), 'apt install pgbouncer'))(…)
 *
 * A helper loads only once for many files, so it exports a function that asks, and never the answer as a constant.
 */
import { TestRunner } from 'vitest';

export interface Missing {
  /** One word, for REPLAB_TEST_MISSING: a program, an engine, or an ability such as `root`. */
  readonly name: string;
  /** How to get it. */
  readonly advice: string;
}

/** Returns `isThere`. If that is false, it records `name` for the current test file. */
export function has(name: string, isThere: boolean, advice: string): boolean {
  if (isThere) return true;
  console.warn(`${name} is missing (${advice})`);
  // The benchmarks and the runner ask too, outside of vitest.
  if (process.env['VITEST_WORKER_ID'] === undefined) return false;
  const { meta } = (TestRunner.getCurrentTest() ?? TestRunner.getCurrentSuite()).file;
  Object.assign(meta, { missing: [...readMissing(meta), { name, advice }] });
  return false;
}

/** For a test that needs /proc, or another thing that only Linux has. */
export function isLinux(): boolean {
  return has('linux', process.platform === 'linux', 'run the tests on Linux');
}

export function isRoot(): boolean {
  return has('root', process.getuid?.() === 0, 'run the tests as root');
}

/** From the metadata of a test file. */
export function readMissing(meta: object): readonly Missing[] {
  return (meta as { missing?: readonly Missing[] }).missing ?? [];
}
