/**
 * Turns the statuses of a *mesh* (database servers that all take writes) into the report that `replab status` shows. Each
 * server has a position in the writes of each *origin*, the server that made them. If n1 has written 10 transactions and n2
 * has applied 7 of them, n2 is 3 behind. If all positions are equal and two digests differ, the data have diverged.
 */
import { formatHash, hash48 } from '../../../lib/hash.ts';
import { count, someOf } from '../../../lib/text.ts';
import type { NodeId } from '../../node-id.ts';
import type {
  ClusterReport,
  ConflictReport,
  ObservedCluster,
  Observer,
  ProbeAnswer,
  ReplicaReport,
  SeenNode,
  ShardReport,
} from '../../status/observer.ts';
import { Comparisons, type ComparedData } from '../../status/comparisons.ts';
import { describeSiblings } from '../../causality/revisions.ts';
import { LaggingNodes } from '../lagging-nodes.ts';
import { SoleCopies } from '../sole-copies.ts';
import { findMeshMissing, listMeshFindings } from './findings.ts';
import { MeshLosses } from './losses.ts';
import { RevisionProgress, type RevisionBacklog } from './revision-progress.ts';
import {
  compareMesh,
  countBehind,
  measureSole,
  readMeshRound,
  readPositions,
  sampleMesh,
  type MeshNode,
  type MeshRound,
  type MeshRules,
} from './round.ts';
import type { HeldRevisions, MeshStatus } from './status.ts';

/** The facts about a server that answered, as snapshots contain them. */
export interface MeshReplicaReport extends ReplicaReport, Pick<MeshStatus, 'sources' | 'digest'> {
  /** The position up to which it has the writes of each origin. */
  readonly have: Readonly<Record<NodeId, number>>;
  readonly sendsTo: readonly NodeId[];
  /** The sum of `conflictKinds`. */
  readonly conflicts: number | null;
  readonly conflictKinds: MeshStatus['conflicts'];
  /** A lower bound of what it lacks and only a silent node has. `behind` leaves that out. */
  readonly missingAtLeast: number;
  /** Only servers with revisions have this field. */
  readonly unsent?: RevisionBacklog['unsent'];
}

/** The fields that this mode adds to a snapshot of a real engine. */
export type MeshReport = Pick<MeshRound, 'regions' | 'origins' | 'unit'> &
  Partial<Pick<HeldRevisions, 'database' | 'unreplicated'>>;

export class MeshObserver implements Observer<MeshStatus> {
  readonly #cluster: ObservedCluster;
  readonly #rules: MeshRules;
  readonly #progress: RevisionProgress | null;
  /** Of the last two rounds of probes, the newest first. */
  #fingerprints: readonly string[] = [];
  /** Keeps no history, because digests of servers can be compared only within one round. */
  readonly #comparisons = new Comparisons(0);
  readonly #copies: SoleCopies<MeshNode>;
  readonly #losses: MeshLosses;
  readonly #lagging: LaggingNodes;
  /** Until the first round after a reset, a report can come with the answers of the old disks. */
  #awaitsRound = false;

  constructor(cluster: ObservedCluster, rules: MeshRules) {
    this.#cluster = cluster;
    this.#rules = rules;
    this.#progress = rules.keepsRevisions ? new RevisionProgress() : null;
    this.#copies = new SoleCopies(measureSole, rules.unit);
    this.#losses = new MeshLosses(rules.unit);
    this.#lagging = new LaggingNodes(rules.unit);
  }

  get memory(): MeshLosses {
    return this.#losses;
  }

  note(answers: readonly ProbeAnswer<MeshStatus>[]): void {
    const answered = answers.map(({ id, replicas }) => ({ id, status: replicas[0]! }));
    this.#awaitsRound = false;
    this.#comparisons.note(answers);
    for (const { status } of answered) this.#losses.deletions.merge(status.held?.deletions);
    this.#fingerprints = [fingerprintNodes(answered), ...this.#fingerprints.slice(0, 1)];
  }

  isMoving(): boolean {
    return this.#fingerprints[0] !== this.#fingerprints[1];
  }

  forget(): void {
    this.#fingerprints = [];
    this.#awaitsRound = true;
    this.#losses.forget();
    this.#copies.forget();
    this.#lagging.forget();
    this.#progress?.forget();
    this.#comparisons.forget();
  }

