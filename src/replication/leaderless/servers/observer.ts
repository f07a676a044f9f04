/**
 * Turns the statuses of leaderless database servers, such as CouchDB, into the report that `replab status` shows. Each
 * server has a digest for each peer, over the keys that both store. If all pairs match, the summary is "each key is on 3 of
 * 3 nodes (w 2, r 2), and all of them agree".
 */
import { Deletions, type DumpedDeletions } from '../../causality/deletions.ts';
import { describeSiblings } from '../../causality/revisions.ts';
import { someOf } from '../../../lib/text.ts';
import type { NodeId } from '../../node-id.ts';
import {
  differAt,
  divergedFinding,
  type ClusterReport,
  type HealthNote,
  type NodeDifference,
  type ObservedCluster,
  type Observer,
  type ProbeAnswer,
  type ReplicaReport,
  type ReportedFinding,
  type SeenNode,
} from '../../status/observer.ts';
import { findUnheard, fingerprintReplicas, judgeAgreement, listSuspected } from '../agreement.ts';
import { listOverlapNotes } from '../findings.ts';
import { LeaderlessLosses } from '../losses.ts';
import { leaderlessSettings, type LeaderlessSettings } from '../settings.ts';
import {
  listStaleFindings,
  viewStaleness,
  type PartitionId,
  type Staleness,
  type StaleNodes,
} from '../stale-replicas.ts';
import type { QuorumStatus } from './status.ts';

/** The facts about a server that answered, as snapshots contain them. */
export interface QuorumReplicaReport extends ReplicaReport, Staleness {
  /** Nodes whose versions of the shared keys differ from those of this node. */
  readonly differsFrom: readonly NodeId[];
  /** The number of keys that have several values; null if they are not counted yet. */
  readonly siblings: number | null;
}

interface AnsweredServer {
  readonly id: NodeId;
  readonly status: QuorumStatus;
}

export class QuorumObserver implements Observer<QuorumStatus> {
  readonly #cluster: ObservedCluster;
  #fingerprint = '';
  #isMoving = false;
  /** The replicas of each partition that any answer has named. A node with an empty disk knows none. */
  readonly #replicasByPartition = new Map<PartitionId, readonly NodeId[]>();
  readonly #losses = new LeaderlessLosses();
  #deletions = new Deletions();

