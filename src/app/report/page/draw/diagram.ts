import { tag, type Markup } from '../markup.ts';
import { finalReadsLane } from '../page-data.ts';
import { printCount } from '../wording.ts';
import { drawStates, drawTroubles, tintTroubles } from './bands.ts';
import { chooseVisible, type VisibleItems } from './visible.ts';
import {
  drawFlag,
  findFlagTop,
  fitLabel,
  flagPriorities,
  placeFlags,
  type LaneFlag,
  type PlacedFlag,
} from './flags.ts';
import { collectFlags } from './lane-flags.ts';
import { fitRows, laneRowsMax, stackLanes, type DiagramRows } from './lane-heights.ts';
import { Pen, type PointerTarget } from './pen.ts';
import { drawSheet } from './ruler.ts';
import type { FigureView, Viewport } from './view.ts';
import {
  drawContradictionLines,
  drawCrowds,
  drawEventMarks,
  drawMessageLines,
  drawOperationLines,
  type Easel,
} from './traffic.ts';

export interface DrawnDiagram {
  readonly svg: Markup;
  readonly rows: DiagramRows;
  readonly height: number;
  /** The number of labels without room. */
  readonly unlabelled: number;
  readonly targets: readonly PointerTarget[];
  /** Sentences that say what is in view, and what is not drawn one by one. */
  readonly caption: string;
}

export function drawDiagram(view: FigureView, viewport: Viewport, keptRows?: DiagramRows): DrawnDiagram {
  const { timeline } = view;
  const visible = chooseVisible(view, viewport);
  const wanted = collectFlags(view, viewport, visible);
  const troubles = drawTroubles(timeline, viewport);
  const rows = keptRows
    ? { ...keptRows, troubles: Math.max(troubles.rows, keptRows.troubles) }
    : fitRows(view, troubles.rows, countRows(view, viewport, visible, wanted));
  const flags = wanted.map((ofLane, lane) => placeFlags(ofLane, viewport, rows.lanes[lane]!));
  const { laneYs, flagYs, height } = stackLanes(timeline, rows);

  const easel = { timeline, viewport, visible, laneYs, pen: new Pen(viewport), frontPen: new Pen(viewport) };
  drawCrowds(easel);
  drawMessageLines(easel);
  drawContradictionLines(easel);
  drawOperationLines(easel);
  drawEventMarks(easel);
  for (const [lane, ofLane] of flags.entries()) drawPoles(easel.pen, ofLane, laneYs[lane]!, flagYs[lane]!);

  const states = drawStates(timeline, viewport, laneYs);
  const isFollowing = visible.followedOperations.size + visible.followedMessages.size > 0;
  const svg = drawSheet(
    { style: `diagram${isFollowing ? ' following' : ''}`, title: 'Space-time diagram', height },
    view,
    tintTroubles(timeline, viewport, 0, height),
    troubles.bars,
    states.map(({ bar }) => bar),
    drawLanes(easel),
    tag('g', { class: 'back' }, easel.pen.finish()),
    states.map(({ words }) => words),
    tag('g', { class: 'front' }, easel.frontPen.finish()),
    flags.map((ofLane, lane) =>
      tag(
        'g',
        { 'data-lane': timeline.lanes[lane]?.name ?? null },
        ofLane.map((flag) => drawFlag(flag, flagYs[lane]!)),
      ),
    ),
  );
  const [asked, placed] = [wanted, flags].map(
    (all) => all.flat().filter(({ priority }) => priority > flagPriorities.filler).length,
  );
  const targets = [...easel.frontPen.targets, ...easel.pen.targets];
  const unlabelled = asked! - placed!;
  return { svg, rows, height, unlabelled, targets, caption: writeCaption(view, visible, unlabelled) };
}

/** Returns the rows that each lane would take. A crowd has few labels, but its nodes need rows for them after a zoom. */
function countRows(
  { timeline }: FigureView,
  viewport: Viewport,
  visible: VisibleItems,
  flags: readonly LaneFlag[][],
): number[] {
  const isCrowded = visible.operations.crowd.length > 0;
  const used = new Set([
    ...timeline.operations.filter(({ fromMs, toMs }) => viewport.shows(fromMs, toMs)).map(({ lane }) => lane),
    ...timeline.messages
      .filter(({ sentMs, arrivedMs }) => viewport.shows(sentMs, arrivedMs))
      .flatMap(({ from, to }) => [from, to]),
    ...visible.events.single.map((i) => timeline.events[i]!.lane ?? timeline.lanes.length),
  ]);
  return flags.map((ofLane, lane) =>
    timeline.lanes[lane]?.kind !== 'node' && !used.has(lane)
      ? 0
      : Math.max(
          isCrowded && timeline.lanes[lane]?.kind === 'node' ? 2 : 1,
          ...placeFlags(ofLane, viewport, isCrowded ? 2 : laneRowsMax).map(({ row }) => row + 1),
        ),
  );
}

function drawLanes({ timeline, viewport, laneYs }: Easel): Markup[] {
  return [...timeline.lanes, { name: 'cluster', kind: 'cluster' }].flatMap(({ name, kind }, lane) => {
    const y = laneYs[lane]!;
    if (y < 0) return [];
    return tag(
      'g',
      { class: `lane ${kind}` },
      tag('line', { x1: viewport.left, x2: viewport.right, y1: y, y2: y }),
      tag('text', { x: viewport.left - 10, y: y + 4 }, fitLabel(name, (viewport.left - 13) * 0.92)),
    );
  });
}

function drawPoles(pen: Pen, flags: readonly PlacedFlag[], laneY: number, flagY: number): void {
  for (const flag of flags) pen.line('pole', [flag.x, laneY - 4], [flag.x, findFlagTop(flag, flagY) + 8]);
}

function writeCaption(
  { timeline, hiddenClasses }: FigureView,
  { operations, messages, events }: VisibleItems,
  unlabelled: number,
): string {
  const [ofOperations, ofMessages] = [operations, messages].map(({ single, crowd }) =>
    crowd.length > 0 ? crowd : single,
  );
  const finalLane = timeline.lanes.findIndex(({ name }) => name === finalReadsLane);
  const finals = ofOperations!.filter((i) => timeline.operations[i]!.lane === finalLane).length;
  const andFinals = finals === 0 ? '' : `, ${printCount(finals, 'final read')}`;
  const crowds = [operations.crowd.length > 0 && 'operations', messages.crowd.length > 0 && 'sent messages'];
  const hidden = timeline.messageClasses.filter((_, i) => hiddenClasses.has(i)).map(({ name }) => name);
  const counted = crowds.filter(Boolean).join(' and ');
  return [
    `In view: ${printCount(ofOperations!.length - finals, 'operation')}${andFinals} and ${printCount(ofMessages!.length, 'message')}.`,
    counted !== '' &&
      `They are too many to draw one by one, so the bars on a lane count its ${counted}: from the foot, lost ones (red), refused, unknown or late ones (amber) and the rest. Marks show only a sample.`,
    hidden.length > 0 && `Hidden messages: ${hidden.join(', ')}.`,
    events.crowd.length > 0 &&
      `${printCount(events.crowd.length - events.single.length, 'event')} not drawn.`,
    unlabelled > 0 && `There is no room for ${printCount(unlabelled, 'label')}.`,
  ]
    .filter(Boolean)
    .join(' ');
}
