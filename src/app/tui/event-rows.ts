import type { ClusterEvent } from '../../model/event.ts';
import { count } from '../../lib/text.ts';
import { describeEvent } from '../../model/event-sentences/describe-event.ts';
import { describeEventFields } from '../../model/event-words.ts';
import { safe } from './line.ts';
import { passes } from './selection.ts';

/** The state of a node as events show it. It is unknown until an event shows it. */
export type LaneState = 'up' | 'down' | 'leads' | 'paused';

/** One line of the list: an event, or several `discarded` events in a row from one node. */
export interface EventRow {
  readonly events: readonly [ClusterEvent, ...ClusterEvent[]];
  /** The state of each node before the event. */
  readonly before: ReadonlyMap<string, LaneState>;
}

/** The rows of the events whose sentence, name or fields contain `filter`, oldest first. */
export function eventRows(all: readonly ClusterEvent[], filter: string): readonly EventRow[] {
  return runsOf(
    withLanes(all).filter(
      ({ event }) =>
        filter === '' || passes(filter, event.name, describeEvent(event, all), describeEventFields(event)),
    ),
  );
}

/** The sentence of a row. `log`: all events. */
export function rowText({ events }: EventRow, ascii: boolean, log: readonly ClusterEvent[] = []): string {
  return safe(events.length === 1 ? describeEvent(events[0], log) : describeDiscards(events), ascii);
}

interface Laned {
  readonly event: ClusterEvent;
  readonly before: ReadonlyMap<string, LaneState>;
}

/** Joins `discarded` events, because a node reports each entry that its log loses, and these can be hundreds. */
function runsOf(all: readonly Laned[]): readonly EventRow[] {
  const rows: { readonly events: [ClusterEvent, ...ClusterEvent[]]; readonly before: Laned['before'] }[] = [];
  for (const { event, before } of all) {
    const run = rows.at(-1)?.events;
    const goesOn = run?.[0].name === 'discarded' && event.name === 'discarded' && event.node === run[0].node;
    if (goesOn) run.push(event);
    else rows.push({ events: [event], before });
  }
  return rows;
}

const mostKeys = 5;

function describeDiscards(events: EventRow['events']): string {
  const acknowledged = events.filter(({ fields }) => fields['acknowledged'] === true).length;
  const harm = acknowledged === 0 ? '' : ` (${acknowledged} acknowledged)`;
  const keys = [
    ...new Set(events.flatMap(({ fields: { key } }) => (typeof key === 'string' && key !== '' ? [key] : []))),
  ];
  const more = keys.length > mostKeys ? ` and ${keys.length - mostKeys} more` : '';
  const named = keys.length === 0 ? '' : `: ${keys.slice(0, mostKeys).join(', ')}${more}`;
  return `${events[0].node} discarded ${count(events.length, 'entry')}${harm}${named}`;
}

function withLanes(all: readonly ClusterEvent[]): readonly Laned[] {
  let now: ReadonlyMap<string, LaneState> = new Map();
  const frozen = new Map<string, LaneState>();
  return all.map((event) => {
    const before = now;
    const { node } = event;
    if (node === null) return { event, before };
    const was = now.get(node);
    const lane = laneAfter(event, was, frozen.get(node));
    if (lane === 'paused' && was !== undefined && was !== 'paused') frozen.set(node, was);
    if (lane !== was && lane !== undefined) now = new Map([...now, [node, lane]]);
    return { event, before };
  });
}

/** `frozen`: the state of the node before it was paused. The event `resumed` restores it. */
function laneAfter({ name }: ClusterEvent, was?: LaneState, frozen?: LaneState): LaneState | undefined {
  if (name === 'resumed') return frozen ?? 'up';
  if (told.has(name)) return was ?? 'up';
  return lanes[name] ?? was;
}

const lanes: Readonly<Record<string, LaneState>> = {
  started: 'up',
  killed: 'down',
  stopped: 'down',
  exited: 'down',
  paused: 'paused',
  promoted: 'leads',
  following: 'up',
  'stepped-down': 'up',
};

/** The events that only a running node reports. */
const told: ReadonlySet<string> = new Set([
  'subscribed',
  'suspected',
  'rewound',
  'discarded',
  'recovered',
  'halted',
  'skipped',
]);
