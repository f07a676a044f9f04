import { countCells } from '../../../lib/cells.ts';
import { joinMarkup, tag, type Markup, type MarkupChild } from './markup.ts';
import type { LessonMotion, LessonScreen, PaintedLine, StepDrawing } from './page-data.ts';
import { writeStory } from './story.ts';

/** The motion of each drawing of each screen as the browser gets it: the lines are markup. */
export type PackedMotions = readonly (readonly (LessonMotion<string> | null)[])[];

/** All screens stand below each other, until the script shows one at a time. `pack` gives the element with their motion. */
export function writeLesson(
  lesson: readonly LessonScreen[],
  pack: (motions: PackedMotions) => Markup,
): Markup {
  const motions = lesson.map((screen) =>
    listDrawings(screen).map(
      ({ motion }) => motion && { ...motion, lines: motion.lines.map((line) => joinMarkup(writeLine(line))) },
    ),
  );
  return tag('section', { class: 'lesson', 'aria-label': 'Lesson' }, lesson.map(writeScreen), pack(motions));
}

function listDrawings(screen: LessonScreen): readonly StepDrawing[] {
  return screen.narrow === undefined ? [screen] : [screen, screen.narrow];
}

function writeScreen(screen: LessonScreen): Markup {
  const { place, heading, story, question = null, verdict = [] } = screen;
  const [told, judged] = [story, verdict].map((parts) => writeStory(parts, () => ''));
  return tag(
    'section',
    { class: 'screen', 'data-question': question },
    tag('div', { class: 'place' }, tag('b', {}, heading), place),
    story.length > 0 && tag('div', { class: 'story' }, told!),
    listDrawings(screen).map(({ text, picture }) =>
      tag(
        'div',
        { class: 'drawing' },
        text.length > 0 && tag('pre', {}, text.map(writeLine)),
        picture.length > 0 && tag('pre', { class: 'picture' }, picture.map(writeLine)),
      ),
    ),
    verdict.length > 0 && tag('div', { class: 'story verdict' }, judged!),
  );
}

function writeLine(line: PaintedLine): MarkupChild {
  const spans = line.map((span) =>
    typeof span === 'string' ? writeCells(span) : tag('span', { class: span[0] }, writeCells(span[1])),
  );
  return tag('span', {}, spans, '\n');
}

/** Every font of fixed width has these: Latin letters, and the lines of boxes. */
const plainCells = /^[ -~\u00a0-\u00ff\u2500-\u257f]*$/;
const characters = new Intl.Segmenter();

/** A browser takes other signs from other fonts, so each gets the width that it has in a terminal. */
function writeCells(text: string): MarkupChild {
  if (plainCells.test(text)) return text;
  return Array.from(characters.segment(text), ({ segment }) =>
    plainCells.test(segment) ? segment : tag('i', { class: classifySign(segment) }, segment),
  );
}

function classifySign(sign: string): string | null {
  if (sign === '■' || sign === '□') return 'square';
  return countCells(sign) > 1 ? 'wide' : null;
}
