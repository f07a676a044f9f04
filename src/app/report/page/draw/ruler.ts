import { tickStep, ticks } from 'd3-array';
import { tag, type Markup, type MarkupChild } from '../markup.ts';
import { printElapsed } from '../wording.ts';
import { fitLabel, measureLabel } from './flags.ts';
import { Pen } from './pen.ts';
import { clampToViewport, type FigureView, type Viewport } from './view.ts';

const markCount = 120;

/** One SVG as wide as the view. */
export function drawSheet(
  { style, title, height }: { style: string; title: string; height: number },
  { width }: Pick<FigureView, 'width'>,
  ...children: MarkupChild[]
): Markup {
  const viewBox = `0 0 ${width} ${height}`;
  return tag('svg', { class: style, viewBox, role: 'img', 'aria-label': title }, children);
}

/** Names the scenes above the axis, if several are in view. */
export function drawSceneTitles(view: FigureView, viewport: Viewport): Markup | null {
  const { axis, timeline } = view;
  const scenes = timeline.scenes.filter(
    ({ fromMs, toMs }) => toMs > axis.toMs(0) + 2 && fromMs < axis.toMs(1) - 2,
  );
  if (scenes.length < 2) return null;
  const pen = new Pen(viewport);
  const titles = scenes.map(({ title, fromMs, toMs }) => {
    const [left, right] = [
      clampToViewport(viewport, viewport.toX(fromMs)),
      clampToViewport(viewport, viewport.toX(toMs)),
    ];
    if (right - left < 4) return null;
    pen.box('scene', [left + 1, 1], right - left - 2, 18);
    return tag('text', { x: left + 6, y: 14 }, fitLabel(title, right - left - 10));
  });
  return drawSheet({ style: 'scenes', title: 'Scenes', height: 21 }, view, pen.finish(), titles);
}

/** Draws the time axis. Its small marks are equal steps of time, so they crowd where time is compressed. */
export function drawRuler(view: FigureView, viewport: Viewport): Markup {
  const pen = new Pen(viewport);
  pen.line('rule', [viewport.left, 27], [viewport.right, 27]);
  for (const ms of ticks(viewport.fromMs, viewport.toMs, markCount))
    pen.line('rule', [viewport.toX(ms), 22], [viewport.toX(ms), 27]);
  const labels = chooseTimes(view, viewport).map(({ x, text }) => {
    pen.line('rule major', [x, 17], [x, 27]);
    return tag('text', { x, y: 13 }, text);
  });
  return drawSheet({ style: 'ruler', title: 'Time axis', height: 28 }, view, pen.finish(), labels);
}

export function explainRuler({ axis }: FigureView, { fromMs, toMs }: Viewport): string {
  if (!axis.isStretched) return '';
  const step = printElapsed(tickStep(fromMs, toMs, markCount));
  return `Time is not to scale: the marks of the axis are ${step} apart, and spread where operations need room.`;
}

/** Round times get a label first. On a stretched axis, finer ones fill the wide gaps. */
function chooseTimes(
  { axis, width, labelRoom = 0 }: FigureView,
  viewport: Viewport,
): { x: number; text: string }[] {
  const chosen: { x: number; text: string }[] = [];
  const offer = (ms: number): void => {
    const [x, text] = [viewport.toX(ms), `${Number((ms / 1000).toFixed(6))} s`];
    const half = measureLabel(text) / 2;
    const isFree = chosen.every((other) => Math.abs(other.x - x) > half + measureLabel(other.text) / 2 + 22);
    if (isFree && x >= viewport.left - 0.5 && x + half <= width - labelRoom) chosen.push({ x, text });
  };
  ticks(viewport.fromMs, viewport.toMs, (viewport.right - viewport.left) / 110).forEach(offer);
  if (!axis.isStretched) return chosen;
  for (let step = 10 ** Math.floor(Math.log10(viewport.toMs - viewport.fromMs)); step >= 1; step /= 10) {
    for (let x = viewport.left; x < viewport.right; x += 20)
      offer(Math.round(viewport.toTime(x) / step) * step);
  }
  return chosen;
}
