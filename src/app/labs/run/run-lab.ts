import { isOnFullDisk } from '../../../cluster/os/full-disk.ts';
import type { FaultyLab } from '../catalogue.ts';
import { proveTasks } from '../exercises/prove-tasks.ts';
import { chaptersOf, type Chapter, type CommandLine, type Lab, type LabHead } from '../lab.ts';
import { LabRun, type RunSettings, type LabStep } from './lab-run.ts';
import { listPictureLines } from '../player/lesson.ts';
import { filledText, listLabFindings, playChapter } from './play.ts';
import { errorStep, noStep } from './other-steps.ts';
import { mistake, MistakeList } from '../parse/mistake.ts';
import { worst, type LabVerdict } from '../verdict.ts';

export interface LabRunOptions extends RunSettings {
  readonly withoutFix: boolean;
  readonly keep: boolean;
  /** Without `keep`, the folder of a run is kept if it does not pass. */
  readonly keepsFailures: boolean;
  readonly signal: AbortSignal;
  onStep?(step: LabStep): void;
}

export interface LabMeasurement {
  readonly name: string;
  /** Null: not known. */
  readonly value: unknown;
}

/** The result of a lab. */
export interface LabResult {
  readonly lab: LabHead;
  readonly verdict: LabVerdict;
  readonly seed: number;
  readonly steps: readonly LabStep[];
  readonly ms: number;
  /** The explanations with values from this run; empty if the run did not get that far. */
  readonly explained: readonly string[];
  /** The values of the lab's measures; empty if the run did not get that far. */
  readonly measures: readonly LabMeasurement[];
  /** The paragraphs of the explanations whose condition is true in this run. */
  readonly findings: readonly string[];
  /** The folder with the artifacts; null if they are not kept. */
  readonly dir: string | null;
  readonly again: string;
}

/** The result for a file that is not a valid lab: a mistake, so that no report is green. */
export function faultyResult({ name, file, error }: FaultyLab, seed: number, again: string): LabResult {
  const lab = { name, file, engine: null, front: { title: 'This file is no valid lab.' } };
  const steps = MistakeList.of(error)
    .list()
    .map(({ line, detail }) => errorStep(mistake(file, line, detail)));
  return {
    lab,
    verdict: 'mistake',
    seed,
    steps,
    ms: 0,
    explained: [],
    measures: [],
    findings: [],
    dir: null,
    again,
  };
}

/**
 * Runs a lab up to the first step that does not pass. Rejects only if the run's folder cannot be used, or for a bug.
 */
export async function runLab(lab: Lab, options: LabRunOptions): Promise<LabResult> {
  const began = performance.now();
  const run = new LabRun(lab, options);
  const steps: LabStep[] = [];
  const chapterRun = new ChapterRun(run, options, (step) => {
    steps.push(step);
    options.onStep?.(step);
  });
  const explained = await chapterRun.run().catch((error: unknown) => {
    if (error !== options.signal.reason) chapterRun.add(errorStep(error));
    return [];
  });
  const verdict = options.signal.aborted ? 'interrupted' : worst(steps.map((step) => step.verdict));
  const hasFailed = verdict !== 'passed' && verdict !== 'interrupted';
  const keep = (options.keep || (hasFailed && options.keepsFailures)) && !isOnFullDisk(run.runDir.dir);
  const { measures, findings } = chapterRun;
  const result = { lab, seed: options.seed, steps, explained, measures, findings, again: options.again };
  const ms = Math.round(performance.now() - began);
  if (keep)
    run.runDir.write(
      'result.json',
      `${JSON.stringify({ ...result, lab: lab.name, verdict, ms }, null, 2)}\n`,
    );
  const failures = steps.filter((step) => step.verdict !== 'passed');
  const { dir, left } = await run.close(keep, { verdict, failures, measures, predictions: [] });
  if (left !== null) steps.push({ ...noStep, text: 'down', verdict: 'broken', said: left });
  return { ...result, verdict: left === null ? verdict : 'broken', ms, dir };
}

/** Runs all chapters of a lab once. */
class ChapterRun {
  readonly #run: LabRun;
  readonly #options: LabRunOptions;
  readonly add: (step: LabStep) => void;
  readonly measures: LabMeasurement[] = [];
  readonly findings: string[] = [];
  #isFixLeftOut = false;

  constructor(run: LabRun, options: LabRunOptions, add: (step: LabStep) => void) {
    this.#run = run;
    this.#options = options;
    this.add = add;
  }

  /** Returns the explanations. */
  async run(): Promise<readonly string[]> {
    const explained: string[] = [];
    const { withoutFix, signal, onRecorded } = this.#options;
    // Only a page needs pictures.
    const pictureLines = onRecorded && listPictureLines(this.#run.lab);
    const after = async (command: CommandLine): Promise<void> => {
      if (pictureLines?.has(command.line)) await this.#run.observe(command);
    };
    for (const chapter of chaptersOf(this.#run.lab)) {
      const played = await playChapter(this.#run, chapter, { withoutFix, signal, add: this.add, after });
      if (played === 'stopped') return [];
      if (played === 'unfixed') this.#isFixLeftOut = true;
      // Without the fix neither the answers nor the explanation need be right.
      if (this.#isFixLeftOut) continue;
      if (!(await this.#judgeQuestion(chapter))) return [];
      for (const section of chapter.sections) {
        // Fills the placeholders of every section, because this also checks them.
        const text = await filledText(this.#run, section);
        if (section.kind === 'explain') explained.push(text);
        this.findings.push(...(await listLabFindings(this.#run, section)));
      }
    }
    for (const step of await this.#run.missedFaults()) this.add(step);
    if (!this.#isFixLeftOut) await this.#measure();
    if (!withoutFix) await proveTasks(this.#run, this.#options, this.add);
    return explained;
  }

  async #measure(): Promise<void> {
    for (const { name, expression, line } of this.#run.lab.front.measures)
      this.measures.push({ name, value: (await this.#run.valueOf(expression, line)) ?? null });
  }

  /** False: the run did not answer the question. */
  async #judgeQuestion({ question }: Chapter): Promise<boolean> {
    if (question === null) return true;
    const { step, right } = await this.#run.judge(question);
    // A reader can use a handout, but an author who forgot the tick has to learn of it.
    const isUnticked = question.isPlain === true && right.length === 0;
    this.add(
      isUnticked ? { ...step, verdict: 'inconclusive', said: 'no `[x]` marks the right answer' } : step,
    );
    return step.verdict === 'passed';
  }
}
