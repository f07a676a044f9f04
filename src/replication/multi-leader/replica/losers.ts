/**
 * Tells the observer which writes have lost a conflict. All regions find the same conflict, so counts cannot be added up:
 * a node names the writes, and the observer counts each name once.
 *
 * The source is the region's records of conflicts, and the newest record of a write decides. If `a` loses against `b`,
 * and then `b` is deleted by a leader that has not seen `a`, reads show `a` again: it is *revived*, and the deletion is lost.
 */
import { formatDot } from '../../causality/version-vector.ts';
import type { State } from '../../store/store.ts';
import { maxConflictRecords, type ConflictRecord } from '../data/conflicts.ts';
import { readRow, rowNames } from '../data/rows.ts';
import type { ConflictLosers } from '../status.ts';

export class RecentLosers {
  /** Whether each write that has lost once is still lost, the oldest first. */
  readonly #isLost = new Map<string, boolean>();
  #recordsRead = 0;
  #losers: ConflictLosers = { lost: [], revived: [] };

  /** `records`: the number of conflicts that the region has found. A rewind of the log can lower it. */
  list(state: State, records: number): ConflictLosers {
    if (records === this.#recordsRead) return this.#losers;
    for (let i = Math.max(this.#recordsRead, records - maxConflictRecords); i < records; i += 1) {
      // A follower that has copied only a part of a snapshot may lack the row.
      const row = readRow(state, `${rowNames.conflict}${i % maxConflictRecords}`);
      if (row !== null) this.#note(JSON.parse(row) as ConflictRecord);
    }
    this.#recordsRead = records;

    // Each probe carries the list, so it has only the newest writes. The observer remembers the others.
    const writes = [...this.#isLost.keys()];
    for (const write of writes.splice(0, writes.length - 2 * maxConflictRecords)) this.#isLost.delete(write);
    this.#losers = {
      lost: writes.filter((write) => this.#isLost.get(write)),
      revived: writes.filter((write) => !this.#isLost.get(write)),
    };
    return this.#losers;
  }

  #note({ versions, losers, equals = [] }: ConflictRecord): void {
    for (const write of versions.map(formatDot)) {
      // Nothing is lost if the winner has the same value.
      const isLost = losers.includes(write) && !equals.includes(write);
      if (isLost || this.#isLost.has(write)) this.#isLost.set(write, isLost);
    }
  }
}
