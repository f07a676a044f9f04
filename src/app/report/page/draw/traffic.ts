import { quantile, sum } from 'd3-array';
import type { PageMessage, Timeline } from '../page-data.ts';
import type { VisibleItems } from './visible.ts';
import { findTurn, styleOperation } from './lane-flags.ts';
import type { PixelPoint } from './path-text.ts';
import type { Pen } from './pen.ts';
import { clampToViewport, type Viewport } from './view.ts';

/** The parts of a diagram share this while they are drawn. */
export interface Easel {
  readonly timeline: Timeline;
  readonly viewport: Viewport;
  readonly visible: VisibleItems;
  /** The height of each lane's line; the last is that of the whole cluster. */
  readonly laneYs: readonly number[];
  readonly pen: Pen;
  /** Draws the followed things, above the others. */
  readonly frontPen: Pen;
}

export function drawMessageLines({ timeline, viewport, visible, laneYs, pen, frontPen }: Easel): void {
  for (const index of visible.messages.single) {
    const message = timeline.messages[index]!;
    const from: PixelPoint = [viewport.toX(message.sentMs), laneYs[message.from]!];
    // Messages that carry an operation matter most, so the others are paler.
    const isPale = message.operations.length === 0 && message.fate !== 'lost';
    const telling = message.label ? ` telling is-${message.label.tone}` : '';
    const style = `message ${message.fate}${isPale ? ' pale' : ''}${telling}`;
    const subject = { list: 'messages', index } as const;
    const own = visible.followedMessages.has(index) ? frontPen : pen;
    const toY = laneYs[message.to]!;
    const { arrivedMs } = message;
    if (arrivedMs !== null && viewport.shows(arrivedMs, null)) {
      own.arrow(style, from, [viewport.toX(arrivedMs), toY], subject);
      continue;
    }
    // A line without an arrival in view stops just before its receiver, so that it cannot seem to aim at another lane.
    const shortY = toY > from[1] ? toY - 10 : toY + 22;
    const end: PixelPoint = [
      arrivedMs === null ? from[0] + Math.abs(shortY - from[1]) / 5 : viewport.right,
      shortY,
    ];
    own.line(style, from, end, subject);
    if (arrivedMs === null) own.mark(`${style} end`, chooseEndMark(message), end);
  }
}

function chooseEndMark({ fate: outcome }: PageMessage): 'cross' | 'pause' | 'dot' {
  if (outcome === 'lost') return 'cross';
  return outcome === 'held' ? 'pause' : 'dot';
}

export function drawOperationLines({ timeline, viewport, visible, laneYs, pen, frontPen }: Easel): void {
  for (const index of visible.operations.single) {
    const operation = timeline.operations[index]!;
    const { lane, node, fromMs, toMs, kind, loss } = operation;
    const isFollowed = visible.followedOperations.has(index);
    const own = isFollowed ? frontPen : pen;
    const style = styleOperation(operation);
    const subject = { list: 'operations', index } as const;
    const start: PixelPoint = [viewport.toX(fromMs), laneYs[lane]!];
    const end: PixelPoint = [viewport.toX(toMs ?? fromMs), start[1]];
    if (node !== null) {
      const [arrives, leaves] = findTurn(operation, viewport);
      const y = laneYs[node]!;
      if (operation.isRequestLost === true) {
        const stop: PixelPoint = [arrives, start[1] + 26];
        own.line('message lost', start, stop, subject);
        own.mark('message lost end', 'cross', stop);
      } else if (isFollowed || visible.operations.crowd.length === 0) {
        own.arrow(`request ${style}`, start, [arrives, y], subject);
        if (typeof operation.answeredMs === 'number')
          own.arrow(`request reply ${style}`, [leaves, y], end, subject);
        else if (toMs !== null) own.wedge(`untimed ${style}`, [arrives, y], end);
      }
      if (loss !== null) own.mark('mark gone', 'bigCross', [arrives, y], subject);
    }
    own.line(`duration ${style}`, start, end, subject);
    if (loss === null) own.mark(`mark ${style}`, kind === 'write' ? 'square' : 'dot', start, subject);
    else own.mark('mark gone', 'bigCross', start, subject);
  }
}

