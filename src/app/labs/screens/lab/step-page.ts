import { commandsOfScreen, type StepScreen } from '../../player/step-screen.ts';
import type { Line } from '../../../text/line.ts';
import { commandLines, ranLines } from './command-lines.ts';
import { prose, spaced, title } from './layout.ts';
import type { LabModel } from './model.ts';
import {
  listShownCommands,
  readAnswerOfItem,
  layOutCommands,
  layOutStepText,
  type Brevity,
} from './step-text.ts';

/** The rows of a picture, with the empty line above it. */
const pictureRows = { bare: 8, min: 10, good: 13, best: 16 } as const;
/** The text takes at least this many rows if there is room, so that the picture stays in its place from step to step. */
const steadyRows = 10;

/** One step: its text, and below it the picture of the cluster after it. */
export function stepPage(model: LabModel, screen: StepScreen, room: number): readonly Line[] {
  if (model.view === 'details' && commandsOfScreen(screen).length > 0) return detailLines(model, screen);
  if (model.view === 'picture')
    return pictureLines(model, screen, room) ?? prose(model, 'There is no picture of this step.');
  const brevity = chooseBrevity(model, screen, room);
  const text = layOutStepText(model, screen, brevity);
  if (screen.isTextOnly) return text;
  const rows = Math.max(text.length, Math.min(steadyRows, room - pictureRows.best));
  const picture =
    room - rows < countMinRows(model, screen) ? null : pictureLines(model, screen, room - rows - 1);
  if (picture === null) return text;
  // The conclusion waits for the end of the slow motion, and its rows stay free.
  const shown = model.motion.moment === undefined ? text : layOutCommands(model, screen, brevity);
  return [...Array.from({ length: rows + 1 }, (_, i) => shown[i] ?? []), ...picture];
}

/** Rows of tables and stores outside the cluster need neither clients nor links, and are what their step is about. */
function countMinRows(model: LabModel, screen: StepScreen): number {
  return showsTables(model, screen) ? pictureRows.bare : pictureRows.min;
}

function showsTables(model: LabModel, screen: StepScreen): boolean {
  const seen = screen.isTextOnly ? undefined : model.findPictured(screen)?.now;
  return seen?.keys.some(({ isRow }) => isRow) === true || (seen?.stores?.length ?? 0) > 0;
}

function chooseBrevity(model: LabModel, screen: StepScreen, room: number): Brevity {
  const layouts = [...listLayouts(model, screen, room)];
  const fitting = layouts.find(
    ([brevity, maxRows]) => layOutStepText(model, screen, brevity).length <= maxRows,
  );
  return (fitting ?? layouts.at(-1)!)[0];
}

/**
 * The ways to show a step, the best first, each with the rows that its text may take. The picture matters more than
 * early commands, and less than output that is the lesson.
 */
function* listLayouts(
  model: LabModel,
  screen: StepScreen,
  room: number,
): Generator<readonly [Brevity, number]> {
  const shown = listShownCommands(screen);
  const whole: Brevity = { hasNotes: true, maxOutput: room, hidden: 0 };
  const brief: Brevity = { ...whole, hasNotes: false };
  yield [whole, screen.isTextOnly ? room : room - pictureRows.best];
  yield [brief, room - pictureRows.min];
  if (showsTables(model, screen)) {
    yield [brief, room - pictureRows.bare];
    for (let hidden = 1; hidden < shown.length; hidden += 1)
      yield [{ ...brief, hidden }, room - pictureRows.min];
  } else if (
    screen.point === null &&
    !screen.isTextOnly &&
    !shown.some((item) => readAnswerOfItem(model, item).isLesson)
  )
    for (let hidden = 2; hidden < shown.length; hidden += 1)
      yield [{ ...brief, hidden }, room - pictureRows.good];
  yield [whole, room];
  for (let maxOutput = room; maxOutput >= 3; maxOutput -= 1) yield [{ ...brief, maxOutput }, room];
  for (let hidden = 1; hidden < shown.length; hidden += 1) yield [{ ...brief, maxOutput: 3, hidden }, room];
}

function pictureLines(model: LabModel, screen: StepScreen, rows: number): readonly Line[] | null {
  const pictured = model.findPictured(screen);
  if (pictured === null) return null;
  const size = { columns: model.size.columns, rows };
  model.isPictureShown = true;
  return model.draw(pictured.now, {
    size,
    ascii: model.ascii,
    before: pictured.before,
    moment: model.motion.moment,
  });
}

function detailLines(model: LabModel, screen: StepScreen): readonly Line[] {
  return spaced(
    commandsOfScreen(screen).flatMap(({ line }) => ranLines(model, model.stepAt(line)!)),
    [
      title('To look at the cluster as it is now, type this in another terminal:', 'dim'),
      ...commandLines(model, `${model.called} watch -c ${model.player.cluster}`, 'dim'),
    ],
  );
}
