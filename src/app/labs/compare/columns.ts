/**
 * The columns of a comparison. A cell has the median and, if the runs differ, the range: `16 (15–17)`. A column that says the
 * same about every run is folded into a sentence, such as "No run had stale reads".
 */
import { count } from '../../../lib/text.ts';
import { recentOrders } from '../../../verify/workloads/shop.ts';
import { measureSpread, type FigureName, type RunFigures } from './figures.ts';
import type { Row } from './run-stories.ts';
import type { SheetCell, SheetColumn } from './sheet.ts';

interface Column {
  readonly title: string;
  readonly meaning: string;
  describe(runs: readonly RunFigures[]): SheetCell;
  /** The sentence that replaces the column for these runs of all rows. Empty: it needs none. Null: the column stays. */
  fold(runs: readonly RunFigures[]): string | null;
}

interface Unit {
  readonly suffix: string;
  format(this: void, value: number): string;
  /** A smaller range is noise, and is not shown. */
  readonly minRange?: number;
}

const unitless: Unit = { suffix: '', format: String };
const seconds: Unit = { suffix: ' s', format: (ms) => (ms === Infinity ? 'never' : (ms / 1000).toFixed(1)) };
const milliseconds: Unit = { suffix: ' ms', format: (ms) => ms.toFixed(ms < 9.95 ? 1 : 0), minRange: 3 };
/** One stale read in a thousand is not rounded to 0. */
const percent: Unit = { suffix: ' %', format: (share) => (share > 0 && share < 1 ? '<1' : share.toFixed(0)) };

/** Each region writes less often than all together, so its longest gap is longer by up to this time. */
const regionSlackMs = 400;

/** So many writes may be under way when an outage begins. */
const inFlightWrites = 5;

const columns: readonly Column[] = [
  defineFigure(
    'lostWrites',
    'lost writes',
    unitless,
    'acknowledged writes that are gone after healing (RPO)',
  ),
  defineFigure(
    'lostEdits',
    'lost edits',
    unitless,
    'acknowledged edits of a cart (read, add an item, write) whose item is gone, by a conflict, a stale read or a failover',
    (runs) => (runs.every(({ lostEdits }) => lostEdits === 0) ? 'No run lost an edit.' : null),
  ),
  defineFigure(
    'downtimeMs',
    'downtime',
    seconds,
    'the longest gap between acknowledgements of writes that survive (RTO); without an outage, the time from one write to the next',
  ),
  defineFigure(
    'regionDowntimeMs',
    'worst region',
    seconds,
    'the same for the clients of the region that was down longest',
    (runs) =>
      runs.every((run) => (run.regionDowntimeMs ?? 0) <= (run.downtimeMs ?? 0) + regionSlackMs) ? '' : null,
  ),
  defineFigure(
    'failedWrites',
    'failed writes',
    unitless,
    'writes that were refused or timed out; shown because some failed outside the downtime',
    (runs) => (runs.every(({ failedOutsideGap }) => failedOutsideGap <= inFlightWrites) ? '' : null),
  ),
  defineFigure(
    'failedReads',
    'failed reads',
    unitless,
    'reads that were refused or timed out; shown because reads failed more often than writes',
    (runs) => (runs.some(failsMoreReads) ? null : ''),
  ),
  defineFigure('failovers', 'failovers', unitless, 'how often another node became the leader', (runs) => {
    const failovers = runs[0]?.failovers ?? 0;
    if (runs.some((run) => run.failovers !== failovers)) return null;
    return failovers === 0 ? 'No run had a failover.' : `Each run had ${count(failovers, 'failover')}.`;
  }),
  defineFigure(
    'staleReadsPercent',
    'stale reads',
    percent,
    `reads that missed their key, which is one of the last ${recentOrders} acknowledged writes`,
    (runs) => (runs.every(({ staleReadsPercent }) => staleReadsPercent === 0) ? 'No read was stale.' : null),
  ),
  defineFigure(
    'writeP50Ms',
    'write p50',
    milliseconds,
    'the median latency of writes before the first fault',
  ),
  defineFigure('readP50Ms', 'read p50', milliseconds, 'the same for reads'),
  {
    title: 'converged',
    meaning: 'whether all nodes came to have the same data after healing, without a `repair`',
    describe(runs) {
      const known = runs.filter(({ converged }) => converged !== null);
      const yes = known.filter(({ converged }) => converged).length;
      const share = yes === 0 ? 'no' : yes === known.length ? 'yes' : `in ${yes} of ${known.length}`;
      return {
        text: known.length === 0 ? 'not known' : share + describeUnknown(runs.length - known.length),
        spread: null,
      };
    },
    fold: (runs) =>
      runs.every(({ converged }) => converged) ? 'The nodes always converged after healing.' : null,
  },
];

function defineFigure(
  name: FigureName,
  title: string,
  { suffix, format, minRange = 0 }: Unit,
  meaning: string,
  fold: Column['fold'] = () => null,
): Column {
  const describe = (runs: readonly RunFigures[]): SheetCell => {
    const spread = measureSpread(runs, name);
    if (spread === null) return { text: 'not known', spread };

    const [min, max] = [format(spread.min), format(spread.max)];
    const median = spread.median === Infinity ? 'never recovered' : `${format(spread.median)}${suffix}`;
    const range = min === max || spread.max - spread.min < minRange ? '' : ` (${min}–${max})`;
    const unknown = runs.filter((run) => run[name] === null).length;
    return { text: `${median}${range}${describeUnknown(unknown)}`, spread };
  };
  return { title, meaning, describe, fold };
}

/** Downtime counts only writes, so it hides that `--r all` cannot read while a node is away. */
function failsMoreReads({
  failedReads,
  answeredReads,
  failedWrites,
  acknowledgedWrites,
}: RunFigures): boolean {
  if (failedReads === null || failedWrites === null) return false;
  const ofReads = failedReads / (failedReads + answeredReads);
  const ofWrites = failedWrites / (failedWrites + acknowledgedWrites);
  return ofReads > ofWrites + 0.1;
}

function describeUnknown(runs: number): string {
  return runs === 0 ? '' : `, ${runs} not known`;
}

/** The columns for these rows, and the sentences of those that are folded. */
export function describeColumns(rows: readonly Row[]): {
  readonly shown: readonly SheetColumn[];
  readonly folded: readonly string[];
} {
  const allRuns = rows.flatMap(({ runs }) => runs);
  const shown: SheetColumn[] = [];
  const folded: string[] = [];
  for (const column of columns) {
    const sentence = column.fold(allRuns);
    const cells = rows.map((row) => (row.runs.length > 0 ? column.describe(row.runs) : describeEmpty(row)));
    if (sentence === null) shown.push({ title: column.title, meaning: column.meaning, cells });
    else if (sentence !== '') folded.push(sentence);
  }
  return { shown, folded };
}

function describeEmpty({ misfit, failures }: Row): SheetCell {
  return { text: misfit !== null ? 'n/a' : failures.length > 0 ? 'failed' : '…', spread: null };
}
