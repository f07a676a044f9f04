/**
 * The replication log of a store: appending, receiving, reading, cutting the end off and trimming the start. The logic is
 * the same for every *medium* (SQLite, or the simulator's memory). The medium keeps the entries, and a *head* with both
 * ends of the log.
 *
 * The log has the entries after its *base*, up to `last`. Writes belong to a *turn*, one transaction. For example, if a
 * turn appends entry 8, `last` is 8 at once, but `read` stops at 7 until the commit, because only committed entries may be sent.
 */
import { assert } from '../../lib/assert.ts';
import { seal, zeroChain, type Entry, type IdentifiedWrite, type Sealed } from '../log/entry.ts';
import { containedIn, receivable } from '../log/log-rules.ts';
import { compareEpochs, forkOf, sameEpoch, type Position } from '../log/position.ts';
import { countUnlogged } from './rows.ts';
import type { Log } from './store.ts';
import type { Head, Measure, Medium } from './store-medium.ts';

/** A log that also knows the changes of the current turn. */
export interface TurnLog extends Log {
  /** Called when a turn begins, after a rollback, and after the install of a snapshot. */
  startTurn(): void;
  /** The entries that this turn appended or received and did not cut again. */
  fresh(): readonly Entry[];
  /** The chain hash at an entry, and the total size of the log up to it. */
  measureAt(index: number): Measure;
}

export function logOf(medium: Medium): TurnLog {
  const end = logEnd(medium);
  const { head, turn, dedupe } = medium;
  const log: TurnLog = {
    startTurn: end.startTurn,
    fresh: end.fresh,
    measureAt: end.measureAt,
    findTrimIndex: (keepBytes, stepBytes) => findTrimIndex(head(), end, keepBytes, stepBytes),
    base: () => head().base,
    last: () => head().last,
    epochs: () => head().epochs,
    bytes: () => head().lastTotal,
    contains: (position) => containedIn(log, position),
    fork: (epochs, last) => forkOf(head().epochs, head().last, epochs, last),
    newest: (kind) => medium.log.newest(kind),
    chainAt(position) {
      if (position.index === 0) return zeroChain;
      if (containedIn(log, position) !== 'yes') return null;
      const fresh = end.fresh();
      const written = fresh[position.index - (fresh[0]?.at.index ?? Number.POSITIVE_INFINITY)];
      return written?.chain ?? end.measureAt(position.index).chain;
    },
    append({ epoch, wall, writes = [], body }) {
      const { last, lastChain, applied } = head();
      assert(applied === last.index, 'a replica appends only after it has applied all entries', {
        applied,
        last,
      });
      assert(compareEpochs(epoch, last.epoch) >= 0, 'epochs never fall along a log', { epoch, last });
      const at = { epoch, index: last.index + 1 };
      const sealed = seal(lastChain, { at, wall, writes: wellFormed(writes), body });
      end.write(sealed);
      head().applied = at.index;
      // The changes that the state has executed are now in the log. A turn may commit only when none is left.
      turn.unlogged -= countUnlogged(body);
      dedupe.add(sealed.entry);
      return sealed.entry;
    },
    receive(previous, previousChain, entries) {
      const taken = receivable(log, previous, previousChain, entries);
      if (typeof taken === 'string') return taken;
      for (const sealed of taken) end.write(sealed);
      return 'ok';
    },
    read(after, maxBytes) {
      const facts = { after };
      assert(log.contains(after) === 'yes', 'a log is read from a position that it contains', facts);
      if (after.index >= end.stable()) return [];
      return medium.log.page(after.index, end.stable(), end.measureAt(after.index).total + maxBytes);
    },
    cutAfter(position) {
      const { last, applied } = head();
      const facts = { position, last, applied };
      assert(log.contains(position) === 'yes', 'a log is cut after a position that it contains', facts);
      assert(applied <= position.index, 'entries are undone before they are cut', facts);
      return position.index === last.index ? [] : end.cutTo(position);
    },
    trimTo(position) {
      const { base, applied } = head();
      const facts = { position, applied };
      assert(log.contains(position) === 'yes', 'a log is trimmed to a position that it contains', facts);
      assert(
        position.index <= Math.min(end.stable(), applied),
        'only committed and applied entries are trimmed',
        facts,
      );
      if (position.index > base.index) end.trimTo(position);
    },
  };
  return log;
}

