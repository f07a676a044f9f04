/**
 * A leader change loses writes in two ways, which have different remedies. In a failover, the new leader lacks a write
 * from before it took over. In a split brain, the old leader goes on acknowledging writes afterwards:
 *
 *     1.7 s  n2 is promoted to the epoch 2@n2
 *     2.0 s  a write begins, and gets the position 1@n1/9     `n1 acknowledged it after n2 took over`
 */
import { isNamed, type SeenEvent } from '../../events/event.ts';
import { compareEpochs, parseEpoch, type Position } from '../../log/position.ts';
import { epochView } from '../../log/position-view.ts';

/** `events` have the promotions of the write's shard. Null unless a newer epoch had begun before the write did. */
export function describeLateAcknowledgement(
  events: readonly SeenEvent[],
  { epoch }: Position,
  startMs: number,
): string | null {
  const takeover = events.filter(isNamed('promoted')).find(({ tMs, fields }) => {
    const promoted = parseEpoch(fields.epoch);
    return tMs < startMs && promoted !== null && compareEpochs(promoted, epoch) > 0;
  });
  if (takeover === undefined) return null;
  return `${epochView(epoch).node ?? 'the old leader'} acknowledged it after ${takeover.node} took over`;
}
