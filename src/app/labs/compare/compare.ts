/**
 * `replab compare --vary sync=0,1` plays one story of faults with each setting, and prints what each costs.
 *
 * 1. `story.ts` reads the script, and `plan.ts` checks the settings of each row.
 * 2. `run-stories.ts` plays the story with the code that runs labs. Its `load shop` measures all figures.
 * 3. `describe.ts` puts the medians into words, from which the table, Markdown and the plot are made.
 */
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import { removeAbandonedRuns } from '../../../cluster/state/lab-dirs.ts';
import { checkOutput, writeOutput } from '../../../cluster/user-files/replace.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { fold, textWidth } from '../../../lib/fold.ts';
import { plain } from '../../../lib/style.ts';
import { explainInvalidLine } from '../../cli/check-line.ts';
import { forCleanup, type Context, type DocumentResult } from '../../cli/command.ts';
import type { LineFault } from '../parse/check-lines.ts';
import { exitOf, worst } from '../verdict.ts';
import { chooseJobs, meterContention } from './contention.ts';
import { createDocument, describeComparison, type Comparison } from './describe.ts';
import { formatFiguresAsCsv, formatMarkdown, formatTables, formatText } from './formats.ts';
import { planRows } from './plan.ts';
import { countRunsLeft, runStories, type Row } from './run-stories.ts';
import { checkNames, type Settings, type Varied } from './settings.ts';
import type { Sheet } from './sheet.ts';
import { listCommonSettings } from './story-options.ts';
import { openStory } from './story.ts';

export interface CompareAsked {
  /** The path of the story. */
  readonly file: string;
  readonly storyNames: readonly string[];
  readonly vary: readonly Varied[];
  readonly set: readonly Settings[];
  readonly repeat: number;
  /** Null: as many as do not disturb each other. */
  readonly jobs: number | null;
  readonly csv: boolean;
  readonly markdown: boolean;
  readonly report: readonly string[];
}

export async function runCompare(context: Context, asked: CompareAsked): Promise<DocumentResult> {
  const planned = await prepare(context, asked);
  await removeAbandonedRuns(context.root);

  const endMeter = meterContention();
  const interruption = await runUntilInterrupted(context, planned, asked.jobs ?? chooseJobs(planned.rows));
  const remarks = [...endMeter(), ...(interruption === null ? [] : ['The comparison was interrupted.'])];

  const comparison = { ...planned, remarks };
  const sheet = describeComparison(comparison);
  const isEmpty = comparison.rows.every(({ runs }) => runs.length === 0);
  const written = isEmpty ? [] : await writeReports(forCleanup(context), asked.report, sheet);
  const verdicts = comparison.rows.flatMap(({ failures }) => failures.map(({ verdict }) => verdict));
  // CSV has no place for the notes.
  const notes = [...(asked.csv ? sheet.notes.map(escapeControls) : []), ...written];
  return {
    kind: 'document',
    json: createDocument(comparison),
    text(style, columns) {
      if (asked.csv) return formatFiguresAsCsv(comparison);
      return asked.markdown ? formatMarkdown(sheet) : formatText(sheet, style, columns);
    },
    ...(notes.length > 0 && { note: () => notes.join('\n') }),
    exit: interruption ?? (isEmpty && verdicts.length === 0 ? exitCodes.usage : exitOf[worst(verdicts)]),
  };
}

/** Checks all that can be checked before a cluster starts. */
async function prepare(context: Context, asked: CompareAsked): Promise<Comparison> {
  const { file, storyNames, vary, set, repeat } = asked;
  if (asked.csv && asked.markdown) throw usageError('compare', 'Give either --csv or --markdown.');
  checkNames(vary, set);
  for (const report of asked.report) {
    if (!/\.(html?|svg)$/i.test(report))
      throw usageError(
        'compare',
        `The name of a report ends in .html or .svg, and ${report} does not. For a table, use --csv or --markdown.`,
      );
    checkOutput('compare', report, 'comparison');
  }

  const allSettings = [...set, ...vary.flatMap(({ choices }) => choices.map(({ settings }) => settings))];
  const lineFault: LineFault = (words) => explainInvalidLine(context.terminal.app, words);
  const story = await openStory(file, storyNames, lineFault, allSettings);
  const fixed = Object.fromEntries(set.flatMap(Object.entries));
  const rows = (await planRows(context, story, vary, fixed)).map((row): Row => ({
    ...row,
    remarks: [...row.remarks],
    runs: [],
    failures: [],
  }));
  const common = listCommonSettings(rows.map((row) => row.story));
  return { story, varied: vary.map(({ title }) => title), fixed, common, repeat, rows, remarks: [] };
}

/** Returns the exit code of the signal that has ended the runs, or null. A second signal interrupts the command as usual. */
async function runUntilInterrupted(
  context: Context,
  comparison: Comparison,
  jobs: number,
): Promise<ExitCode | null> {
  const { rows, repeat } = comparison;
  const interrupted = new AbortController();
  let exit: ExitCode | null = null;
  const giveSignalsBack = context.takeSignals((signal) => {
    exit = signal === 'SIGINT' ? exitCodes.interrupted : exitCodes.terminated;
    giveSignalsBack();
    interrupted.abort(new ReplabError(signal === 'SIGINT' ? 'interrupted' : 'terminated'));
  });

  const beganMs = performance.now();
  const showProgress = (): void => {
    const left = rows.reduce((sum, row) => sum + countRunsLeft(row, repeat), 0);
    const done = rows.reduce((sum, { runs, failures }) => sum + runs.length + failures.length, 0);
    // The runs that are under way count as half done.
    const underWay = Math.min(jobs - 1, left) / 2;
    const msPerRun = (performance.now() - beganMs) / (done + underWay);
    const leftS = Math.ceil((msPerRun * (left - underWay)) / 1000);
    const estimate = done > 0 && left > 0 ? `, about ${formatDuration(leftS * 1000)} left` : '';
    const sheet = describeComparison(comparison);
    const width = process.stderr.columns || undefined;
    const above = [
      ...fold(sheet.story, textWidth(width)),
      '',
      ...formatTables(sheet, plain, width).split('\n'),
      '',
    ];
    context.progress(`${done} of ${done + left} runs done${estimate}`, above);
  };

  try {
    showProgress();
    const signal = AbortSignal.any([context.signal, interrupted.signal]);
    await runStories(context, rows, { repeat, jobs, signal, onRunEnded: showProgress });
    return exit;
  } finally {
    giveSignalsBack();
  }
}

/** Returns a line for people about each file. */
async function writeReports(
  { signal }: Context,
  files: readonly string[],
  sheet: Sheet,
): Promise<readonly string[]> {
  for (const file of files) {
    const text = /\.svg$/i.test(file)
      ? (await import('./plot.ts')).drawPlot(sheet)
      : (await import('./page.ts')).formatPage(sheet);
    await writeOutput('compare', file, 'comparison', text, signal);
  }
  return files.map((file) => escapeControls(`wrote ${file}`));
}
