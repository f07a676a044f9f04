/**
 * The types of events, derived from the table in `event-fields.ts`, so that the compiler checks each name and each field.
 *
 * For example, the table has `voted: { for: 'string', epoch: 'string' }`. So after a test of `event.name === 'voted'`,
 * `event.fields.epoch` is a string, and an emitter that misspells a field does not compile.
 */
import type { NodeId } from '../node-id.ts';
import type { eventFields, faultStartFields } from './event-fields.ts';
import type { AnyFields, FieldsOf } from './field-types.ts';

type Table = typeof eventFields;

/** These events pass on settings, figures or the facts of an error, beside the fields that the table lists. */
type OpenName = 'set' | 'config' | 'load-stopped' | 'state-lost';

/** In a cluster with several shards, an event about one of them has `shard`. */
export type EventFields = {
  readonly [Name in keyof Table]: FieldsOf<Table[Name] & { readonly shard: 'number?' }> &
    (Name extends OpenName ? AnyFields : unknown);
} & {
  /** `readEvent` gives this name to an event that is not in the table, or does not fit its entry. `event` is its own name. */
  readonly unknown: AnyFields & { readonly event: string; readonly shard?: never };
};

export type EventName = keyof EventFields;

export type FaultStartName = keyof typeof faultStartFields;

/** The name and the fields of an event. A check of the name tells the compiler which fields there are. */
export type TraceEvent<Name extends EventName = EventName> = {
  [One in Name]: { readonly name: One; readonly fields: EventFields[One] };
}[Name];

/** An event of a replica or of the supervisor. `tMs` is the time since `up`. */
export type SeenEvent<Name extends EventName = EventName> = TraceEvent<Name> & {
  readonly tMs: number;
  readonly node: NodeId | null;
};

type AllKeys<Fields> = Fields extends unknown ? keyof Fields : never;

/** Forbids fields that the event lacks. TypeScript alone would let a misspelt one pass in a spread or a variable. */
export type Exact<Name extends EventName, Fields> = Fields &
  Readonly<Record<Exclude<AllKeys<Fields>, keyof EventFields[Name]>, never>>;

/** Reports an event of one node. */
export type EmitEvent<Result = void> = <Name extends EventName, const Fields extends EventFields[Name]>(
  name: Name,
  fields: Exact<Name, Fields>,
) => Result;

/** Unlike `includes` on a list of texts, it lets the compiler check the names. */
export function isOneOf(name: string, ...names: readonly EventName[]): boolean {
  return (names as readonly string[]).includes(name);
}

/** A predicate for `filter` and `find` that keeps the types of the fields. */
export function isNamed<const Name extends EventName>(
  ...names: readonly Name[]
): <Event extends TraceEvent>(event: Event) => event is Extract<Event, { readonly name: Name }> {
  return (event): event is never => isOneOf(event.name, ...names);
}

/**
 * The fields of an event in a history (the record of a run that the checkers read), if it has this name. Users write
 * histories too, and the checkers must heed an event even if it lacks fields. So the values are not checked.
 */
export function peekFields<Name extends EventName>(
  event: { readonly name: string; readonly fields: Readonly<Record<string, unknown>> },
  name: Name,
): { readonly [Field in keyof EventFields[Name]]?: unknown } | undefined {
  return event.name === name ? event.fields : undefined;
}
