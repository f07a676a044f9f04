/**
 * Turns the statuses of the built-in leaderless nodes into the report that `replab status` shows. The nodes have no log to
 * compare, so the observer goes by the digests of their keys and by their hints (writes that they keep for other nodes). A
 * healthy cluster gets the summary "each key is on 3 of 3 nodes (w 2, r 2), and all of them agree".
 */
import { firstLayout } from '../layout.ts';
import type { NodeId } from '../node-id.ts';
import {
  type ProbeAnswer,
  type ClusterReport,
  type HealthNote,
  type ObservedCluster,
  type Observer,
  type ReplicaReport,
  type SeenNode,
  type ShardReport,
  type NodeDifference,
  differAt,
} from '../status/observer.ts';
import { findUnheard, fingerprintReplicas, judgeAgreement } from './agreement.ts';
import {
  listFindings,
  listOverlapNotes,
  showLevel,
  type AnsweredReplica,
  type PlacedCluster,
} from './findings.ts';
import { LeaderlessLosses } from './losses.ts';
import { Ring } from './ring.ts';
import { leaderlessSettings, type LeaderlessSettings } from './settings.ts';
import {
  listStaleFindings,
  viewStaleness,
  type PartitionId,
  type Staleness,
  type StaleNodes,
} from './stale-replicas.ts';
import type { HintCounts, LeaderlessStatus } from './status.ts';

/** The facts about a replica that answered, as snapshots contain them. */
export interface LeaderlessReplicaReport
  extends
    ReplicaReport,
    Staleness,
    Pick<LeaderlessStatus, 'repairs' | 'tombstones' | 'leftover' | 'antiEntropy'> {
  /** Nodes whose versions of the shared keys differ from those of this node. */
  readonly differsFrom: readonly NodeId[];
  readonly hints: HintsView;
  /** The number of versions that the node has made since its start. Older recordings lack this field. */
  readonly written?: number;
}

export interface HintTotals {
  readonly held: number;
  readonly delivered: number;
  readonly expired: number;
}

interface HintsView extends HintTotals {
  /** The number of held hints for each node that is to receive them. */
  readonly homes: HintCounts['held'];
}

export class LeaderlessObserver implements Observer<LeaderlessStatus> {
  readonly #cluster: ObservedCluster;
  #fingerprint = '';
  #isMoving = false;
  #ring: Ring | null = null;
  readonly #losses = new LeaderlessLosses();

  readonly memory = this.#losses.memory;

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster;
  }

  /** Takes a round of probes. The cluster is moving if its data have changed, or if a write or a repair is under way. */
  note(answers: readonly ProbeAnswer<LeaderlessStatus>[]): void {
    const answered = answers.map(({ id, replicas }) => ({ id, status: replicas[0]! }));
    const fingerprint = fingerprintReplicas(answered);
    this.#isMoving =
      fingerprint !== this.#fingerprint ||
      answered.some(({ status }) => status.pending > 0 || status.round?.running === true);
    this.#fingerprint = fingerprint;
    this.#losses.beginRound();
  }

  isMoving(): boolean {
    return this.#isMoving;
  }

  forget(): void {
    this.#fingerprint = '';
    this.#losses.forget();
  }

  report(nodes: readonly SeenNode<LeaderlessStatus>[], nowMs: number): ClusterReport {
    const members = nodes.map(({ id }) => id);
    const { options, layout } = this.#cluster.readConfiguration?.() ?? {
      options: this.#cluster.options,
      layout: firstLayout(members),
    };
    const settings = leaderlessSettings(options, layout.nodes);
    if (this.#ring?.layout !== layout) this.#ring = new Ring(layout, settings);
    const ring = this.#ring;

    this.#losses.noteCounters(nodes, ring);
    const disks = nodes.map(({ id, disk, state, replicas }) => ({
      id,
      disk,
      state,
      partitions: replicas?.[0]!.partitions ?? null,
    }));
    const replicasOf = (partition: PartitionId): readonly NodeId[] => ring.place(Number(partition)).readers;
    const stale = this.#losses.findStale({ disks, w: settings.w, replicasOf }, nowMs);

    const shard = reportShard(nodes, { settings, ring }, stale);
    const tombstones = nodes.reduce((sum, { replicas }) => sum + (replicas?.[0]!.tombstones ?? 0), 0);
    const hints = sumHints(
      nodes.flatMap(({ replicas }) => (replicas === null ? [] : [viewHints(replicas[0]!.hints)])),
    );
    return {
      cluster: { layout, hints },
      options,
      summary: shard.summary,
      facts: {},
      notes: [...this.#losses.listNotes(settings.versions), ...listNotes(settings, hints, tombstones)],
      shards: [shard],
    };
  }
}

