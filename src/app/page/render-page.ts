import { deflateSync } from 'node:zlib';
import { escapeInLines } from '../../lib/controls.ts';
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { tag, type Markup, type MarkupChild } from './markup.ts';
import type { PageData, PageRun, Timeline } from './page-data.ts';
import { writeIdea, writeStory } from './story.ts';
import { linkSections, writeFacts, writeTables } from './tables.ts';
import { clipText } from './wording.ts';
import { drawFigure } from './draw/figure.ts';
import { buildFirstView } from './draw/view.ts';
import { buildStretchedAxis } from './draw/time-axis.ts';
import { writeLegend } from './legend.ts';
import { packTimeline } from './packing.ts';

const staticWidth = 1200;
/** A run with more scenes is drawn as a whole for readers without scripts. */
const staticScenesMax = 8;
/** A reader without scripts cannot zoom in, so more lines would only hide each other and enlarge the file. */
const staticSingleMax = { operations: 120, messages: 300, events: 100 };

/** The longest strings that a page keeps. A value can have a megabyte, and occur in thousands of messages. */
const lengthMax = { inTimeline: 500, elsewhere: 20_000 };

const storyTitle = 'The lab, step by step';

/** Returns one HTML document that needs no other file. */
export async function renderPage(data: PageData): Promise<string> {
  const { title, version, runs } = cleanStrings(data, lengthMax.elsewhere) as PageData;
  const [script, style] = await Promise.all([readBuilt('page.js'), readBuilt('page.css')]);
  const policy = [
    "default-src 'none'",
    `script-src ${hashSource(script)}`,
    `style-src ${hashSource(style)}`,
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
  ];
  const head = tag(
    'head',
    {},
    tag('meta', { charset: 'utf-8' }),
    tag('meta', { 'http-equiv': 'Content-Security-Policy', content: policy.join('; ') }),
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
      runs.map((run, i) => writeRun(run, `run-${i + 1}`)),
    ),
    tag('script', { type: 'module' }, { markup: script }),
  );
  return `<!doctype html>\n${tag('html', { lang: 'en' }, head, body).markup}\n`;
}

/** A browser cannot run the source, so these files come from dist/ even if replab runs from its source. */
function readBuilt(name: string): Promise<string> {
  const folder = import.meta.url.endsWith('.ts') ? '../../../dist' : '.';
  return readFile(new URL(`${folder}/${name}`, import.meta.url), 'utf8');
}

function hashSource(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
}

/** Shortens long strings, and makes characters visible that control a terminal or the direction of text. */
function cleanStrings(value: unknown, limit: number): unknown {
  if (typeof value === 'string') return escapeInLines(clipText(value, limit).toWellFormed());
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => cleanStrings(item, limit));
  const clean: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(value))
    clean[name] = cleanStrings(field, name === 'timelines' ? lengthMax.inTimeline : limit);
  return clean;
}

function writeVerdict({ verdict }: PageRun): Markup | false {
  return verdict !== null && tag('span', { class: `badge ${verdict.tone}` }, verdict.text);
}

function writeContents(title: string, runs: readonly PageRun[]): Markup {
  const items = runs.map((run, i) =>
    tag('li', {}, tag('a', { href: `#run-${i + 1}` }, run.title), ' ', writeVerdict(run)),
  );
  return tag('nav', {}, tag('h1', {}, title), tag('ol', {}, items));
}

function writeRun(run: PageRun, id: string): Markup {
  const { title, facts, again, timelines, story } = run;
  const script = tag('pre', {}, again.join('\n'));
  const nameFigure = (i: number): string => `${id}-figure-${i + 1}`;
  return tag(
    'article',
    { id },
    tag('h1', {}, title, ' ', writeVerdict(run)),
    writeIdea(story),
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
      writeFacts('facts', facts),
      again.length === 1 && tag('div', { class: 'again' }, tag('span', {}, 'Run it again'), script),
    ),
    timelines.map((timeline, i) => writeTimeline(timeline, nameFigure(i), timelines.length > 1)),
    again.length > 1 && tag('details', { open: true }, tag('summary', {}, 'Run it again'), script),
    story.length > 0 &&
      tag(
        'section',
        { class: 'story', id: `${id}-story` },
        tag('h2', {}, storyTitle),
        writeStory(story, nameFigure),
      ),
  );
}

function writeTimeline(timeline: Timeline, id: string, hasTitle: boolean): Markup {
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
