import { shortenToCells } from '../../../lib/cells.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { fold, textWidth } from '../../../lib/fold.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import { count, joinWithAnd } from '../../../lib/text.ts';
import { shortenStatement } from '../../../model/trap-words.ts';
import { describeLeftOut } from '../../../verify/datasets/clean-runs.ts';
import type { Style } from '../../../lib/style.ts';
import type { Target } from './plan.ts';
import {
  concludeSweep,
  findCleanFailure,
  isFinding,
  verdicts,
  type SweepResult,
  type TrappedRun,
} from './result.ts';

const labelCells = 17;
const shownDetails = 5;
const shownPlaces = 12;

export interface SweepReport extends SweepResult {
  /** Such as `node on 3 PostgreSQL nodes`. */
  readonly title: string;
  readonly seed: number;
  readonly tookMs: number;
  again(target: Target): string;
}

export function describeSweep(report: SweepReport, style: Style, columns?: number): string {
  const { runs, plan, doubts, warnings, leftOut, seed } = report;
  const row = (label: string, sentences: readonly string[], paint = style.dim): readonly string[] =>
    labelLines(label, foldSentences(sentences, columns), paint);
  const byVerdict = Object.entries(verdicts)
    .map(([verdict, { label }]) => ({ label, some: runs.filter((run) => run.verdict === verdict) }))
    .filter(({ some }) => some.length > 0);
  const tally = byVerdict.map(({ label, some }) => `${some.length} ${label}`).join(', ');
  const { text, tone } = headSweep(report);
  const blocks = [
    ...byVerdict
      .flatMap(({ some }) => joinEqualFailures(some))
      .map((equal) => describeRuns(equal, report, style, columns)),
    labelLines('clean run', excerptOutput(findCleanFailure(report)?.output ?? '', 30), style.caution),
    [
      ...row('runs', runs.length === 0 ? [] : [tally]),
      ...row(
        'sample',
        plan === null || plan.unsampled === 0
          ? []
          : [
              `${plan.commits - plan.unsampled} of ${plan.commits} commits, with --seed ${seed}; a higher --sample tries more`,
            ],
      ),
      ...row('differences in', describePlaces(runs)),
      ...row('not compared', describeLeftOut(leftOut)),
      ...row('warning', warnings, style.caution),
      ...row('not decided', [...doubts], style.caution),
    ],
    [`${style[tone === 'warn' ? 'caution' : tone](text)}: ${describeExtent(report)}`],
  ];
  return blocks
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

/** Only the user knows whether a table has orders or the heartbeats of a library. */
function describePlaces(runs: readonly TrappedRun[]): readonly string[] {
  const all = [...new Set(runs.flatMap(({ places = [] }) => places))];
  const names = all.filter((name) => !all.some((whole) => name.startsWith(`${whole}.`)));
  if (names.length === 0) return [];
  const rest = names.length > shownPlaces ? ` and ${names.length - shownPlaces} more` : '';
  return [
    names.slice(0, shownPlaces).map(quoteWord).join(', ') + rest,
    '--ignore NAME leaves out a mere log or statistic',
  ];
}

export function headSweep(result: SweepResult): {
  readonly text: string;
  readonly tone: 'good' | 'warn' | 'bad';
} {
  const conclusion = concludeSweep(result);
  if (conclusion === 'violated')
    return { text: count(result.runs.filter(isFinding).length, 'finding'), tone: 'bad' };
  return conclusion === 'ok'
    ? { text: 'nothing found', tone: 'good' }
    : { text: 'not decided', tone: 'warn' };
}

function describeExtent({ title, plan, runs, tookMs }: SweepReport): string {
  if (plan === null) return title;
  const part = runs.length < plan.targets.length ? `${runs.length} of ` : '';
  return `${title}, ${count(plan.commits, 'commit')}, ${part}${count(plan.targets.length, 'trap')} in ${formatDuration(tookMs)}`;
}

export function nameRun(
  { target, statement }: Pick<TrappedRun, 'target' | 'statement'>,
  commits: number,
): string {
  return `commit ${target.number} of ${commits}, ${target.trap.effect}: ${shortenStatement(statement)}`;
}

/** One statement stands for a whole transaction, and a call of a function names no table at all. */
export function describeTables({
  statement,
  tables,
}: Pick<TrappedRun, 'statement' | 'tables'>): readonly string[] {
  const words = new Set(
    shortenStatement(statement)
      .toLowerCase()
      .split(/[^\p{L}\d_$]+/u),
  );
  if (tables.every((name) => words.has(name.split('.').at(-1)!.toLowerCase()))) return [];
  const rest = tables.length > shownPlaces ? [`${tables.length - shownPlaces} more`] : [];
  return [`the commit writes to ${joinWithAnd([...tables.slice(0, shownPlaces), ...rest])}`];
}

export function listDetails(
  { verdict, target, details, omitted = 0 }: TrappedRun,
  most = details.length,
): readonly string[] {
  const more = omitted + Math.max(0, details.length - most);
  // After a lost reply, the named write itself has committed.
  const which = target.trap.effect === 'lose-reply' ? 'a write' : 'the write';
  return [
    ...(verdict === 'absent' ? [`the program reported success, but ${which} is absent`] : []),
    ...details.slice(0, most),
    ...(more > 0 ? [`and ${count(more, 'more difference')}`] : []),
  ];
}

/** A program without a retry fails alike at each commit, apart from durations. Its output would bury the findings. */
function joinEqualFailures(runs: readonly TrappedRun[]): readonly (readonly TrappedRun[])[] {
  const keyOf = (run: TrappedRun): unknown =>
    run.verdict === 'failed'
      ? `${run.program.exit} ${excerptRun(run)
          .join('\n')
          .replaceAll(/[\d.]+ ?m?s\b/g, '')}`
      : run;
  return [
    ...Map.groupBy(
      runs.filter(({ verdict }) => verdict !== 'passed'),
      keyOf,
    ).values(),
  ];
}

function describeRuns(
  equal: readonly TrappedRun[],
  { plan, cleanRuns, again }: SweepReport,
  style: Style,
  columns: number | undefined,
): readonly string[] {
  const run = equal[0]!;
  const { label, weight } = verdicts[run.verdict];
  const lines = [
    ...foldSentences(
      [
        ...equal.flatMap((one) => [nameRun(one, plan!.commits), ...describeTables(one)]),
        ...listDetails(run, shownDetails),
      ],
      columns,
    ),
    ...excerptRun(run, cleanRuns[0]?.program.output).map((line) => style.dim(line)),
    `again: ${again(run.target)}`,
  ];
  return labelLines(
    label,
    lines,
    { finding: style.bad, open: style.caution, skipped: style.bold, passed: style.good }[weight],
  );
}

function excerptRun({ program, verify }: TrappedRun, cleanOutput?: string): readonly string[] {
  const { output, exit } = verify ?? program;
  return exit === 0 ? excerptOutput(output, 3, cleanOutput) : excerptOutput(output, 6);
}

/**
 * The last lines without stack frames. A crash or a test runner prints much after the error, so that line stays too. If no
 * line looks like an error, the first one that the clean run lacks takes its place.
 */
export function excerptOutput(output: string, most: number, cleanOutput = output): readonly string[] {
  const lines = output.split(/[\r\n]+/).filter((line) => !/^\s*$|^\s+at \S/.test(line));
  const usual = maskNumbers(cleanOutput);
  const named = lines.findLastIndex((line) => /(?:error|exception|fatal|panic)(?: \[\w+\])?:/i.test(line));
  const error = named >= 0 ? named : lines.findIndex((line) => !usual.includes(maskNumbers(line)));
  const from = Math.max(0, lines.length - most);
  const kept =
    error >= 0 && error < from
      ? [lines[error]!, '…', ...lines.slice(from + 1)]
      : [...(from > 0 ? ['…'] : []), ...lines.slice(from)];
  return kept.map((line) => `| ${shortenToCells(escapeControls(line.replaceAll('\t', '  ')), 200)}`);
}

function maskNumbers(text: string): string {
  return text.replaceAll(/[\d.]+/g, '0');
}

function labelLines(
  label: string,
  lines: readonly string[],
  paint: (text: string) => string,
): readonly string[] {
  return lines.map(
    (line, at) => `${at === 0 ? paint(label.padEnd(labelCells)) : ' '.repeat(labelCells)}${line}`,
  );
}

function foldSentences(sentences: readonly string[], columns: number | undefined): readonly string[] {
  const lines = sentences.map(escapeControls);
  return columns === undefined ? lines : lines.flatMap((line) => fold(line, textWidth(columns) - labelCells));
}
