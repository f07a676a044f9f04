/**
 * Probes the nodes in *rounds*, regularly and on request, and gives their replies to the mode's observer, which derives the
 * status from them. Probes do not use the proxy, so a node that is cut off still reports its position.
 *
 * The order within a round matters. For example, the follower n2 reports position 100, and a moment later the leader
 * reports 120: that looks like a lag of 20, although n2 may have kept up. So the *reference* of each shard, usually its
 * leader, is probed first, and the others after it.
 */
import { pollUntil } from '../../os/poll.ts';
import type { NodeProcess, ProbeReport } from '../../servers/node-runner.ts';
import type { ModeDescriptor } from '../../../replication/mode.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ProbeAnswer } from '../../../replication/status/observer.ts';
import type { ReplicaStatus } from '../../../replication/protocol.ts';
import { shardsOf } from '../../../replication/shard.ts';
import type { ManagedNode } from '../nodes/node.ts';
import type { NodeHits } from '../nodes/node-hits.ts';
import type { RunningCluster } from '../cluster.ts';
import { refreshForRound } from '../../os/process-view.ts';

export interface Round {
  /** The number of the round, from 1. */
  readonly seq: number;
  /** The reports by node. A node that did not answer is missing, so its values in a snapshot are null. */
  readonly reports: ReadonlyMap<NodeId, ProbeReport>;
  /** The process that each node had when its turn came. The round says nothing about a later one. */
  readonly processes: ReadonlyMap<NodeId, NodeProcess>;
  /** The nodes whose probe timed out, as opposed to one that failed at once. */
  readonly timedOut: ReadonlySet<NodeId>;
}

/** A node that takes longer to answer has missed the probe. */
const probeMs = 500;
/** `freshFrom` gives up on a running node that has been silent for this long. */
const maxSilenceMs = 3000;
/**
 * The time between two rounds, while replicas change or lag, and while they do not. The lag in ms counts from the round
 * that saw an entry at the leader, so it may be too short by this time.
 */
const busyEveryMs = 200;
const quietEveryMs = 1000;
/** Rounds are at least this far apart for each node, because a round of many nodes costs more. */
const perNodeMs = 10;

export interface SamplerOptions extends Pick<RunningCluster, 'nodes' | 'observer'> {
  readonly hits: NodeHits;
  readonly shards: number;
  readonly mode: ModeDescriptor;
}

export class Sampler {
  readonly #options: SamplerOptions;
  readonly #shards: readonly number[];
  readonly #seenAt = new Map<NodeId, number>();
  #latest: Round = { seq: 0, reports: new Map(), processes: new Map(), timedOut: new Set() };
  /** The reference of each shard: the replica that the others are compared with. */
  #references: readonly (NodeId | null)[];
  /** When the latest round ended (`performance.now`). */
  #latestAtMs = -Infinity;
  #resets = 0;
  /** The number of reasons why probes should not make a server compute a digest, a hash of all its data. */
  #digestHolds = 0;
  #running: Promise<Round> | null = null;
  #next: Promise<Round> | null = null;
  #timer: NodeJS.Timeout | null = null;
  readonly #watchers = new Set<() => void>();
  readonly #listeners: ((round: Round) => void)[] = [];

  constructor(options: SamplerOptions) {
    this.#options = options;
    this.#shards = shardsOf(options.shards);
    this.#references = this.#shards.map(() => null);
  }

  get latest(): Round {
    return this.#latest;
  }

  /** When a node last answered (`performance.now`); null: never. */
  seenAt(node: NodeId): number | null {
    return this.#seenAt.get(node) ?? null;
  }

