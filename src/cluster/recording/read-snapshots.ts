/**
 * Reads the recorded snapshots of a cluster's status. Each file begins with a whole snapshot, and each later line has only the
 * delta from the line before. So a damaged line also costs the rest of its file. `gaps` gets a sentence for each missing part.
 */
import * as v from 'valibot';
import type { Snapshot } from '../../model/snapshot.ts';
import type { SnapshotLine } from '../state/recording-facts.ts';
import { applyDelta, findDelta } from '../../lib/json-delta.ts';
import type { JournalFile } from '../../node/process/recording/journal.ts';
import { formatRecordingTime, parseOrNull, readWholeLines } from './files.ts';
import { addTopics } from './old-findings.ts';

export function readRecordedSnapshots(files: readonly JournalFile[], gaps: string[]): readonly Snapshot[] {
  const snapshots: Snapshot[] = [];
  const noteHole = (why: string): void => {
    const last = snapshots.at(-1);
    const where = last === undefined ? 'at the beginning' : `after ${formatRecordingTime(last.tMs)}`;
    gaps.push(`Snapshots are missing ${where}, because ${why}.`);
  };
  for (const [i, { path, number }] of files.entries()) {
    if (i > 0 && number !== files[i - 1]!.number + 1) noteHole('a file is gone');
    try {
      for (const [lineIndex, text] of readWholeLines(path)!.entries()) {
        if (text.trim() === '') continue;
        const { delta, isAfterFailure } = parseOrNull(text) as SnapshotLine;
        const last = snapshots.at(-1);
        const isWhole = lineIndex === 0;
        const snapshot = applyDelta(isWhole ? null : last, delta);
        if (!isSnapshot(snapshot)) throw new TypeError('the line has no snapshot');
        if (isAfterFailure) noteHole('the disk was full or refused them');
        // A whole snapshot is rebuilt from the last one, so that the two share their unchanged parts in memory.
        snapshots.push(isWhole ? (applyDelta(last, findDelta(last, snapshot) ?? {}) as Snapshot) : snapshot);
      }
    } catch {
      noteHole('a file is damaged');
    }
  }

  const [first] = snapshots;
  if (first !== undefined && files[0]!.number > 1)
    gaps.push(
      `Snapshots begin at ${formatRecordingTime(first.tMs)}, because older ones were deleted to save space.`,
    );
  // Earlier releases recorded the health notes only as text.
  return snapshots.map((snapshot) =>
    snapshot.health.noteDetails === undefined
      ? { ...snapshot, health: addTopics(snapshot.health) }
      : snapshot,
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
