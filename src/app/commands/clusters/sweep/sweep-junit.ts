import { escapeXml } from '../../../../lib/xml.ts';
import { findCleanFailure, verdicts, type TrappedRun } from './result.ts';
import { listDetails, nameRun, type SweepReport } from './sweep-text.ts';

const elements = { finding: 'failure', open: 'error', skipped: 'skipped', passed: null } as const;

interface TestCase {
  readonly name: string;
  readonly ms: number;
  readonly element: (typeof elements)[keyof typeof elements];
  readonly lines: readonly string[];
  readonly output: string;
}

/** A case for each trap, and one for the doubts, so that a sweep that decided nothing is not green. */
export function formatSweepJunit(report: SweepReport): string {
  const cases: readonly TestCase[] = [
    {
      name: 'the sweep can judge the program',
      ms: report.cleanRuns.reduce((sum, { program }) => sum + program.tookMs, 0),
      element: report.doubts.size > 0 ? 'error' : null,
      lines: [...report.doubts],
      output: findCleanFailure(report)?.output ?? '',
    },
    ...report.runs.map((run) => toCase(run, report)),
  ];
  const total = (name: TestCase['element']): number => cases.filter(({ element }) => element === name).length;
  const counts = `tests="${cases.length}" failures="${total('failure')}" errors="${total('error')}" time="${report.tookMs / 1000}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="replab sweep" ${counts}>`,
    `  <testsuite name="${escapeXml(report.title)}" ${counts} skipped="${total('skipped')}">`,
    `    <properties><property name="seed" value="${report.seed}"/></properties>`,
    ...cases.flatMap(formatCase),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

function toCase(run: TrappedRun, { plan, again }: SweepReport): TestCase {
  const { target, program, verify, verdict } = run;
  const { label, weight } = verdicts[verdict];
  return {
    // A CI server follows a test by its name, so that has no values.
    name: nameRun({ target, statement: target.commit.pattern }, plan!.commits),
    ms: program.tookMs,
    element: elements[weight],
    lines: [`${label}: ${run.statement}`, ...listDetails(run), `again: ${again(target)}`],
    output: program.output + (verify?.output ?? ''),
  };
}

function formatCase({ name, ms, element, lines, output }: TestCase): readonly string[] {
  const head = `    <testcase classname="replab sweep" name="${escapeXml(name)}" time="${ms / 1000}"`;
  if (element === null) return [`${head}/>`];
  return [
    `${head}>`,
    `      <${element} message="${escapeXml(lines[0]!)}">${escapeXml(lines.join('\n'))}</${element}>`,
    `      <system-out>${escapeXml(output)}</system-out>`,
    '    </testcase>',
  ];
}
