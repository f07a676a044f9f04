import { countUntil } from '../../report/replayed-run.ts';
import type { Moment, ReplayTimeline } from './timeline.ts';

export type Direction = 1 | -1;

/** The position in a run, and how it moves. */
export interface PlaybackState {
  readonly atMs: number;
  readonly isPlaying: boolean;
  readonly direction: Direction;
  readonly speed: number;
  readonly skipsQuiet: boolean;
  /** The quiet time that was skipped last, and the position after it; null after a key has moved the position. */
  readonly skipped: { readonly ms: number; readonly toMs: number } | null;
}

/** The effect of a key on the playback. */
export type PlaybackMove =
  | { readonly kind: 'toggle' | 'reverse' | 'quiet' }
  | { readonly kind: 'speed' | 'snapshot' | 'event' | 'mark'; readonly by: Direction }
  | { readonly kind: 'jump'; readonly ms: number };

const speeds = [0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10, 30, 100];
/** This much of a quiet time is played at each of its ends, so that the user sees the state before it changes. */
export const quietEdgeMs = 2000;

export function startPlayback(atMs: number, isPlaying: boolean): PlaybackState {
  return { atMs, isPlaying, direction: 1, speed: 1, skipsQuiet: true, skipped: null };
}

export function movePlayback(
  now: PlaybackState,
  move: PlaybackMove,
  timeline: ReplayTimeline,
): PlaybackState {
  const { fromMs, toMs, snapshots, events } = timeline.run;
  const goTo = (ms: number): PlaybackState => ({
    ...now,
    atMs: Math.max(fromMs, Math.min(toMs, ms)),
    skipped: null,
  });
  const step = (moments: readonly Moment[], by: Direction): PlaybackState => ({
    ...goTo(findNeighbour(moments, now.atMs, by) ?? by * Infinity),
    isPlaying: false,
  });
  // At the end there is nothing left to play, so the run begins again at the other end.
  const play = (direction: Direction): PlaybackState => {
    const [first, last] = direction === 1 ? [fromMs, toMs] : [toMs, fromMs];
    return { ...goTo(now.atMs === last ? first : now.atMs), direction, isPlaying: true };
  };
  switch (move.kind) {
    case 'toggle':
      return now.isPlaying ? { ...now, isPlaying: false } : play(now.direction);
    case 'reverse':
      return play(now.direction === 1 ? -1 : 1);
    case 'quiet':
      return { ...now, skipsQuiet: !now.skipsQuiet, skipped: null };
    case 'speed':
      return { ...now, speed: speeds[speeds.indexOf(now.speed) + move.by] ?? now.speed };
    case 'jump':
      return goTo(now.atMs + move.ms);
    case 'snapshot':
      return step(snapshots, move.by);
    case 'event':
      return step(events, move.by);
    case 'mark':
      return step(timeline.marks, move.by);
  }
}

/** Plays for `elapsedMs` of real time. At an end of the run it stops; at the beginning it also turns forwards. */
export function playPlayback(
  now: PlaybackState,
  elapsedMs: number,
  { run, activity }: ReplayTimeline,
): PlaybackState {
  const { direction, speed, skipsQuiet } = now;
  if (!now.isPlaying) return now;
  const played = now.atMs + direction * speed * elapsedMs;
  if (direction === 1 ? played >= run.toMs : played <= run.fromMs)
    return { ...now, atMs: direction === 1 ? run.toMs : run.fromMs, isPlaying: false, direction: 1 };
  const passed = countUntil(activity, played);
  const quietFromMs = (activity[passed - 1]?.tMs ?? played) + quietEdgeMs;
  const quietToMs = (activity[passed]?.tMs ?? played) - quietEdgeMs;
  const toMs = direction === 1 ? quietToMs : quietFromMs;
  const ms = Math.abs(toMs - played);
  // A short jump would only look like a stutter.
  const skips = skipsQuiet && played > quietFromMs && played < quietToMs && ms >= quietEdgeMs;
  return skips ? { ...now, atMs: toMs, skipped: { ms, toMs } } : { ...now, atMs: played };
}

/** The nearest time after `atMs`, or before it. */
function findNeighbour(moments: readonly Moment[], atMs: number, by: Direction): number | undefined {
  let at = countUntil(moments, atMs);
  if (by === 1) return moments[at]?.tMs;
  while (moments[at - 1]?.tMs === atMs) at--;
  return moments[at - 1]?.tMs;
}
