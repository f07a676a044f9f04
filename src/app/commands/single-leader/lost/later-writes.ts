import { keyChanges } from '../../../../cluster/client/single-leader/key-changes.ts';
import type { LostChange } from '../../../../model/lost-report.ts';
import type { Entry } from '../../../../replication/entry.ts';
import { compareEpochs, parsePosition, type Epoch, type Position } from '../../../../replication/position.ts';

/** `lost --restore` writes as this user, so that the log shows which writes were restored. */
export const restoringUser = 'lost-restore';

/** Reads the entries that the cluster has made in epochs after this one, as far as they are not trimmed. */
export type ReadLater = (epoch: Epoch) => { readonly base: Position; readonly tail: readonly Entry[] };

/**
 * Finds out what has happened to the keys of kept writes, which are in the order of positions. Values cannot show
 * that: a key may have been written and deleted, or incremented to the same number.
 */
export function markLaterWrites(writes: readonly LostChange[], readLater: ReadLater): readonly LostChange[] {
  const oldest = writes.find(({ state }) => state === 'kept');
  if (oldest === undefined) return writes;
  const { base, tail } = readLater(parsePosition(oldest.at)!.epoch);
  const changes = tail.flatMap((entry) => keyChanges(entry).map((change) => ({ entry, change })));
  const byKey = Map.groupBy(changes, ({ change }) => change.key);
  const lastWith = new Map(writes.map(({ key, value }, i) => [JSON.stringify([key, value]), i]));
  return writes.map((write, i): LostChange => {
    if (write.state !== 'kept') return write;
    const { epoch } = parsePosition(write.at)!;
    const next = byKey.get(write.key!)?.find(({ entry }) => compareEpochs(entry.at.epoch, epoch) > 0);
    if (next === undefined)
      return { ...write, since: compareEpochs(base.epoch, epoch) > 0 ? null : 'untouched' };
    const isRestored =
      next.entry.writes?.[0]?.client.startsWith(restoringUser) === true &&
      (lastWith.get(JSON.stringify([write.key, next.change.new])) ?? -1) >= i;
    return { ...write, since: isRestored ? 'restored' : 'overwritten' };
  });
}

/** Whether `lost --restore` tries to write this one back. */
export function isRestorable({ state, since }: LostChange): boolean {
  return state === 'kept' && (since === 'untouched' || since === null);
}
