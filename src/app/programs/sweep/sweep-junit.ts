import { formatJunit, type JunitCase } from '../../../lib/junit.ts';
import { findCleanFailure, verdicts, type TrappedRun } from './result.ts';
import { describeTables, listDetails, nameRun, type SweepReport } from './sweep-text.ts';

const elements = { finding: 'failure', open: 'error', skipped: 'skipped', passed: null } as const;
const classname = 'replab sweep';

/** A case for each trap, and one for the doubts, so that a sweep that decided nothing is not green. */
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
  return formatJunit(classname, [{ name: title, ms: tookMs, properties: { seed }, cases }]);
}

function toCase(run: TrappedRun, { plan, again }: SweepReport): JunitCase {
  const { target, program, verify, verdict } = run;
  const { label, weight } = verdicts[verdict];
  const element = elements[weight];
  return {
    classname,
    // A CI server follows a test by its name, so that has no values.
    name: nameRun({ target, statement: target.commit.pattern }, plan!.commits),
    ms: program.tookMs,
    problem: element && {
      element,
      text: [
        `${label}: ${run.statement}`,
        ...describeTables(run),
        ...listDetails(run),
        `again: ${again(target)}`,
      ].join('\n'),
      output: program.output + (verify?.output ?? ''),
    },
  };
}
