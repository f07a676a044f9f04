/**
 * Ink lays out every cell of the screen for each frame, which costs far more than making the frame. A screen that
 * changes several times a second therefore sends its lines to the terminal itself, and only those that have changed.
 */
export class RowWriter {
  readonly #stdout: Pick<NodeJS.WriteStream, 'write'>;
  #shown: readonly string[] = [];

  constructor(stdout: Pick<NodeJS.WriteStream, 'write'>) {
    this.#stdout = stdout;
  }

  /** The lines have to fit the terminal. `isWhole`: the terminal no longer shows the last frame, as after a resize. */
  write(lines: readonly string[], isWhole = false): void {
    let text = isWhole ? eraseScreen : '';
    for (const [row, line] of lines.entries())
      if (isWhole || line !== this.#shown[row]) text += moveTo(row) + eraseLine + line;
    this.#shown = lines;
    // Ink ends its empty output with a line feed, which would scroll the screen if the cursor were in the last row.
    if (text !== '') this.#stdout.write(beginFrame + text + moveTo(0) + endFrame);
  }
}

const eraseScreen = '\u001B[2J';
const eraseLine = '\u001B[2K';
/** Synchronized output: a terminal that knows it shows the frame only when it is complete. */
const beginFrame = '\u001B[?2026h';
const endFrame = '\u001B[?2026l';

function moveTo(row: number): string {
  return `\u001B[${row + 1};1H`;
}
