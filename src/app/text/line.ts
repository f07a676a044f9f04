import { countCells } from '../../lib/cells.ts';
import { hasControls } from '../../lib/controls.ts';
import { plain } from '../../lib/style.ts';

/** The style of a piece of a line. The painter chooses the colours. */
export type Paint = 'good' | 'caution' | 'bad' | 'dim' | 'bold' | 'alarm' | 'point';

/** A piece of a line. Its text has no control characters: see `safe`. */
export type Span = string | readonly [Paint, string];

export type Line = readonly Span[];

export type Painter = Readonly<Record<Paint, (text: string) => string>>;

/** Only ASCII and the signs of screens, each of which takes one cell. To measure a text costs far more than this test. */
export const narrowSigns = /^[ -~─-▟■□▲►▼◄○●◆★✕≠…·→›‖]*$/;

/** `countCells`, made fast for the texts of screens. */
export function widthOf(text: string): number {
  if (narrowSigns.test(text)) return text.length;
  // Caches the widths of short texts, because a frame of fifty nodes has thousands of them, but few different ones.
  if (text.length > 12) return countCells(text);
  const known = signWidths.get(text);
  if (known !== undefined) return known;
  const width = countCells(text);
  if (signWidths.size < 4000) signWidths.set(text, width);
  return width;
}

const signWidths = new Map<string, number>();

const segmenter = new Intl.Segmenter();

/** Cuts the end of a text that does not fit, and puts `mark` there. */
export function clip(text: string, width: number, mark: string): string {
  if (widthOf(text) <= width) return text;
  if (width <= 0) return '';
  const pieces = piecesOf(text.slice(0, maxUnits(width)));
  return pieces.slice(0, fitting(pieces, width - 1)).join('') + mark;
}

/**
 * Cuts the start of a text that does not fit, and puts `mark` there. The end stays visible, because the user types
 * there.
 */
export function clipStart(text: string, width: number, mark: string): string {
  if (widthOf(text) <= width) return text;
  if (width <= 0) return '';
  const pieces = piecesOf(text.slice(-maxUnits(width))).toReversed();
  return (
    mark +
    pieces
      .slice(0, fitting(pieces, width - 1))
      .toReversed()
      .join('')
  );
}

/** The length up to which a text is split into pieces. A value can have megabytes, but only its first part fits. */
function maxUnits(width: number): number {
  return 32 * (width + 1);
}

/** Splits a text into pieces that are never cut: characters as users see them, and the escapes of `safe`. */
function piecesOf(text: string): readonly string[] {
  return text.split(/(\\u\{[\da-f]+\}|\\[nrt])/).flatMap((part, i) => {
    if (i % 2 === 1) return [part];
    return narrowSigns.test(part)
      ? part.split('')
      : Array.from(segmenter.segment(part), ({ segment }) => segment);
  });
}

/** One element for each cell of a text. The further cells of a wide character are empty. */
export function splitCells(text: string): readonly string[] {
  if (narrowSigns.test(text)) return text.split('');
  return [...segmenter.segment(text)].flatMap(({ segment }) =>
    Array.from({ length: widthOf(segment) }, (_, i) => (i === 0 ? segment : '')),
  );
}

/** The number of pieces that fit, counted from the first. */
function fitting(pieces: readonly string[], width: number): number {
  let used = 0;
  const over = pieces.findIndex((piece) => (used += widthOf(piece)) > width);
  return over < 0 ? pieces.length : over;
}

/** Cuts or pads a text to exactly `width` cells. `right`: aligns it to the right. */
export function fit(text: string, width: number, mark: string, right = false): string {
  const clipped = clip(text, width, mark);
  const blanks = ' '.repeat(Math.max(0, width - widthOf(clipped)));
  return right ? blanks + clipped : clipped + blanks;
}

/**
 * Makes users' data safe to print on one line: escapes control characters, and with `ascii` all characters outside of
 * ASCII.
 */
export function safe(text: string, ascii: boolean): string {
  // A joiner before an emoji makes one picture of several.
  const odd = ascii ? /[^ -~]/gu : /(?!\u200D\p{ExtPict})[\p{C}\p{Zl}\p{Zp}]/gu;
  return text.replaceAll(odd, (char) => escapes.get(char) ?? `\\u{${char.codePointAt(0)!.toString(16)}}`);
}

