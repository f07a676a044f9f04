import { escapeXml } from '../../lib/xml.ts';
import { labelOfLab } from './lab.ts';
import { valueText } from './placeholders.ts';
import type { LabResult } from './run-lab.ts';
import { saidWithBusy } from './step-output.ts';
import type { LabStep } from './lab-run.ts';
import type { LabVerdict } from './verdict.ts';

/** Formats results as JUnit XML for CI servers: a suite for each run of a lab, a case for each step. */
export function junitOf(results: readonly LabResult[]): string {
  const suites = results.map(suiteOf);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="replab lab run"${counts(results.flatMap(({ steps }) => steps))} time="${seconds(sum(results))}">`,
    ...suites,
    '</testsuites>',
    '',
  ].join('\n');
}

function suiteOf({ lab, steps, ms, seed, again, dir, measures }: LabResult): string {
  const properties = {
    seed: String(seed),
    again,
    ...(dir === null ? {} : { artifacts: dir }),
    ...Object.fromEntries(measures.map(({ name, value }) => [`measure: ${name}`, valueText(value)])),
  };
  return [
    `  <testsuite name="${escapeXml(labelOfLab(lab))}" file="${escapeXml(lab.file)}"${counts(steps)} time="${seconds(ms)}">`,
    '    <properties>',
    ...Object.entries(properties).map(
      ([name, value]) => `      <property name="${escapeXml(name)}" value="${escapeXml(value)}"/>`,
    ),
    '    </properties>',
    ...steps.map((step) => caseOf(labelOfLab(lab), lab.file, step)),
    '  </testsuite>',
  ].join('\n');
}

function caseOf(lab: string, file: string, step: LabStep): string {
  const { line, text, ms, verdict } = step;
  const head = `    <testcase classname="${escapeXml(lab)}" name="${escapeXml(`${line}: ${text}`)}" file="${escapeXml(file)}" line="${line}" time="${seconds(ms)}"`;
  if (verdict === 'passed') return `${head}/>`;
  const said = saidWithBusy(step);
  const [first = ''] = said.split('\n');
  const element = isError(verdict) ? 'error' : 'failure';
  return `${head}>\n      <${element} type="${verdict}" message="${escapeXml(first)}">${escapeXml(said)}</${element}>\n    </testcase>`;
}

/** JUnit knows only failures and errors. An inconclusive step is an error, because it refutes nothing. */
function isError(verdict: LabVerdict): boolean {
  return verdict !== 'failed' && verdict !== 'passed';
}

function counts(steps: readonly LabStep[]): string {
  const failures = steps.filter(({ verdict }) => verdict === 'failed').length;
  const errors = steps.filter(({ verdict }) => isError(verdict)).length;
  return ` tests="${steps.length}" failures="${failures}" errors="${errors}"`;
}

function sum(results: readonly LabResult[]): number {
  return results.reduce((all, { ms }) => all + ms, 0);
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(3);
}
