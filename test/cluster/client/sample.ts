import {
  buildSnapshot,
  type NodeObservation,
  type Observations,
} from '../../../src/snapshot/build-snapshot.ts';
import { type SingleLeaderSnapshot, withLeaders } from '../../../src/modes/single-leader/client/view.ts';
import type { NodeId } from '../../../src/replication/node-id.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';
import { epochOf, statusOf } from '../../replication/single-leader/statuses.ts';
import { observations, observed, type Past } from '../supervisor/observed.ts';
import type { Condition } from '../../../src/cluster/client/condition.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';

type Over = Partial<SingleLeaderStatus>;

/** The status of a replica whose log has these entries of epoch 1@n1. */
export function at(index: number, over: Over = {}): SingleLeaderStatus {
  return statusOf([[epochOf(1, 'n1'), index]], { leader: 'n1', ...over });
}

/** A node that does not answer. */
export const silent = { report: null } as const;

/** A running node whose probes have timed out for 3.2 s. */
export const busy = { report: null, hasTimedOut: true, silentSince: -2200 } as const;

export type ClusterSample = Partial<Omit<Observations, 'look'>> & Past;

export interface NodeSample extends Partial<NodeObservation> {
  /** The status of its replicas, one for each shard. */
  readonly replicas?: readonly SingleLeaderStatus[];
}

/** A node as its supervisor sees it; n1 leads when nothing else is said. */
export function node(id: NodeId, over: NodeSample = {}): NodeObservation {
  const { replicas = [at(10, { role: id === 'n1' ? 'leader' : 'follower' })], ...seen } = over;
  return observed(id, replicas, { pid: 4000 + Number(id.slice(1)), ...seen });
}

/** The snapshot that the supervisor makes from these nodes. By default there are three equal ones, and n1 leads. */
export function sample({ before = [], forMs = 10, ...over }: ClusterSample = {}): SingleLeaderSnapshot {
  const { nodes = ['n1', 'n2', 'n3'].map((id) => node(id)) } = over;
  const told = { cluster: 't1', seq: 7, tMs: 5400, events: 12, ...over };
  return withLeaders(buildSnapshot(observations(nodes, told, { before, forMs })), 'leader');
}

/** A replica of the second shard that lacks two entries. */
export const lagging: SingleLeaderStatus = ofSecond(18);

/** n1 leads the first shard, n2 the second. `second`, `first`: what nodes say otherwise of their replicas, by node. */
export function sharded(
  second: Readonly<Record<string, Over>> = {},
  first: Readonly<Record<string, Over>> = {},
  over: Readonly<Record<string, NodeSample>> = {},
): SingleLeaderSnapshot {
  const roleOf = (id: string, leader: string) => (id === leader ? 'leader' : 'follower');
  const nodes = ['n1', 'n2', 'n3'].map((id) =>
    node(id, {
      replicas: [
        at(10, { role: roleOf(id, 'n1'), ...first[id] }),
        ofSecond(20, { role: roleOf(id, 'n2'), ...second[id] }),
      ],
      ...over[id],
    }),
  );
  return sample({ nodes, forMs: 300 });
}

/** The status of a replica of the second shard whose log has these entries. */
export function ofSecond(index: number, over: Over = {}): SingleLeaderStatus {
  return statusOf([[epochOf(2, 'n2'), index]], { leader: 'n2', ...over });
}

/** A condition of `wait` that gives only the text of its reason. */
export function inWords(condition: Condition): (snapshot: Snapshot) => string | null {
  return (snapshot) => condition(snapshot)?.text ?? null;
}
