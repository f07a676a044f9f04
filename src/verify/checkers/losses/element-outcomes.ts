/**
 * Decides from the reads of a set or list what became of each acknowledged element, in the terms of Jepsen's set-full:
 *
 *     add 1   read → [1]                survivors
 *     add 1   read → []    read → [1]   stale: missing from a read, but present in a later one
 *     add 1   read → [1]   read → []    lost
 *     add 1                             neverRead: no read began after it, so it is not known to be kept
 */
import type { Operation } from '../../history/operation.ts';
import { countBefore } from '../../../lib/sorted.ts';

/** The reads of a set or list that show one element. */
export interface ElementReads {
  /** The read that ended first. */
  readonly first: Operation;
  /** The read that ended last. */
  readonly last: Operation;
}

/** Reads never give `undecided`. It comes from the replication logs, if they cannot tell whether a write was kept. */
export type ElementOutcome = 'survivors' | 'lost' | 'stale' | 'neverRead' | 'undecided';

export class ElementOutcomes {
  readonly seen: ReadonlyMap<string, ElementReads>;
  readonly lastRead: Operation | null;
  readonly #starts: readonly number[];
  /** By element: the starts of the reads that show it, in order. */
  readonly #shownAt = new Map<string, number[]>();

  /** `copies`: the elements that a read shows, each under a name of its own, such as `7` and `7 (copy 2)`. */
  constructor(reads: readonly { readonly read: Operation; readonly copies: readonly string[] }[]) {
    const seen = new Map<string, ElementReads>();
    const byStart = reads.toSorted((a, b) => a.read.start - b.read.start);
    for (const { read, copies } of byStart) {
      for (const text of copies) {
        const soFar = seen.get(text) ?? { first: read, last: read };
        seen.set(text, {
          first: read.end < soFar.first.end ? read : soFar.first,
          last: read.end > soFar.last.end ? read : soFar.last,
        });
        const starts = this.#shownAt.get(text);
        if (starts === undefined) this.#shownAt.set(text, [read.start]);
        else starts.push(read.start);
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
    // The element is known to exist from its acknowledgement on, or from the end of a read that shows it.
    const knownAt = Math.min(write.end, shown?.first.end ?? Infinity);
    const { lastRead } = this;
    if (lastRead === null || (shown === undefined && lastRead.start < knownAt)) return 'neverRead';
    if (lastRead.start > Math.max(knownAt, shown?.last.end ?? -1)) return 'lost';
    const showingReads = countAfter(this.#shownAt.get(element) ?? [], knownAt);
    return showingReads < countAfter(this.#starts, knownAt) ? 'stale' : 'survivors';
  }
}

function countAfter(instants: readonly number[], moment: number): number {
  return instants.length - countBefore(instants.length, (i) => instants[i]! > moment);
}
