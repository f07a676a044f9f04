import type { TimeRange, Timeline } from '../page-data.ts';
import type { TimeAxis } from './time-axis.ts';

/** One thing of a timeline, by the name of its list and its index there. */
export interface PageSubject {
  readonly list: 'operations' | 'messages' | 'events' | 'states' | 'faults' | 'alarms' | 'contradictions';
  readonly index: number;
}

/** Everything that decides how a timeline is drawn. */
export interface FigureView {
  readonly timeline: Timeline;
  readonly axis: TimeAxis;
  /** The visible part of the axis, as shares from 0 to 1. */
  readonly shares: readonly [number, number];
  readonly width: number;
  /** The height that the diagram should fill. Without it, the diagram takes what it needs, up to a screen. */
  readonly height?: number;
  /** The pixels to the right of the axis that only labels use. */
  readonly labelRoom?: number;
  /** Null: all keys. */
  readonly keys: ReadonlySet<string> | null;
  readonly hiddenClasses: ReadonlySet<number>;
  readonly selected: PageSubject | null;
  /** Above these numbers, bars count the things in view. That bounds the size of a drawing, however long the run was. */
  readonly singleMax: Readonly<Record<'operations' | 'messages' | 'events', number>>;
}

/** The visible time, and its extent in pixels. The diagram and the plots share it. */
export interface Viewport extends TimeRange {
  readonly left: number;
  readonly right: number;
  /** The x of each border between two scenes. */
  readonly dividers: readonly number[];
  toX(ms: number): number;
  toTime(x: number): number;
  shows(fromMs: number, toMs: number | null): boolean;
  /** The edges of the scene around `x`, which a label must not cross. */
  findRoom(x: number): readonly [left: number, right: number];
}

export function buildFirstView(timeline: Timeline, axis: TimeAxis, width: number): FigureView {
  const routine = timeline.messageClasses.flatMap(({ isRoutine }, i) => (isRoutine ? [i] : []));
  const hiddenClasses = new Set(routine);
  const singleMax = { operations: 250, messages: 900, events: 300 };
  return { timeline, axis, shares: [0, 1], width, keys: null, hiddenClasses, selected: null, singleMax };
}

export function buildViewport({ timeline, axis, shares, width, labelRoom = 0 }: FigureView): Viewport {
  const [from, to] = shares;
  const longestName = Math.max(7, ...timeline.lanes.map(({ name }) => name.length));
  const left = Math.min(longestName, width < 600 ? 7 : 14) * 7.3 + 14;
  const right = width - 10 - labelRoom;
  const scale = (right - left) / (to - from);
  const [fromMs, toMs] = [axis.toMs(from), axis.toMs(to)];
  const toX = (ms: number): number => left + (axis.toShare(ms) - from) * scale;
  // The times of a lab's scenes are whole milliseconds, so a scene can end just after the next one begins.
  const dividers = timeline.scenes
    .slice(1)
    .filter((scene) => scene.fromMs > axis.toMs(0) + 2 && scene.fromMs < axis.toMs(1) - 2)
    .map((scene) => toX(scene.fromMs))
    .filter((x) => x > left && x < right);
  return {
    left,
    right,
    fromMs,
    toMs,
    toX,
    dividers,
    findRoom: (x) => [
      dividers.findLast((one) => one <= x) ?? 0,
      dividers.find((one) => one > x) ?? right + labelRoom,
    ],
    toTime: (x) => axis.toMs(from + (x - left) / scale),
    shows: (startMs, endMs) => startMs <= toMs + 1e-6 && (endMs ?? startMs) >= fromMs - 1e-6,
  };
}

export function clampToViewport({ left, right }: Viewport, x: number): number {
  return Math.max(left, Math.min(right, x));
}

export function printSubject({ list, index }: PageSubject): string {
  return `${list}:${index}`;
}

export function parseSubject(text: string): PageSubject {
  const [list, index] = text.split(':');
  return { list: list as PageSubject['list'], index: Number(index) };
}

/** The operations that stand out while `subject` is selected. */
export function findHighlightedOperations(
  timeline: Timeline,
  subject: PageSubject | null,
): readonly number[] {
  if (subject?.list === 'operations') return [subject.index];
  if (subject?.list === 'messages' || subject?.list === 'contradictions')
    return timeline[subject.list][subject.index]!.operations;
  return [];
}
