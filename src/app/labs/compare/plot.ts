/**
 * Draws a comparison as small multiples: one bar chart for each column, with the settings as rows. The figures have
 * different units, so each panel has its own scale, from zero.
 *
 *              lost writes              downtime
 *     sync=0   ███████┿┤ 16 (15–17)     ██████ 2.0 s
 *     sync=all ▏ 0                      ▨▨▨▨▨▨▨▨▨▶ never recovered
 */
import { escapeControls } from '../../../lib/controls.ts';
import { tag, type Markup, type MarkupChild } from '../../report/page/markup.ts';
import { fitProse, measureProse } from '../../report/page/slide/prose-width.ts';
import type { Sheet, SheetCell, SheetColumn, Spread } from './sheet.ts';

/** The light and the dark value of the variables of `report/page/browser/page.css`. A test compares them. */
export const colours = {
  paper: ['#fff', '#14171c'],
  panel: ['#f5f6f8', '#1d2129'],
  ink: ['#1b2029', '#e4e8ee'],
  soft: ['#5b6472', '#9ba5b4'],
  blue: ['#1d5fc4', '#7ab0ff'],
  red: ['#c4202b', '#ff8181'],
} as const;
type Colour = keyof typeof colours;

/** Slide programs ignore style sheets, so the light colours are attributes, which this overrides. */
export const darkStyle = `@media (prefers-color-scheme:dark){${Object.entries(colours)
  .map(([name, [, dark]]) => `.fill-${name}{fill:${dark}}.stroke-${name}{stroke:${dark}}`)
  .join('')}}`;

const margin = 36;
const room = 1208;
const gap = 20;
const textSize = 15;
/** Bold letters are wider, so bold text fills only this share of a line. */
const boldShare = 0.92;
const minBarRoom = 85;
/** In a panel with "never recovered", the largest finite figure gets only this share of the room for bars. */
const finiteShare = 0.6;

/** A drawing whose top left corner is at the origin. */
interface Block {
  readonly markup: MarkupChild;
  readonly height: number;
}

/** Returns an SVG document that needs nothing else. */
export function drawPlot(sheet: Sheet): string {
  const heading = drawText(sheet.story, room, { size: sheet.story.length > 200 ? 19 : 24, isBold: true });
  const titleWidth = Math.min(240, measureWidest(sheet.columns.map(({ title }) => title)));
  const meanings = sheet.columns.map(({ title, meaning }) =>
    placeBeside([
      [0, drawText(title, titleWidth, { isBold: true })],
      [titleWidth + gap, drawText(meaning, room - titleWidth - gap, { colour: 'soft' })],
    ]),
  );
  const notes = sheet.notes.map((note) => drawText(note, room));

  const all = stack([heading, drawPanels(sheet), stack(meanings, 4), stack(notes, 8)], gap);
  const svg = wrapInSvg(sheet.story, all, margin, tag('style', {}, darkStyle));
  return `<?xml version="1.0" encoding="UTF-8"?>\n${svg.markup}\n`;
}

/** Returns only the panels, for a page that has the sentences and `darkStyle` itself. */
export function drawBarePlot(sheet: Sheet): Markup {
  return wrapInSvg(sheet.story, drawPanels(sheet), 0, null);
}

/** Makes control characters visible, and replaces what XML cannot contain. */
export function cleanText(text: string): string {
  return escapeControls(text.toWellFormed()).replaceAll(/[\ufffe\uffff]/g, '\ufffd');
}

function wrapInSvg(title: string, content: Block, padding: number, style: MarkupChild): Markup {
  const size = { width: room + 2 * padding, height: Math.ceil(content.height) + 2 * padding };
  const viewBox = `0 0 ${size.width} ${size.height}`;
  const font = { 'font-family': 'Arial, Helvetica, sans-serif' };
  return tag(
    'svg',
    { class: 'replab-compare', xmlns: 'http://www.w3.org/2000/svg', viewBox, ...size, ...font, role: 'img' },
    tag('title', {}, cleanText(title)),
    style,
    tag('rect', { ...size, ...fill('paper') }),
    move(padding, padding, content.markup),
  );
}

/** Panels that do not fit side by side wrap into bands of equal length. Each band repeats the labels of the rows. */
function drawPanels({ varied, settings, columns }: Sheet): Block {
  const labels = settings.map((values) => values.map((value, i) => `${varied[i]}=${value}`).join(', '));
  const labelWidth = Math.min(290, measureWidest(labels));
  const left = labelWidth + gap;
  const minPanelWidth = Math.max(0, ...columns.map(measureCells)) + minBarRoom + gap;
  const bandCount = Math.ceil(columns.length / Math.floor((room - left) / minPanelWidth));
  const perBand = Math.ceil(columns.length / bandCount);
  const step = (room - left) / perBand;

  const bands: Block[] = [];
  for (let first = 0; first < columns.length; first += perBand) {
    const band = columns.slice(first, first + perBand);
    const drawAcross = (draw: (column: SheetColumn) => Block): [number, Block][] =>
      band.map((column, i) => [left + i * step, draw(column)]);
    const titles = placeBeside(drawAcross(({ title }) => drawText(title, step - gap, { isBold: true })));
    const rows = labels.map((label, row) => {
      const cells = drawAcross((column) => drawCell(column.cells[row]!, column, step - gap));
      return drawRow(placeBeside([[8, drawText(label, labelWidth)], ...cells]), row % 2 === 0);
    });
    bands.push(stack([titles, stack(rows, 0)], 6));
  }

  const key =
    'Bars show the median, and whiskers the range of the runs. Each panel has its own scale. Shorter is better.';
  return stack([drawText(key, room, { colour: 'soft' }), ...bands], gap);
}

