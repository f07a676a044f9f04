import { eventFields, faultStartFields } from '../replication/events/event-fields.ts';
import type { EventName, FaultStartName, SeenEvent } from '../replication/events/event.ts';
import { fitFields, type FieldTypes, type AnyFields } from '../replication/events/field-types.ts';
import type { NodeId } from '../replication/node-id.ts';

/**
 * One line of a cluster's event log. `seq` counts from 1 and never repeats in the life of the cluster. Each command
 * that changes something answers with the `seq` of its event. `tMs` is the time since `up`. `node` is the node that the
 * event is about, or null.
 */
export interface StoredEvent {
  readonly seq: number;
  readonly tMs: number;
  readonly node: NodeId | null;
  readonly name: string;
  readonly fields: AnyFields;
}

/** An event whose fields have the types of its name. */
export type ClusterEvent<Name extends EventName = EventName> = SeenEvent<Name> & { readonly seq: number };

/** Converts a stored event, which any release may have written. One that fits no row of the table becomes the event `unknown`. */
export function readEvent(stored: StoredEvent): ClusterEvent {
  const { fields } = stored;
  // In the first release, a replica that halted reported `stopped`, as the end of a process does.
  const name = stored.name === 'stopped' && 'at' in fields ? 'halted' : stored.name;
  const types: Readonly<Record<string, FieldTypes>> = eventFields;
  const fitting = Object.hasOwn(types, name) ? fitFields(fields, { ...types[name], shard: 'number?' }) : null;
  if (fitting !== null) return { ...stored, name, fields: fitting } as ClusterEvent;
  const { shard: _, ...others } = fields;
  return { ...stored, name: 'unknown', fields: { ...others, event: name } };
}

/** The event with its own name, also if `readEvent` did not know it. */
export function restoreEvent(event: ClusterEvent): StoredEvent {
  if (event.name !== 'unknown') return event;
  const { event: name, ...fields } = event.fields;
  return { ...event, name, fields };
}

/** True if a line of a file of events has the outline of one. */
export function isStoredEvent(line: unknown): line is StoredEvent {
  const { seq, node, name, fields } = (line ?? {}) as Partial<Record<keyof StoredEvent, unknown>>;
  const hasNode = node === null || typeof node === 'string';
  return (
    typeof seq === 'number' &&
    hasNode &&
    typeof name === 'string' &&
    typeof fields === 'object' &&
    fields !== null
  );
}

/** The fields as in the event log, but the field `text` without its name. */
export function formatFields(fields: AnyFields): string {
  return Object.entries(fields)
    .filter(([, value]) => value !== null && value !== '')
    .map(([name, value]) => (name === 'text' ? String(value) : `${name}=${String(value)}`))
    .join(' ');
}

export function isFaultStart<Event extends SeenEvent>(
  event: Event,
): event is Extract<Event, { readonly name: FaultStartName }> {
  return Object.hasOwn(faultStartFields, event.name);
}

/** The ids of the faults that this event heals, or replaces with a new one. */
export function listEndedFaults(event: SeenEvent): readonly string[] {
  if (event.name === 'healed' || event.name === 'expired') return event.fields.ids.split(' ');
  return (isFaultStart(event) ? event.fields.replaced?.split(' ') : undefined) ?? [];
}
