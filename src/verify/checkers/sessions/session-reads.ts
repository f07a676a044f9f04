/**
 * An index of the reads that each session has made of registers. A *source* is the write that a read saw. If a session
 * reads x → 1, then x → 2 from a later write, and then x → 1 again, `newest` gives the second read. For the source of 1,
 * `first` gives the first read.
 */
import { ReadsByEnd, type RegisterRead, type Trail } from '../values/source-search.ts';
import { entry } from '../walk.ts';
import type { ValueVersion } from '../values/versions.ts';

export class SessionReads {
  /** By key or by source, and then by session. */
  readonly #timelines = new Map<string | ValueVersion, Map<string, ReadsByEnd>>();

  /** Takes the reads in the order in which they ended. `trail` is the undo log of the search that chooses their sources. */
  learn(read: RegisterRead, trail: Trail): void {
    // Among the reads of one source none is newer than another, so its list keeps only the first.
    for (const keyOrSource of [read.version.key, read.version]) {
      const bySession = entry(this.#timelines, keyOrSource, () => new Map<string, ReadsByEnd>());
      entry(bySession, read.operation.session, () => new ReadsByEnd()).addIfNewer(read, trail);
    }
  }

  /** The read whose source began last, among those that had ended before a moment. */
  newest(session: string, key: string, moment: number): RegisterRead | undefined {
    return this.#timelines.get(key)?.get(session)?.before(moment);
  }

  /** The first read of a source, if it had ended before a moment. */
  first(session: string, source: ValueVersion, moment: number): RegisterRead | undefined {
    return this.#timelines.get(source)?.get(session)?.before(moment);
  }
}
