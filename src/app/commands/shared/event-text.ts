import { readEvent, type StoredEvent } from '../../../model/event.ts';
import { foldWords } from '../../../lib/fold.ts';
import { describeEventDetails } from '../../../model/event-sentences/describe-event.ts';
import type { Style } from '../../../lib/style.ts';
import { countCells } from '../../../lib/cells.ts';
import { escapeControls } from '../../../lib/controls.ts';
import type { StreamItem } from '../../cli/command.ts';

/** `#12  +5.4s  n1  promoted  epoch=1@n1`. */
export function eventLine(event: StoredEvent, style: Style, columns = Infinity): string {
  return eventsLine([event], style, columns);
}

/**
 * Consecutive events with the same name and node: `#12-14  +5.4s  n1  suspected  node=n2,n3  3 times`. Fields that do
 * not fit into `columns` continue on the next lines.
 */
export function eventsLine(events: readonly StoredEvent[], style: Style, columns = Infinity): string {
  const [first, last] = [events[0]!, events.at(-1)!];
  const names = [
    ...new Set(events.flatMap(({ fields }) => Object.keys(fields).filter((name) => fields[name] !== null))),
  ];
  const words = first === last ? describeEventDetails(readEvent(first)) : null;
  const fields = (words?.split(' ') ?? names.map((name) => `${name}=${valuesText(events, name)}`)).map(
    escapeControls,
  );
  const numbers = first === last ? `#${first.seq}` : `#${first.seq}-${last.seq}`;
  const since = `+${(first.tMs / 1000).toFixed(2)}s`;
  // A range of numbers uses the blanks before the time, so that the columns stay in place.
  const when = `${numbers} ${since.padStart(14 - numbers.length)}`;
  const node = `  ${(first.node ?? '-').padEnd(4)} `;
  const times = first === last ? [] : [`${events.length} times`];
  const said = [first.name, ...fields, ...times];
  const indent = when.length + node.length;
  const line = words === null ? said.join('  ') : `${first.name}  ${fields.join(' ')}`;
  const text =
    indent + countCells(line) <= columns ? line : foldWords(said, columns, indent).join('\n').trimStart();
  return `${style.dim(when)}${node}${text.replace(first.name, style.bold(first.name))}`;
}

/** True if both events can share a line: they have the same node and name. Their fields may differ. */
export function repeats(event: StoredEvent, before: StoredEvent): boolean {
  return (
    event.name === before.name &&
    event.node === before.node &&
    describeEventDetails(readEvent(event)) === null
  );
}

const maxValues = 4;

function valuesText(events: readonly StoredEvent[], name: string): string {
  const values = new Set(events.flatMap(({ fields }) => (name in fields ? [fieldText(fields[name]!)] : [])));
  const shown = [...values].slice(0, maxValues).join(',');
  return values.size <= maxValues ? shown : `${shown},… (${values.size} values)`;
}

function fieldText(value: string | number | boolean | null): string {
  return typeof value === 'string' && /[\s="]/.test(value) ? JSON.stringify(value) : String(value);
}

export function eventItem(event: StoredEvent): StreamItem {
  return {
    json: { schema: 'replab.event/1', ...event },
    text: (style, columns) => eventLine(event, style, columns),
  };
}
