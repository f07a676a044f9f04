import { assert } from '../../lib/assert.ts';
import { compareEpochs, formatEpoch, zeroEpoch, type Epoch } from '../log/position.ts';
import type { Local } from './store.ts';

/** The facts that a disk keeps about the epochs of one replica. */
export interface KeptEpochs {
  readonly promised: Epoch;
  readonly voted: Epoch;
}

export const noEpochs: KeptEpochs = { promised: zeroEpoch, voted: zeroEpoch };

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

/** Promises and votes, on any medium. None of them ever falls. */
export function localEpochsOf({ read, write, lastEpoch }: EpochMedium): LocalEpochs {
  const promised = (): Epoch => highest(read().promised, lastEpoch());
  const voted = (): Epoch => highest(read().voted, promised());
  const keepPromise = (epoch: Epoch): void => {
    const kept = read();
    if (compareEpochs(epoch, kept.promised) > 0) write({ ...kept, promised: epoch });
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
