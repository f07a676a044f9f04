import { countCells } from '../../lib/cells.ts';
import { joinMarkup, tag, type Markup, type MarkupChild } from './markup.ts';
import type { LessonMotion, LessonScreen, PaintedLine } from './page-data.ts';
import { writeStory } from './story.ts';

/** The motion of each screen as the browser gets it: the lines are markup. */
export type PackedMotions = readonly (LessonMotion<string> | null)[];

/** All screens stand below each other, until the script shows one at a time. `pack` gives the element with their motion. */
export function writeLesson(
  lesson: readonly LessonScreen[],
  pack: (motions: PackedMotions) => Markup,
): Markup {
  const screens = lesson.map(({ place: position, heading, story, text, picture }) =>
    tag(
      'section',
      { class: 'screen' },
      tag('div', { class: 'place' }, tag('b', {}, heading), position),
      story.length > 0 &&
        tag(
          'div',
          { class: 'story' },
          writeStory(story, () => ''),
        ),
      text.length > 0 && tag('pre', {}, text.map(writeLine)),
      picture.length > 0 && tag('pre', { class: 'picture' }, picture.map(writeLine)),
    ),
  );
  const motions = lesson.map(
    ({ motion }) => motion && { ...motion, lines: motion.lines.map((line) => joinMarkup(writeLine(line))) },
  );
  return tag('section', { class: 'lesson', 'aria-label': 'Lesson' }, screens, pack(motions));
}

function writeLine(line: PaintedLine): MarkupChild {
  const spans = line.map((span) =>
    typeof span === 'string' ? writeCells(span) : tag('span', { class: span[0] }, writeCells(span[1])),
  );
  return [spans, '\n'];
}

/** Every font of fixed width has these: Latin letters, and the lines of boxes. */
const plainCells = /^[ -~\u00a0-\u00ff\u2500-\u257f]*$/;
const characters = new Intl.Segmenter();

/** A browser takes other signs from other fonts, so each gets the width that it has in a terminal. */
function writeCells(text: string): MarkupChild {
  if (plainCells.test(text)) return text;
  return Array.from(characters.segment(text), ({ segment }) =>
    plainCells.test(segment)
      ? segment
      : tag('i', { class: countCells(segment) > 1 ? 'wide' : null }, segment),
  );
}