/** Rings the operations of each contradiction, and joins them. */
export function drawContradictionLines({ timeline, viewport, visible, laneYs, pen, frontPen }: Easel): void {
  const drawn = new Set(visible.operations.single);
  for (const [index, { operations }] of timeline.contradictions.entries()) {
    const own = operations.every((i) => visible.followedOperations.has(i)) ? frontPen : pen;
    const points = operations
      .filter((i) => drawn.has(i) && visible.contradicting.get(i)?.includes(index))
      .map((i): PixelPoint => {
        const { fromMs, lane } = timeline.operations[i]!;
        return [viewport.toX(fromMs), laneYs[lane]!];
      })
      .toSorted((a, b) => a[0] - b[0]);
    for (const [i, point] of points.entries()) {
      own.mark('contradiction', 'ring', point);
      if (i > 0) own.line('contradiction link', points[i - 1]!, point, { list: 'contradictions', index });
    }
  }
}

export function drawEventMarks({ timeline, viewport, visible, laneYs, pen }: Easel): void {
  for (const index of visible.events.single) {
    const { lane, atMs, kind } = timeline.events[index]!;
    const at: PixelPoint = [viewport.toX(atMs), laneYs.at(lane ?? -1)!];
    pen.mark(`mark event ${kind}`, kind === 'detail' ? 'tick' : 'diamond', at, { list: 'events', index });
  }
}

const binWidth = 4;
const barHeightMax = 18;

/** Draws things that are too many as bars on their lanes. Troubled ones are at the foot of a bar. */
export function drawCrowds(easel: Easel): void {
  const { timeline, visible } = easel;
  drawCrowd(easel, visible.operations.crowd, ['gone', 'unknown', 'write'], (i) => {
    const { lane, fromMs, loss, outcome } = timeline.operations[i]!;
    return [lane, fromMs, loss === null ? (outcome === 'ok' ? 2 : 1) : 0];
  });
  drawCrowd(easel, visible.messages.crowd, ['lost', 'held', 'delivered'], (i) => {
    const { from, sentMs, fate: outcome } = timeline.messages[i]!;
    return [from, sentMs, outcome === 'lost' ? 0 : outcome === 'held' || outcome === 'delayed' ? 1 : 2];
  });
}

function drawCrowd(
  { viewport, laneYs, pen }: Easel,
  indexes: readonly number[],
  styles: readonly string[],
  locate: (i: number) => readonly [lane: number, ms: number, layer: number],
): void {
  if (indexes.length === 0) return;
  // With many lanes the bars are wider, so that their number stays bounded.
  const width = binWidth * Math.ceil(laneYs.length / 24);
  const bins = Math.ceil((viewport.right - viewport.left) / width);
  const counts = new Map<number, number[]>();
  for (const i of indexes) {
    const [lane, ms, layer] = locate(i);
    const bin = Math.min(
      bins - 1,
      Math.floor((clampToViewport(viewport, viewport.toX(ms)) - viewport.left) / width),
    );
    let layers = counts.get(lane * bins + bin);
    if (layers === undefined) counts.set(lane * bins + bin, (layers = [0, 0, 0]));
    layers[layer]! += 1;
  }
  // A few bursts must not flatten all other bars, so the highest twentieth gets the full height.
  const max = quantile(
    [...counts.values()].map((layers) => sum(layers)),
    0.95,
  )!;
  for (const [cell, layers] of counts) {
    let y = laneYs[Math.floor(cell / bins)]!;
    for (const [layer, amount] of layers.entries()) {
      if (amount === 0) continue;
      const height = Math.max(2, Math.round((amount / Math.max(max, sum(layers))) * barHeightMax));
      y -= height;
      pen.box(`crowd ${styles[layer]}`, [viewport.left + (cell % bins) * width, y], width - 1, height);
    }
  }
}
