import { formatHash, hash48 } from '../../../lib/hash.ts';
import { count } from '../../../lib/text.ts';
import { formatActor } from '../../causality/actor.ts';
import { firstLayout } from '../../layout.ts';
import {
  type ClusterReport,
  type ConflictReport,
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
import type { DiskId } from '../../node-id.ts';
import { findOutdatedLog } from '../../single-leader/observer/outdated.ts';
import { countLacking, joinClocks, type VersionVector } from '../../causality/version-vector.ts';
import { rowOfPolicy, type PolicyName } from '../data/policies.ts';
import { multiLeaderSettings } from '../settings.ts';
import { LaggingNodes } from '../lagging-nodes.ts';
import { SoleCopies } from '../sole-copies.ts';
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
  /** A lower bound of the changes that it lacks and only a silent node has. `behind` leaves them out. Older recordings lack it. */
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

/** Judges a cluster by the changes that each node has applied. No node leads all the others. */
export class MultiLeaderObserver implements Observer<MultiLeaderStatus> {
  readonly #cluster: ObservedCluster;
  #contents: readonly string[] = [];
  /** The last answer of each disk. */
  readonly #heard = new Map<DiskId, MultiLeaderStatus>();
  /** All changes that any answer has shown. Counters have no gaps, so this also covers trimmed changes. */
  #seen: VersionVector = [];
  /** The dots of the writes that have lost a conflict at any node. */
  #losers = new Set<string>();
  readonly #comparisons = new Comparisons();
  readonly #lagging = new LaggingNodes('change');
  readonly #copies = new SoleCopies<VersionVector>(
    (own, others) => countLacking(others.reduce(joinClocks, []), own),
    'change',
  );

  readonly memory = {
    dump: () => ({ seen: this.#seen, losers: [...this.#losers] }),
    load: (dumped: unknown): void => {
      // Older releases kept no losers.
      const { seen, losers = [] } = dumped as { seen: VersionVector; losers?: readonly string[] };
      this.#seen = seen;
      this.#losers = new Set(losers);
    },
  };

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster;
  }

  note(answers: readonly ProbeAnswer<MultiLeaderStatus>[]): void {
    for (const { disk, replicas } of answers) {
      const status = replicas[0]!;
      this.#heard.set(disk, status);
      this.#seen = [status.totals.have, status.cut].reduce(joinClocks, this.#seen);
    }
    this.#noteLosers(answers.map(({ replicas }) => replicas[0]!.losers));
    this.#comparisons.note(answers);
    this.#contents = [
      describeContents(answers.map(({ id, replicas }) => ({ id, status: replicas[0]! }))),
      ...this.#contents.slice(0, 1),
    ];
  }

  isMoving(): boolean {
    return this.#contents[0] !== this.#contents[1];
  }

  forget(): void {
    this.#contents = [];
    this.#seen = [];
    this.#heard.clear();
    this.#losers.clear();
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
    const traffic = { ...noTraffic };
    for (const name of Object.keys(traffic) as (keyof ChangeTraffic)[]) {
      for (const { status } of answered) traffic[name] += status.traffic[name];
    }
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
    const lost = answered.length < nodes.length ? null : countLostChanges(round, this.#seen);
    const open = countOpen(round);
    return {
      cluster: { regions: round.regions, traffic, lostChanges: { atLeast: lost } } satisfies RegionsReport,
      options,
      summary: shard.summary,
      facts: { topology: round.settings.topology },
      notes: [
        ...(lost === null || lost === 0
          ? []
          : [
              {
                text: `at least ${count(lost, 'change')} ${lost === 1 ? 'is' : 'are'} lost`,
                topic: 'lost-writes',
                lostAtLeast: lost,
              } as const,
            ]),
        ...describeConflictLosses(this.#losers.size, policy),
        ...copies.notes,
        ...(open === 0 || rowOfPolicy(policy).usesHandler === true
          ? []
          : [{ text: `${count(open, 'key')} with several values: \`replab conflicts\` lists them` }]),
      ],
      shards: [shard],
    };
  }

  /** A node that lags may still list a write as lost that another has revived, so revivals come last. */
  #noteLosers(all: readonly ConflictLosers[]): void {
    for (const write of all.flatMap(({ lost }) => lost))
      if (this.#losers.size < maxLosers) this.#losers.add(write);
    for (const write of all.flatMap(({ revived }) => revived)) this.#losers.delete(write);
  }

  #findOutdated(all: readonly SeenNode[], round: RegionRound): readonly ReportedFinding[] {
    return round.regions.flatMap((region) => {
      const nodes = all.filter(({ id }) => region.nodes.includes(id));
      const silent = nodes
        .filter(({ replicas, disk }) => replicas === null && this.#heard.has(disk))
        .map(({ id, disk }) => ({ id, status: this.#heard.get(disk)! }));
      const answered = round.answered.filter(({ id }) => region.nodes.includes(id));
      return silent.length === 0 ? [] : findOutdatedLog({ nodes, answered, silent });
    });
  }
}

function findHandling(policy: PolicyName): ConflictReport['handling'] {
  const { order, showsAll } = rowOfPolicy(policy);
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
  const known = found === noDifference ? 'equal' : 'behind';
  const isUnknown = unaudited !== undefined || silent.length > 0;
  const writers = leaders.filter(({ status }) => status.stopped === null).map(({ id }) => id);
  const followers = answered.filter(({ status }) => status.role === 'follower').map(({ id }) => id);
  const minority = Math.floor((ids.length - 1) / 2);
  return {
    summary: `${count(leaders.length, 'leader')}; ${found.difference || 'all nodes have the same data'}`,
    findings: [...outdated, ...listRegionFindings(round, data)].toSorted(
      (a, b) => Number(b.level === 'bad') - Number(a.level === 'bad'),
    ),
    missing: silent.length > 0 ? `waiting for an answer of ${silent.join(', ')}` : findUnlinked(round),
    contents: diverged !== null || data.hasDiverged ? 'diverged' : isUnknown ? 'unknown' : known,
    compared: data.compared,
    ...found,
    fingerprint: describeContents(answered),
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

function describeContents(answered: readonly RegionNode[]): string {
  return answered
    .map(({ id, status: { totals } }) => `${id} ${formatHash(hash48(JSON.stringify(totals)))}`)
    .join();
}
