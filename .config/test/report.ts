/** The results of the parts of a run of the tests, and the text that ends the run. */
import type { FileResult, TestResult } from './reporter.ts';
import type { Skip } from './skips.ts';
import { cores, weigh } from './weights.ts';

export interface Outcome {
  readonly part: string;
  readonly passed: number;
  /** A text for each failure. */
  readonly failures: readonly string[];
  readonly skips: readonly Skip[];
  readonly times: readonly Pick<FileResult, 'file' | 'ms'>[];
}

export function passedPart(part: string): Outcome {
  return { part, passed: 1, failures: [], skips: [], times: [] };
}

export function failedPart(part: string, failures: readonly string[]): Outcome {
  return { part, passed: 0, failures, skips: [], times: [] };
}

interface VitestRun {
  readonly part: string;
  /** Vitest reports the tests that a filter has left out as skipped. They do not count. */
  readonly isSelected: (test: TestResult) => boolean;
  /** By its exit code. */
  readonly hasFailed: boolean;
  readonly mayBeEmpty?: boolean | undefined;
}

export function countResults(files: readonly FileResult[], run: VitestRun): Outcome {
  let passed = 0;
  const failures: string[] = [];
  const skips: Skip[] = [];
  for (const { file, errors, missing, tests } of files) {
    if (errors.length > 0) failures.push([file, ...errors].join('\n'));
    for (const test of tests.filter(run.isSelected)) {
      const title = `${file} > ${test.name}`;
      if (test.state === 'passed') passed += 1;
      else if (test.state === 'failed') failures.push([title, ...test.errors].join('\n'));
      else if (test.state === 'pending') failures.push(`${title}\nThe test did not end.`);
      // A failed `beforeAll` skips its tests, and is the cause to report.
      else if (errors.length === 0) skips.push({ title, missing });
    }
  }

  // An error outside of all tests, such as a process that is left, shows only in the exit code.
  if (failures.length === 0 && run.hasFailed) failures.push('vitest failed outside of the tests: see above.');
  if (failures.length + passed + skips.length === 0 && !run.mayBeEmpty)
    failures.push(`No test has run in ${run.part}.`);
  return { part: run.part, passed, failures, skips, times: files };
}

/** The failures come again, because the reader of a long log reads its end. The last line is the count. */
export function summarize(outcomes: readonly Outcome[], run: { leftOut: string | null; ms: number }): string {
  const costliest = formatCostliestFiles(outcomes);
  const failures = outcomes.flatMap((outcome) => outcome.failures);
  const skipped = outcomes.flatMap(({ skips }) => skips.map(({ title }) => title));
  const width = Math.max(8, ...outcomes.map(({ part }) => part.length + 1));
  const seconds = Math.round(run.ms / 1000);
  const paragraphs = [
    ...(costliest.length === 0 ? [] : [`== costliest files (seconds × weight)\n${costliest.join('\n')}`]),
    ...(skipped.length === 0 ? [] : [`== skipped\n${skipped.join('\n')}`]),
    ...(run.leftOut === null ? [] : [`== not run\n${run.leftOut}`]),
    ...(failures.length === 0 ? [] : ['== failed', ...failures]),
    outcomes.map((outcome) => `${outcome.part.padEnd(width)} ${formatCount([outcome])}`).join('\n'),
    `${Math.floor(seconds / 60)} min ${seconds % 60} s\n${formatCount(outcomes)}`,
  ];
  return `\n${paragraphs.join('\n\n')}`;
}

/** The ten files that have held the cores longest. .ci/run merges these lines of its two suites. */
function formatCostliestFiles(outcomes: readonly Outcome[]): readonly string[] {
  const timesByFile = Map.groupBy(
    outcomes.flatMap(({ times }) => times),
    ({ file }) => file,
  );
  const costs = [...timesByFile].map(([file, times]) => {
    const seconds = times.reduce((sum, { ms }) => sum + ms, 0) / 1000;
    const weight = Math.min(weigh(file), cores);
    return { file, seconds, weight, cost: seconds * weight };
  });
  return costs
    .toSorted((a, b) => b.cost - a.cost)
    .slice(0, 10)
    .map(({ file, seconds, weight, cost }) => {
      const factors = `${seconds.toFixed(0)} s × ${weight}`;
      return `${cost.toFixed(0).padStart(4)} core-s  ${factors.padEnd(13)} ${file}`;
    });
}

function formatCount(outcomes: readonly Outcome[]): string {
  const passed = outcomes.reduce((sum, outcome) => sum + outcome.passed, 0);
  const failed = outcomes.flatMap(({ failures }) => failures).length;
  const skipped = outcomes.flatMap(({ skips }) => skips).length;
  return `${passed} passed, ${failed} failed${skipped === 0 ? '' : `, ${skipped} skipped`}`;
}