function drawRow({ markup, height }: Block, isShaded: boolean): Block {
  const shade = isShaded && tag('rect', { width: room, height: height + 10, rx: 4, ...fill('panel') });
  return { markup: [shade, move(0, 5, markup)], height: height + 10 };
}

function drawCell({ text, spread }: SheetCell, column: SheetColumn, width: number): Block {
  const figures = column.cells
    .flatMap((cell) => cell.spread ?? [])
    .flatMap(({ min, median, max }) => [min, median, max]);
  if (spread === null) return drawText(text, width, { colour: figures.length > 0 ? 'soft' : 'ink' });

  const textWidth = measureCells(column);
  const barRoom = width - textWidth - 8;
  const largest = Math.max(...figures.filter(Number.isFinite), 0) || 1;
  const scale = (barRoom * (figures.includes(Infinity) ? finiteShare : 1)) / largest;
  const toX = (figure: number): number => Math.min(barRoom, figure * scale);

  const words = drawText(text, textWidth, { colour: spread.max === Infinity ? 'red' : 'ink' });
  return { markup: [drawBar(spread, toX), move(toX(spread.max) + 8, 0, words.markup)], height: words.height };
}

/** Draws from the baseline at x = 0, which is all that a figure of 0 shows. */
function drawBar({ median, min, max }: Spread, toX: (figure: number) => number): MarkupChild {
  const shapes: Markup[] = [];
  const drawLine = (colour: Colour, d: string): number =>
    shapes.push(tag('path', { d, fill: 'none', 'stroke-width': 1.5, ...stroke(colour) }));
  const low = Math.round(toX(min));
  const high = Math.round(toX(max));
  // An unbounded figure ends in an arrowhead, whose tip is at `high`.
  const neck = high - 11;

  if (median === Infinity) {
    drawLine('red', `M0 2H${neck}v14H0`);
    for (let x = 0; x + 7 <= neck; x += 6) drawLine('red', `M${x} 16l7-14`);
  } else {
    shapes.push(tag('rect', { y: 2, width: toX(median), height: 14, 'fill-opacity': 0.6, ...fill('blue') }));
  }
  drawLine('soft', 'M0 0v18');

  if (min < max && max < Infinity) drawLine('ink', `M${low} 5v8m0-4H${high}m0-4v8`);
  if (min < max && max === Infinity) drawLine('ink', `M${low} 4v10m0-5H${neck}`);
  if (max === Infinity) shapes.push(tag('path', { d: `M${neck} -1l11 10-11 10z`, ...fill('red') }));
  return shapes;
}

/** The room for the texts beside the bars of a column. A longer text wraps. */
function measureCells({ cells }: SheetColumn): number {
  return Math.min(165, measureWidest(cells.map(({ text }) => text)));
}

/** The width in which each of the texts fits on one line, also in bold. */
function measureWidest(texts: readonly string[]): number {
  return Math.max(0, ...texts.map((text) => measureProse(cleanText(text), textSize))) / boldShare + 1;
}

function drawText(
  text: string,
  width: number,
  {
    size = textSize,
    colour = 'ink',
    isBold = false,
  }: { size?: number; colour?: Colour; isBold?: boolean } = {},
): Block {
  const { lines } = fitProse(cleanText(text), [size], isBold ? width * boldShare : width, Infinity);
  const look = { 'font-size': size, 'font-weight': isBold ? 700 : null, ...fill(colour) };
  const markup = lines.map((line, i) => tag('text', { y: (i * 1.25 + 0.95) * size, ...look }, line));
  return { markup, height: lines.length * 1.25 * size };
}

function stack(blocks: readonly Block[], space: number): Block {
  const markup: Markup[] = [];
  let height = 0;
  for (const block of blocks.filter((one) => one.height > 0)) {
    if (height > 0) height += space;
    markup.push(move(0, height, block.markup));
    height += block.height;
  }
  return { markup, height };
}

function placeBeside(blocks: readonly (readonly [x: number, block: Block])[]): Block {
  const markup = blocks.map(([x, block]) => move(x, 0, block.markup));
  return { markup, height: Math.max(...blocks.map(([, block]) => block.height)) };
}

function move(x: number, y: number, content: MarkupChild): Markup {
  return tag('g', { transform: `translate(${Math.round(x)} ${Math.round(y)})` }, content);
}

function fill(colour: Colour): Record<string, string> {
  return { class: `fill-${colour}`, fill: colours[colour][0] };
}

function stroke(colour: Colour): Record<string, string> {
  return { class: `stroke-${colour}`, stroke: colours[colour][0] };
}
