/**
 * The commands `replab lab` and `replab smoke`. A lab is a file of commands that run on a cluster of their own: a plain
 * script, or a lesson in Markdown that reproduces a replication anomaly, fixes it, and checks the fix. A reader goes through
 * it with pictures, questions and tasks, or it runs as a test:
 *
 *     $ replab lab run read-your-writes --ci
 *       ok    46 weak  cut n1:n3  30ms                 one step: a command, with its line in the file
 *       …
 *     passed  read-your-writes  36 commands, 8.99s     the verdict; the worst of all labs gives the exit code
 *
 * `runLabAction` dispatches the subcommands. Most of the rest serves `lab run`: `runLabs` runs the labs and emits events,
 * which a `Printer` turns into text, JSON or TAP (the Test Anything Protocol).
 *
 * Three parameters recur: `asked` has the parsed arguments, `context` the state directory, the seed and the abort signal,
 * and `aid` the terminal. `again` is the command line that repeats a run.
 */
import type { CommandResult, Context, StreamItem } from '../cli/command.ts';
import type { LabAsked } from './asked.ts';
import { labNames, ownLabs, suiteNames } from '../commands/shared/lab-names.ts';
import { pushed } from '../commands/shared/streams.ts';
import { type ExitCode, exitCodes, outcomeOf } from '../../cluster/control/errors/exit-codes.ts';
import { beginJunitFile, writeOutput } from '../../cluster/user-files/replace.ts';
import { unreachable } from '../../lib/assert.ts';
import { exactDuration } from '../../lib/duration.ts';
import type { Style } from '../../lib/style.ts';
import { removeAbandonedRuns } from '../../cluster/state/lab-dirs.ts';
import type { LabAid } from './aid.ts';
import {
  findLabOn,
  isLabFolder,
  noLabsError,
  type Opened,
  openAll,
  openAsked,
  openEach,
  openLab,
  wordFor,
} from './catalogue.ts';
import { checkEach } from './parse/check-lines.ts';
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
import {
  noteHiddenFolder,
  noteSkippedParts,
  refuseMisnamedLabs,
  noteSkippedFiles,
} from './output/skipped.ts';
import { markLabDone } from './course/progress.ts';
import { reportStanding, tellLabFinished, tellLabLeft } from './course/standing-text.ts';
import { askAndCompare } from './questions/ask-and-compare.ts';
import { stepLab } from './player/step-lab.ts';
import { saidWithBusy } from './run/step-output.ts';
import { tapOf, tapPlan, tapVersion } from './output/tap.ts';
import { exitOf, worst } from './verdict.ts';
import { openLabReport, type LabReport } from './output/lab-report.ts';

/** The progress of one run of a lab. `nth` counts the rounds of `--repeat`, from 0. */
type RunEvent =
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
  formatAgain(lab: Lab): string;
  onEvent(event: RunEvent): void;
}

/** Runs `replab lab` with its parsed arguments. Throws ReplabError. */
export async function runLabAction(asked: LabAsked, context: Context, aid: LabAid): Promise<CommandResult> {
  const { action, dir, names, engines } = asked;
  if (dir !== null && (action === 'list' || asked.all)) warn(aid, noteSkippedFiles(dir, labNames(dir)));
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
      return streamSteps(await prepareOne(asked, context, aid), asked, context, aid);
    case 'run':
      return await checkAndRun(asked, context, aid);
    default:
      return unreachable(action);
  }
}

/** `lab run`. All files, command lines and database servers are checked before the first lab starts. */
async function checkAndRun(asked: LabAsked, context: Context, aid: LabAid): Promise<CommandResult> {
  const { all, dir, names, engines } = asked;
  if (asked.junit !== null) beginJunitFile('lab', asked.junit);

  const folders = all && dir !== null ? [dir] : names.filter((name) => isLabFolder(dir, name));
  for (const folder of folders) refuseMisnamedLabs(folder);
  for (const name of names)
    warn(aid, isLabFolder(dir, name) ? noteSkippedFiles(name, suiteNames(name)) : noteHiddenFolder(name));
  const opened = all ? openAll(dir ?? ownLabs()) : openAsked(dir, names);
  // `--all` skips a lab that does not support an engine. For a lab that the user has named, that is an error.
  const perEngine = spreadOverEngines(opened, engines, all ? findLabOn : requireLabOn);
  const checked = await checkEach(perEngine, aid.lineFault);
  warn(aid, checked.labs.flatMap(noteSkippedParts));
  requireLabs(checked, dir ?? ownLabs());
  await requireLabEngines(checked.labs);

  const report = await openLabReport(asked.report, context, asked.scene, checked.labs);
  await removeAbandonedRuns(context.root);
  return streamRuns(checked, report, asked, context, aid);
}

