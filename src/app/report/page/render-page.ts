import { deflateSync } from 'node:zlib';
import { escapeInLines } from '../../../lib/controls.ts';
import { tag, type Markup, type MarkupChild } from './markup.ts';
import type { PageData, PageRun, Timeline } from './page-data.ts';
import { writeCase, writeOverview } from './cases.ts';
import { writePolicy } from './standalone.ts';
import { readBuilt } from '../../../cluster/os/entries.ts';
import { writeIdea, writeStory } from './story.ts';
import { linkSections, writeFacts, writeTables } from './tables.ts';
import { clipText } from './wording.ts';
import { drawFigure } from './draw/figure.ts';
import { buildFirstView } from './draw/view.ts';
import { buildStretchedAxis } from './draw/time-axis.ts';
import { writeLegend } from './legend.ts';
import { writeLesson } from './lesson.ts';
import { linkScenes, writeResult } from './scene-head.ts';
import {
  findOpeningScene,
  findScene,
  listScenes,
  nameSceneId,
  placeScenes,
  showsLoad,
  wholeRun,
  type ScenePosition,
} from './scenes.ts';
import { drawSlide } from './slide/draw-slide.ts';
import { packTimeline } from './packing.ts';

const staticWidth = 1200;
/** Readers without scripts find the later scenes only in the figure of the whole run. */
const staticScenesMax = 8;
/** A reader without scripts cannot zoom in, so more lines would only hide each other and enlarge the file. */
const staticSingleMax = { operations: 120, messages: 300, events: 100 };

/** The longest strings that a page keeps. A value can have a megabyte, and occur in thousands of messages. */
const lengthMax = { inTimeline: 500, elsewhere: 20_000 };

const limits = new Map([
  ['timelines', lengthMax.inTimeline],
  ['result', lengthMax.elsewhere],
]);

const storyTitle = 'The lab with all its output';

/** Returns one HTML document that needs no other file. */
export async function renderPage(data: PageData): Promise<string> {
  const { title, version, runs } = cleanStrings(data, lengthMax.elsewhere) as PageData;
  const [script, style] = await Promise.all([readBuilt('page.js'), readBuilt('page.css')]);
  const head = tag(
    'head',
    {},
    tag('meta', { charset: 'utf-8' }),
    writePolicy(script, style),
    tag('meta', { name: 'viewport', content: 'width=device-width, initial-scale=1' }),
    tag('title', {}, title),
    // Without an icon, a browser asks the server for one.
    tag('link', { rel: 'icon', href: 'data:,' }),
    tag('style', {}, { markup: style }),
  );
  const body = tag(
    'body',
    {},
    tag('header', {}, tag('span', {}, tag('b', {}, 'replab'), ` ${version}`)),
    tag(
      'main',
      {},
      runs.length > 1 && writeContents(title, runs),
      runs.map((run, i) => writeRun(run, `run-${i + 1}`, runs.length > 1)),
    ),
    tag('script', { type: 'module' }, { markup: script }),
  );
  return `<!doctype html>\n${tag('html', { lang: 'en' }, head, body).markup}\n`;
}

/** Returns one scene as an SVG document. `timeline` and `scene` are indexes. */
export async function renderSlide(run: PageRun, timeline: number, scene: number): Promise<string> {
  const clean = cleanStrings(run, lengthMax.elsewhere) as PageRun;
  return drawSlide(
    clean.timelines[timeline]!,
    placeScenes(clean)[timeline]!,
    scene,
    await readBuilt('page.css'),
  );
}

/** Shortens long strings, and makes characters visible that control a terminal or the direction of text. */
function cleanStrings(value: unknown, limit: number): unknown {
  if (typeof value === 'string') return escapeInLines(clipText(value, limit).toWellFormed());
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => cleanStrings(item, limit));
  const clean: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(value))
    clean[name] = cleanStrings(field, limits.get(name) ?? limit);
  return clean;
}

function writeVerdict({ verdict }: PageRun): Markup | false {
  return verdict !== null && tag('span', { class: `badge ${verdict.tone}` }, verdict.text);
}

function writeContents(title: string, runs: readonly PageRun[]): Markup {
  const items = runs.map((run, i) =>
    tag(
      'li',
      {},
      tag('a', { href: `#run-${i + 1}` }, run.title),
      ' ',
      writeVerdict(run),
      ' ',
      // The result of a lab would give its answers away.
      run.lesson === undefined ? (run.result?.text ?? null) : null,
    ),
  );
  return tag('nav', {}, tag('h1', {}, title), tag('ol', {}, items));
}

