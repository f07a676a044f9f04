import type { Recording } from './recording.ts';

/** Reads the recording in the directory of a cluster, which may be running, or in a copy from `copyRecording`. */
export function readRecording(dir: string): Recording {
  throw new Error(`not built yet: ${dir}`);
}

/** Copies all that `readRecording` needs from the directory of a cluster to another folder. */
export function copyRecording(dir: string, to: string): void {
  throw new Error(`not built yet: ${dir} ${to}`);
}

/** True if `readRecording` would find a recording in this folder. */
export function hasRecording(dir: string): boolean {
  throw new Error(`not built yet: ${dir}`);
}
