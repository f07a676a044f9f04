import { splitByCells } from '../../../lib/cells.ts';
import { textWords } from '../../../lib/fold.ts';
import { widthOf } from '../line.ts';

/** Words are not cut into pieces shorter than this, because these are not readable. */
const leastWidth = 6;

/**
 * The words of a text for lines of this width. A command in backquotes stays whole if a line has room for it. A longer
 * word, such as a path, is cut in pieces.
 */
export function wordsWithin(text: string, width: number): readonly string[] {
  return textWords(text)
    .flatMap((word) => (widthOf(word) <= width ? [word] : word.split(' ')))
    .flatMap((word) => {
      if (widthOf(word) <= width || width < leastWidth) return [word];
      return splitByCells(word, width);
    });
}
