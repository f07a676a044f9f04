/** The results of the parts of a run of the tests, and the text that ends the run. */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { areaNames, isSelected, selectArea } from './areas.ts';

export interface Outcome {
  readonly part: string;
  readonly passed: number;
  readonly failed: number;
  /** A text for each failure. */
  readonly failures: readonly string[];
  /** The file and the name of each test that was skipped. */
  readonly skipped: readonly string[];
  readonly times?: readonly { readonly file: string; readonly fullName: string; readonly ms: number }[];
}

/** The result of one file, from the JSON reporter of vitest. It has a `message` if the file itself failed. */
interface FileResult {
  readonly name: string;
  readonly status: string;
  readonly message: string;
  readonly assertionResults: readonly {
    readonly fullName: string;
    readonly status: string;
    readonly duration?: number;
    readonly failureMessages: readonly string[];
  }[];
}

export function passedPart(part: string): Outcome {
  return { part, passed: 1, failed: 0, failures: [], skipped: [] };
}

export function failedPart(part: string, why: string): Outcome {
  return { part, passed: 0, failed: 1, failures: [`${part}\n${why}`], skipped: [] };
}

/** `hasFailed`: the exit code of vitest says so. It reports the tests outside of `names` as skipped: they do not count. */
export function readVitestReport(
  path: string,
  run: { part: string; root: string; names: RegExp | undefined; hasFailed: boolean },
): Outcome {
  const { part } = run;
  let files: readonly FileResult[];
  try {
    files = (JSON.parse(readFileSync(path, 'utf8')) as { testResults: readonly FileResult[] }).testResults;
  } catch {
    return failedPart(part, 'vitest wrote no report.');
  }
  const tests = files.flatMap(({ name, assertionResults }) =>
    assertionResults
      .filter(({ fullName }) => run.names?.test(fullName) ?? true)
      .map((test) => {
        const file = relative(run.root, name);
        return { ...test, file, title: `${file} > ${test.fullName}` };
      }),
  );
  const passed = tests.filter(({ status }) => status === 'passed').length;
  const failures = [
    ...files.filter(hasFailedAsFile).map(({ name, message }) => `${relative(run.root, name)}\n${message}`),
    ...tests
      .filter(({ status }) => status === 'failed')
      .map(({ title, failureMessages }) => `${title}\n${failureMessages.map(ownLines).join('\n')}`),
  ];
  // An error outside of all tests, such as a process that is left, shows only in the exit code.
  if (failures.length === 0 && run.hasFailed) failures.push('vitest failed outside of the tests: see above.');
  if (failures.length === 0 && passed === 0) failures.push('No test has run.');
  const skipped = tests.filter(({ status }) => status !== 'passed' && status !== 'failed');
  const times = tests.map(({ file, fullName, duration }) => ({ file, fullName, ms: duration ?? 0 }));
  return {
    part,
    times,
    passed,
    failed: failures.length,
    failures,
    skipped: skipped.map(({ title }) => title),
  };
}

function hasFailedAsFile({ status, assertionResults }: FileResult): boolean {
  return status === 'failed' && assertionResults.every((test) => test.status !== 'failed');
}

/** Without the lines of the stack that are vitest's. */
function ownLines(message: string): string {
  return message.replaceAll(/\n\s+at [^\n]*(?:node_modules|Promise \(<anonymous>\))[^\n]*/g, '');
}

/** .ci/run adds up these lines of both suites. */
export function formatAreaTimes(outcomes: readonly Outcome[]): string {
  const tests = outcomes.flatMap(({ times }) => times ?? []);
  const paths = [...new Set(tests.map(({ file }) => file))];
  const lines = areaNames.map((name) => {
    const ms = selectArea(name, paths)
      .flatMap((selection) => tests.filter((test) => isSelected(selection, test)))
      .reduce((total, test) => total + test.ms, 0);
    return `area ${name.padEnd(10)} ${String(Math.round(ms / 1000)).padStart(5)} s`;
  });
  return `== summed time of each area's tests in this suite\n${lines.join('\n')}`;
}

/** The failures come again, because the reader of a long log reads its end. The last line is the count. */
export function summarize(outcomes: readonly Outcome[], run: { leftOut: string | null; ms: number }): string {
  const failures = outcomes.flatMap((one) => one.failures);
  const skipped = outcomes.flatMap((one) => one.skipped);
  const sum = (count: 'passed' | 'failed'): number => outcomes.reduce((total, one) => total + one[count], 0);
  const seconds = Math.round(run.ms / 1000);
  const width = Math.max(8, ...outcomes.map(({ part }) => part.length + 1));
  const paragraphs = [
    ...(failures.length === 0 ? [] : ['== failed', ...failures]),
    ...(skipped.length === 0 ? [] : [`== skipped\n${skipped.join('\n')}`]),
    ...(run.leftOut === null ? [] : [`== not run\n${run.leftOut}`]),
    outcomes.map((one) => `${one.part.padEnd(width)} ${formatCount(one)}`).join('\n'),
    `${Math.floor(seconds / 60)} min ${seconds % 60} s\n${formatCount({ passed: sum('passed'), failed: sum('failed'), skipped })}`,
  ];
  return `\n${paragraphs.join('\n\n')}`;
}

function formatCount({ passed, failed, skipped }: Pick<Outcome, 'passed' | 'failed' | 'skipped'>): string {
  return `${passed} passed, ${failed} failed${skipped.length === 0 ? '' : `, ${skipped.length} skipped`}`;
}
