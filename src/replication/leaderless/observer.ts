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
  /** The held hints by their home. */
  readonly homes: HintCounts['held'];
}

/** Judges the built-in nodes without a leader, by their digests and their hints. */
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
    const homesOf = (partition: PartitionId): readonly NodeId[] => ring.place(Number(partition)).readers;
    const stale = this.#losses.findStale({ disks, w: settings.w, homesOf }, nowMs);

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
  // Before this check, a digest only says what the data should be.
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
      answered.map(({ id, status }): [NodeId, LeaderlessReplicaReport] => {
        const differsFrom = differing.get(id)!;
        const { keys, suspects, stopped, pending, repairs, tombstones, leftover, antiEntropy } = status;
        const own = {
          differsFrom,
          repairs: repairs + antiEntropy.keysCopied,
          hints: viewHints(status.hints),
          tombstones,
          leftover,
          antiEntropy,
          written: status.written,
          ...viewStaleness(id, stale),
        };
        const behind =
          differsFrom.length === 0 && !answered.some((one) => id in one.status.hints.held) ? 0 : null;
        return [id, { role: 'replica', behind, troubles: [], keys, suspects, stopped, pending, ...own }];
      }),
    ),
  };
}

function viewHints({ held: homes, delivered, expired }: HintCounts): HintsView {
  return { held: Object.values(homes).reduce((sum, count) => sum + count, 0), homes, delivered, expired };
}

export function sumHints(all: readonly HintTotals[]): HintTotals {
  const sum = (name: keyof HintTotals): number => all.reduce((total, one) => total + one[name], 0);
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
  // Only a held hint is news by itself. If an expired one is missed, a replica is stale, or a note tells of the loss.
  if (settings.sloppy || Object.values(hints).some((count) => count > 0))
    notes.push({ text: describeHints(hints), ...(hints.held === 0 && { isRoutine: true }) });

  if (tombstones > 0)
    notes.push({ text: `tombstones: ${tombstones} on all nodes together`, isRoutine: true });
  return notes;
}

/** Homes can be equal and still lack a write that is only in hints, or in a partition that has moved. */
function findUndelivered(answered: readonly AnsweredReplica[]): NodeDifference | null {
  for (const { id, status } of answered) {
    const home = answered.find((one) => one.id in status.hints.held);
    if (home !== undefined) return differAt(home.id, `has yet to get hints from ${id}`);
    if (status.leftover > 0) return differAt(id, 'still has keys that have moved');
  }
  return null;
}
