import type { Observation } from '../../watch/observe/observation.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { chaptersOf, explanationsOf, type Chapter, type Lab, type Section } from '../lab.ts';
import { LabRun, type RunSettings, type LabStep } from '../run/lab-run.ts';
import { listPictureLines } from './lesson.ts';
import { filledText, playChapter } from '../run/play.ts';
import { errorStep } from '../run/other-steps.ts';
import { worst, type LabVerdict } from '../verdict.ts';
import type { LabEnding } from '../run/transcript.ts';
import { WhatIf } from './what-if.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';

export interface LabPlayerSettings extends RunSettings {
  readonly signal: AbortSignal;
  /** Measures the longest stall of this process while a task is judged, in nanoseconds. The default is that of Node.js. */
  readonly delays?: { readonly max: number; enable(): unknown; disable(): unknown };
}

/** Makes the settings for a run that ends with `signal`; without one, it ends with the command. */
export type LabSettingsOf = (signal?: AbortSignal) => LabPlayerSettings;

/** The result of a chapter. */
export interface ChapterResult {
  readonly verdict: LabVerdict;
  /** The index of the answer that the run proved right; null without a question, or if a step did not pass. */
  readonly right: number | null;
  /** Sections to read afterwards, with values from this run. */
  readonly after: readonly { readonly heading: string; readonly text: string }[];
  /** The texts between the commands, with values from this run, by their lines. */
  readonly texts: ReadonlyMap<number, string>;
}

/** The options with which a screen runs a chapter. */
export interface ChapterWish {
  /** The run stops after the command in this line, and the next `play` of the chapter goes on there. */
  readonly untilLine?: number | undefined;
  /** The cluster is observed after the commands in these lines. */
  readonly pictureLines?: ReadonlySet<number>;
  onObserved?(line: number, observation: Observation | null): void;
}

/** Runs a lab chapter by chapter on one cluster. The reader can go back and repeat chapters. */
export class LabPlayer {
  readonly lab: Lab;
  readonly chapters: readonly Chapter[];
  readonly #settings: LabPlayerSettings;
  readonly #leaving = new AbortController();
  readonly #plays = new SerialQueue();
  #run: LabRun | null = null;
  /** The chapter that the cluster is ready for. */
  #next = 0;
  /** The line up to which that chapter has run. */
  #ranTo = 0;
  /** The steps that did not pass, from the last run of each chapter. */
  #failures: (readonly LabStep[])[] = [];
  #isPlaying = false;

  /** `settings` gets a signal that ends the commands. */
  constructor(lab: Lab, settings: (signal: AbortSignal) => LabPlayerSettings) {
    this.lab = lab;
    this.#settings = settings(this.#leaving.signal);
    this.chapters = chaptersOf(lab);
  }

  /** Runs a chapter. If the cluster is not ready for it, runs all chapters before it first, on a new cluster. */
  play(index: number, onStep: (step: LabStep) => void, wish: ChapterWish = {}): Promise<ChapterResult> {
    return this.#plays.run(() => this.#play(index, onStep, wish));
  }

