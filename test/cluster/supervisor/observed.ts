import { noAddressConnections } from '../../../src/model/address.ts';
import type { NodeReport } from '../../../src/node/process/ipc.ts';
import type { NodeObservation, Observations } from '../../../src/snapshot/build-snapshot.ts';
import { seenNode } from '../../../src/cluster/supervisor/status/status.ts';
import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import { findMode } from '../../../src/replication/modes.ts';
import type { ProbeAnswer } from '../../../src/replication/status/observer.ts';
import type { ModeOptions, ReplicaStatus } from '../../../src/replication/protocol.ts';

function reportOf(id: NodeId, replicas: readonly ReplicaStatus[]): NodeReport {
  return {
    disk: diskOf(id),
    boot: 1,
    replicas,
    memory: 40_000_000,
    longestTurnMs: 1,
    dropped: { 'late frame': 2, stale: 1 },
    queued: {},
    waiting: { requests: 0, oldestMs: 0 },
    clockErrorMs: 0,
    hits: {},
  };
}

/** `replicas`: one for each shard; null: the node does not answer. */
export function observed(
  id: NodeId,
  replicas: ReplicaStatus | readonly ReplicaStatus[] | null,
  over: Partial<NodeObservation> = {},
): NodeObservation {
  return {
    id,
    state: 'running',
    pid: 5000,
    endedBy: null,
    disk: diskOf(id),
    region: null,
    clientPort: 41001,
    clientPortAt: {},
    directPort: 41000,
    report: replicas === null ? null : reportOf(id, [replicas].flat()),
    seenAt: 990,
    silentSince: null,
    hasTimedOut: false,
    ...over,
  };
}

export interface Past {
  /** How the nodes answered in the round before. */
  readonly before?: readonly NodeObservation[];
  /** How long ago that was; since then they have answered as they do now. */
  readonly forMs?: number;
  /** As `up` was given them. */
  readonly options?: ModeOptions;
}

/** As the supervisor puts them together after a round, the judgement of the mode among them. */
export function observations(
  nodes: readonly NodeObservation[],
  over: Partial<Observations> = {},
  { before = [], forMs = 10, options = { sync: 'none' } }: Past = {},
): Observations {
  const answersOf = (all: readonly NodeObservation[]): readonly ProbeAnswer[] =>
    all.flatMap(({ id, report }) => {
      if (report === null) return [];
      const { disk, replicas } = report as NodeReport;
      return [{ id, disk, replicas, atMs: replicas.map(() => 1000 - forMs) }];
    });
  const answers = answersOf(nodes);
  const shards = answers[0]?.replicas.length ?? 1;
  const mode = findMode(over.mode ?? 'single-leader')!;
  const observer = mode.observe({ shards, options, replaced: [] });
  observer.note(answersOf(before));
  observer.note(answers);
  return {
    cluster: 'c1',
    mode: 'single-leader',
    engine: 'replab',
    seq: 4,
    tMs: 5000.4,
    nowMs: 1000,
    phase: 'ready',
    events: 9,
    nodes,
    report: observer.report(
      nodes.map((node) => seenNode(node, node.report)),
      1000,
    ),
    fields: mode.fields,
    entrances: {
      addresses: [],
      replicaAddresses: [],
      addressBehaviour: 'close',
      replicaAddressBehaviour: 'close',
      addressConnections: noAddressConnections,
    },
    links: [],
    faults: [],
    ...over,
  };
}
