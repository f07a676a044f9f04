import type { NodeView } from '../../../model/snapshot.ts';
import { bucketMs } from '../history.ts';
import { beside, widthOfLine, type Line, type Span } from '../../text/line.ts';
import { screenColumnsOf } from '../../text/replica-columns.ts';
import { cellOf, roleOf, shortBytes, wireOf } from '../node-words.ts';
import type { Scene, Size } from '../scene.ts';
import { visibleNodes, windowAround } from '../selection.ts';
import { peakOf, sparkline } from '../sparkline.ts';
import { tableLines, widthOfColumns, type Column } from '../table.ts';
import { body, type ViewBody, type View } from '../view.ts';
import { eventLines } from './events.ts';
import { faultLines } from './faults.ts';
import { matrixLines } from './links.ts';
import { rule } from './rule.ts';

/** A table with a row for each node. Links, faults and events follow if there is room. */
export const overviewView: View = (scene, { columns, rows }) => {
  const { state } = scene;
  const nodes = visibleNodes(scene);
  const wanted = nodes.length + 1;
  // The part below the table is useful only with at least five lines.
  const room = rows < 12 ? rows : Math.min(wanted, rows - 5);
  const selected = nodes.findIndex(({ id }) => id === state.selected);
  const shown = windowAround(nodes, room - 1, Math.max(0, selected));
  const { lines, buckets } = nodeTable(scene, nodes, shown.items, columns);
  const part = `${shown.from + 1} to ${shown.from + shown.items.length} of ${nodes.length}`;
  const below = rows - lines.length - 1;
  const rest = below < 3 ? [] : lowerHalf(scene, { columns, rows: below });
  const all = [...lines, ...(rest.length > 0 ? [[]] : []), ...rest];
  return { ...body(all, shown.items.length < nodes.length ? part : ''), buckets };
};

function nodeTable(
  scene: Scene,
  all: readonly NodeView[],
  shown: readonly NodeView[],
  width: number,
): Pick<ViewBody, 'lines' | 'buckets'> {
  const { glyphs, history, state } = scene;
  const columns = columnsFor(scene, all, width);
  // The mark of the selected node and the gaps take four characters.
  const left = width - widthOfColumns(columns, all, glyphs.more) - 4;
  const buckets = Math.min(120, left);
  const lags = (id: string): readonly (number | null)[] => (history.lag.get(id) ?? []).slice(-buckets);
  const peak = peakOf(all.map(({ id }) => lags(id)));
  const spark: Column<NodeView> = {
    title: sparkTitle(Math.round((buckets * bucketMs) / 1000), peak, buckets),
    width: buckets,
    cell: ({ id }): Span => {
      const text = sparkline(lags(id), peak, glyphs);
      return (lags(id).at(-1) ?? 0) > 0 ? ['caution', text] : ['dim', text];
    },
  };
  const mark: Column<NodeView> = {
    title: ' ',
    cell: ({ id }): Span => (id === state.selected ? ['bold', glyphs.selected] : ' '),
  };
  const isWide = left >= 10 && scene.kind.descriptor.leaderPer === 'shard';
  const lines = tableLines([mark, ...columns, ...(isWide ? [spark] : [])], shown, glyphs.more);
  return { lines, buckets: isWide ? buckets : 0 };
}

/** The numbers of the shards whose writes the node takes. */
function shardsWrittenAt({ id }: NodeView, { snapshot, others }: Scene): Span {
  const own = [snapshot, ...others].flatMap(({ health }, shard) =>
    health.shards[0]!.writers.includes(id) ? [shard] : [],
  );
  return own.length === 0 ? ['dim', '-'] : own.join(',');
}

/** The longest title that fits above the sparkline. */
function sparkTitle(seconds: number, peak: number, width: number): string {
  const forms = [
    `lag, last ${seconds}s, peak ${peak} behind`,
    `lag ${seconds}s, peak ${peak}`,
    `lag ${seconds}s`,
  ];
  return forms.find((form) => form.length <= width) ?? 'lag';
}

