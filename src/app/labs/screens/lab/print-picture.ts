import type { Observation } from '../../../watch/observe/observation.ts';
import { unicodeGlyphs } from '../../../watch/glyphs.ts';
import { paintLine } from '../../../text/line.ts';
import { painterOf } from '../../../text/painter.ts';
import { drawPicture } from '../../../watch/picture/picture.ts';

/** Leaves room for a command above the picture and for the next one below it, in 24 rows. */
const rows = 15;

/** The picture for `lab step`, which prints lines and has no screen. */
export function printPicture(
  now: Observation,
  before: Observation | undefined,
  columns: number,
  colour: boolean,
): string {
  const painter = painterOf(colour);
  return drawPicture(now, { size: { columns, rows }, ascii: false, before })
    .map((line) => paintLine(line, columns, unicodeGlyphs.more, painter))
    .join('\n')
    .replaceAll(/^\n+|\n+$/g, '');
}
