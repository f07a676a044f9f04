/**
 * The table of nodes. It gives each follower's distance from the leader, and not the end of its log: the nodes are probed
 * one after the other, so that end can be ahead of that which the leader reported a moment before.
 *
 *     ›n1  ★ leader                                       log ends at 1362
 *      n2  ○ follower              0         ···········  matches up to 1359
 *     ╌╌ ✕ partition n1,n2/n3, for 4s ╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌
 *      n3  ○ follower   ◄ 366 behind  ~4.0s  ···▂▂▃▃▄▅▅▆  matches up to 996
 */
import { wholeUnits } from '../../../lib/duration.ts';
import { pluralOf } from '../../../lib/text.ts';
import type { FaultView, NodeView } from '../../../model/snapshot.ts';
import { ordinaryLagMs } from '../../../replication/status/observer.ts';
import { bucketMs } from '../history.ts';
import { beside, fit, safe, spanText, widthOf, widthOfLine, type Line, type Span } from '../../text/line.ts';
import type { Scene, Size } from '../scene.ts';
import { visibleNodes, windowAround } from '../selection.ts';
import { peakOf } from '../sparkline.ts';
import { drawBarRow, flagLags, listRates, paintBars, type Series } from './graphs.ts';
import { formatLagTime, lagUnitOf, measureLag, minScaleOf } from './lag.ts';
import { describeLag, describeState, listDataFacts, summarizeNode } from './node-cells.ts';

/** A row is a node, or the line between two sides of a partition. */
type Row = { readonly node: NodeView } | { readonly fault: FaultView | undefined };

const widths = { id: 4, state: 14, lag: 15, time: 6, minGraph: 8, minData: 25 } as const;
const fixedWidth = 1 + widths.id + widths.state + widths.lag + 1 + widths.time + 2;
/** A pane narrower than this has only the name of each node, its sign, and the most important word. */
const minTableWidth = fixedWidth + 12;
const minPaneWidth = 14;

export interface NodeTable {
  readonly lines: readonly Line[];
  /** The faults that the lines between sides name. */
  readonly faults: readonly FaultView[];
  /** Says which part is visible, if not all nodes are. */
  readonly note: string;
}

/** If the nodes do not fit below each other, they stand in several panes side by side. */
export function drawNodes(scene: Scene, { columns, rows }: Size): NodeTable {
  const all = listRows(scene);
  const maxPanes = Math.floor((columns + 2) / (minPaneWidth + 2));
  const panes = Math.max(1, Math.min(maxPanes, Math.ceil(all.length / (rows - 1))));
  const width = Math.floor((columns + 2) / panes) - 2;
  const selected = all.findIndex((row) => 'node' in row && row.node.id === scene.state.selected);
  const shown = windowAround(all, panes * (rows - 1), Math.max(0, selected)).items;
  const height = Math.ceil(shown.length / panes);

  const buckets = Math.min(60, Math.floor((width - fixedWidth - widths.minData) / (width > 100 ? 2 : 1)) - 2);
  const graph = createGraph(scene, buckets < widths.minGraph ? 0 : buckets);
  const drawRow = (row: Row): Line => {
    if ('fault' in row) return drawDivider(row.fault, width, scene);
    return width < minTableWidth
      ? drawBrief(row.node, width, scene)
      : drawNode(row.node, width, graph, scene);
  };
  let lines: readonly Line[] = [];
  for (let pane = 0; pane < panes; pane += 1) {
    const own = shown.slice(pane * height, (pane + 1) * height).map(drawRow);
    const block = [drawTitles(scene, width, graph.buckets), ...own];
    lines = pane === 0 ? block : beside(lines, pane * (width + 2) - 2, block, scene.glyphs.more);
  }

  const countNodes = (list: readonly Row[]): number => list.filter((row) => 'node' in row).length;
  return {
    lines,
    faults: width < minTableWidth ? [] : shown.flatMap((row) => ('fault' in row ? (row.fault ?? []) : [])),
    note: shown.length < all.length ? `${countNodes(shown)} of ${countNodes(all)} nodes` : '',
  };
}

