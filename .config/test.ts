/**
 * Runs one of the two suites: `npm test` the quick one, `npm run test:rest` all other tests. It builds, and then runs
 * the checks of the code beside the tests, so that no core is idle. A part that fails does not stop the others.
 *
 * It ends with the failures once more, the tests that were skipped, and `N passed, N failed`. A check counts as one
 * test. Exit 1 if a part failed.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { splitTestFiles } from './suites.ts';
import { failedPart, passedPart, readVitestReport, summarize, type Outcome } from './test-report.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const files = splitTestFiles(root);

/** `checks` are scripts of package.json. */
const suites = {
  quick: {
    checks: ['types', 'lint', 'unused'],
    files: files.quick,
    leftOut: `${files.rest.length} test files are left to \`npm run test:rest\`: all labs, the real engines, the browser, the package, the planted bugs, and the other seeds and end-to-end tests.`,
  },
  rest: { checks: [], files: files.rest, leftOut: null },
};

const asked = process.argv.slice(2).join(' ') || 'quick';
if (asked !== 'quick' && asked !== 'rest') {
  console.error(`There is no suite "${asked}". test/README.md says how to run single files.`);
  process.exit(3);
}
const suite = suites[asked];
const began = performance.now();

const outcomes = [await runScript('build')];
if (outcomes[0]!.failed === 0) {
  const [checked, tested] = await Promise.all([runScripts(suite.checks), runTests(suite.files)]);
  outcomes.push(...checked, tested);
}
console.log(summarize(outcomes, { leftOut: suite.leftOut, ms: performance.now() - began }));
process.exitCode = outcomes.some(({ failed }) => failed > 0) ? 1 : 0;

async function runScripts(names: readonly string[]): Promise<readonly Outcome[]> {
  const ran: Outcome[] = [];
  for (const name of names) ran.push(await runScript(name));
  return ran;
}

/** Prints the output in one piece, because the tests print at the same time. */
async function runScript(name: string): Promise<Outcome> {
  const { failed, all } = await execa('npm', ['run', '--silent', name], {
    cwd: root,
    stdin: 'ignore',
    all: true,
    reject: false,
  });
  console.log(failed ? `== ${name} failed\n${all}` : `== ${name} passed`);
  return failed ? failedPart(name, all) : passedPart(name);
}

async function runTests(paths: readonly string[]): Promise<Outcome> {
  const scratch = mkdtempSync(join(tmpdir(), 'rl-test-'));
  const report = join(scratch, 'report.json');
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${report}`];
  try {
    const { failed } = await execa(
      'vitest',
      ['run', '--config', '.config/vitest.config.ts', ...reporters, ...paths],
      {
        cwd: root,
        env: { REPLAB_TEST_BUILT: '1' },
        preferLocal: true,
        stdio: ['ignore', 'inherit', 'inherit'],
        reject: false,
      },
    );
    return readVitestReport(report, { root, hasFailed: failed });
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
