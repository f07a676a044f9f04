import type { Operation } from '../../history/operation.ts';
import { countBefore } from '../../../lib/sorted.ts';

/** The reads of a set or list that show one element. */
export interface ElementReads {
  /** The read that ended first. `last`: the read that ended last. */
  readonly first: Operation;
  readonly last: Operation;
}

/** See the figures of `lost-writes`. */
export type ElementOutcome = 'survivors' | 'lost' | 'stale' | 'neverRead' | 'undecided';

/** Decides for each element whether it was kept, lost or never read. */
export class ElementOutcomes {
  readonly seen: ReadonlyMap<string, ElementReads>;
  readonly lastRead: Operation | null;
  readonly #starts: readonly number[];
  /** By element: the starts of the reads that show it, in order. */
  readonly #shownAt = new Map<string, number[]>();

  constructor(reads: readonly { readonly read: Operation; readonly copies: readonly string[] }[]) {
    const seen = new Map<string, ElementReads>();
    const byStart = reads.toSorted((a, b) => a.read.start - b.read.start);
    for (const { read, copies } of byStart) {
      for (const text of copies) {
        const known = seen.get(text) ?? { first: read, last: read };
        seen.set(text, {
          first: read.end < known.first.end ? read : known.first,
          last: read.end > known.last.end ? read : known.last,
        });
        const instants = this.#shownAt.get(text);
        if (instants === undefined) this.#shownAt.set(text, [read.start]);
        else instants.push(read.start);
      }
    }
    this.seen = seen;
    this.lastRead = byStart.at(-1)?.read ?? null;
    this.#starts = byStart.map(({ read }) => read.start);
  }

  /**
   * Decides by reads that are marked as final. An element that one of them shows is not lost, even if nodes differ.
   */
  byFinalReads(write: Operation, shown: ElementReads | undefined): ElementOutcome {
    if (shown !== undefined) return 'survivors';
    return this.lastRead !== null && this.lastRead.start > write.end ? 'lost' : 'neverRead';
  }

  /**
   * Decides as Jepsen's set-full: an element is lost if a read that began after it was known misses it, and no later
   * read shows it.
   */
  byAllReads(write: Operation, shown: ElementReads | undefined, element: string): ElementOutcome {
    const known = Math.min(write.end, shown?.first.end ?? Infinity);
    const { lastRead } = this;
    if (lastRead === null || (shown === undefined && lastRead.start < known)) return 'neverRead';
    if (lastRead.start > Math.max(known, shown?.last.end ?? -1)) return 'lost';
    const showing = countAfter(this.#shownAt.get(element) ?? [], known);
    return showing < countAfter(this.#starts, known) ? 'stale' : 'survivors';
  }
}

function countAfter(instants: readonly number[], moment: number): number {
  return instants.length - countBefore(instants.length, (i) => instants[i]! > moment);
}
