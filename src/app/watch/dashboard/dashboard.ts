/**
 * Lays out the dashboard of `replab watch` in a terminal. From the top: a table of nodes, faults, what the lag costs (such
 * as stale reads), events, and graphs. If 4 of 40 rows go to the nodes and 3 to the costs, events get 14 and graphs 19.
 *
 * It is the view for a busy cluster. The other view draws nodes as boxes with the values of keys, but each node is read at
 * another moment, so under load those values contradict each other and the log positions. The dashboard shows no values:
 * everything about the present comes from one snapshot, and the graphs from those before it.
 */
import type { FaultView } from '../../../model/snapshot.ts';
import type { Line } from '../../text/line.ts';
import type { Scene, Size } from '../scene.ts';
import { body, type View } from '../view.ts';
import { drawEvent } from '../views/events.ts';
import { faultLines } from '../views/faults.ts';
import { rule } from '../views/rule.ts';
import { listCosts } from './costs.ts';
import { drawGraphs, minGraphRows } from './graphs.ts';
import { chooseNews } from './news.ts';
import { drawNodes } from './node-rows.ts';

const maxFaultRows = 3;
/** A title and two events. */
const minEventRows = 3;
/** The usual height of the costs with their title, and of one fault or line between the sides of a partition. */
const usualRows = { costs: 4, faults: 1 };
const maxGraphRows = 26;
const nodeShareOfScreen = 0.6;
const graphShareOfRest = 0.6;
/** A screen of at least `minRows` keeps `extraRows` more free of nodes. */
const tallScreen = { minRows: 30, extraRows: 3 * minEventRows };

/**
 * Rows of faults and costs come and go, and a graph that moves with them is hard to follow. So the graphs stand at the bottom,
 * their height depends only on the screen and the number of nodes, and the events take up every change.
 */
export const dashboardView: View = (scene, { columns, rows }) => {
  const { snapshot, glyphs } = scene;
  const planned = planRows(snapshot.nodes.length, rows);
  const table = drawNodes(scene, { columns, rows: planned.nodes });
  const costs = [rule('what it costs', columns, glyphs), ...listCosts(scene)];

  // The other parts take their rows from the rest, by priority: graphs, faults, and then events.
  let freeRows = rows - table.lines.length - costs.length;

  // On a crowded screen the present comes first, so the graphs shrink or go.
  const graphRows = Math.min(planned.graphs, freeRows);
  const graphs = graphRows < minGraphRows ? [] : drawGraphs(scene, { columns, rows: graphRows });
  freeRows = Math.max(0, freeRows - graphs.length);

  // The table already names a partition between its sides, so that is not repeated.
  const otherFaults = snapshot.faults.filter((fault) => !table.faults.includes(fault));
  const faults = drawFaults(scene, otherFaults, { columns, rows: freeRows });
  freeRows -= faults.length;

  const events = drawEvents(scene, { columns, rows: freeRows });
  return body(
    [...table.lines, ...faults, ...costs, ...events, ...graphs],
    table.note || 'd: boxes with values',
  );
};

/** The most rows for the table of nodes, and the rows of the graphs. */
function planRows(nodeCount: number, rows: number): { readonly nodes: number; readonly graphs: number } {
  // The table may take its share of the screen, or all that the other parts do not need, whichever is more.
  const extraRows = rows >= tallScreen.minRows ? tallScreen.extraRows : 0;
  const reservedRows = usualRows.costs + minEventRows + minGraphRows + extraRows;
  const maxTableRows = Math.max(Math.ceil(rows * nodeShareOfScreen), rows - reservedRows);

  // Nodes that need more rows are drawn in several panes side by side. Each pane has a row of titles.
  const panes = Math.ceil(nodeCount / (maxTableRows - 1));
  const tableRows = 1 + Math.ceil(nodeCount / panes);

  // Graphs and events share what is usually left.
  const restRows = rows - tableRows - usualRows.faults - usualRows.costs;
  const wantedRows = Math.min(maxGraphRows, restRows - minEventRows, Math.ceil(restRows * graphShareOfRest));
  return { nodes: maxTableRows, graphs: Math.max(minGraphRows, wantedRows) };
}

/** Faults share `rows` with the events, and leave them their minimum. Only the first fault goes before the events. */
function drawFaults(scene: Scene, faults: readonly FaultView[], { columns, rows }: Size): readonly Line[] {
  const faultRows = Math.min(maxFaultRows, rows, Math.max(1, rows - minEventRows));
  const lines = faultLines({ ...scene, snapshot: { ...scene.snapshot, faults } }, columns - 1);
  return lines.slice(0, faultRows).map((line): Line => [' ', ...line]);
}

/** Fills all of its rows, with blank lines if need be. */
function drawEvents(scene: Scene, { columns, rows }: Size): readonly Line[] {
  const lines: Line[] = [];
  if (rows >= 2) {
    lines.push(rule('events', columns, scene.glyphs));
    for (const row of chooseNews(scene.events, rows - 1))
      lines.push(...drawEvent(row, null, { columns, rows: 1 }, scene));
  }
  return Array.from({ length: rows }, (_, i) => lines[i] ?? []);
}
