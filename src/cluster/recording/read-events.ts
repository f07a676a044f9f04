import { readEvent, type ClusterEvent, type StoredEvent } from '../../model/event.ts';
import { paths } from '../control/state-dir.ts';
import { count } from '../../lib/text.ts';
import { parseOrNull, readWholeLines } from './files.ts';

type EventLine = Partial<StoredEvent & { readonly axisMs: number }> | null;

/** Reads the events with their times on the axis, and adds to `gaps`. */
export function readRecordedEvents(dir: string, gaps: string[]): readonly ClusterEvent[] {
  const lines = (readWholeLines(paths.events(dir)) ?? []).filter((line) => line.trim() !== '');
  const events = lines.flatMap((text): ClusterEvent[] => {
    const { seq, axisMs, node = null, name, fields } = (parseOrNull(text) as EventLine) ?? {};
    if (typeof seq !== 'number' || typeof axisMs !== 'number' || typeof name !== 'string') return [];
    return fields instanceof Object ? [readEvent({ seq, tMs: axisMs, node, name, fields })] : [];
  });
  const missing = (events.at(-1)?.seq ?? 0) - events.length;
  if (events.length === 0) gaps.push('The events of the cluster cannot be read.');
  else if (missing > 0) gaps.push(`The file of events lacks ${count(missing, 'event')}.`);
  else if (lines.length > events.length)
    gaps.push(`The file of events has ${count(lines.length - events.length, 'damaged line')}.`);
  return events;
}
