import type { Lab } from '../../lab.ts';
import { findClusterName } from '../../run/named-clusters.ts';
import { commandsOfScreen } from '../../player/step-screen.ts';
import { labelCoursePosition } from '../../course/standing.ts';
import { justify, paintLine, safe, widthOfLine, type Line, type Painter } from '../../../text/line.ts';
import { keyFor, labKeys } from './keys.ts';
import { indented, widthOfPage, labelRule } from './layout.ts';
import type { LabModel } from './model.ts';
import { endPage, explainPage, failurePage, introPage, questionPage, waitingPage } from './pages.ts';
import { stepPage } from './step-page.ts';
import { wrapWhole } from '../../../text/wrap-whole.ts';

const namedPages = {
  intro: { heading: null, draw: introPage },
  question: { heading: 'Predict', draw: questionPage },
  explain: { heading: 'Explain', draw: explainPage },
  failure: { heading: 'The lab has stopped', draw: failurePage },
  end: { heading: 'Done', draw: endPage },
} as const;

/**
 * The lines of the screen, formatted for the terminal. There are never more lines or columns than it has. Also tells
 * the model how far the page can scroll.
 */
export function labLines(model: LabModel, painter: Painter): readonly string[] {
  const { columns, rows } = model.size;
  const top = [headLine(model), headingLine(model)];
  const notice = model.notice === null ? [] : wrapWhole(safe(model.notice, model.ascii), widthOfPage(model));
  const whole = Math.max(1, rows - top.length - 1);
  model.prepareMotion();
  model.isPictureShown = false;
  const body = drawBody(model, whole);
  if (!model.isPictureShown) model.motion.skip();
  const isLong = body.length > whole;
  const room = isLong ? whole - 1 : whole;
  model.scrollMax = Math.max(0, body.length - room);
  model.scroll = Math.min(model.scroll, model.scrollMax);
  const shown = Array.from({ length: room }, (_, i) => body[model.scroll + i] ?? []);
  if (isLong) shown.push(labelRule(model, [], model.isMoreBelow ? [['dim', ' more below ']] : []));
  shown.splice(
    shown.length - notice.length,
    notice.length,
    ...notice.map((text) => indented([['caution', text]])),
  );
  return [...top, ...shown, footer(model)]
    .slice(0, rows)
    .map((line) => paintLine(line, columns, model.glyphs.more, painter));
}

function drawBody(model: LabModel, room: number): readonly Line[] {
  const { page } = model;
  if (!model.isReady(page)) return waitingPage(model);
  return typeof page === 'string' ? namedPages[page].draw(model) : stepPage(model, page, room);
}

/** The rest of a title often gives the answer away. */
export function shortenLabTitle({ front, engine }: Lab): string {
  return front.title.split(' - ')[0]! + (engine === null ? '' : ` (${engine})`);
}

function headLine({ player, chapter, at, position, glyphs, size, ascii }: LabModel): Line {
  const question = `question ${at + 1} of ${player.chapters.length}`;
  const where = [
    ...(chapter.question === null ? [] : [question]),
    ...(position === null ? [] : [labelCoursePosition(position)]),
  ];
  const name = safe(shortenLabTitle(player.lab), ascii);
  return justify(
    [' ', ['bold', name]],
    [['dim', `${where.join(` ${glyphs.dot} `)} `]],
    size.columns,
    glyphs.more,
  );
}

function headingLine(model: LabModel): Line {
  const { page, screens, chapter, glyphs, ascii } = model;
  if (typeof page === 'string') {
    const heading = page === 'question' && chapter.question === null ? null : namedPages[page].heading;
    return labelRule(model, heading === null ? [] : [` ${heading} `], []);
  }
  // The nodes of all clusters have the same names, so the picture alone does not say which one it shows.
  const cluster = findClusterName(
    commandsOfScreen(page).find(({ line }) => line === page.pictureLine)?.words ?? [],
  );
  const labels = [page.heading, page.isFix ? 'the fix' : null, cluster && `cluster ${cluster}`].filter(
    (one) => one !== null,
  );
  const left = labels.length === 0 ? [] : [` ${safe(labels.join(` ${glyphs.dot} `), ascii)} `];
  return labelRule(model, left, [['dim', ` step ${screens.indexOf(page) + 1} of ${screens.length} `]]);
}

function footer(model: LabModel): Line {
  const items = labKeys.flatMap((key): Line[] => {
    // If a row has several keys, the footer shows the one that works now.
    const name = key.keys.find((one) => keyFor(model, one) === key);
    if (key.footer === '' || name === undefined) return [];
    const word = typeof key.footer === 'string' ? key.footer : key.footer(model);
    return [[' ', ['bold', key.label?.(model) ?? (name === 'left' ? 'Left' : name)], ['dim', ` ${word} `]]];
  });
  // The last key leaves, so it stays.
  while (items.length > 2 && widthOfLine(items.flat()) > model.size.columns) items.splice(-2, 1);
  return items.flat();
}
