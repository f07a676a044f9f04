/**
 * Turns the statuses of the built-in multi-leader nodes into the report that `replab status` shows. No node leads all
 * others, so each is compared with the union of all changes. Its `have` counts the changes that it has applied of each
 * origin: if n1 has {n1: 5, n2: 2} and n2 has {n1: 3, n2: 3}, then n1 is 1 change behind, and n2 is 2 behind.
 *
 * A *finding* is a present problem, and affects `wait`. A *note* does not. Lost writes, and changes that only one
 * node has, are notes.
 */
import { formatHash, hash48 } from '../../../lib/hash.ts';
import { count } from '../../../lib/text.ts';
import { formatActor } from '../../causality/actor.ts';
import { firstLayout } from '../../layout.ts';
import {
  type ClusterReport,
  type ConflictReport,
  type HealthNote,
  type ReportedFinding,
  type ObservedCluster,
  type Observer,
  type ProbeAnswer,
  type ReplicaReport,
  type SeenNode,
  type ShardReport,
  differAt,
  noDifference,
} from '../../status/observer.ts';
import { Comparisons, type ComparedData } from '../../status/comparisons.ts';
import { describeConflictLosses } from '../../status/conflict-losses.ts';
import { nodeOfDisk, type DiskId, type NodeId } from '../../node-id.ts';
import { findOutdatedLog } from '../../single-leader/observer/outdated.ts';
import { countLacking, joinClocks, type VersionVector } from '../../causality/version-vector.ts';
import { conflictPolicyOf, type PolicyName } from '../data/policies.ts';
import { multiLeaderSettings } from '../settings.ts';
import { LaggingNodes } from '../lagging-nodes.ts';
import { describeWipedLeaders, SoleCopies } from '../sole-copies.ts';
import { noTraffic, type ChangeTraffic, type ConflictLosers, type MultiLeaderStatus } from '../status.ts';
import { countOpen, findUnlinked, listRegionFindings } from './findings.ts';
import {
  countLostChanges,
  findBacklog,
  findBeyondLog,
  findDivergence,
  readRound,
  sampleRegions,
  type RegionNode,
  type RegionRound,
  type RegionView,
} from './regions.ts';

export type RegionTrouble =
  | 'offline'
  | 'log-exceeded'
  | 'rewinding'
  | 'copying'
  | 'salvaging'
  | 'old-settings'
  | 'stranded';

/** The facts about a replica that answered, as snapshots contain them. */
export interface RegionReplicaReport extends ReplicaReport, Pick<MultiLeaderStatus, 'held' | 'traffic'> {
  /** The number of changes that it has of each origin. */
  readonly have: Readonly<Record<string, number>>;
  readonly sendsTo: readonly string[];
  readonly conflicts: number;
  /** A lower bound of the changes that it lacks and only a silent node has. `behind` omits them. Not in older recordings. */
  readonly missingAtLeast?: number;
}

/** The fields that this mode adds to a snapshot. */
export interface RegionsReport {
  readonly regions: readonly RegionView[];
  /** The sum over the nodes that answer. */
  readonly traffic: ChangeTraffic;
  /** Changes that nodes had, and that none can get back. Null while a node is silent, or may still return some. */
  readonly lostChanges: { readonly atLeast: number | null };
}

/** The observer stops counting here, so that its memory stays small. The count is a lower bound anyway. */
const maxLosers = 50_000;

