/**
 * Records a simulated run in three ways: it counts events, keeps the last 80 for the report of a failure, and folds all
 * of them into one hash. The hash covers times, messages and a fingerprint of each replica's contents. So two runs of a
 * seed were the same exactly if their hashes are equal.
 */
import { hash48 } from '../../lib/hash.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Effect, Message, ReplicaStatus } from '../../replication/protocol.ts';
import type { FrameStatus, Sender } from './connection.ts';
import type { Turn } from './turn.ts';
import type { Scheduler } from './scheduler.ts';
import type { Trial } from './trial.ts';
import type { Watcher } from './watcher.ts';

const tailLines = 80;

export class Recorder<S extends ReplicaStatus = ReplicaStatus> implements Watcher<S> {
  /** Coverage counters: how often each event of a replica, and each notable reply, has occurred. */
  readonly marks: Record<string, number> = {};
  /** The number of messages with each outcome. */
  readonly frames: Record<FrameStatus, number> = {
    delivered: 0,
    held: 0,
    lost: 0,
    outdated: 0,
    delayed: 0,
    duplicated: 0,
    reordered: 0,
  };
  hash = 0;
  readonly #clock: Scheduler;
  readonly #trial: Trial<S>;
  /** A ring buffer. Its texts are made only when they are needed. */
  readonly #tail: (() => string)[] = [];
  #next = 0;

  constructor(clock: Scheduler, trial: Trial<S>) {
    this.#clock = clock;
    this.#trial = trial;
  }

  turned({ node, inputs, effects, after }: Turn<S>): void {
    const { now } = this.#clock;
    for (const effect of effects) {
      const mark = this.#markOf(effect);
      if (mark !== null) this.marks[mark] = (this.marks[mark] ?? 0) + 1;
    }
    this.#addToHash(
      `${now} ${node.id} ${inputs.map(({ type }) => type).join()} ${effects.length} ${this.#trial.fingerprint(after)}`,
    );
    const { words } = this.#trial;
    this.#addToTail(() => {
      const inputTexts = inputs.map((input) => words.input(input)).join('; ') || 'starts';
      const effectTexts = effects
        .filter(({ type }) => type !== 'timer')
        .map((effect) => words.effect(effect))
        .join('; ');
      return `${stamp(now)}  ${node.id}  ${inputTexts} ⇒ ${effectTexts || 'nothing'}`;
    });
  }

  /** Called when a message is delivered, held, lost or disturbed. */
  told(status: FrameStatus, from: Sender, to: NodeId, message: Message): void {
    const { now } = this.#clock;
    this.frames[status] += 1;
    this.#addToHash(`${now} ${from.node}>${to} ${status} ${message.class}`);
    if (status !== 'delivered')
      this.#addToTail(
        () => `${stamp(now)}  ${from.node} → ${to}  ${this.#trial.words.message(message)} (${status})`,
      );
  }

  /** Called for each action on the cluster, such as `kill n1`. */
  noted(what: string): void {
    const { now } = this.#clock;
    this.#addToHash(`${now} ${what}`);
    this.#addToTail(() => `${stamp(now)}  ### ${what}`);
  }

  tail(): readonly string[] {
    return [...this.#tail.slice(this.#next), ...this.#tail.slice(0, this.#next)].map((format) => format());
  }

  #markOf(effect: Effect): string | null {
    if (effect.type === 'trace') return effect.event.name;
    return effect.type === 'reply' ? this.#trial.markOf(effect.outcome) : null;
  }

  #addToTail(format: () => string): void {
    this.#tail[this.#next] = format;
    this.#next = (this.#next + 1) % tailLines;
  }

  #addToHash(text: string): void {
    this.hash = hash48(text, this.hash);
  }
}

/** Virtual ms, aligned for six digits. */
function stamp(ms: number): string {
  return ms.toFixed(1).padStart(8);
}
