/**
 * The screens of a lab for its page. A `LabModel` gets the results of a finished run instead of playing the lab, so that
 * steps, pictures and motion are those of the terminal.
 */
import type { PlayedLab } from '../../lab/player/lesson.ts';
import { chaptersOf } from '../../lab/lab.ts';
import { noProgress } from '../../lab/course/progress.ts';
import { listObservedLines, type ProseItem, type StepScreen } from '../../lab/player/step-screen.ts';
import { Film } from '../../observe/motion/film.ts';
import type { LessonMotion, LessonScreen, StoryPart } from '../../page/page-data.ts';
import { lineText, type Line } from '../line.ts';
import { motionFrameMs, SlowMotion, type PictureMoment } from '../slow-motion.ts';
import { textOfItem } from './layout.ts';
import { LabModel } from './model.ts';
import { layOutStepText } from './step-text.ts';

/** With a few lines of text above it, a picture of this size fills a screen of 16:9. */
const size = { columns: 84, rows: 17 };
/** Each message takes a frame of its own, and a step can have thousands. */
const maxStops = 60;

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
    size,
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
    lesson.push(...drawChapter(model));
    if (seen === null) break;
  }
  return lesson;
}

/** Ends before the first step that has not run. */
function* drawChapter(model: LabModel): Generator<LessonScreen> {
  const { plan, chapter, state, screens } = model;
  const { question } = chapter;
  const position = question === null ? '' : `Question ${model.at + 1} of ${model.player.chapters.length}`;
  const tell = (heading: string, story: readonly StoryPart[]): readonly LessonScreen[] =>
    story.length === 0 ? [] : [{ place: position, heading, story, text: [], picture: [], motion: null }];
  const listTexts = (items: readonly ProseItem[]): readonly StoryPart[] =>
    items.map((item) => ({ kind: 'text', markdown: textOfItem(model, item) }));
  const ask = (right: number | null): readonly StoryPart[] => {
    if (question === null) return [];
    const answers = question.answers.map(({ text }, i) => ({
      markdown: text,
      isRight: i === right,
      isPredicted: right !== null && i === state.choice,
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
      yield { place: position === '' ? step : `${position}, ${step}`, ...drawStep(model, page) };
    }
  }
  const { right = null, after = [] } = state.seen ?? {};
  if (right !== null) yield* tell('Answer', ask(right));
  for (const { heading, text } of after)
    if (text !== '') yield* tell(heading, [{ kind: 'text', markdown: text }]);
}

function drawStep(model: LabModel, screen: StepScreen): Omit<LessonScreen, 'place'> {
  const text = layOutStepText(model, screen, { hasNotes: true, maxOutput: Infinity, hidden: 0 });
  const step = { heading: screen.heading ?? '', story: [], text, picture: [], motion: null };
  const pictured = screen.isTextOnly ? null : model.findPictured(screen);
  if (pictured === null) return step;
  const { now, before } = pictured;
  const draw = (moment?: PictureMoment): readonly Line[] => {
    const lines = model.draw(now, { size, ascii: false, before, moment });
    return lines.slice(0, lines.findLastIndex((line) => lineText(line).trim() !== '') + 1);
  };
  const film = screen.pictureLine === null ? null : Film.between(before, now);
  return { ...step, picture: draw(), motion: film && recordMotion(new SlowMotion(film), draw) };
}

function recordMotion(motion: SlowMotion, draw: (moment: PictureMoment) => readonly Line[]): LessonMotion {
  const lines: Line[] = [];
  const indexes = new Map<string, number>();
  const record = (moment: PictureMoment): readonly number[] =>
    draw(moment).map((line) => {
      const key = JSON.stringify(line);
      if (!indexes.has(key)) indexes.set(key, lines.push(line) - 1);
      return indexes.get(key)!;
    });
  const length = motion.total > maxStops ? 0 : motion.total;
  const stops = Array.from({ length }, (_, i) => record(motion.momentOf(i + 1)));
  return { frames: motion.listMoments().map(record), frameMs: motionFrameMs, stops, lines };
}
