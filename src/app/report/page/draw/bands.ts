import { tag, type Markup } from '../markup.ts';
import type { Timeline } from '../page-data.ts';
import { fitLabel, measureLabel } from './flags.ts';
import { Pen } from './pen.ts';
import { clampToViewport, printSubject, type Viewport, type PageSubject } from './view.ts';

export const bandHeight = 17;
const underlineHeight = 2;
const rowsMax = 8;
const bandsMax = 400;

interface Band {
  readonly left: number;
  readonly width: number;
  readonly text: string;
  readonly subject: PageSubject;
}

/** Returns the spans in view. Among very many, the widest stay. */
function findBands(timeline: Timeline, list: 'faults' | 'alarms' | 'states', viewport: Viewport): Band[] {
  const spans: Timeline['faults'] = timeline[list];
  return spans
    .flatMap(({ fromMs, toMs, text, words = text }, index) => {
      if (fromMs >= viewport.toMs || toMs <= viewport.fromMs) return [];
      const left = clampToViewport(viewport, viewport.toX(fromMs));
      const width = Math.max(2, clampToViewport(viewport, viewport.toX(toMs)) - left);
      return [{ left, width, text: words, subject: { list, index } }];
    })
    .toSorted((a, b) => b.width - a.width)
    .slice(0, bandsMax)
    .toSorted((a, b) => a.left - b.left);
}

/** Tints the times of faults and alarms behind a diagram or a plot, and divides the scenes. */
export function tintTroubles(timeline: Timeline, viewport: Viewport, top: number, bottom: number): Markup[] {
  const pen = new Pen(viewport);
  for (const list of ['faults', 'alarms'] as const) {
    for (const { left, width } of findBands(timeline, list, viewport))
      pen.box(`tint ${list}`, [left, top], width, bottom - top);
  }
  for (const x of viewport.dividers.slice(0, bandsMax)) pen.line('divider', [x, top], [x, bottom]);
  return pen.finish();
}

/** Draws faults and alarms as named bars. A bar that is too short to hold its name is a line under the name. */
export function drawTroubles(timeline: Timeline, viewport: Viewport): { bars: Markup[]; rows: number } {
  const rows: (readonly [number, number])[][] = [];
  const bands = [...findBands(timeline, 'faults', viewport), ...findBands(timeline, 'alarms', viewport)];
  const bars = bands.map((band) => {
    const sign = band.subject.list === 'alarms' ? '! ' : '';
    const [left, sceneEnd] = viewport.findRoom(band.left);
    const right = Math.max(sceneEnd, band.left + band.width);
    const text = fitLabel(sign + band.text, Math.max(band.width - 8, Math.min(420, right - left - 16)));
    const textWidth = measureLabel(text) + 8;
    const textLeft = Math.min(band.left, right - textWidth);
    const end = Math.max(band.left + band.width, textLeft + textWidth);
    let row = 0;
    while (row < rowsMax && rows[row]?.some(([from, to]) => textLeft < to - 0.5 && from < end - 0.5))
      row += 1;
    if (row === rowsMax) return null;
    (rows[row] ??= []).push([textLeft, end]);
    const y = 2 + row * (bandHeight + 2);
    const words = tag('text', { x: textLeft + 4, y: y + 12.5 }, text);
    return textWidth <= band.width
      ? drawBand(band, band.subject.list, y, words)
      : drawBand(band, `${band.subject.list} short`, y + bandHeight - 1, words, underlineHeight);
  });
  return { bars: bars.filter((bar) => bar !== null), rows: rows.length };
}

/** Draws the states of the nodes under the lines of their lanes. The words are separate, to stand above the messages. */
export function drawStates(
  timeline: Timeline,
  viewport: Viewport,
  laneYs: readonly number[],
): { bar: Markup; words: Markup }[] {
  const bands = findBands(timeline, 'states', viewport).map((band) => ({
    ...band,
    state: timeline.states[band.subject.index]!,
  }));
  // A node can be paused while it leads: the later band covers the earlier one, whose text ends there.
  return bands.map((band, i) => {
    const next = bands.find((other, j) => j > i && other.state.lane === band.state.lane);
    const room = Math.min(band.width, (next?.left ?? Infinity) - band.left) - 9;
    const text = measureLabel(band.text) <= room ? band.text : fitLabel(band.state.kind, room);
    const { kind, lane } = band.state;
    const words = tag('text', { class: `words ${kind}`, x: band.left + 7, y: laneYs[lane]! + 12.5 }, text);
    return { bar: drawBand(band, kind, laneYs[lane]!, null), words };
  });
}

function drawBand(band: Band, style: string, y: number, words: Markup | null, height = bandHeight): Markup {
  return tag(
    'g',
    { class: `band ${style}`, 'data-subject': printSubject(band.subject) },
    tag('rect', { x: band.left, y, width: band.width, height, rx: 2 }),
    words,
  );
}
