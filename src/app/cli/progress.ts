import { escapeControls, escapeInLines } from '../../lib/controls.ts';
import { takeCells } from '../../lib/cells.ts';

/** Progress appears only after this time, so quick commands print none. */
const quietMs = 1000;

export interface ProgressLine {
  say(line: string): void;
  /** Prints lines that stay, at once. */
  announce(text: string): void;
  /** Ends the progress; on a terminal, clears its line. */
  end(): void;
}

interface Stream {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

/** Prints progress: on a terminal as one line that changes, elsewhere as lines without repetition. */
export function createProgress(stream: Stream, enabled: boolean): ProgressLine {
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
  const timer = setTimeout(() => {
    open = enabled;
    show();
  }, quietMs);
  timer.unref();
  return {
    say(line) {
      latest = line === '' ? null : escapeControls(line);
      if (latest === null) clear();
      show();
    },
    announce(text) {
      if (enabled)
        stream.write(
          `${shown !== null && stream.isTTY === true ? '\r\u001B[K' : ''}${escapeInLines(text)}\n\n`,
        );
    },
    end() {
      clearTimeout(timer);
      clear();
      open = false;
    },
  };
}
