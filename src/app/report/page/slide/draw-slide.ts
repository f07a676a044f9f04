import { drawDiagram, type DrawnDiagram } from '../draw/diagram.ts';
import { measureLabel } from '../draw/flags.ts';
import { drawRuler } from '../draw/ruler.ts';
import { buildStretchedAxis } from '../draw/time-axis.ts';
import { buildFirstView, buildViewport, type FigureView } from '../draw/view.ts';
import { listSigns } from '../legend.ts';
import { tag, type Markup, type MarkupChild } from '../markup.ts';
import type { Timeline } from '../page-data.ts';
import { resultSigns } from '../scene-head.ts';
import { findScene, numberScene, type ScenePosition } from '../scenes.ts';
import { printCount } from '../wording.ts';
import { inlineStyle } from './inline-style.ts';
import { simplifyScene } from './simplify-scene.ts';
import { fitProse, measureProse } from './prose-width.ts';

const [width, height, margin] = [1280, 720, 36];
const room = width - 2 * margin;
const rulerHeight = 28;
/** The diagram is enlarged by the first of these factors with which all its labels have room. */
const scales = [1.7, 1.6, 1.5, 1.4, 1.3, 1.2, 1.1];
/** A slide has no zoom, so bars replace the lines earlier than on the page. */
const singleMax = { operations: 60, messages: 300, events: 100 };
/** The diagram has words on these signs, so the legend can do without them. */
const namedInPlace = new Set(['event', 'leads', 'fault', '! alarm']);

interface SlidePart {
  readonly markup: MarkupChild;
  readonly height: number;
}

/** Returns one scene as an SVG document of 16:9 that needs nothing else. `css` is the style of the page. */
export function drawSlide(timeline: Timeline, position: ScenePosition, scene: number, css: string): string {
  const range = findScene(timeline, scene);
  const shown = simplifyScene(timeline, range);
  const view = { ...buildFirstView(shown, buildStretchedAxis(shown, range), room), singleMax };
  const head = drawHead(timeline, position, scene);
  const legend = drawSigns(view);
  const legendTop = height - 34 - legend.height;
  const { markup, unlabelled } = fitDiagram(view, legendTop - head.height - 10);
  const remarks = [
    `Time runs to the right${view.axis.isStretched ? ', and is not to scale' : ''}.`,
    ...(unlabelled > 0 ? [`There is no room for ${printCount(unlabelled, 'label')}.`] : []),
    ...shown.notes,
    `Recorded with replab${position.titles.length > 1 && range.setup !== undefined ? `: ${range.setup}` : ''}.`,
  ];
  const foot = fitProse(remarks.join(' '), [12, 11], room, 2);
  const svg = tag(
    'svg',
    {
      xmlns: 'http://www.w3.org/2000/svg',
      viewBox: `0 0 ${width} ${height}`,
      width,
      height,
      class: 'slide',
      role: 'img',
    },
    tag('title', {}, position.runTitle),
    range.result !== undefined && tag('desc', {}, range.result.text),
    tag('rect', { class: 'backdrop', width, height }),
    head.markup,
    move(margin, head.height, 1, markup),
    move(margin, legendTop, 1, legend.markup),
    drawProse('plain', margin, height - 21, foot),
  );
  // A remark begins with a space, which SVG would drop. XML has no way to write the two noncharacters.
  const text = inlineStyle(svg.markup, css).replaceAll('<text ', '<text xml:space="preserve" ');
  return `<?xml version="1.0" encoding="UTF-8"?>\n${text.replaceAll(/[\ufffe\uffff]/g, '\ufffd')}\n`;
}

