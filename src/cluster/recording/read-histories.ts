/**
 * Reads the histories of a recorded cluster: what its clients did and saw. Each load has one, such as `l1`, and single commands
 * share the history `manual`, which begins anew at each `reset`. A damaged file is left out, and a sentence in `gaps` says so.
 */
import { join, parse } from 'node:path';
import { manualHistory, paths } from '../state/state-dir.ts';
import { HistoryMistake } from '../../verify/history/mistake.ts';
import { readHistory } from '../../verify/history/read-history.ts';
import { listNames, parseOrNull, readTextOrNull } from './files.ts';
import type { RecordedHistory } from './recording.ts';

export function readRecordedHistories(dir: string, gaps: string[]): readonly RecordedHistory[] {
  const files = [
    ...listHistories(paths.formerHistories(dir)).map((path) => ({ path, name: manualHistory })),
    ...listHistories(paths.histories(dir)).map((path) => ({ path, name: parse(path).name })),
  ];
  return files
    .flatMap(({ path, name }) => {
      const read = readHistoryFile(path, name, gaps);
      if (typeof read === 'string') {
        gaps.push(`The history ${name} is left out, because ${read}.`);
        return [];
      }
      return [read];
    })
    .toSorted((a, b) => a.beganMs - b.beganMs);
}

function listHistories(dir: string): readonly string[] {
  return listNames(dir).flatMap((name) => (name.toLowerCase().endsWith('.ndjson') ? [join(dir, name)] : []));
}

/** Returns the reason if the history is of no use. */
function readHistoryFile(path: string, name: string, gaps: string[]): RecordedHistory | string {
  const whole = readTextOrNull(path);
  if (whole === null) return 'its file is too large, or cannot be read';
  // A command may be writing the last line just now.
  const text = whole.slice(0, whole.lastIndexOf('\n') + 1);

  const header = parseOrNull(text.slice(0, text.indexOf('\n'))) as { readonly beganMs?: unknown } | null;
  // Release 0.1.0 stored no `beganMs`. The recording time of such a cluster begins with its history `manual`.
  const beganMs = header?.beganMs ?? (name === manualHistory && header !== null ? 0 : null);
  if (typeof beganMs !== 'number') return 'its first line does not say when it began';

  try {
    const history = readHistory(text, 'ndjson');
    if (whole.slice(text.length).trim() !== '')
      gaps.push(`The last line of the history ${name} is incomplete, and left out.`);
    return { name, text, history, beganMs };
  } catch (error) {
    if (error instanceof HistoryMistake) return `line ${error.line} of its file is damaged`;
    throw error;
  }
}
