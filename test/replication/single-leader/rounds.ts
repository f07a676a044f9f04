import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import type { ClusterReport, SeenNode } from '../../../src/replication/status/observer.ts';
import { SingleLeaderObserver } from '../../../src/replication/single-leader/observer/observer.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';

/** Null: the node does not answer. */
export type Replica = SingleLeaderStatus | null;

export function createObserver(shards = 1): SingleLeaderObserver {
  const options = { sync: 'none', 'election-timeout': '1500ms' };
  return new SingleLeaderObserver({ shards, options, replaced: [] });
}

/** The replicas of a node, one for each shard. */
export function seen(id: NodeId, ...replicas: readonly Replica[]): SeenNode<SingleLeaderStatus> {
  const answered = replicas.filter((one) => one !== null);
  const isSilent = answered.length === 0;
  return {
    id,
    disk: diskOf(id),
    state: 'running',
    replicas: isSilent ? null : answered,
    isAudited: !isSilent,
  };
}

export function note(
  observer: SingleLeaderObserver,
  nodes: readonly SeenNode<SingleLeaderStatus>[],
  atMs = 0,
) {
  observer.note(
    nodes.flatMap(({ id, disk, replicas }) =>
      replicas === null ? [] : [{ id, disk, replicas, atMs: replicas.map(() => atMs) }],
    ),
  );
}

/** After one round, in which n1, n2, … answered with the replicas. */
export function lookAtNodes(nodes: readonly SeenNode<SingleLeaderStatus>[]): ClusterReport {
  const observer = createObserver(Math.max(...nodes.map(({ replicas }) => replicas?.length ?? 1)));
  note(observer, nodes);
  return observer.report(nodes, 1000);
}
