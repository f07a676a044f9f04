/**
 * Runs a suite: `npm test` the quick one, `npm run test:rest` all other tests, and `npm run test:area` some areas, one
 * after the other. It builds, and then runs the checks of the code beside the tests, so that no core is idle. A part
 * that fails does not stop the others.
 *
 * It ends with the failures once more, the tests that were skipped, and `N passed, N failed`. A check counts as one
 * test. Exit 1 if a part failed.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { areaNames, areas, checkAreas, engineAreas, selectArea, type Selection } from './areas.ts';
import { splitTestFiles } from './suites.ts';
import {
  failedPart,
  formatAreaTimes,
  passedPart,
  readVitestReport,
  summarize,
  type Outcome,
} from './report.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const files = splitTestFiles(root);
const allFiles = [...files.quick, ...files.rest];
checkAreas(allFiles);

/** One run of vitest. */
interface Part extends Selection {
  readonly part: string;
  readonly maxWorkers?: number | undefined;
}

interface Suite {
  /** Scripts of package.json. */
  readonly checks: readonly string[];
  readonly parts: readonly Part[];
  readonly leftOut: string | null;
}

const checks: readonly string[] = ['types', 'lint', 'unused'];
const words = process.argv.slice(2);
const isByArea = words[0] === 'area';
const suite = isByArea
  ? await chooseAreas([...new Set(words.slice(1))])
  : chooseSuite(words.join(' ') || 'quick');
const began = performance.now();

const outcomes = [await runScript('build')];
if (outcomes[0]!.failed === 0) {
  const ran = await Promise.all([runInTurn(suite.checks, runScript), runInTurn(suite.parts, runTests)]);
  outcomes.push(...ran.flat());
  if (!isByArea) console.log(formatAreaTimes(outcomes));
}
console.log(summarize(outcomes, { leftOut: suite.leftOut, ms: performance.now() - began }));
process.exitCode = outcomes.some(({ failed }) => failed > 0) ? 1 : 0;

function chooseSuite(name: string): Suite {
  if (name === 'rest') return { checks: [], parts: [{ part: 'tests', files: files.rest }], leftOut: null };
  if (name !== 'quick') refuse(`There is no suite "${name}". test/README.md says how to run single files.`);
  return {
    checks,
    parts: [{ part: 'tests', files: files.quick }],
    leftOut: `${files.rest.length} test files are left to \`npm run test:rest\`: all labs, the real engines, the browser, the package, the planted bugs, the slowest unit tests, and the other seeds and end-to-end tests.`,
  };
}

async function chooseAreas(names: readonly string[]): Promise<Suite> {
  const usage = `Usage: npm run test:area -- NAME...\nThe areas are: ${areaNames.join(', ')}\ndocs/contributing.md says which to run after a change, and how to run a single test.`;
  if (names.length === 0 || names.some((name) => name.startsWith('-'))) refuse(usage);
  const unknown = names.find((name) => !areaNames.includes(name));
  if (unknown !== undefined) refuse(`There is no area "${unknown}".\n${usage}`);
  for (const name of engineAreas.filter((engine) => names.includes(engine))) {
    const { isEngineInstalled } = await import('../../test/e2e/engines/installed.ts');
    if (!(await isEngineInstalled(name)))
      refuse(`The area ${name} needs its server. \`bin/replab engines ${name}\` says how to install it.`);
  }
  const parts = names.flatMap((name) =>
    selectArea(name, allFiles).map((selection) => ({
      ...selection,
      part: selection.names === undefined ? name : `${name} in mixed files`,
      maxWorkers: areas[name]!.maxWorkers,
    })),
  );
  return { checks: names.includes('core') ? checks : [], parts, leftOut: null };
}

function refuse(message: string): never {
  console.error(message);
  process.exit(3);
}

async function runInTurn<T>(
  parts: readonly T[],
  run: (part: T) => Promise<Outcome>,
): Promise<readonly Outcome[]> {
  const ran: Outcome[] = [];
  for (const part of parts) ran.push(await run(part));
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

async function runTests({ part, files: paths, names, maxWorkers }: Part): Promise<Outcome> {
  const scratch = mkdtempSync(join(tmpdir(), 'rl-test-'));
  const report = join(scratch, 'report.json');
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${report}`];
  const options = [
    ...(names === undefined ? [] : [`--testNamePattern=${names.source}`, '--hideSkippedTests']),
    ...(maxWorkers === undefined ? [] : [`--maxWorkers=${maxWorkers}`]),
  ];
  try {
    const { failed } = await execa(
      'vitest',
      ['run', '--config', '.config/vitest.config.ts', ...reporters, ...options, ...paths],
      {
        cwd: root,
        env: { REPLAB_TEST_BUILT: '1' },
        preferLocal: true,
        stdio: ['ignore', 'inherit', 'inherit'],
        reject: false,
      },
    );
    return readVitestReport(report, { part, root, names, hasFailed: failed });
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
