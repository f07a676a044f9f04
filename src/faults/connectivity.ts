import type { LinkEndpoint } from '../model/link-endpoint.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { exchangesFrames } from '../model/spec.ts';
import type { NodeId } from '../replication/node-id.ts';
import type { ActiveFault, Flow } from './fault.ts';
import { judgeFlow, type Judgement, paramsOf } from './faults.ts';
import { isFor, type ShapePart } from './shape.ts';

/** Which nodes can reach each other under the faults in force. */
export interface Connectivity {
  /** Ids of the faults that hold, reset or lose all messages from `from` to `to`. */
  cutBy(from: LinkEndpoint, to: NodeId): readonly string[];
  /** True if the link between two nodes is cut in neither direction. */
  reaches(a: NodeId, b: NodeId): boolean;
  /** True if no heartbeat of `from` reaches `to`. */
  losesHeartbeats(from: NodeId, to: NodeId): boolean;
  /** Ids of the faults that make the messages from `from` to `to` slow or lossy. */
  slowedBy(from: LinkEndpoint, to: NodeId): readonly string[];
  /** The effect of each of these faults. */
  shapeOf(from: LinkEndpoint, to: NodeId): readonly ShapePart[];
  /**
   * Groups of nodes that reach each other in both directions, directly or through other nodes. The largest comes first.
   */
  readonly groups: readonly (readonly NodeId[])[];
  /** Pairs with a cut in one direction only; the first node cannot reach the second. */
  readonly oneWay: readonly (readonly [NodeId, NodeId])[];
  /** Pairs of one group that are cut in both directions, and reach each other only through other nodes. */
  readonly apart: readonly (readonly [NodeId, NodeId])[];
}

export function connectivityOf({
  nodes,
  faults,
  engine,
}: Pick<Snapshot, 'nodes' | 'faults' | 'engine'>): Connectivity {
  const ids = nodes.map(({ id }) => id);
  return connectivityUnder(ids, listActiveFaults({ nodes, faults }), engine);
}

export function listActiveFaults({
  nodes,
  faults,
}: Pick<Snapshot, 'nodes' | 'faults'>): readonly ActiveFault[] {
  return faults.flatMap((fault) => {
    const params = paramsOf(fault, { nodes });
    return params === null ? [] : [{ id: fault.id, since: fault.sinceMs, params }];
  });
}

export function connectivityUnder(
  ids: readonly NodeId[],
  active: readonly ActiveFault[],
  engine: string,
): Connectivity {
  if (active.length === 0)
    return {
      cutBy: () => [],
      reaches: () => true,
      losesHeartbeats: () => false,
      slowedBy: () => [],
      shapeOf: () => [],
      groups: [ids],
      oneWay: [],
      apart: [],
    };
  const judged = new Map<string, Judgement>();
  const judge = (from: LinkEndpoint, to: NodeId): Judgement => {
    const ends = `${from} ${to}`;
    const verdict =
      judged.get(ends) ?? judgeSending(active, { from, to, isStream: !exchangesFrames(engine) });
    judged.set(ends, verdict);
    return verdict;
  };
  const cutBy: Connectivity['cutBy'] = (from, to) => {
    const { state, by, shape } = judge(from, to);
    return state === 'pass' ? shape.filter(losesAll).map((part) => part.by) : by;
  };
  const losesHeartbeats: Connectivity['losesHeartbeats'] = (from, to) => {
    const { state, shape } = judge(from, to);
    return state !== 'pass' || shape.some((part) => part.loss === 1 && isFor(part, 'heartbeat'));
  };
  const slowedBy: Connectivity['slowedBy'] = (from, to) => judge(from, to).shape.map(({ by }) => by);
  const held = new Set(
    ids.flatMap((from) =>
      ids.filter((to) => to !== from && cutBy(from, to).length > 0).map((to) => `${from} ${to}`),
    ),
  );
  const isHeld = (from: NodeId, to: NodeId): boolean => held.has(`${from} ${to}`);
  const oneWay = ids.flatMap((from) =>
    ids.filter((to) => isHeld(from, to) && !isHeld(to, from)).map((to) => [from, to] as const),
  );
  const reaches: Connectivity['reaches'] = (a, b) => !isHeld(a, b) && !isHeld(b, a);
  const groups = groupsOf(ids, reaches);
  const apart = groups.flatMap((group) =>
    group.flatMap((a, i) =>
      group.slice(i + 1).flatMap((b) => (isHeld(a, b) && isHeld(b, a) ? [[a, b] as const] : [])),
    ),
  );
  return {
    cutBy,
    reaches,
    losesHeartbeats,
    slowedBy,
    shapeOf: (from, to) => judge(from, to).shape,
    groups,
    oneWay,
    apart,
  };
}

/** Real engines send in both directions of a connection, so a reset of one direction also ends the other one. */
function judgeSending(faults: readonly ActiveFault[], link: Omit<Flow, 'direction'>): Judgement {
  const back = link.isStream === true ? judgeFlow(faults, { ...link, direction: 'back' }) : null;
  const forward = judgeFlow(faults, { ...link, direction: 'forward' });
  return back?.state === 'reset' && forward.state !== 'reset' ? back : forward;
}

/** A flow that loses every message is as good as cut. */
function losesAll({ loss, only }: ShapePart): boolean {
  return loss === 1 && only === null;
}

function groupsOf(
  ids: readonly NodeId[],
  talk: (a: NodeId, b: NodeId) => boolean,
): readonly (readonly NodeId[])[] {
  const left = new Set(ids);
  const groups: NodeId[][] = [];
  for (const id of ids) {
    if (!left.delete(id)) continue;
    const group = [id];
    for (const one of group) {
      for (const other of left) {
        if (!talk(one, other)) continue;
        left.delete(other);
        group.push(other);
      }
    }
    groups.push(ids.filter((one) => group.includes(one)));
  }
  return groups.toSorted((a, b) => b.length - a.length);
}