export class MultiLeaderObserver implements Observer<MultiLeaderStatus> {
  readonly #cluster: ObservedCluster;
  /** Of the last two rounds of probes, the newest first. */
  #fingerprints: readonly string[] = [];
  readonly #lastStatuses = new Map<DiskId, MultiLeaderStatus>();
  /** All changes that any answer has shown. Counters have no gaps, so this also covers trimmed changes. */
  #seenChanges: VersionVector = [];
  /**
   * The writes that have lost a conflict at any node, each as origin and counter. Their number is a lower bound: a
   * merge of whole states records only the last versions, a postponed handler decides after the record was made, and a
   * region can overwrite its records between two probes.
   */
  #losers = new Set<string>();
  /** The leaders that have lost a disk. */
  #wiped = new Set<NodeId>();
  readonly #comparisons = new Comparisons();
  readonly #lagging = new LaggingNodes('change');
  readonly #copies = new SoleCopies<VersionVector>(
    (have, others) => countLacking(others.reduce(joinClocks, []), have),
    'change',
  );

  /** What survives `down --keep`. */
  readonly memory = {
    dump: () => ({ seen: this.#seenChanges, losers: [...this.#losers], wiped: [...this.#wiped] }),
    load: (dumped: unknown): void => {
      // Older releases kept only `seen`.
      const { seen, losers, wiped } = dumped as { seen: VersionVector; losers?: string[]; wiped?: NodeId[] };
      this.#wiped = new Set(wiped);
      this.#seenChanges = seen;
      this.#losers = new Set(losers);
    },
  };

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster;
  }

  note(answers: readonly ProbeAnswer<MultiLeaderStatus>[]): void {
    for (const { disk, replicas } of answers) {
      const status = replicas[0]!;
      this.#lastStatuses.set(disk, status);
      this.#seenChanges = [status.totals.have, status.cut].reduce(joinClocks, this.#seenChanges);
    }
    this.#noteWipedLeaders(answers);
    this.#noteLosers(answers.map(({ replicas }) => replicas[0]!.losers));
    this.#comparisons.note(answers);
    this.#fingerprints = [
      fingerprintNodes(answers.map(({ id, replicas }) => ({ id, status: replicas[0]! }))),
      ...this.#fingerprints.slice(0, 1),
    ];
  }

  isMoving(): boolean {
    return this.#fingerprints[0] !== this.#fingerprints[1];
  }

  forget(): void {
    this.#fingerprints = [];
    this.#seenChanges = [];
    this.#lastStatuses.clear();
    this.#losers.clear();
    this.#wiped.clear();
    this.#copies.forget();
    this.#lagging.forget();
    this.#comparisons.forget();
  }

  report(nodes: readonly SeenNode<MultiLeaderStatus>[], nowMs: number): ClusterReport {
    const { options, layout = firstLayout(nodes.map(({ id }) => id)) } = {
      ...this.#cluster,
      ...this.#cluster.readConfiguration?.(),
    };
    const answered = nodes.flatMap(({ id, replicas }) =>
      replicas === null ? [] : [{ id, status: replicas[0]! }],
    );
    const round = readRound(answered, multiLeaderSettings(options, layout));

    const data = this.#comparisons.compare(nodes, null, sampleRegions(round), nowMs);
    const copies = this.#copies.report(
      nodes.map(({ id }) => id),
      new Map(answered.map(({ id, status }) => [id, status.totals.have])),
    );
    const { policy } = round.settings;
    const conflicts: ConflictReport = {
      handling: findHandling(policy),
      policy,
      found: Object.fromEntries(answered.map(({ id, status }) => [id, status.totals.conflicts])),
      lostAtLeast: this.#losers.size,
    };
    const replicas = Object.fromEntries(
      answered.map((node) => [node.id, reportReplica(node, round, copies.missingAtLeast)]),
    );

    const judged = reportRegions(nodes, round, this.#findOutdated(nodes, round), data);
    const findings = [...judged.findings, ...this.#lagging.listFindings(replicas, nowMs)];
    const shard: ShardReport = { ...judged, findings, soleCopies: copies.soleCopies, conflicts, replicas };

    const lost = answered.length < nodes.length ? null : countLostChanges(round, this.#seenChanges);
    const traffic = sumTraffic(answered);
    return {
      cluster: { regions: round.regions, traffic, lostChanges: { atLeast: lost } } satisfies RegionsReport,
      options,
      summary: shard.summary,
      facts: { topology: round.settings.topology },
      notes: [
        ...describeLostChanges(lost),
        ...((lost ?? 0) === 0 ? describeWipedLeaders([...this.#wiped]) : []),
        ...describeConflictLosses(this.#losers.size, policy),
        ...copies.notes,
        ...describeOpenConflicts(round),
      ],
      shards: [shard],
    };
  }

  #noteWipedLeaders(answers: readonly ProbeAnswer[]): void {
    for (const [disk, { role }] of this.#lastStatuses) {
      const successor = answers.find((answer) => answer.id === nodeOfDisk(disk) && answer.disk !== disk);
      if (role === 'leader' && successor !== undefined) this.#wiped.add(successor.id);
    }
  }

  /** A lost write is *revived* if reads show it again. A lagging node may still list it as lost, so revivals come last. */
  #noteLosers(all: readonly ConflictLosers[]): void {
    for (const write of all.flatMap(({ lost }) => lost))
      if (this.#losers.size < maxLosers) this.#losers.add(write);
    for (const write of all.flatMap(({ revived }) => revived)) this.#losers.delete(write);
  }

  /** Looks in each region for a silent node whose log was ahead of the nodes that respond. */
  #findOutdated(all: readonly SeenNode[], round: RegionRound): readonly ReportedFinding[] {
    return round.regions.flatMap((region) => {
      const nodes = all.filter(({ id }) => region.nodes.includes(id));
      const silent = nodes
        .filter(({ replicas, disk }) => replicas === null && this.#lastStatuses.has(disk))
        .map(({ id, disk }) => ({ id, status: this.#lastStatuses.get(disk)! }));
      const answered = round.answered.filter(({ id }) => region.nodes.includes(id));
      return silent.length === 0 ? [] : findOutdatedLog({ nodes, answered, silent });
    });
  }
}

function sumTraffic(answered: readonly RegionNode[]): ChangeTraffic {
  const traffic = { ...noTraffic };
  for (const name of Object.keys(traffic) as (keyof ChangeTraffic)[]) {
    for (const { status } of answered) traffic[name] += status.traffic[name];
  }
  return traffic;
}

function describeLostChanges(lost: number | null): readonly HealthNote[] {
  if (lost === null || lost === 0) return [];
  const text = `at least ${count(lost, 'change')} ${lost === 1 ? 'is' : 'are'} lost`;
  return [{ text, topic: 'lost-writes', lostAtLeast: lost }];
}

/** With a handler, keys that have several values are a finding instead. */
function describeOpenConflicts(round: RegionRound): readonly HealthNote[] {
  const open = countOpen(round);
  if (open === 0 || conflictPolicyOf(round.settings.policy).usesHandler === true) return [];
  return [{ text: `${count(open, 'key')} with several values: \`replab conflicts\` lists them` }];
}

function findHandling(policy: PolicyName): ConflictReport['handling'] {
  const { order, showsAll } = conflictPolicyOf(policy);
  if (order !== undefined) return 'discard';
  return showsAll === true ? 'keep' : 'merge';
}

function reportRegions(
  nodes: readonly SeenNode<MultiLeaderStatus>[],
  round: RegionRound,
  outdated: readonly ReportedFinding[],
  data: ComparedData,
): Omit<ShardReport, 'replicas'> {
  const { answered, leaders, all } = round;
  const ids = nodes.map(({ id }) => id);
  const silent = nodes.filter(({ replicas }) => replicas === null).map(({ id }) => id);
  const unaudited = nodes.find(({ replicas, isAudited }) => replicas !== null && !isAudited);

  const diverged = findDivergence(answered);
  const found =
    unaudited === undefined
      ? (diverged ?? findBacklog(round) ?? noDifference)
      : differAt(unaudited.id, 'has yet to check its data');
  let contents: ShardReport['contents'] = found === noDifference ? 'equal' : 'behind';
  if (unaudited !== undefined || silent.length > 0) contents = 'unknown';
  if (diverged !== null || data.hasDiverged) contents = 'diverged';

  const writers = leaders.filter(({ status }) => status.stopped === null).map(({ id }) => id);
  const followers = answered.filter(({ status }) => status.role === 'follower').map(({ id }) => id);
  const minority = Math.floor((ids.length - 1) / 2);
  return {
    summary: `${count(leaders.length, 'leader')}; ${found.difference || 'all nodes have the same data'}`,
    findings: [...outdated, ...listRegionFindings(round, data)].toSorted(
      (a, b) => Number(b.level === 'bad') - Number(a.level === 'bad'),
    ),
    missing: silent.length > 0 ? `waiting for an answer of ${silent.join(', ')}` : findUnlinked(round),
    contents,
    compared: data.compared,
    ...found,
    fingerprint: fingerprintNodes(answered),
    writers,
    lastWriter: null,
    writes: countLacking([], all),
    roles: {
      leaders: writers,
      followers,
      follower: followers,
      minority: ids.slice(0, minority),
      majority: ids.slice(minority),
    },
  };
}

function reportReplica(node: RegionNode, round: RegionRound, missingAtLeast: number): RegionReplicaReport {
  const { role, keys, suspects, stopped, pending, held, traffic, totals, ...status } = node.status;
  const region = round.regions.find(({ nodes }) => nodes.includes(node.id))!;
  const troubles: Record<RegionTrouble, boolean> = {
    offline: region.offline,
    'log-exceeded': findBeyondLog(node, round).length > 0,
    rewinding: status.rewinding,
    copying: status.applied.index === 0,
    salvaging: status.salvaging > 0,
    'old-settings': status.configuration < round.settings.number,
    stranded: status.stranded > 0,
  };
  return {
    role,
    behind: countLacking(totals.have, round.all),
    missingAtLeast,
    troubles: Object.entries(troubles).flatMap(([name, applies]) => (applies ? [name] : [])),
    keys,
    suspects,
    stopped,
    pending,
    held,
    traffic,
    have: Object.fromEntries(totals.have.map(([actor, counter]) => [formatActor(actor), counter])),
    sendsTo: role === 'leader' && !region.offline ? region.sendsTo : [],
    conflicts: totals.conflicts,
  };
}

function fingerprintNodes(answered: readonly RegionNode[]): string {
  return answered
    .map(({ id, status: { totals } }) => `${id} ${formatHash(hash48(JSON.stringify(totals)))}`)
    .join();
}
