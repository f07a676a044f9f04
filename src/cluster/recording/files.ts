import { readdirSync, readFileSync } from 'node:fs';
import { paths } from '../control/state-dir.ts';
import { listJournals, type JournalFile } from '../../node/process/recording/journal.ts';

/** Null if the file cannot be read. A running cluster may delete an old file at any time. */
export function readTextOrNull(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return null;
  }
}

/** Empty if the folder cannot be read. */
export function listNames(dir: string): readonly string[] {
  try {
    return readdirSync(dir);
  } catch {
    return [];
  }
}

export function findJournals(dir: string): ReadonlyMap<string, readonly JournalFile[]> {
  try {
    return listJournals(paths.recording(dir));
  } catch {
    return new Map();
  }
}

/** The lines of a file without a torn last one: its writer may be writing it just now. */
export function readWholeLines(path: string): readonly string[] | null {
  return readTextOrNull(path)?.split('\n').slice(0, -1) ?? null;
}

/** Null if the text is no JSON. */
export function parseOrNull(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/** A time on the axis, for the sentences about gaps. */
export function formatAxisTime(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}
