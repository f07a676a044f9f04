import * as v from 'valibot';
import type { Snapshot } from '../../model/snapshot.ts';
import type { SnapshotLine } from '../state/recording-facts.ts';
import { applyDelta, findDelta } from '../../lib/json-delta.ts';
import type { JournalFile } from '../../node/process/recording/journal.ts';
import { formatAxisTime, parseOrNull, readWholeLines } from './files.ts';
import { addTopics } from './old-findings.ts';

/** Reads the snapshots, and adds to `gaps`. Snapshots share their unchanged parts. */
export function readRecordedSnapshots(files: readonly JournalFile[], gaps: string[]): readonly Snapshot[] {
  const snapshots: Snapshot[] = [];
  const noteHole = (why: string): void => {
    const last = snapshots.at(-1);
    const where = last === undefined ? 'at the beginning' : `after ${formatAxisTime(last.tMs)}`;
    gaps.push(`Snapshots are missing ${where}, because ${why}.`);
  };
  for (const [i, { path, number }] of files.entries()) {
    if (i > 0 && number !== files[i - 1]!.number + 1) noteHole('a file is gone');
    try {
      for (const [row, text] of readWholeLines(path)!.entries()) {
        if (text.trim() === '') continue;
        const { delta, isAfterFailure } = parseOrNull(text) as SnapshotLine;
        const last = snapshots.at(-1);
        const read = applyDelta(row === 0 ? null : last, delta);
        if (!isSnapshot(read)) throw new TypeError('the line has no snapshot');
        if (isAfterFailure) noteHole('the disk was full or refused them');
        snapshots.push(row === 0 ? (applyDelta(last, findDelta(last, read) ?? {}) as Snapshot) : read);
      }
    } catch {
      // The later lines of this file build on the damaged one.
      noteHole('a file is damaged');
    }
  }
  const [first] = snapshots;
  if (first !== undefined && files[0]!.number > 1)
    gaps.push(
      `Snapshots begin at ${formatAxisTime(first.tMs)}, because older ones were deleted to save space.`,
    );
  return snapshots.map((one) =>
    one.health.noteDetails === undefined ? { ...one, health: addTopics(one.health) } : one,
  );
}

const list = v.array(v.unknown());
const snapshotOutline = v.object({
  schema: v.literal('replab.snapshot/1'),
  tMs: v.number(),
  nodes: list,
  links: list,
  faults: list,
  health: v.object({
    level: v.picklist(['good', 'caution', 'bad']),
    notes: v.array(v.string()),
    shards: v.array(v.object({ findings: v.array(v.object({ text: v.string() })) })),
  }),
});

function isSnapshot(value: unknown): value is Snapshot {
  return v.is(snapshotOutline, value);
}
