import { blocksOf, hintsOf, type Chapter } from '../../lab.ts';
import { listExplained, type LabPlayer, type ChapterResult } from '../../player/lab-player.ts';
import type { CoursePosition } from '../../course/standing.ts';
import { planLab, type ChapterPlan } from '../../player/plan-screens.ts';
import {
  commandsOfScreen,
  dependsOnRun,
  findStartLine,
  listObservedLines,
  startsAnew,
  type StepScreen,
} from '../../player/step-screen.ts';
import type { Observation } from '../../../watch/observe/observation.ts';
import type { LabStep } from '../../run/lab-run.ts';
import { noProgress, type LabProgress } from '../../course/progress.ts';
import { drawPicture } from '../../../watch/picture/picture.ts';
import type { Size } from '../../../watch/scene.ts';
import { asciiGlyphs, unicodeGlyphs, type Glyphs } from '../../../watch/glyphs.ts';
import { MotionControl } from '../../../watch/motion-control.ts';

/** `question` is the page at which the reader starts the run, also in a lab without a question. */
export type LabScreenPage = StepScreen | 'intro' | 'question' | 'explain' | 'failure' | 'end';

/** An action of a key that changes more than the model. */
export type LabKeyEffect =
  | 'play'
  | 'what-if'
  | 'open-page'
  | 'go-on'
  | 'leave'
  | 'interrupt'
  | 'suspend'
  | 'redraw';

/** The reader's progress in a chapter. */
export interface ChapterState {
  /** The index of the chosen answer; null if the reader has chosen none or skipped the question. */
  readonly choice: number | null;
  /** The commands after the question have begun, so the choice is final. */
  readonly isLocked: boolean;
  readonly playing: boolean;
  readonly steps: readonly LabStep[];
  /** By the line of the command before; null if the cluster was not up. */
  readonly observations: ReadonlyMap<number | null, Observation | null>;
  /** The result of the chapter; null until it has run or failed. */
  readonly seen: ChapterResult | null;
  /** True once the reader has reached the last page. */
  readonly read: boolean;
  /** The number of hints that the reader has asked for. */
  readonly hints: number;
}

const unread: ChapterState = {
  choice: null,
  isLocked: false,
  playing: false,
  steps: [],
  observations: new Map(),
  seen: null,
  read: false,
  hints: 0,
};

export interface LabModelOptions {
  readonly player: Pick<LabPlayer, 'lab' | 'chapters' | 'cluster' | 'play'>;
  /** The position of the lab, with this lab counted as done; null for a user's own file. */
  readonly position: CoursePosition | null;
  readonly progress: LabProgress;
  readonly ascii: boolean;
  /** The beginning of a command line that the user types in another terminal. */
  readonly called: string;
  readonly size: Size;
  readonly draw?: typeof drawPicture;
  /** A step plays in slow motion without a key. */
  readonly hasMotion?: boolean;
}

/** The state of a lab on the screen, and the changes that keys make to it. */
export class LabModel {
  readonly player: LabModelOptions['player'];
  readonly glyphs: Glyphs;
  readonly draw: typeof drawPicture;
  readonly ascii: boolean;
  readonly called: string;
  readonly position: CoursePosition | null;
  readonly #plans: readonly ChapterPlan[];
  /** Set for a page that scrolls sideways: prose and commands then wrap earlier than output. */
  proseColumns: number | undefined;
  #size: Size;
  #chapters: readonly ChapterState[];
  #answers: readonly (boolean | null)[];
  /** The first answer that the reader has chosen on this screen, by chapter. */
  readonly predictions: (number | null)[] = [];
  at: number;
  page: LabScreenPage;
  /** `details` has all commands of a step with their whole output. */
  view: 'step' | 'details' | 'picture' = 'step';
  /** A message that stays until the next key. */
  notice: string | null = null;
  /** The number of lines that are scrolled past. */
  scroll = 0;
  /** The largest value of `scroll` for the page as it was last drawn. */
  scrollMax = 0;
  /** Whether the page had room for its picture when it was last drawn. */
  isPictureShown = false;
  readonly motion: MotionControl;

