import { replicationModes } from '../replication/modes.ts';
import type { ClusterEvent } from './event.ts';

/** The fields of an event in the words of its mode; null if no mode has words for it. */
export function eventInWords(event: ClusterEvent): string | null {
  return replicationModes.flatMap(({ fields }) => fields.describeEvent?.(event) ?? [])[0] ?? null;
}

/** The fields as in the event log, but the field `text` without its name. */
export function describeEventFields(event: ClusterEvent): string {
  const parts = Object.entries(event.fields).flatMap(([name, value]) => {
    if (value === null || value === '') return [];
    return [name === 'text' ? String(value) : `${name}=${String(value)}`];
  });
  return eventInWords(event) ?? parts.join(' ');
}
