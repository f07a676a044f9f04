import type { CommandResult, Context, LabAsked, StreamItem } from '../commands/command.ts';
import { ownLabs } from '../commands/shared/lab-names.ts';
import { pushed } from '../commands/shared/streams.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import { type ExitCode, exitCodes, outcomeOf } from '../../cluster/control/errors/exit-codes.ts';
import { beginJunitFile, writeUserFile } from '../../cluster/user-files/replace.ts';
import { unreachable } from '../../lib/assert.ts';
import { exactDuration } from '../../lib/duration.ts';
import type { Style } from '../../lib/style.ts';
import { listLabDirs, removeLabDir } from '../../cluster/state/lab-dirs.ts';
import type { LabAid } from './aid.ts';
import { findLabOn, type Opened, openAll, openEach, openLab, wordFor } from './catalogue.ts';
import { checkEach, checkLines } from './parse/check-lines.ts';
import { requireLabEngines, requireLabOn, spreadOverEngines } from './choose-engines.ts';
import { compareRuns } from './output/side-by-side.ts';
import { asProcesses } from './run/as-processes.ts';
import { LabPlayer, type LabSettingsOf } from './player/lab-player.ts';
import { runGradeAction } from './exercises/grade.ts';
import { practiseTasks, type PracticeOptions } from './exercises/practice.ts';
import { solveLab } from './exercises/solve.ts';
import { junitOf } from './output/junit.ts';
import { labelOfLab, type Lab, type LabHead } from './lab.ts';
import { listCoverage, listLabs } from './course/list.ts';
import { beginText, endText, stepText, sumText } from './output/report-text.ts';
import type { Invoke, LabStep } from './run/lab-run.ts';
import { type LabResult, faultyResult, runLab, type LabRunOptions } from './run/run-lab.ts';
import { describeHandout, describeLab } from './output/show.ts';
import { newLab } from './skeleton.ts';
import { noteSkippedParts, noteSkippedFiles } from './output/skipped.ts';
import { markLabDone } from './course/progress.ts';
import { reportStanding, tellLabFinished, tellLabLeft } from './course/standing-text.ts';
import { askAndCompare } from './player/ask-and-compare.ts';
import { stepLab } from './player/step-lab.ts';
import { saidWithBusy } from './run/step-output.ts';
import { tapOf, tapPlan, tapVersion } from './output/tap.ts';
import { exitOf, worst } from './verdict.ts';
import { openLabReport, type LabReport } from './output/lab-report.ts';

type News =
  | { readonly type: 'begin'; readonly lab: LabHead; readonly seed: number; readonly nth: number }
  | { readonly type: 'step'; readonly lab: LabHead; readonly step: LabStep }
  | { readonly type: 'end'; readonly result: LabResult };

interface RunsOptions extends Omit<LabRunOptions, 'again' | 'onStep'> {
  readonly labs: readonly Lab[];
  readonly repeat: number;
  /**
   * The number of labs that run at the same time. If it is more than one, the steps of a lab are reported together
   * when it has ended.
   */
  readonly jobs: number;
  againOf(lab: Lab): string;
  onNews(news: News): void;
}

