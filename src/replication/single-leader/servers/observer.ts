/**
 * Judges the health of a single-leader cluster of real database servers, from rounds of probes and from events.
 *
 * Each engine names a leadership in its own way, as a *branch*. The observer gives each new branch an epoch, and keeps them
 * all as the *lineage*. For example, when n2 is first seen to lead PostgreSQL's second timeline, that becomes the epoch 2@n2.
 *
 * It sees offsets and no writes, so it cannot count lost writes. It reports 0 as long as none can be lost, and null once an
 * epoch is *uncertain* (it began without a handover), or the log is *rewritten* (an offset may stand for another write than
 * before).
 */
import { noDisk, nodeOfDisk, type DiskId, type NodeId } from '../../node-id.ts';
import type {
  ClusterReport,
  HealthNote,
  ObservedCluster,
  Observer,
  ProbeAnswer,
  SeenNode,
} from '../../status/observer.ts';
import { Comparisons } from '../../status/comparisons.ts';
import type { SeenEvent } from '../../events/event.ts';
import { epochView } from '../../log/position-view.ts';
import { FailoverLog } from '../observer/failover-log.ts';
import type { FailoversView, LostView } from '../observer/view.ts';
import { formatDistance } from '../../status/distance.ts';
import { KillDoubts, type DumpedKillDoubts } from './kill-doubts.ts';
import { judgeContainment, type Lineage } from './lineage.ts';
import { reportServers, type LogSample } from './report.ts';
import { endOfServer, listLeading, type AnsweredServer } from './servers.ts';
import type { ServerStatus } from './status.ts';
import { UnseenWrites, type DumpedUnseenWrites } from './unseen-writes.ts';
import type { LogPoint } from '../../log/log-point.ts';
import { majorityOf } from '../../quorum.ts';

/** What is saved for the next supervisor of the cluster. */
interface Remembered {
  readonly lineage: Lineage;
  readonly uncertain: readonly string[];
  readonly failovers: FailoversView;
  readonly killDoubts?: DumpedKillDoubts;
  readonly discarders?: readonly NodeId[];
  readonly unseenWrites?: DumpedUnseenWrites;
}

/** Whether the last leader may have lost commits when its cluster ended. `dumped` is the memory of any observer. */
export function hasDoubtfulLeader(dumped: unknown): boolean {
  const { lineage, killDoubts } = (dumped ?? {}) as Partial<Remembered>;
  return killDoubts?.doubtful.some((node) => node === lineage?.at(-1)?.epoch.node) === true;
}

function describeDiscardedWrite(node: NodeId): HealthNote {
  const text = `${node} took a write as a follower, which it has discarded`;
  return { text, topic: 'lost-writes', brief: `${node} has discarded a write` };
}

const unsafeElection: HealthNote = {
  text: 'acknowledged writes may be gone with a disk: a node that had lost data took part in an election; `replab lost` looks for them',
  topic: 'writes-at-risk',
  brief: 'acknowledged writes may be gone with a disk',
};

/** With one sample of the leader's log for each round, a lag of up to about a quarter of an hour is measured in full. */
const maxSamples = 4096;

export class ServerObserver implements Observer<ServerStatus> {
  readonly #cluster: ObservedCluster;
  readonly #engine: { readonly unit: string; readonly electsSafely: boolean };
  #lineage: Lineage = [];
  /** The epochs that did not begin with a handover, so that their leaders may lack acknowledged writes. */
  #uncertain: readonly string[] = [];
  #samples: readonly LogSample[] = [];
  #lastLeader: NodeId | null = null;
  #killDoubts = new KillDoubts();
  #unseenWrites = new UnseenWrites();
  #isMoving = false;
  /** The last answer of each disk. */
  readonly #lastAnswers = new Map<DiskId, ServerStatus>();
  /** Under consensus: the highest offset that any server has shown. */
  #highestOffset = 0;
  /** Under consensus: the disks that have once reached the highest offset of their time. */
  readonly #caughtUp = new Set<DiskId>();
  /** The nodes that have got a saved disk, and have not caught up since. */
  readonly #restored = new Set<NodeId>();
  /** The nodes that took a write as a follower, and have since been rebuilt without it. */
  #discarders = new Set<NodeId>();
  readonly #failovers = new FailoverLog();
  /** Compares digests only within a round: an offset can recur with other data, and data can change at one offset. */
  readonly #comparisons = new Comparisons(0);

