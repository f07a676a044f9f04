import type { SnapshotWriter } from '../../snapshots.ts';
import type { Core } from './core.ts';
import type { SnapshotOffer } from '../message.ts';
import type { Rejoin } from './rejoin.ts';
import { discardEntries, entriesAfter } from './rewind.ts';

/**
 * Replaces state and log, and keeps the entries that the snapshot's history lacks, as a rewind does. Returns how many
 * more it lacks that cannot be listed, because they were trimmed.
 */
export function installSnapshot(
  core: Core,
  offer: SnapshotOffer,
  writer: SnapshotWriter,
  rejoin: Rejoin,
): number {
  const { log } = core.store;
  const { epochs, last } = offer.header.head;
  const fork = log.fork(epochs, last);
  const unlisted = Math.max(0, log.base().index - fork.index);
  discardEntries(core, entriesAfter(core, unlisted > 0 ? log.base() : fork), rejoin);
  writer.install();
  core.undoFloor = 0;
  core.misfit = null;
  core.noteCommit();
  core.forgetConfig();
  core.committed = log.base();
  return unlisted;
}
