import { hash48 } from '../../../lib/hash.ts';
import type { LostChange } from '../../../model/lost-report.ts';
import type { Entry } from '../../../replication/log/entry.ts';
import {
  compareEpochs,
  comparePositions,
  epochAt,
  formatEpoch,
  parsePosition,
  sameEpoch,
  type Epoch,
  type EpochStart,
  type Position,
} from '../../../replication/log/position.ts';
import { readKeyWrites } from '../client/key-writes.ts';
import type { ClusterEvent } from '../../../model/event.ts';
import { isNamed } from '../../../replication/events/event.ts';
import type { RecordedWrite } from './recorded-writes.ts';

/** `lost --restore` writes as this user, so that the log shows which writes were restored. */
export const restoringUser = 'lost-restore';

/** The log with which the cluster has gone on. */
export interface SurvivingLog {
  readonly epochs: readonly EpochStart[];
  /** The entries that it lacks. */
  readonly copies: readonly Entry[];
  /** Reads its entries after an index, as far as they are not trimmed. */
  readAfter(index: number): { readonly base: Position; readonly tail: readonly Entry[] };
}

/**
 * Finds out what has happened to the keys of kept writes, which are in the order of positions. Values cannot show
 * that: a key may have been written and deleted, or incremented to the same number.
 */
export function markLaterWrites(
  writes: readonly LostChange[],
  log: SurvivingLog,
  deletions: readonly Deletion[],
): readonly LostChange[] {
  const epochs = new Map(
    writes
      .filter(({ state }) => state === 'kept')
      .map(({ at }) => parsePosition(at)!.epoch)
      .map((epoch) => [formatEpoch(epoch), epoch]),
  );
  if (epochs.size === 0) return writes;
  const forks = new Map([...epochs].map(([name, epoch]) => [name, findFork(epoch, log)]));
  const { base, tail } = log.readAfter(Math.min(...[...forks.values()].map(({ index }) => index)));
  const deleted = Map.groupBy(deletions, ({ hash }) => hash);
  const unkept = Map.groupBy(
    writes.filter(({ state }) => state !== 'kept'),
    ({ key }) => key,
  );
  const changes = tail.flatMap((entry) => readKeyWrites(entry.body).map((change) => ({ entry, change })));
  const byKey = Map.groupBy(changes, ({ change }) => change.key);
  const lastWith = new Map(writes.map(({ key, value }, i) => [JSON.stringify([key, value]), i]));
  return writes.map((write, i): LostChange => {
    if (write.state !== 'kept' || write.entry !== null) return write;
    const at = parsePosition(write.at)!;
    const fork = forks.get(formatEpoch(at.epoch))!;
    const next = byKey.get(write.key!)?.find(({ entry }) => entry.at.index > fork.index);
    if (next === undefined) {
      const wasDeleted = (hash: number | null): boolean =>
        deleted.get(hash)?.some((one) => isBeyond(one.at, at.epoch, fork, log)) === true;
      const hasLostSuccessor = unkept
        .get(write.key)
        ?.some((one) => comparePositions(parsePosition(one.at)!, at) > 0);
      if (hasLostSuccessor === true || wasDeleted(hash48(write.key!)))
        return { ...write, since: 'overwritten' };
      // If the whole epoch is lost, an earlier leader has served beside it, and not all its deletions are known.
      const mayBeDeleted = wasDeleted(null) || !log.epochs.some(({ epoch }) => sameEpoch(epoch, at.epoch));
      const isKnown = fork.isExact && base.index <= fork.index && !(write.was === null && mayBeDeleted);
      return { ...write, since: isKnown ? 'untouched' : null };
    }
    const isRestored =
      next.entry.writes?.[0]?.client.startsWith(restoringUser) === true &&
      (lastWith.get(JSON.stringify([write.key, next.change.value])) ?? -1) >= i;
    return { ...write, since: isRestored ? 'restored' : 'overwritten' };
  });
}

/** The last index that a lost log shares with the surviving one. If it is not exact, the true one may be lower. */
interface Fork {
  readonly index: number;
  readonly isExact: boolean;
}

/** Epochs do not order writes in time: the leader of a lower epoch can write later, and win in the end. */
function findFork(epoch: Epoch, log: SurvivingLog): Fork {
  const { epochs, copies } = log;
  const end = (epochs.find((one) => compareEpochs(one.epoch, epoch) > 0)?.firstIndex ?? Infinity) - 1;
  if (end < Infinity && epochs.some((one) => sameEpoch(one.epoch, epoch)))
    return { index: end, isExact: true };
  const first = copies
    .filter(({ at }) => sameEpoch(at.epoch, epoch))
    .reduce((a, b) => (b.at.index < a.at.index ? b : a));
  const index = first.at.index - 1;
  const before = copies.find(({ at }) => at.index === index && compareEpochs(at.epoch, epoch) < 0);
  if (before !== undefined) return findFork(before.at.epoch, log);
  return { index: Math.min(index, end), isExact: first.body.kind === 'epochStart' && index <= end };
}

/** Whether a position is in a later epoch than the lost one, or in the surviving log after the fork. */
function isBeyond(at: Position, lost: Epoch, fork: Fork, { epochs }: SurvivingLog): boolean {
  return (
    compareEpochs(at.epoch, lost) > 0 ||
    (at.index > fork.index && sameEpoch(epochAt(epochs, at.index), at.epoch))
  );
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
    : 'the log has no old value, and does not show whether the key has a newer write';
}

/** Whether `lost --restore` tries to write this one back. */
export function isRestorable(write: LostChange): boolean {
  const { state, since } = write;
  return state === 'kept' && (since === 'untouched' || since === null) && explainUnrestorable(write) === null;
}

/** A deletion that a log may not show, because the key was absent. */
export interface Deletion {
  /** The hash of the key. Null: it may have been any key. */
  readonly hash: number | null;
  readonly at: Position;
}

/** The first leader and those of older releases report no such deletions, so the histories count too. */
export function listDeletions(
  shard: number,
  events: readonly ClusterEvent[],
  recorded: readonly RecordedWrite[],
): readonly Deletion[] {
  const reported = events
    .filter(isNamed('deleted-absent'))
    .filter(({ fields }) => (fields.shard ?? 0) === shard)
    .map(({ fields: { hash, after } }) => ({ hash, at: parsePosition(after)! }));
  const own = recorded
    .filter((write) => write.shard === shard)
    .flatMap((write) => listDeletedKeys(write).map((key) => ({ hash: hash48(key), at: write.at })));
  return [...reported, ...own];
}

/** Whether a line of a history may be a deletion. A deletion of several keys is a transaction that writes null. */
export function mayDelete(line: string): boolean {
  return line.includes('"f":"delete"') || (line.includes('"f":"txn"') && line.includes('null]'));
}

function listDeletedKeys({ operation, key, value }: RecordedWrite): readonly string[] {
  if (operation === 'delete') return [key!];
  const steps = JSON.parse(value!) as readonly (readonly [string, string, unknown])[];
  return steps.flatMap(([kind, name, written]) => (kind === 'w' && written === null ? [name] : []));
}