/** Runs `replab lab` with its parsed arguments. Throws ReplabError. */
export async function runLabAction(asked: LabAsked, context: Context, aid: LabAid): Promise<CommandResult> {
  const { action, dir, names, engines } = asked;
  if (dir !== null && (action === 'list' || asked.all)) warn(aid, noteSkippedFiles(dir));
  switch (action) {
    case 'status':
    case 'next':
      return reportStanding(context.root, asked, aid);
    case 'list':
      return asked.coverage
        ? listCoverage(dir ?? ownLabs(), aid.columns)
        : listLabs(asked, context.root, aid);
    case 'show': {
      const lab = requireLabOn(openLab(dir, names[0]!), engines[0]);
      warn(aid, noteSkippedParts(lab));
      return asked.handout ? describeHandout(lab) : describeLab(lab, aid);
    }
    case 'solve': {
      const lab = await prepareOne(asked, context, aid);
      return await solveLab(lab, asked, context, aid, exerciseSettings(asked, context, aid));
    }
    case 'grade':
      return await runGradeAction(asked, aid, {
        settingsOf: exerciseSettings(asked, context, aid),
        open: (folder, name) => prepareOne({ ...asked, dir: folder, names: [name] }, context, aid),
      });
    case 'new':
      return newLab(dir, names[0]!);
    case 'step':
      return stepResult(await prepareOne(asked, context, aid), asked, context, aid);
    case 'run': {
      if (asked.junit !== null) beginJunitFile('lab', asked.junit);
      const opened = asked.all ? openAll(dir ?? ownLabs()) : openEach(names, (name) => openLab(dir, name));
      const checked = await checkEach(
        spreadOverEngines(opened, engines, asked.all ? findLabOn : requireLabOn),
        aid.lineFault,
      );
      warn(aid, checked.labs.flatMap(noteSkippedParts));
      requireLabs(checked, dir ?? ownLabs());
      await requireLabEngines(checked.labs);
      const report = await openLabReport(asked.report, context, asked.scene);
      await removeAbandonedRuns(context.root);
      return runResult(checked, report, asked, context, aid);
    }
    default:
      return unreachable(action);
  }
}

function warn(aid: LabAid, notes: readonly string[]): void {
  if (notes.length > 0) aid.warn([...new Set(notes)].join('\n'));
}

/** Opens and checks the one lab that a reader goes through. */
async function prepareOne({ dir, names, engines }: LabAsked, context: Context, aid: LabAid): Promise<Lab> {
  const lab = requireLabOn(openLab(dir, names[0]!), engines[0]);
  warn(aid, noteSkippedParts(lab));
  await checkLines(lab, aid.lineFault);
  await requireLabEngines([lab]);
  await removeAbandonedRuns(context.root);
  return lab;
}

/** Throws if nothing would run: there is no lab, or only one file, which is not a valid lab. */
function requireLabs({ labs, faulty }: Opened, dir: string): void {
  if (labs.length > 0 || faulty.length > 1) return;
  throw faulty[0]?.error ?? new ReplabError('no-labs', { dir, detail: 'There are none in it' });
}

/** Removes the folders of runs that were killed. Their clusters ended with them. */
async function removeAbandonedRuns(root: string): Promise<void> {
  for (const { dir, state } of listLabDirs(root)) if (state === 'left') await removeLabDir(dir);
}

function settingsOf(
  { asProcesses: isApart, paceMs }: LabAsked,
  context: Context,
  { self, drawLesson }: LabAid,
  signal = context.signal,
) {
  const inThisProcess: Invoke = (words, elsewhere, early) =>
    context.invoke(words, {
      elsewhere,
      signal: early === undefined ? signal : AbortSignal.any([signal, early]),
    });
  return {
    root: context.root,
    seed: context.rng.seed,
    signal,
    paceMs,
    drawLesson,
    invoke: isApart ? asProcesses(self) : inThisProcess,
  };
}

/** Opens a lab for a reader, who goes through it chapter by chapter. Throws ReplabError. */
export async function openLabPlayer(
  asked: LabAsked,
  context: Context,
  aid: LabAid,
  report: LabReport | null = null,
): Promise<LabPlayer> {
  const lab = await prepareOne(asked, context, aid);
  const again = againOf(lab, asked, context, aid);
  return new LabPlayer(lab, (signal) => ({
    ...settingsOf(asked, context, aid, signal),
    again,
    onRecorded: report?.add,
  }));
}

/** Opens the tasks of a lab for a reader who has been through its questions. Throws ReplabError. */
export async function openLabTasks(
  asked: LabAsked,
  context: Context,
  options: PracticeOptions,
): Promise<CommandResult> {
  const { aid } = options;
  const lab = await prepareOne(asked, context, aid);
  return practiseTasks(lab, exerciseSettings(asked, context, aid)(), options);
}

