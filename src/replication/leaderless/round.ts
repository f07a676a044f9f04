/**
 * One round of anti-entropy at one node. In a cluster of three, n1 pulls what it lacks from n2, then from n3, and then
 * collects the tombstones that all replicas are known to have. One peer follows the other, so that a missing key is copied
 * only once.
 *
 * Each of these jobs is a generator, which yields questions for the peer, and which this class resumes with the responses. A
 * pull fails if the peer is silent, or has another disk or another list of nodes, or if the local disk is full. The keys
 * that were copied by then stay.
 */
import { utf8Bytes } from '../../lib/text.ts';
import type { NodeId } from '../node-id.ts';
import type { MessageInput, OperatorCommand } from '../protocol.ts';
import type { MessageOf, RepairAnswer } from './message.ts';
import type { LeaderlessParts } from './parts.ts';
import { Pull, type RepairSteps } from './pull.ts';
import { addRepairCounts, noRepairCounts, type RepairCounts } from '../status/repair-counts.ts';
import type { RepairRound } from './status.ts';
import { collectCovered, removedAtOnce } from './tombstones.ts';
import { repeatMs } from './waiting.ts';
import { collectsByClock } from './settings.ts';

/** Even a peer that is suspected to be down gets this time to answer, because it may have just restarted. */
const suspectedTimeoutMs = 2000;
/** The answer about keys can have large values, which take long on a slow link. */
const timeoutMs = { root: 20_000, ranges: 20_000, keys: 120_000 };
/** The pauses before a repetition grow up to this, so that copies do not fill a slow link. */
const maxRepeatMs = 4000;

export type RoundOrder = Omit<Extract<OperatorCommand, { kind: 'repair' }>, 'kind'>;

interface Question {
  readonly to: NodeId;
  readonly message: MessageOf<'repair'>;
  readonly askedAtMs: number;
  sentAtMs: number;
}

/** The pull from one peer, or without a peer the collection of tombstones. */
interface Job {
  readonly peer: NodeId | null;
  readonly steps: RepairSteps;
  /** The peer's disk at its first answer. If it changes, the pull fails: the clocks so far describe the old disk. */
  disk?: number;
}

export class AntiEntropyRound {
  readonly #parts: LeaderlessParts;
  readonly #id: string;
  readonly #jobs: Job[];
  readonly #completePulls = new Map<NodeId, Pull>();
  #failed: RepairRound['failed'] = [];
  #counts = noRepairCounts;
  #question: Question | null = null;

