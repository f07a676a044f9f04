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
import type { LogPoint } from '../../log/log-point.ts';
import { majorityOf } from '../../quorum.ts';

interface Remembered {
  readonly lineage: Lineage;
  readonly uncertain: readonly string[];
  readonly failovers: FailoversView;
  readonly killDoubts?: DumpedKillDoubts;
  readonly discarders?: readonly NodeId[];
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

/** With one sample for each round, the lag is known for about a quarter of an hour. After that it is too short. */
const maxSamples = 4096;

/**
 * Judges the servers of a real engine by the newest leader, and gives an epoch to each branch of their logs. It sees
 * offsets and no writes, so it never counts lost writes. It only knows whether any can be lost.
 */
export class ServerObserver implements Observer<ServerStatus> {
  readonly #cluster: ObservedCluster;
  readonly #engine: { readonly unit: string; readonly electsSafely: boolean };
  #lineage: Lineage = [];
  /** The epochs that did not begin with a handover, so that their leaders may lack acknowledged writes. */
  #uncertain: readonly string[] = [];
  #samples: readonly LogSample[] = [];
  #lastLeader: NodeId | null = null;
  #killDoubts = new KillDoubts();
  #isMoving = false;
  /** The last answer of each disk. */
  readonly #heard = new Map<DiskId, ServerStatus>();
  /** Under consensus: the highest offset so far, and the disks that have had all that came before them. */
  #highest = 0;
  readonly #caughtUp = new Set<DiskId>();
  /** The nodes that have got a saved disk, and have not caught up since. */
  readonly #restored = new Set<NodeId>();
  /** The nodes that took a write as a follower, and have since been rebuilt without it. */
  #discarders = new Set<NodeId>();
  readonly #failovers = new FailoverLog();
  /** An offset can repeat with other data, and data can change without a new offset. So no past digest counts. */
  readonly #comparisons = new Comparisons(0);

