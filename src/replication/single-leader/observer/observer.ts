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

interface Remembered {
  readonly heard: readonly (readonly [DiskId, LastReport])[];
  readonly replaced: readonly DiskId[];
  readonly ledgers: readonly EntryLedger[];
  readonly failovers: FailoversView;
}

/** Judges a cluster by the newest leader of each shard, because the other replicas should have what this leader has. */
export class SingleLeaderObserver implements Observer<SingleLeaderStatus> {
  readonly #cluster: ObservedCluster;
  readonly #shards: readonly number[];
  #histories: readonly LeaderHistory[];
  /** The last report of each disk since `up` or `reset`. */
  readonly #heard = new Map<DiskId, LastReport>();
  #replaced: readonly DiskId[];
  #ledgers: readonly EntryLedger[];
  #promises: readonly PromiseWatch[];
  readonly #comparisons: readonly Comparisons[];
  /** For each shard, where its newest leader's log ended in the last round. */
  #ends: readonly (number | null)[];
  #isMoving = false;
  /** For each former disk, where the log of each shard ended once the disk was gone. */
  readonly #goneAt = new Map<DiskId, readonly Position[]>();
  readonly #failovers = new FailoverLog();

  readonly memory = {
    dump: (): Remembered => ({
      heard: [...this.#heard],
      replaced: this.#replaced,
      ledgers: this.#ledgers,
      failovers: this.#failovers.view,
    }),
    load: (dumped: unknown): void => {
      const { heard, replaced, ledgers, failovers } = dumped as Remembered;
      for (const [disk, report] of heard) this.#heard.set(disk, report);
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
    this.#ends = this.#shards.map(() => null);
  }

  note(answers: readonly ProbeAnswer<SingleLeaderStatus>[]): void {
    for (const { id, disk, replicas } of answers) {
      this.#heard.set(disk, { node: id, replicas });
      for (const [shard, status] of replicas.entries()) enterStatus(this.#ledgers[shard]!, status);
    }
    for (const [shard, watch] of this.#promises.entries())
      watch.note(
        answers.map(({ replicas }) => replicas[shard]!),
        this.#ledgers[shard]!,
      );
    for (const comparisons of this.#comparisons) comparisons.note(answers);
    const leaders = this.#shards.map((shard) => newestLeader(ofShard(answers, shard)));
    this.#histories = this.#histories.map((history, shard) => {
      const leader = leaders[shard]!;
      if (leader === null) return history;
      const { received: last, epochs } = leader.status;
      const { atMs } = answers.find(({ id }) => id === leader.id)!;
      return addSample(history, { atMs: atMs[shard]!, last }, epochs);
    });
    this.#isMoving = leaders.some((leader, shard) => {
      if (leader === null) return false;
      if (this.#ends[shard] !== leader.status.received.index) return true;
      return ofShard(answers, shard).some(({ status }) => !isCaughtUp(status, leader.status));
    });
    this.#ends = leaders.map((leader) => leader?.status.received.index ?? null);
  }

  noteEvent(event: SeenEvent): void {
    this.#failovers.note(event);
    for (const [shard, watch] of this.#promises.entries())
      if (shard === (event.fields.shard ?? shard)) watch.noteEvent(event);
    const ledger = this.#ledgers[event.fields.shard ?? 0];
    if (ledger !== undefined) recordEvent(ledger, event);
  }

  isMoving(): boolean {
    return this.#isMoving;
  }

  forget(): void {
    this.#heard.clear();
    this.#goneAt.clear();
    this.#failovers.forget();
    for (const comparisons of this.#comparisons) comparisons.forget();
    this.#replaced = [];
    this.#promises = this.#shards.map(() => new PromiseWatch());
    this.#histories = this.#shards.map(() => []);
    this.#ledgers = this.#shards.map(() => ({}));
    this.#ends = this.#shards.map(() => null);
  }

  report(nodes: readonly SeenNode<SingleLeaderStatus>[], nowMs: number): ClusterReport {
    const shards = this.#shards.map((shard): SeenShard => {
      const answered = nodes.flatMap(({ id, replicas, isAudited }) =>
        replicas === null ? [] : [{ id, status: replicas[shard]!, isAudited }],
      );
      const silent = nodes.flatMap(({ id, disk, replicas }): readonly AnsweredNode[] => {
        const last = replicas === null ? this.#heard.get(disk)?.replicas[shard] : undefined;
        return last === undefined ? [] : [{ id, status: last as SingleLeaderStatus }];
      });
      return {
        shard,
        shards: this.#shards.length,
        nodes,
        answered,
        silent,
        lastAnswers: [...this.#heard.values()].map(({ node, replicas }) => ({
          id: node,
          status: replicas[shard] as SingleLeaderStatus,
        })),
        leader: newestLeader(answered),
        history: this.#histories[shard]!,
        nowMs,
      };
    });
    const [leaders, lost] = [shards.flatMap(leadersOf), this.#lost(nodes)];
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

  /**
   * A former disk counts as a possible copy of every later write, so each failover would leave doubts. It is forgotten
   * once all nodes have everything that it can have had.
   */
  #retireDisks(nodes: readonly SeenNode<SingleLeaderStatus>[], shards: readonly SeenShard[]): void {
    if (shards.some(({ leader, answered }) => leader === null || answered.length < nodes.length)) return;
    for (const disk of this.#heard.keys()) {
      if (nodes.some((node) => node.disk === disk)) continue;
      const ends = this.#goneAt.get(disk) ?? shards.map(({ leader }) => leader!.status.received);
      this.#goneAt.set(disk, ends);
      const isEverywhere = shards.every(({ shard, answered }) =>
        answered.every(({ status }) => containsAt(status.epochs, status.durable, ends[shard]!) === 'yes'),
      );
      if (isEverywhere && isClean(this.#lost(nodes, disk))) this.#heard.delete(disk);
    }
  }

  #lost(nodes: readonly SeenNode<SingleLeaderStatus>[], without: DiskId | null = null) {
    const counted = [...this.#heard].filter(([disk]) => disk !== without);
    const heard = counted.map(([disk, { node, replicas }]): DiskReport => {
      const now = nodes.find((one) => one.id === node && one.disk === disk)?.replicas ?? null;
      return {
        node,
        disk,
        answers: now !== null,
        replicas: (now ?? replicas) as readonly SingleLeaderStatus[],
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
  const told = shards.map(settingsOf);
  const live = singleLeaderOptions.filter((option) => option.live).map(({ name }) => name);
  const names = new Set([...live, ...Object.keys(told[0] ?? {})]);
  const inForce = [...names].map((name): [string, string | null] => {
    const values = new Set(told.map((settings) => settings[name] ?? null));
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
    ([id, own]) => `${id} leads shard${own.length === 1 ? '' : 's'} ${own.join(' ')}`,
  );
  const isBehind = reports.some(({ contents }) => contents === 'behind');
  return `${led.join(', ')}; ${followersText(shards[0]!.nodes.length, isBehind)}`;
}
