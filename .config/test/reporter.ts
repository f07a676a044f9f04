/** A reporter for vitest, which writes what `report.ts` needs into the file that REPLAB_TEST_REPORT names. */
import { writeFileSync } from 'node:fs';
import type { Reporter, SerializedError, TestCase, TestModule } from 'vitest/node';
import { readMissing, type Missing } from '../../test/support/missing.ts';

export interface TestResult {
  /** With the names of its `describe`s. */
  readonly name: string;
  readonly tags: readonly string[];
  /** `pending`: the run ended before this test did. */
  readonly state: 'passed' | 'failed' | 'skipped' | 'pending';
  readonly errors: readonly string[];
}

export interface FileResult {
  /** From the root. */
  readonly file: string;
  /** With its import and its hooks, but without the wait for admission. */
  readonly ms: number;
  /** Errors outside of its tests: in its import, or in a `beforeAll` or `afterAll`. */
  readonly errors: readonly string[];
  readonly missing: readonly Missing[];
  readonly tests: readonly TestResult[];
}

export default class ResultWriter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    writeFileSync(process.env['REPLAB_TEST_REPORT']!, JSON.stringify(modules.map(readFile)));
  }
}

function readFile(module: TestModule): FileResult {
  const { collectDuration, duration } = module.diagnostic();
  const suites = [module, ...module.children.allSuites()];
  return {
    file: module.relativeModuleId,
    ms: collectDuration + duration,
    errors: suites.flatMap((suite) => suite.errors()).map(formatError),
    missing: readMissing(module.meta()),
    tests: [...module.children.allTests()].map(readTest),
  };
}

function readTest(test: TestCase): TestResult {
  const { state, errors = [] } = test.result();
  return { name: test.fullName, tags: test.tags, state, errors: errors.map(formatError) };
}

/** Without the lines of the stack that are vitest's. */
function formatError({ stack, message }: SerializedError): string {
  return (stack ?? message).replaceAll(/\n\s+at [^\n]*(?:node_modules|Promise \(<anonymous>\))[^\n]*/g, '');
}
