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

export function styleOperation({ loss, outcome, kind }: PageOperation): string {
  if (loss !== null) return 'gone';
  return outcome === 'ok' ? kind : outcome;
}

/** The x at which a request reaches its node and the reply leaves it. A history has only the client's times. */
export function findTurn({ fromMs, toMs }: PageOperation, viewport: Viewport): readonly [number, number] {
  const start = viewport.toX(fromMs);
  if (toMs === null) return [start + 5, start + 5];
  const end = viewport.toX(toMs);
  const slant = Math.min(5, (end - start) / 2);
  return [start + slant, end - slant];
}

/** Returns the flags of each lane. One more list at the end has those of the whole cluster. */
export function collectFlags(view: FigureView, viewport: Viewport, visible: VisibleItems): LaneFlag[][] {
  const { timeline } = view;
  const flags = Array.from({ length: timeline.lanes.length + 1 }, (): LaneFlag[] => []);
  const room = viewport.right - viewport.left - 8;
  const add = (lane: number, flag: LaneFlag): void => {
    const remark = fitLabel(flag.remark, Math.min(260, room / 2));
    const text = fitLabel(flag.text, Math.min(270, room - measureLabel(remark)));
    flags[lane]!.push({ ...flag, x: clampToViewport(viewport, flag.x), text, remark });
  };

  for (const index of visible.operations.single) {
    const operation = timeline.operations[index]!;
    const { text, loss, outcome, node, kind } = operation;
    const isFollowed = visible.followedOperations.has(index);
    const contradiction = visible.contradicting.get(index);
    const isNotable = loss !== null || contradiction !== undefined;
    const flag = {
      text,
      style: `${styleOperation(operation)}${isFollowed ? ' followed' : ''}`,
      priority: flagPriorities[isFollowed ? 'selected' : isNotable ? 'finding' : kind],
      subject: { list: 'operations', index },
    } as const;
    // A write also stands at the node that took it: that shows at a glance which node has which value.
    const isAtNode = node !== null && kind === 'write' && (outcome === 'ok' || loss !== null);
    const remarks = [
      outcome === 'ok' ? '' : ` ${outcome}`,
      loss === null ? '' : ` ${isAtNode ? 'lost' : loss}`,
      contradiction === undefined
        ? ''
        : ` #${contradiction
            .slice(0, 3)
            .map((i) => i + 1)
            .join(',')}`,
    ];
    // In a crowd, labels would cover the bars.
    const hasLabel = visible.operations.crowd.length === 0 || isFollowed || visible.isOnQuietLane(index);
    if (hasLabel)
      add(operation.lane, {
        ...flag,
        x: viewport.toX(operation.fromMs),
        remark: remarks.join(''),
        style: `${flag.style}${contradiction === undefined ? '' : ' contradicts'}`,
      });
    if (isAtNode && (hasLabel || loss !== null))
      add(node, { ...flag, x: findTurn(operation, viewport)[0], remark: loss ? ` ${loss}` : '' });
  }

  for (const [lane, flag] of listEventFlags(view, viewport, visible)) add(lane, flag);
  return flags;
}

/** An event shows only its name, so that the values of the operations stand out. The pointer shows the rest. */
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
    const { lane, atMs, kind, name } = timeline.events[index]!;
    const isSelected = isChosen(index);
    if (kind === 'detail' && !isSelected && !hasRoomForDetails) return [];
    const flag: LaneFlag = {
      x: viewport.toX(atMs),
      text: name,
      remark: group.length > 1 ? ` ×${group.length}` : '',
      style: `event ${kind}${isSelected ? ' followed' : ''}`,
      priority: flagPriorities[isSelected ? 'selected' : eventPriorities[kind]],
      subject: { list: 'events', index },
    };
    return [[lane ?? timeline.lanes.length, flag]];
  });
}
