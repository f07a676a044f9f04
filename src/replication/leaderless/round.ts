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

/** A node that has just started is still suspected, so even a suspected peer gets this time for an answer. */
const suspectedPatienceMs = 2000;
/** The answer about keys can have large values, which take long on a slow link. */
const patienceMs = { root: 20_000, ranges: 20_000, keys: 120_000 };
/** The pauses before a repetition grow up to this, so that copies do not fill a slow link. */
const longestRepeatMs = 4000;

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
  /** The disk that gave the first answer. Its clocks say nothing about the keys of another one. */
  disk?: number;
}

/** One round of anti-entropy. It pulls from one peer after the other, so that it copies a missing key only once. */
export class AntiEntropyRound {
  readonly #parts: LeaderlessParts;
  readonly #id: string;
  readonly #jobs: Job[];
  readonly #complete = new Map<NodeId, Pull>();
  #failed: RepairRound['failed'] = [];
  #counts = noRepairCounts;
  #question: Question | null = null;

  constructor(parts: LeaderlessParts, { id, from, collect }: RoundOrder) {
    this.#parts = parts;
    this.#id = id;
    this.#jobs = from
      .filter((peer) => peer !== parts.core.self)
      .map((peer) => ({ peer, steps: this.#pull(peer) }));
    this.#jobs.push({ peer: null, steps: this.#finish(collect) });
  }

  get isRunning(): boolean {
    return this.#jobs.length > 0;
  }

  get counts(): RepairCounts {
    return this.#counts;
  }

  get report(): RepairRound {
    const complete = [...this.#complete.keys()];
    return { id: this.#id, running: this.isRunning, complete, failed: this.#failed, counts: this.#counts };
  }

  /** Begins the round, goes on after a break, or repeats a question. */
  onTick(): void {
    const { core, detector } = this.#parts;
    const question = this.#question;
    if (question === null) return this.#advance(null);
    const waitedMs = core.now - question.askedAtMs;
    const { about } = question.message.question;
    if (waitedMs >= (detector.isSuspected(question.to) ? suspectedPatienceMs : patienceMs[about]))
      return this.#skip(`${question.to} did not answer ${core.self}`);
    if (core.now - question.sentAtMs < Math.min(longestRepeatMs, Math.max(repeatMs, waitedMs / 2))) return;
    question.sentAtMs = core.now;
    core.send(question.to, question.message);
  }

  onRepaired({ from, disk }: MessageInput, message: MessageOf<'repaired'>): void {
    const asked = this.#question?.message;
    if (asked?.id !== message.id) return;
    if (message.answer === null) return this.#skip('the nodes of the cluster have changed');
    if ((this.#jobs[0]!.disk ??= disk) !== disk) return this.#skip(`${from} has got another disk`);
    const kind = message.answer.about === 'keys' ? 'bytesCopied' : 'bytesCompared';
    this.#count({ exchanges: 1, [kind]: countBytes(asked) + countBytes(message) });
    this.#question = null;
    this.#advance(message.answer);
  }

  abandon(why: string): void {
    while (this.isRunning) this.#fail(why);
  }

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
    if (!core.peers.includes(to)) return this.#fail(`${core.self} does not know ${to}`);
    const message = {
      class: 'repair',
      id: core.newOperation().id,
      layout: core.ring.layout.number,
      question,
    } as const;
    this.#question = { to, message, askedAtMs: core.now, sentAtMs: core.now };
    core.send(to, message);
  }

  #skip(why: string): void {
    this.#fail(why);
    this.#advance(null);
  }

  #fail(why: string): void {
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
    this.#complete.set(peer, pull);
    const keys = this.#counts.keysCopied - before.keysCopied;
    const bytes = this.#counts.bytesCopied - before.bytesCopied;
    if (keys > 0) this.#parts.core.trace('repaired', { from: peer, keys, bytes });
  }

  *#finish(collect: boolean): RepairSteps {
    const { core, keys } = this.#parts;
    const mayCollect = collect && collectsByClock(core.settings) && core.ring.layout.change === null;
    for (const partition of mayCollect && keys.tombstones > 0 ? core.store.versions.usedPartitions() : []) {
      if (!core.keeps(partition)) continue;
      const clocks = core.ring.place(partition).keepers.map((home) => {
        const known = home === core.self ? core.clocks : this.#complete.get(home)?.clocks;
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
