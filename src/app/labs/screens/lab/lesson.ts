/**
 * The screens of a lab for its page. A `LabModel` gets the results of a finished run instead of playing the lab, so that
 * steps, pictures and motion are those of the terminal.
 */
import { isDeepStrictEqual } from 'node:util';
import type { PlayedLab } from '../../player/lesson.ts';
import { chaptersOf } from '../../lab.ts';
import { noProgress } from '../../course/progress.ts';
import { listObservedLines, type ProseItem, type StepScreen } from '../../player/step-screen.ts';
import { Film } from '../../../watch/observe/motion/film.ts';
import type { LessonMotion, LessonScreen, StepDrawing, StoryPart } from '../../../report/page/page-data.ts';
import { lineText, widthOfLine, type Line } from '../../../text/line.ts';
import type { Size } from '../../../watch/scene.ts';
import { motionFrameMs, SlowMotion, type PictureMoment } from '../../../watch/slow-motion.ts';
import { textOfItem } from './layout.ts';
import { LabModel } from './model.ts';
import { layOutCommands, layOutStepText } from './step-text.ts';

/** With a few lines of text above it, a picture of this size fills a screen of 16:9. */
const wideSize: Size = { columns: 84, rows: 17 };
/** On a phone, the text has fewer columns than the picture, and so a larger font. `lesson.css` has both numbers too. */
const narrowSize: Size = { columns: 52, rows: 19 };
const narrowTextColumns = 42;
/** A page keeps one in so many frames of the terminal, because all of them are drawn in advance. */
const frameStride = 2;
/** Each beat takes a frame of its own, and a step can have thousands. */
const maxStops = 60;

interface StepLayout {
  readonly size: Size;
  readonly proseColumns: number;
  /** For the output of commands. */
  readonly outputColumns: number;
}

const wideLayout: StepLayout = {
  size: wideSize,
  proseColumns: wideSize.columns,
  outputColumns: wideSize.columns,
};

type DrawnStep = Omit<StepDrawing, 'text'> & { readonly text: readonly Line[] };

export function drawLesson(played: PlayedLab): readonly LessonScreen[] {
  const { lab, steps, observations, results, predictions } = played;
  const chapters = chaptersOf(lab);
  const play = (): never => {
    throw new Error('A lesson shows a run that has ended.');
  };
  const player = { lab, chapters, cluster: null, play };
  const model = new LabModel({
    player,
    position: null,
    progress: noProgress,
    ascii: false,
    called: '',
    size: wideSize,
  });
  const lesson: LessonScreen[] = [];
  for (const [at, seen] of results.entries()) {
    model.at = at;
    const lines = [...listObservedLines(model.screens)];
    model.change({
      steps,
      seen,
      choice: predictions[at] ?? null,
      observations: new Map(lines.map((line) => [line, observations.get(line) ?? null])),
    });
    lesson.push(...drawChapter(model).map((screen) => ({ ...screen, question: at })));
    if (seen === null) break;
  }
  return lesson;
}