function exerciseSettings(asked: LabAsked, context: Context, aid: LabAid): LabSettingsOf {
  const again = `${aid.called} lab ${asked.action}`;
  return (signal) => ({ ...settingsOf(asked, context, aid, signal), again });
}

function stepResult(lab: Lab, asked: LabAsked, context: Context, aid: LabAid): CommandResult {
  let exit: ExitCode = exitCodes.ok;
  const again = `${aid.called} lab step ${wordFor(lab)}`;
  let ending = tellLabLeft(context.root, lab, again, asked.tour);
  const steps = stepLab(lab, {
    ...settingsOf(asked, context, aid),
    keep: asked.keep,
    aid,
    again,
    onExit: (code) => (exit = code),
    onFinished() {
      markLabDone(context.root, lab);
      ending = tellLabFinished(context.root, lab, aid, asked.tour);
    },
  });
  async function* items(): AsyncGenerator<StreamItem> {
    try {
      yield* steps;
    } finally {
      yield ending;
    }
  }
  return { kind: 'stream', items: items(), exit: () => exit };
}

function runResult(
  { labs, faulty }: Opened,
  report: LabReport | null,
  asked: LabAsked,
  context: Context,
  aid: LabAid,
): CommandResult {
  let exit: ExitCode = exitCodes.ok;
  const run = async (push: Push, printer: Printer): Promise<readonly LabResult[]> => {
    const wrong = faulty.map((one) => faultyResult(one, context.rng.seed, againOf(one, asked, context, aid)));
    for (const result of wrong) {
      for (const step of result.steps) printer.news({ type: 'step', lab: result.lab, step });
      printer.news({ type: 'end', result });
    }
    const ran = await runLabs({
      labs,
      repeat: asked.repeat,
      jobs: asked.jobs,
      withoutFix: asked.withoutFix,
      keep: asked.keep,
      ...settingsOf(asked, context, aid),
      againOf: (lab) => againOf(lab, asked, context, aid),
      onRecorded: report?.add,
      onNews: (news) => printer.news(news),
    });
    const results = [...wrong, ...ran];
    exit = exitOf[worst(results.map(({ verdict }) => verdict))];
    // The labs that passed before an interruption must not look like a whole run.
    if (asked.junit !== null && !(context.signal.aborted && exit === exitCodes.ok))
      await writeUserFile('lab', asked.junit, junitOf(results), context.signal);
    const written = (await report?.write()) ?? null;
    if (written !== null && !asked.tap) push({ json: null, text: () => written });
    printer.end(results);
    return results;
  };
  const items =
    aid.asksQuestions === true && faulty.length === 0
      ? askAndCompare(labs, (push) => run(push, readerPrinter(push)), aid, context.signal)
      : pushed<StreamItem>((push) => {
          // An interrupted command ends with the document of that error, which has to be its only one.
          const print: Push = (item) => push(context.signal.aborted ? { ...item, json: null } : item);
          return run(push, asked.tap ? tapPrinter(print) : textPrinter(print, asked.engines, aid.width));
        });
  return { kind: 'stream', items, exit: () => exit };
}

interface Printer {
  news(news: News): void;
  end(results: readonly LabResult[]): void;
}

type Push = (item: StreamItem) => void;

/** With `--json`, prints one document at the end. */
function textPrinter(push: Push, engines: readonly string[], width: number): Printer {
  const annotates = process.env['GITHUB_ACTIONS'] === 'true';
  return {
    news(news) {
      push({
        json: null,
        text: (style) => {
          if (news.type === 'begin') return beginText(news.lab, news.seed, news.nth, style);
          if (news.type === 'step') return stepText(news.lab, news.step, style);
          const lines = [endText(news.result, style), ...(annotates ? annotationsOf(news.result) : [])];
          return lines.join('\n');
        },
      });
    },
    end: (results) =>
      push({
        json: runsDocument(results),
        text: (style) => {
          const sum = results.length === 1 ? [] : [sumText(results, style)];
          return [...compareRuns(results, engines, width, style), ...sum].join('\n') || null;
        },
      }),
  };
}

