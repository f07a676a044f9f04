import { explanationsOf, hintsOf, type Chapter } from '../../lab/lab.ts';
import type { Course, ChapterResult } from '../../lab/course.ts';
import type { LabStep } from '../../lab/lab-run.ts';
import { noProgress, type LabProgress } from '../../lab/progress.ts';
import type { Size } from '../scene.ts';
import { asciiGlyphs, unicodeGlyphs, type Glyphs } from '../glyphs.ts';

export const phases = ['predict', 'run', 'observe', 'explain'] as const;
export type Phase = (typeof phases)[number];

/** An action of a key that changes more than the model. */
export type LabKeyEffect = 'play' | 'leave' | 'interrupt' | 'suspend' | 'redraw';

/** The reader's progress in a chapter. */
export interface ChapterState {
  /** The index of the chosen answer; null if the reader has chosen none or skipped the question. */
  readonly choice: number | null;
  readonly skipped: boolean;
  /** The last page that the reader has reached. Later pages are hidden. */
  readonly reached: Phase;
  readonly playing: boolean;
  readonly steps: readonly LabStep[];
  /** The result of the chapter; null until it has run. */
  readonly seen: ChapterResult | null;
  /** True once the reader has reached the last page. */
  readonly read: boolean;
  /** The number of hints that the reader has asked for. */
  readonly hints: number;
}

const unread: ChapterState = {
  choice: null,
  skipped: false,
  reached: 'predict',
  playing: false,
  steps: [],
  seen: null,
  read: false,
  hints: 0,
};

export interface LabModelOptions {
  readonly course: Pick<Course, 'lab' | 'chapters'>;
  readonly progress: LabProgress;
  readonly ascii: boolean;
  /** The beginning of a command line that the user types in another terminal. */
  readonly called: string;
  readonly size: Size;
}

/** The state of a lab on the screen, and the changes that keys make to it. */
export class LabModel {
  readonly course: LabModelOptions['course'];
  readonly glyphs: Glyphs;
  readonly ascii: boolean;
  readonly called: string;
  #size: Size;
  #chapters: readonly ChapterState[];
  #answers: readonly (boolean | null)[];
  /** The first answer that the reader has chosen on this screen, by chapter. */
  readonly predictions: (number | null)[] = [];
  at: number;
  phase: Phase = 'predict';
  /** The number of lines that are scrolled past. */
  scroll = 0;
  /** The largest value of `scroll` for the page as it was last drawn. */
  scrollMax = 0;

  constructor({ course, progress, ascii, called, size }: LabModelOptions) {
    this.course = course;
    this.ascii = ascii;
    this.called = called;
    this.glyphs = ascii ? asciiGlyphs : unicodeGlyphs;
    this.#size = size;
    const {
      chapter,
      answers,
      choice = null,
    } = progress.chapter < course.chapters.length ? progress : noProgress;
    this.#chapters = course.chapters.map((_, i) => (i === chapter ? { ...unread, choice } : unread));
    this.at = chapter;
    this.#answers = answers;
  }

  get size(): Size {
    return this.#size;
  }

  get chapter(): Chapter {
    return this.course.chapters[this.at]!;
  }

  get state(): ChapterState {
    return this.#chapters[this.at]!;
  }

  get hints(): readonly string[] {
    return hintsOf(this.chapter);
  }

  /** The pages of this chapter. Not every chapter has an explanation. */
  get pages(): readonly Phase[] {
    return explanationsOf(this.chapter).length > 0 ? phases : phases.slice(0, -1);
  }

  get isMoreBelow(): boolean {
    return this.scroll < this.scrollMax;
  }

  /** The result of the command in this line of the file; undefined until it has run. */
  stepAt(line: number): LabStep | undefined {
    return this.state.steps.find((step) => step.kind === 'command' && step.line === line);
  }

  get isLast(): boolean {
    return this.at === this.course.chapters.length - 1;
  }

  /** The number of right answers, and of questions that were answered. */
  get score(): { readonly right: number; readonly asked: number } {
    const asked = this.#answers.filter((one) => one !== null);
    return { right: asked.filter((one) => one).length, asked: asked.length };
  }

  get progress(): LabProgress {
    const { read, choice } = this.state;
    const answers = this.#answers;
    if (read) return { chapter: this.at + 1, answers };
    return { chapter: this.at, answers, ...(choice === null ? {} : { choice }) };
  }

  resize(size: Size): void {
    this.#size = size;
  }

  change(change: Partial<ChapterState>): void {
    this.#chapters = this.#chapters.with(this.at, { ...this.state, ...change });
  }

  /** Goes to a page that the reader has reached, or to the next one, and shows it from its top. */
  show(phase: Phase): void {
    this.phase = phase;
    this.scroll = 0;
    const { reached } = this.state;
    if (phases.indexOf(phase) > phases.indexOf(reached)) this.change({ reached: phase });
    if (phase === this.pages.at(-1)) this.change({ read: true });
  }

  goTo(chapter: number, phase: Phase): void {
    this.at = chapter;
    this.show(phase);
  }

  began(): void {
    this.change({ playing: true, steps: [], seen: null });
    this.show('run');
  }

  stepped(step: LabStep): void {
    this.change({ steps: [...this.state.steps, step] });
  }

  /** Stores the result of a chapter. Only the first answer counts, even if the chapter runs again. */
  ended(seen: ChapterResult): void {
    this.change({ playing: false, seen });
    // The error is at the end of the page.
    if (seen.verdict !== 'passed') this.scroll = Number.MAX_SAFE_INTEGER;
    const { choice } = this.state;
    if (seen.verdict !== 'passed' || this.#answers[this.at] !== undefined) return;
    const answers = Array.from({ length: this.at + 1 }, (_, i) => this.#answers[i] ?? null);
    answers[this.at] = choice === null || seen.right === null ? null : choice === seen.right;
    this.#answers = answers;
    this.predictions[this.at] = choice;
  }
}
