import { takeCells } from '../../lib/cells.ts';
import { escapeControls } from '../../lib/controls.ts';

const shownCells = 60;

/** Long values are shortened, because the text is for people. `--json` shows the whole value. */
export function quoted(text: string): string {
  const start = takeCells(text, shownCells);
  const shown = escapeControls(JSON.stringify(start));
  return start === text ? shown : `${shown}… (${text.length} characters)`;
}
