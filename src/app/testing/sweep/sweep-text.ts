import { formatDuration } from '../../../lib/duration.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import type { Style } from '../../../lib/style.ts';
import { count } from '../../../lib/text.ts';
import { shortenStatement } from '../../../model/trap-words.ts';
import { describeLeftOut } from './datasets/clean-runs.ts';
import { layOutRows } from '../series/labelled-rows.ts';
import { listAcceptable, type Acceptance } from './acceptance.ts';
import { listUsualFixes } from './advice.ts';
import { describeFailures } from './failures-text.ts';
import { excerptOutput, nameFailure } from '../program/output.ts';
import { isSlow, type Target } from './plan.ts';
import {
  concludeSweep,
  countResults,
  findCleanFailure,
  groupRun,
  groupTraps,
  hasSlowTraps,
  isFinding,
  labelRun,
  resultGroups,
  sortByGravity,
  verdicts,
  type SweepResult,
  type TrappedRun,
} from './result.ts';
import { describeOrigin, describeVariants, labelWithCrash, listDetails, nameRun } from './run-text.ts';
import { describeUntriedTimeouts } from './timeouts.ts';

const labelCells = 17;
const { labelLines, foldSentences } = layOutRows(labelCells);
const shownDetails = 5;
const shownLocations = 12;

export interface SweepReport extends SweepResult {
  /** Such as `node app.js on 3 PostgreSQL nodes`. */
  readonly title: string;
  readonly seed: number;
  readonly strict: boolean;
  /** The value of `--hold`. */
  readonly holdMs: number;
  readonly tookMs: number;
  readonly acceptance: Acceptance;
  again(target: Target): string;
}

export function describeSweep(
  report: SweepReport,
  style: Style,
  columns?: number,
  pages: readonly string[] = [],
): string {
  const blocks = joinEqualRuns(sortByGravity(listShown(report)), report).map((equal) =>
    describeRuns(equal, report, style, columns).join('\n'),
  );
  return [...blocks, describeSweepEnd(report, style, columns, pages)].join('\n\n');
}

function listShown({ runs }: SweepResult): readonly TrappedRun[] {
  return Object.keys(verdicts).flatMap((verdict) =>
    runs.filter((run) => run.verdict === verdict && verdict !== 'passed' && !run.accepted),
  );
}

