import type { Snapshot } from '../../model/snapshot.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import { chaptersOf, explanationsOf, type Chapter, type Lab } from './lab.ts';
import { LabRun, type RunSettings, type LabStep } from './lab-run.ts';
import { filledText, playChapter } from './play.ts';
import { errorStep } from './other-steps.ts';
import { worst, type LabVerdict } from './verdict.ts';
import type { LabEnding } from './transcript.ts';
import { SerialQueue } from '../../lib/serial-queue.ts';

export interface CourseSettings extends RunSettings {
  readonly signal: AbortSignal;
  /** Measures the longest stall of this process while a task is judged, in nanoseconds. The default is that of Node.js. */
  readonly delays?: { readonly max: number; enable(): unknown; disable(): unknown };
}

/** Makes the settings for a run that ends with `signal`; without one, it ends with the command. */
export type LabSettingsOf = (signal?: AbortSignal) => CourseSettings;

/** The result of a chapter. */
export interface ChapterResult {
  readonly verdict: LabVerdict;
  /** The index of the answer that the run proved right; null without a question, or if a step did not pass. */
  readonly right: number | null;
  /** Sections to read afterwards, with values from this run. */
  readonly after: readonly { readonly heading: string; readonly text: string }[];
  /** The state of the cluster at the end; null if it was not up. */
  readonly snapshot: Snapshot | null;
}

/** Runs a lab chapter by chapter on one cluster. The reader can go back and repeat chapters. */
export class Course {
  readonly lab: Lab;
  readonly chapters: readonly Chapter[];
  readonly #settings: CourseSettings;
  readonly #leaving = new AbortController();
  readonly #plays = new SerialQueue();
  #run: LabRun | null = null;
  /** The chapter that the cluster is ready for. */
  #next = 0;
  /** The steps that did not pass, from the last run of each chapter. */
  #failures: (readonly LabStep[])[] = [];
  #isPlaying = false;

  /** `settings` gets a signal that ends the commands. */
  constructor(lab: Lab, settings: (signal: AbortSignal) => CourseSettings) {
    this.lab = lab;
    this.#settings = settings(this.#leaving.signal);
    this.chapters = chaptersOf(lab);
  }

  /** Runs a chapter. If the cluster is not ready for it, runs all chapters before it first, on a new cluster. */
  play(index: number, onStep: (step: LabStep) => void): Promise<ChapterResult> {
    return this.#plays.run(() => this.#play(index, onStep));
  }

  async #play(index: number, onStep: (step: LabStep) => void): Promise<ChapterResult> {
    this.#isPlaying = true;
    const steps: LabStep[] = [];
    const add = (step: LabStep): void => {
      steps.push(step);
      onStep(step);
    };
    let seen: Omit<ChapterResult, 'verdict'> = noResult;
    try {
      seen = await this.#playTo(index, add);
    } catch (error) {
      add(errorStep(error));
    }
    const verdict = worst(steps.map((step) => step.verdict));
    this.#isPlaying = false;
    this.#failures[index] = steps.filter((step) => step.verdict !== 'passed');
    return { ...seen, verdict };
  }

  get failures(): readonly LabStep[] {
    return this.#failures.flat();
  }

  get verdict(): LabVerdict {
    return worst(this.failures.map((step) => step.verdict));
  }

  /** Ends the running command and takes the cluster down. Keeps the artifacts if a step did not pass. `predictions` are for the page of the run. */
  async close(
    predictions: LabEnding['predictions'] = [],
  ): Promise<{ readonly dir: string | null; readonly left: string | null }> {
    const isPlaying = this.#isPlaying;
    this.#leaving.abort(new ReplabError('interrupted'));
    await this.#plays.drain();
    const run = this.#run;
    this.#run = null;
    const isWorthKeeping = !isPlaying && !['passed', 'interrupted'].includes(this.verdict);
    if (run === null) return { dir: null, left: null };
    const isUnfinished = this.verdict === 'passed' && this.#next !== this.chapters.length;
    const verdict = isUnfinished ? 'interrupted' : this.verdict;
    return await run.close(isWorthKeeping, { verdict, failures: this.failures, measures: [], predictions });
  }

  async #playTo(index: number, add: (step: LabStep) => void): Promise<Omit<ChapterResult, 'verdict'>> {
    if (this.#run === null || this.#next !== index) await this.#restart();
    while (this.#next < index) if (!(await this.#runCommands(this.#next, add))) return noResult;
    if (!(await this.#runCommands(index, add))) return noResult;
    return await this.#finishChapter(index, add);
  }

  async #restart(): Promise<void> {
    await this.#run?.close(false);
    this.#run = new LabRun(this.lab, this.#settings);
    this.#next = 0;
  }

  async #runCommands(index: number, add: (step: LabStep) => void): Promise<boolean> {
    const { signal } = this.#settings;
    // If the chapter stops midway, the cluster is not ready for any chapter.
    this.#next = Number.NaN;
    const played = await playChapter(this.#run!, this.chapters[index]!, { withoutFix: false, signal, add });
    this.#next = index + 1;
    return played === 'passed';
  }

  async #finishChapter(index: number, add: (step: LabStep) => void): Promise<Omit<ChapterResult, 'verdict'>> {
    const run = this.#run!;
    const chapter = this.chapters[index]!;
    const { question } = chapter;
    let right: number | null = null;
    if (question !== null) {
      const judged = await run.judge(question);
      if (judged.step.verdict !== 'passed') add(judged.step);
      right = judged.step.verdict === 'passed' ? judged.right[0]! : null;
    }
    const after: { heading: string; text: string }[] = [];
    for (const section of explanationsOf(chapter))
      after.push({ heading: section.heading!, text: await filledText(run, section) });
    if (index === this.chapters.length - 1) for (const step of await run.missedFaults()) add(step);
    return { right, after, snapshot: await run.snapshot() };
  }
}

const noResult = { right: null, after: [], snapshot: null } as const;
