import { widthOf, type Line, type Paint, type Span } from '../src/app/text/line.ts';

interface Ink {
  readonly fill: string;
  readonly bold?: true;
  readonly ground?: string;
}

const plain: Ink = { fill: '#d0d7de' };
const inks: Readonly<Record<Paint, Ink>> = {
  good: { fill: '#7ee787' },
  caution: { fill: '#e3b341' },
  bad: { fill: '#ff8e86' },
  dim: { fill: '#8b949e' },
  bold: { fill: '#ffffff', bold: true },
  point: { fill: '#d2a8ff', bold: true },
  alarm: { fill: '#ffffff', bold: true, ground: '#b62324' },
};

/** With more leading, the lines of boxes would have gaps. */
const [cell, leading, margin] = [8.4, 16.3, 14];

export interface TimedScreen {
  /** The rows of a terminal, with their colour codes. */
  readonly lines: readonly string[];
  readonly seconds: number;
}

/** Shows the screens in turn, for ever. A viewer without animations shows the one with the index `still`. */
export function animateScreens(
  screens: readonly TimedScreen[],
  { columns, still, label }: { readonly columns: number; readonly still: number; readonly label: string },
): string {
  const width = Math.ceil(columns * cell + 2 * margin);
  const height = Math.ceil(screens[0]!.lines.length * leading + 2 * margin);
  const sumSeconds = (some: readonly TimedScreen[]): number =>
    some.reduce((sum, one) => sum + one.seconds, 0);
  const seconds = sumSeconds(screens);
  const lengths = [...new Set(screens.map((one) => one.seconds))];
  // Most rows are the same in many screens, so each is drawn once.
  const drawn = screens.map(({ lines }) =>
    lines.map((line, row) => drawLine(readPaints(line), row).join('')).filter(Boolean),
  );
  const rows = [...new Set(drawn.flat())];
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="${label}">`,
    '<style>',
    'text { white-space: pre }',
    ...lengths.map(
      (length, i) =>
        `@keyframes turn${i} { 0% { opacity: 1 } ${((100 * length) / seconds).toFixed(4)}%, 100% { opacity: 0 } }`,
    ),
    '@media (prefers-reduced-motion: no-preference) {',
    ...lengths.map((_, i) => `.screen${i} { animation: turn${i} ${seconds.toFixed(2)}s step-end infinite }`),
    '}',
    '</style>',
    `<rect width="${width}" height="${height}" rx="8" fill="#0d1117"/>`,
    `<g font-family="Menlo, Consolas, 'DejaVu Sans Mono', monospace" font-size="14" xml:space="preserve">`,
    '<defs>',
    ...rows.map((row, i) => `<g id="r${i}">${row}</g>`),
    '</defs>',
    ...screens.map((screen, i) => {
      const delay = (sumSeconds(screens.slice(0, i)) - seconds).toFixed(2);
      const uses = drawn[i]!.map((row) => `<use href="#r${rows.indexOf(row)}"/>`).join('');
      return `<g class="screen${lengths.indexOf(screen.seconds)}" opacity="${Number(i === still)}" style="animation-delay: ${delay}s">${uses}</g>`;
    }),
    '</g>',
    '</svg>',
    '',
  ].join('\n');
}

/** The SGR code by which a terminal shows each paint. An alarm and a point are also bold, so they come first. */
const paintCodes = { alarm: 41, point: 35, good: 32, caution: 33, bad: 31, dim: 2, bold: 1 } satisfies Record<
  Paint,
  number
>;
/** The codes that each resetting code turns off. */
const resets: Readonly<Record<number, readonly number[]>> = { 22: [1, 2], 39: [31, 32, 33, 35], 49: [41] };

/** Splits a row at its colour codes. */
function readPaints(row: string): Line {
  const [first, ...pieces] = row.split('\u001B[');
  const spans: Span[] = [first!];
  let active: readonly number[] = [];
  for (const piece of pieces) {
    const end = piece.indexOf('m');
    for (const code of piece.slice(0, end).split(';').map(Number)) {
      // A new colour replaces the old one without a reset.
      const ended = resets[code] ?? (resets[39]!.includes(code) ? resets[39]! : []);
      active = [...active.filter((one) => !ended.includes(one)), code];
    }
    const paint = (Object.keys(paintCodes) as Paint[]).find((one) => active.includes(paintCodes[one]));
    const text = piece.slice(end + 1);
    if (text !== '') spans.push(paint === undefined ? text : [paint, text]);
  }
  return spans;
}

/** Each span is stretched to its cells, so that no font moves a column. */
function drawLine(line: Line, row: number): readonly string[] {
  let at = 0;
  return line.flatMap((span) => {
    const text = typeof span === 'string' ? span : span[1];
    const ink = typeof span === 'string' ? plain : inks[span[0]];
    const x = margin + at * cell;
    const cells = widthOf(text);
    at += cells;
    const y = margin + row * leading;
    const ground =
      ink.ground === undefined
        ? []
        : [
            `<rect x="${px(x)}" y="${px(y)}" width="${px(cells * cell)}" height="${leading}" fill="${ink.ground}"/>`,
          ];
    if (text.trim() === '') return ground;
    const start = widthOf(text) - widthOf(text.trimStart());
    const shown = text.trim();
    const weight = ink.bold ? ' font-weight="bold"' : '';
    return [
      ...ground,
      `<text x="${px(x + start * cell)}" y="${px(y + 13)}" textLength="${px(widthOf(shown) * cell)}" lengthAdjust="spacingAndGlyphs" fill="${ink.fill}"${weight}>${escaped(shown)}</text>`,
    ];
  });
}

function px(value: number): string {
  return String(Math.round(value * 10) / 10);
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
