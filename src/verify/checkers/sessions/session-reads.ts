import { ReadsByEnd, type RegisterRead, type Trail } from '../values/source-search.ts';
import { entry } from '../walk.ts';
import type { ValueVersion } from '../values/versions.ts';

/** The reads of each session, for each register. */
export class SessionReads {
  /** By key or by source, and then by session. */
  readonly #timelines = new Map<string | ValueVersion, Map<string, ReadsByEnd>>();

  learn(read: RegisterRead, trail: Trail): void {
    for (const about of [read.version.key, read.version]) {
      const bySession = entry(this.#timelines, about, () => new Map<string, ReadsByEnd>());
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
