import { fillLines } from '../../../../lib/fold.ts';
import { commandLines } from '../lab/command-lines.ts';
import { drawBar, indented, labelRule, prose } from '../lab/layout.ts';
import { wrapWhole } from '../../../text/wrap-whole.ts';
import {
  clipStart,
  justify,
  paintLine,
  safe,
  widthOf,
  widthOfLine,
  type Line,
  type Painter,
  type Span,
} from '../../../text/line.ts';
import { motionSpeed } from '../../../watch/slow-motion.ts';
import { drawPicture } from '../../../watch/picture/picture.ts';
import type { PromptEntry, PromptModel } from './prompt-model.ts';

/** The title, the rule below the head, the prompt and the footer. */
const fixedRows = 4;
const minRows = { picture: 9, output: 2 } as const;
const goodRows = { picture: 11, output: 4 } as const;

/** The lines of a screen with a prompt, formatted for the terminal. Also tells the model how far its entries can scroll. */
export function promptLines(model: PromptModel, painter: Painter): readonly string[] {
  const { size, glyphs, ascii } = model;
  const free = Math.max(0, size.rows - fixedRows);
  const head = model.drawHead(
    Math.max(3, free - minRows.picture - minRows.output),
    free - goodRows.picture - goodRows.output,
  );
  const lines = head.lines.slice(0, Math.max(0, free - 1));
  const all = [
    justify(
      [' ', ['bold', safe(head.title, ascii)]],
      [['dim', `${head.position} `]],
      size.columns,
      glyphs.more,
    ),
    ...lines,
    labelRule(model, head.left, [['dim', ` ${head.right} `]]),
    ...drawBody(model, free - lines.length),
    drawPrompt(model),
    drawFooter(model),
  ];
  return all.slice(-size.rows).map((line) => paintLine(line, size.columns, glyphs.more, painter));
}

/** The picture and the newest entries, or only entries while the learner reads them. */
function drawBody(model: PromptModel, room: number): readonly Line[] {
  const blocks = model.entries.map((entry) => drawEntry(model, entry));
  const [all, last] = [blocks.flat(), blocks.at(-1) ?? []];
  const wanted = Math.min(room - minRows.output, Math.max(minRows.picture, Math.round(room * 0.66)));
  const pictureRows = wanted < minRows.picture - 3 ? 0 : wanted;
  const hasRule = pictureRows > 0 && room - pictureRows >= goodRows.output;
  const outputRows = room - pictureRows - Number(hasRule);
  const rows = Math.max(0, room - 1);
  const [lastAt, scrollMax] = [all.length - last.length, Math.max(0, all.length - rows)];
  const hidden = last.length - outputRows;
  model.reading = { lastAt, rows, scrollMax, isLastCut: hidden > 0 };
  if (model.wantsRoom && hidden > 0) model.scroll = lastAt;
  model.wantsRoom = false;
  if (model.scroll !== null) {
    model.scroll = Math.min(model.scroll, scrollMax);
    const rule = labelRule(model, [], model.scroll < scrollMax ? [['dim', ' more below ']] : []);
    return withCandidates(model, [...fillRows(all.slice(model.scroll), rows), rule].slice(0, room));
  }
  const more: Line = hidden > 0 ? [['dim', ` ${hidden} more: PageDown `]] : [];
  return withCandidates(model, [
    ...fillRows(drawCluster(model, pictureRows), pictureRows),
    ...(hasRule ? [labelRule(model, [], more)] : []),
    ...(hidden > 0 ? last.slice(0, outputRows) : [...fillRows([], outputRows), ...all].slice(all.length)),
  ]);
}

function fillRows(lines: readonly Line[], rows: number): readonly Line[] {
  return Array.from({ length: rows }, (_, i) => lines[i] ?? []);
}

