/**
 * The map of a busy cluster. The boxes show the values of keys, but each node is read at another moment, and under a
 * hundred writes a second those values contradict each other and the positions beside them. So the dashboard shows no
 * values: everything about the present comes from one snapshot, and the graphs from those before it.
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

/** The nodes get their rows first, then the costs, a small graph and the faults. Graphs and events share the rest. */
export const dashboardView: View = (scene, { columns, rows }) => {
  const { snapshot, glyphs } = scene;
  const costs = [rule('what it costs', columns, glyphs), ...listCosts(scene)];
  // Many nodes stand side by side before they push the other parts out, but they get more than half of the screen.
  const below = costs.length + minGraphRows + (rows >= 30 ? 4 * minEventRows : 0);
  const table = drawNodes(scene, { columns, rows: Math.max(Math.ceil(rows * 0.6), rows - below) });
  const otherFaults = snapshot.faults.filter((fault) => !table.faults.includes(fault));
  const faults = faultLines({ ...scene, snapshot: { ...snapshot, faults: otherFaults } }, columns - 1);
  const faultRows = Math.max(
    0,
    Math.min(maxFaultRows, rows - table.lines.length - costs.length - minGraphRows),
  );
  const top = [...table.lines, ...faults.slice(0, faultRows).map((line): Line => [' ', ...line])];

  const left = rows - top.length - costs.length;
  const wanted = Math.min(maxGraphRows, left - minEventRows, Math.ceil(left * 0.6));
  const graphRows = left < minGraphRows ? 0 : Math.max(minGraphRows, wanted);
  const graphs = graphRows === 0 ? [] : drawGraphs(scene, { columns, rows: graphRows });
  const events = drawEvents(scene, { columns, rows: left - graphRows });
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