  readonly memory = {
    dump: (): Remembered => ({
      lineage: this.#lineage,
      uncertain: this.#uncertain,
      failovers: this.#failovers.view,
      killDoubts: this.#killDoubts.dump(),
      discarders: [...this.#discarders],
    }),
    load: (dumped: unknown): void => {
      const { lineage, uncertain, failovers, killDoubts, discarders } = dumped as Remembered;
      this.#discarders = new Set(discarders);
      this.#killDoubts = new KillDoubts(killDoubts);
      [this.#lineage, this.#uncertain, this.#failovers.view] = [lineage, uncertain, failovers];
    },
  };

  constructor(cluster: ObservedCluster, engine: { readonly unit: string; readonly electsSafely: boolean }) {
    this.#cluster = cluster;
    this.#engine = engine;
  }

  note(answers: readonly ProbeAnswer<ServerStatus>[]): void {
    const answered = answers.map(({ id, replicas }) => ({ id, status: replicas[0]! }));
    const diskOfNode = (id: NodeId | null): DiskId => answers.find((one) => one.id === id)?.disk ?? noDisk;
    for (const { disk, replicas } of answers) this.#heard.set(disk, replicas[0]!);
    for (const [disk, { errant }] of this.#heard) {
      const isWiped = ![noDisk, disk].includes(diskOfNode(nodeOfDisk(disk)));
      if (isWiped && errant !== undefined) this.#discarders.add(nodeOfDisk(disk));
    }
    this.#comparisons.note(answers);
    const inDoubt = answered.map(({ id, status }) => this.#killDoubts.noteAnswer(id, status));
    const last = this.#lineage.at(-1)?.epoch;
    if (
      this.#hasLostMajority(answers) ||
      this.#hasRestoredVoter(answers) ||
      inDoubt.includes(true) ||
      answered.some(({ id, status }) => status.leads && id === last?.node && diskOfNode(id) !== last.disk)
    )
      this.#noteRewrite();
    for (const { id, status } of answered) if (status.leads) this.#learnBranch(status, diskOfNode(id));
    // The source of a follower may be another follower, so only the leader's own answer gives an epoch its name.
    for (const { status } of answered)
      if (status.hearsSource && !this.#knows(status.branch)) this.#learnBranch(status, noDisk);
    const [leader] = this.#listLeading(answered);
    const isNew = leader !== undefined && leader.id !== (this.#lastLeader ?? leader.id);
    if (isNew && (leader.status.reusesBranches || leader.status.doubt)) this.#noteRewrite();
    const end = leader === undefined ? null : endOfServer(leader.status);
    const hasGrown =
      end !== null && this.#addSample(end, answers.find(({ id }) => id === leader!.id)!.atMs[0]!);
    this.#lastLeader = leader?.id ?? this.#lastLeader;
    this.#isMoving =
      end === null ||
      hasGrown ||
      answered.some(
        ({ id, status }) => id !== leader!.id && (!status.hearsSource || status.applied < end.offset),
      );
  }

  noteEvent(event: SeenEvent): void {
    this.#failovers.note(event);
    this.#killDoubts.noteEvent(event);
    if (event.name === 'rewound' && event.fields.asFollower === true) this.#discarders.add(event.node!);
    if (event.name === 'disk-restored' && this.#engine.electsSafely) this.#restored.add(event.node!);
    if (event.name === 'promoted' && event.fields.handover === true && this.#cluster.isFiltered !== true)
      this.#uncertain = this.#uncertain.filter((epoch) => epoch !== event.fields.epoch);
  }

  noteOrderlyEnd(node: NodeId): void {
    this.#killDoubts.noteOrderlyEnd(node);
  }

  isMoving(): boolean {
    return this.#isMoving;
  }

  forget(): void {
    [this.#lineage, this.#uncertain, this.#samples, this.#lastLeader] = [[], [], [], null];
    this.#killDoubts = new KillDoubts();
    this.#failovers.forget();
    this.#comparisons.forget();
    this.#heard.clear();
    this.#caughtUp.clear();
    this.#restored.clear();
    this.#discarders.clear();
    this.#highest = 0;
  }

  report(nodes: readonly SeenNode<ServerStatus>[], nowMs: number): ClusterReport {
    const answered = nodes.flatMap(({ id, replicas }) =>
      replicas === null ? [] : [{ id, status: replicas[0]! }],
    );
    const options = this.#cluster.readConfiguration?.()?.options ?? this.#cluster.options;
    const [lineage, { unit }] = [this.#lineage, this.#engine];
    const leading = this.#listLeading(answered);
    const silent = nodes.flatMap(({ id, disk, replicas }) => {
      const status = replicas === null ? this.#heard.get(disk) : undefined;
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
        ...this.#uncertain.slice(-1).map((epoch) => this.#describeUncertain(epoch)),
      ],
      options,
      summary: shard.summary,
      shards: [{ ...shard, lastWriter: leading.length === 0 ? this.#lastLeader : null }],
    };
  }

  /** Under consensus an offset counts only committed entries, so a follower may have more than it shows. */
  #listLastAnswers(): readonly AnsweredServer[] {
    if (this.#engine.electsSafely) return [];
    return [...this.#heard].map(([disk, status]) => ({ id: nodeOfDisk(disk), status }));
  }

  #describeUncertain(epoch: string): HealthNote {
    const start = this.#cluster.isFiltered === true ? 'at a filtered follower' : 'without a handover';
    const doubt = 'may lack acknowledged writes';
    const text = `epoch ${epoch} began ${start} and ${doubt}; \`replab lost\` looks for them`;
    const dropped = this.#lineage.find((one) => one.epoch.text === epoch)?.lacksAtLeast;
    if (dropped === undefined) return { text, topic: 'writes-at-risk', brief: `epoch ${epoch} ${doubt}` };

    const lack = `lacks at least ${formatDistance(dropped, this.#engine.unit)}`;
    return {
      text: `${text}. It ${lack} that earlier leaders had`,
      topic: 'writes-at-risk',
      brief: `epoch ${epoch} ${lack}`,
    };
  }

  /** What a branch that forks at `parent` lacks: the rest of the parent's log, and all that the parent lacked. */
  #measureDropped(parent: LogPoint | null): number {
    if (parent === null || this.#engine.electsSafely) return 0;
    const end = this.#samples.findLast((one) => one.end.branch === parent.branch)?.end ?? parent;
    const inherited = this.#lineage.find(({ branch }) => branch === parent.branch)?.lacksAtLeast ?? 0;
    return inherited + Math.max(0, end.offset - parent.offset);
  }

  #noteRewrite(): void {
    this.#lineage = this.#lineage.map((one) => ({ ...one, isRewritten: true }));
  }

  #listLeading(answered: readonly AnsweredServer[]): readonly AnsweredServer[] {
    return listLeading(answered, this.#lineage, this.#cluster.readChosenLeader?.() ?? null);
  }

  #viewLost(leading: readonly AnsweredServer[]): LostView {
    const unseen = leading.length > 0 || this.#lastLeader === null ? [] : [this.#lastLeader];
    const isRewritten = this.#lineage.some((one) => one.isRewritten === true);
    const complete = this.#uncertain.length === 0 && leading.length > 0 && !isRewritten;
    const total = complete ? 0 : null;
    const lists = { former: [], atRisk: [], unreadable: [], timedOut: [], upTo: [], atMost: [] };
    return { acknowledged: total, perhaps: total, complete, unseen, ...lists };
  }

  /** A disk that has never caught up wins a safe election only if a majority has lost its data. */
  #hasLostMajority(answers: readonly ProbeAnswer<ServerStatus>[]): boolean {
    if (!this.#engine.electsSafely) return false;
    for (const { disk, replicas } of answers)
      if (replicas[0]!.received >= this.#highest) this.#caughtUp.add(disk);
    this.#highest = Math.max(this.#highest, ...answers.map(({ replicas }) => replicas[0]!.received));
    return answers.some(({ disk, replicas }) => replicas[0]!.leads && !this.#caughtUp.has(disk));
  }

  /** A restored node has forgotten entries that it confirmed, so it may vote for a candidate that lacks them too. */
  #hasRestoredVoter(answers: readonly ProbeAnswer<ServerStatus>[]): boolean {
    const voters = answers.filter(({ id }) => this.#restored.has(id));
    // A starting node votes before it answers probes, so the silence of the last leader is reason enough.
    const isLeaderSilent = answers.every(({ id }) => id !== this.#lastLeader);
    const mayHaveVoted =
      voters.length > 0 || (isLeaderSilent && [...this.#restored].some((id) => id !== this.#lastLeader));
    for (const { id, disk, replicas } of voters)
      if (replicas[0]!.hearsSource && this.#caughtUp.has(disk)) this.#restored.delete(id);
    const statuses = answers.map(({ replicas }) => replicas[0]!);
    return mayHaveVoted && statuses.some((one) => (one.leads || one.hearsSource) && !this.#knows(one.branch));
  }

  #knows(branch: string | null): boolean {
    return this.#lineage.some((one) => one.branch === branch);
  }

  /** Also learns the ancestors, whose leaders may have come and gone between two probes. */
  #learnBranch({ branch, ancestors, epochNumber }: ServerStatus, disk: DiskId): void {
    if (branch === null) return;
    const isFirstPoll = this.#lineage.length === 0;
    if (disk !== noDisk) this.#nameEpoch(branch, disk);
    const chain = [...ancestors, { branch, offset: 0 }];
    for (const [i, point] of chain.entries()) {
      const parent = chain[i - 1] ?? null;
      if (this.#knows(point.branch)) {
        this.#lineage = this.#lineage.map((one) =>
          one.branch === point.branch && parent !== null ? { ...one, parent } : one,
        );
        continue;
      }
      const next = Math.max(0, ...this.#lineage.map(({ epoch }) => epoch.number)) + 1;
      const epoch = epochView(
        point.branch === branch ? { number: epochNumber ?? next, disk } : { number: next, disk: noDisk },
      );
      const lacksAtLeast = this.#measureDropped(parent);
      const learned = { branch: point.branch, epoch, parent, ...(lacksAtLeast > 0 && { lacksAtLeast }) };
      this.#lineage = [...this.#lineage, learned];
      if (!isFirstPoll && !this.#engine.electsSafely) this.#uncertain = [...this.#uncertain, epoch.text];
    }
  }

  /** A follower can show a branch before its leader has answered a probe. */
  #nameEpoch(branch: string, disk: DiskId): void {
    const unnamed = this.#lineage.find((one) => one.branch === branch && one.epoch.disk === noDisk);
    if (unnamed === undefined) return;
    const epoch = epochView({ number: unnamed.epoch.number, disk });
    this.#lineage = this.#lineage.map((one) => (one === unnamed ? { ...one, epoch } : one));
    this.#uncertain = this.#uncertain.map((text) => (text === unnamed.epoch.text ? epoch.text : text));
    // This leader was replaced before replab first looked, and has gone on.
    const heirs = this.#lineage.filter(({ parent }) => parent?.branch === branch);
    this.#uncertain = [...this.#uncertain, ...heirs.map((one) => one.epoch.text)];
  }

  /** Returns whether the leader's log has grown. */
  #addSample(end: LogPoint, atMs: number): boolean {
    const last = this.#samples.at(-1)?.end;
    if (last?.branch === end.branch && last.offset >= end.offset) return false;
    const kept =
      last?.branch === end.branch
        ? this.#samples.slice(-maxSamples)
        : this.#samples.filter((one) => judgeContainment(this.#lineage, end, one.end) === 'yes');
    this.#samples = [...kept, { atMs, end }];
    return true;
  }
}
