import { bisector, max, nice } from 'd3-array';
import { tag, type Markup } from '../markup.ts';
import type { Plot } from '../page-data.ts';
import { tintTroubles } from './bands.ts';
import { PathText, type PixelPoint } from './path-text.ts';
import { Pen } from './pen.ts';
import { drawSheet } from './ruler.ts';
import { clampToViewport, type FigureView, type Viewport } from './view.ts';

type Points = Plot['series'][number]['points'];

const [top, bottom] = [8, 84];
const styleCount = 6;
const dotShapes = ['smallDot', 'cross', 'smallSquare', 'plus'] as const;
const namedMax = 12;
const byTime = bisector((point: Points[number]) => point[0]);
const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

/** Returns the value of the last point at or before a time. */
export function findPlotValue(points: Points, ms: number): number | null {
  return points[byTime.right(points, ms) - 1]?.[1] ?? null;
}

export function drawPlot(plot: Plot, view: FigureView, viewport: Viewport): Markup {
  const known = plot.series.flatMap(({ points }) => max(points, ([, value]) => value) ?? []);
  if (max(known) === 0)
    return tag('div', { class: 'plot' }, tag('p', {}, tag('b', {}, plot.title), tag('span', {}, 'always 0')));
  const inView = plot.series.map(({ points }) =>
    points.slice(
      Math.max(0, byTime.right(points, viewport.fromMs) - 1),
      byTime.left(points, viewport.toMs) + 1,
    ),
  );
  const isBars = plot.shape === 'bars';
  const drawn = isBars ? stackSeries(inView) : inView;
  const highest = nice(0, max(drawn, (points) => max(points, ([, value]) => value)) || 1, 2)[1];
  const toY = (value: number): number => bottom - (value / highest) * (bottom - top);
  const pen = new Pen(viewport);
  const scale = [0, highest / 2, highest].map((value) => {
    pen.line('grid', [viewport.left, toY(value)], [viewport.right, toY(value)]);
    return tag(
      'text',
      { x: viewport.left - 10, y: toY(value) + 4 },
      isTime(plot) ? printSpan(value) : compact.format(value),
    );
  });
  // With many series the columns are wider, so that the size of the drawing stays bounded.
  const column = Math.ceil(drawn.length / 6);
  const dots = new Pen(viewport);
  const paths = drawn.map((points, i) => {
    const runs = traceRuns(points, plot.shape, viewport, toY).map((run) => thinOut(run, column));
    // A value between two gaps has no line.
    for (const run of runs)
      if (plot.shape === 'lines' && run.length === 1)
        dots.mark(`mark s${i % styleCount}`, dotShapes[i % dotShapes.length]!, run[0]!);
    const closed = runs.map((run): PixelPoint[] =>
      isBars ? [[run[0]![0], bottom], ...run, [run.at(-1)![0], bottom]] : run,
    );
    const path = new PathText();
    for (const run of closed) path.addLine(run);
    return tag('path', { class: styleSeries(plot, i), d: path.text });
  });
  return tag(
    'div',
    { class: 'plot' },
    drawHeading(plot),
    drawSheet(
      { style: 'chart', title: plot.title, height: bottom + 8 },
      view,
      tintTroubles(view.timeline, viewport, top, bottom),
      pen.finish(),
      scale,
      paths.toReversed(),
      dots.finish(),
    ),
  );
}

/** The scale of such a plot names its own units. */
function isTime({ unit }: Plot): boolean {
  return unit === 'ms';
}

function printSpan(ms: number): string {
  if (ms === 0) return '0';
  return ms < 1000 ? `${compact.format(ms)} ms` : `${compact.format(ms / 1000)} s`;
}

function styleSeries({ shape }: Plot, i: number): string {
  return `series s${i % styleCount}${shape === 'bars' ? ' bars' : ''}`;
}

function drawHeading(plot: Plot): Markup {
  const d = plot.shape === 'bars' ? 'M1 1h24v10H1z' : 'M0 6h26';
  const names = plot.series.slice(0, namedMax).map(({ name }, i) => {
    const pen = new Pen({ left: 0, right: 26 });
    if (plot.shape === 'lines')
      pen.mark(`mark s${i % styleCount}`, dotShapes[i % dotShapes.length]!, [13, 6]);
    const sample = [tag('path', { class: styleSeries(plot, i), d }), pen.finish()];
    return tag('span', {}, tag('svg', { viewBox: '0 0 26 12', 'aria-hidden': 'true' }, sample), name);
  });
  const others = plot.series.length - names.length;
  return tag(
    'p',
    {},
    tag('b', {}, plot.title),
    !isTime(plot) && tag('span', {}, plot.unit),
    names,
    others > 0 && tag('span', {}, `and ${others} more`),
  );
}

/** Puts the bars of each series on top of those before it. */
function stackSeries(series: readonly Points[]): Points[] {
  return series.map((points, i) =>
    points.map(([ms, value]) => [
      ms,
      value === null
        ? null
        : series.slice(0, i).reduce((total, below) => total + (findPlotValue(below, ms) ?? 0), value),
    ]),
  );
}

/** Returns the corners of the line, in one list for each stretch of known values. */
function traceRuns(
  points: Points,
  shape: Plot['shape'],
  viewport: Viewport,
  toY: (value: number) => number,
): PixelPoint[][] {
  const runs: PixelPoint[][] = [[]];
  for (const [i, [ms, value]] of points.entries()) {
    if (value === null) {
      runs.push([]);
      continue;
    }
    const x = viewport.toX(ms);
    const inside = clampToViewport(viewport, x);
    if (shape === 'lines') {
      // A point outside moves along its line to the edge.
      const [otherMs, other] = points[x < inside ? i + 1 : i - 1] ?? [ms, null];
      const part = x === inside || other === null ? 0 : (inside - x) / (viewport.toX(otherMs) - x || 1);
      if (x === inside || other !== null)
        runs.at(-1)!.push([inside, toY(value + part * ((other ?? 0) - value))]);
    } else if (x <= viewport.right) {
      const lastEndMs = shape === 'bars' ? 2 * ms - (points[i - 1]?.[0] ?? ms) : viewport.toMs;
      const end = clampToViewport(viewport, viewport.toX(points[i + 1]?.[0] ?? lastEndMs));
      runs.at(-1)!.push([inside, toY(value)], [end, toY(value)]);
    }
  }
  return runs.filter((run) => run.length > 0);
}

/** Keeps the first, lowest, highest and last corner of each column, so that no peak is lost. */
function thinOut(run: readonly PixelPoint[], column: number): PixelPoint[] {
  const columns = Map.groupBy(run, ([x]) => Math.floor(x / column));
  return [...columns.values()]
    .flatMap((corners) => {
      const byHeight = corners.toSorted((a, b) => a[1] - b[1]);
      const kept = [corners[0], corners.at(-1), byHeight[0], byHeight.at(-1)];
      return corners.filter((corner) => kept.includes(corner));
    })
    .filter(([, y], i, all) => all[i - 1]?.[1] !== y || all[i + 1]?.[1] !== y);
}
