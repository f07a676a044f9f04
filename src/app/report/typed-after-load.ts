/** Each history is judged by itself. But a typed command can read the key of a load, and the picture marks that read if it is stale. */
import type { RecordedHistory } from '../../cluster/recording/recording.ts';
import { tryOr } from '../../lib/try-or.ts';
import type { OutOfTime } from '../../verify/checkers/checker.ts';
import {
  findStaleReads,
  countEntriesAhead,
  mayBeMissed,
  type StaleRead,
} from '../../verify/checkers/staleness/stale-reads.ts';
import type { Operation } from '../../verify/history/operation.ts';

/** Judges the typed reads of those `keys` that a load has written. */
export function findStaleReadsOfLoadKeys(
  typed: RecordedHistory,
  all: readonly RecordedHistory[],
  keys: readonly string[],
  outOfTime: OutOfTime,
): readonly StaleRead[] {
  const { header } = typed.history;
  const ofLoads = all
    .filter((one) => one !== typed && one.history.header.life === header.life)
    .flatMap(({ history, beganMs }) =>
      history.operations
        .filter(({ key, f }) => mayBeMissed(f) && keys.includes(key!))
        .map((write) => asEarlier(write, beganMs - typed.beganMs)),
    );
  const written = new Set(ofLoads.map(({ key }) => key));
  // The deletion of several keys has no `key`.
  const own = typed.history.operations.filter(({ key }) => key === null || written.has(key));
  const originals = [...ofLoads, ...own].toSorted((a, b) => a.startMs! - b.startMs!);
  // The order of lines holds only within one history, so the times since `up` stand for it.
  const operations = originals.map((one, id) => ({
    ...one,
    id,
    line: id,
    process: -1 - id,
    session: one.session === String(one.process) ? String(-1 - id) : one.session,
    start: typed.beganMs + one.startMs!,
    end: one.outcome === 'info' ? Infinity : typed.beganMs + one.endMs!,
  }));
  const history = { header, operations, keyed: false };
  const found = tryOr(() => findStaleReads(history, undefined, outOfTime), null) ?? [];
  return found
    .filter((one) => one.read.f === 'read' && written.has(one.read.key) && isSurelyBehind(one))
    .map(({ kind, read, missed, before }) => ({
      kind,
      read: originals[read.id]!,
      missed: originals[missed.id]!,
      ...(before && { before: originals[before.id]! }),
    }));
}

/**
 * A write that is lost, or that a client without a history has deleted, is missing at a node that is not behind. The positions
 * in the log tell these apart. Without them, only a read that returns an older value is sure.
 */
function isSurelyBehind({ read, missed }: StaleRead): boolean {
  if (read.readAt === undefined) return read.output !== null;
  return (countEntriesAhead(read, missed) ?? 0) < 0;
}

/** The write of a load, on the clock of the typed commands. It has no line among them, and precedes each read that misses it. */
function asEarlier(write: Operation, shiftMs: number): Operation {
  const [startMs, endMs] = [write.startMs! + shiftMs, write.endMs === null ? null : write.endMs + shiftMs];
  return { ...write, line: -1, start: -2, end: -1, startMs, endMs };
}
