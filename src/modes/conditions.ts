import { connectivityOf } from '../faults/connectivity.ts';
import type { NodeView, Snapshot } from '../model/snapshot.ts';
import type { NodeId } from '../replication/node-id.ts';
import { isDown } from '../cluster/client/cluster-view.ts';
import {
  chosen,
  unmetIfOutdated,
  firstMissing,
  inEveryShard,
  type Condition,
  type ConditionDefinition,
  unmet,
  type Unmet,
} from '../cluster/client/condition.ts';
import { leaderlessConditions } from './leaderless/client/conditions.ts';
import type { ClientKind } from '../cluster/client/client-rules.ts';
import { leaderConditions } from './single-leader/client/conditions.ts';
import { trapCondition } from '../cluster/client/trap-condition.ts';

/** The conditions that `wait` knows. */
export const conditions = {
  ...leaderConditions,
  running: { summary: 'every node is running and responding', create: running },
  converged: {
    summary: 'all nodes that are not down have the same data, and no messages are in flight between them',
    create: (_nodes, kind) => inEveryShard(() => converged(kind)),
  },
  suspects: {
    summary: 'every unreachable node is suspected by the nodes that cannot hear it, and no other node is',
    create: (_nodes, kind) => inEveryShard(() => (snapshot) => suspects(snapshot, kind)),
  },
  trapped: trapCondition,
  ...leaderlessConditions,
} as const satisfies Record<string, ConditionDefinition>;

export type ConditionName = keyof typeof conditions;

export function conditionIn(
  { rules }: ClientKind,
  name: ConditionName,
): Omit<ConditionDefinition, 'summary'> {
  return rules.conditions?.[name] ?? conditions[name];
}

function running(nodes: readonly NodeId[]): Condition {
  return (snapshot) => {
    const asked = nodes.length === 0 ? snapshot.nodes : chosen(snapshot.nodes, nodes);
    return firstMissing(asked, ({ state, role }) => {
      if (state !== 'running') return `is ${state}`;
      return role === null ? 'does not answer' : null;
    });
  };
}

/**
 * Bytes in flight could still change the data. So the cluster does not count as converged while a link holds bytes
 * back, or before two checks in a row have shown the same.
 */
function converged(kind: ClientKind): Condition {
  let before: string | null = null;
  return (snapshot) => {
    const missing = notEqual(snapshot, kind);
    const now = missing === null ? snapshot.health.shards[0]!.fingerprint : null;
    const twice = now !== null && now === before;
    before = now;
    return missing ?? (twice ? null : unmet(null, 'the nodes were equal in one check, but not in two'));
  };
}

function notEqual(snapshot: Snapshot, { engine, rules }: ClientKind): Unmet | null {
  const up = snapshot.nodes.filter((node) => !isDown(node));
  if (up.length === 0) return unmet(null, 'all nodes are down');
  // In a stream, the proxy cannot tell heartbeats from data, and a slow link always has some in flight.
  const links = snapshot.links.filter(({ state }) => engine.sendsFrames || state === 'held');
  const held = links
    .filter(({ from, to }) => isUp(up, from) && isUp(up, to))
    .flatMap(({ from, to, held: { forward, back } }) => [
      { from, to, bytes: forward },
      { from: to, to: from, bytes: back },
    ])
    .find(({ bytes }) => bytes > 0);
  if (held !== undefined)
    return unmet(null, `${held.bytes} bytes from ${held.from} to ${held.to} are held back`);
  const silent = firstMissing(up, ({ role, state }) =>
    role !== null ? null : state === 'running' ? 'does not answer' : `is ${state}`,
  );
  if (silent !== null) return silent;
  const { difference, differenceAt } = snapshot.health.shards[0]!;
  if (difference === null)
    return unmet(null, `the mode ${snapshot.mode} does not say whether the nodes have the same data`);
  if (difference === '') return unmetIfOutdated(snapshot);
  return {
    text: difference,
    node: differenceAt ?? null,
    needsRepair: rules.needsRepair?.(snapshot) === true,
  };
}

function isUp(up: readonly NodeView[], endpoint: string): boolean {
  return up.some(({ id }) => id === endpoint);
}

/**
 * Checks only pairs with a node that takes writes. Such a node exchanges messages with all others, so a silence between
 * the two is noticed.
 */
function suspects(snapshot: Snapshot, { engine, rules }: ClientKind): Unmet | null {
  const { losesHeartbeats } = connectivityOf(snapshot);
  const { writers } = snapshot.health.shards[0]!;
  const { regional } = rules;
  const watchesFollowers = engine.namesSuspects === 'all';
  const isAsleep = (node: NodeView): boolean => isDown(node) || node.state === 'paused';
  const isSilent = (from: NodeView, to: NodeId): boolean =>
    isAsleep(from) ||
    losesHeartbeats(from.id, to) ||
    (engine.suspectsBothWays === true && losesHeartbeats(to, from.id));
  return firstMissing(
    snapshot.nodes.filter((node) => !isAsleep(node)),
    ({ id, suspects: suspected }) => {
      const others = snapshot.nodes.filter(
        (other) =>
          other.id !== id &&
          (regional?.expectsMessages(snapshot, id, other.id) ??
            ((watchesFollowers && writers.includes(id)) || writers.includes(other.id))),
      );
      if (suspected === null) return 'does not answer';
      const unnoticed = others.find((other) => isSilent(other, id) && !suspected.includes(other.id));
      if (unnoticed !== undefined) return `does not suspect ${unnoticed.id} yet`;
      const wronged = others.find((other) => !isSilent(other, id) && suspected.includes(other.id));
      return wronged === undefined ? null : `still suspects ${wronged.id}`;
    },
  );
}