  /** Returns a round that begins after the call. Calls during a round share the next one. */
  fresh(): Promise<Round> {
    if (this.#running === null) return this.#begin();
    this.#next ??= this.#running.then(() => {
      this.#next = null;
      return this.#begin();
    });
    return this.#next;
  }

  /**
   * Like `fresh`, but probes again while one of these nodes is running and has missed the probe. It gives up soon,
   * because it only has to bridge a stall during an operation: commands wait for silent nodes before they ask for one.
   */
  freshFrom(nodes: readonly ManagedNode[]): Promise<Round> {
    return pollUntil(() => this.fresh(), {
      pauseMs: 15,
      withinMs: maxSilenceMs,
      isDone: ({ reports }) => nodes.every((node) => reports.has(node.id) || !mayAnswerSoon(node)),
    });
  }

  /**
   * Calls `watcher` after each regular round, or the one that replaced it. The returned function ends that. With a
   * watcher, rounds are as frequent as while replicas change.
   */
  watch(watcher: () => void): () => void {
    this.#watchers.add(watcher);
    return () => void this.#watchers.delete(watcher);
  }

  /** Calls `listener` at the end of every round, before its callers get it. This does not change the pace. */
  onRound(listener: (round: Round) => void): void {
    this.#listeners.push(listener);
  }

  /** Forgets all earlier answers, because the nodes have new data. Call it after a reset. */
  forget(): void {
    this.#resets += 1;
    this.#options.observer.forget();
  }

  /** During `work`, probes begin no digest. A server reads all its data for one, and the round waits for it. */
  async withoutDigests<T>(work: () => Promise<T>): Promise<T> {
    this.holdDigests(1);
    return await work().finally(() => this.holdDigests(-1));
  }

  /** Adds or removes a reason to begin no digest. */
  holdDigests(step: 1 | -1): void {
    this.#digestHolds += step;
    for (const { process } of this.#options.nodes) process?.holdDigests?.(this.#digestHolds > 0);
  }

  /** Starts the regular rounds. */
  start(): void {
    this.#schedule(busyEveryMs);
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  #schedule(everyMs: number): void {
    const ageMs = performance.now() - this.#latestAtMs;
    const { seq } = this.#latest;
    this.#timer = setTimeout(() => void this.#poll(seq), Math.max(0, everyMs - ageMs));
  }

  /** `seq` is the latest round when the timer was set. If a command has caused a newer one, that replaces the regular round. */
  async #poll(seq: number): Promise<void> {
    const isReplaced = this.#latest.seq !== seq;
    if (!isReplaced) await this.fresh();
    for (const watcher of this.#watchers) watcher();
    // A round for a command may follow the last one too closely to see a change, so it is no sign of an idle cluster.
    const isBusy = isReplaced || this.#watchers.size > 0 || this.#options.observer.isMoving();
    if (this.#timer !== null) this.#schedule(pace(isBusy, this.#options.nodes.length));
  }

  #begin(): Promise<Round> {
    this.#running = this.#run().finally(() => {
      this.#running = null;
    });
    return this.#running;
  }

  async #run(): Promise<Round> {
    await refreshForRound();
    const { nodes, observer } = this.#options;
    const resetsBefore = this.#resets;
    const oldReferences = this.#references;
    const answers: Answers = new Map();
    const probes: Probes = { answers, processes: new Map(), timedOut: new Set() };
    const inSomeShard = (id: NodeId, filter: ShardFilter): boolean =>
      this.#shards.some((shard) => filter(id, shard));

    // First the references.
    const isReference: ShardFilter = (id, shard) => oldReferences[shard] === id;
    const references = nodes.filter(({ id }) => inSomeShard(id, isReference));
    await this.#probe(references, probes, () => true);

    // Then the others. A node that leads some shards and follows in others is probed a second time, for the latter.
    const isOther: ShardFilter = (id, shard) => !isReference(id, shard);
    const others = nodes.filter(({ id }) => inSomeShard(id, isOther));
    await this.#probe(others, probes, isOther);

    // If a shard turns out to have a new reference, its other replicas were probed too early.
    const newReferences = this.#findReferences(answers);
    const wasEarly: ShardFilter = (id, shard) => {
      const reference = newReferences[shard];
      return reference !== null && reference !== oldReferences[shard] && reference !== id;
    };
    const early = nodes.filter(({ id }) => answers.has(id) && inSomeShard(id, wasEarly));
    await this.#probe(early, probes, wasEarly);

    this.#references = this.#findReferences(answers);
    const reports = new Map([...answers].map(([id, { report }]) => [id, report]));
    this.#latest = {
      seq: this.#latest.seq + 1,
      reports,
      processes: probes.processes,
      timedOut: probes.timedOut,
    };
    this.#latestAtMs = performance.now();

    // A round that overlaps a reset may describe the old data.
    if (resetsBefore === this.#resets) {
      observer.note([...answers].map(answerOf));
      for (const listener of this.#listeners) listener(this.#latest);
    }
    return this.#latest;
  }

  #findReferences(answers: Answers): readonly (NodeId | null)[] {
    const reports = new Map([...answers].map(([id, { report }]) => [id, report]));
    return this.#shards.map((shard) => this.#options.mode.chooseReference(answersOf(reports, shard)));
  }

  /**
   * Adds the answers of these nodes. If a node has already answered, `counts` says for which shards the new answer
   * counts.
   */
  async #probe(
    nodes: readonly ManagedNode[],
    { answers, processes, timedOut }: Probes,
    counts: ShardFilter,
  ): Promise<void> {
    const ask = async (node: ManagedNode): Promise<void> => {
      const { process, state } = node;
      if (process === null) return;
      // An answer of the previous process in this round does not count for its successor.
      if (processes.get(node.id) !== process) answers.delete(node.id);
      processes.set(node.id, process);
      // A paused process cannot answer.
      if (state === 'paused') return;

      // The process may have started after the last call of `holdDigests`.
      process.holdDigests?.(this.#digestHolds > 0);
      const askedAtMs = performance.now();
      const report = await process.probe(probeMs);
      const atMs = performance.now();
      if (report === null) {
        // `probe` gives no reason, so the elapsed time tells a timeout from a refused connection, which fails at once.
        if (state === 'running' && atMs - askedAtMs > probeMs / 2) timedOut.add(node.id);
        return;
      }

      if (process.identity !== null) this.#options.hits.note(process.identity, report.hits);
      this.#seenAt.set(node.id, atMs);
      const answer = { report, atMs: report.replicas.map(() => atMs) };
      const earlier = answers.get(node.id);
      answers.set(
        node.id,
        earlier === undefined ? answer : mergeAnswers(earlier, answer, (shard) => counts(node.id, shard)),
      );
    };
    await Promise.all(nodes.map(ask));
  }
}