  constructor(options: LabModelOptions) {
    const { player, progress, ascii, draw = drawPicture, hasMotion = false } = options;
    this.motion = new MotionControl(hasMotion, player.lab.front.details);
    this.player = player;
    this.draw = draw;
    this.position = options.position;
    this.#plans = planLab(player.lab);
    this.ascii = ascii;
    this.called = options.called;
    this.glyphs = ascii ? asciiGlyphs : unicodeGlyphs;
    this.#size = options.size;
    const {
      chapter,
      answers,
      choice = null,
    } = progress.chapter < player.chapters.length ? progress : noProgress;
    // The lab may have lost an answer since the reader chose it.
    const isOffered = player.chapters[chapter]?.question?.answers[choice ?? 0] !== undefined;
    this.#chapters = player.chapters.map((_, i) =>
      i === chapter && isOffered ? { ...unread, choice } : unread,
    );
    this.at = chapter;
    this.page = this.pages[0]!;
    this.#answers = answers;
  }

  get size(): Size {
    return this.#size;
  }

  get chapter(): Chapter {
    return this.player.chapters[this.at]!;
  }

  get state(): ChapterState {
    return this.#chapters[this.at]!;
  }

  get hints(): readonly string[] {
    return hintsOf(this.chapter);
  }

  get plan(): ChapterPlan {
    return this.#plans[this.at]!;
  }

  get screens(): readonly StepScreen[] {
    return [...this.plan.opening, ...this.plan.screens];
  }

  /** The pages of this chapter. After a failure, they end before the first step that did not run to its end. */
  get pages(): readonly LabScreenPage[] {
    const { plan, state, chapter } = this;
    const pages: LabScreenPage[] = plan.opening.length > 0 ? ['intro', ...plan.opening] : [];
    pages.push('question', ...plan.screens);
    if (state.seen !== null && state.seen.verdict !== 'passed') {
      const end = pages.findIndex((page) => !this.isReady(page));
      return [...(end < 0 ? pages : pages.slice(0, end)), 'failure'];
    }
    if ((state.seen?.after ?? listExplained(chapter)).length > 0) pages.push('explain');
    return this.isLast ? [...pages, 'end'] : pages;
  }

  /** False while the run has not got as far as the page. */
  isReady(page: LabScreenPage): boolean {
    const { seen, observations } = this.state;
    if (typeof page === 'string') return seen !== null || page === 'intro' || page === 'question';
    const hasValues = page.items.some((item) => item.kind === 'text' && dependsOnRun(item));
    if (seen === null && (page.isAnswer || (hasValues && this.plan.screens.includes(page)))) return false;
    return (
      (page.pictureLine === null || observations.has(page.pictureLine)) &&
      commandsOfScreen(page).every(({ line }) => this.stepAt(line)?.verdict === 'passed')
    );
  }

  /** The observation that a step shows, and the one before. A screen with only prose keeps the picture of the step before. */
  findPictured(
    screen: StepScreen,
  ): { readonly now: Observation; readonly before: Observation | undefined } | null {
    const [now, ...earlier] = this.#listObservationsTo(screen).toReversed();
    const { screens } = this;
    const next = screens[screens.indexOf(screen) + 1];
    // Prose that opens a section speaks of the cluster that comes next.
    const isIntro = screen.pictureLine === null && next?.heading === screen.heading && startsAnew(next);
    // A table sums up several steps, and the picture of the last one would only distract from it.
    const isSummary =
      screen.pictureLine === null &&
      screen.items.some((item) => item.kind === 'text' && /^\|/m.test(item.markdown));
    if (!now || isIntro || isSummary) return null;
    const drawn = screens.slice(0, screens.indexOf(screen) + 1).findLast((one) => one.pictureLine !== null);
    const start = drawn && this.state.observations.get(findStartLine(drawn));
    const candidates = startsAnew(drawn ?? screen) ? [start] : earlier;
    return {
      now,
      before: candidates.find((one) => one?.snapshot.cluster === now.snapshot.cluster) ?? undefined,
    };
  }

  /** Gives the motion the film of the step on the screen. A step plays by itself when the reader first comes to it. */
  prepareMotion(): void {
    const { page } = this;
    const hasOwnPicture = typeof page !== 'string' && page.pictureLine !== null && this.isReady(page);
    this.motion.choose(hasOwnPicture ? this.findPictured(page) : null);
  }

  /** The observations up to a screen, from the beginning of the lab. */
  #listObservationsTo(screen: StepScreen): readonly (Observation | null)[] {
    const own = this.screens.slice(0, this.screens.indexOf(screen) + 1);
    return [
      ...this.#chapters.slice(0, this.at).flatMap(({ observations }) => [...observations.values()]),
      ...[...listObservedLines(own)].map((line) => this.state.observations.get(line) ?? null),
    ];
  }

  /** The line of the last command that has run before this page; null if there is none. */
  get reachedLine(): number | null {
    const { page, pages, player, at } = this;
    const earlier = blocksOf({ sections: player.chapters.slice(0, at).flatMap(({ sections }) => sections) });
    const own = pages.slice(0, pages.indexOf(page) + 1).filter((one) => typeof one !== 'string');
    return (
      [...earlier.flatMap(({ commands }) => commands), ...own.flatMap(commandsOfScreen)].at(-1)?.line ?? null
    );
  }

  /** Enter opens this after the lab; null if it only leaves. */
  get following(): 'the tasks' | 'next lab' | null {
    if (this.player.lab.tasks.length > 0) return 'the tasks';
    return this.position?.next ? 'next lab' : null;
  }

  get isMoreBelow(): boolean {
    return this.scroll < this.scrollMax;
  }

  /** The result of the command in this line of the file; undefined until it has run. */
  stepAt(line: number): LabStep | undefined {
    return this.state.steps.find((step) => step.kind === 'command' && step.line === line);
  }

  get isLast(): boolean {
    return this.at === this.player.chapters.length - 1;
  }

  /** The number of right answers, and of questions that were answered. */
  get score(): { readonly right: number; readonly asked: number } {
    const asked = this.#answers.filter((one) => one !== null);
    return { right: asked.filter((one) => one).length, asked: asked.length };
  }

  get progress(): LabProgress {
    const { read, choice, seen } = this.state;
    const answers = this.#answers;
    if (read && seen?.verdict === 'passed') return { chapter: this.at + 1, answers };
    return { chapter: this.at, answers, ...(choice === null ? {} : { choice }) };
  }

  resize(size: Size): void {
    this.#size = size;
  }

  change(change: Partial<ChapterState>): void {
    this.#chapters = this.#chapters.with(this.at, { ...this.state, ...change });
  }

  /** Shows a page of this chapter from its top. */
  show(page: LabScreenPage): void {
    this.page = page;
    this.scroll = 0;
    if (this.view === 'picture') this.view = 'step';
    this.#noteIfRead();
  }

  #noteIfRead(): void {
    const { page } = this;
    if (page !== 'failure' && page === this.pages.findLast((one) => one !== 'end'))
      this.change({ read: true });
  }

  /** Runs the steps before the question, or the chapter once the choice is final. */
  async play(onChange: () => void): Promise<void> {
    const { isLocked, seen: earlier } = this.state;
    if (earlier !== null || !isLocked) this.change({ steps: [], observations: new Map() });
    this.change({ playing: true, seen: null });
    this.show(this.pages[this.pages.indexOf(isLocked ? 'question' : 'intro') + 1]!);
    onChange();
    const onStep = (step: LabStep): void => {
      this.change({ steps: [...this.state.steps, step] });
      onChange();
    };
    const seen = await this.player.play(this.at, onStep, {
      untilLine: isLocked ? undefined : this.plan.opening.flatMap(commandsOfScreen).at(-1)!.line,
      pictureLines: listObservedLines(this.screens),
      onObserved: (line, observation) => {
        this.change({ observations: new Map(this.state.observations).set(line, observation) });
        onChange();
      },
    });
    this.change({ playing: false });
    if (isLocked || seen.verdict !== 'passed') this.#end(seen);
    onChange();
  }

  /** Stores the result of a chapter. Only the first answer counts, even if the chapter runs again. */
  #end(seen: ChapterResult): void {
    this.change({ seen });
    if (seen.verdict !== 'passed') this.show('failure');
    else this.#noteIfRead();
    const { choice } = this.state;
    if (seen.verdict !== 'passed' || this.#answers[this.at] !== undefined) return;
    const answers = Array.from({ length: this.at + 1 }, (_, i) => this.#answers[i] ?? null);
    answers[this.at] = choice === null || seen.right === null ? null : choice === seen.right;
    this.#answers = answers;
    this.predictions[this.at] = choice;
  }
}
