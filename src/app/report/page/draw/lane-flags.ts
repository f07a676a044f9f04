import type { PageOperation } from '../page-data.ts';
import type { VisibleItems } from './visible.ts';
import { fitLabel, flagPriorities, measureLabel, type LaneFlag } from './flags.ts';
import { clampToViewport, type FigureView, type Viewport } from './view.ts';

const eventPriorities = {
  detail: 'filler',
  command: 'filler',
  loss: 'event',
  election: 'event',
  crash: 'crash',
} as const;

export function styleOperation({ loss, outcome, kind, remark }: PageOperation): string {
  if (loss !== null) return 'gone';
  if (remark && remark.tone !== 'plain') return `${kind} is-${remark.tone}`;
  return outcome === 'ok' ? kind : outcome;
}

/** The x at which a request reaches its node and the reply leaves it. Without the time of the answer, the latest x. */
export function findTurn(
  { fromMs, toMs, answeredMs }: PageOperation,
  viewport: Viewport,
): readonly [number, number] {
  const start = viewport.toX(fromMs);
  if (toMs === null) return [start + 5, start + 5];
  const leaves = viewport.toX(answeredMs ?? toMs);
  return [start + Math.min(5, (leaves - start) / 2), leaves];
}

/** Returns the flags of each lane. One more list at the end has those of the whole cluster. */
export function collectFlags(view: FigureView, viewport: Viewport, visible: VisibleItems): LaneFlag[][] {
  const { timeline } = view;
  const flags = Array.from({ length: timeline.lanes.length + 1 }, (): LaneFlag[] => []);
  const room = viewport.right - viewport.left - 8;
  const add = (lane: number, flag: LaneFlag): void => {
    const remark = fitLabel(flag.remark, Math.min(360, room / 2));
    const text = fitLabel(flag.text, Math.min(360, room - measureLabel(remark)));
    flags[lane]!.push({ ...flag, x: clampToViewport(viewport, flag.x), text, remark });
  };

  for (const index of visible.operations.single) {
    const operation = timeline.operations[index]!;
    const { text, loss, lane, node, kind, remark } = operation;
    const isFollowed = visible.followedOperations.has(index);
    const contradictions = visible.contradicting.get(index) ?? [];
    const isNotable = loss !== null || contradictions.length > 0 || Boolean(remark);
    const numbers = contradictions.slice(0, 3).map((i) => i + 1);
    const flag = {
      x: viewport.toX(operation.fromMs),
      text,
      remark: wordAnswer(operation) + (numbers.length > 0 ? ` #${numbers.join(',')}` : ''),
      style: `${styleOperation(operation)}${isFollowed ? ' followed' : ''}${numbers.length > 0 ? ' contradicts' : ''}`,
      priority: flagPriorities[isFollowed ? 'selected' : isNotable ? 'finding' : kind],
      subject: { list: 'operations', index },
    } as const;
    // In a crowd, labels would cover the bars of a client. So a lost write has its label at its node.
    if (visible.operations.crowd.length === 0 || isFollowed || visible.isOnQuietLane(index)) add(lane, flag);
    else if (loss !== null && node !== null)
      add(node, { ...flag, x: findTurn(operation, viewport)[0], remark: ` lost: ${loss}` });
  }

  for (const [lane, flag] of listMessageFlags(view, viewport, visible)) add(lane, flag);
  for (const [lane, flag] of listEventFlags(view, viewport, visible)) add(lane, flag);
  return flags;
}

/** The answer that the client got, and what is remarkable about it. The text of a read already has its value. */
function wordAnswer({ kind, outcome, loss, remark }: PageOperation): string {
  const answer = kind === 'read' && outcome === 'ok' ? '' : ` → ${outcome}`;
  return `${answer}${loss === null ? '' : ', but lost'}${remark ? ` (${remark.text})` : ''}`;
}

function listMessageFlags(
  { timeline }: FigureView,
  viewport: Viewport,
  visible: VisibleItems,
): [number, LaneFlag][] {
  return visible.messages.single.flatMap((index): [number, LaneFlag][] => {
    const { label, from, to, sentMs, arrivedMs } = timeline.messages[index]!;
    if (!label) return [];
    const [lane, ms] = label.at === 'end' && arrivedMs !== null ? [to, arrivedMs] : [from, sentMs];
    if (!viewport.shows(ms, null)) return [];
    const flag: LaneFlag = {
      x: viewport.toX(ms),
      text: label.text,
      remark: '',
      // An arrow that rises from here would pass behind a label on its right.
      isLeftOfPole: lane === from && to < from,
      style: `telling is-${label.tone}${visible.followedMessages.has(index) ? ' followed' : ''}`,
      priority: flagPriorities[label.tone === 'plain' ? 'read' : 'finding'],
      subject: { list: 'messages', index },
    };
    return [[lane, flag]];
  });
}

/** An event shows only its name, and a loss its key, so that the values of the operations stand out. The pointer shows the rest. */
function listEventFlags(
  { timeline, selected }: FigureView,
  viewport: Viewport,
  visible: VisibleItems,
): [number, LaneFlag][] {
  const hasRoomForDetails = visible.events.single.length <= (viewport.right - viewport.left) / 60;
  const isChosen = (index: number): boolean => selected?.list === 'events' && selected.index === index;
  // Like events at nearly the same x share one label.
  const groups = Map.groupBy(visible.events.single, (index) => {
    const { lane, atMs, name } = timeline.events[index]!;
    return isChosen(index) ? '' : `${lane} ${name} ${Math.floor(viewport.toX(atMs) / 30)}`;
  });
  return [...groups.values()].flatMap((group): [number, LaneFlag][] => {
    const index = group[0]!;
    const { lane, atMs, kind, name, title = name, text, short = text } = timeline.events[index]!;
    const isSelected = isChosen(index);
    if (kind === 'detail' && !isSelected && !hasRoomForDetails) return [];
    const flag: LaneFlag = {
      x: viewport.toX(atMs),
      text: kind === 'loss' && group.length === 1 ? short : title,
      remark: group.length > 1 ? ` ×${group.length}` : '',
      style: `event ${kind}${isSelected ? ' followed' : ''}`,
      priority: flagPriorities[isSelected ? 'selected' : eventPriorities[kind]],
      subject: { list: 'events', index },
    };
    return [[lane ?? timeline.lanes.length, flag]];
  });
}