  readonly memory = {
    dump: (): object => ({ ...this.#losses.memory.dump(), deletions: [...this.#deletions.verdicts] }),
    load: (dumped: unknown): void => {
      this.#losses.memory.load(dumped);
      this.#deletions.merge(new Map((dumped as { readonly deletions?: DumpedDeletions }).deletions));
    },
  };

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster;
  }

  note(answers: readonly ProbeAnswer<QuorumStatus>[]): void {
    const fingerprint = fingerprintReplicas(
      answers.map(({ id, replicas }) => ({ id, status: replicas[0]! })),
    );
    this.#isMoving = fingerprint !== this.#fingerprint;
    this.#fingerprint = fingerprint;
    this.#losses.beginRound();
    for (const { replicas } of answers) this.#deletions.merge(replicas[0]!.deletions);
  }

  isMoving(): boolean {
    return this.#isMoving;
  }

  forget(): void {
    this.#fingerprint = '';
    this.#replicasByPartition.clear();
    this.#losses.forget();
    this.#deletions = new Deletions();
  }

  report(nodes: readonly SeenNode<QuorumStatus>[], nowMs: number): ClusterReport {
    const { options } = this.#cluster.readConfiguration?.() ?? this.#cluster;
    const members = nodes.map(({ id }) => id);
    const answered = nodes.flatMap(({ id, replicas }) =>
      replicas === null ? [] : [{ id, status: replicas[0]! }],
    );

    // Nothing can be compared while a server's digests are incomplete: two missing digests would count as equal.
    const unaudited = answered.find(
      ({ id, status }) =>
        !status.isAudited || members.some((peer) => peer !== id && !(peer in status.shared)),
    )?.id;
    const { report, clause, differing } = judgeAgreement({ members, answered, unaudited });

    const settings = leaderlessSettings(options, members);
    const { n, w, r } = settings;
    const diverged = answered.find(({ status }) => status.divergence !== null);
    const divergence = diverged && differAt(diverged.id, diverged.status.divergence!);
    const summary = `each key is on ${n} of ${members.length} nodes (w ${w}, r ${r}), and ${divergence?.difference ?? clause}`;

    const stale = this.#findStale(nodes, w, nowMs);
    const shard = {
      summary,
      findings: [
        ...listDivergence(divergence),
        ...findMissedQuorums(answered, settings),
        ...listSuspected(answered),
        ...listStaleFindings(stale),
      ],
      missing: findUnheard(members, answered),
      ...report,
      ...(divergence && { ...divergence, contents: 'diverged' as const }),
      writes: Math.max(0, ...answered.map(({ status }) => status.stored)),
      replicas: Object.fromEntries(
        answered.map(({ id, status }) => [
          id,
          {
            ...reportServer(status, unaudited === undefined ? differing.get(id)! : null),
            ...viewStaleness(id, stale),
          },
        ]),
      ),
    };
    const notes = [
      ...this.#losses.listNotes(settings.versions),
      ...this.#deletions.listNotes(),
      ...listNotes(answered, settings),
    ];
    return { cluster: {}, options, summary, facts: {}, notes, shards: [shard] };
  }

  #findStale(nodes: readonly SeenNode<QuorumStatus>[], w: number, nowMs: number): StaleNodes {
    const disks = nodes.map(({ id, disk, state, replicas }) => {
      const status = replicas?.[0];
      return { id, disk, state, partitions: status?.isAudited === true ? status.partitions : null };
    });
    for (const { id, homes: replicas } of disks.flatMap(({ partitions }) => partitions ?? []))
      this.#replicasByPartition.set(id, replicas ?? nodes.map((node) => node.id));
    return this.#losses.findStale(
      { disks, w, replicasOf: (partition) => this.#replicasByPartition.get(partition)! },
      nowMs,
    );
  }
}

/** `differsFrom` is null while the digests cannot be compared. */
function reportServer(status: QuorumStatus, differsFrom: readonly NodeId[] | null): QuorumReplicaReport {
  const { keys, siblings, isAudited, suspects, stopped, pending } = status;
  return {
    role: 'replica',
    behind: differsFrom?.length === 0 ? 0 : null,
    troubles: [],
    keys: isAudited ? keys : null,
    suspects,
    stopped,
    pending,
    differsFrom: differsFrom ?? [],
    siblings: isAudited ? siblings : null,
  };
}

function listDivergence(divergence: NodeDifference | undefined): readonly ReportedFinding[] {
  return divergence === undefined ? [] : [divergedFinding(divergence.difference)];
}

/** A server that cannot reach a quorum refuses nothing, so users must be told that its responses guarantee less. */
function findMissedQuorums(
  answered: readonly AnsweredServer[],
  { n, w, r }: LeaderlessSettings,
): readonly ReportedFinding[] {
  const byReach = Map.groupBy(answered, ({ status }) => n - status.suspects.length);
  return [...byReach].flatMap(([reach, servers]): readonly ReportedFinding[] => {
    const effects = [
      ...(reach < w ? [`writes have an unknown outcome (w is ${w})`] : []),
      ...(reach < r ? [`reads answer all the same, and may be old (r is ${r})`] : []),
    ];
    if (effects.length === 0) return [];
    const brief = `${someOf(servers.map(({ id }) => id))} ${servers.length > 1 ? 'miss their' : 'misses its'} quorum`;
    const text = `${brief} with ${reach} of ${n} replicas: ${effects.join('; ')}`;
    const level = servers.length === answered.length ? 'bad' : 'caution';
    return [{ level, node: null, text, topic: 'refusal', brief, next: null }];
  });
}

function listNotes(answered: readonly AnsweredServer[], settings: LeaderlessSettings): readonly HealthNote[] {
  const siblings = Math.max(0, ...answered.map(({ status }) => status.siblings));
  return [...listOverlapNotes(settings), ...(siblings === 0 ? [] : [{ text: describeSiblings(siblings) }])];
}
