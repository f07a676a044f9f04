import { parseBatch, type Batch } from '../../node/process/recording/batch-journal.ts';
import type { JournalFile } from '../../node/process/recording/journal.ts';
import { readBytesOrNull } from './files.ts';

export interface Batches<R> {
  readonly batches: readonly Batch<R>[];
  /** The time from which the journal is complete; 0 unless old files were deleted. */
  readonly keptFromUs: number;
  readonly isDamaged: boolean;
}

/** Checks the lines of a journal, but does not parse their records yet. A torn last line is no damage. */
export function readBatches<R>(files: readonly JournalFile[]): Batches<R> {
  const batches: Batch<R>[] = [];
  let isDamaged = false;
  for (const { path } of files) {
    // A file that cannot be read leaves a hole between the batches, and the reader reports that.
    const bytes = readBytesOrNull(path) ?? Buffer.alloc(0);
    for (let at = 0, end = bytes.indexOf('\n'); end >= 0; at = end + 1, end = bytes.indexOf('\n', at)) {
      // Git on Windows gives a copy CRLF, which the checksum does not cover.
      const batch = parseBatch<R>(bytes.subarray(at, bytes[end - 1] === 13 ? end - 1 : end));
      if (batch === null) isDamaged = true;
      else batches.push(batch);
    }
  }
  const isRotated = (files[0]?.number ?? 1) > 1;
  return { batches, keptFromUs: isRotated ? (batches[0]?.toUs ?? 0) : 0, isDamaged };
}
