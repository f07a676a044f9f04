/**
 * Replays events into the states of nodes, for the lanes of `watch`, the page and the summary of `run`. Events give
 * exact times, but not every role: a node that leads again after a restart reports nothing. So a role is unknown from
 * each start until an event shows it, and callers that have snapshots fill that gap.
 */
import type { EventName, SeenEvent } from '../replication/events/event.ts';
import type { NodeId } from '../replication/node-id.ts';

export interface ShardRole {
  readonly leads: boolean;
  /** The epoch of the promotion, for a leader that has reported one. */
  readonly epoch?: string;
  /** True if a snapshot has shown the role, and no event. */
  readonly isSeen?: true;
}

export interface ReplayedNode {
  readonly process: 'running' | 'paused' | 'killed' | 'stopped' | 'crashed' | 'removed';
  /** The last event `started`, if the log has one. After a reset, a built-in node starts again in the same process. */
  readonly start: {
    readonly atMs: number;
    readonly pid: number | null;
    readonly isSameProcess: boolean;
  } | null;
  /** True if a reset has yet to start the node. */
  readonly isResetting: boolean;
  /** The roles by shard since the start. */
  readonly roles: ReadonlyMap<number, ShardRole>;
}

/** A node is absent until an event shows its state. */
export type NodeStates = ReadonlyMap<NodeId, ReplayedNode>;

const endings: Readonly<Partial<Record<EventName, ReplayedNode['process']>>> = {
  killed: 'killed',
  stopped: 'stopped',
  exited: 'crashed',
};

/** Only a running node reports these. They matter if the log no longer has the start of the node. */
const signsOfLife: ReadonlySet<EventName> = new Set([
  ...(['subscribed', 'suspected', 'rewound', 'discarded'] as const),
  ...(['recovered', 'halted', 'skipped'] as const),
]);

export const runningNode: ReplayedNode = {
  process: 'running',
  start: null,
  isResetting: false,
  roles: new Map(),
};

export function endsProcess({ name }: Pick<SeenEvent, 'name'>): boolean {
  return Object.hasOwn(endings, name);
}

export function isDown({ process }: ReplayedNode): boolean {
  return process !== 'running' && process !== 'paused';
}

/** Such a `reset` ends and starts the nodes, and these events are no faults. */
export function isRestartingReset(event: SeenEvent): boolean {
  return event.name === 'reset' && event.fields.inPlace !== true;
}

/** The states after the event. A state that the event does not change stays the same object, and so does the map. */
export function replayEvent(nodes: NodeStates, event: SeenEvent): NodeStates {
  if (event.name === 'up' || isRestartingReset(event)) {
    const renew = (one: ReplayedNode): ReplayedNode => ({
      ...one,
      process: isDown(one) ? one.process : 'running',
      isResetting: event.name === 'reset' && one.process !== 'removed',
      roles: new Map(),
    });
    return new Map([...nodes].map(([id, one]) => [id, renew(one)]));
  }
  if (event.node === null) return nodes;
  const before = nodes.get(event.node);
  const after = replayOwnEvent(before ?? runningNode, event);
  if (after === null && (before !== undefined || !signsOfLife.has(event.name))) return nodes;
  const isSwitchover = event.name === 'promoted' && event.fields.heldMs !== undefined;
  return new Map(isSwitchover ? handOver(nodes) : nodes).set(event.node, after ?? runningNode);
}

/** Null if the event changes nothing. */
function replayOwnEvent(node: ReplayedNode, event: SeenEvent): ReplayedNode | null {
  const { name, fields, tMs } = event;
  if (name === 'started') {
    const { pid = null } = fields;
    return {
      ...runningNode,
      start: { atMs: tMs, pid, isSameProcess: pid !== null && pid === node.start?.pid },
    };
  }
  if (name === 'node-removed') return { ...runningNode, process: 'removed' };
  if (node.process === 'removed') return null;
  if (name === 'paused' || name === 'resumed')
    return { ...node, process: name === 'paused' ? name : 'running' };
  if (name === 'promoted') return withRole(node, fields.shard ?? 0, { leads: true, epoch: fields.epoch });
  if (name === 'following' || name === 'stepped-down')
    return withRole(node, fields.shard ?? 0, { leads: false });
  const ending = endings[name];
  return ending === undefined ? null : { ...node, process: ending, roles: new Map() };
}

export function withRole(node: ReplayedNode, shard: number, role: ShardRole): ReplayedNode {
  return { ...node, roles: new Map(node.roles).set(shard, role) };
}

/** In a switchover, the old server refuses writes before its successor leads, but its own event comes later. */
function handOver(nodes: NodeStates): NodeStates {
  const [old, ...others] = [...nodes].filter(([, { roles }]) => roles.get(0)?.leads === true);
  if (old === undefined || others.length > 0) return nodes;
  return new Map(nodes).set(old[0], withRole(old[1], 0, { leads: false }));
}
