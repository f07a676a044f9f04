import { describe, expect, test } from 'vitest';
import { nameSlideFiles } from '../../../../src/app/labs/output/lab-report.ts';
import { drawFigure } from '../../../../src/app/report/page/draw/figure.ts';
import { PathText } from '../../../../src/app/report/page/draw/path-text.ts';
import { buildFirstView, buildViewport, type FigureView } from '../../../../src/app/report/page/draw/view.ts';
import { buildEvenAxis, buildStretchedAxis } from '../../../../src/app/report/page/draw/time-axis.ts';
import {
  packTimeline,
  unpackTimeline,
  type PackedTimeline,
} from '../../../../src/app/report/page/packing.ts';
import type { Timeline } from '../../../../src/app/report/page/page-data.ts';
import { renderPage, renderSlide } from '../../../../src/app/report/page/render-page.ts';
import { fitLabel } from '../../../../src/app/report/page/draw/flags.ts';
import { foldNodes } from '../../../../src/app/report/page/slide/fold-nodes.ts';
import { clipText } from '../../../../src/app/report/page/wording.ts';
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

test('a page begins with the result and the diagram, and then has the idea of its lab and links', async () => {
  const result = { text: 'A write is lost.', tone: 'bad' } as const;
  const html = await renderPage(makePage({ ...sampleTimeline, scenes: [], result }));
  expect(html).toMatch(/<h1[^]*A write is lost[^]*class="diagram"[^]*class="idea"/);
  const top = html.slice(html.indexOf('class="idea"'), html.indexOf('class="about"'));
  expect(top).toContain('<p>Two nodes <em>lead</em>. Both take writes.</p>');
  const targets = [...top.matchAll(/href="#(.*?)"/g)].map(([, id]) => id);
  expect(targets).toHaveLength(4);
  for (const id of targets) expect(html).toContain(` id="${id}"`);
});

test('scenes are numbered through the clusters of a run, and each link has its target', async () => {
  const html = await renderPage(makePage(sampleTimeline, { timelines: [sampleTimeline, emptyTimeline] }));
  const find = (pattern: RegExp): string[] => [...html.matchAll(pattern)].map(([, id]) => id!);
  const ids = find(/ id="(scene.*?)"/g);
  expect(ids).toEqual(['scene-1', 'scene-2', 'scenes-1-2', 'scene-3']);
  expect(new Set(find(/href="#(scene.*?)"/g))).toEqual(new Set(ids));
});

