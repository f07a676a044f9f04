/**
 * Counts stale reads of registers while a load runs, for its progress line. A property test shows that `check` counts the same.
 *
 * A read is stale if another write began after the write that it saw had ended, and ended before the read began:
 *
 *     |-- write 1 --|   |-- write 2 --|   |-- read: 1 --|
 *
 * This is known when the read ends: if the write that it saw has not ended by then, the two are concurrent.
 */
import type { Operation } from '../../verify/history/operation.ts';
import { formatValue, valuesIn, type Value } from '../../verify/history/value.ts';

export interface LiveAnomalies {
  readonly staleReads: number;
  readonly ownWritesMissing: number;
  /** Must be called in the order in which operations end. */
  done(operation: Operation, isRead: boolean): void;
}

/** Acknowledged writes in the order in which they ended. `latestStarts[i]` is the latest start among the writes 0 to i. */
interface Acknowledged {
  readonly ends: number[];
  readonly latestStarts: number[];
}

export function createLiveAnomalies(): LiveAnomalies {
  const ofKey = new Map<string, Acknowledged>();
  const ofSession = new Map<string, Acknowledged>();
  const endOfValue = new Map<string, number>();
  let staleReads = 0;
  let ownWritesMissing = 0;
  return {
    get staleReads() {
      return staleReads;
    },
    get ownWritesMissing() {
      return ownWritesMissing;
    },
    done({ outcome, key, session, input, output, start, end }, isRead) {
      if (outcome !== 'ok') return;
      const sessionKey = `${session} ${key}`;
      if (!isRead) {
        endOfValue.set(`${key} ${formatValue(input)}`, end);
        add(ofKey, key!, start, end);
        add(ofSession, sessionKey, start, end);
        return;
      }

      // The initial value, null, was written before all else.
      const endOfWrite = (value: Value): number =>
        value === null ? -1 : (endOfValue.get(`${key} ${formatValue(value)}`) ?? Infinity);
      const seenWriteEnd = Math.max(...valuesIn(output).map(endOfWrite));
      if (findLatestStart(ofKey.get(key!), start) > seenWriteEnd) staleReads += 1;
      if (findLatestStart(ofSession.get(sessionKey), start) > seenWriteEnd) ownWritesMissing += 1;
    },
  };
}

function add(all: Map<string, Acknowledged>, name: string, start: number, end: number): void {
  const writes = all.get(name) ?? { ends: [], latestStarts: [] };
  all.set(name, writes);
  writes.ends.push(end);
  writes.latestStarts.push(Math.max(start, writes.latestStarts.at(-1) ?? -1));
}

/**
 * The latest start of the writes that had ended by `moment`; -1 if there are none. Searches from the end, because
 * reads are short.
 */
function findLatestStart(writes: Acknowledged | undefined, moment: number): number {
  if (writes === undefined) return -1;
  let i = writes.ends.length - 1;
  while (i >= 0 && writes.ends[i]! >= moment) i -= 1;
  return writes.latestStarts[i] ?? -1;
}