  readonly memory = {
    dump: (): Remembered => ({
      lineage: this.#lineage,
      uncertain: this.#uncertain,
      failovers: this.#failovers.view,
      killDoubts: this.#killDoubts.dump(),
      discarders: [...this.#discarders],
      unseenWrites: this.#unseenWrites.dump(),
    }),
    load: (dumped: unknown): void => {
      const { lineage, uncertain, failovers, killDoubts, discarders, unseenWrites } = dumped as Remembered;
      this.#unseenWrites = new UnseenWrites(unseenWrites);
      this.#discarders = new Set(discarders);
      this.#killDoubts = new KillDoubts(killDoubts);
      this.#lineage = lineage;
      this.#uncertain = uncertain;
      this.#failovers.view = failovers;
    },
  };

  constructor(cluster: ObservedCluster, engine: { readonly unit: string; readonly electsSafely: boolean }) {
    this.#cluster = cluster;
    this.#engine = engine;
  }

  note(answers: readonly ProbeAnswer<ServerStatus>[]): void {
    const answered = answers.map(({ id, replicas }) => ({ id, status: replicas[0]! }));
    const diskOfNode = (id: NodeId | null): DiskId =>
      answers.find((answer) => answer.id === id)?.disk ?? noDisk;
    for (const { disk, replicas } of answers) this.#lastAnswers.set(disk, replicas[0]!);
    this.#comparisons.note(answers);
    const mayHaveOtherClients = (): boolean => this.#cluster.mayHaveOtherClients?.() ?? true;
    for (const { id, status } of answered) this.#unseenWrites.noteAnswer(id, status, mayHaveOtherClients);

    // A write that a client made on a follower (an errant transaction) is gone once that node has another disk.
    for (const [disk, { errant }] of this.#lastAnswers) {
      const node = nodeOfDisk(disk);
      const isWiped = diskOfNode(node) !== noDisk && diskOfNode(node) !== disk;
      if (isWiped && errant !== undefined) this.#discarders.add(node);
    }

    // Any of these can give a leader a log that lacks committed writes.
    const leadsAfterLossyKill = answered.map(({ id, status }) => this.#killDoubts.noteAnswer(id, status));
    const lastEpoch = this.#lineage.at(-1)?.epoch;
    const leadsFromOtherDisk = answered.some(
      ({ id, status }) => status.leads && id === lastEpoch?.node && diskOfNode(id) !== lastEpoch.disk,
    );
    const isElectionUnsafe = this.#hasLostMajority(answers) || this.#hasRestoredVoter(answers);
    if (isElectionUnsafe || leadsAfterLossyKill.includes(true) || leadsFromOtherDisk) this.#noteRewrite();

    // An epoch is named after its leader. A follower may copy from another follower, so only a leader's own answer can
    // supply that name. A branch that only followers show gets an epoch without one.
    for (const { id, status } of answered) if (status.leads) this.#learnBranch(status, diskOfNode(id));
    for (const { status } of answered)
      if (status.hearsSource && !this.#knows(status.branch)) this.#learnBranch(status, noDisk);

    const [leader] = this.#listLeading(answered);
    if (leader === undefined) this.#isMoving = true;
    else this.#noteLeader(leader, answered, answers.find(({ id }) => id === leader.id)!.atMs[0]!);
  }

  #noteLeader(leader: AnsweredServer, answered: readonly AnsweredServer[], atMs: number): void {
    const hasTakenOver = this.#lastLeader !== null && leader.id !== this.#lastLeader;
    if (hasTakenOver && (leader.status.reusesBranches || leader.status.doubt)) this.#noteRewrite();
    this.#lastLeader = leader.id;

    const end = endOfServer(leader.status);
    if (end === null) {
      this.#isMoving = true;
      return;
    }
    const hasGrown = this.#addSample(end, atMs);
    const followers = answered.filter(({ id }) => id !== leader.id);
    const hasLag = followers.some(({ status }) => !status.hearsSource || status.applied < end.offset);
    this.#isMoving = hasGrown || hasLag;
  }

  noteEvent(event: SeenEvent): void {
    this.#failovers.note(event);
    this.#killDoubts.noteEvent(event);
    this.#unseenWrites.noteEvent(event);
    if (event.name === 'rewound' && event.fields.asFollower === true) this.#discarders.add(event.node!);
    if (event.name === 'disk-restored' && this.#engine.electsSafely) this.#restored.add(event.node!);
    // A handover loses nothing, unless a setting lets followers leave writes out.
    if (event.name === 'promoted' && event.fields.handover === true && this.#cluster.isFiltered !== true)
      this.#uncertain = this.#uncertain.filter((epoch) => epoch !== event.fields.epoch);
  }

  noteOrderlyEnd(node: NodeId): void {
    this.#killDoubts.noteOrderlyEnd(node);
    this.#unseenWrites.noteOrderlyEnd(node);
  }

  isMoving(): boolean {
    return this.#isMoving;
  }

  forget(): void {
    this.#lineage = [];
    this.#uncertain = [];
    this.#samples = [];
    this.#lastLeader = null;
    this.#killDoubts = new KillDoubts();
    this.#unseenWrites = new UnseenWrites();
    this.#failovers.forget();
    this.#comparisons.forget();
    this.#lastAnswers.clear();
    this.#caughtUp.clear();
    this.#restored.clear();
    this.#discarders.clear();
    this.#highestOffset = 0;
  }

  report(nodes: readonly SeenNode<ServerStatus>[], nowMs: number): ClusterReport {
    const answered = nodes.flatMap(({ id, replicas }) =>
      replicas === null ? [] : [{ id, status: replicas[0]! }],
    );
    const options = this.#cluster.readConfiguration?.()?.options ?? this.#cluster.options;
    const lineage = this.#lineage;
    const { unit } = this.#engine;
    const leading = this.#listLeading(answered);
    const silent = nodes.flatMap(({ id, disk, replicas }) => {
      const status = replicas === null ? this.#lastAnswers.get(disk) : undefined;
      return status === undefined ? [] : [{ id, status }];
    });
    const chosen = this.#cluster.readChosenLeader?.() ?? null;
    const seen = {
      nodes,
      answered,
      silent,
      lastAnswers: this.#listLastAnswers(),
      chosen,
      leading,
      lineage,
      unit,
      options,
      nowMs,
      samples: this.#samples,
    };
    const { shard, leaders } = reportServers(seen, this.#comparisons);
    this.#unseenWrites.noteComparisons(shard.compared ?? {});
    const failovers = this.#failovers.view;
    const votesNeeded = options['failover'] === 'quorum' ? majorityOf(nodes.length) : 0;
    return {
      cluster: { leaders, lost: this.#viewLost(leading), failovers, votesNeeded, branches: lineage, unit },
      facts: {
        epoch: leaders[0]?.epoch.text ?? '-',
        ...(failovers.count > 0 && { failovers: String(failovers.count) }),
      },
      notes: [
        ...[...this.#discarders].map(describeDiscardedWrite),
        ...this.#unseenWrites.listNotes(),
        ...(this.#engine.electsSafely && lineage.some((view) => view.isRewritten) ? [unsafeElection] : []),
        ...this.#uncertain.slice(-1).map((epoch) => this.#describeUncertain(epoch)),
      ],
      options,
      summary: shard.summary,
      shards: [{ ...shard, lastWriter: leading.length === 0 ? this.#lastLeader : null }],
    };
  }

  /**
   * The last answer of each disk, which gives a lower bound for the loss while no leader answers. Under consensus the list
   * is empty: an offset counts only committed entries, so a follower may have more than it shows.
   */
  #listLastAnswers(): readonly AnsweredServer[] {
    if (this.#engine.electsSafely) return [];
    return [...this.#lastAnswers].map(([disk, status]) => ({ id: nodeOfDisk(disk), status }));
  }

  #describeUncertain(epoch: string): HealthNote {
    const start = this.#cluster.isFiltered === true ? 'at a filtered follower' : 'without a handover';
    const doubt = 'may lack acknowledged writes';
    const text = `epoch ${epoch} began ${start} and ${doubt}; \`replab lost\` looks for them`;
    const dropped = this.#lineage.find((view) => view.epoch.text === epoch)?.lacksAtLeast;
    if (dropped === undefined) return { text, topic: 'writes-at-risk', brief: `epoch ${epoch} ${doubt}` };

    const lack = `lacks at least ${formatDistance(dropped, this.#engine.unit)}`;
    return {
      text: `${text}. It ${lack} that earlier leaders had`,
      topic: 'writes-at-risk',
      brief: `epoch ${epoch} ${lack}`,
    };
  }

  /** How much log a branch that forks at `parent` has lost: the parent's log after the fork, and what that had lost. */
  #measureDropped(parent: LogPoint | null): number {
    if (parent === null || this.#engine.electsSafely) return 0;
    const end = this.#samples.findLast((sample) => sample.end.branch === parent.branch)?.end ?? parent;
    const inherited = this.#lineage.find(({ branch }) => branch === parent.branch)?.lacksAtLeast ?? 0;
    return inherited + Math.max(0, end.offset - parent.offset);
  }

  #noteRewrite(): void {
    this.#lineage = this.#lineage.map((view) => ({ ...view, isRewritten: true }));
  }

  #listLeading(answered: readonly AnsweredServer[]): readonly AnsweredServer[] {
    return listLeading(answered, this.#lineage, this.#cluster.readChosenLeader?.() ?? null);
  }

  #viewLost(leading: readonly AnsweredServer[]): LostView {
    const unseen = leading.length > 0 || this.#lastLeader === null ? [] : [this.#lastLeader];
    const isRewritten = this.#lineage.some((view) => view.isRewritten === true);
    const complete =
      this.#uncertain.length === 0 &&
      leading.length > 0 &&
      !isRewritten &&
      !this.#unseenWrites.hasCrashedLeader;
    const total = complete ? 0 : null;
    const lists = { former: [], atRisk: [], unreadable: [], timedOut: [], upTo: [], atMost: [] };
    return { acknowledged: total, perhaps: total, complete, unseen, ...lists };
  }

  /** Under consensus: true if a disk that never caught up leads. It can have won only if a majority lost its data. */
  #hasLostMajority(answers: readonly ProbeAnswer<ServerStatus>[]): boolean {
    if (!this.#engine.electsSafely) return false;
    for (const { disk, replicas } of answers)
      if (replicas[0]!.received >= this.#highestOffset) this.#caughtUp.add(disk);
    this.#highestOffset = Math.max(
      this.#highestOffset,
      ...answers.map(({ replicas }) => replicas[0]!.received),
    );
    return answers.some(({ disk, replicas }) => replicas[0]!.leads && !this.#caughtUp.has(disk));
  }

  /**
   * Under consensus: true if a new branch has begun, and a node that was restored from a saved disk may have voted for
   * its leader. Such a node has forgotten entries that it confirmed, so it may elect a candidate that lacks them too.
   */
  #hasRestoredVoter(answers: readonly ProbeAnswer<ServerStatus>[]): boolean {
    const voters = answers.filter(({ id }) => this.#restored.has(id));
    // A starting node votes before it answers probes, so the silence of the last leader is reason enough.
    const isLeaderSilent = answers.every(({ id }) => id !== this.#lastLeader);
    const mayHaveVoted =
      voters.length > 0 || (isLeaderSilent && [...this.#restored].some((id) => id !== this.#lastLeader));
    for (const { id, disk, replicas } of voters)
      if (replicas[0]!.hearsSource && this.#caughtUp.has(disk)) this.#restored.delete(id);
    const statuses = answers.map(({ replicas }) => replicas[0]!);
    return (
      mayHaveVoted &&
      statuses.some((status) => (status.leads || status.hearsSource) && !this.#knows(status.branch))
    );
  }

  #knows(branch: string | null): boolean {
    return this.#lineage.some((view) => view.branch === branch);
  }

  /** Adds a server's branch to the lineage, and its ancestors, whose leaders may have come and gone between probes. */
  #learnBranch({ branch, ancestors, epochNumber }: ServerStatus, disk: DiskId): void {
    if (branch === null) return;
    const isFirstPoll = this.#lineage.length === 0;
    if (disk !== noDisk) this.#nameEpoch(branch, disk);
    const chain = [...ancestors, { branch, offset: 0 }];
    for (const [i, point] of chain.entries()) {
      const parent = chain[i - 1] ?? null;
      if (this.#knows(point.branch)) {
        this.#lineage = this.#lineage.map((view) =>
          view.branch === point.branch && parent !== null ? { ...view, parent } : view,
        );
        continue;
      }

      // The leader of an ancestor is not known, so its epoch names no disk.
      const next = Math.max(0, ...this.#lineage.map(({ epoch }) => epoch.number)) + 1;
      const isAncestor = point.branch !== branch;
      const epoch = epochView(
        isAncestor ? { number: next, disk: noDisk } : { number: epochNumber ?? next, disk },
      );
      const lacksAtLeast = this.#measureDropped(parent);
      const learned = { branch: point.branch, epoch, parent, ...(lacksAtLeast > 0 && { lacksAtLeast }) };
      this.#lineage = [...this.#lineage, learned];
      // A new epoch is uncertain until its `promoted` event reports a handover.
      if (!isFirstPoll && !this.#engine.electsSafely) this.#uncertain = [...this.#uncertain, epoch.text];
    }
  }

  /** Adds the leader's disk to an epoch that lacks it, because a follower showed the branch before its leader answered a probe. */
  #nameEpoch(branch: string, disk: DiskId): void {
    const unnamed = this.#lineage.find((view) => view.branch === branch && view.epoch.disk === noDisk);
    if (unnamed === undefined) return;
    const epoch = epochView({ number: unnamed.epoch.number, disk });
    this.#lineage = this.#lineage.map((view) => (view === unnamed ? { ...view, epoch } : view));
    this.#uncertain = this.#uncertain.map((text) => (text === unnamed.epoch.text ? epoch.text : text));
    // If the branch has children, its leader was replaced before replab first saw it, and has gone on taking writes.
    const children = this.#lineage.filter(({ parent }) => parent?.branch === branch);
    this.#uncertain = [...this.#uncertain, ...children.map((view) => view.epoch.text)];
  }

  /** Returns whether the leader's log has grown. */
  #addSample(end: LogPoint, atMs: number): boolean {
    const last = this.#samples.at(-1)?.end;
    if (last?.branch === end.branch && last.offset >= end.offset) return false;
    // On another branch, only those samples stay that are also in the new leader's log.
    const earlier =
      last?.branch === end.branch
        ? this.#samples.slice(-maxSamples)
        : this.#samples.filter((sample) => judgeContainment(this.#lineage, end, sample.end) === 'yes');
    this.#samples = [...earlier, { atMs, end }];
    return true;
  }
}
