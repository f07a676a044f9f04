/**
 * The two epochs that a replica keeps on disk, like Raft's `currentTerm` and `votedFor`. The *promised* epoch is the one
 * that it leads or follows. The *voted* one is the highest that it has voted for or promised. Neither ever falls.
 *
 * An entry in the log counts as a promise of its epoch: if the log ends in 3@n2, then 3@n2 is promised without a further write.
 */
import { assert } from '../../lib/assert.ts';
import { compareEpochs, formatEpoch, zeroEpoch, type Epoch } from '../log/position.ts';
import type { Local } from './store.ts';

export interface KeptEpochs {
  readonly promised: Epoch;
  readonly voted: Epoch;
}

export const noEpochs: KeptEpochs = { promised: zeroEpoch, voted: zeroEpoch };

/** Where the epochs are stored: in SQLite, or in the memory of the simulator. */
export interface EpochMedium {
  read(): KeptEpochs;
  write(epochs: KeptEpochs): void;
  /** The epoch of the log's last entry. It counts as promised. */
  lastEpoch(): Epoch;
}

export interface LocalEpochs extends Pick<Local, 'promise' | 'vote'> {
  promised(): Epoch;
  voted(): Epoch;
  /** Call this before the log is cut, or the promise that its last entry made is lost. */
  keepPromise(epoch: Epoch): void;
}

export function localEpochsOf({ read, write, lastEpoch }: EpochMedium): LocalEpochs {
  const promised = (): Epoch => highest(read().promised, lastEpoch());
  const voted = (): Epoch => highest(read().voted, promised());
  const keepPromise = (epoch: Epoch): void => {
    const stored = read();
    if (compareEpochs(epoch, stored.promised) > 0) write({ ...stored, promised: epoch });
  };
  return {
    promised,
    voted,
    keepPromise,
    promise(epoch) {
      assertNotBelow(epoch, promised(), 'a promise never falls');
      keepPromise(epoch);
    },
    vote(epoch) {
      assertNotBelow(epoch, voted(), 'a vote never falls');
      if (compareEpochs(epoch, voted()) > 0) write({ ...read(), voted: epoch });
    },
  };
}

function highest(a: Epoch, b: Epoch): Epoch {
  return compareEpochs(a, b) >= 0 ? a : b;
}

function assertNotBelow(epoch: Epoch, before: Epoch, invariant: string): void {
  const facts = { epoch: formatEpoch(epoch), before: formatEpoch(before) };
  assert(compareEpochs(epoch, before) >= 0, invariant, facts);
}
