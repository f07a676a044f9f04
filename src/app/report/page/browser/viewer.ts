import { select } from 'd3-selection';
import { zoom, zoomIdentity, type D3ZoomEvent } from 'd3-zoom';
import { drawDiagram } from '../draw/diagram.ts';
import { drawFigure } from '../draw/figure.ts';
import type { DiagramRows } from '../draw/lane-heights.ts';
import type { PointerTarget } from '../draw/pen.ts';
import { buildFirstView, buildViewport, type FigureView, type PageSubject } from '../draw/view.ts';
import { buildEvenAxis, buildStretchedAxis } from '../draw/time-axis.ts';
import { writeLegend } from '../legend.ts';
import { wholeRun } from '../scenes.ts';
import { joinMarkup, tag } from '../markup.ts';
import type { TimeRange, Timeline } from '../page-data.ts';
import { findSubjectRange, writeDetails } from './details.ts';

/** The state of one figure in the browser. Every change draws the figure again, at most once in a frame. */
export class Viewer {
  readonly root: HTMLElement;
  readonly timeline: Timeline;
  readonly figure = document.createElement('figure');
  /** Takes the keys and the pointer. Its contents are replaced for each view. */
  readonly surface: HTMLElement;
  view: FigureView;
  targets: readonly PointerTarget[] = [];
  /** An index into the scenes, or `wholeRun`. */
  scene = wholeRun;
  wantsStretch = true;
  readonly onDrawn: (() => void)[] = [];

  readonly #zoom = zoom<HTMLElement, unknown>();
  #rows: DiagramRows | null = null;
  #isDue = false;
  #hasNewSelection = false;

  constructor(root: HTMLElement, timeline: Timeline) {
    this.root = root;
    this.timeline = timeline;
    // A figure that is folded away may have no width yet.
    this.view = buildFirstView(timeline, buildEvenAxis(timeline), root.clientWidth || innerWidth);
    this.figure.innerHTML = joinMarkup([
      tag('div', { class: 'surface', tabindex: 0, role: 'application', 'aria-label': 'Diagram and plots' }),
      tag('aside', { class: 'details', 'aria-live': 'polite' }),
      tag('figcaption'),
    ]);
    this.surface = this.figure.querySelector('.surface')!;
    this.#zoom
      .filter(isZoomGesture)
      .wheelDelta(({ deltaY, deltaMode }: WheelEvent) =>
        Math.max(-0.5, Math.min(0.5, -deltaY * (deltaMode === 0 ? 0.02 : 0.2))),
      )
      .clickDistance(4)
      .on('zoom', ({ transform }: D3ZoomEvent<HTMLElement, unknown>) => {
        const { left, right } = buildViewport(this.view);
        const toShare = (x: number): number => (transform.invertX(x) - left) / (right - left);
        this.#change({ shares: [toShare(left), toShare(right)] });
      });
  }

