import type { Timeline } from '../page-data.ts';
import { bandHeight } from './bands.ts';
import { flagRowHeight } from './flags.ts';
import type { FigureView } from './view.ts';

/** The rows that the labels take. A zoomed diagram keeps those of the whole, so that its lanes do not jump. */
export interface DiagramRows {
  readonly troubles: number;
  /** One more number at the end is for the lane of the whole cluster. A lane with 0 is idle, and is left out. */
  readonly lanes: readonly number[];
  /** The lanes stand close together, and the labels of clients have no poles. */
  readonly isTight: boolean;
  /** Keeps the labels of tight lanes off the marks. A slide needs that, because it has no zoom. */
  readonly clearance: number;
  /** More space above each lane, with which a diagram fills the height of its view. */
  readonly padding: number;
}

export interface StackedLanes {
  readonly laneYs: readonly number[];
  /** The heights on which the flags of each lane stand. */
  readonly flagYs: readonly number[];
  readonly height: number;
}

/** With the title, the result and the axis, this fills a window that is 720 pixels high. */
const heightMax = 520;
/** The most rows for a client and for a node. A diagram gets the first pair with which it fits. */
const rowLimits = [
  [9, 9],
  [7, 7],
  [5, 5],
  [4, 4],
  [3, 3],
  [2, 3],
  [2, 2],
  [1, 2],
] as const;
export const laneRowsMax = rowLimits[0][0];

/** Takes rows away from the fullest lanes until the diagram fits on a screen. Each lane keeps at least one. */
export function fitRows(
  { timeline, height }: FigureView,
  troubles: number,
  wanted: readonly number[],
): DiagramRows {
  const choices = rowLimits.flatMap(([ofClient, ofNode]) => {
    const lanes = wanted.map((rows, i) =>
      Math.min(rows, timeline.lanes[i]?.kind === 'node' ? ofNode : ofClient),
    );
    return [false, true].map((isTight) => ({
      troubles,
      lanes,
      isTight,
      clearance: height === undefined ? 0 : 4,
      padding: 0,
    }));
  });
  const findSpare = (rows: DiagramRows): number => (height ?? heightMax) - stackLanes(timeline, rows).height;
  const chosen = choices.find((rows) => findSpare(rows) >= 0) ?? choices.at(-1)!;
  if (height === undefined) return chosen;
  const shown = wanted.slice(0, -1).filter((rows) => rows > 0).length;
  return { ...chosen, padding: Math.max(0, Math.floor(findSpare(chosen) / shown)) };
}

export function stackLanes({ lanes }: Timeline, rows: DiagramRows): StackedLanes {
  const lowering = (lane: number): number =>
    rows.isTight && lanes[lane]?.kind === 'client' ? 6 - rows.clearance : 0;
  const gaps = rows.isTight
    ? { node: bandHeight, client: rows.clearance }
    : { node: bandHeight + 20, client: 10 };
  let y = rows.troubles * (bandHeight + 2) + 2;
  // The lane of the whole cluster is the top one, if it has events.
  const hasClusterLane = rows.lanes.at(-1)! > 0;
  if (hasClusterLane) y += rows.lanes.at(-1)! * flagRowHeight + 10;
  const clusterY = hasClusterLane ? y : -100;
  if (hasClusterLane) y += 8;
  const laneYs = lanes.map(({ kind }, lane) => {
    if (rows.lanes[lane] === 0) return -100;
    y += rows.padding;
    const isFirstOfKind = lane > 0 && lanes[lane - 1]!.kind !== kind;
    y += rows.lanes[lane]! * flagRowHeight + 10 - lowering(lane) + (isFirstOfKind ? 16 : 0);
    const lineY = y;
    y += gaps[kind];
    return lineY;
  });
  laneYs.push(clusterY);
  // Messages need room between two nodes, and none below the last.
  const height = Math.min(y, Math.max(0, ...laneYs) + bandHeight) + 12;
  return { laneYs, flagYs: laneYs.map((lineY, lane) => lineY + lowering(lane)), height };
}
