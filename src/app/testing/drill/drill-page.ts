import { plain } from '../../../lib/style.ts';
import type { PageRun, RequestChart } from '../../report/page/page-data.ts';
import { titleStore } from '../stores/store-names.ts';
import { describeDrillEnd, headDrill, headScenario, listScenarioLines } from './drill-text.ts';
import { weighScenario, type DrillReport, type ScenarioCourse, type ScenarioRun } from './result.ts';

const tones = { passed: 'good', failure: 'bad', open: 'warn', accepted: 'plain', skipped: 'plain' } as const;

export function buildDrillPage(report: DrillReport): Partial<PageRun> {
  // The scenarios of the main store would push a failure of the second several screens down.
  const rank = (run: ScenarioRun): number =>
    Number(run.store === undefined || weighScenario(run) !== 'failure');
  return {
    title: `drill of ${report.title}`,
    verdict: headDrill(report),
    summary: describeDrillEnd(report, plain, 100, { isOnPage: true }).trim().replaceAll(/^/gm, '  '),
    timelines: [],
    cases: report.runs
      .toSorted((a, b) => rank(a) - rank(b))
      .map((run) => ({
        title: headScenario(run) + (run.store === undefined ? '' : ` (${titleStore(run.store)})`),
        tone: tones[weighScenario(run)],
        text: listScenarioLines(run, plain).join('\n'),
        chart: run.course && chartCourse(run.course),
        output: run.output,
      })),
  };
}

function chartCourse({ probes, ownWrites, steps, endMs }: ScenarioCourse): RequestChart {
  const lanes: RequestChart['lanes'] = [
    {
      name: 'writes of replab',
      requests: ownWrites.map(({ node, ...range }) => ({
        ...range,
        name: 'a write',
        outcome: node !== null ? 'passed' : 'failed',
      })),
    },
    {
      name: 'your probes',
      requests: probes.map(({ number, fromMs, toMs, exit }) => ({
        fromMs,
        toMs: toMs ?? endMs,
        name: `probe ${number}`,
        outcome: exit === null ? 'open' : exit === 0 ? 'passed' : 'failed',
      })),
    },
  ];
  const caption = 'Each bar is one request, from its start to its end.';
  // replab writes nothing to the server of `--upstream`.
  if (ownWrites.length === 0) return { toMs: endMs, steps, caption, lanes: lanes.slice(1) };
  return {
    toMs: endMs,
    steps,
    caption: `${caption} The writes of replab go straight to the leader, so they show the database's own outage. They pause once the cluster has settled.`,
    lanes,
  };
}
