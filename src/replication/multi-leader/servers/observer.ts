import { formatHash, hash48 } from '../../../lib/hash.ts';
import { count } from '../../../lib/text.ts';
import type { NodeId } from '../../node-id.ts';
import type {
  ClusterReport,
  ObservedCluster,
  Observer,
  ProbeAnswer,
  ReplicaReport,
  SeenNode,
  ShardReport,
} from '../../observer.ts';
import { findMeshMissing, listMeshFindings } from './findings.ts';
import {
  compareMesh,
  measureLack,
  readMeshRound,
  readPositions,
  type MeshNode,
  type MeshRound,
  type MeshRules,
} from './round.ts';
import type { MeshStatus } from './status.ts';

/** The facts about a server that answered, as snapshots contain them. */
export interface MeshReplicaReport extends ReplicaReport, Pick<MeshStatus, 'sources' | 'digest'> {
  /** The position up to which it has the writes of each origin. */
  readonly have: Readonly<Record<NodeId, number>>;
  readonly sendsTo: readonly NodeId[];
  /** The sum of `conflictKinds`. */
  readonly conflicts: number | null;
  readonly conflictKinds: MeshStatus['conflicts'];
}

/** The fields that this mode adds to a snapshot of a real engine. */
export type MeshReport = Pick<MeshRound, 'regions' | 'origins' | 'unit'>;

/** Judges database servers by the position that each has of each origin, and by their digests. */
export class MeshObserver implements Observer<MeshStatus> {
  readonly #cluster: ObservedCluster;
  readonly #rules: MeshRules;
  #contents: readonly string[] = [];

  constructor(cluster: ObservedCluster, rules: MeshRules) {
    this.#cluster = cluster;
    this.#rules = rules;
  }

  note(answers: readonly ProbeAnswer<MeshStatus>[]): void {
    const answered = answers.map(({ id, replicas }) => ({ id, status: replicas[0]! }));
    this.#contents = [describeContents(answered), ...this.#contents.slice(0, 1)];
  }

  isMoving(): boolean {
    return this.#contents[0] !== this.#contents[1];
  }

  forget(): void {
    this.#contents = [];
  }

  report(nodes: readonly SeenNode<MeshStatus>[]): ClusterReport {
    const { options } = this.#cluster.readConfiguration?.() ?? this.#cluster;
    const answered = nodes.flatMap(({ id, replicas }) =>
      replicas === null ? [] : [{ id, status: replicas[0]! }],
    );
    const members = nodes.map(({ id }) => id);
    const round = readMeshRound(this.#rules, options, members, answered);
    const { regions, origins, unit } = round;
    const shard = reportMesh(round);
    return {
      cluster: { regions, origins, unit } satisfies MeshReport,
      options,
      summary: shard.summary,
      facts: { topology: options['topology']! },
      notes: [],
      shards: [shard],
    };
  }
}

function reportMesh(round: MeshRound): ShardReport {
  const { members, answered } = round;
  const { contents, ...found } = compareMesh(round);
  const writers = answered.map(({ id }) => id);
  const isComplete = answered.length === members.length;
  const minority = Math.floor((members.length - 1) / 2);
  return {
    summary: `${count(writers.length, 'leader')}; ${found.difference || 'all nodes have the same data'}`,
    findings: listMeshFindings(round),
    missing: findMeshMissing(round),
    contents: isComplete || contents === 'diverged' ? contents : 'unknown',
    ...found,
    fingerprint: describeContents(answered),
    writers,
    lastWriter: null,
    writes: round.unit === 'byte' ? null : Object.values(round.origins).reduce((sum, end) => sum + end, 0),
    roles: { leaders: writers, minority: members.slice(0, minority), majority: members.slice(minority) },
    replicas: Object.fromEntries(answered.map((node) => [node.id, reportServer(node, round)])),
  };
}

function reportServer(node: MeshNode, { regions, origins }: MeshRound): MeshReplicaReport {
  const { keys, stopped, pending, sources, conflicts, digest } = node.status;
  const have = readPositions(node);
  return {
    role: 'leader',
    behind: measureLack(node.id, have, origins),
    troubles: sources.some(({ halt }) => halt !== null) ? ['halted'] : [],
    keys,
    suspects: sources.flatMap(({ node: source, isHeard, halt }) =>
      isHeard || halt !== null ? [] : [source],
    ),
    stopped,
    pending,
    have,
    sendsTo: regions.find(({ name }) => name === node.id)!.sendsTo,
    sources: sources.map((source) => {
      const { manualFix: _, ...shown } = source;
      return shown;
    }),
    conflicts: conflicts === null ? null : Object.values(conflicts).reduce((sum, one) => sum + one, 0),
    conflictKinds: conflicts,
    digest,
  };
}

function describeContents(answered: readonly MeshNode[]): string {
  return answered
    .map(
      (node) => `${node.id} ${formatHash(hash48(JSON.stringify([readPositions(node), node.status.digest])))}`,
    )
    .join();
}
