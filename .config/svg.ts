import { widthOf, type Line, type Paint } from '../src/app/tui/line.ts';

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
const secondsEach = 3;

/** Shows the screens in turn, for ever. A viewer without animations shows the one with the index `still`. */
export function animateScreens(
  screens: readonly (readonly Line[])[],
  { columns, still, label }: { readonly columns: number; readonly still: number; readonly label: string },
): string {
  const width = Math.ceil(columns * cell + 2 * margin);
  const height = Math.ceil(screens[0]!.length * leading + 2 * margin);
  const seconds = screens.length * secondsEach;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="${label}">`,
    '<style>',
    'text { white-space: pre }',
    `@keyframes turn { 0% { opacity: 1 } ${(100 / screens.length).toFixed(4)}%, 100% { opacity: 0 } }`,
    `@media (prefers-reduced-motion: no-preference) { .screen { animation: turn ${seconds}s step-end infinite } }`,
    '</style>',
    `<rect width="${width}" height="${height}" rx="8" fill="#0d1117"/>`,
    `<g font-family="Menlo, Consolas, 'DejaVu Sans Mono', monospace" font-size="14" xml:space="preserve">`,
    ...screens.flatMap((lines, i) => [
      `<g class="screen" opacity="${Number(i === still)}" style="animation-delay: ${i * secondsEach - seconds}s">`,
      ...drawLines(lines),
      '</g>',
    ]),
    '</g>',
    '</svg>',
    '',
  ].join('\n');
}

/** Each span is stretched to its cells, so that no font moves a column. */
function drawLines(lines: readonly Line[]): readonly string[] {
  return lines.flatMap((line, row) => {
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
  });
}

function px(value: number): string {
  return String(Math.round(value * 10) / 10);
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