  start(): void {
    this.root.querySelector('.still')!.replaceWith(this.figure);
    select(this.surface).call(this.#zoom).on('dblclick.zoom', null);
    this.showScene(this.scene);
    this.#draw();
    new ResizeObserver(() => {
      const width = this.root.clientWidth;
      if (width === this.view.width || width === 0) return;
      this.filter({ width });
      this.#showShares(...this.view.shares);
    }).observe(this.root);
  }

  /** A selection of another scene would dim all of this one, so it ends here. */
  openScene(scene: number): void {
    this.choose(null);
    this.showScene(scene);
  }

  showScene(scene: number): void {
    this.scene = scene;
    const range = this.timeline.scenes[scene] ?? this.timeline;
    this.filter({
      axis: this.wantsStretch ? buildStretchedAxis(this.timeline, range) : buildEvenAxis(range),
    });
    this.#showShares(0, 1);
  }

  toggleStretch(): void {
    const { fromMs, toMs } = buildViewport(this.view);
    this.wantsStretch = !this.wantsStretch;
    this.showScene(this.scene);
    this.#showShares(this.view.axis.toShare(fromMs), this.view.axis.toShare(toMs));
  }

  /** Changes something that can change the height of the lanes. */
  filter(change: Partial<FigureView>): void {
    this.#rows = null;
    this.#change(change);
  }

  zoomBy(factor: number): void {
    this.#zoom.scaleBy(select(this.surface), factor);
  }

  /** Moves the view by a part of its width. */
  panBy(part: number): void {
    const [from, to] = this.view.shares;
    this.#showShares(from + part * (to - from), to + part * (to - from));
  }

  choose(selected: PageSubject | null): void {
    this.#change({ selected });
    this.#hasNewSelection = selected !== null;
    this.figure.querySelector('.details')!.innerHTML = joinMarkup(
      selected && writeDetails(this.timeline, selected),
    );
  }

  /** Selects a thing, and moves the view to it if that is needed to see it. */
  reveal(subject: PageSubject): void {
    this.choose(subject);
    const range = findSubjectRange(this.timeline, subject);
    if (range === null) return;
    const viewport = buildViewport(this.view);
    const isInView = range.fromMs >= viewport.fromMs && range.toMs <= viewport.toMs;
    const isTiny = !this.view.axis.isStretched && viewport.toX(range.toMs) - viewport.toX(range.fromMs) < 12;
    if (!isInView || isTiny) this.showRange(range);
  }

  showRange({ fromMs, toMs }: TimeRange): void {
    const holds = (scene: TimeRange): boolean => scene.fromMs <= fromMs && toMs <= scene.toMs;
    const { scenes } = this.timeline;
    if (this.scene >= 0 && !holds(scenes[this.scene]!)) this.showScene(scenes.findIndex(holds));
    const { axis } = this.view;
    const marginMs = Math.max(5, (toMs - fromMs) * 0.4);
    const [from, to] = [axis.toShare(fromMs), axis.toShare(toMs)];
    const margin = Math.max((to - from) * 0.4, (axis.toShare(toMs + marginMs) - to) / 2);
    this.#showShares(from - margin, to + margin);
  }

  #showShares(from: number, to: number): void {
    const { left, right } = buildViewport(this.view);
    const { axis } = this.view;
    // The narrowest view is about a tenth of a millisecond.
    const scaleMax = Math.max(10, (axis.toMs(1) - axis.toMs(0)) * 10);
    const scale = Math.max(1, Math.min(scaleMax, 1 / (to - from)));
    const start = Math.max(0, Math.min(from, 1 - 1 / scale));
    const extent: [[number, number], [number, number]] = [
      [left, 0],
      [right, 0],
    ];
    this.#zoom.extent(extent).translateExtent(extent).scaleExtent([1, scaleMax]);
    const shift = left - scale * (left + start * (right - left));
    this.#zoom.transform(select(this.surface), zoomIdentity.translate(shift, 0).scale(scale));
  }

  #change(change: Partial<FigureView>): void {
    this.view = { ...this.view, ...change };
    if (this.#isDue) return;
    this.#isDue = true;
    this.surface.ariaBusy = 'true';
    requestAnimationFrame(() => {
      if (this.#isDue) this.#draw();
    });
  }

  #draw(): void {
    this.#isDue = false;
    if (this.#rows === null) {
      const whole: FigureView = { ...this.view, shares: [0, 1], selected: null };
      this.#rows = drawDiagram(whole, buildViewport(whole)).rows;
    }
    const { sheets, caption, targets } = drawFigure(this.view, this.#rows, (plots) => [
      writeLegend(this.view),
      plots,
    ]);
    this.surface.innerHTML = sheets.markup;
    this.surface.ariaBusy = 'false';
    this.figure.querySelector('figcaption')!.textContent = caption;
    this.targets = targets;
    for (const listener of this.onDrawn) listener();
    if (this.#hasNewSelection) this.#uncoverLanes();
    this.#hasNewSelection = false;
  }

  /** Scrolls until the lanes are between the axis and the panel. If they are too high for that, the selected label stays in view. */
  #uncoverLanes(): void {
    const measure = (selector: string): DOMRect | undefined =>
      this.figure.querySelector(selector)?.getBoundingClientRect();
    const [diagram, ruler, panel] = [measure('.diagram')!, measure('.ruler')!, measure('.details')!];
    const covered = diagram.bottom + panel.height + 8 - document.documentElement.clientHeight;
    const distance = Math.max(covered, Math.min(0, diagram.top - ruler.height));
    const labelTop = measure('.flag.followed')?.top ?? Infinity;
    scrollBy(0, Math.ceil(Math.min(distance, labelTop - ruler.height - 4)));
  }
}

/** A plain wheel and a single finger scroll the page. */
function isZoomGesture(event: MouseEvent | TouchEvent): boolean {
  if ('touches' in event) return event.touches.length > 1;
  return event.type === 'wheel' ? event.ctrlKey || event.metaKey : event.button === 0;
}