/** For `--without-fix`, where a pass is no good news. */
function noteUndetectedProblem({ lab, verdict }: LabResult): readonly string[] {
  return verdict === 'passed'
    ? [`${labelOfLab(lab)} passes without a fix, so its checks detect no problem.`]
    : [];
}

function warn(aid: LabAid, notes: readonly string[]): void {
  if (notes.length > 0) aid.warn([...new Set(notes)].join('\n'));
}

/** Opens and checks the one lab that a reader goes through. */
async function prepareOne({ dir, names, engines }: LabAsked, context: Context, aid: LabAid): Promise<Lab> {
  const opened = openEach(names.slice(0, 1), (name) => openLab(dir, name));
  const { labs, faulty } = await checkEach(
    spreadOverEngines(opened, engines.slice(0, 1), requireLabOn),
    aid.lineFault,
  );
  const [lab] = labs;
  if (lab === undefined) throw faulty[0]!.error;
  warn(aid, noteSkippedParts(lab));
  await requireLabEngines([lab]);
  await removeAbandonedRuns(context.root);
  return lab;
}

/** Throws if nothing would run: there is no lab, or only one file, which is not a valid lab. */
function requireLabs({ labs, faulty }: Opened, dir: string): void {
  if (labs.length > 0 || faulty.length > 1) return;
  throw faulty[0]?.error ?? noLabsError(dir, '.md');
}

