import { finalReadsLane, type TimeRange, type Timeline } from '../page-data.ts';
import { showsLoad } from '../scenes.ts';
import { foldNodes } from './fold-nodes.ts';

/** Leaves out what only a reader of the page can use, so that the rest can be large. */
export function simplifyScene(timeline: Timeline, range: TimeRange): Timeline {
  const isInside = (ms: number): boolean => range.fromMs <= ms && ms <= range.toMs;
  // The bands of the leaders show how an election ended. Its many messages would cross those of the writes.
  const hasElection = timeline.events.some(({ kind, atMs }) => kind === 'election' && isInside(atMs));
  const telling = timeline.messages.filter(
    ({ operations, label }) => operations.length > 0 || Boolean(label),
  );
  const isLoad = showsLoad(timeline, range);
  const isThinned = !isLoad && hasElection && telling.some(({ sentMs }) => isInside(sentMs));
  const simple = {
    ...(isLoad ? joinLoadLanes(dropFinalReads(timeline), isInside) : timeline),
    ...(isThinned ? { messages: telling } : {}),
    notes: [...(isThinned ? ['Some messages are left out.'] : []), ...timeline.notes],
    events: timeline.events.filter(({ kind }) => kind === 'crash' || kind === 'loss'),
    // Their numbers refer to a list of the page.
    contradictions: [],
    states: timeline.states.map((one) => ({ ...one, text: one.short ?? one.text })),
  };
  return foldNodes(simple, range);
}

function dropFinalReads(timeline: Timeline): Timeline {
  const { lanes, operations, messages } = timeline;
  const kept = [...operations.keys()].filter((i) => lanes[operations[i]!.lane]?.name !== finalReadsLane);
  const moved = new Map(kept.map((old, i) => [old, i]));
  return {
    ...timeline,
    operations: kept.map((i) => operations[i]!),
    messages: messages.map((one) => ({
      ...one,
      operations: one.operations.flatMap((i) => moved.get(i) ?? []),
    })),
  };
}

/** The clients of a load all do the same, so they share one lane. A person beside them keeps a lane. */
function joinLoadLanes(timeline: Timeline, isInside: (ms: number) => boolean): Timeline {
  const { lanes, operations } = timeline;
  const byLane = Map.groupBy(
    operations.filter(({ fromMs }) => isInside(fromMs)),
    ({ lane }) => lane,
  );
  const max = Math.max(...[...byLane.values()].map(({ length }) => length));
  const busy = new Set([...byLane].filter(([, own]) => own.length > max / 5).map(([lane]) => lane));
  if (busy.size < 3) return timeline;
  const lane = Math.max(...busy);
  return {
    ...timeline,
    lanes: lanes.with(lane, { name: `${busy.size} clients`, kind: 'client' }),
    operations: operations.map((one) => (busy.has(one.lane) ? { ...one, lane } : one)),
  };
}