/** Ends before the first step that has not run. */
function* drawChapter(model: LabModel): Generator<LessonScreen> {
  const { plan, chapter, state, screens } = model;
  const { question } = chapter;
  const { right = null, after = [] } = state.seen ?? {};
  const position = question === null ? '' : `Question ${model.at + 1} of ${model.player.chapters.length}`;
  const tell = (heading: string, story: readonly StoryPart[]): readonly LessonScreen[] =>
    story.length === 0 ? [] : [{ place: position, heading, story, text: [], picture: [], motion: null }];
  const listTexts = (items: readonly ProseItem[]): readonly StoryPart[] =>
    items.map((item) => ({ kind: 'text', markdown: textOfItem(model, item) }));
  const ask = (shown: number | null): readonly StoryPart[] => {
    if (question === null) return [];
    const answers = question.answers.map(({ text }, i) => ({
      markdown: text,
      isRight: i === shown,
      isPredicted: shown !== null && i === state.choice,
    }));
    return [{ kind: 'question', markdown: question.text, answers }];
  };
  yield* tell('', listTexts(plan.intro));
  for (const page of [...plan.opening, null, ...plan.screens]) {
    if (page === null)
      yield* tell(question === null ? '' : 'Predict', [...listTexts(plan.lead), ...ask(null)]);
    else if (!model.isReady(page)) return;
    else {
      const step = `step ${screens.indexOf(page) + 1} of ${screens.length}`;
      const hasVerdict = page.isAnswer && right !== null;
      const wide = drawStep(model, page, wideLayout, hasVerdict);
      yield {
        place: position === '' ? step : `${position}, ${step}`,
        heading: page.heading ?? '',
        story: [],
        verdict: hasVerdict ? ask(right) : [],
        ...wide,
        narrow: drawStep(model, page, chooseNarrowLayout(wide), hasVerdict),
      };
    }
  }
  if (right !== null) yield* tell('Answer', ask(right));
  for (const { heading, text } of after)
    if (text !== '') yield* tell(heading, [{ kind: 'text', markdown: text }]);
}

/** A folded table is harder to read than one that scrolls sideways. A line with three wide gaps counts as a row of one. */
function chooseNarrowLayout({ text }: DrawnStep): StepLayout {
  const rows = text.filter((line) => lineText(line).trim().split(/ {2,}/).length > 3);
  const outputColumns = Math.max(narrowTextColumns, ...rows.map(widthOfLine));
  return { size: narrowSize, proseColumns: narrowTextColumns, outputColumns };
}

function drawStep(model: LabModel, screen: StepScreen, layout: StepLayout, hasVerdict: boolean): DrawnStep {
  const { size, proseColumns, outputColumns } = layout;
  model.resize({ ...size, columns: outputColumns });
  model.proseColumns = proseColumns;
  const told = hasVerdict ? { ...screen, isAnswer: false } : screen;
  const brevity = { hasNotes: true, maxOutput: Infinity, hidden: 0 };
  const text = layOutStepText(model, told, brevity);
  const step = { text, picture: [], motion: null };
  const pictured = screen.isTextOnly ? null : model.findPictured(screen);
  if (pictured === null) return step;
  const { now, before } = pictured;
  const draw = (moment?: PictureMoment): readonly Line[] => {
    const lines = model.draw(now, { size, ascii: false, before, moment });
    return lines.slice(0, lines.findLastIndex((line) => lineText(line).trim() !== '') + 1);
  };
  const film = screen.pictureLine === null ? null : Film.between(before, now);
  const commands = layOutCommands(model, screen, brevity);
  const during = isDeepStrictEqual(commands, text) ? null : text.map((_, i) => commands[i] ?? []);
  const motion = film && recordMotion(new SlowMotion(film, model.player.lab.front.details), draw, during);
  return { ...step, picture: draw(), motion };
}

function recordMotion(
  motion: SlowMotion,
  draw: (moment: PictureMoment) => readonly Line[],
  text: readonly Line[] | null,
): LessonMotion {
  const lines: Line[] = [];
  const indexes = new Map<string, number>();
  const record = (drawn: readonly Line[]): readonly number[] =>
    drawn.map((line) => indexes.getOrInsertComputed(JSON.stringify(line), () => lines.push(line) - 1));
  const length = motion.total > maxStops ? 0 : motion.total;
  const stops = Array.from({ length }, (_, i) => record(draw(motion.momentOf(i + 1))));
  const moments = motion.listMoments().filter((_, i) => i % frameStride === 0);
  const frames: (readonly number[])[] = [];
  for (const [i, moment] of moments.entries())
    frames.push(isDeepStrictEqual(moment, moments[i - 1]) ? frames.at(-1)! : record(draw(moment)));
  return { frames, frameMs: motionFrameMs * frameStride, stops, lines, ...(text && { text: record(text) }) };
}
