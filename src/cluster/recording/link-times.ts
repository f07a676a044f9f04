/**
 * The faults on one link between two nodes over time, from the proxy's journal. They explain why a message was late.
 * If a partition stops the link from 2 s to 5 s, a message that was sent at 3 s and arrived at 5.01 s was `held`.
 */
import { judgeFlow, type Judgement } from '../../faults/faults.ts';
import { isFor } from '../../faults/shape.ts';
import type { FaultsRecord } from '../../node/process/recording/records.ts';
import type { MessageClass } from '../../replication/messages/message-class.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { findBoundary } from '../../lib/sorted.ts';

interface Period {
  readonly fromUs: number;
  readonly toUs: number;
  /** The effect of the faults: `state` is `pass` unless they stop the link, and `shape` lists delays and other limits. */
  readonly judgement: Judgement;
}

export class LinkTimes {
  /** Only the periods with a fault. */
  readonly #periods: Period[] = [];

  constructor(changes: readonly FaultsRecord[], from: NodeId, to: NodeId) {
    for (const [i, [fromUs, faults]] of changes.entries()) {
      const judgement = judgeFlow(faults, { from, to, direction: 'forward' });
      const [toUs] = changes[i + 1] ?? [Infinity];
      const isStopped = judgement.state !== 'pass';

      // Adjacent periods in which the link is stopped count as one.
      const last = this.#periods.at(-1);
      const wasStopped = last?.toUs === fromUs && last.judgement.state !== 'pass';
      if (isStopped && wasStopped) this.#periods[this.#periods.length - 1] = { ...last, toUs };
      else if (isStopped || judgement.shape.length > 0) this.#periods.push({ fromUs, toUs, judgement });
    }
  }

  judgeArrival(
    messageClass: MessageClass,
    sentUs: number,
    arrivedUs: number,
  ): 'delivered' | 'delayed' | 'held' {
    let outcome: 'delivered' | 'delayed' = 'delivered';
    for (let i = this.#firstAfter(sentUs); (this.#periods[i]?.fromUs ?? Infinity) <= arrivedUs; i += 1) {
      const { toUs, judgement } = this.#periods[i]!;
      // A message that arrives during a cut had passed the proxy before it.
      if (judgement.state !== 'pass' && toUs <= arrivedUs) return 'held';
      if (judgement.state === 'pass' && isSlow(judgement, messageClass)) outcome = 'delayed';
    }
    return outcome;
  }

  /** True if a fault stopped the link for all of this time. */
  isStopped(fromUs: number, toUs: number): boolean {
    const period = this.#periods[this.#firstAfter(fromUs)];
    return (
      period !== undefined &&
      period.judgement.state !== 'pass' &&
      period.fromUs <= fromUs &&
      period.toUs >= toUs
    );
  }

  #firstAfter(us: number): number {
    return findBoundary(this.#periods, ({ toUs }) => toUs <= us);
  }
}

/** Whether a fault delays, reorders or throttles this class of messages. The distance between regions is no fault. */
function isSlow({ shape }: Judgement, messageClass: MessageClass): boolean {
  return shape.some(
    (part) =>
      isFor(part, messageClass) &&
      (part.delayMs + part.jitterMs + part.reorder > 0 ||
        part.bytesPerSecond !== null ||
        part.latency !== undefined),
  );
}