/** What every run needs. `invoke` runs one command of a lab: in this process, or with `--as-processes` in a new one. */
function buildRunSettings(
  { asProcesses: usesProcesses, paceMs }: LabAsked,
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
    invoke: usesProcesses ? asProcesses(self) : inThisProcess,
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
  const again = formatAgain(lab, asked, context, aid);
  return new LabPlayer(lab, (signal) => ({
    ...buildRunSettings(asked, context, aid, signal),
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

/** The settings of a run, for tasks: each run brings its own abort signal. */
function exerciseSettings(asked: LabAsked, context: Context, aid: LabAid): LabSettingsOf {
  const again = `${aid.called} lab ${asked.action}`;
  return (signal) => ({ ...buildRunSettings(asked, context, aid, signal), again });
}

/** `lab step`: runs one command at each Enter. The last message says whether the reader has finished or left early. */
function streamSteps(lab: Lab, asked: LabAsked, context: Context, aid: LabAid): CommandResult {
  let exit: ExitCode = exitCodes.ok;
  const again = `${aid.called} lab step ${wordFor(lab)}`;
  let ending = tellLabLeft(context.root, lab, again, asked.tour);
  const steps = stepLab(lab, {
    ...buildRunSettings(asked, context, aid),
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

/** Runs the labs while the caller reads the output. The `faulty` files are not valid labs, and count as results too. */
function streamRuns(
  { labs, faulty }: Opened,
  report: LabReport | null,
  asked: LabAsked,
  context: Context,
  aid: LabAid,
): CommandResult {
  let exit: ExitCode = exitCodes.ok;
  const again = (lab: Pick<Lab, 'name' | 'file'>): string => formatAgain(lab, asked, context, aid);

  async function runAll(push: Push, printer: Printer): Promise<readonly LabResult[]> {
    const faultyResults = faulty.map((file) => faultyResult(file, context.rng.seed, again(file)));
    for (const result of faultyResults) {
      for (const step of result.steps) printer.event({ type: 'step', lab: result.lab, step });
      printer.event({ type: 'end', result });
    }

    const runResults = await runLabs({
      labs,
      repeat: asked.repeat,
      jobs: asked.jobs,
      withoutFix: asked.withoutFix,
      keep: asked.keep,
      // Without its fix, a lab is meant to fail.
      keepsFailures: asked.keepsFailures && !asked.withoutFix,
      ...buildRunSettings(asked, context, aid),
      formatAgain: again,
      onRecorded: report?.add,
      onEvent: (event) => printer.event(event),
    });
    const results = [...faultyResults, ...runResults];
    exit = exitOf[worst(results.map(({ verdict }) => verdict))];

    // If all steps have passed up to an interruption, their JUnit file would look like that of a whole, successful run.
    const allSteps = results.flatMap(({ steps }) => steps);
    const wouldMislead = context.signal.aborted && allSteps.every(({ verdict }) => verdict === 'passed');
    if (asked.junit !== null && !wouldMislead)
      await writeOutput('lab', asked.junit, 'JUnit report', junitOf(results), context.signal);
    if (asked.withoutFix) warn(aid, runResults.flatMap(noteUndetectedProblem));
    const reportNote = (await report?.write()) ?? null;
    if (reportNote !== null && !asked.tap) push({ json: null, text: () => reportNote });

    printer.end(results);
    return results;
  }

  function runAsTest(push: Push): Promise<readonly LabResult[]> {
    // `--json` prints only one document. After an interruption that is the error, so the results get no JSON.
    const print: Push = (item) => push(context.signal.aborted ? { ...item, json: null } : item);
    return runAll(push, asked.tap ? tapPrinter(print) : textPrinter(print, asked.engines, aid.width));
  }

  // A reader who compares engines answers the lab's questions, and then sees how each engine has behaved.
  const isForReader = aid.asksQuestions === true && faulty.length === 0;
  const items = isForReader
    ? askAndCompare(labs, (push) => runAll(push, readerPrinter(push)), aid, context.signal)
    : pushed<StreamItem>(runAsTest);
  return { kind: 'stream', items, exit: () => exit };
}

interface Printer {
  event(event: RunEvent): void;
  end(results: readonly LabResult[]): void;
}

/** Prints one item: its `json` under `--json`, and otherwise its `text`. Null prints nothing. */
type Push = (item: StreamItem) => void;

/** Prints each step, and at the end a summary. With `--json`, prints only one document at the end. */
function textPrinter(push: Push, engines: readonly string[], width: number): Printer {
  const isOnGitHub = process.env['GITHUB_ACTIONS'] === 'true';
  const describe = (event: RunEvent, style: Style): string | null => {
    if (event.type === 'begin') return beginText(event.lab, event.seed, event.nth, style);
    if (event.type === 'step') return stepText(event.lab, event.step, style);
    return [endText(event.result, style), ...(isOnGitHub ? annotationsOf(event.result) : [])].join('\n');
  };
  const summarize = (results: readonly LabResult[], style: Style): string | null => {
    const totals = results.length === 1 ? [] : [sumText(results, style)];
    return [...compareRuns(results, engines, width, style), ...totals].join('\n') || null;
  };
  return {
    event: (event) => push({ json: null, text: (style) => describe(event, style) }),
    end: (results) => push({ json: runsDocument(results), text: (style) => summarize(results, style) }),
  };
}

/** Prints only what runs and what went wrong, because a step that has passed would reveal the answer to a question. */
function readerPrinter(push: Push): Printer {
  const describe = (event: RunEvent, style: Style): string | null => {
    if (event.type === 'begin') return style.dim(`running ${labelOfLab(event.lab)} …`);
    if (event.type === 'step')
      return event.step.verdict === 'passed' ? null : stepText(event.lab, event.step, style);
    const hasKeptFolder = event.result.dir !== null;
    return event.result.verdict === 'passed' && !hasKeptFolder ? null : endText(event.result, style);
  };
  return { event: (event) => push({ json: null, text: (style) => describe(event, style) }), end() {} };
}

function tapPrinter(push: Push): Printer {
  let number = 0;
  const say = (text: string): void => push({ json: null, text: () => text });
  say(tapVersion());
  return {
    event(event) {
      if (event.type !== 'end') return;
      number += 1;
      say(tapOf(event.result, number));
    },
    end: (results) => push({ json: runsDocument(results), text: () => tapPlan(results.length) }),
  };
}

/** Such as `replab lab run read-your-writes --seed 7`. */
function formatAgain(
  lab: Pick<Lab, 'name' | 'file'>,
  { withoutFix, asProcesses: usesProcesses, paceMs }: LabAsked,
  { rng }: Context,
  { called }: LabAid,
): string {
  const words = [
    ...(withoutFix ? ['--without-fix'] : []),
    ...(usesProcesses ? ['--as-processes'] : []),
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
  const { labs, repeat, jobs, signal, onEvent } = options;
  const waiting: { readonly lab: Lab; readonly nth: number }[] = [];
  for (let nth = 0; nth < repeat; nth += 1) for (const lab of labs) waiting.push({ lab, nth });

  const results: LabResult[] = [];
  const work = async (): Promise<void> => {
    while (waiting.length > 0 && !signal.aborted) {
      const { lab, nth } = waiting.shift()!;
      // Parallel labs buffer their events until they end, so that their lines do not interleave.
      const buffered: RunEvent[] = [];
      const emit = jobs === 1 ? onEvent : (event: RunEvent) => void buffered.push(event);

      emit({ type: 'begin', lab, seed: options.seed, nth });
      const result = await runLab(lab, {
        ...options,
        again: options.formatAgain(lab),
        onStep: (step) => emit({ type: 'step', lab, step }),
      });
      results.push(result);
      emit({ type: 'end', result });
      for (const event of buffered) onEvent(event);
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, waiting.length) }, work));
  return results;
}
