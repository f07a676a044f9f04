import { describe, expect, test } from 'vitest';
import { drawFigure } from '../../../src/app/page/draw/figure.ts';
import { PathText } from '../../../src/app/page/draw/path-text.ts';
import { buildFirstView, type FigureView } from '../../../src/app/page/draw/view.ts';
import { buildEvenAxis, buildStretchedAxis } from '../../../src/app/page/draw/time-axis.ts';
import { packTimeline, unpackTimeline, type PackedTimeline } from '../../../src/app/page/packing.ts';
import type { Timeline } from '../../../src/app/page/page-data.ts';
import { renderPage } from '../../../src/app/page/render-page.ts';
import { makeLoad, makePage, sampleTimeline } from './sample-page.ts';

const emptyTimeline: Timeline = { ...makeLoad(0), toMs: 0, lanes: [], plots: [] };

test.for([sampleTimeline, emptyTimeline])('a packed timeline unpacks to the same data', (timeline) => {
  expect(unpackTimeline(JSON.parse(JSON.stringify(packTimeline(timeline))) as PackedTimeline)).toEqual(
    timeline,
  );
});

test('a run in which nothing happened has a page', async () => {
  const html = await renderPage(makePage(emptyTimeline));
  expect(html).toContain('In view: 0 operations and 0 messages.');
  expect(html.split('<script')[0]).not.toMatch(/NaN|Infinity/);
});

test('a page carries the licences of the code in it', async () => {
  expect(await renderPage(makePage(sampleTimeline))).toMatch(/d3-zoom \S+ \(ISC\)\s+Copyright/);
});

test('a page begins with the idea of its lab, and with links to its sections', async () => {
  const html = await renderPage(makePage(sampleTimeline));
  const top = html.slice(html.indexOf('<h1'), html.indexOf('<section'));
  expect(top).toContain('<p>Two nodes <em>lead</em>. Both take writes.</p>');
  const targets = [...top.matchAll(/href="#(.*?)"/g)].map(([, id]) => id);
  expect(targets).toHaveLength(5);
  for (const id of targets) expect(html).toContain(` id="${id}"`);
});

test('the scale of a plot of times names seconds', async () => {
  const plot = {
    title: 'Latency',
    unit: 'ms',
    shape: 'steps',
    series: [{ name: 'p99', points: [[0, 1000]] }],
  } as const;
  const html = await renderPage(makePage({ ...emptyTimeline, plots: [plot] }));
  expect(html).toMatch(/>500 ms<\/text><text[^>]*>1 s</);
});

test('a diagram with ten busy clients fits on a screen, and still has labels for each', () => {
  const load = makeLoad(1200, 3, 10);
  const { markup } = drawFigure(buildFirstView(load, buildEvenAxis({ fromMs: 0, toMs: 600_000 }), 1200)).svg;
  expect(Number(/viewBox="0 0 1200 (\d+)"/.exec(markup)![1])).toBeLessThanOrEqual(560);
  expect(markup.match(/data-lane="c\d+"><g class="flag/g)).toHaveLength(10);
});

test('a path has whole pixels, and its rounding does not add up', () => {
  const path = new PathText();
  path.addLine([0.4, 0.8, 1.2, 1.6].map((x) => [x, -x]));
  path.addShape([10, 10], 'h7v7', [-3.5, 0]);
  path.addLine([
    [10, 10],
    [20, 10],
  ]);
  expect(path.text).toBe('m0 0 1-1 0 0 1-1m4.5 12h7v7zm3.5 0 10 0');
});

describe('the stretched axis', () => {
  test('gives a burst room, and keeps the order of all times', () => {
    const axis = buildStretchedAxis(sampleTimeline, sampleTimeline);
    expect(axis.toShare(5030) - axis.toShare(5000)).toBeGreaterThan(0.1);
    for (let ms = 0; ms < 10_000; ms += 7) {
      expect(axis.toShare(ms + 7)).toBeGreaterThan(axis.toShare(ms));
      expect(axis.toMs(axis.toShare(ms))).toBeCloseTo(ms);
    }
  });

  test('is even for a load', () => {
    const load = makeLoad(10_000);
    expect(buildStretchedAxis(load, load).isStretched).toBe(false);
  });
});

describe('a view of 100,000 events', () => {
  const load = makeLoad(100_000);
  const whole = buildFirstView(load, buildEvenAxis(load), 1200);

  test('is no larger than one of 20,000, counts all, and still shows lost writes', () => {
    const { sheets, caption } = drawFigure(whole);
    const smaller = drawFigure({ ...whole, timeline: makeLoad(20_000) });
    expect(sheets.markup.length).toBeLessThan(smaller.sheets.markup.length * 1.2);
    expect(caption).toContain('20,000 operations and 80,000 messages. They are too many to draw one by one');
    expect(sheets.markup).toContain('discarded by n1');
  });

  test('draws a contradiction with very many operations only while it is selected', () => {
    const contradictions = [
      { claim: 'sequential', standing: '', why: [], operations: [...load.operations.keys()] },
    ];
    const view = { ...whole, timeline: { ...load, contradictions } };
    const isDrawn = (selected: FigureView['selected']): boolean =>
      drawFigure({ ...view, selected }).sheets.markup.includes('class="contradiction"');
    expect([isDrawn(null), isDrawn({ list: 'contradictions', index: 0 })]).toEqual([false, true]);
  });

  test('draws each one after a zoom', () => {
    const { caption, targets } = drawFigure({ ...whole, shares: [0, 0.001] });
    expect(caption).not.toContain('too many');
    const drawn = targets.filter(({ subject }) => subject.list === 'messages');
    expect(drawn).toHaveLength(load.messages.filter(({ sentMs }) => sentMs <= 60).length);
  });
});
