import { formatJunit, type JunitCase } from '../../../lib/junit.ts';
import { findCleanFailure, labelRun, weighRun, type TrappedRun } from './result.ts';
import { describeOrigin, describeVariants, listDetails, nameRun } from './run-text.ts';
import { describeUntried, type SweepReport } from './sweep-text.ts';

const elements = {
  finding: 'failure',
  open: 'error',
  warning: 'skipped',
  skipped: 'skipped',
  accepted: 'skipped',
  passed: null,
} as const;
const classname = 'replab sweep';

/** A case for each result, and one for the doubts, so that a sweep that decided nothing is not green. */
export function formatSweepJunit(report: SweepReport): string {
  const { title, tookMs, seed, doubts, cleanRuns, runs } = report;
  const output = findCleanFailure(report)?.output ?? '';
  const whole: JunitCase = {
    classname,
    name: 'the sweep can judge the program',
    ms: cleanRuns.reduce((sum, { program }) => sum + program.tookMs, 0),
    problem: doubts.size > 0 ? { element: 'error', text: [...doubts].join('\n'), output } : null,
  };
  const cases = [whole, ...runs.map((run) => toCase(run, report))];
  const untried = describeUntried(report).join('; ');
  return formatJunit(classname, [
    { name: title, ms: tookMs, properties: { seed, ...(untried !== '' && { 'not tried': untried }) }, cases },
  ]);
}

function toCase(run: TrappedRun, { runs, strict, again }: SweepReport): JunitCase {
  const { target, program, verify, rerun, accepted } = run;
  const element = elements[weighRun(run, strict)];
  const variants = describeVariants(run, runs);
  const isFirst = runs.find((one) => one.target === target) === run;
  return {
    classname,
    // A CI server follows a test by its name, so that has no values.
    name: [
      nameRun({ target, statement: target.commit.fullPattern ?? target.commit.pattern }),
      ...(isFirst ? [] : variants),
    ].join(', '),
    ms: program.tookMs,
    problem: element && {
      element,
      text: [
        `${labelRun(run)}: ${run.statement}`,
        ...(accepted ? [`accepted: ${accepted.reason || 'without a reason'}`] : []),
        ...describeOrigin(run),
        ...variants,
        ...listDetails(run),
        `again: ${again(target)}`,
      ].join('\n'),
      output: program.output + (rerun?.output ?? '') + (verify?.output ?? ''),
    },
  };
}
