import { tag, type Markup } from '../markup.ts';
import { printCount } from '../wording.ts';
import { bandHeight, drawStates, drawTroubles, tintTroubles } from './bands.ts';
import { chooseCast, type Cast } from './cast.ts';
import { drawFlag, findFlagTop, fitLabel, flagRowHeight, placeFlags, type PlacedFlag } from './flags.ts';
import { collectFlags } from './lane-flags.ts';
import { Pen, type PointerTarget } from './pen.ts';
import { drawSheet } from './ruler.ts';
import type { Sight, Stage } from './sight.ts';
import {
  drawContradictionLines,
  drawCrowds,
  drawEventMarks,
  drawMessageLines,
  drawOperationLines,
  type Easel,
} from './traffic.ts';

/** The rows that the labels take. A zoomed diagram keeps those of the whole, so that its lanes do not jump. */
export interface DiagramRows {
  readonly troubles: number;
  readonly lanes: readonly number[];
}

export interface DrawnDiagram {
  readonly svg: Markup;
  readonly rows: DiagramRows;
  readonly targets: readonly PointerTarget[];
  /** Sentences that say what is in view, and what is not drawn one by one. */
  readonly caption: string;
}

export function drawDiagram(sight: Sight, stage: Stage, keptRows?: DiagramRows): DrawnDiagram {
  const { timeline } = sight;
  const cast = chooseCast(sight, stage);
  const isCrowded = cast.operations.crowd.length > 0;
  const rowsMax = isCrowded || timeline.lanes.length > 16 ? 2 : timeline.lanes.length > 9 ? 5 : 9;
  const wanted = collectFlags(sight, stage, cast);
  const flags = wanted.map((ofLane, lane) => placeFlags(ofLane, stage, keptRows?.lanes[lane] ?? rowsMax));
  const troubles = drawTroubles(timeline, stage);
  const rows = {
    troubles: Math.max(troubles.rows, keptRows?.troubles ?? 0),
    lanes:
      keptRows?.lanes ??
      flags.map((ofLane, lane) =>
        Math.max(
          isCrowded && timeline.lanes[lane]?.kind === 'node' ? 2 : 1,
          ...ofLane.map(({ row }) => row + 1),
        ),
      ),
  };
  const { laneYs, height } = stackLanes(sight, rows);

  const easel = { timeline, stage, cast, laneYs, pen: new Pen(stage), frontPen: new Pen(stage) };
  drawCrowds(easel);
  drawMessageLines(easel);
  drawContradictionLines(easel);
  drawOperationLines(easel);
  drawEventMarks(easel);
  for (const [lane, ofLane] of flags.entries()) drawPoles(easel.pen, ofLane, laneYs[lane]!);

  const states = drawStates(timeline, stage, laneYs);
  const isFollowing = cast.followedOperations.size + cast.followedMessages.size > 0;
  const svg = drawSheet(
    { style: `diagram${isFollowing ? ' following' : ''}`, title: 'Space-time diagram', height },
    sight,
    tintTroubles(timeline, stage, 0, height),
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
        ofLane.map((flag) => drawFlag(flag, laneYs[lane]!)),
      ),
    ),
  );
  const [asked, placed] = [wanted, flags].map((all) => all.flat().filter(({ rank }) => rank > 0).length);
  const targets = [...easel.frontPen.targets, ...easel.pen.targets];
  return { svg, rows, targets, caption: writeCaption(sight, cast, asked! - placed!) };
}

function stackLanes({ timeline }: Sight, rows: DiagramRows): { laneYs: number[]; height: number } {
  const { lanes, events } = timeline;
  const isRoomy = lanes.length <= 12;
  let y = rows.troubles * (bandHeight + 2) + 2;
  // The lane of the whole cluster is the top one, if it has events.
  const hasClusterLane = events.some(({ lane }) => lane === null);
  if (hasClusterLane) y += rows.lanes.at(-1)! * flagRowHeight + 10;
  const clusterY = hasClusterLane ? y : -100;
  if (hasClusterLane) y += 8;
  const laneYs = lanes.map(({ kind }, lane) => {
    const isFirstOfKind = lane > 0 && lanes[lane - 1]!.kind !== kind;
    y += rows.lanes[lane]! * flagRowHeight + 10 + (isFirstOfKind ? 16 : 0);
    const lineY = y;
    y += (kind === 'node' ? bandHeight : 2) + (isRoomy ? (kind === 'node' ? 20 : 8) : 0);
    return lineY;
  });
  return { laneYs: [...laneYs, clusterY], height: y + 6 };
}

function drawLanes({ timeline, stage, laneYs }: Easel): Markup[] {
  return [...timeline.lanes, { name: 'cluster', kind: 'cluster' }].flatMap(({ name, kind }, lane) => {
    const y = laneYs[lane]!;
    if (y < 0) return [];
    return tag(
      'g',
      { class: `lane ${kind}` },
      tag('line', { x1: stage.left, x2: stage.right, y1: y, y2: y }),
      tag('text', { x: stage.left - 10, y: y + 4 }, fitLabel(name, (stage.left - 13) * 0.92)),
    );
  });
}

function drawPoles(pen: Pen, flags: readonly PlacedFlag[], laneY: number): void {
  for (const flag of flags) pen.line('pole', [flag.x, laneY - 4], [flag.x, findFlagTop(flag, laneY) + 8]);
}

function writeCaption(
  { timeline, hiddenClasses }: Sight,
  { operations, messages, events }: Cast,
  unlabelled: number,
): string {
  const [ofOperations, ofMessages] = [operations, messages].map(
    ({ single, crowd }) => crowd.length || single.length,
  );
  const crowds = [operations.crowd.length > 0 && 'operations', messages.crowd.length > 0 && 'sent messages'];
  const hidden = timeline.messageClasses.filter((_, i) => hiddenClasses.has(i)).map(({ name }) => name);
  const counted = crowds.filter(Boolean).join(' and ');
  return [
    `In view: ${printCount(ofOperations!, 'operation')} and ${printCount(ofMessages!, 'message')}.`,
    counted !== '' &&
      `They are too many to draw one by one, so the bars on a lane count its ${counted}, with lost ones at the foot. Marks show only a sample.`,
    hidden.length > 0 && `Hidden messages: ${hidden.join(', ')}.`,
    events.crowd.length > 0 &&
      `${printCount(events.crowd.length - events.single.length, 'event')} not drawn.`,
    unlabelled > 0 && `There is no room for ${printCount(unlabelled, 'label')}.`,
  ]
    .filter(Boolean)
    .join(' ');
}
