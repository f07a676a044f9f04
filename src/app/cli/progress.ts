import { escapeControls, escapeInLines } from '../../lib/controls.ts';
import { takeCells } from '../../lib/cells.ts';
import { fold } from '../../lib/fold.ts';

/** Progress appears only after this time, so quick commands print none. */
const quietMs = 1000;
const sparseMs = 5000;

export interface ProgressLine {
  /** `above`: lines that a terminal shows with it, if they fit. */
  say(line: string, above?: readonly string[]): void;
  /** Prints lines that stay, at once. An essential text appears once, even if progress is disabled. */
  announce(text: string, isEssential?: boolean): void;
  /** Ends the progress; on a terminal, clears its line. */
  end(): void;
}

interface Stream {
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly rows?: number;
  write(text: string): unknown;
}

/**
 * Prints progress: on a terminal as one line that changes, elsewhere as lines without repetition. With `isSparse`, a log gets
 * only the newest line every few seconds, so that the output of the user's program stands out.
 */
export function createProgress(stream: Stream, enabled: boolean, isSparse = false): ProgressLine {
  const skipsLines = isSparse && stream.isTTY !== true;
  const essentials = new Set<string>();
  let latest: string | null = null;
  let shown: string | null = null;
  let open = false;
  /** Erases the lines that are shown, from the last to the first. */
  const erase = (): string => `\r\u001B[K${'\u001B[A\u001B[K'.repeat((shown ?? '').split('\n').length - 1)}`;
  const show = (): void => {
    if (!open || latest === null || latest === shown) return;
    const lines = latest.split('\n').map((line) => takeCells(line, (stream.columns || 80) - 1));
    stream.write(stream.isTTY === true ? `${erase()}${lines.join('\n')}` : `${latest}\n`);
    shown = latest;
  };
  const clear = (): void => {
    if (shown !== null && stream.isTTY === true) stream.write(erase());
    shown = null;
  };
  const timer = setInterval(
    () => {
      open = enabled;
      show();
    },
    skipsLines ? sparseMs : quietMs,
  );
  timer.unref();
  return {
    say(line, above = []) {
      const hasRoom = stream.isTTY === true && above.length < (stream.rows || 24);
      latest = line === '' ? null : [...(hasRoom ? above : []), line].map(escapeControls).join('\n');
      if (latest === null) clear();
      if (!skipsLines) show();
    },
    announce(text, isEssential = false) {
      if (isEssential ? essentials.has(text) : !enabled) return;
      if (isEssential) essentials.add(text);
      const columns = stream.isTTY === true ? (stream.columns ?? 0) : 0;
      // A text of several lines has its own layout, and options to paste must stay on one line.
      const lines = columns < 40 || /\n|`(?:--)?init/.test(text) ? [text] : fold(text, columns);
      const erased = shown !== null && stream.isTTY === true ? erase() : '';
      stream.write(`${erased}${escapeInLines(lines.join('\n'))}\n\n`);
      if (erased !== '') shown = null;
    },
    end() {
      clearInterval(timer);
      clear();
      open = false;
    },
  };
}
