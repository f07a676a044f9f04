import { formatDuration } from '../../../lib/duration.ts';
import { placeMarks } from '../event-marks.ts';
import { justify, safe, widthOfLine, type Line, type Span } from '../../text/line.ts';
import { sinceUp } from '../node-words.ts';
import type { ReplayView, Scene } from '../scene.ts';
import { quietEdgeMs } from './playback.ts';

const minBarWidth = 8;

/** The first gap of the recording, if it has any, and the line with direction, speed and position. */
export function drawPlayback(scene: Scene, replay: ReplayView, columns: number): readonly Line[] {
  const { glyphs, ascii, small } = scene;
  const [gap, ...more] = replay.run.gaps;
  const line = drawPosition(scene, replay, columns);
  if (gap === undefined || small) return [line];
  const text: Line = [['caution', ` ${glyphs.warn} ${safe(gap, ascii)}`]];
  const isWhole = more.length === 0 && widthOfLine(text) <= columns;
  return [isWhole ? text : justify(text, [['dim', '? has more ']], columns, glyphs.more), line];
}

/** A note that stays for a moment after the replay has skipped a quiet time. */
export function describeSkip({ playback: { skipped, atMs } }: ReplayView): Line {
  if (skipped === null || Math.abs(atMs - skipped.toMs) > quietEdgeMs) return [];
  return [
    ['dim', ` skipped ${formatDuration(skipped.ms)} in which nothing happened; w plays such times too`],
  ];
}

function drawPosition(scene: Scene, replay: ReplayView, columns: number): Line {
  const { glyphs } = scene;
  const { atMs, isPlaying, direction, speed, skipsQuiet } = replay.playback;
  const { toMs } = replay.run;
  const playing = direction === 1 ? `${glyphs.forwards} plays` : `${glyphs.backwards} back`;
  const state = isPlaying ? playing : `${glyphs.paused} ${atMs === toMs ? 'end' : 'paused'}`;
  const end = sinceUp(toMs);
  // Each part has a fixed width, so that the bar stays in its place.
  const left: Line = [
    ['bold', ` REPLAY ${state.padEnd(8)} `],
    `${speed}x`.padEnd(5),
    ['bold', ` ${sinceUp(atMs).padStart(end.length)} `],
  ];
  const right: Line = [['dim', ` ${end}${skipsQuiet ? '' : ' no skips'} `]];
  const width = columns - widthOfLine([...left, ...right]);
  return width < minBarWidth ? left : [...left, ...drawBar(scene, replay, width), ...right];
}

function drawBar({ glyphs }: Scene, { run, marks, playback }: ReplayView, width: number): Line {
  const cellAt = (tMs: number): number =>
    Math.round(((tMs - run.fromMs) / Math.max(1, run.toMs - run.fromMs)) * (width - 1));
  const now = cellAt(playback.atMs);
  const cells = Array.from({ length: width }, (_, i): Span =>
    i < now ? glyphs.played : ['dim', glyphs.rule],
  );
  return placeMarks(cells, marks, cellAt, glyphs).with(now, ['bold', glyphs.position]);
}
