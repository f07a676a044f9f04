import { proseLines } from '../tui/lab/prose.ts';
import { paintLine } from '../tui/line.ts';
import { painterOf } from '../tui/painter.ts';
import { trustColours } from './guard.ts';

/** Formats Markdown as plain text, folded to `width`. Lines of code are not folded. */
export function readable(markdown: string, width: number, colour: boolean): string {
  const painter = painterOf(colour);
  return proseLines(markdown, width, false)
    .map((line) => trustColours(paintLine(line, Number.POSITIVE_INFINITY, '', painter)))
    .join('\n');
}
