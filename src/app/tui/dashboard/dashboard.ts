/**
 * Lays out the dashboard of `replab watch` in a terminal. From the top: a table of nodes, faults, graphs, what the lag costs
 * (such as stale reads), and events. If 4 of 40 rows go to the nodes and 3 to the costs, graphs get 20 and events 13.
 *
 * It is the view for a busy cluster. The other view draws nodes as boxes with the values of keys, but each node is read at
 * another moment, so under load those values contradict each other and the log positions. The dashboard shows no values:
 * everything about the present comes from one snapshot, and the graphs from those before it.
 */
import { eventRows } from '../event-rows.ts';
import type { Line } from '../line.ts';
import type { Scene, Size } from '../scene.ts';
import { body, type View } from '../view.ts';
import { drawEvent } from '../views/events.ts';
import { faultLines } from '../views/faults.ts';
import { rule } from '../views/rule.ts';
import { listCosts } from './costs.ts';
import { drawGraphs, minGraphRows } from './graphs.ts';
import { drawNodes } from './node-rows.ts';

const maxFaultRows = 3;
/** A title and two events. */
const minEventRows = 3;
const maxGraphRows = 26;
const nodeShareOfScreen = 0.6;
const graphShareOfRest = 0.6;
/** A screen of at least `minRows` keeps `extraRows` more free of nodes. */
const tallScreen = { minRows: 30, extraRows: 4 * minEventRows };

/** The nodes get their rows first, then the costs, a small graph and the faults. Graphs and events share the rest. */
export const dashboardView: View = (scene, { columns, rows }) => {
  const { snapshot, glyphs } = scene;
  const costs = [rule('what it costs', columns, glyphs), ...listCosts(scene)];

  // Nodes that need more than `maxNodeRows` are drawn side by side, so that they do not push the other parts out.
  const reservedRows = costs.length + minGraphRows + (rows >= tallScreen.minRows ? tallScreen.extraRows : 0);
  const maxNodeRows = Math.max(Math.ceil(rows * nodeShareOfScreen), rows - reservedRows);
  const table = drawNodes(scene, { columns, rows: maxNodeRows });

  // The table already names a partition between its sides, so that is not repeated.
  const otherFaults = snapshot.faults.filter((fault) => !table.faults.includes(fault));
  const faults = faultLines({ ...scene, snapshot: { ...snapshot, faults: otherFaults } }, columns - 1);
  const spareRows = rows - table.lines.length - costs.length - minGraphRows;
  const faultRows = Math.max(0, Math.min(maxFaultRows, spareRows));
  const top = [...table.lines, ...faults.slice(0, faultRows).map((line): Line => [' ', ...line])];

  const restRows = rows - top.length - costs.length;
  const wantedRows = Math.min(maxGraphRows, restRows - minEventRows, Math.ceil(restRows * graphShareOfRest));
  const graphRows = restRows < minGraphRows ? 0 : Math.max(minGraphRows, wantedRows);
  const graphs = graphRows === 0 ? [] : drawGraphs(scene, { columns, rows: graphRows });
  const events = drawEvents(scene, { columns, rows: restRows - graphRows });
  return body([...top, ...graphs, ...costs, ...events], table.note || 'd: boxes with values');
};

/** Leaves out conflicts, which come by the hundred and have a count among the costs. */
function drawEvents(scene: Scene, { columns, rows }: Size): readonly Line[] {
  if (rows < 2) return [];
  const events = scene.events.filter(({ name }) => name !== 'conflict');
  const lines = eventRows(events, '')
    .slice(1 - rows)
    .flatMap((row) => drawEvent(row, null, { columns, rows: 1 }, scene));
  return [rule('events', columns, scene.glyphs), ...lines];
}
