/**
 * What the HTML report of a recorded run needs from this mode: the numbers to plot, and which writes were lost.
 *
 * Lost writes are found from events alone. Example: the `promoted` event of n2 says that its epoch began after 1@n1/8. So
 * the write at 1@n1/9 is lost, and the report says `n2 took over without it`.
 */
import {
  createGauge,
  type LossFinder,
  type ModePage,
  type RecordedIncarnation,
} from '../../status/mode-page.ts';
import { isNamed, type SeenEvent } from '../../events/event.ts';
import {
  compareEpochs,
  containsAt,
  formatPosition,
  parsePosition,
  type EpochStart,
  type Position,
} from '../../log/position.ts';
import { epochView } from '../../log/position-view.ts';
import { parseShards } from '../../log/token.ts';
import { describeLateAcknowledgement } from './late-acknowledgement.ts';
import { findLeaderObstacle } from './write-obstacle.ts';

/** `unit`: the plural of what the log counts, such as `entries`. */
export function createLeaderPage(unit: string): ModePage {
  return {
    gauges: [
      // Not `lag.entries`, which is null where a log counts bytes.
      createGauge('Lag of each follower', unit, ['behind']),
      createGauge('Time for which each follower has been behind', 'ms', ['lag', 'appliedMs']),
    ],
    isLeading: ({ role }) => role === 'leader',
    hasOneLead: true,
    countLost: ({ lost }: { readonly lost?: { readonly acknowledged: number | null } }) =>
      lost?.acknowledged ?? 0,
    createLossFinder,
    findWriteObstacle: findLeaderObstacle,
  };
}

/** A write is lost if the newest leader's log lacks it. A `discarded` event is no proof: that log may still have it. */
function createLossFinder({ events }: RecordedIncarnation): LossFinder {
  const byShard = Map.groupBy(events, ({ fields }) => String(fields.shard ?? 0));
  const finders = new Map([...byShard].map(([shard, ofShard]) => [shard, createShardFinder(ofShard)]));
  return ({ at, startMs }) => {
    const [shard = '', positions = []] = Object.entries(parseShards(at) ?? {})[0] ?? [];
    const [position] = positions;
    const how = position && finders.get(shard)?.(position, startMs);
    return how ? { outcome: 'lost', how } : { outcome: 'unknown' };
  };
}

/** The finder says in a few words how the write at a position was lost; null if it is not known to be lost. */
function createShardFinder(
  events: readonly SeenEvent[],
): (position: Position, startMs: number) => string | null {
  const newest = traceNewestLog(events);
  const discards = Map.groupBy(events.filter(isNamed('discarded')), ({ fields }) => fields.at);
  const promotions = events.filter(isNamed('promoted'));
  return (position, startMs) => {
    if (newest === null || containsAt(newest.epochs, newest.first, position) !== 'forked') return null;
    const late = describeLateAcknowledgement(promotions, position, startMs);
    if (late !== null) return late;
    const nodes = new Set(discards.get(formatPosition(position))?.map(({ node }) => node));
    return nodes.size > 0
      ? `discarded by ${[...nodes].join(', ')}`
      : `${epochView(newest.first.epoch).node} took over without it`;
  };
}

/**
 * The epochs in the newest leader's log, and the `first` entry that this leader appended. Null if the `promoted` event
 * of one of these epochs is missing.
 */
function traceNewestLog(
  events: readonly SeenEvent[],
): { readonly epochs: readonly EpochStart[]; readonly first: Position } | null {
  const promotions = events
    .filter(isNamed('promoted'))
    .flatMap(({ fields: { at = '', after = '' } }) => {
      const [first, before] = [parsePosition(at), parsePosition(after)];
      return first && before ? [{ first, before }] : [];
    })
    .toSorted((a, b) => compareEpochs(b.first.epoch, a.first.epoch));

  // Each promotion names the entry before its first one. Follow these links from the newest epoch back to the empty log.
  const epochs: EpochStart[] = [];
  let wanted = promotions[0]?.first.epoch;
  for (const { first, before } of promotions) {
    if (compareEpochs(first.epoch, wanted!) !== 0) continue;
    epochs.unshift({ epoch: first.epoch, firstIndex: first.index });
    if (before.index === 0) return { epochs, first: promotions[0]!.first };
    wanted = before.epoch;
  }
  return null;
}