  constructor(parts: LeaderlessParts, { id, from, collect }: RoundOrder) {
    this.#parts = parts;
    this.#id = id;
    this.#jobs = from
      .filter((peer) => peer !== parts.core.self)
      .map((peer) => ({ peer, steps: this.#pull(peer) }));
    this.#jobs.push({ peer: null, steps: this.#collectTombstones(collect) });
  }

  get isRunning(): boolean {
    return this.#jobs.length > 0;
  }

  get counts(): RepairCounts {
    return this.#counts;
  }

  get report(): RepairRound {
    const complete = [...this.#completePulls.keys()];
    return { id: this.#id, running: this.isRunning, complete, failed: this.#failed, counts: this.#counts };
  }

  /** Begins the round, resumes it after a pause, or repeats a question. */
  onTick(): void {
    const { core, detector } = this.#parts;
    const question = this.#question;
    if (question === null) return this.#advance(null);

    const waitedMs = core.now - question.askedAtMs;
    const { about } = question.message.question;
    const limitMs = detector.isSuspected(question.to) ? suspectedTimeoutMs : timeoutMs[about];
    if (waitedMs >= limitMs) return this.#skipPeer(`${question.to} did not answer ${core.self}`);

    const pauseMs = Math.min(maxRepeatMs, Math.max(repeatMs, waitedMs / 2));
    if (core.now - question.sentAtMs < pauseMs) return;
    question.sentAtMs = core.now;
    core.send(question.to, question.message);
  }

  onRepaired({ from, disk }: MessageInput, message: MessageOf<'repaired'>): void {
    const request = this.#question?.message;
    if (request?.id !== message.id) return;
    if (message.answer === null) return this.#skipPeer('the nodes of the cluster have changed');
    const job = this.#jobs[0]!;
    job.disk ??= disk;
    if (job.disk !== disk) return this.#skipPeer(`${from} has got another disk`);

    const kind = message.answer.about === 'keys' ? 'bytesCopied' : 'bytesCompared';
    this.#count({ exchanges: 1, [kind]: countBytes(request) + countBytes(message) });
    this.#question = null;
    this.#advance(message.answer);
  }

  abandon(why: string): void {
    while (this.isRunning) this.#failJob(why);
  }

  /** Runs the jobs until one waits for a response. After many removed tombstones it pauses until the next tick. */
  #advance(answer: RepairAnswer | null): void {
    const { core } = this.#parts;
    if (core.store.local.isFull()) return this.abandon(`the disk of ${core.self} is full`);
    const limit = this.#counts.tombstonesCollected + removedAtOnce;
    while (this.isRunning && this.#question === null && this.#counts.tombstonesCollected < limit) {
      const { peer, steps } = this.#jobs[0]!;
      const { done, value } = steps.next(answer);
      if (done === true) this.#jobs.shift();
      else if ('about' in value) this.#ask(peer!, value);
      else this.#count(value);
    }
  }

  #ask(to: NodeId, question: MessageOf<'repair'>['question']): void {
    const { core } = this.#parts;
    if (!core.peers.includes(to)) return this.#failJob(`${core.self} does not know ${to}`);
    const message = {
      class: 'repair',
      id: core.newOperation().id,
      layout: core.ring.layout.number,
      question,
    } as const;
    this.#question = { to, message, askedAtMs: core.now, sentAtMs: core.now };
    core.send(to, message);
  }

  #skipPeer(why: string): void {
    this.#failJob(why);
    this.#advance(null);
  }

  #failJob(why: string): void {
    const { peer } = this.#jobs.shift()!;
    this.#question = null;
    if (peer !== null) this.#failed = [...this.#failed, { node: peer, why }];
  }

  #count(more: Partial<RepairCounts>): void {
    this.#counts = addRepairCounts(this.#counts, more);
  }

  *#pull(peer: NodeId): RepairSteps {
    const before = this.#counts;
    const pull = new Pull(this.#parts, peer);
    yield* pull.run();
    this.#completePulls.set(peer, pull);
    const keys = this.#counts.keysCopied - before.keysCopied;
    const bytes = this.#counts.bytesCopied - before.bytesCopied;
    if (keys > 0) this.#parts.core.trace('repaired', { from: peer, keys, bytes });
  }

  /**
   * Removes each tombstone that all replicas have received, as their version vectors (`applied`) show. The vector of a
   * peer is known only after a complete pull, so tombstones stay while a replica is down.
   */
  *#collectTombstones(collect: boolean): RepairSteps {
    const { core, keys } = this.#parts;
    const mayCollect = collect && collectsByClock(core.settings) && core.ring.layout.change === null;
    const partitions = mayCollect && keys.tombstones > 0 ? core.store.versions.usedPartitions() : [];
    for (const partition of partitions) {
      if (!core.keeps(partition)) continue;
      const clocks = core.ring.place(partition).keepers.map((replica) => {
        const known = replica === core.self ? core.clocks : this.#completePulls.get(replica)?.clocks;
        return known?.get(partition)?.applied ?? [];
      });
      yield { tombstonesCollected: collectCovered(this.#parts, partition, clocks) };
    }

    const count = this.#counts.tombstonesCollected;
    if (count > 0) core.trace('tombstones-collected', { count, checked: true });
  }
}

function countBytes(message: object): number {
  return utf8Bytes(JSON.stringify(message));
}
