/**
 * Runs a suite of `choose-suite.ts`: it builds, checks the code, and runs vitest once for each part. A part that fails
 * does not stop the others. The last line is `N passed, N failed`, where a check counts as one test.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { root } from '../../test/support/root.ts';
import { chooseSuite, UsageError, type Part, type Suite } from './choose-suite.ts';
import { countResults, failedPart, passedPart, summarize, type Outcome } from './report.ts';
import type { FileResult, TestResult } from './reporter.ts';
import { findUnexcusedSkips, parseDeclared } from './skips.ts';
import { withOverload } from './stress.ts';
import { perCommitTags, runsPerCommit } from './suites.ts';

try {
  const suite = chooseSuite(process.argv.slice(2));
  const began = performance.now();
  const outcomes = await runSuite(suite);
  console.log(summarize(outcomes, { leftOut: suite.leftOut, ms: performance.now() - began }));
  process.exitCode = outcomes.some(({ failures }) => failures.length > 0) ? 1 : 0;
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(error.message);
  process.exitCode = 3;
}

async function runSuite({ checks, parts, failsOnSkips }: Suite): Promise<readonly Outcome[]> {
  // .ci/run sets this variable for its second suite.
  const builds = process.env['REPLAB_TEST_BUILT'] === undefined ? [await runScript('build')] : [];
  if (builds.some(({ failures }) => failures.length > 0)) return builds;

  // The checks keep all cores busy, so no test runs beside them.
  const outcomes = [...builds, ...(await Promise.all(checks.map(runScript)))];
  for (const part of parts)
    outcomes.push(await (part.isOverloaded ? withOverload(() => runTests(part)) : runTests(part)));

  const skips = failsOnSkips ? outcomes.flatMap((outcome) => outcome.skips) : [];
  const unexcused = findUnexcusedSkips(skips, parseDeclared(process.env['REPLAB_TEST_MISSING']));
  return unexcused.length === 0 ? outcomes : [...outcomes, failedPart('skips', unexcused)];
}

/** Prints the output in one piece, because the other checks print at the same time. */
async function runScript(name: string): Promise<Outcome> {
  const { failed, all } = await execa('npm', ['run', '--silent', name], {
    cwd: root,
    stdin: 'ignore',
    all: true,
    reject: false,
  });
  console.log(failed ? `== ${name} failed\n${all}` : `== ${name} passed`);
  return failed ? failedPart(name, [`${name}\n${all}`]) : passedPart(name);
}

async function runTests({
  part,
  files,
  names,
  isPerCommit,
  isOverloaded,
  mayBeEmpty,
}: Part): Promise<Outcome> {
  if (isOverloaded) console.log(`== ${part}, under overload\n${files.join('\n')}`);
  const scratch = mkdtempSync(join(tmpdir(), 'rl-test-'));
  const report = join(scratch, 'report.json');
  const options = [
    '--config=.config/vitest.config.ts',
    '--reporter=default',
    `--reporter=${join(import.meta.dirname, 'reporter.ts')}`,
    '--hideSkippedTests=true',
    ...(names === undefined ? [] : [`--testNamePattern=${names.source}`]),
    ...(isPerCommit ? [`--tagsFilter=${perCommitTags}`] : []),
  ];
  const isSelected = ({ name, tags }: TestResult): boolean =>
    (names?.test(name) ?? true) && (!isPerCommit || runsPerCommit(tags));
  try {
    const { failed } = await execa('vitest', ['run', ...options, ...files], {
      cwd: root,
      env: { REPLAB_TEST_BUILT: '1', REPLAB_TEST_REPORT: report },
      preferLocal: true,
      stdio: ['ignore', 'inherit', 'inherit'],
      reject: false,
    });
    if (!existsSync(report)) return failedPart(part, ['vitest wrote no report: see above.']);
    const results = JSON.parse(readFileSync(report, 'utf8')) as readonly FileResult[];
    return countResults(results, { part, isSelected, hasFailed: failed, mayBeEmpty });
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
