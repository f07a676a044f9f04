/**
 * The in-memory counterpart of node.db, the SQLite file with what a node does not replicate: the id of its disk, the
 * number of its starts (boots), the epochs that it has promised and voted for, and the entries that it has cut off its
 * log.
 */
import type { DiscardedEntry } from '../../replication/log/discarded.ts';
import type { DiskId } from '../../replication/node-id.ts';
import { localEpochsOf, noEpochs, type KeptEpochs } from '../../replication/store/local-core.ts';
import { comparePositions, type Epoch } from '../../replication/log/position.ts';
import type { Local } from '../../replication/store/store.ts';
import type { Journal } from './memory-journal.ts';
import type { Copied } from './memory-tables.ts';

/** A copy of node.db, without the id of the disk and the number of boots. */
export interface NodeCopy {
  readonly epochs: KeptEpochs;
  readonly discarded: ReadonlyMap<string, DiscardedEntry>;
}

export interface MemoryNode extends Copied<NodeCopy> {
  readonly local: Local;
  /** Called before a log is cut. The epoch of its last entry counts as promised, and that must outlast the entry. */
  keepPromise(epoch: Epoch): void;
  countBoot(): void;
  /** Gives the disk a new id. Its boots are counted from the beginning. */
  rename(disk: DiskId): void;
}

export function memoryNode(journal: Journal, firstDisk: DiskId, lastEpoch: () => Epoch): MemoryNode {
  let disk = firstDisk;
  const discarded = new Map<string, DiscardedEntry>();
  let storedEpochs = noEpochs;
  let boot = 1;

  const epochs = localEpochsOf({
    lastEpoch,
    read: () => storedEpochs,
    write(next) {
      const before = storedEpochs;
      journal.write(() => void (storedEpochs = before));
      storedEpochs = next;
    },
  });
  return {
    keepPromise: epochs.keepPromise,
    countBoot: () => void (boot += 1),
    rename(to) {
      disk = to;
      boot = 0;
    },
    copy: () => ({ epochs: storedEpochs, discarded: new Map(discarded) }),
    load(copy) {
      storedEpochs = copy.epochs;
      for (const [id, entry] of copy.discarded) discarded.set(id, entry);
    },
    local: {
      get: () => ({ disk, boot, promised: epochs.promised(), voted: epochs.voted() }),
      isFull: journal.isFull,
      promise: epochs.promise,
      vote: epochs.vote,
      discard(entries) {
        for (const entry of entries) {
          const id = JSON.stringify([entry.at, entry.chain]);
          const before = discarded.get(id);
          // An entry that is already listed is replaced only to say whether it was acknowledged.
          if (before !== undefined && entry.acknowledged === undefined) continue;
          journal.write(() => void (before === undefined ? discarded.delete(id) : discarded.set(id, before)));
          discarded.set(id, entry);
        }
      },
      discarded: () =>
        [...discarded.values()].toSorted((a, b) => comparePositions(a.at, b.at) || a.chain - b.chain),
    },
  };
}
