import { deflateSync } from 'node:zlib';
import { drawFigure } from './draw/figure.ts';
import { buildFirstView } from './draw/view.ts';
import { buildStretchedAxis } from './draw/time-axis.ts';
import { writeLegend } from './legend.ts';
import { tag, type Markup, type MarkupChild } from './markup.ts';
import { packTimeline } from './packing.ts';
import type { Timeline } from './page-data.ts';
import { linkSections, writeFacts, writeTables } from './tables.ts';

const staticWidth = 1200;
/** A run with more scenes is drawn as a whole for readers without scripts. */
const staticScenesMax = 8;
/** A reader without scripts cannot zoom in, so more lines would only hide each other and enlarge the file. */
const staticSingleMax = { operations: 120, messages: 300, events: 100 };

export function writeTimeline(timeline: Timeline, id: string, hasTitle: boolean): Markup {
  const packed = deflateSync(JSON.stringify(packTimeline(timeline))).toString('base64');
  return tag(
    'section',
    { class: 'timeline' },
    hasTitle && tag('h2', {}, timeline.title),
    hasTitle && tag('nav', { class: 'sections', 'aria-label': timeline.title }, linkSections(timeline, id)),
    writeFacts('totals', timeline.totals),
    timeline.notes.map((note) => tag('p', { class: 'note' }, note)),
    tag(
      'div',
      { class: 'viewer', id },
      writeLegend(timeline),
      tag('div', { class: 'still' }, drawStills(timeline)),
    ),
    writeTables(timeline, id),
    tag('script', { type: 'text/plain' }, packed),
  );
}

function drawStills(timeline: Timeline): MarkupChild {
  const { scenes } = timeline;
  const hasScenes = scenes.length > 1 && scenes.length <= staticScenesMax;
  const showAll = timeline.operations.every(({ fromMs }) =>
    scenes.some((scene) => scene.fromMs <= fromMs && fromMs <= scene.toMs),
  );
  const whole = { ...timeline, title: 'Whole run' };
  return (hasScenes ? [...scenes, ...(showAll ? [] : [whole])] : [whole]).map((range) => {
    const view = buildFirstView(timeline, buildStretchedAxis(timeline, range), staticWidth);
    const { sheets, caption } = drawFigure({ ...view, singleMax: staticSingleMax });
    return tag(
      'figure',
      {},
      hasScenes && tag('h3', {}, range.title),
      tag('figcaption', {}, caption),
      tag('div', { class: 'scrolls' }, sheets),
    );
  });
}