function drawCluster(model: PromptModel, rows: number): readonly Line[] {
  const { starting, size, ascii, filmed } = model;
  const { moment } = model.motion;
  const { now, before } = moment === undefined || filmed === null ? model : filmed;
  if (starting !== null) {
    const { done, total } = starting;
    return [[], indented([...drawBar(model, done, total), `  ${done} of ${total} commands have run`])];
  }
  if (now === null)
    return [
      [],
      ...prose(
        model,
        'No cluster is running. Enter runs your commands again on a new one, and `undo` leaves out the last.',
      ),
    ];
  return drawPicture(now, { size: { columns: size.columns, rows }, ascii, before, moment, isLive: true });
}

/** The words that Tab has found cover the last rows. */
function withCandidates({ candidates, size, ascii }: PromptModel, lines: readonly Line[]): readonly Line[] {
  if (candidates.length === 0) return lines;
  const words = candidates.map((word) => `${safe(word, ascii)} `);
  const rows = fillLines(words, size.columns - 3, widthOf).slice(0, lines.length);
  return [
    ...lines.slice(0, lines.length - rows.length),
    ...rows.map((row): Line => [['dim', `   ${row.join(' ')}`]]),
  ];
}

/** Each key draws a frame, and an entry can be a whole page of help. */
const drawnEntries = new WeakMap<
  PromptEntry,
  { readonly columns: number; readonly lines: readonly Line[] }
>();

function drawEntry(model: PromptModel, entry: PromptEntry): readonly Line[] {
  const { columns } = model.size;
  const drawn = drawnEntries.get(entry);
  if (drawn?.columns === columns) return drawn.lines;
  const { typed, markdown, output, paint } = entry;
  const painted = (span: Span): Span =>
    paint !== undefined && typeof span === 'string' ? [paint, span] : span;
  const lines = [
    ...(typed === undefined ? [] : commandLines(model, typed, 'bold', ['dim', '$'])),
    ...(markdown === undefined ? [] : prose(model, markdown).map((line) => line.map(painted))),
    ...(output ? drawOutput(model, output).map((line) => line.map(painted)) : []),
  ];
  drawnEntries.set(entry, { columns, lines });
  return lines;
}

/** Help and tables are as wide as the terminal, so they lose their indent before they are folded. */
function drawOutput({ size, ascii }: PromptModel, output: string): readonly Line[] {
  const lines = output.split('\n').map((line) => safe(line, ascii));
  const isWide = lines.length > 2 && lines.some((line) => widthOf(line) > size.columns - 3);
  const indent = isWide ? '' : '   ';
  return lines
    .flatMap((line) => wrapWhole(line, Math.max(16, size.columns - indent.length)))
    .map((line) => [indent, line]);
}

function drawPrompt({ editor, doing, glyphs, size, ascii }: PromptModel): Line {
  if (doing !== null && editor.text === '')
    return indented([['dim', `${safe(doing, ascii)} ${glyphs.more}`]]);
  const rest = safe(editor.text.slice(editor.beforeCursor.length), ascii);
  const room = size.columns - 5 - Math.min(10, widthOf(rest));
  return indented([
    ['bold', '> '],
    clipStart(safe(editor.beforeCursor, ascii), room, glyphs.more),
    rest === '' ? glyphs.position : ['bold', glyphs.lane],
    rest,
  ]);
}

function drawFooter(model: PromptModel): Line {
  const { next, doing, starting, editor, size, motion } = model;
  const idle = motion.isPlaying ? 'skip' : next?.label;
  const enter = editor.text === '' ? idle : 'run';
  const keys: readonly (readonly [string, string])[] =
    doing !== null && starting === null
      ? [['Ctrl-C', 'stop']]
      : [
          ...(enter === undefined ? [] : [['Enter', enter] as const]),
          motion.isPlaying ? ['- +', motionSpeed.label] : ['Tab', 'complete'],
          ...(motion.hasFilm ? [['Ctrl-R', 'replay'] as const] : []),
          ...model.listKeys(),
        ];
  const items = keys.map(([key, word]): Line => [
    ' ',
    ['bold', key],
    ['dim', word === '' ? ' ' : ` ${word} `],
  ]);
  // The last key leaves, so it stays.
  while (items.length > 2 && widthOfLine(items.flat()) > size.columns) items.splice(-2, 1);
  return items.flat();
}
