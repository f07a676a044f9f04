import { plain } from '../../../lib/style.ts';
import { shortenStatement } from '../../../model/trap-words.ts';
import type { PageRun } from '../../report/page/page-data.ts';
import { prefixStore } from '../stores/store-names.ts';
import { lossEffects, sweptEffects } from './plan.ts';
import { groupRun, hasSlowTraps, labelRun, resultGroups, sortByGravity } from './result.ts';
import { labelWithCrash } from './run-text.ts';
import { describeSweepEnd, headSweep, listRunLines, type SweepReport } from './sweep-text.ts';

export function buildSweepPage(report: SweepReport): Partial<PageRun> {
  const runs = sortByGravity(report.runs);
  const explained = runs.filter(({ verdict }) => verdict !== 'passed');
  const effects = hasSlowTraps(report) ? sweptEffects : lossEffects;
  const rows = Array.from(
    Map.groupBy(runs, ({ target }) => prefixStore(target.store, String(target.number))),
    ([number, ofCommit]) => ({
      heading: `${number}: ${shortenStatement(ofCommit[0]!.statement)}`,
      cells: effects.map((effect) =>
        ofCommit
          .filter(({ target }) => target.trap.effect === effect)
          .map((run) => ({
            text: labelWithCrash(run) + (run.accepted ? ' (accepted)' : ''),
            tone: resultGroups[groupRun(run)],
            caseIndex: explained.indexOf(run),
          })),
      ),
    }),
  );
  return {
    title: `sweep of ${report.title}`,
    verdict: headSweep(report),
    ...(rows.length > 0 && { overview: { columns: ['commit', ...effects], rows } }),
    summary: describeSweepEnd(report, plain, 100).replaceAll(/^/gm, '  '),
    cases: explained.map((run) => ({
      title: `${groupRun(run)}: ${labelRun(run)}`,
      tone: resultGroups[groupRun(run)],
      text: [...listRunLines([run], report), `again: ${report.again(run.target)}`].join('\n'),
      chart: null,
      output: run.program.output,
    })),
  };
}
