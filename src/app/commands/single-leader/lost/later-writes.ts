import type { LostChange } from '../../../../model/lost-report.ts';
import type { Entry } from '../../../../replication/entry.ts';
import { compareEpochs, parsePosition, type Epoch, type Position } from '../../../../replication/position.ts';
import { readKeyWrites } from '../log/key-writes.ts';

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
  const changes = tail.flatMap((entry) => readKeyWrites(entry.body).map((change) => ({ entry, change })));
  const byKey = Map.groupBy(changes, ({ change }) => change.key);
  const lastWith = new Map(writes.map(({ key, value }, i) => [JSON.stringify([key, value]), i]));
  return writes.map((write, i): LostChange => {
    if (write.state !== 'kept' || write.entry !== null) return write;
    const { epoch } = parsePosition(write.at)!;
    const next = byKey.get(write.key!)?.find(({ entry }) => compareEpochs(entry.at.epoch, epoch) > 0);
    if (next === undefined)
      return { ...write, since: compareEpochs(base.epoch, epoch) > 0 ? null : 'untouched' };
    const isRestored =
      next.entry.writes?.[0]?.client.startsWith(restoringUser) === true &&
      (lastWith.get(JSON.stringify([write.key, next.change.value])) ?? -1) >= i;
    return { ...write, since: isRestored ? 'restored' : 'overwritten' };
  });
}

/** Why `lost --restore` cannot write a kept write back, although its key may have no newer write; null if it can. */
export function explainUnrestorable({ entry, operation, wasKnown, since }: LostChange): string | null {
  if (entry?.body === null)
    return 'pages fit only the file that they came from, and the cluster has changed that file';
  if (entry !== null)
    return 'it is an SQL transaction, and replab cannot know whether it is still right after the newer writes; run it again if it is';
  if (since === 'restored' || since === 'overwritten') return null;
  if (operation !== null)
    return `the log has only the operation ${operation}, and not the value that it gave`;
  return wasKnown || since === 'untouched'
    ? null
    : 'the log has no old value, and is trimmed too far to show whether the key has a newer write';
}

/** Whether `lost --restore` tries to write this one back. */
export function isRestorable(write: LostChange): boolean {
  const { state, since } = write;
  return state === 'kept' && (since === 'untouched' || since === null) && explainUnrestorable(write) === null;
}
