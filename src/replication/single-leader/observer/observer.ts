/**
 * Judges the health of a single-leader cluster of built-in nodes, for `status`, `wait` and `watch`. The supervisor probes
 * all nodes in rounds. `note` takes the answers of a round, `noteEvent` takes each event, and `report` gives the verdict.
 *
 * Each shard is judged against its newest leader. For example, if n1 leads with 12 entries and n2 has 9, the report says
 * that n2 is 3 entries behind. The observer also remembers the last answer of each disk, so it can count lost writes of
 * dead nodes.
 */
import type {
  ProbeAnswer,
  ClusterReport,
  ObservedCluster,
  Observer,
  SeenNode,
  ShardReport,
} from '../../status/observer.ts';
import { Comparisons } from '../../status/comparisons.ts';
import type { SeenEvent } from '../../events/event.ts';
import type { DiskId, NodeId } from '../../node-id.ts';
import { containsAt, formatEpoch, type Position } from '../../log/position.ts';
import { shardsOf } from '../../shard.ts';
import { findElectorate } from '../operator/electorate.ts';
import { recordEvent, enterStatus, type EntryLedger } from './entry-ledger.ts';
import { FailoverLog } from './failover-log.ts';
import { addSample, isCaughtUp, type LeaderHistory } from './lag.ts';
import { listLossNotes } from './loss-lines.ts';
import { lostOf, type DiskReport } from './losses.ts';
import { newestLeader, type AnsweredNode } from '../operator/promotion.ts';
import { singleLeaderOptions } from '../settings.ts';
import {
  followersText,
  leadersOf,
  listSamples,
  reportShard,
  settingsOf,
  type SeenShard,
} from './shard-report.ts';
import type { SingleLeaderStatus } from '../status.ts';
import type { FailoversView, LostView } from './view.ts';
import { PromiseWatch } from './promise-watch.ts';

interface LastReport {
  readonly node: NodeId;
  readonly replicas: ProbeAnswer['replicas'];
}

/** What is saved for the next supervisor of the cluster. `heard` has the last report of each disk. */
interface Remembered {
  readonly heard: readonly (readonly [DiskId, LastReport])[];
  readonly replaced: readonly DiskId[];
  readonly ledgers: readonly EntryLedger[];
  readonly failovers: FailoversView;
}

export class SingleLeaderObserver implements Observer<SingleLeaderStatus> {
  readonly #cluster: ObservedCluster;
  readonly #shards: readonly number[];
  /** For each shard, how the leader's log has grown over time. The lag in ms comes from it. */
  #histories: readonly LeaderHistory[];
  /** The last report of each disk since `up` or `reset`. */
  readonly #lastReports = new Map<DiskId, LastReport>();
  /** The disks that were replaced before this supervisor began. */
  #replaced: readonly DiskId[];
  /** For each shard, how far each epoch was acknowledged. */
  #ledgers: readonly EntryLedger[];
  /** For each shard, whether the settings guarantee that a failover loses no acknowledged write. */
  #promises: readonly PromiseWatch[];
  readonly #comparisons: readonly Comparisons[];
  /** For each shard, where its newest leader's log ended in the last round. */
  #leaderEnds: readonly (number | null)[];
  #isMoving = false;
  /** For each replaced disk, where the leaders' logs ended after it was gone. The disk can have had nothing later. */
  readonly #goneAt = new Map<DiskId, readonly Position[]>();
  readonly #failovers = new FailoverLog();

  readonly memory = {
    dump: (): Remembered => ({
      heard: [...this.#lastReports],
      replaced: this.#replaced,
      ledgers: this.#ledgers,
      failovers: this.#failovers.view,
    }),
    load: (dumped: unknown): void => {
      const { heard, replaced, ledgers, failovers } = dumped as Remembered;
      for (const [disk, report] of heard) this.#lastReports.set(disk, report);
      this.#replaced = replaced;
      this.#ledgers = ledgers;
      this.#failovers.view = failovers;
    },
  };

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster;
    this.#replaced = cluster.replaced;
    this.#shards = shardsOf(cluster.shards);
    this.#comparisons = this.#shards.map(() => new Comparisons());
    this.#promises = this.#shards.map(() => new PromiseWatch());
    this.#histories = this.#shards.map(() => []);
    this.#ledgers = this.#shards.map(() => ({}));
    this.#leaderEnds = this.#shards.map(() => null);
  }

