import { formatJunit, type JunitCase, type JunitSuite } from '../../../lib/junit.ts';
import { labelOfLab } from '../lab.ts';
import { valueText } from '../parse/placeholders.ts';
import type { LabResult } from '../run/run-lab.ts';
import { saidWithBusy } from '../run/step-output.ts';
import type { LabStep } from '../run/lab-run.ts';

/** Formats results as JUnit XML for CI servers: a suite for each run of a lab, a case for each step. */
export function junitOf(results: readonly LabResult[]): string {
  return formatJunit('replab lab run', results.map(suiteOf));
}

function suiteOf({ lab, steps, ms, seed, again, dir, measures }: LabResult): JunitSuite {
  const properties = {
    seed: String(seed),
    again,
    ...(dir === null ? {} : { artifacts: dir }),
    ...Object.fromEntries(measures.map(({ name, value }) => [`measure: ${name}`, valueText(value)])),
  };
  const name = labelOfLab(lab);
  const { file } = lab;
  return { name, file, ms, properties, cases: steps.map((step) => caseOf(name, file, step)) };
}

function caseOf(classname: string, file: string, step: LabStep): JunitCase {
  const { line, text, ms, verdict } = step;
  // An inconclusive step is an error, because it refutes nothing.
  const element = verdict === 'failed' ? 'failure' : 'error';
  return {
    classname,
    name: `${line}: ${text}`,
    file,
    line,
    ms,
    problem: verdict === 'passed' ? null : { element, type: verdict, text: saidWithBusy(step) },
  };
}
