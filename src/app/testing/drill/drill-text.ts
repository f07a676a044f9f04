import { shortenToCells } from '../../../lib/cells.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { formatDuration } from '../../../lib/duration.ts';
import type { Style } from '../../../lib/style.ts';
import { count } from '../../../lib/text.ts';
import { layOutRows } from '../series/labelled-rows.ts';
import { titleStore } from '../stores/store-names.ts';
import { concludeDrill, countFailures, weighScenario, type DrillReport } from './result.ts';
import type { ScenarioWeight } from './verdicts.ts';
import { drillScenarios } from './scenarios.ts';

type ShownRun = DrillReport['runs'][number];

const { labelLines, foldSentences } = layOutRows(27);

/** From these on, parallel jobs save more time than their clusters need to start. */
const longDrill = { scenarios: 3, ms: 30_000 };
/** The scenarios mostly wait, so even two cores can run this many. */
const suggestedJobs = 4;

const weightStyles = {
  passed: { mark: '✓', paint: 'good', tally: 'recovered' },
  failure: { mark: '✕', paint: 'bad', tally: 'failed' },
  accepted: { mark: '~', paint: 'dim', tally: 'accepted' },
  open: { mark: '?', paint: 'caution', tally: 'not decided' },
  skipped: { mark: '-', paint: 'dim', tally: 'did not apply' },
} as const satisfies Record<ScenarioWeight, { mark: string; paint: keyof Style; tally: string }>;

export function describeScenario(run: ShownRun, style: Style, columns?: number): string {
  const { paint } = weightStyles[weighScenario(run)];
  return labelLines(headScenario(run), listScenarioLines(run, style, columns), style[paint]).join('\n');
}

export function headScenario(run: ShownRun): string {
  return `${weightStyles[weighScenario(run)].mark} ${run.title ?? drillScenarios[run.scenario].title}`;
}

export function listScenarioLines(run: ShownRun, style: Style, columns?: number): readonly string[] {
  const { store, errors = [], fix, notes = [], accepted, again } = run;
  const summary = store === undefined ? run.summary : `${titleStore(store)}: ${run.summary}`;
  if (accepted !== undefined)
    return foldSentences([summary, `accepted: ${accepted.reason || 'without a reason'}`], columns);
  const quoted = errors.map((error) => shortenToCells(error, 300));
  return [
    ...foldSentences([summary], columns),
    ...foldSentences(quoted, columns && columns - 2).map((line) => style.dim(`| ${line}`)),
    ...foldSentences(fix === undefined || fix === '' ? [] : [`usual fix: ${fix}`], columns),
    ...foldSentences(notes, columns).map((line) => style.caution(line)),
    ...(['failure', 'open'].includes(weighScenario(run)) ? [`again: ${again}`] : []),
  ];
}

interface EndOptions {
  /** The files of `--report`. */
  readonly pages?: readonly string[];
  readonly isOnPage?: boolean;
  /** The drill has had one job, and could have had more. */
  readonly mayAddJobs?: boolean;
}

/** The text below the rows of the scenarios. */
export function describeDrillEnd(
  report: DrillReport,
  style: Style,
  columns?: number,
  { pages = [], isOnPage = false, mayAddJobs = false }: EndOptions = {},
): string {
  const { title, runs, notTried, leftOut, notTested, tookMs, doubts, warnings } = report;
  const row = (label: string, sentences: readonly string[], paint = style.caution): readonly string[] =>
    labelLines(label, foldSentences(sentences, columns), paint);
  const tallies = Object.entries(weightStyles).flatMap(([weight, { tally }]) => {
    const { length } = runs.filter((run) => weighScenario(run) === weight);
    return length === 0 ? [] : `${length} ${tally}`;
  });
  if (notTried.length > 0) tallies.push(`${notTried.length} not tried`);
  const { text, tone } = headDrill(report);
  return [
    '',
    ...row('accepted', describeEntries(report), style.dim),
    ...row(
      'left out',
      leftOut.length === 0
        ? []
        : [`${leftOut.join(', ')}; --all adds ${leftOut.length === 1 ? 'it' : 'them'}`],
      style.dim,
    ),
    ...row('not tested', notTested === undefined ? [] : [notTested]),
    ...row('faster', mayAddJobs ? suggestJobs(report) : [], style.dim),
    ...row('warning', warnings),
    ...row('not decided', doubts),
    ...(runs.some(isClientFailure) && !isOnPage
      ? ['`replab help drill-recipes` has the settings with which common libraries pass.']
      : []),
    ...pages.map((page) => `The page of the drill is ${page}.`),
    `${style[tone === 'warn' ? 'caution' : tone](text)}: ${escapeControls(title)}, in ${formatDuration(tookMs)}${columns === undefined ? '; ' : '\n'}${tallies.join(', ')}`,
  ].join('\n');
}

/** Several jobs cannot be the default, because copies of a correct server may disturb each other. */
function suggestJobs({ runs, tookMs }: DrillReport): readonly string[] {
  const scenarios = runs.filter(({ course }) => course !== null).length;
  if (scenarios < longDrill.scenarios || tookMs < longDrill.ms) return [];
  return [
    `--jobs ${Math.min(scenarios, suggestedJobs)} runs scenarios in parallel, if copies of your server share no port, file or queue`,
  ];
}

/** No setting of a client library repairs data, or passes a `--check`. */
function isClientFailure(run: ShownRun): boolean {
  return (
    weighScenario(run) === 'failure' &&
    ['crashed', 'hangs', 'never-recovered', 'request-failed'].includes(run.verdict)
  );
}

export function headDrill(report: DrillReport): {
  readonly text: string;
  readonly tone: 'good' | 'warn' | 'bad';
} {
  const weights = report.runs.map(weighScenario);
  const conclusion = concludeDrill(report);
  if (conclusion === 'violated') return { text: count(countFailures(report), 'failure'), tone: 'bad' };
  if (conclusion !== 'ok') return { text: 'not decided', tone: 'warn' };
  return { text: weights.includes('accepted') ? 'only accepted failures' : 'recovered', tone: 'good' };
}

function describeEntries({ acceptance: { file, isSaved, added, gone } }: DrillReport): readonly string[] {
  return [
    ...added.map(({ scenario, result }) => `new: ${scenario}, ${result}`),
    ...(added.length === 0 ? [] : [`give each a reason in ${file}`]),
    ...gone.map(({ scenario, result }) => `no longer occurs: ${scenario}, ${result}`),
    ...(gone.length === 0
      ? []
      : [`${isSaved ? 'replab has removed' : '--accept removes'} that from ${file}`]),
    ...(isSaved && added.length + gone.length === 0 ? ['no failure needs a new entry'] : []),
  ];
}
