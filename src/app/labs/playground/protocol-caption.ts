/**
 * The second line of the caption, under Step or with heartbeats shown: what the protocol does at this moment. It names the
 * messages that move, as in `n2 asks n1 and n3 for a vote.`, or else the last event of a node.
 */
import { beginSentence, count, joinWithAnd } from '../../../lib/text.ts';
import { isOneOf } from '../../../replication/events/event.ts';
import type { Moment } from './moment.ts';
import type { Flight } from './traffic.ts';

const maxClauses = 2;

export function describeProtocol({ atMs, steps, flights }: Moment): string {
  const moving = flights.filter(({ flight, isHeld }) => !isHeld && !flight.isBackground);
  if (moving.length > 0) return describeFlights(moving.map(({ flight }) => flight));

  // The sentence of the step has the outcome of the other events, in simpler words.
  const shown = steps
    .at(-1)
    ?.events.filter(({ name }) =>
      isOneOf(name, 'suspected', 'unsuspected', 'voted', 'promoted', 'following'),
    );
  const event = shown?.findLast((happened) => happened.atMs <= atMs);
  return event === undefined ? '' : `${beginSentence(event.text)}.`;
}

/** Messages that differ only in their receivers share a clause. */
function describeFlights(flights: readonly Flight[]): string {
  const groups = [...Map.groupBy(flights, ({ from, deed }) => `${from} ${deed('')}`).values()];
  const clauses = groups.slice(0, maxClauses).map((same) => {
    const { from, deed } = same[0]!;
    return `${from} ${deed(joinWithAnd([...new Set(same.map(({ to }) => to))]))}`;
  });
  const others = groups.slice(maxClauses).flat().length;
  if (others > 0) clauses.push(count(others, 'more message'));
  return `${clauses.join('; ')}.`;
}
