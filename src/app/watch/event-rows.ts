import { formatFields, type ClusterEvent } from '../../model/event.ts';
import { count } from '../../lib/text.ts';
import { describeEvent, describeEventDetails } from '../../model/event-sentences/describe-event.ts';
import { replayEvent, withRole, type NodeStates } from '../../model/node-states.ts';
import { isNamed } from '../../replication/events/event.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { safe } from '../text/line.ts';
import { passes } from './selection.ts';
import { findStartSteps } from './start-steps.ts';

/** One line of the list: an event, or several `discarded` events in a row from one node. */
export interface EventRow {
  readonly events: readonly [ClusterEvent, ...ClusterEvent[]];
  /** The state of each node before the event. */
  readonly before: NodeStates;
  /** The number of earlier events of the same name that the dashboard has folded into this row. */
  readonly folded?: number;
}

/**
 * The rows of the events whose sentence, name or fields contain `filter`, oldest first. Only a filter finds the routine steps of
 * a start. `leaders` lead now.
 */
export function eventRows(
  all: readonly ClusterEvent[],
  filter: string,
  leaders: readonly NodeId[] = [],
): readonly EventRow[] {
  const startSteps = findStartSteps(all);
  return runsOf(
    withLanes(all, leaders).filter(({ event }) =>
      filter === ''
        ? !startSteps.has(event)
        : passes(
            filter,
            event.name,
            describeEvent(event, all),
            describeEventDetails(event) ?? formatFields(event.fields),
          ),
    ),
  );
}

/** The sentence of a row. `log`: all events. */
export function rowText(
  { events, folded }: EventRow,
  ascii: boolean,
  log: readonly ClusterEvent[] = [],
): string {
  const sentence = events.length === 1 ? describeEvent(events[0], log) : describeDiscards(events);
  return safe(folded === undefined ? sentence : `${sentence} (+${folded} similar)`, ascii);
}

interface Laned {
  readonly event: ClusterEvent;
  readonly before: NodeStates;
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

const maxKeys = 5;

function describeDiscards(events: EventRow['events']): string {
  const discards = events.filter(isNamed('discarded'));
  const acknowledged = discards.filter(({ fields }) => fields.acknowledged === true).length;
  const harm = acknowledged === 0 ? '' : ` (${acknowledged} acknowledged)`;
  const keys = [...new Set(discards.flatMap(({ fields: { key } }) => key || []))];
  const more = keys.length > maxKeys ? ` and ${keys.length - maxKeys} more` : '';
  const named = keys.length === 0 ? '' : `: ${keys.slice(0, maxKeys).join(', ')}${more}`;
  return `${events[0].node} discarded ${count(events.length, 'entry')}${harm}${named}`;
}

function withLanes(all: readonly ClusterEvent[], leaders: readonly NodeId[]): readonly Laned[] {
  let now: NodeStates = new Map();
  return all.map((event, i) => {
    const before = now;
    now = replayEvent(before, event);
    if (event.name === 'ready')
      for (const id of listFirstLeaders(all.slice(i + 1), leaders)) {
        const node = now.get(id);
        if (node?.roles.size === 0) now = new Map(now).set(id, withRole(node, 0, { leads: true }));
      }
    return { event, before };
  });
}

/** A server leads from its start without an event. It shows later: the node steps down or still leads, but was never promoted. */
function listFirstLeaders(later: readonly ClusterEvent[], leaders: readonly NodeId[]): readonly NodeId[] {
  const end = later.findIndex(({ name }) => name === 'ready' || name === 'reset');
  const changes = (end < 0 ? later : later.slice(0, end)).filter(
    isNamed('promoted', 'stepped-down', 'following'),
  );
  const byNode = Map.groupBy(changes, ({ node }) => node!);
  return [
    ...[...byNode].flatMap(([id, [first]]) => (first!.name === 'stepped-down' ? id : [])),
    ...(end < 0 ? leaders.filter((id) => !byNode.has(id)) : []),
  ];
}
