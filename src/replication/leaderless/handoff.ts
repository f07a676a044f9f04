/**
 * Hinted handoff. A *hint* is a write that this node keeps for a replica that has missed it; the stored field `home` names
 * that replica. Suppose that n4 has 200 hints for n2. Once n4 hears n2 again, it sends the oldest 128, removes them when n2
 * confirms, and sends the rest. A hint that cannot be delivered expires `hint-ttl` after its last write.
 */
import type { NodeId } from '../node-id.ts';
import type { HintRow } from '../store/versions.ts';
import { batchCharacters, takeWithin } from './batch.ts';
import type { MessageOf, OperationId } from './message.ts';
import type { LeaderlessParts } from './parts.ts';
import { parseVersions } from './siblings.ts';
import { repeatMs } from './waiting.ts';

const hintsAtOnce = 128;
/** The limit for each replica and tick, so that a tick stays short. */
const expiredAtOnce = 1024;

/** A batch of hints that waits for its confirmation. Each replica has at most one. */
interface Delivery {
  readonly id: OperationId;
  readonly rows: readonly HintRow[];
  sentAtMs: number;
}

export class Handoff {
  readonly #parts: LeaderlessParts;
  readonly #deliveries = new Map<NodeId, Delivery>();
  /** For each replica, the delivered hints that no trace has reported yet. */
  readonly #unreported = new Map<NodeId, number>();

  constructor(parts: LeaderlessParts) {
    this.#parts = parts;
  }

  onTick(): void {
    const { core, hints } = this.#parts;
    if (core.store.local.isFull()) return;
    const count = hints.homes.reduce((sum, home) => sum + this.#expire(home), 0);
    if (count > 0) core.trace('hints-expired', { count });

    for (const home of hints.homes) this.#deliver(home);

    // One event reports all batches, after the last one.
    for (const [home, delivered] of this.#unreported) {
      if (this.#deliveries.has(home)) continue;
      this.#unreported.delete(home);
      if (delivered > 0) core.trace('hints-delivered', { home, count: delivered });
    }
  }

  onStored(home: NodeId, { id }: MessageOf<'stored'>): void {
    const { core, hints } = this.#parts;
    const delivery = this.#deliveries.get(home);
    if (delivery?.id !== id || core.store.local.isFull()) return;
    this.#deliveries.delete(home);
    const removed = delivery.rows.filter((row) => hints.remove(row, 'delivered'));
    this.#unreported.set(home, (this.#unreported.get(home) ?? 0) + removed.length);
    this.#deliver(home);
  }

  /** The nodes of the cluster have changed. A node that has just ceased to be a replica must not confirm a hint. */
  onLayout(): void {
    this.#deliveries.clear();
  }

  /** Removes the expired hints for a replica, and returns their number. */
  #expire(home: NodeId): number {
    const { core, hints } = this.#parts;
    for (let count = 0; ; count += 1) {
      const [row] = core.store.versions.hints.oldest(home, 1);
      if (row === undefined || count === expiredAtOnce) return count;
      if (Math.max(0, core.wall - row.wall) < core.settings.hintTtlMs) return count;
      hints.remove(row, 'expired');
      this.#deliveries.delete(home);
    }
  }

  /** Sends the next batch to a replica that is reachable, or repeats an unconfirmed one. */
  #deliver(home: NodeId): void {
    const { core, detector } = this.#parts;
    const delivery = this.#deliveries.get(home) ?? this.#prepare(home);
    const incarnation = detector.incarnationOf(home);
    if (delivery === null || incarnation === null || detector.isSuspected(home)) return;
    if (core.now - delivery.sentAtMs < repeatMs) return;
    delivery.sentAtMs = core.now;
    const rows = delivery.rows.map(({ key, text }) => [key, parseVersions(text)] as const);
    core.send(home, { class: 'handoff', id: delivery.id, for: incarnation, rows });
  }

  #prepare(home: NodeId): Delivery | null {
    const { core } = this.#parts;
    const oldestHints = core.store.versions.hints
      .oldest(home, hintsAtOnce)
      .filter((row) => !this.#readdressIfMoved(row));
    if (oldestHints.length === 0) return null;
    const rows = takeWithin(oldestHints, batchCharacters, ({ key, text }) => key.length + text.length);
    const delivery = { id: core.newOperation().id, rows, sentAtMs: -Infinity };
    this.#deliveries.set(home, delivery);
    return delivery;
  }

  /** If the key has moved away from the hint's node, replaces the hint by hints for the key's replicas, and returns true. */
  #readdressIfMoved(row: HintRow): boolean {
    const { core, keys, hints } = this.#parts;
    const { writers } = core.ring.placeKey(row.key);
    if (writers.includes(row.home)) return false;
    const versions = parseVersions(row.text);
    for (const home of writers) {
      if (home === core.self) keys.join(row.key, versions);
      else hints.add(home, row.key, versions);
    }
    return hints.remove(row, 'moved');
  }
}
