/** Turns the arguments of `main.ts` into the checks and the runs of vitest that they ask for. */
import { relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { root } from '../../test/support/root.ts';
import { areaNames, checkAreas, selectArea, type Selection } from './areas.ts';
import { findBranchPoint, listChangedFiles, selectTouched } from './stress.ts';
import { splitTestFiles } from './suites.ts';
import { needsIdleMachine } from './weights.ts';

/** One run of vitest. */
export interface Part extends Selection {
  readonly part: string;
  /** Leaves out the tests that only the full run takes. */
  readonly isPerCommit?: true;
  readonly isOverloaded?: true;
  /** It is no failure if `names` matches no test in these files. */
  readonly mayBeEmpty?: boolean;
}

export interface Suite {
  /** Scripts of package.json. */
  readonly checks: readonly string[];
  readonly parts: readonly Part[];
  /** Whether `skips.ts` judges the skipped tests. Otherwise they are only listed. */
  readonly failsOnSkips: boolean;
  readonly leftOut: string | null;
}

export class UsageError extends Error {}

const checks: readonly string[] = ['types', 'lint', 'unused'];
const files = splitTestFiles(root);
const allFiles: readonly string[] = [...files.quick, ...files.rest, ...files.fullOnly];
checkAreas(allFiles);

export function chooseSuite([name, ...args]: readonly string[]): Suite {
  if (name === 'area') return chooseAreas([...new Set(args)]);
  if (name === 'stress') return chooseStress(args);

  const failsOnSkips = args.length === 1 && args[0] === '--fail-on-skips';
  if (args.length > 0 && !failsOnSkips)
    throw new UsageError(
      `This suite takes no "${args.join(' ')}". test/README.md says how to run single files.`,
    );
  if (name === 'full')
    return { checks, parts: [{ part: 'tests', files: allFiles }], failsOnSkips: true, leftOut: null };
  if (name === 'rest')
    return {
      checks: [],
      parts: [{ part: 'tests', files: files.rest, isPerCommit: true }],
      failsOnSkips: true,
      leftOut: `${files.fullOnly.length} test files, and the tests with the tag "full", are left to \`.ci/run full\`.`,
    };
  if (name !== 'quick') throw new UsageError('The suites are: quick, rest, full, area and stress.');
  return {
    checks,
    parts: [{ part: 'tests', files: files.quick, isPerCommit: true }],
    failsOnSkips,
    leftOut: `${files.rest.length + files.fullOnly.length} test files are left to \`npm run test:rest\` and \`npm run test:full\`: the labs, the real engines, the browser, the package, the slowest unit tests, and the other seeds and end-to-end tests.`,
  };
}

function chooseAreas(names: readonly string[]): Suite {
  const usage = `Usage: npm run test:area -- NAME...\nThe areas are: ${areaNames.join(', ')}\ntest/README.md says which to run after a change, and how to run a single test.`;
  if (names.length === 0 || names.some((name) => name.startsWith('-'))) throw new UsageError(usage);
  const unknown = names.find((name) => !areaNames.includes(name));
  if (unknown !== undefined) throw new UsageError(`There is no area "${unknown}".\n${usage}`);

  const parts = names.flatMap((name) =>
    selectArea(name, allFiles).map((selection) => ({
      ...selection,
      part: selection.names === undefined ? name : `${name} in mixed files`,
    })),
  );
  return { checks: names.includes('core') ? checks : [], parts, failsOnSkips: true, leftOut: null };
}

const stressUsage: string = `Usage: npm run test:stress -- [--times N] [--since REVISION | FILE...]
Repeats the test files and labs that have changed, 3 times by default, beside two busy processes for each core.
Without --since, the change is all that origin/main lacks, committed or not.`;

function chooseStress(args: readonly string[]): Suite {
  const { times, paths } = readStressArgs(args);
  const round = selectTouched(paths, allFiles).flatMap(splitByOverload);
  const helpers = paths.filter((path) => /^test\/.*(?<!\.test)\.ts$/.test(path));
  const leftOut =
    helpers.length === 0
      ? null
      : `These helpers have changed too. To repeat a test file that uses one, name it:\n${helpers.join('\n')}`;
  if (round.length === 0)
    throw new UsageError(`No test file and no lab has changed.\n${leftOut ?? stressUsage}`);

  const parts: Part[] = [];
  for (let count = 1; count <= times; count += 1)
    for (const part of round) parts.push({ ...part, part: `round ${count}${part.part}` });
  return { checks: [], parts, failsOnSkips: true, leftOut };
}

/** A file that measures latencies would fail under overload by design, so it is only repeated. */
function splitByOverload(selection: Selection): readonly Part[] {
  const kind = selection.names === undefined ? '' : ', labs';
  const idle = selection.files.filter(needsIdleMachine);
  const others = selection.files.filter((file) => !idle.includes(file));
  // Each lab has its tests in only one of the two parts.
  const mayBeEmpty = selection.names !== undefined;
  const parts: readonly Part[] = [
    { ...selection, part: kind, files: others, mayBeEmpty, isOverloaded: true },
    { ...selection, part: `${kind}, without overload`, files: idle, mayBeEmpty },
  ];
  return parts.filter((part) => part.files.length > 0);
}

function readStressArgs(args: readonly string[]): { times: number; paths: readonly string[] } {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: { times: { type: 'string', default: '3' }, since: { type: 'string' } },
    });
    if (!/^[1-9]\d*$/.test(values.times)) throw new Error(`--times needs a count, not "${values.times}".`);
    if (positionals.length > 0 && values.since !== undefined) throw new Error('Give files or --since.');
    const paths =
      positionals.length > 0
        ? positionals.map(findNamedFile)
        : listChangedFiles(root, values.since ?? findBranchPoint(root));
    return { times: Number(values.times), paths };
  } catch (error) {
    throw new UsageError(`${(error as Error).message}\n${stressUsage}`, { cause: error });
  }
}

/** npm runs a script in the root, and names the user's directory in INIT_CWD. */
function findNamedFile(given: string): string {
  const path = relative(root, resolve(process.env['INIT_CWD'] ?? '', given));
  const isKnown = selectTouched([path], allFiles).some((selection) => selection.files.length > 0);
  if (!isKnown) throw new Error(`${given} is no test file and no lab.`);
  return path;
}