function listRows(scene: Scene): readonly Row[] {
  const { wires, snapshot } = scene;
  const rows: Row[] = [];
  let above: NodeView | undefined;
  for (const node of visibleNodes(scene)) {
    const side = wires.groups.find((group) => group.includes(node.id))!;
    if (above !== undefined && !side.includes(above.id)) {
      const [cause] = [...wires.cutBy(above.id, node.id), ...wires.cutBy(node.id, above.id)];
      rows.push({ fault: snapshot.faults.find(({ id }) => id === cause) });
    }
    rows.push({ node });
    above = node;
  }
  return rows;
}

function drawDivider(fault: FaultView | undefined, width: number, scene: Scene): Line {
  const { glyphs, ascii, nowMs } = scene;
  const isNamed = fault !== undefined && width >= minTableWidth;
  const cause = isNamed
    ? `${fault.id} ${safe(fault.text, ascii)}, for ${wholeUnits(nowMs - fault.sinceMs)}`
    : 'cut';
  const head = `${glyphs.box.dashed.repeat(2)} ${glyphs.cut} ${cause} `;
  return [['bad', head + glyphs.box.dashed.repeat(Math.max(0, width - widthOf(head)))]];
}

function drawTitles(scene: Scene, width: number, buckets: number): Line {
  const unit = lagUnitOf(scene);
  const lag = unit === undefined ? 'missed writes' : `lag in ${pluralOf(unit)}`;
  if (width < minTableWidth)
    return [['dim', ` ${'node'.padEnd(widths.id + 2)}${unit === undefined ? 'missed' : 'lag'}`]];
  const left = ` ${'node'.padEnd(widths.id + 2)}${'state'.padEnd(widths.state - 2)}`;
  const graph = buckets === 0 ? '' : `last ${Math.round((buckets * bucketMs) / 1000)}s`.padEnd(buckets + 2);
  // `lag in transactions` is wider than its column.
  const lags = `${lag} ${'time'.padStart(widths.time)}  `;
  return [
    ['dim', `${left.slice(0, fixedWidth - lags.length).padEnd(fixedWidth - lags.length)}${lags}${graph}data`],
  ];
}

interface Graph {
  readonly buckets: number;
  draw(node: NodeView): Line;
}

/** The small graphs of all nodes have one scale. They lack the two highest bars, which would touch the graph above. */
function createGraph(scene: Scene, buckets: number): Graph {
  const { history, snapshot, glyphs } = scene;
  const lagsOf = ({ id }: NodeView): Series =>
    Array.from({ length: buckets }, (_, i) => history.lag.get(id)?.at(i - buckets) ?? null);
  const peak = Math.max(minScaleOf(scene), peakOf(snapshot.nodes.map(lagsOf)));
  const rates = listRates(scene, buckets);
  const lowGlyphs = { ...glyphs, bars: glyphs.bars.slice(0, -2) };
  const draw = (node: NodeView): Line => {
    const lags = lagsOf(node);
    return paintBars(drawBarRow(lags, peak, lowGlyphs), flagLags(lags, rates, scene));
  };
  return { buckets, draw };
}

function drawNode(node: NodeView, width: number, graph: Graph, scene: Scene): Line {
  const { more, dot } = scene.glyphs;
  const lag = measureLag(node, scene);
  const paint = lag.ms >= ordinaryLagMs ? 'caution' : 'dim';
  const time = lag.amount === 0 || (lag.amount === null && lag.ms === 0) ? '' : formatLagTime(lag);
  const line: Span[] = [
    drawName(node, scene),
    fitSpan(describeState(node, scene), widths.state, more),
    [paint, `${fit(describeLag(node, scene), widths.lag, more, true)} ${time.padStart(widths.time)}  `],
    ...(graph.buckets === 0 ? [] : [...graph.draw(node), '  ']),
  ];
  const [first, ...others] = listDataFacts(node, scene);
  line.push(first!);
  for (const fact of others)
    if (widthOfLine([...line, ' . ', fact]) <= width) line.push(['dim', ` ${dot} `], fact);
  return line;
}

function drawBrief(node: NodeView, width: number, scene: Scene): Line {
  return [
    drawName(node, scene),
    fitSpan(summarizeNode(node, scene), width - widths.id - 1, scene.glyphs.more),
  ];
}

function drawName({ id }: NodeView, { state, glyphs }: Scene): Span {
  return ['bold', `${id === state.selected ? glyphs.selected : ' '}${id.padEnd(widths.id)}`];
}

function fitSpan(span: Span, width: number, mark: string): Span {
  const text = fit(spanText(span), width, mark);
  return typeof span === 'string' ? text : [span[0], text];
}
