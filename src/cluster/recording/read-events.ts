import { readEvent, isStoredEvent, type ClusterEvent } from '../../model/event.ts';
import { paths } from '../state/state-dir.ts';
import { count } from '../../lib/text.ts';
import { parseOrNull, readWholeLines } from './files.ts';

/**
 * Reads the events of a recorded cluster, one JSON line each. Their `tMs` becomes the ms since the recording's origin, which
 * the file calls `axisMs`. It skips a damaged line, and adds a sentence about each kind of damage to `gaps`.
 */
export function readRecordedEvents(dir: string, gaps: string[]): readonly ClusterEvent[] {
  const lines = (readWholeLines(paths.events(dir)) ?? []).filter((line) => line.trim() !== '');
  const events = lines.flatMap((text): ClusterEvent[] => {
    const line = parseOrNull(text);
    if (!isStoredEvent(line) || !('axisMs' in line) || typeof line.axisMs !== 'number') return [];
    const { seq, axisMs, node, name, fields } = line;
    return [readEvent({ seq, tMs: axisMs, node, name, fields })];
  });

  // Events are numbered from 1, so the last number tells how many there should be.
  const missing = (events.at(-1)?.seq ?? 0) - events.length;
  if (events.length === 0) gaps.push('The events of the cluster cannot be read.');
  else if (missing > 0) gaps.push(`The file of events lacks ${count(missing, 'event')}.`);
  else if (lines.length > events.length)
    gaps.push(`The file of events has ${count(lines.length - events.length, 'damaged line')}.`);
  const unknown = events.filter(({ name }) => name === 'unknown').length;
  if (unknown > 0)
    gaps.push(`replab does not understand ${count(unknown, 'event')}, so faults and states may be missing.`);
  return events;
}
