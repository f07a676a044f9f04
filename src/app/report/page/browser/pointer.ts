import { least } from 'd3-array';
import type { PointerTarget } from '../draw/pen.ts';
import { findPlotValue } from '../draw/plots.ts';
import { buildViewport, parseSubject, type PageSubject } from '../draw/view.ts';
import { joinMarkup } from '../markup.ts';
import { printAmount, printInstant } from '../wording.ts';
import { describeSubject, writeLines } from './details.ts';
import type { Viewer } from './viewer.ts';

/** The pointer finds a line that is at most this many pixels away. */
const reach = 6;
const seriesMax = 12;

/** A click selects. Hovering shows details, and a line at the same time through the diagram and all plots. */
export function connectPointer(viewer: Viewer): void {
  const { surface, figure } = viewer;
  const [tip, hair] = ['tip', 'hair'].map((className) =>
    figure.appendChild(Object.assign(document.createElement('div'), { className, hidden: true })),
  ) as [HTMLDivElement, HTMLDivElement];
  const hide = (): void => {
    tip.hidden = true;
    hair.hidden = true;
  };
  surface.addEventListener('click', (event) => {
    viewer.choose(findSubject(viewer, event));
    hide();
  });
  surface.addEventListener('pointerleave', hide);
  document.addEventListener('keydown', hide);
  surface.addEventListener('pointermove', (event) => {
    const viewport = buildViewport(viewer.view);
    const x = event.clientX - surface.getBoundingClientRect().left;
    if (event.buttons !== 0 || x < viewport.left - reach || x > viewport.right) return hide();
    const subject = findSubject(viewer, event);
    const lines = subject
      ? describeSubject(viewer.timeline, subject)
      : readPlot(viewer, event, viewport.toTime(x));
    surface.classList.toggle('points', subject !== null);
    tip.innerHTML = joinMarkup(writeLines(lines));
    // The panel already describes the selected thing.
    const { selected } = viewer.view;
    tip.hidden = subject !== null && subject.list === selected?.list && subject.index === selected.index;
    hair.hidden = false;
    const { clientWidth, clientHeight } = document.documentElement;
    const isLow = event.clientY + tip.offsetHeight + 24 > clientHeight;
    tip.style.left = `${Math.max(0, Math.min(event.clientX + 14, clientWidth - tip.offsetWidth - 8))}px`;
    tip.style.top = `${event.clientY + (isLow ? -tip.offsetHeight - 12 : 18)}px`;
    hair.style.left = `${x}px`;
    hair.style.top = `${surface.offsetTop}px`;
    hair.style.height = `${surface.offsetHeight}px`;
  });
}

/** A label wins over a line, and a line over a band. */
function findSubject({ surface, targets }: Viewer, { clientX, clientY }: MouseEvent): PageSubject | null {
  const element = findUnderPointer(clientX, clientY, '[data-subject]');
  const named = element ? parseSubject(element.dataset['subject']!) : null;
  if (element?.matches('.flag')) return named;
  const { left, top } = surface.querySelector('.diagram')!.getBoundingClientRect();
  const measure = (target: PointerTarget): number => measureDistance(target, clientX - left, clientY - top);
  const nearest = least(targets, measure);
  return nearest && measure(nearest) <= reach ? nearest.subject : named;
}

function findUnderPointer(x: number, y: number, selector: string): HTMLElement | null {
  const found = document.elementsFromPoint(x, y).map((element) => element.closest<HTMLElement>(selector));
  return found.find((element) => element !== null) ?? null;
}

function measureDistance({ from, to }: PointerTarget, x: number, y: number): number {
  const [dx, dy] = [to[0] - from[0], to[1] - from[1]];
  const along = ((x - from[0]) * dx + (y - from[1]) * dy) / (dx * dx + dy * dy || 1);
  const part = Math.max(0, Math.min(1, along));
  const distance = Math.hypot(x - from[0] - part * dx, y - from[1] - part * dy);
  // Lines end in marks, and the mark is the smaller target.
  return dx === 0 && dy === 0 ? distance - 3 : distance;
}

/** Returns the time, and over a plot also its values then. */
function readPlot({ surface, timeline }: Viewer, { clientX, clientY }: MouseEvent, ms: number): string[] {
  const index = [...surface.querySelectorAll('.plot')].indexOf(findUnderPointer(clientX, clientY, '.plot')!);
  const plot = timeline.plots[index];
  if (plot === undefined) return [printInstant(ms)];
  const values = plot.series.map(({ name, points }) => ({ name, value: findPlotValue(points, ms) }));
  if (values.length > seriesMax) values.sort((a, b) => (b.value ?? -1) - (a.value ?? -1));
  const lines = values
    .slice(0, seriesMax)
    .map(
      ({ name, value }) => `${name}: ${value === null ? 'not known' : `${printAmount(value)} ${plot.unit}`}`,
    );
  return [printInstant(ms), ...lines];
}
