/**
 * Anti-entropy repairs the keys that nobody reads: in a *round*, a node compares its keys with those of its peers, and
 * copies what it lacks. This class starts the rounds, and responds to the rounds of other nodes. With `anti-entropy=1s`, a
 * round starts one second after the last one ended. The operator can also order one, as `replab repair` does.
 */
import type { NodeId } from '../node-id.ts';
import type { MessageInput } from '../protocol.ts';
import { answerRepair } from './hash-tree.ts';
import type { MessageOf } from './message.ts';
import type { LeaderlessParts } from './parts.ts';
import { addRepairCounts, noRepairCounts } from '../status/repair-counts.ts';
import { AntiEntropyRound, type RoundOrder } from './round.ts';
import type { LeaderlessStatus } from './status.ts';

export class AntiEntropy {
  readonly #parts: LeaderlessParts;
  #newestRound: AntiEntropyRound | null = null;
  #orderedRound: AntiEntropyRound | null = null;
  /** The sums of the rounds before the newest one. */
  #earlierCounts = noRepairCounts;
  #rounds = 0;
  #idleSinceMs: number | null = null;

  constructor(parts: LeaderlessParts) {
    this.#parts = parts;
  }

  get status(): Pick<LeaderlessStatus, 'round' | 'antiEntropy'> {
    const counts =
      this.#newestRound === null
        ? this.#earlierCounts
        : addRepairCounts(this.#earlierCounts, this.#newestRound.counts);
    return { round: this.#orderedRound?.report ?? null, antiEntropy: { ...counts, rounds: this.#rounds } };
  }

  /** Starts a round in place of the running one. An order that comes twice starts only one. */
  order(order: RoundOrder): void {
    if (this.#orderedRound?.report.id !== order.id) this.#orderedRound = this.#begin(order);
  }

  onTick(): void {
    const { core, detector } = this.#parts;
    if (this.#newestRound?.isRunning === true) return this.#newestRound.onTick();

    this.#idleSinceMs ??= core.now;
    if (core.now - this.#idleSinceMs < (core.settings.antiEntropyMs ?? Infinity)) return;
    this.#begin({
      id: '',
      from: detector.heard.filter((peer) => !detector.isSuspected(peer)),
      collect: true,
    });
  }

  /**
   * Responds to a peer's round, or with null if the peer has another layout (the list of the cluster's nodes). After
   * its round, the peer adopts this node's version vector of each partition (`partition-clocks.ts`). That is safe only
   * if both nodes have stored the partition throughout the round.
   */
  onRepair(from: NodeId, { id, layout, question }: MessageOf<'repair'>): void {
    const { core } = this.#parts;
    const answer = layout === core.ring.layout.number ? answerRepair(core, from, question) : null;
    core.send(from, { class: 'repaired', id, answer });
  }

  onRepaired(input: MessageInput, message: MessageOf<'repaired'>): void {
    this.#newestRound?.onRepaired(input, message);
  }

  onLayout(): void {
    this.#newestRound?.abandon('the nodes of the cluster have changed');
  }

  #begin(order: RoundOrder): AntiEntropyRound {
    this.#earlierCounts = addRepairCounts(this.#earlierCounts, this.#newestRound?.counts ?? {});
    this.#rounds += 1;
    this.#idleSinceMs = null;
    this.#newestRound = new AntiEntropyRound(this.#parts, order);
    this.#newestRound.onTick();
    return this.#newestRound;
  }
}