function writeRun(run: PageRun, id: string, isOneOfSeveral: boolean): Markup {
  const { title, verdict, again, timelines, story } = run;
  const nameFigure = (i: number): string => `${id}-figure-${i + 1}`;
  const positions = placeScenes(run, isOneOfSeveral ? `${id}-` : '');
  const about = writeAbout(run, id, nameFigure);
  return tag(
    'article',
    { id },
    // A green "passed" above a lost write would read as good news.
    tag('h1', {}, title, ' ', (verdict?.tone !== 'good' || run.overview !== undefined) && writeVerdict(run)),
    run.lesson !== undefined && writeLesson(run.lesson, writePacked),
    run.overview !== undefined && writeOverview(run.overview),
    run.summary !== undefined && tag('pre', { class: 'summary' }, run.summary),
    run.cases?.map(writeCase) ?? (timelines.length === 0 && about),
    timelines.map((timeline, i) =>
      writeTimeline(timeline, nameFigure(i), positions[i]!, i > 0, i === 0 && about),
    ),
    again.length > 1 &&
      tag('details', { open: true }, tag('summary', {}, 'Run it again'), tag('pre', {}, again.join('\n'))),
    story.length > 0 &&
      tag(
        'section',
        { class: 'story', id: `${id}-story` },
        tag('h2', {}, storyTitle),
        writeStory(story, nameFigure),
      ),
  );
}

function writeAbout(run: PageRun, id: string, nameFigure: (timeline: number) => string): MarkupChild {
  const { verdict, facts, again, timelines, story } = run;
  return [
    run.lesson === undefined && writeIdea(story),
    tag(
      'nav',
      { class: 'sections', 'aria-label': 'Sections' },
      timelines.length === 1
        ? linkSections(timelines[0]!, nameFigure(0))
        : timelines.map((one, i) => tag('a', { href: `#${nameFigure(i)}` }, clipText(one.title, 44))),
      story.length > 0 && tag('a', { href: `#${id}-story` }, storyTitle),
    ),
    tag(
      'div',
      { class: 'about' },
      verdict?.tone === 'good' && writeVerdict(run),
      writeFacts('facts', facts),
      again.length === 1 &&
        tag('div', { class: 'again' }, tag('span', {}, 'Run it again'), tag('pre', {}, again)),
    ),
  ];
}

function writeTimeline(
  timeline: Timeline,
  id: string,
  position: ScenePosition,
  hasTitle: boolean,
  about: MarkupChild,
): Markup {
  const totals = writeFacts('totals', timeline.totals);
  const isLoad = showsLoad(timeline, timeline);
  return tag(
    'section',
    { class: 'timeline', 'data-place': JSON.stringify(position) },
    hasTitle && tag('h2', {}, timeline.title),
    tag('div', { class: 'viewer', id }, tag('div', { class: 'still' }, drawStills(timeline, position))),
    timeline.notes.map((note) => tag('p', { class: 'note' }, note)),
    isLoad && totals,
    about,
    writeTables(timeline, id),
    !isLoad && totals && tag('details', {}, tag('summary', {}, 'Counters'), totals),
    writePacked(packTimeline(timeline)),
  );
}

/** Data for the script of the page. */
function writePacked(data: unknown): Markup {
  return tag('script', { type: 'text/plain' }, deflateSync(JSON.stringify(data)).toString('base64'));
}

/** The figures for readers without scripts. The style shows the one that the URL names. */
function drawStills(timeline: Timeline, position: ScenePosition): MarkupChild {
  const all = listScenes(timeline);
  const drawn = [...new Set([...all.slice(0, staticScenesMax), wholeRun])];
  const first = findOpeningScene(timeline);
  const opening = drawn.includes(first) ? first : wholeRun;
  return drawn.map((scene) => {
    const range = findScene(timeline, scene);
    const axis = buildStretchedAxis(timeline, range);
    const view = { ...buildFirstView(timeline, axis, staticWidth), singleMax: staticSingleMax };
    // The whole run has all plots, so a small scene needs none.
    const isLoad = showsLoad(timeline, range);
    const { sheets, caption } = drawFigure(view, undefined, (plots) => [
      writeLegend(view),
      isLoad
        ? plots
        : scene === wholeRun && plots.length > 0 && tag('details', {}, tag('summary', {}, 'Plots'), plots),
    ]);
    const named = [scene, ...(scene === wholeRun ? all.slice(staticScenesMax) : [])];
    return tag(
      'figure',
      { class: scene === opening ? 'opening' : null },
      named.map((one) => tag('div', { class: 'anchor', id: nameSceneId(timeline, position, one) })),
      tag('div', { class: 'setup' }, range.setup ?? null),
      tag('div', { class: 'bar' }, linkScenes(timeline, position, drawn, scene)),
      writeResult(range.result),
      tag('div', { class: 'scrolls' }, sheets),
      tag('figcaption', {}, caption),
    );
  });
}