function drawHead(timeline: Timeline, position: ScenePosition, scene: number): SlidePart {
  const { title, result, setup } = findScene(timeline, scene);
  const number = numberScene(timeline, position, scene);
  const name = number === null ? title : `Scene ${number} of ${position.titles.length} · ${title}`;
  const subtitle = position.titles.length > 1 ? name : setup;
  const titles = [
    // Bold letters are wider.
    drawProse('heading', margin, 48, fitProse(position.runTitle, [30, 27, 24], room * 0.92, 1)),
    subtitle !== undefined && drawProse('plain', margin, 76, fitProse(subtitle, [18, 15], room, 1)),
  ];
  const top = subtitle === undefined ? 66 : 90;
  if (result === undefined) return { markup: titles, height: top };
  const isShort = measureProse(result.text, 20) < 1.8 * (room - 56);
  const words = fitProse(result.text, isShort ? [22, 20] : [20, 18, 16], room - 56, isShort ? 2 : 3);
  const boxHeight = words.lines.length * words.size * 1.25 + 18;
  const baseline = top + 8 + words.size;
  const box = [
    tag('rect', { class: `banner ${result.tone}`, x: margin, y: top, width: room, height: boxHeight, rx: 8 }),
    drawProse(`heading ${result.tone}`, margin + 15, baseline, {
      size: 22,
      lines: [resultSigns[result.tone]],
    }),
    drawProse('', margin + 44, baseline, words),
  ];
  return { markup: [titles, box], height: top + boxHeight + 10 };
}

function drawSigns(view: FigureView): SlidePart {
  const [size, rowHeight] = [15, 24];
  let [x, y] = [0, 0];
  const markup = listSigns(view)
    .filter(({ name }) => !namedInPlace.has(name))
    .map(({ name, sample }) => {
      const across = 40 + measureProse(name, size);
      if (x + across > room) [x, y] = [0, y + rowHeight];
      const sign = [move(x, y - 2, 1.2, sample), drawProse('', x + 40, y + 15, { size, lines: [name] })];
      x += across + 10;
      return sign;
    });
  return { markup, height: y + rowHeight };
}

function fitDiagram(first: FigureView, free: number): { markup: Markup; unlabelled: number } {
  const draw = (scale: number): DrawnDiagram & { scale: number; view: FigureView; fits: boolean } => {
    const sized = { ...first, width: Math.floor(room / scale), height: free / scale - rulerHeight };
    const view = { ...sized, labelRoom: measureLabelRoom(sized) };
    const diagram = drawDiagram(view, buildViewport(view));
    return { ...diagram, scale, view, fits: diagram.height <= view.height };
  };
  const tried = scales.map(draw);
  const fitting = tried.filter(({ fits }) => fits);
  // If labels are missing in every size, as in a load, smaller type gains little. Very many lanes need it all the same.
  const { scale, view, svg, unlabelled } =
    fitting.find((one) => one.unlabelled === 0) ??
    fitting.at(-3) ??
    fitting[0] ??
    draw(free / (tried.at(-1)!.height + rulerHeight + 1));
  const ruler = move(0, view.height!, 1, sheetToGroup(drawRuler(view, buildViewport(view))));
  return { markup: move(0, 0, scale, [sheetToGroup(svg), ruler]), unlabelled };
}

/** Without this room, the label of a message that arrives near the right edge would move left, and cover its arrow. */
function measureLabelRoom(view: FigureView): number {
  const viewport = buildViewport(view);
  const overhangs = view.timeline.messages.map(({ label, arrivedMs }) =>
    label?.at === 'end' && arrivedMs !== null && viewport.shows(arrivedMs, null)
      ? viewport.toX(arrivedMs) + measureLabel(label.text) + 8 - viewport.right
      : 0,
  );
  return Math.min(view.width / 4, 1.2 * overhangs.reduce((a, b) => Math.max(a, b), 0));
}

/** Slide programs place a group more reliably than an SVG within an SVG. */
function sheetToGroup({ markup }: Markup): Markup {
  return { markup: markup.replace(/^<svg( class="[^"]*")[^>]*/, '<g$1').replace(/svg>$/, 'g>') };
}

function move(x: number, y: number, scale: number, content: MarkupChild): Markup {
  return tag('g', { transform: `translate(${Math.round(x)} ${Math.round(y)}) scale(${scale})` }, content);
}

function drawProse(
  style: string,
  x: number,
  y: number,
  { size, lines }: { size: number; lines: readonly string[] },
): Markup[] {
  return lines.map((line, i) =>
    tag('text', { class: `prose ${style}`, x, y: y + i * size * 1.25, 'font-size': size }, line),
  );
}