  note(answers: readonly ProbeAnswer<SingleLeaderStatus>[]): void {
    for (const { id, disk, replicas } of answers) {
      this.#lastReports.set(disk, { node: id, replicas });
      for (const [shard, status] of replicas.entries()) enterStatus(this.#ledgers[shard]!, status);
    }
    for (const [shard, watch] of this.#promises.entries()) {
      const statuses = answers.map(({ replicas }) => replicas[shard]!);
      watch.note(statuses, this.#ledgers[shard]!);
    }
    for (const comparisons of this.#comparisons) comparisons.note(answers);

    const leaders = this.#shards.map((shard) => newestLeader(ofShard(answers, shard)));
    this.#histories = this.#histories.map((history, shard) => {
      const leader = leaders[shard]!;
      if (leader === null) return history;
      const { received: last, epochs } = leader.status;
      const { atMs } = answers.find(({ id }) => id === leader.id)!;
      return addSample(history, { atMs: atMs[shard]!, last }, epochs);
    });

    // The cluster is moving while a leader's log grows, or a follower lags.
    this.#isMoving = leaders.some((leader, shard) => {
      if (leader === null) return false;
      if (this.#leaderEnds[shard] !== leader.status.received.index) return true;
      return ofShard(answers, shard).some(({ status }) => !isCaughtUp(status, leader.status));
    });
    this.#leaderEnds = leaders.map((leader) => leader?.status.received.index ?? null);
  }