  async #play(index: number, onStep: (step: LabStep) => void, wish: ChapterWish): Promise<ChapterResult> {
    this.#isPlaying = true;
    const steps: LabStep[] = [];
    const add = (step: LabStep): void => {
      steps.push(step);
      onStep(step);
    };
    let seen: Omit<ChapterResult, 'verdict'> = noResult;
    try {
      seen = await this.#playTo(index, add, wish);
    } catch (error) {
      add(errorStep(error));
    }
    const verdict = worst(steps.map((step) => step.verdict));
    this.#isPlaying = false;
    this.#failures[index] = steps.filter((step) => step.verdict !== 'passed');
    return { ...seen, verdict };
  }

  /** A second run of the lab up to this line, with the same seed. The caller starts and closes it. */
  openWhatIf(line: number): WhatIf {
    return new WhatIf(this.lab, line, this.#settings);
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
    return await run.close(isWorthKeeping, this.#describeEnding(predictions));
  }

  /** The name by which another terminal finds the cluster; null before the first command. */
  get cluster(): string | null {
    return this.#run?.runDir.cluster ?? null;
  }

  /** Gives `use` a folder with the run so far, once no chapter is running. */
  lendRecording(predictions: LabEnding['predictions'], use: (dir: string) => Promise<void>): Promise<void> {
    return this.#plays.run(
      async () => await this.#run?.lendRecording(this.#describeEnding(predictions), use),
    );
  }

  #describeEnding(predictions: LabEnding['predictions']): LabEnding {
    const isUnfinished = this.verdict === 'passed' && this.#next !== this.chapters.length;
    const verdict = isUnfinished ? 'interrupted' : this.verdict;
    return { verdict, failures: this.failures, measures: [], predictions };
  }

  async #playTo(
    index: number,
    add: (step: LabStep) => void,
    wish: ChapterWish,
  ): Promise<Omit<ChapterResult, 'verdict'>> {
    const isPart = wish.untilLine !== undefined;
    if (this.#run === null || this.#next !== index || isPart) await this.#restart();
    // The page of the run also shows the pictures and the answers of the earlier chapters.
    const forPage = { pictureLines: listPictureLines(this.lab), onObserved() {} };
    for (let earlier = this.#next; earlier < index; earlier += 1) {
      if (!(await this.#runCommands(earlier, add, forPage))) return noResult;
      await this.#finishChapter(earlier, () => {});
    }
    if (!(await this.#runCommands(index, add, wish)) || isPart) return noResult;
    return await this.#finishChapter(index, add);
  }

  async #restart(): Promise<void> {
    await this.#run?.close(false);
    this.#run = new LabRun(this.lab, this.#settings);
    this.#next = 0;
    this.#ranTo = 0;
  }

  async #runCommands(index: number, add: (step: LabStep) => void, wish: ChapterWish): Promise<boolean> {
    const { untilLine, pictureLines, onObserved } = wish;
    const run = this.#run!;
    // If the chapter stops midway, the cluster is not ready for any chapter.
    this.#next = Number.NaN;
    const played = await playChapter(run, this.chapters[index]!, {
      withoutFix: false,
      signal: this.#settings.signal,
      add,
      includes: ({ line }) => line > this.#ranTo && line <= (untilLine ?? line),
      async after(command) {
        if (pictureLines?.has(command.line)) onObserved?.(command.line, await run.observe(command));
      },
    });
    if (played !== 'passed') return false;
    this.#next = untilLine === undefined ? index + 1 : index;
    this.#ranTo = untilLine ?? 0;
    return true;
  }

  async #finishChapter(index: number, add: (step: LabStep) => void): Promise<Omit<ChapterResult, 'verdict'>> {
    const run = this.#run!;
    const chapter = this.chapters[index]!;
    const { question } = chapter;
    let right: number | null = null;
    if (question !== null) {
      const judged = await run.judge(question);
      if (judged.step.verdict !== 'passed') add(judged.step);
      right = judged.step.verdict === 'passed' ? (judged.right[0] ?? null) : null;
    }
    const explanations = explanationsOf(chapter);
    const after: { heading: string; text: string }[] = [];
    for (const section of listExplained(chapter))
      after.push({ heading: section.heading!, text: await filledText(run, section) });
    const texts = new Map<number, string>();
    for (const part of chapter.sections.flatMap((one) => (explanations.includes(one) ? [] : one.parts)))
      if (part.kind === 'text') texts.set(part.line, await filledText(run, { parts: [part] }));
    if (index === this.chapters.length - 1) for (const step of await run.missedFaults()) add(step);
    return { right, after, texts };
  }
}

/** The sections of the page "Explain". Tasks have a screen of their own. */
export function listExplained(chapter: Chapter): readonly Section[] {
  const asked = chapter.question?.answers[0]!.line ?? 0;
  return explanationsOf(chapter).filter(({ kind, line }) => kind !== 'task' && line > asked);
}

const noResult = { right: null, after: [], texts: new Map<number, string>() } as const;