/** The summary that follows the single results. */
export function describeSweepEnd(
  report: SweepReport,
  style: Style,
  columns?: number,
  pages: readonly string[] = [],
): string {
  const { runs, plan, doubts, warnings, leftOut, seed } = report;
  const row = (label: string, sentences: readonly string[], paint = style.dim): readonly string[] =>
    labelLines(label, foldSentences(sentences, columns), paint);
  const tally = Array.from(groupTraps(runs), ([group, traps]) => {
    const labels = Array.from(
      Map.groupBy(traps, labelWithCrash),
      ([label, { length }]) => `${length} ${label}`,
    );
    return `${group}: ${labels.join(', ')}`;
  });
  const shown = listShown(report);
  const found = new Set(runs.filter(isFinding).flatMap(({ places = [] }) => places));
  for (const place of runs.flatMap(({ split }) => split?.places ?? [])) found.add(place);
  const { text, tone } = headSweep(report);
  const mayAccept = concludeSweep(report) === 'inconclusive' && listAcceptable(runs).length > 0;
  const blocks = [
    labelLines('clean run', excerptOutput(findCleanFailure(report) ?? { output: '' }, 30), style.caution),
    [
      ...row('results', tally),
      ...row(
        'sample',
        plan === null || plan.unsampled === 0
          ? []
          : [
              `${plan.commits - plan.unsampled} of ${plan.commits} commits, with --seed ${seed}; a higher --sample tries more`,
            ],
      ),
      ...row('not tried', describeUntried(report)),
      ...row('startup', describeStartupShare(report)),
      ...row('usual fix', listUsualFixes(shown)),
      ...row('differences in', describeLocations(shown, runs)),
      ...row(
        'not compared',
        runs.every(({ verdict }) => verdict === 'failed')
          ? []
          : describeLeftOut(leftOut.filter(({ name }) => !found.has(name))),
      ),
      ...row('accepted', describeAcceptance(report)),
      ...row('warning', warnings, style.caution),
      ...row(
        'not decided',
        [...doubts, ...(mayAccept ? ['If your program may do this, run again with --accept.'] : [])],
        style.caution,
      ),
    ],
    [
      ...pages.map((page) => `The page of the sweep is ${page}.`),
      `${style[tone === 'warn' ? 'caution' : tone](text)}: ${describeExtent(report, columns === undefined ? '; ' : '\n')}`,
    ],
  ];
  return blocks
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

export function describeUntried(report: SweepReport): readonly string[] {
  const { plan, schemaChanges, rolledBack, skippedAtStartup, untriedTimeouts, holdMs } = report;
  const kinds = [
    [schemaChanges, 'commit', 'that changed only the schema'],
    [rolledBack, 'transaction', 'that the program rolled back'],
  ] as const;
  const lines = kinds
    .filter(([some]) => some.length > 0)
    .map(
      ([some, noun, rest]) =>
        `${count(some.length, noun)} ${rest}${some.length > 1 ? ', such as' : ''}: ${shortenStatement(some[0]!, 60)}`,
    );
  if (skippedAtStartup > 0)
    lines.push(`${count(skippedAtStartup, 'trap')} at the start of the server, because of --skip-startup`);
  if (untriedTimeouts.length > 0) lines.push(describeUntriedTimeouts(untriedTimeouts, holdMs));
  if (plan !== null && plan.targets.length > 0 && !hasSlowTraps(report))
    lines.push('retries after a timeout, because --check or --only leaves the slow traps out');
  return lines;
}

/** Names `--skip-startup` if most of the sweep went to commits that the user may not have meant to test. */
function describeStartupShare({ plan }: SweepResult): readonly string[] {
  const targets = plan?.targets ?? [];
  const { length } = targets.filter(({ isStartup }) => isStartup);
  if (length <= targets.length / 2 || length === targets.length) return [];
  return [
    `${length} of ${targets.length} traps are at the start of the server; --skip-startup leaves them out`,
  ];
}

function describeAcceptance(report: SweepReport): readonly string[] {
  const { file, isSaved, added, newPlaces: newLocations, gone } = report.acceptance;
  const { accepted } = countResults(report);
  return [
    ...(accepted === 0
      ? []
      : [`${accepted} of these runs, by ${file}${isSaved ? '; give each a reason there' : ''}`]),
    ...new Set(
      added.map(({ result, trap, statement }) => `new: ${result}, ${trap}: ${shortenStatement(statement)}`),
    ),
    ...(newLocations.length === 0 ? [] : [`known results have new places: ${newLocations.join(', ')}`]),
    ...gone.map(
      ({ result, trap, statement }) => `no longer occurs: ${result}, ${trap}: ${shortenStatement(statement)}`,
    ),
    ...(gone.length === 0
      ? []
      : [`${isSaved ? 'replab has removed' : '--accept removes'} that from ${file}`]),
    ...(isSaved && accepted + gone.length === 0 ? ['no result needs an entry'] : []),
  ];
}

/** Only the user knows whether a table has orders or the heartbeats of a library. */
export function describeLocations(
  shown: readonly TrappedRun[],
  runs: readonly TrappedRun[],
): readonly string[] {
  const all = [...new Set(shown.flatMap(({ places: locations = [] }) => locations))];
  const names = all.filter((name) => !all.some((whole) => name.startsWith(`${whole}.`)));
  if (names.length === 0) return [];
  const rest = names.length > shownLocations ? ` and ${names.length - shownLocations} more` : '';
  // Without the program's only table, a sweep would compare nothing.
  const written = new Set(runs.flatMap(({ target }) => [...target.tables, ...target.testTables]));
  const isOnlyTable = new Set([...written, ...names]).size === 1;
  return [
    names.slice(0, shownLocations).map(quoteWord).join(', ') + rest,
    ...(isOnlyTable
      ? []
      : ['--ignore NAME leaves out a mere log or statistic; on any other data it hides the bug']),
  ];
}

export function headSweep(result: SweepResult): {
  readonly text: string;
  readonly tone: 'good' | 'warn' | 'bad';
} {
  const conclusion = concludeSweep(result);
  if (conclusion === 'violated')
    return { text: count(groupTraps(result.runs).get('bug')!.length, 'finding'), tone: 'bad' };
  if (conclusion !== 'ok') return { text: 'not decided', tone: 'warn' };
  if (result.runs.some(isFinding)) return { text: 'only accepted findings', tone: 'good' };
  return {
    text: result.runs.some(({ split }) => split) ? 'only accepted results' : 'nothing found',
    tone: 'good',
  };
}

/** A terminal gets the counts on a line of their own, and a log gets all in its last line. */
function describeExtent(report: SweepReport, separator: string): string {
  const { title, plan, runs, tookMs } = report;
  if (plan === null) return title;
  const { notTried } = countResults(report);
  const groups = groupTraps(runs);
  const counts = Array.from(groups, ([group, { length }]) => {
    const isWarning = group === 'not decided' && concludeSweep(report) === 'ok';
    return group === 'bug' ? count(length, group) : `${length} ${group}${isWarning ? ' (warning)' : ''}`;
  });
  const { size } = new Set(runs.map(({ target }) => target));
  const planned = plan.targets.length - report.untriedTimeouts.length;
  const traps = (size < planned ? `${size} of ` : '') + count(planned, 'trap');
  const others = notTried - (groups.get('not fired')?.length ?? 0);
  const lacksTimeout = hasSlowTraps(report) && !runs.some(({ target }) => isSlow(target.trap.effect));
  const limits =
    (others > 0 ? `; ${others} more not tried` : '') + (lacksTimeout ? '; no timeout was tested' : '');
  return `${title}, ${count(plan.commits, 'commit')}${separator}${traps} in ${formatDuration(tookMs)}: ${counts.join(', ') || 'no result'}${limits}`;
}

function joinEqualRuns(
  runs: readonly TrappedRun[],
  { cleanRuns }: SweepResult,
): readonly (readonly TrappedRun[])[] {
  const keyOf = (run: TrappedRun): unknown => {
    if (run.verdict === 'failed') return labelRun(run);
    const details = run.verdict === 'hung' ? [] : run.details;
    return run.program.exit === 0
      ? run
      : [run.verdict, ...details, nameFailure(run.rerun ?? run.program, cleanRuns[0]!.program)].join('\n');
  };
  return [...Map.groupBy(runs, keyOf).values()];
}

/** The lines about runs with the same outcome. */
export function listRunLines(
  equal: readonly TrappedRun[],
  { runs, cleanRuns }: SweepReport,
  columns?: number,
): readonly string[] {
  const run = equal[0]!;
  const clean = cleanRuns[0]!.program;
  const origins = equal.flatMap((one) => [
    nameRun(one),
    ...describeOrigin(one),
    ...describeVariants(one, runs),
  ]);
  const quote = (heading: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : [heading, ...lines];
  return [
    ...foldSentences([...origins, ...listDetails(run, shownDetails)], columns),
    ...excerptOutput(run.program, 3, clean.output),
    ...quote(
      'the rerun:',
      run.rerun?.exit === 0 ? [] : excerptOutput(run.rerun ?? { output: '' }, 2, clean.output),
    ),
    ...quote('--verify:', excerptOutput(run.verify ?? { output: '' }, 6)),
  ];
}

function describeRuns(
  equal: readonly TrappedRun[],
  report: SweepReport,
  style: Style,
  columns: number | undefined,
): readonly string[] {
  const { cleanRuns, again } = report;
  const run = equal[0]!;
  const lines =
    run.verdict === 'failed'
      ? describeFailures(equal, cleanRuns[0]!.program, (columns ?? Infinity) - labelCells)
      : listRunLines(equal, report, columns);
  return labelLines(
    labelRun(run),
    [...lines.map((line) => (line.startsWith('| ') ? style.dim(line) : line)), `again: ${again(run.target)}`],
    { bad: style.bad, warn: style.caution, good: style.bold, plain: style.bold }[resultGroups[groupRun(run)]],
  );
}
