/** Widths in em. They are above those of Arial, because the reader's program chooses the font. */
const widths: readonly (readonly [RegExp, number])[] = [
  [/[ijlI.,:;'|! ]/, 0.32],
  [/[ftr()"-]/, 0.44],
  [/[mwMW@%]/, 1],
  [/[A-Z]/, 0.76],
  [/[ -~]/, 0.63],
  [/[\u00a0-\u052f]/, 0.76],
];

export function measureProse(text: string, size: number): number {
  let width = 0;
  for (const letter of text) width += widths.find(([letters]) => letters.test(letter))?.[1] ?? 1.1;
  return width * size;
}

/** SVG does not wrap text. This breaks it at spaces, and within a word that is longer than a line. */
function breakProse(text: string, size: number, width: number): string[] {
  const lines = [''];
  for (const word of text.match(/\S+\s*/g) ?? []) {
    for (const piece of measureProse(word, size) > width ? word : [word]) {
      if (measureProse(lines.at(-1)! + piece.trimEnd(), size) > width) lines.push('');
      lines[lines.length - 1] += piece.replace(/\s+$/, ' ');
    }
  }
  return lines.map((line) => line.trimEnd());
}

/** Takes the first of `sizes` in which the text fits. If there is none, it cuts the text. */
export function fitProse(
  text: string,
  sizes: readonly number[],
  width: number,
  linesMax: number,
): { size: number; lines: string[] } {
  const size = sizes.find((one) => breakProse(text, one, width).length <= linesMax) ?? sizes.at(-1)!;
  const lines = breakProse(text, size, width);
  if (lines.length > linesMax) lines[linesMax - 1] += '…';
  return { size, lines: lines.slice(0, linesMax) };
}