/** Says only what runs and what went wrong, because a step that has passed would give an answer away. */
function readerPrinter(push: Push): Printer {
  const describe = (news: News, style: Style): string | null => {
    if (news.type === 'begin') return style.dim(`running ${labelOfLab(news.lab)} …`);
    if (news.type === 'step')
      return news.step.verdict === 'passed' ? null : stepText(news.lab, news.step, style);
    return news.result.verdict === 'passed' && news.result.dir === null ? null : endText(news.result, style);
  };
  return { news: (news) => push({ json: null, text: (style) => describe(news, style) }), end() {} };
}

function tapPrinter(push: Push): Printer {
  let number = 0;
  const say = (text: string): void => push({ json: null, text: () => text });
  say(tapVersion());
  return {
    news(news) {
      if (news.type !== 'end') return;
      number += 1;
      say(tapOf(news.result, number));
    },
    end: (results) => push({ json: runsDocument(results), text: () => tapPlan(results.length) }),
  };
}

function againOf(
  lab: Pick<Lab, 'name' | 'file'>,
  { withoutFix, asProcesses: isApart, paceMs }: LabAsked,
  { rng }: Context,
  { called }: LabAid,
): string {
  const words = [
    ...(withoutFix ? ['--without-fix'] : []),
    ...(isApart ? ['--as-processes'] : []),
    ...(paceMs === 0 ? [] : ['--pace', exactDuration(paceMs)]),
    ...['--seed', String(rng.seed)],
  ];
  return [called, 'lab run', wordFor(lab), ...words].join(' ');
}

/** All results as one document. */
export function runsDocument(results: readonly LabResult[]) {
  const verdict = worst(results.map((one) => one.verdict));
  return {
    schema: 'replab.lab-run/1',
    verdict,
    labs: results.map(resultDocument),
    exit: exitOf[verdict],
    outcome: outcomeOf(exitOf[verdict]),
  };
}

function resultDocument({ lab, ...result }: LabResult) {
  return { name: lab.name, file: lab.file, engine: lab.engine, title: lab.front.title, ...result };
}

/** Workflow commands that make GitHub show each step that did not pass beside its line in the lab. */
export function annotationsOf({ lab, steps, again }: LabResult): readonly string[] {
  return steps
    .filter(({ verdict }) => verdict !== 'passed')
    .map((step) => {
      const { line, text, verdict } = step;
      const level = verdict === 'inconclusive' ? 'warning' : 'error';
      const where = `file=${escapeProperty(lab.file)},line=${line},title=${escapeProperty(`${labelOfLab(lab)}: ${verdict}`)}`;
      return `::${level} ${where}::${escapeData(`${text}\n${saidWithBusy(step)}\nagain: ${again}`)}`;
    });
}

function escapeData(text: string): string {
  return text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
}

function escapeProperty(text: string): string {
  return escapeData(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}

/** Runs each lab `repeat` times. All runs have the same seed, so that each can be repeated by itself. */
async function runLabs(options: RunsOptions): Promise<readonly LabResult[]> {
  const { labs, repeat, jobs, signal, onNews } = options;
  const waiting = Array.from({ length: repeat }, (_, nth) => labs.map((lab) => ({ lab, nth }))).flat();
  const results: LabResult[] = [];
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined && !signal.aborted; next = waiting.shift()) {
      const { lab, nth } = next;
      const held: News[] = [];
      const tell = jobs === 1 ? onNews : (news: News) => void held.push(news);
      tell({ type: 'begin', lab, seed: options.seed, nth });
      const result = await runLab(lab, {
        ...options,
        again: options.againOf(lab),
        onStep: (step) => tell({ type: 'step', lab, step }),
      });
      results.push(result);
      tell({ type: 'end', result });
      for (const news of held) onNews(news);
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, waiting.length) }, work));
  return results;
}