const escapes: ReadonlyMap<string, string> = new Map([
  ['\n', String.raw`\n`],
  ['\r', String.raw`\r`],
  ['\t', String.raw`\t`],
]);

export function lineText(line: Line): string {
  return line.map(spanText).join('');
}

export function widthOfLine(line: Line): number {
  return line.reduce((sum, span) => sum + widthOf(spanText(span)), 0);
}

/** Cuts a line to at most `width` cells, and puts `mark` where it was cut. */
export function clipLine(line: Line, width: number, mark: string): Line {
  if (widthOfLine(line) <= width) return line;
  const kept: Span[] = [];
  let left = width;
  for (const span of line) {
    const text = spanText(span);
    const cells = widthOf(text);
    // A piece that fills the rest of the line must also leave room for the mark.
    const part = cells < left ? text : clip(`${text} `, left, mark);
    kept.push(typeof span === 'string' ? part : [span[0], part]);
    left -= widthOf(part);
    if (left <= 0) break;
  }
  return kept;
}

/**
 * Breaks a line that does not fit into at most `max` lines, between words. The last line is cut if it is still too
 * long.
 */
export function wrapLine(line: Line, width: number, max: number, mark: string): readonly Line[] {
  const lines: Line[] = [];
  let rest = line;
  while (lines.length < max - 1 && widthOfLine(rest) > width) {
    const end = breakOf(lineText(clipLine(rest, width + 1, '')));
    // A very long word is cut. To break the line before it would leave half of the line empty.
    if (end <= width / 2) break;
    lines.push(sliced(rest, 0, end));
    rest = ['  ', ...sliced(rest, end + 1, Number.POSITIVE_INFINITY)];
  }
  return [...lines, clipLine(rest, width, mark)];
}

/**
 * The position of a line break: the last blank that is not inside a command in backquotes. Users copy these commands,
 * so they stay whole if possible.
 */
function breakOf(head: string): number {
  const end = head.lastIndexOf(' ');
  const command = head.lastIndexOf('`', end);
  const isWithin = head.slice(0, end).split('`').length % 2 === 0;
  const before = isWithin ? head.lastIndexOf(' ', command) : end;
  return before > head.length / 4 ? before : end;
}

/** The part of a line from one character to another. */
function sliced(line: Line, from: number, to: number): Line {
  let at = 0;
  return line.flatMap((span): Line => {
    const text = spanText(span);
    const part = text.slice(Math.max(0, from - at), Math.max(0, to - at));
    at += text.length;
    if (part === '') return [];
    return [typeof span === 'string' ? part : [span[0], part]];
  });
}

function padLine(line: Line, width: number, mark: string): Line {
  const clipped = clipLine(line, width, mark);
  const blanks = width - widthOfLine(clipped);
  return blanks > 0 ? [...clipped, ' '.repeat(blanks)] : clipped;
}

/**
 * Puts two texts at the edges of a line. If there is little room, the left one is cut; if there is almost none, the
 * right one is left out.
 */
export function justify(left: Line, right: Line, width: number, mark: string): Line {
  const room = width - widthOfLine(right);
  if (room < 8) return clipLine(left, width, mark);
  return [...padLine(left, room - 1, mark), ' ', ...right];
}

/** Puts two blocks of lines side by side. */
export function beside(
  left: readonly Line[],
  leftWidth: number,
  right: readonly Line[],
  mark: string,
): Line[] {
  return Array.from({ length: Math.max(left.length, right.length) }, (_, i) => [
    ...padLine(left[i] ?? [], leftWidth, mark),
    '  ',
    ...(right[i] ?? []),
  ]);
}

/** Every line of every screen passes here, also one whose view did not call `safe`. */
export function guardSpan(span: Span): Span {
  const text = spanText(span);
  if (!hasControls(text)) return span;
  return typeof span === 'string' ? safe(text, false) : [span[0], safe(text, false)];
}

/** Formats a line for the terminal, without trailing blanks, unless they are painted. */
export function paintLine(line: Line, width: number, mark: string, painter: Painter): string {
  return clipLine(line.map(guardSpan), width, mark)
    .map((span) => (typeof span === 'string' ? span : painter[span[0]](span[1])))
    .join('')
    .trimEnd();
}

export const plainPainter: Painter = { ...plain, alarm: plain.bad, point: plain.bold };

export function spanText(span: Span): string {
  return typeof span === 'string' ? span : span[1];
}
