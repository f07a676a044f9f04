import type { Timeline } from '../page-data.ts';
import { bandHeight } from './bands.ts';
import { flagRowHeight } from './flags.ts';

/** The rows that the labels take. A zoomed diagram keeps those of the whole, so that its lanes do not jump. */
export interface DiagramRows {
  readonly troubles: number;
  /** One more number at the end is for the lane of the whole cluster. */
  readonly lanes: readonly number[];
  /** The lanes stand close together, and the labels of clients have no poles. */
  readonly isTight: boolean;
}

export interface StackedLanes {
  readonly laneYs: readonly number[];
  /** The heights on which the flags of each lane stand. */
  readonly flagYs: readonly number[];
  readonly height: number;
}

/** With the axis and the panel of a selection, this fills the screen of a laptop. */
const heightMax = 560;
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
export function fitRows(timeline: Timeline, troubles: number, wanted: readonly number[]): DiagramRows {
  const choices = rowLimits.flatMap(([ofClient, ofNode]) => {
    const lanes = wanted.map((rows, i) =>
      Math.min(rows, timeline.lanes[i]?.kind === 'node' ? ofNode : ofClient),
    );
    return [false, true].map((isTight) => ({ troubles, lanes, isTight }));
  });
  return choices.find((rows) => stackLanes(timeline, rows).height <= heightMax) ?? choices.at(-1)!;
}

export function stackLanes({ lanes, events }: Timeline, rows: DiagramRows): StackedLanes {
  const lowering = (lane: number): number => (rows.isTight && lanes[lane]?.kind === 'client' ? 6 : 0);
  const gaps = rows.isTight ? { node: bandHeight, client: 0 } : { node: bandHeight + 20, client: 10 };
  let y = rows.troubles * (bandHeight + 2) + 2;
  // The lane of the whole cluster is the top one, if it has events.
  const hasClusterLane = events.some(({ lane }) => lane === null);
  if (hasClusterLane) y += rows.lanes.at(-1)! * flagRowHeight + 10;
  const clusterY = hasClusterLane ? y : -100;
  if (hasClusterLane) y += 8;
  const laneYs = lanes.map(({ kind }, lane) => {
    const isFirstOfKind = lane > 0 && lanes[lane - 1]!.kind !== kind;
    y += rows.lanes[lane]! * flagRowHeight + 10 - lowering(lane) + (isFirstOfKind ? 16 : 0);
    const lineY = y;
    y += gaps[kind];
    return lineY;
  });
  laneYs.push(clusterY);
  // Messages need room between two nodes, and none below the last.
  const height = Math.min(y, (laneYs.at(-2) ?? y) + bandHeight) + 12;
  return { laneYs, flagYs: laneYs.map((lineY, lane) => lineY + lowering(lane)), height };
}
