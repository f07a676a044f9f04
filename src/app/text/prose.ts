import { Lexer, Marked, type MarkedToken, type Token, type Tokens } from 'marked';
import { splitByCells } from '../../lib/cells.ts';
import { fillLines, textWords } from '../../lib/fold.ts';
import { fit, safe, widthOf, type Line, type Span, widthOfLine } from './line.ts';
import { wrapWhole } from './wrap-whole.ts';

/** The blanks between two columns of a table. */
const gap = 2;
/** No column, and no piece of a long word, is narrower than this, because it would not be readable. */
const minWidth = 6;

/** A screen shows tags as text, so a tag must not hide the Markdown below it. `false` leaves a comment to marked. */
const withoutTags = new Marked({
  tokenizer: { html: (rest) => (rest.startsWith('<!--') ? false : undefined) },
});

/** A word as pieces with different styles, without blanks between them. */
type Word = readonly Span[];

/**
 * Formats Markdown for a screen: paragraphs, headings, lists, tables, code and bold text. Other syntax stays as it is.
 */
export function proseLines(markdown: string, width: number, ascii: boolean): readonly Line[] {
  return lexOrKeep((text) => withoutTags.lexer(text), markdown)
    .filter(({ type }) => type !== 'space')
    .flatMap((block, i) => [...(i === 0 ? [] : [[]]), ...blockLines(block, width, ascii)]);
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
  return fillLines(paintedWords(text, room, ascii), room, widthOfLine).map((words, i) => [
    i === 0 ? first : rest,
    ...words.flatMap((word, j) => (j === 0 ? word : [' ', ...word])),
  ]);
}

/** marked recurses. The reader of labs limits the nesting of their text, but not that of comments and of a run's values. */
function lexOrKeep(lex: (text: string) => Token[], text: string): readonly MarkedToken[] {
  try {
    return lex(text) as MarkedToken[];
  } catch (error) {
    if (error instanceof RangeError) return [{ type: 'text', raw: text, text }];
    throw error;
  }
}

function blockLines(block: MarkedToken, width: number, ascii: boolean): readonly Line[] {
  if (block.type === 'heading') return [[['bold', safe(block.text, ascii)]]];
  if (block.type === 'code') return codeLines(block, width, ascii);
  if (block.type === 'list') return listLines(block, width, ascii);
  const rows = readRows(block);
  return rows.length > 0 ? tableLines(rows, width, ascii) : paragraph(block.raw, width, ascii);
}

function codeLines({ raw, text, lang }: Tokens.Code, width: number, ascii: boolean): readonly Line[] {
  const lines = text.split('\n').map((line) => safe(line, ascii));
  // A longer fence holds a Markdown file. A reader can copy it only if its lines are not indented or folded.
  if (raw.startsWith('````')) return lines.map((line) => [['dim', line]]);
  const wrap = lang === 'text' || lang === 'console' ? wrapInColumn : wrapWhole;
  return lines.flatMap((line) => wrap(line, width - 2)).map((line) => [['dim', `  ${line}`]]);
}

/** Wraps a line of output such as `written twice    commit 1 of 2` within its second column, as the command itself does. */
function wrapInColumn(line: string, width: number): readonly string[] {
  const [label = ''] = /^.*? {2,}/.exec(line) ?? [];
  if (widthOf(label) > width / 2) return wrapWhole(line, width);
  const [first, ...rest] = wrapWhole(line.slice(label.length), width - widthOf(label));
  return [label + first!, ...rest.map((more) => ' '.repeat(widthOf(label)) + more)];
}

function listLines({ items, ordered }: Tokens.List, width: number, ascii: boolean): readonly Line[] {
  return items.flatMap(({ raw, tokens }) => {
    // The author's own number, which marked does not keep.
    const marker = ordered ? `${raw.trim().split(/\s/, 1)[0]!} ` : '- ';
    const room = Math.max(minWidth, width - marker.length);
    const blocks = (tokens as MarkedToken[]).filter(({ type }) => type !== 'space');
    const box = blocks[0]?.type === 'checkbox' ? blocks.shift()!.raw : '';
    const lines = blocks.flatMap((block, i) => [
      ...(i === 0 || block.type === 'list' ? [] : [[]]),
      ...blockLines(i === 0 ? { ...block, raw: box + block.raw } : block, room, ascii),
    ]);
    const [first = [], ...rest] = lines;
    return [
      [marker, ...first],
      ...rest.map((line) => (line.length === 0 ? line : [' '.repeat(marker.length), ...line])),
    ];
  });
}

const entities: ReadonlyMap<string, string> = new Map(
  Object.entries({
    amp: '&',
    lt: '<',
    gt: '>',
    quot: '"',
    apos: "'",
    nbsp: ' ',
    ndash: '–',
    mdash: '—',
    hellip: '…',
    rarr: '→',
    larr: '←',
    times: '×',
    le: '≤',
    ge: '≥',
    ne: '≠',
  }),
);

