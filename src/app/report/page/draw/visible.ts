import type { PageMessage, PageOperation } from '../page-data.ts';
import { findHighlightedOperations, type FigureView, type Viewport } from './view.ts';

/** The things in view, as indexes. `single` things are drawn one by one, `crowd` things as counts over time. */
export interface VisibleIndexes {
  readonly single: readonly number[];
  readonly crowd: readonly number[];
}

/** The operations, messages and events that pass the filters and lie in the viewport. */
export interface VisibleItems {
  readonly operations: VisibleIndexes;
  readonly messages: VisibleIndexes;
  readonly events: VisibleIndexes;
  readonly followedOperations: ReadonlySet<number>;
  readonly followedMessages: ReadonlySet<number>;
  /** The contradictions of each operation that is in one. */
  readonly contradicting: ReadonlyMap<number, readonly number[]>;
  isOnQuietLane(operation: number): boolean;
}

const notableMax = 60;
/** A contradiction with more operations would cover the diagram, so it is drawn only while it is selected. */
export const contradictionSizeMax = 12;

/** Applies the filters, and decides which things are drawn one by one. */
export function chooseVisible(
  { timeline, keys, hiddenClasses, selected, singleMax }: FigureView,
  viewport: Viewport,
): VisibleItems {
  const followedOperations = new Set(findHighlightedOperations(timeline, selected));
  const followedMessages = new Set<number>();
  const contradicting = new Map<number, number[]>();
  for (const [i, { operations, isQuiet }] of timeline.contradictions.entries()) {
    const isSelected = selected?.list === 'contradictions' && selected.index === i;
    if ((operations.length > contradictionSizeMax || isQuiet === true) && !isSelected) continue;
    for (const one of operations) contradicting.set(one, [...(contradicting.get(one) ?? []), i]);
  }
  const hasKey = (operation: PageOperation): boolean => operation.keys.some((key) => keys?.has(key));

  const operations = findIndexes(
    timeline.operations,
    (operation, i) =>
      viewport.shows(operation.fromMs, operation.toMs) &&
      (keys === null || hasKey(operation) || followedOperations.has(i)),
  );
  const messages = findIndexes(timeline.messages, (message, i) => {
    if (!viewport.shows(message.sentMs, message.arrivedMs)) return false;
    const isFollowed =
      selected?.list === 'messages'
        ? selected.index === i
        : followedOperations.size > 0 && message.operations.some((one) => followedOperations.has(one));
    if (isFollowed) followedMessages.add(i);
    else if (hiddenClasses.has(message.class) || isHeldThroughout(message, viewport)) return false;
    return isFollowed || keys === null || message.operations.some((one) => hasKey(timeline.operations[one]!));
  });
  const events = findIndexes(
    timeline.events,
    ({ atMs, key }) => viewport.shows(atMs, null) && (keys === null || key === null || keys.has(key)),
  );
  // Operations that a person typed beside a load must not vanish in it.
  const byLane = Map.groupBy(operations, (i) => timeline.operations[i]!.lane);
  const quietMax = Math.max(...[...byLane.values()].map(({ length }) => length)) / 5;
  const isOnQuietLane = (i: number): boolean =>
    byLane.get(timeline.operations[i]!.lane)!.length <= Math.min(quietMax, notableMax);
  return {
    operations: divide(operations, singleMax.operations, [
      (i) => followedOperations.has(i),
      (i) => contradicting.has(i),
      (i) => timeline.operations[i]!.loss !== null,
      isOnQuietLane,
    ]),
    messages: divide(messages, singleMax.messages, [
      (i) => followedMessages.has(i),
      (i) => Boolean(timeline.messages[i]!.label),
    ]),
    events: divide(events, singleMax.events, [(i) => timeline.events[i]!.kind !== 'detail']),
    followedOperations,
    followedMessages,
    isOnQuietLane,
    contradicting,
  };
}

/** Such messages would be level lines without a start or an end. The band of their fault says the same. */
function isHeldThroughout({ fate, label, sentMs, arrivedMs }: PageMessage, viewport: Viewport): boolean {
  return (
    fate === 'held' && !label && !viewport.shows(sentMs, null) && !viewport.shows(arrivedMs ?? sentMs, null)
  );
}

function findIndexes<Item>(items: readonly Item[], test: (item: Item, i: number) => boolean): number[] {
  const indexes: number[] = [];
  for (let i = 0; i < items.length; i += 1) if (test(items[i]!, i)) indexes.push(i);
  return indexes;
}

/** In a crowd, an even sample of each notable kind is also drawn one by one. */
function divide(
  indexes: number[],
  limit: number,
  notable: readonly ((i: number) => boolean)[],
): VisibleIndexes {
  if (indexes.length <= limit) return { single: indexes, crowd: [] };
  const single = notable.flatMap((isNotable) => {
    const found = indexes.filter(isNotable);
    const step = Math.ceil(found.length / notableMax);
    return found.filter((_, i) => i % step === 0);
  });
  return { single: [...new Set(single)], crowd: indexes };
}