/** The last entry to trim in one step. At least `keepBytes` stay. A step removes up to `stepBytes`, or one larger entry. */
function findTrimIndex(
  { base, baseTotal, last, lastTotal }: Head,
  end: LogEnd,
  keepBytes: number,
  stepBytes: number,
): number {
  if (lastTotal - baseTotal <= keepBytes) return base.index;
  const stepTotal = Math.max(baseTotal + stepBytes, end.measureAt(base.index + 1).total);
  const total = Math.min(stepTotal, lastTotal - keepBytes);

  // A binary search for the last entry whose running total is within that size.
  let low = base.index;
  let high = last.index;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (end.measureAt(middle).total <= total) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** Moves the two ends of a log, both in the medium and in its head. */
interface LogEnd {
  startTurn(): void;
  fresh(): readonly Entry[];
  /** Entries up to this index are committed, and were not cut in this turn. Only these may be shown to others. */
  stable(): number;
  /** `index` must be between the base and the last entry, or one of them. */
  measureAt(index: number): Measure;
  write(sealed: Sealed): void;
  cutTo(position: Position): readonly Entry[];
  trimTo(position: Position): void;
}

function logEnd({ head, write, log, dedupe, keepPromise }: Medium): LogEnd {
  let fresh: Entry[] = [];
  let stable = head().last.index;

  function measureAt(index: number): Measure {
    const { last, lastChain, lastTotal, base, baseChain, baseTotal } = head();
    if (index === last.index) return { chain: lastChain, total: lastTotal };
    if (index === base.index) return { chain: baseChain, total: baseTotal };
    const measure = log.measureAt(index);
    assert(measure !== undefined, 'a log has an entry at every index between its base and its end', {
      index,
    });
    return measure;
  }

  return {
    startTurn() {
      fresh = [];
      stable = head().last.index;
    },
    fresh: () => fresh,
    stable: () => stable,
    measureAt,
    write(sealed) {
      const { entry, bytes } = sealed;
      const now = head();
      write();
      log.add(sealed, now.lastTotal + bytes);
      if (!sameEpoch(entry.at.epoch, now.last.epoch)) {
        const start = { epoch: entry.at.epoch, firstIndex: entry.at.index };
        log.addEpoch(start);
        now.epochs = [...now.epochs, start];
      }
      now.last = entry.at;
      now.lastChain = entry.chain;
      now.lastTotal += bytes;
      fresh.push(entry);
    },
    cutTo(position) {
      const { chain, total } = measureAt(position.index);
      const now = head();
      keepPromise(now.last.epoch);
      write();
      const cut = log.cutAfter(position.index);
      now.last = position;
      now.lastChain = chain;
      now.lastTotal = total;
      now.epochs = now.epochs.filter(({ firstIndex }) => firstIndex <= position.index);
      fresh = fresh.filter(({ at }) => at.index <= position.index);
      stable = Math.min(stable, position.index);
      return cut;
    },
    trimTo(position) {
      const measure = measureAt(position.index);
      const now = head();
      write();
      dedupe.trim(position.index);
      log.trimTo(position, measure);
      now.base = position;
      now.baseChain = measure.chain;
      now.baseTotal = measure.total;
    },
  };
}

/** Stores keep text as UTF-8, and the chain hash must still be right after the text is read back. */
function wellFormed(given: readonly IdentifiedWrite[]): readonly IdentifiedWrite[] | undefined {
  if (given.length === 0) return undefined;
  const writes = given.map(({ client, seq, result }) => ({ client: client.toWellFormed(), seq, result }));
  const isUnique =
    writes.length === 1 ||
    new Set(writes.map(({ client, seq }) => `${seq}#${client}`)).size === writes.length;
  assert(isUnique, 'an entry has each identified write once', { writes });
  return writes;
}
