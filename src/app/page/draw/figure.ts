import { tag, type Markup } from '../markup.ts';
import { drawDiagram, type DiagramRows, type DrawnDiagram } from './diagram.ts';
import { drawPlot } from './plots.ts';
import { drawRuler, drawSceneTitles, explainRuler } from './ruler.ts';
import { buildStage, type Sight } from './sight.ts';

/** Draws the diagram and the plots on one axis. replab calls this when it writes a page, and the browser for each view. */
export function drawFigure(sight: Sight, keptRows?: DiagramRows): { sheets: Markup } & DrawnDiagram {
  const stage = buildStage(sight);
  const diagram = drawDiagram(sight, stage, keptRows);
  const plots = sight.timeline.plots.map((plot) => drawPlot(plot, sight, stage));
  return {
    ...diagram,
    sheets: tag(
      'div',
      { class: 'sheets' },
      drawSceneTitles(sight, stage),
      drawRuler(sight, stage),
      diagram.svg,
      plots,
    ),
    caption: `${diagram.caption} ${explainRuler(sight, stage)}`.trim(),
  };
}