/**
 * The columns that fit, the most important ones first. Some room stays free for a short sparkline, which is more useful
 * than the last columns.
 */
function columnsFor(scene: Scene, nodes: readonly NodeView[], width: number): readonly Column<NodeView>[] {
  const text = (value: number | null): Span => (value === null ? ['dim', '?'] : String(value));
  const ofMode = screenColumnsOf(scene.kind.descriptor).map((column) => ({
    ...column,
    title: column.title.toLowerCase(),
    cell: (node: NodeView) => cellOf(column, node, scene),
  }));
  const always: Column<NodeView>[] = [
    { title: 'node', cell: ({ id }): Span => ['bold', id] },
    { title: 'role', width: 13, cell: (node) => roleOf(node, scene) },
    ...ofMode.filter(({ isExtra }) => !isExtra),
  ];
  const { others } = scene;
  const isPlaced = nodes.some(({ region }) => region !== null);
  const more: Column<NodeView>[] = [
    ...(others.length > 0
      ? [{ title: 'leader of', cell: (node: NodeView): Span => shardsWrittenAt(node, scene) }]
      : []),
    ...(isPlaced ? [{ title: 'region', cell: ({ region }: NodeView): Span => region ?? ['dim', '-'] }] : []),
    ...(scene.kind.descriptor.leaderPer === 'shard'
      ? [{ title: 'link', cell: (node: NodeView): Span => wireOf(node, scene) }]
      : []),
    ...ofMode.filter(({ isExtra }) => isExtra),
    { title: 'keys', right: true, cell: ({ keys }) => text(keys) },
    {
      title: 'waiting',
      right: true,
      cell: ({ pending }): Span => (pending === 0 ? ['dim', '-'] : text(pending)),
    },
    ...listProcessColumns(scene),
  ];
  const chosen = [...always];
  for (const column of more) {
    const needs = widthOfColumns([...chosen, column], nodes, '') + 14;
    if (needs <= width) chosen.push(column);
  }
  return chosen;
}

/** Real servers do not report their memory, and replab does not know the processes of attached ones. */
function listProcessColumns({ snapshot: { nodes } }: Scene): readonly Column<NodeView>[] {
  const cells = {
    memory: ({ memory }: NodeView) => (memory === null ? '?' : shortBytes(Math.round(memory / 1e7) * 1e7)),
    pid: ({ pid }: NodeView) => String(pid ?? '-'),
  };
  return (['memory', 'pid'] as const)
    .filter((title) => nodes.some((node) => node[title] !== null))
    .map((title) => ({ title, right: true, cell: (node) => ['dim', cells[title](node)] }));
}

/**
 * On a wide screen, links and faults are at the left of the events. On a narrow one, the faults are above the events.
 */
function lowerHalf(scene: Scene, { columns, rows }: Size): readonly Line[] {
  const { snapshot, glyphs } = scene;
  const few = snapshot.nodes.length <= 12 && rows > snapshot.nodes.length + 4;
  if (columns >= 100 && few) {
    const matrix = matrixLines(scene, { columns: 48, rows });
    const width = Math.min(Math.max(...matrix.map((line) => widthOfLine(line)), 34), 48);
    const faults = faultLines(scene, width).slice(0, rows - matrix.length - 2);
    const left = [
      rule('links: from row to column', width, glyphs),
      ...matrix,
      ...(faults.length > 0 ? [[], ...faults] : []),
    ];
    const right = columns - width - 2;
    const events = eventLines(scene, { columns: right, rows: rows - 1 }, 0);
    return beside(left.slice(0, rows), width, [rule('events', right, glyphs), ...events.lines], glyphs.more);
  }
  const faults = faultLines(scene, columns).slice(0, Math.max(1, Math.min(3, rows - 4)));
  const above = faults.length === 0 ? [] : [...faults];
  const events = eventLines(scene, { columns, rows: rows - above.length - 1 }, 0);
  return [...above, rule('events', columns, glyphs), ...events.lines];
}
