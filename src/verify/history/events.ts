/**
 * Converts one operation map of a history file into an event, with the same field names for all formats. For example,
 * `{:type :ok, :process 3, :f :read, :value 7}` becomes the completion of a read by process 3. A `Form` is such a
 * parsed map with its line number.
 */
import type { Form } from './edn.ts';
import { HistoryMistake } from './mistake.ts';
import type { HistoryEvent } from './operation.ts';
import { isList, printValue, type Value } from './value.ts';

type Fields = { readonly [name: string]: Value };

/** jepsen.independent puts the key into the value: `[x 7]`. If all events have that form (`keyed`), this splits them. */
export function splitKeys(events: readonly HistoryEvent[]): {
  readonly events: readonly HistoryEvent[];
  readonly keyed: boolean;
} {
  const keyed = isKeyed(events);
  return { events: keyed ? events.map(withKeyApart) : events, keyed };
}

export function isFields(value: Value): value is Fields {
  return value !== null && typeof value === 'object' && !isList(value);
}

const eventTypes = ['invoke', 'ok', 'fail', 'info'] as const;

/** Converts an operation map. Throws HistoryMistake. */
export function historyEventOf({ value: form, line }: Form): HistoryEvent {
  if (!isFields(form)) {
    throw new HistoryMistake(
      line,
      `${shortText(form)}; expected an operation: a map with type, process, f, value`,
    );
  }
  const { process, key, value = null, time, node, session, at, floor, readAt, result } = form;
  const typeText = typeof form['type'] === 'string' ? form['type'].toLowerCase() : '';
  const type = eventTypes.find((known) => known === typeText);
  if (type === undefined) {
    throw new HistoryMistake(line, `type is ${shortText(form['type'])}; expected invoke, ok, fail or info`);
  }
  const isClient = typeof process === 'number';
  if (!isClient && typeof process !== 'string') {
    throw new HistoryMistake(line, `process is ${shortText(process)}; expected a number or a name`);
  }
  if (isClient && !Number.isInteger(process)) {
    throw new HistoryMistake(line, `process is ${process}; expected a whole number`);
  }
  return {
    type,
    process: isClient ? process : null,
    f: isClient ? readActionName(form, line) : '',
    key: readName(key),
    value,
    // Jepsen counts nanoseconds.
    atMs: typeof time === 'number' ? time / 1e6 : null,
    node: readName(node),
    session: readName(session),
    final: isClient && isFinal(form, line),
    at: typeof at === 'string' ? at : null,
    line,
    ...(typeof floor === 'number' && { floor }),
    ...(typeof readAt === 'string' && { readAt }),
    ...(typeof result === 'string' && { result }),
  };
}

function readName(value: Value | undefined): string | null {
  return value === undefined || value === null ? null : keyText(value);
}

function isFinal(form: Fields, line: number): boolean {
  const final = form['final'] ?? form['final?'] ?? false;
  if (typeof final === 'boolean') return final;
  throw new HistoryMistake(line, `final is ${shortText(final)}; expected true or false`);
}

/** The histories of Elle may leave out the `f` of a transaction. */
function readActionName({ f, value }: Fields, line: number): string {
  if (typeof f === 'string' && f !== '') return canonicalName(f);
  if ((f === undefined || f === null) && value !== undefined && isTransaction(value)) return 'txn';
  throw new HistoryMistake(line, `f is ${shortText(f)}; expected what the operation does, such as "read"`);
}

/** `ReadAll`, `READ_ALL` and `read-all` are one name. */
export function canonicalName(f: string): string {
  if (/^[a-z]+$/.test(f)) return f;
  const words = f.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '-');
  return words.toLowerCase().replaceAll('_', '-');
}

export function keyText(key: Value): string {
  return typeof key === 'string' ? key : printValue(key);
}

function isTransaction(value: Value): boolean {
  return isList(value) && value.every(isList);
}

/**
 * Jepsen writes its tuples as plain vectors, so keys have to be inferred. With keys, every client's value is a pair. A
 * pair alone could also be the `[old new]` of a cas, so one event must prove the keys: a read that is invoked with
 * `[key nil]` instead of nil, or a transaction with a key in front.
 */
function isKeyed(events: readonly HistoryEvent[]): boolean {
  const hasPair = ({ f, key, value }: HistoryEvent): boolean => {
    if (key !== null || !isList(value) || value.length !== 2) return false;
    return f !== 'txn' || (!isList(value[0]!) && isTransaction(value[1]!));
  };
  const provesKeys = ({ type, f, value }: HistoryEvent): boolean =>
    type === 'invoke' && (f === 'txn' || (isList(value) && value[1] === null));
  return (
    events.every((event) => event.process === null || hasPair(event)) &&
    events.some((event) => event.process !== null && provesKeys(event))
  );
}

function withKeyApart(event: HistoryEvent): HistoryEvent {
  if (event.process === null || !isList(event.value)) return event;
  const [key, value] = event.value;
  return { ...event, key: keyText(key!), value: value! };
}

export function shortText(value: Value | undefined): string {
  if (value === undefined) return 'missing';
  const text = printValue(value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}
