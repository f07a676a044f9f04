import { hash48 } from '../../lib/hash.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Effect, Message, ReplicaStatus } from '../../replication/protocol.ts';
import type { FrameStatus, Sender } from './connection.ts';
import type { Turn } from './turn.ts';
import type { Scheduler } from './scheduler.ts';
import type { Trial } from './trial.ts';
import type { Watcher } from './watcher.ts';

const tailLines = 80;

/**
 * Counts events, keeps the last ones for the report of a failure, and computes one hash of all events. Two runs of a
 * seed are the same run if and only if their hashes are equal.
 */
export class Recorder<S extends ReplicaStatus = ReplicaStatus> implements Watcher<S> {
  readonly marks: Record<string, number> = {};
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
    this.#fold(
      `${now} ${node.id} ${inputs.map(({ type }) => type).join()} ${effects.length} ${this.#trial.fingerprint(after)}`,
    );
    const { words } = this.#trial;
    this.#keep(() => {
      const heard = inputs.map((input) => words.input(input)).join('; ') || 'starts';
      const said = effects
        .filter(({ type }) => type !== 'timer')
        .map((effect) => words.effect(effect))
        .join('; ');
      return `${stamp(now)}  ${node.id}  ${heard} ⇒ ${said || 'nothing'}`;
    });
  }

  told(status: FrameStatus, from: Sender, to: NodeId, message: Message): void {
    const { now } = this.#clock;
    this.frames[status] += 1;
    this.#fold(`${now} ${from.node}>${to} ${status} ${message.class}`);
    if (status !== 'delivered')
      this.#keep(
        () => `${stamp(now)}  ${from.node} → ${to}  ${this.#trial.words.message(message)} (${status})`,
      );
  }

  noted(what: string): void {
    const { now } = this.#clock;
    this.#fold(`${now} ${what}`);
    this.#keep(() => `${stamp(now)}  ### ${what}`);
  }

  tail(): readonly string[] {
    return [...this.#tail.slice(this.#next), ...this.#tail.slice(0, this.#next)].map((word) => word());
  }

  #markOf(effect: Effect): string | null {
    if (effect.type === 'trace') return effect.event.name;
    return effect.type === 'reply' ? this.#trial.markOf(effect.outcome) : null;
  }

  #keep(word: () => string): void {
    this.#tail[this.#next] = word;
    this.#next = (this.#next + 1) % tailLines;
  }

  #fold(text: string): void {
    this.hash = hash48(text, this.hash);
  }
}

/** Virtual ms, aligned for six digits. */
function stamp(ms: number): string {
  return ms.toFixed(1).padStart(8);
}
