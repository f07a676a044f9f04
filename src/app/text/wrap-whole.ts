import { clip, widthOf } from './line.ts';

/**
 * Breaks a line of output or code, and cuts nothing off. A line ends after a clause if the rest then fits, or else at a
 * blank, or else after a comma (JSON has no blanks), or else in the middle of a word. The following lines are indented.
 */
export function wrapWhole(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  let rest = text;
  while (widthOf(rest) > width) {
    const head = clip(rest, width, '');
    const blank = rest.lastIndexOf(' ', head.length);
    const clause = Math.max(...['. ', ': ', '; '].map((sign) => head.lastIndexOf(sign))) + 1;
    const ends = [widthOf(rest.slice(clause)) < width ? clause : 0, blank, head.lastIndexOf(',') + 1];
    // An earlier break would leave half of the line empty.
    const end = ends.find((at) => at > head.length / 2) ?? head.length;
    lines.push(rest.slice(0, end).trimEnd());
    rest = `  ${rest.slice(end).trimStart()}`;
    if (rest.trim() === '') return lines;
  }
  return [...lines, rest];
}
