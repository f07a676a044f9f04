import { exactDuration } from '../../../lib/duration.ts';
import { formatJunit, type JunitCase } from '../../../lib/junit.ts';
import { plain } from '../../../lib/style.ts';
import { listScenarioLines } from './drill-text.ts';
import { nameTask } from './plan.ts';
import { weighScenario, type DrillReport } from './result.ts';

const elements = {
  failure: 'failure',
  open: 'error',
  skipped: 'skipped',
  accepted: 'skipped',
  passed: null,
} as const;
const classname = 'replab drill';

/** A case for each scenario, and one for the doubts, so that a drill that ended early is not green. */
export function formatDrillJunit(report: DrillReport): string {
  const { title, tookMs, withinMs, runs, doubts, notTested } = report;
  const whole: JunitCase = {
    classname,
    name: 'the drill can judge the program',
    ms: 0,
    problem: doubts.length > 0 ? { element: 'error', text: doubts.join('\n') } : null,
  };
  const cases = runs.map((run): JunitCase => {
    const element = elements[weighScenario(run)];
    const text = listScenarioLines(run, plain).join('\n');
    return {
      classname,
      name: nameTask(run),
      ms: run.tookMs,
      problem: element && { element, text, output: run.output },
    };
  });
  const properties = { within: exactDuration(withinMs), ...(notTested !== undefined && { notTested }) };
  return formatJunit(classname, [{ name: title, ms: tookMs, properties, cases: [whole, ...cases] }]);
}
