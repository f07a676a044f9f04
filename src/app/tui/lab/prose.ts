import { fillLines } from '../../../lib/fold.ts';
import { safe, lineText, widthOf, type Line, type Span } from '../line.ts';
import { proseTable } from './prose-table.ts';
import { wordsWithin } from './prose-words.ts';
import { wrapWhole } from './wrap-whole.ts';

/** A word as pieces with different styles, without blanks between them. */
type Word = readonly Span[];

/**
 * Formats Markdown for a screen: paragraphs, headings, lists, tables, code and bold text. Other syntax stays as it is.
 */
export function proseLines(markdown: string, width: number, ascii: boolean): readonly Line[] {
  const lines: Line[] = [];
  for (const block of blocksOf(markdown)) {
    if (lines.length > 0) lines.push([]);
    lines.push(...blockLines(block, width, ascii));
  }
  return lines;
}

/** Folds a paragraph. The first line begins with `first` and the others with `rest`, which has the same width. */
export function paragraph(
  text: string,
  width: number,
  ascii: boolean,
  first = '',
  rest = first,
): readonly Line[] {
  const room = width - widthOf(first);
  const cells = (word: Word): number => word.reduce((sum, span) => sum + widthOf(lineText([span])), 0);
  return fillLines(paintedWords(text, room, ascii), room, cells).map((words, i) => [
    i === 0 ? first : rest,
    ...words.flatMap((word, j) => (j === 0 ? word : [' ', ...word])),
  ]);
}

function blocksOf(markdown: string): readonly string[] {
  const blocks: string[] = [];
  let code: string[] | null = null;
  let fence = '';
  let open: string[] = [];
  const close = (): void => {
    if (open.length > 0) blocks.push(open.join('\n'));
    open = [];
  };
  for (const line of markdown.split('\n')) {
    if (code === null && line.startsWith('```')) {
      close();
      [fence] = /^`+/.exec(line)!;
      code = [];
    } else if (code !== null && line.startsWith(fence)) {
      blocks.push([fence, ...code].join('\n'));
      code = null;
    } else if (code !== null) code.push(line);
    else if (line.trim() === '') close();
    else open.push(line);
  }
  close();
  return blocks;
}

function blockLines(block: string, width: number, ascii: boolean): readonly Line[] {
  // A longer fence holds a Markdown file. A reader can copy it only if its lines are not indented or folded.
  if (block.startsWith('````'))
    return block
      .split('\n')
      .slice(1)
      .map((line): Line => [['dim', safe(line, ascii)]]);
  if (block.startsWith('```\n')) {
    return block
      .split('\n')
      .slice(1)
      .flatMap((line) => wrapWhole(safe(line, ascii), width - 2))
      .map((line): Line => [['dim', `  ${line}`]]);
  }
  const heading = /^#+ (.*)$/.exec(block);
  if (heading !== null) return [[['bold', safe(heading[1]!, ascii)]]];
  if (/^([-*]|\d+\.) /.test(block)) {
    return block.split(/\n(?=(?:[-*]|\d+\.) )/).flatMap((item) => {
      const [marker = ''] = /^\S+ /.exec(item) ?? [];
      const first = marker.replace('*', '-');
      return paragraph(item.slice(marker.length), width, ascii, first, ' '.repeat(first.length));
    });
  }
  if (block.startsWith('|')) return proseTable(block, width, ascii);
  return paragraph(block, width, ascii);
}

/** Splits a text into words, with the style of each piece. */
function paintedWords(text: string, width: number, ascii: boolean): readonly Word[] {
  const words: Span[][] = [[]];
  const plainText = text
    .replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1')
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/(^|[\s(])\*([^\s*][^*]*)\*(?=$|[\s).,:;!?])/g, '$1$2')
    .trim();
  for (const [i, part] of plainText.split('**').entries()) {
    for (const [j, piece] of wordsWithin(safe(part, ascii), width).entries()) {
      if (j > 0) words.push([]);
      if (piece !== '') words.at(-1)!.push(i % 2 === 1 ? ['bold', piece] : piece);
    }
  }
  return words.filter((word) => word.length > 0);
}