test('no label crosses into the next scene', () => {
  const scenes = [
    { title: 'a', fromMs: 0, toMs: 5010 },
    { title: 'b', fromMs: 5010, toMs: 10_000 },
  ];
  const view = buildFirstView({ ...sampleTimeline, scenes }, buildEvenAxis(sampleTimeline), 1200);
  const border = buildViewport(view).toX(5010);
  const boxes = [
    ...drawFigure(view).svg.markup.matchAll(/class="flag[^>]*><rect x="(\d+)" y="\d+" width="(\d+)"/g),
  ];
  expect(boxes).toHaveLength(8);
  expect(
    boxes.filter(([, x, width]) => Number(x) < border - 1 && Number(x) + Number(width) > border + 1),
  ).toEqual([]);
});

describe('a slide', () => {
  const draw = (timeline: Timeline, scene = -1): Promise<string> =>
    renderSlide(makePage(timeline).runs[0]!, 0, scene);

  test('explains only the signs of its scene', async () => {
    const slides = [await draw(sampleTimeline, 0), await draw(sampleTimeline, 1)];
    expect(slides.map((svg) => svg.match(/>(delayed|lost write)</g))).toEqual([
      ['>delayed<'],
      ['>lost write<'],
    ]);
  });

  test('can show nothing, and a load on 50 nodes', async () => {
    const slides = [await draw(emptyTimeline), await draw(makeLoad(2000, 50))];
    expect(slides.join('')).not.toMatch(/NaN|Infinity/);
    expect(slides[1]).toMatch(/>8 clients<[^]*>44 nodes</);
  });

  test.for([
    [['redis'], ['a.svg']],
    [
      ['redis', 'etcd'],
      ['a-redis.svg', 'a-etcd.svg'],
    ],
    [
      ['redis', 'redis'],
      ['a-1.svg', 'a-2.svg'],
    ],
  ])('has a file for each run on %s', ([engines, files]) => {
    expect(
      nameSlideFiles(
        'a.svg',
        engines!.map((value) => ({ facts: [{ name: 'engine', value }] })),
      ),
    ).toEqual(files);
  });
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
  expect(Number(/viewBox="0 0 1200 (\d+)"/.exec(markup)![1])).toBeLessThanOrEqual(520);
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

  test('is even for a load, also if an outage leaves few operations', () => {
    const load = makeLoad(10_000);
    expect(buildStretchedAxis(load, load).isStretched).toBe(false);
    const operations = load.operations.filter(
      ({ fromMs }, i) => fromMs < 30_000 || fromMs > 40_000 || i % 21 === 0,
    );
    expect(buildStretchedAxis({ ...load, operations }, load).isStretched).toBe(false);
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

test('on a slide, the nodes that take no part share a lane', () => {
  const more = Array.from({ length: 47 }, (_, i) => ({ name: `n${i + 4}`, kind: 'node' as const }));
  const operations = [{ ...sampleTimeline.operations[0]!, node: 40 }];
  const folded = foldNodes(
    { ...sampleTimeline, lanes: [...sampleTimeline.lanes, ...more], operations },
    { fromMs: 0, toMs: 1500 },
  );
  expect(folded.lanes.map(({ name }) => name)).toEqual(['alice', 'n1', 'n40', '48 nodes']);
  expect(folded.operations[0]!.node).toBe(2);
});

test('no text is cut inside an emoji', () => {
  const text = 'key=👨‍👩‍👧‍👦 and more';
  for (let length = 5; length < 16; length += 1)
    expect([clipText(text, length), fitLabel(text, length * 7)]).toEqual(['key=…', 'key=…']);
});

describe('the lines of a diagram', () => {
  const [write] = sampleTimeline.operations;
  const range = { fromMs: 999, toMs: 1003 };
  /** Draws the first write alone, and returns the ends of the lines of a style. */
  function draw(more: Partial<Timeline>) {
    const timeline = { ...sampleTimeline, operations: [write!], messages: [], contradictions: [], ...more };
    const view = buildFirstView(timeline, buildEvenAxis(range), 1200);
    const { markup } = drawFigure(view).svg;
    const readLine = (style: string) => {
      const steps = new RegExp(`class="${style}" d="([^"]*)`).exec(markup)?.[1]!.match(/-?\d+/g);
      const [x, y, dx, dy] = steps?.map(Number) ?? [];
      return steps ? { fromX: x!, toX: x! + dx!, toY: y! + dy! } : null;
    };
    const laneYs = [...markup.matchAll(/class="lane node"><line[^>]* y1="([\d.]+)/g)].map(([, y]) =>
      Number(y),
    );
    return { readLine, laneYs, toX: (ms: number) => Math.round(buildViewport(view).toX(ms)) };
  }

  test('a reply starts when its node answered, and is a span if that is not known', () => {
    const timed = draw({ operations: [{ ...write!, answeredMs: 1000.5 }] });
    expect(timed.readLine('request reply write')).toMatchObject({
      fromX: timed.toX(1000.5),
      toX: timed.toX(1002),
    });
    expect(timed.readLine('untimed write')).toBeNull();
    const untimed = draw({});
    expect(untimed.readLine('request reply write')).toBeNull();
    expect(untimed.readLine('untimed write')).toMatchObject({ toX: untimed.toX(1002) });
  });

  test.for([
    ['lost', null],
    ['held', 9000],
  ] as const)('a %s message to n3 passes n2, and stops before n3', ([fate, arrivedMs]) => {
    const { readLine, laneYs } = draw({ messages: [{ ...sampleTimeline.messages[2]!, fate, arrivedMs }] });
    const { toY } = readLine(`message ${fate}`)!;
    expect(laneYs.map((y) => y < toY)).toEqual([true, true, false]);
  });
});
