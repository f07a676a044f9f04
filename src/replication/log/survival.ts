import type { EpochStart, Position } from './position.ts';
import { checkToken } from './token.ts';

/** The facts about a log that show which positions it contains. */
export interface LogHistory {
  readonly epochs: readonly EpochStart[];
  readonly last: Position;
}

/**
 * Whether an entry has survived the failovers so far. A log *overrules* it if it went on without the entry in a later epoch.
 *
 *     kept        a log contains it, and no log overrules it
 *     lost        no log that was seen contains it, and a log overrules it, or every node was seen
 *     undecided   a node that was not seen may bring it back, or the node that has it will have to give it up
 *
 * A node that returns with an overruled entry gives it up, unless that node leads a still later epoch.
 */
export type Survival = 'kept' | 'lost' | 'undecided';

/**
 * Decides from the logs of one shard whether the entry at `position` survives. It reads no entries, because the starts
 * of epochs and the end of a log show which positions the log contains. `all` is true if no node is missing.
 */
export function survivalOf(position: Position, logs: readonly LogHistory[], all: boolean): Survival {
  const held = logs.map(({ epochs, last }) => checkToken({ epochs, last, applied: last }, [position]).held);
  const overruled = held.includes('lost');
  if (held.includes('yes')) return overruled ? 'undecided' : 'kept';
  return overruled || all ? 'lost' : 'undecided';
}
