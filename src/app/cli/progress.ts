import { escapeControls, escapeInLines } from '../../lib/controls.ts';
import { takeCells } from '../../lib/cells.ts';
import { fold } from '../../lib/fold.ts';

/** Progress appears only after this time, so quick commands print none. */
const quietMs = 1000;
const sparseMs = 5000;

export interface ProgressLine {
  say(line: string): void;
  /** Prints lines that stay, at once. An essential text appears once, even if progress is disabled. */
  announce(text: string, isEssential?: boolean): void;
  /** Ends the progress; on a terminal, clears its line. */
  end(): void;
}

interface Stream {
  readonly isTTY?: boolean;
  readonly columns?: number;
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
  const show = (): void => {
    if (!open || latest === null || latest === shown) return;
    shown = latest;
    if (stream.isTTY === true) stream.write(`\r\u001B[K${takeCells(latest, (stream.columns || 80) - 1)}`);
    else stream.write(`${latest}\n`);
  };
  const clear = (): void => {
    if (shown !== null && stream.isTTY === true) stream.write('\r\u001B[K');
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
    say(line) {
      latest = line === '' ? null : escapeControls(line);
      if (latest === null) clear();
      if (!skipsLines) show();
    },
    announce(text, isEssential = false) {
      if (isEssential ? essentials.has(text) : !enabled) return;
      if (isEssential) essentials.add(text);
      const columns = stream.isTTY === true ? (stream.columns ?? 0) : 0;
      // A text of several lines has its own layout, and options to paste must stay on one line.
      const lines = columns < 40 || /\n|`(?:--)?init/.test(text) ? [text] : fold(text, columns);
      stream.write(
        `${shown !== null && stream.isTTY === true ? '\r\u001B[K' : ''}${escapeInLines(lines.join('\n'))}\n\n`,
      );
    },
    end() {
      clearInterval(timer);
      clear();
      open = false;
    },
  };
}