  noteEvent(event: SeenEvent): void {
    this.#failovers.note(event);
    // An event without a shard concerns all shards.
    for (const [shard, watch] of this.#promises.entries())
      if (shard === (event.fields.shard ?? shard)) watch.noteEvent(event);
    const ledger = this.#ledgers[event.fields.shard ?? 0];
    if (ledger !== undefined) recordEvent(ledger, event);
  }

  isMoving(): boolean {
    return this.#isMoving;
  }

  forget(): void {
    this.#lastReports.clear();
    this.#goneAt.clear();
    this.#failovers.forget();
    for (const comparisons of this.#comparisons) comparisons.forget();
    this.#replaced = [];
    this.#promises = this.#shards.map(() => new PromiseWatch());
    this.#histories = this.#shards.map(() => []);
    this.#ledgers = this.#shards.map(() => ({}));
    this.#leaderEnds = this.#shards.map(() => null);
  }

  report(nodes: readonly SeenNode<SingleLeaderStatus>[], nowMs: number): ClusterReport {
    const shards = this.#shards.map((shard) => this.#viewShard(shard, nodes, nowMs));
    const leaders = shards.flatMap(leadersOf);
    const lost = this.#lost(nodes);
    if (lost.former.length > 0 && isClean(lost)) this.#retireDisks(nodes, shards);

    const votesNeeded = Math.max(...shards.map(({ answered }) => findElectorate(answered).needed));
    const failovers = this.#failovers.view;
    const options = optionsOf(this.#cluster.options, shards);
    const reports = shards.map((seen) => {
      const { shard, answered, leader } = seen;
      const samples = new Map(answered.map(({ id, status }) => [id, listSamples(status)]));
      return reportShard(seen, this.#comparisons[shard]!.compare(nodes, leader?.id ?? null, samples, nowMs));
    });
    return {
      cluster: { leaders, lost, failovers, votesNeeded },
      facts: { ...factsOf(shards, lost), ...(failovers.count > 0 && { failovers: String(failovers.count) }) },
      notes: listLossNotes({ nodes, leaders, lost, options }),
      options,
      summary: summaryOf(shards, reports),
      shards: reports,
    };
  }

  #viewShard(shard: number, nodes: readonly SeenNode<SingleLeaderStatus>[], nowMs: number): SeenShard {
    const answered: SeenShard['answered'][number][] = [];
    const silent: AnsweredNode[] = [];
    for (const { id, disk, replicas, isAudited } of nodes) {
      const lastStatus = this.#lastReports.get(disk)?.replicas[shard];
      if (replicas !== null) answered.push({ id, status: replicas[shard]!, isAudited });
      else if (lastStatus !== undefined) silent.push({ id, status: lastStatus as SingleLeaderStatus });
    }
    const lastAnswers = [...this.#lastReports.values()].map(({ node, replicas }) => ({
      id: node,
      status: replicas[shard] as SingleLeaderStatus,
    }));
    const leader = newestLeader(answered);
    const history = this.#histories[shard]!;
    return {
      shard,
      shards: this.#shards.length,
      nodes,
      answered,
      silent,
      lastAnswers,
      leader,
      history,
      nowMs,
    };
  }

  /**
   * Forgets a replaced disk once all nodes have everything that it can have had. As long as it is remembered, it counts
   * as a possible copy of every later write, so each failover would leave the count of losses inexact.
   */
  #retireDisks(nodes: readonly SeenNode<SingleLeaderStatus>[], shards: readonly SeenShard[]): void {
    if (shards.some(({ leader, answered }) => leader === null || answered.length < nodes.length)) return;
    for (const disk of this.#lastReports.keys()) {
      if (nodes.some((node) => node.disk === disk)) continue;
      const ends = this.#goneAt.get(disk) ?? shards.map(({ leader }) => leader!.status.received);
      this.#goneAt.set(disk, ends);
      const isEverywhere = shards.every(({ shard, answered }) =>
        answered.every(({ status }) => containsAt(status.epochs, status.durable, ends[shard]!) === 'yes'),
      );
      if (isEverywhere && isClean(this.#lost(nodes, disk))) this.#lastReports.delete(disk);
    }
  }

  /** The lost writes. With `without`, as they would be if that disk were forgotten. */
  #lost(nodes: readonly SeenNode<SingleLeaderStatus>[], without: DiskId | null = null) {
    const counted = [...this.#lastReports].filter(([disk]) => disk !== without);
    const heard = counted.map(([disk, { node, replicas }]): DiskReport => {
      const current =
        nodes.find((candidate) => candidate.id === node && candidate.disk === disk)?.replicas ?? null;
      return {
        node,
        disk,
        answers: current !== null,
        replicas: (current ?? replicas) as readonly SingleLeaderStatus[],
      };
    });
    return lostOf(heard, { nodes, replaced: this.#replaced, ledgers: this.#ledgers });
  }
}

function isClean({ acknowledged, perhaps, atRisk }: LostView): boolean {
  return acknowledged === 0 && perhaps === 0 && atRisk.length === 0;
}

function ofShard(
  answers: readonly ProbeAnswer<SingleLeaderStatus>[],
  shard: number,
): readonly AnsweredNode[] {
  return answers.map(({ id, replicas }) => ({ id, status: replicas[shard]! }));
}

/**
 * The options in force. The options of `up` do not show the live settings, which may have changed since, so these come
 * from the logs. If the logs of two shards differ, a change has not reached both of them, and the value is null.
 */
function optionsOf(
  given: ObservedCluster['options'],
  shards: readonly SeenShard[],
): ClusterReport['options'] {
  const settingsByShard = shards.map(settingsOf);
  const live = singleLeaderOptions.filter((option) => option.live).map(({ name }) => name);
  const names = new Set([...live, ...Object.keys(settingsByShard[0] ?? {})]);
  const inForce = [...names].map((name): [string, string | null] => {
    const values = new Set(settingsByShard.map((settings) => settings[name] ?? null));
    return [name, values.size === 1 ? [...values][0]! : null];
  });
  return { ...given, ...Object.fromEntries(inForce) };
}

function factsOf(
  shards: readonly SeenShard[],
  { acknowledged, perhaps, complete }: LostView,
): ClusterReport['facts'] {
  const epochs = shards.map(({ leader }) => (leader === null ? '-' : formatEpoch(leader.status.epoch)));
  return {
    epoch: epochs.join('/'),
    ...((acknowledged ?? 0) === 0 ? {} : { lost: `${acknowledged}${complete ? '' : '+'}` }),
    ...((perhaps ?? 0) === 0 ? {} : { 'perhaps-lost': String(perhaps) }),
  };
}

/** `n1 leads shards 0 2, n2 leads shard 1; all followers are up to date`. */
function summaryOf(shards: readonly SeenShard[], reports: readonly ShardReport[]): string {
  if (shards.length === 1) return reports[0]!.summary;
  const leads = new Map<NodeId, number[]>();
  for (const { shard, leader } of shards) {
    if (leader !== null) leads.set(leader.id, [...(leads.get(leader.id) ?? []), shard]);
  }
  const led = [...leads].map(
    ([id, numbers]) => `${id} leads shard${numbers.length === 1 ? '' : 's'} ${numbers.join(' ')}`,
  );
  const isBehind = reports.some(({ contents }) => contents === 'behind');
  return `${led.join(', ')}; ${followersText(shards[0]!.nodes.length, isBehind)}`;
}
