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
 * Returns those of `entries` that are new to this log, chained and ready to be written. `entries` follow `previous`.
 * `gap`: `previous` is beyond the last entry. `fork`: the log has another entry at `previous` or after it. `broken`:
 * the entries do not form a log. In a log, indexes have no gaps, epochs never fall, and each entry is chained to the
 * one before. A sender whose disk is damaged may send entries that break these rules.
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
