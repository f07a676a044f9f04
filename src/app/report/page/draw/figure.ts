import { tag, type Markup, type MarkupChild } from '../markup.ts';
import { drawDiagram, type DrawnDiagram } from './diagram.ts';
import type { DiagramRows } from './lane-heights.ts';
import { drawPlot } from './plots.ts';
import { drawRuler, drawSceneTitles, explainRuler } from './ruler.ts';
import { buildViewport, type FigureView } from './view.ts';

/** Draws the diagram and the plots on one axis. replab calls this when it writes a page, and the browser for each view. */
export function drawFigure(
  view: FigureView,
  keptRows?: DiagramRows,
  writeBelow = (plots: readonly Markup[]): MarkupChild => plots,
): { sheets: Markup } & DrawnDiagram {
  const viewport = buildViewport(view);
  const diagram = drawDiagram(view, viewport, keptRows);
  const plots = view.timeline.plots.map((plot) => drawPlot(plot, view, viewport));
  return {
    ...diagram,
    sheets: tag(
      'div',
      { class: 'sheets' },
      drawSceneTitles(view, viewport),
      drawRuler(view, viewport),
      diagram.svg,
      writeBelow(plots),
    ),
    caption: `${diagram.caption} ${explainRuler(view, viewport)}`.trim(),
  };
}
