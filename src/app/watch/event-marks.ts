import { isFaultStart, type ClusterEvent } from '../../model/event.ts';
import { endsProcess } from '../../model/node-states.ts';
import { isOneOf } from '../../replication/events/event.ts';
import type { Glyphs } from './glyphs.ts';
import type { Span } from '../text/line.ts';

/** An event that is worth a sign on a time axis. */
export interface TimelineMark {
  readonly tMs: number;
  readonly kind: 'fault' | 'promotion' | 'repair' | 'divergence' | 'halt';
}

export function findMark(event: ClusterEvent): readonly TimelineMark[] {
  const { name, tMs } = event;
  if (isFaultStart(event) || endsProcess(event) || name === 'paused' || name === 'trap-fired')
    return [{ tMs, kind: 'fault' }];
  // `offline` and `online` change a setting. It is a repair only if no region stays offline.
  if (event.name === 'set' && 'offline' in event.fields)
    return [{ tMs, kind: event.fields['offline'] === 'none' ? 'repair' : 'fault' }];
  if (name === 'promoted') return [{ tMs, kind: 'promotion' }];
  if (name === 'diverged') return [{ tMs, kind: 'divergence' }];
  if (name === 'halted') return [{ tMs, kind: 'halt' }];
  return isOneOf(name, 'healed', 'expired', 'resumed') ? [{ tMs, kind: 'repair' }] : [];
}

/** Puts the signs of marks into the cells of an axis. A mark outside the axis is left out. */
export function placeMarks(
  axis: readonly Span[],
  marks: readonly TimelineMark[],
  cellAt: (tMs: number) => number,
  glyphs: Glyphs,
): readonly Span[] {
  // If marks share a cell, the last of these kinds is shown.
  const signs: readonly (readonly [TimelineMark['kind'], Span])[] = [
    ['repair', ['good', glyphs.replica]],
    ['divergence', ['bad', glyphs.differs]],
    ['promotion', ['good', glyphs.leader]],
    ['fault', ['bad', glyphs.cut]],
    ['halt', ['bad', glyphs.paused]],
  ];
  const cells = [...axis];
  for (const [kind, sign] of signs)
    for (const mark of marks) {
      const cell = cellAt(mark.tMs);
      if (mark.kind === kind && cell >= 0 && cell < cells.length) cells[cell] = sign;
    }
  return cells;
}
