import { diskOf, nodeOfDisk, type NodeId } from '../../../src/replication/node-id.ts';
import type {
  ClusterReport,
  HealthFinding,
  NodeState,
  SeenNode,
} from '../../../src/replication/status/observer.ts';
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

/** A node that answers with this status, from the disk that the status names. */
function answering(status: SingleLeaderStatus): SeenNode<SingleLeaderStatus> {
  return { ...seen(nodeOfDisk(status.disk), status), disk: status.disk };
}

export function silent(id: NodeId, state: NodeState = 'killed'): SeenNode<SingleLeaderStatus> {
  return { ...seen(id, null), state };
}

/** A status stands for a node that answers with it. */
export type Round = readonly (SingleLeaderStatus | SeenNode<SingleLeaderStatus>)[];

export function playRound(observer: SingleLeaderObserver, round: Round): ClusterReport {
  const nodes = round.map((one) => ('id' in one ? one : answering(one)));
  note(observer, nodes);
  return observer.report(nodes, 1000);
}

/** The report of the last round, in a cluster with one shard. */
export function lookAfter(...rounds: readonly Round[]): ClusterReport {
  const observer = createObserver();
  return rounds.map((round) => playRound(observer, round)).at(-1)!;
}

/** `caution: n2 has 1 open transaction -> sql COMMIT`. */
export function formatFinding({ level, node, text, next }: HealthFinding): string {
  return `${level}: ${node === null ? '' : `${node} `}${text}${next === null ? '' : ` -> ${next}`}`;
}
