/**
 * `watch --caption FILE` lets a script that drives the cluster say on the screen what it does. The script runs
 * `echo 'n1 fails' >>FILE`, and the screen shows "n1 fails" until the next line is added.
 */
import { inputLimits } from '../../lib/input-limits.ts';
import { explainUnreadable, readUserFile } from '../../cluster/user-files/read.ts';

const readEveryMs = 200;

/** Passes on the caption now, and again and again until the caller clears the timer. */
export function followCaption(path: string, onCaption: (caption: string) => void): NodeJS.Timeout {
  onCaption(readCaption(path));
  return setInterval(() => onCaption(readCaption(path)), readEveryMs);
}

/** The last line of the file, or why it cannot be read. That does not close the screen, because the file may still come. */
function readCaption(path: string): string {
  try {
    return readUserFile(path, inputLimits.caption).trimEnd().split('\n').at(-1)!;
  } catch (error) {
    return `Cannot read ${path}. ${explainUnreadable(error, path)}`;
  }
}
