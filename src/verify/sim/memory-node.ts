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

/** Does in memory what node.db does on a disk. */
export interface MemoryNode extends Copied<NodeCopy> {
  readonly local: Local;
  /** Called before a log is cut, so that the promise of its last entry is kept. */
  keepPromise(epoch: Epoch): void;
  countBoot(): void;
  /** Gives the disk a new id. Its boots are counted from the beginning. */
  rename(disk: DiskId): void;
}

export function memoryNode(journal: Journal, first: DiskId, lastEpoch: () => Epoch): MemoryNode {
  let disk = first;
  const discarded = new Map<string, DiscardedEntry>();
  let kept = noEpochs;
  let boot = 1;

  const epochs = localEpochsOf({
    lastEpoch,
    read: () => kept,
    write(next) {
      const before = kept;
      journal.write(() => void (kept = before));
      kept = next;
    },
  });
  return {
    keepPromise: epochs.keepPromise,
    countBoot: () => void (boot += 1),
    rename(to) {
      disk = to;
      boot = 0;
    },
    copy: () => ({ epochs: kept, discarded: new Map(discarded) }),
    load(copy) {
      kept = copy.epochs;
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
