/**
 * The checks that a follower's log makes before it takes entries (Raft's log matching). Each entry has a *chain* hash over
 * itself and all earlier entries. The *base* is the position up to which the log was trimmed.
 *
 * Example: the log ends at 5. Entries 4 to 7 add 6 and 7, if 4 and 5 have the chains that the log has. Entries from 8 on
 * leave a gap.
 */
import type { Hash48 } from '../../lib/hash.ts';
import { seal, type Entry, type Sealed } from './entry.ts';
import { compareEpochs, containsAt, type Containment, type Position } from './position.ts';
import type { Log } from '../store/store.ts';

/** The part of a log that the rules need; each store implements it in its own way. */
export type LogView = Pick<Log, 'base' | 'last' | 'chainAt' | 'epochs'>;

/** Whether the log has the entry at `position`. Below the base this cannot be known any more. */
export function containedIn(log: LogView, position: Position): Containment {
  if (position.index > 0 && position.index < log.base().index) return 'trimmed';
  return containsAt(log.epochs(), log.last(), position);
}

/**
 * Returns those of `entries` that are new to this log, ready to be written. They follow `previous`, which may be anywhere
 * in the log, because a message may arrive twice. Otherwise the result is the reason for taking none:
 *
 *     gap      `previous` is beyond the last entry
 *     fork     the log has another entry at `previous` or after it
 *     broken   an index is skipped, an epoch falls, or a chain is wrong, as when the sender's disk is damaged
 */
export function receivable(
  log: LogView,
  previous: Position,
  previousChain: Hash48,
  entries: readonly Entry[],
): readonly Sealed[] | 'gap' | 'fork' | 'broken' {
  const last = log.last();
  if (previous.index > last.index) return 'gap';
  if (differs(log, previous, previousChain)) return 'fork';

  const known = Math.min(entries.length, last.index - previous.index);
  for (const entry of entries.slice(0, known)) {
    if (differs(log, entry.at, entry.chain)) return 'fork';
  }
  return chained(previous, previousChain, entries)?.slice(known) ?? 'broken';
}

/** Below the base there is nothing to compare with, and no need to: trimmed entries are common to all logs. */
function differs(log: LogView, at: Position, chain: Hash48): boolean {
  return at.index >= log.base().index && log.chainAt(at) !== chain;
}

/** Null if the entries do not form a log. */
function chained(
  previous: Position,
  previousChain: Hash48,
  entries: readonly Entry[],
): readonly Sealed[] | null {
  let at = previous;
  let chain = previousChain;
  const all: Sealed[] = [];
  for (const entry of entries) {
    const sealed = seal(chain, entry);
    const follows = entry.at.index === at.index + 1 && compareEpochs(entry.at.epoch, at.epoch) >= 0;
    if (!follows || sealed.entry.chain !== entry.chain) return null;
    all.push(sealed);
    ({ at, chain } = entry);
  }
  return all;
}
