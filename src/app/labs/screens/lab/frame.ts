import type { Lab } from '../../lab.ts';
import { findClusterName } from '../../run/named-clusters.ts';
import { commandsOfScreen } from '../../player/step-screen.ts';
import { labelCoursePosition } from '../../course/standing.ts';
import { safe, type Line } from '../../../text/line.ts';
import type { BodyProps } from '../../../watch/components/body.tsx';
import type { HeadlineProps } from '../../../watch/components/headline.tsx';
import type { Display } from '../../../watch/components/screen.tsx';
import type { KeyHint } from '../../../watch/keys/key-hints.ts';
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

/** The data of the components in `LabScreen`. The last of the keys leaves. */
export interface LabFrame {
  readonly display: Display;
  readonly headline: HeadlineProps;
  readonly heading: Line;
  readonly body: BodyProps;
  readonly keys: readonly KeyHint[];
}

/** The headline, the heading and the footer. */
const fixedRows = 3;

/** Chooses the content of each part of the screen. Also tells the model how far the page can scroll. */
export function labFrameOf(model: LabModel): LabFrame {
  const { size, glyphs, ascii } = model;
  const notice = model.notice === null ? [] : wrapWhole(safe(model.notice, ascii), widthOfPage(model));
  const whole = Math.max(1, size.rows - fixedRows);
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
  return {
    display: { size, glyphs, ascii },
    headline: headlineOf(model),
    heading: headingLine(model),
    body: { lines: shown, height: whole },
    keys: listKeys(model),
  };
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

function headlineOf({ player, chapter, at, position, glyphs, ascii }: LabModel): HeadlineProps {
  const question = `question ${at + 1} of ${player.chapters.length}`;
  const where = [
    ...(chapter.question === null ? [] : [question]),
    ...(position === null ? [] : [labelCoursePosition(position)]),
  ];
  return { text: safe(shortenLabTitle(player.lab), ascii), position: where.join(` ${glyphs.dot} `) };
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

function listKeys(model: LabModel): readonly KeyHint[] {
  return labKeys.flatMap((key) => {
    // If a row has several keys, the footer shows the one that works now.
    const name = key.keys.find((one) => keyFor(model, one) === key);
    if (key.footer === '' || name === undefined) return [];
    const does = typeof key.footer === 'string' ? key.footer : key.footer(model);
    return [{ name: key.label?.(model) ?? (name === 'left' ? 'Left' : name), does }];
  });
}
