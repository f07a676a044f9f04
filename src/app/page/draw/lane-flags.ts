import type { PageOperation } from '../page-data.ts';
import type { Cast } from './cast.ts';
import { fitLabel, measureLabel, type LaneFlag } from './flags.ts';
import { clampToStage, type Sight, type Stage } from './sight.ts';

export function styleOperation({ loss, outcome, kind }: PageOperation): string {
  if (loss !== null) return 'gone';
  return outcome === 'ok' ? kind : outcome;
}

/** The places where a request reaches its node and the reply leaves it. A history has only the client's times. */
export function findTurn({ fromMs, toMs }: PageOperation, stage: Stage): readonly [number, number] {
  const start = stage.toX(fromMs);
  if (toMs === null) return [start + 5, start + 5];
  const end = stage.toX(toMs);
  const slant = Math.min(5, (end - start) / 2);
  return [start + slant, end - slant];
}

/** Returns the flags of each lane. One more list at the end has those of the whole cluster. */
export function collectFlags(sight: Sight, stage: Stage, cast: Cast): LaneFlag[][] {
  const { timeline } = sight;
  const flags = Array.from({ length: timeline.lanes.length + 1 }, (): LaneFlag[] => []);
  const room = stage.right - stage.left - 8;
  const add = (lane: number, flag: LaneFlag): void => {
    const remark = fitLabel(flag.remark, Math.min(260, room / 2));
    const text = fitLabel(flag.text, Math.min(270, room - measureLabel(remark)));
    flags[lane]!.push({ ...flag, x: clampToStage(stage, flag.x), text, remark });
  };

  for (const index of cast.operations.single) {
    const operation = timeline.operations[index]!;
    const { text, loss, outcome, node, kind } = operation;
    const isFollowed = cast.followedOperations.has(index);
    const contradiction = cast.contradicting.get(index);
    const isNotable = loss !== null || contradiction !== undefined;
    const flag = {
      text,
      style: `${styleOperation(operation)}${isFollowed ? ' followed' : ''}`,
      rank: isFollowed ? 9 : isNotable ? 5 : kind === 'write' ? 3 : 2,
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
    const hasLabel = cast.operations.crowd.length === 0 || isFollowed || cast.isOnQuietLane(index);
    if (hasLabel)
      add(operation.lane, {
        ...flag,
        x: stage.toX(operation.fromMs),
        remark: remarks.join(''),
        style: `${flag.style}${contradiction === undefined ? '' : ' contradicts'}`,
      });
    if (isAtNode && (hasLabel || loss !== null))
      add(node, { ...flag, x: findTurn(operation, stage)[0], remark: loss ? ` ${loss}` : '' });
  }

  for (const [lane, flag] of listEventFlags(sight, stage, cast)) add(lane, flag);
  return flags;
}

/** An event shows only its name, so that the values of the operations stand out. The pointer shows the rest. */
function listEventFlags({ timeline, selected }: Sight, stage: Stage, cast: Cast): [number, LaneFlag][] {
  const hasRoomForDetails = cast.events.single.length <= (stage.right - stage.left) / 60;
  const isChosen = (index: number): boolean => selected?.list === 'events' && selected.index === index;
  // Like events at nearly the same place share one label.
  const groups = Map.groupBy(cast.events.single, (index) => {
    const { lane, atMs, name } = timeline.events[index]!;
    return isChosen(index) ? '' : `${lane} ${name} ${Math.floor(stage.toX(atMs) / 30)}`;
  });
  return [...groups.values()].flatMap((group): [number, LaneFlag][] => {
    const index = group[0]!;
    const { lane, atMs, kind, name } = timeline.events[index]!;
    const isSelected = isChosen(index);
    if (kind === 'detail' && !isSelected && !hasRoomForDetails) return [];
    const flag: LaneFlag = {
      x: stage.toX(atMs),
      text: name,
      remark: group.length > 1 ? ` ×${group.length}` : '',
      style: `event ${kind}${isSelected ? ' followed' : ''}`,
      rank: isSelected ? 9 : { detail: 0, command: 0, loss: 1, election: 1, crash: 4 }[kind],
      subject: { list: 'events', index },
    };
    return [[lane ?? timeline.lanes.length, flag]];
  });
}