function mayAnswerSoon({ state, process }: ManagedNode): boolean {
  const nowMs = performance.now();
  return state === 'running' && nowMs - (process?.silentSince() ?? nowMs) < maxSilenceMs;
}

type ShardFilter = (node: NodeId, shard: number) => boolean;

interface TimedReport {
  readonly report: ProbeReport;
  /** The time of the answer, for each replica. */
  readonly atMs: readonly number[];
}

type Answers = Map<NodeId, TimedReport>;

/** What the probes of a round have found so far. */
interface Probes {
  readonly answers: Answers;
  readonly processes: Map<NodeId, NodeProcess>;
  readonly timedOut: Set<NodeId>;
}

function answerOf([id, { report, atMs }]: readonly [NodeId, TimedReport]): ProbeAnswer {
  return { id, disk: report.disk, replicas: report.replicas, atMs };
}

function mergeAnswers(
  earlier: TimedReport,
  now: TimedReport,
  counts: (shard: number) => boolean,
): TimedReport {
  const { report } = now;
  return {
    report: {
      ...report,
      replicas: report.replicas.map((replica, i) => (counts(i) ? replica : earlier.report.replicas[i]!)),
    },
    atMs: now.atMs.map((atMs, i) => (counts(i) ? atMs : earlier.atMs[i]!)),
  };
}

/** The replica that each node has of one shard. */
export function answersOf(
  reports: ReadonlyMap<NodeId, ProbeReport>,
  shard: number,
): readonly { readonly id: NodeId; readonly status: ReplicaStatus }[] {
  return [...reports].map(([id, { replicas }]) => ({ id, status: replicas[shard]! }));
}

function pace(isBusy: boolean, nodes: number): number {
  return Math.max(isBusy ? busyEveryMs : quietEveryMs, perNodeMs * nodes);
}
