import type { NodeId } from '../node-id.ts';
import type { MessageInput } from '../protocol.ts';
import { answerRepair } from './hash-tree.ts';
import type { MessageOf } from './message.ts';
import type { LeaderlessParts } from './parts.ts';
import { addRepairCounts, noRepairCounts } from '../status/repair-counts.ts';
import { AntiEntropyRound, type RoundOrder } from './round.ts';
import type { LeaderlessStatus } from './status.ts';

/** Runs rounds of anti-entropy, by the clock or on the operator's order, and answers the rounds of other nodes. */
export class AntiEntropy {
  readonly #parts: LeaderlessParts;
  #newest: AntiEntropyRound | null = null;
  #ordered: AntiEntropyRound | null = null;
  /** The sums of the rounds before the newest one. */
  #earlier = noRepairCounts;
  #rounds = 0;
  #idleSinceMs: number | null = null;

  constructor(parts: LeaderlessParts) {
    this.#parts = parts;
  }

  get status(): Pick<LeaderlessStatus, 'round' | 'antiEntropy'> {
    const counts =
      this.#newest === null ? this.#earlier : addRepairCounts(this.#earlier, this.#newest.counts);
    return { round: this.#ordered?.report ?? null, antiEntropy: { ...counts, rounds: this.#rounds } };
  }

  order(order: RoundOrder): void {
    if (this.#ordered?.report.id !== order.id) this.#ordered = this.#begin(order);
  }

  onTick(): void {
    const { core, detector } = this.#parts;
    if (this.#newest?.isRunning === true) return this.#newest.onTick();
    this.#idleSinceMs ??= core.now;
    if (core.now - this.#idleSinceMs < (core.settings.antiEntropyMs ?? Infinity)) return;
    this.#begin({
      id: '',
      from: detector.heard.filter((peer) => !detector.isSuspected(peer)),
      collect: true,
    });
  }

  /** Clocks may only be merged between nodes that have kept a partition all the time, so both need the same layout. */
  onRepair(from: NodeId, { id, layout, question }: MessageOf<'repair'>): void {
    const { core } = this.#parts;
    const answer = layout === core.ring.layout.number ? answerRepair(core, from, question) : null;
    core.send(from, { class: 'repaired', id, answer });
  }

  onRepaired(input: MessageInput, message: MessageOf<'repaired'>): void {
    this.#newest?.onRepaired(input, message);
  }

  onLayout(): void {
    this.#newest?.abandon('the nodes of the cluster have changed');
  }

  #begin(order: RoundOrder): AntiEntropyRound {
    this.#earlier = addRepairCounts(this.#earlier, this.#newest?.counts ?? {});
    this.#rounds += 1;
    this.#idleSinceMs = null;
    this.#newest = new AntiEntropyRound(this.#parts, order);
    this.#newest.onTick();
    return this.#newest;
  }
}