  report(nodes: readonly SeenNode<MeshStatus>[], nowMs: number): ClusterReport {
    const { options } = this.#cluster.readConfiguration?.() ?? this.#cluster;
    const answered = nodes.flatMap(({ id, replicas }) =>
      replicas === null ? [] : [{ id, status: replicas[0]! }],
    );
    const members = nodes.map(({ id }) => id);
    const round = readMeshRound(this.#rules, options, members, this.#progress?.measure(answered) ?? answered);
    const { regions, origins, unit } = round;
    const data = this.#comparisons.compare(nodes, null, sampleMesh(round, countWrites(round)), nowMs);

    // The revisions of a server are not known until it has read its data.
    const isKnown = round.answered.every(({ backlog }) => backlog?.unsent !== null);
    const copies = this.#copies.report(
      members,
      new Map(isKnown ? round.answered.map((node) => [node.id, node]) : []),
    );

    if (this.#rules.keepsRevisions !== true && !this.#awaitsRound) this.#losses.overwrites.note(nodes);
    const lossNotes = this.#losses.report(this.#awaitsRound ? [] : nodes, copies.soleCopies);
    const conflicts = this.#reportConflicts(answered);
    const replicas = Object.fromEntries(
      round.answered.map((node) => [node.id, reportServer(node, round, copies.missingAtLeast)]),
    );
    const judged = reportMesh(round, data);
    const lagging = this.#lagging.listFindings(replicas, nowMs);

    const findings = [...judged.findings, ...lagging];
    const shard: ShardReport = { ...judged, findings, soleCopies: copies.soleCopies, conflicts, replicas };

    // Servers with revisions replicate only one database.
    const held = answered.flatMap(({ status }) => status.held ?? []);
    const unreplicated = [...new Set(held.flatMap((revisions) => revisions.unreplicated))].toSorted();
    const scope = held[0] && { database: held[0].database, unreplicated };
    const unreplicatedNote = `only the database ${scope?.database} replicates and is compared, not ${someOf(unreplicated)}`;
    const siblings = Math.max(0, ...Object.values(conflicts.found));
    return {
      cluster: { regions, origins, unit, ...scope } satisfies MeshReport,
      options,
      summary: shard.summary,
      facts: { topology: options['topology']! },
      notes: [
        ...lossNotes,
        ...copies.notes,
        ...(unreplicated.length === 0 ? [] : [{ text: unreplicatedNote }]),
        ...(siblings === 0 ? [] : [{ text: describeSiblings(siblings) }]),
      ],
      shards: [shard],
    };
  }

  /** Servers with revisions keep concurrent values. The others overwrite them, and do not count how many. */
  #reportConflicts(answered: readonly MeshNode[]): ConflictReport {
    const found: Record<NodeId, number> = {};
    for (const { id, status } of answered) {
      if (status.held) found[id] = status.conflicts?.['siblings'] ?? 0;
    }
    if (this.#rules.keepsRevisions === true)
      return { handling: 'keep', policy: null, found, lostAtLeast: this.#losses.deletions.count('lost') };
    const lostAtLeast = this.#losses.keepsAllUpdates ? 0 : null;
    return { handling: 'overwrite', policy: null, found, lostAtLeast };
  }
}

/** Null if positions are bytes, which say nothing about the number of writes. */
function countWrites({ origins, unit, keepsRevisions }: MeshRound): number | null {
  if (unit === 'byte') return null;
  const ends = Object.values(origins);
  // Each server with revisions also counts the writes of the others.
  return keepsRevisions ? Math.max(0, ...ends) : ends.reduce((sum, end) => sum + end, 0);
}

function reportMesh(round: MeshRound, data: ComparedData): Omit<ShardReport, 'replicas'> {
  const { members, answered } = round;
  const { contents, ...found } = compareMesh(round);
  const writers = answered.map(({ id }) => id);
  const minority = Math.floor((members.length - 1) / 2);
  const held = answered[0]?.status.held;
  const scope = held === undefined ? '' : ` in the database ${held.database}`;
  let agreement = answered.length === members.length ? contents : 'unknown';
  if (contents === 'diverged' || data.hasDiverged) agreement = 'diverged';
  return {
    summary: `${count(writers.length, 'leader')}; ${found.difference || `all nodes have the same data${scope}`}`,
    findings: listMeshFindings(round, data),
    missing: findMeshMissing(round),
    contents: agreement,
    compared: data.compared,
    ...found,
    fingerprint: fingerprintNodes(answered),
    writers,
    lastWriter: null,
    writes: countWrites(round),
    roles: { leaders: writers, minority: members.slice(0, minority), majority: members.slice(minority) },
  };
}

function reportServer(
  node: MeshNode,
  { regions, origins }: MeshRound,
  missingAtLeast: number,
): MeshReplicaReport {
  const { keys, stopped, pending, sources, conflicts, digest } = node.status;
  const have = readPositions(node);
  const { offline, sendsTo } = regions.find(({ name }) => name === node.id)!;
  return {
    role: 'leader',
    ...node.backlog,
    behind: countBehind(node, origins),
    missingAtLeast,
    troubles: [
      ...(sources.some(({ halt }) => halt !== null) ? ['halted'] : []),
      ...(offline ? ['offline'] : []),
    ],
    keys,
    suspects: sources.flatMap(({ node: source, isHeard, halt }) =>
      isHeard || halt !== null ? [] : [source],
    ),
    stopped,
    pending,
    have,
    sendsTo: offline ? [] : sendsTo,
    sources: sources.map((source) => {
      const { manualFix: _, ...shown } = source;
      return shown;
    }),
    conflicts: conflicts === null ? null : Object.values(conflicts).reduce((sum, found) => sum + found, 0),
    conflictKinds: conflicts,
    digest,
  };
}

function fingerprintNodes(answered: readonly MeshNode[]): string {
  return answered
    .map(
      (node) => `${node.id} ${formatHash(hash48(JSON.stringify([readPositions(node), node.status.digest])))}`,
    )
    .join();
}