/** Code keeps its entities, and so does a name that is not in the table. */
function readTokenText({ type, raw }: Token): string {
  if (type !== 'text') return raw;
  return raw.replaceAll(/&(?:#(\d{1,6}|x[\da-f]{1,5})|([a-z]+));/gi, (whole, code?: string, name?: string) =>
    code === undefined ? (entities.get(name!) ?? whole) : String.fromCodePoint(Number(`0${code}`)),
  );
}

/** Splits a text into words, with the style of each piece. */
function paintedWords(text: string, width: number, ascii: boolean): readonly Word[] {
  const words: Span[][] = [[]];
  for (const [i, run] of splitAtBold(
    lexOrKeep(Lexer.lexInline, text.replaceAll(/\s+/g, ' ').trim()),
  ).entries()) {
    for (const [j, piece] of wordsWithin(safe(run, ascii), width).entries()) {
      if (j > 0) words.push([]);
      if (piece !== '') words.at(-1)!.push(i % 2 === 1 ? ['bold', piece] : piece);
    }
  }
  return words.filter((word) => word.length > 0);
}

/** Plain and bold text in turns, without the marks of links and emphasis. `__proto__` and `2*3*4` keep theirs. */
function splitAtBold(tokens: readonly Token[], runs: string[] = ['']): readonly string[] {
  for (const token of tokens as readonly MarkedToken[]) {
    const [mark] = token.raw;
    if (token.type === 'strong' && mark === '*') runs.push(splitAtBold(token.tokens).join(''), '');
    else if (token.type === 'em' && mark === '*' && !/[^\s(]$/.test(runs.at(-1)!))
      splitAtBold(token.tokens, runs);
    else if (token.type === 'link' && mark === '[') splitAtBold(token.tokens, runs);
    else runs[runs.length - 1] += readTokenText(token);
  }
  return runs;
}

/**
 * The words of a text for lines of this width. A command in backquotes stays whole if a line has room for it. A longer
 * word, such as a path, is cut in pieces.
 */
function wordsWithin(text: string, width: number): readonly string[] {
  return textWords(text)
    .flatMap((word) => (widthOf(word) <= width ? [word] : word.split(' ')))
    .flatMap((word) => {
      if (widthOf(word) <= width || width < minWidth) return [word];
      return splitByCells(word, width);
    });
}

type TableRow = readonly Tokens.TableCell[];

/** Empty if the block is no table. */
function readRows(block: MarkedToken): readonly TableRow[] {
  if (block.type !== 'table' && !block.raw.startsWith('|')) return [];
  const lines = block.raw
    .trim()
    .split('\n')
    .filter((line, i) => i !== 1 || /[^\s|:-]/.test(line));
  // marked needs a rule as wide as the head, and drops cells beyond both. So it gets a head and a rule that are wide enough.
  const head = `${'|-'.repeat(Math.max(...lines.map((line) => line.split('|').length)))}|\n`;
  const body = lines.map((line) => line.replace(/^\s*\|?/, '|')).join('\n');
  const { rows } = Lexer.lex(head + head + body)[0] as Tokens.Table;
  return rows.map((row) => row.slice(0, row.findLastIndex(({ text }) => text !== '') + 1));
}

/** An entry that is wider than its column gets several lines. */
function tableLines(table: readonly TableRow[], width: number, ascii: boolean): readonly Line[] {
  const withoutMarks = (token: Token): string =>
    (token.type === 'strong' || token.type === 'link') && /^[*[]/.test(token.raw)
      ? (token as Tokens.Strong | Tokens.Link).text
      : readTokenText(token);
  const rows = table.map((row) => row.map(({ tokens }) => safe(tokens.map(withoutMarks).join(''), ascii)));
  const count = Math.max(...rows.map((row) => row.length));
  const wanted = Array.from({ length: count }, (_, i) =>
    Math.max(...rows.map((row) => widthOf(row[i] ?? ''))),
  );
  const widths = sharedOut(wanted, width - gap * (count - 1));
  const cutsWord = (entry: string, i: number): boolean =>
    entry.split(' ').some((word) => widthOf(word) > widths[i]!);
  if (count > 2 && rows.length > 1 && rows.some((row) => row.some(cutsWord))) return recordLines(rows, width);
  const lines = rows.map((row) => rowLines(row, widths));
  return lines.flatMap((own, i) =>
    i === 0 ? own.map((line): Line => [['bold', line]]) : own.map((line) => [line]),
  );
}

/** Puts the entries of each row below each other, because nobody can copy a word that a narrow column has cut. */
function recordLines([head = [], ...rows]: readonly (readonly string[])[], width: number): readonly Line[] {
  const entryLines = (entry: string, i: number): readonly Line[] =>
    i === 0
      ? inLines(entry, width).map((line) => [['bold', line]])
      : inLines(head[i] ? `${head[i]}: ${entry}` : entry, width - 2 * gap).map((line, at) => [
          ' '.repeat(at === 0 ? gap : 2 * gap) + line,
        ]);
  return rows.flatMap((row) => row.flatMap(entryLines));
}

/** Formats a row. Its longest entry determines the number of lines. */
function rowLines(row: readonly string[], widths: readonly number[]): readonly string[] {
  const cells = widths.map((width, i) => inLines(row[i] ?? '', width));
  return Array.from({ length: Math.max(...cells.map(({ length }) => length)) }, (_, line) =>
    cells
      .map((cell, i) => fit(cell[line] ?? '', widths[i]!, ''))
      .join(' '.repeat(gap))
      .trimEnd(),
  );
}

/** Makes the widest columns narrower until all fit, but none narrower than `minWidth`. */
function sharedOut(wanted: readonly number[], room: number): readonly number[] {
  const widths = [...wanted];
  for (let over = widths.reduce((sum, one) => sum + one, 0) - room; over > 0; over -= 1) {
    const widest = Math.max(...widths);
    if (widest <= minWidth) break;
    widths[widths.lastIndexOf(widest)] = widest - 1;
  }
  return widths;
}

function inLines(text: string, width: number): readonly string[] {
  return fillLines(wordsWithin(text, width), width, widthOf).map((words) => words.join(' '));
}