function reportShard(
  nodes: readonly SeenNode<LeaderlessStatus>[],
  cluster: PlacedCluster,
  stale: StaleNodes,
): ShardReport {
  const answered = nodes.flatMap(({ id, replicas }): readonly AnsweredReplica[] =>
    replicas === null ? [] : [{ id, status: replicas[0]! }],
  );
  const members = nodes.map(({ id }) => id);
  // Until a node has checked its data against its digests (the audit), a digest only says what the data should be.
  const unaudited = nodes.find(({ replicas, isAudited }) => replicas !== null && !isAudited)?.id;
  const undelivered = findUndelivered(answered);
  const { report, clause, differing } = judgeAgreement({ members, answered, unaudited, undelivered });
  const { n, w, r, writeLevel, readLevel } = cluster.settings;
  return {
    summary: `each key is on ${n} of ${nodes.length} nodes (w ${showLevel(writeLevel, w)}, r ${showLevel(readLevel, r)}), and ${clause}`,
    findings: [...listFindings(answered, cluster), ...listStaleFindings(stale)],
    missing: findUnheard(members, answered, ({ status }, other) => status.heard.includes(other)),
    ...report,
    writes: answered.reduce((sum, { status }) => sum + status.written, 0),
    replicas: Object.fromEntries(
      answered.map((node) => [node.id, reportReplica(node, answered, differing.get(node.id)!, stale)]),
    ),
  };
}

function reportReplica(
  { id, status }: AnsweredReplica,
  answered: readonly AnsweredReplica[],
  differsFrom: readonly NodeId[],
  stale: StaleNodes,
): LeaderlessReplicaReport {
  const { keys, suspects, stopped, pending, repairs, tombstones, leftover, antiEntropy, written } = status;
  const awaitsHints = answered.some((other) => id in other.status.hints.held);
  return {
    role: 'replica',
    // Without a log, the lag is known only if it is zero.
    behind: differsFrom.length === 0 && !awaitsHints ? 0 : null,
    troubles: [],
    keys,
    suspects,
    stopped,
    pending,
    differsFrom,
    repairs: repairs + antiEntropy.keysCopied,
    hints: viewHints(status.hints),
    tombstones,
    leftover,
    antiEntropy,
    written,
    ...viewStaleness(id, stale),
  };
}

function viewHints({ held: homes, delivered, expired }: HintCounts): HintsView {
  return { held: Object.values(homes).reduce((sum, count) => sum + count, 0), homes, delivered, expired };
}

export function sumHints(all: readonly HintTotals[]): HintTotals {
  const sum = (name: keyof HintTotals): number => all.reduce((total, hints) => total + hints[name], 0);
  return { held: sum('held'), delivered: sum('delivered'), expired: sum('expired') };
}

export function describeHints({ held, delivered, expired }: HintTotals): string {
  return `hints: ${held} held, ${delivered} delivered, ${expired} expired`;
}

function listNotes(
  settings: LeaderlessSettings,
  hints: HintTotals,
  tombstones: number,
): readonly HealthNote[] {
  const notes = [...listOverlapNotes(settings)];
  // Only held hints need attention. The loss of an expired hint shows elsewhere: as a stale replica, or in a note of its
  // own.
  if (settings.sloppy || Object.values(hints).some((count) => count > 0))
    notes.push({ text: describeHints(hints), ...(hints.held === 0 && { isRoutine: true }) });

  if (tombstones > 0)
    notes.push({ text: `tombstones: ${tombstones} on all nodes together`, isRoutine: true });
  return notes;
}

/** Replicas can be equal and still lack a write that is only in hints, or in a partition that has moved. */
function findUndelivered(answered: readonly AnsweredReplica[]): NodeDifference | null {
  for (const { id, status } of answered) {
    const receiver = answered.find((other) => other.id in status.hints.held);
    if (receiver !== undefined) return differAt(receiver.id, `has yet to get hints from ${id}`);
    if (status.leftover > 0) return differAt(id, 'still has keys that have moved');
  }
  return null;
}
