import { ticks } from 'd3-array';
import { shortDuration } from '../../../lib/duration.ts';
import { tag, type Markup } from './markup.ts';
import type { ChartedRequest, PageCase, PageOverview, RequestChart } from './page-data.ts';

const [left, width] = [200, 1200];
const [lineHeight, barHeight] = [16, 5];
/** More requests at one time share these rows. */
const rowsMax = 48;

export function writeOverview({ columns, rows }: PageOverview): Markup {
  const body = rows.map(({ heading, cells }) => {
    const results = cells.map((cell) => {
      const links = cell.map(({ text, tone, caseIndex }) =>
        tag('a', { class: `badge ${tone}`, href: caseIndex === -1 ? null : `#case-${caseIndex + 1}` }, text),
      );
      return tag('td', {}, links.length === 0 ? 'not tried' : links);
    });
    return tag('tr', {}, tag('td', {}, tag('code', {}, heading)), results);
  });
  const head = columns.map((name) => tag('th', {}, name));
  return tag('table', { class: 'overview' }, tag('tr', {}, head), body);
}

export function writeCase({ title, tone, text, chart, output }: PageCase, index: number): Markup {
  return tag(
    'section',
    { class: 'case', id: `case-${index + 1}` },
    tag('h2', { class: tone }, title),
    tag('pre', {}, text),
    chart &&
      tag(
        'figure',
        {},
        tag('div', { class: 'scrolls' }, drawChart(chart, title)),
        tag('figcaption', {}, chart.caption),
      ),
    output !== '' &&
      tag('details', {}, tag('summary', {}, 'The output of the program'), tag('pre', {}, output)),
  );
}

/** Each outcome has a band of its own, so that its colour is not its only sign. */
function drawChart({ toMs, steps, lanes }: RequestChart, title: string): Markup {
  const x = (ms: number): number => left + Math.min(1, ms / toMs) * (width - 20 - left);
  const parts: Markup[] = [];
  let y = (steps.length + 0.5) * lineHeight;
  const drawRule = (): Markup => tag('line', { class: 'rule', x1: 0, x2: width, y1: y, y2: y });
  for (const { name, requests } of lanes) {
    parts.push(drawRule(), tag('text', { x: 0, y: y + lineHeight }, name));
    for (const outcome of ['passed', 'failed', 'open'] as const) {
      const own = requests.filter((one) => one.outcome === outcome);
      if (own.length === 0) continue;
      const { bars, rows } = drawBars(own, x, y + 9);
      parts.push(
        tag(
          'g',
          { class: outcome },
          tag('text', { x: left - 8, y: y + lineHeight, 'text-anchor': 'end' }, `${own.length} ${outcome}`),
          bars,
        ),
      );
      y += lineHeight + rows * (barHeight + 1);
    }
  }
  const marks = steps.map(({ atMs, text }, at) => {
    const isAtEnd = x(atMs) > width - 200;
    return [
      tag('line', { class: 'step', x1: x(atMs), x2: x(atMs), y1: at * lineHeight + 2, y2: y }),
      tag(
        'text',
        { x: x(atMs) + (isAtEnd ? -4 : 4), y: at * lineHeight + 12, 'text-anchor': isAtEnd ? 'end' : null },
        text,
      ),
    ];
  });
  const scale = ticks(0, toMs, 10).map((ms) =>
    tag('text', { x: x(ms), y: y + lineHeight, 'text-anchor': 'middle' }, `${ms / 1000}s`),
  );
  return tag(
    'svg',
    {
      viewBox: `0 0 ${width} ${y + 1.5 * lineHeight}`,
      role: 'img',
      'aria-label': `${title}: the requests over time`,
    },
    marks,
    parts,
    drawRule(),
    scale,
  );
}

function drawBars(
  requests: readonly ChartedRequest[],
  x: (ms: number) => number,
  top: number,
): { readonly bars: readonly Markup[]; readonly rows: number } {
  const rowEnds: number[] = [];
  const bars = requests
    .toSorted((a, b) => a.fromMs - b.fromMs)
    .map(({ name, fromMs, toMs }) => {
      const free = rowEnds.findIndex((endMs) => endMs <= fromMs);
      const row = free === -1 ? rowEnds.length : free;
      rowEnds[row] = toMs;
      const box = {
        x: x(fromMs),
        y: top + (row % rowsMax) * (barHeight + 1),
        width: Math.max(2, x(toMs) - x(fromMs)),
        height: barHeight,
      };
      return tag('g', {}, tag('title', {}, `${name}: ${shortDuration(toMs - fromMs)}`), tag('rect', box));
    });
  return { bars, rows: Math.min(rowsMax, rowEnds.length) };
}
