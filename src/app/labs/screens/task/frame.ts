import { commandLines } from '../lab/command-lines.ts';
import { drawBar, indented, labelRule, prose } from '../lab/layout.ts';
import { wrapWhole } from '../../../text/wrap-whole.ts';
import { safe, widthOf, type Line, type Span } from '../../../text/line.ts';
import type { BodyProps } from '../../../watch/components/body.tsx';
import type { HeadlineProps } from '../../../watch/components/headline.tsx';
import type { PromptProps } from '../../../watch/components/prompt.tsx';
import type { Display } from '../../../watch/components/screen.tsx';
import type { KeyHint } from '../../../watch/keys/key-hints.ts';
import { motionSpeed } from '../../../watch/slow-motion.ts';
import { drawPicture } from '../../../watch/picture/picture.ts';
import type { PromptEntry, PromptModel } from './prompt-model.ts';

/** The data of the components in `TaskScreen`. The last of the keys leaves. */
export interface TaskFrame {
  readonly display: Display;
  readonly headline: HeadlineProps;
  /** The goal of a task, and the rule below it. */
  readonly goal: readonly Line[];
  readonly body: BodyProps;
  readonly prompt: PromptProps;
  readonly keys: readonly KeyHint[];
}

/** The title, the rule below the head, the prompt and the footer. */
const fixedRows = 4;
const minRows = { picture: 9, output: 2 } as const;
const goodRows = { picture: 11, output: 4 } as const;

/** Chooses the content of each part of the screen. Also tells the model how far its entries can scroll. */
export function taskFrameOf(model: PromptModel): TaskFrame {
  const { size, glyphs, ascii, editor, doing } = model;
  const free = Math.max(0, size.rows - fixedRows);
  const head = model.drawHead(
    Math.max(3, free - minRows.picture - minRows.output),
    free - goodRows.picture - goodRows.output,
  );
  const lines = head.lines.slice(0, Math.max(0, free - 1));
  const height = free - lines.length;
  return {
    display: { size, glyphs, ascii },
    headline: { text: safe(head.title, ascii), position: head.position },
    goal: [...lines, labelRule(model, head.left, [['dim', ` ${head.right} `]])],
    body: { lines: drawBody(model, height), height, candidates: editor.candidates },
    prompt: { label: '>', text: editor.text, cursor: editor.cursor, doing },
    keys: listKeys(model),
  };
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
    return [...fillRows(all.slice(model.scroll), rows), rule];
  }
  const more: Line = hidden > 0 ? [['dim', ` ${hidden} more: PageDown `]] : [];
  return [
    ...fillRows(drawCluster(model, pictureRows), pictureRows),
    ...(hasRule ? [labelRule(model, [], more)] : []),
    ...(hidden > 0 ? last.slice(0, outputRows) : [...fillRows([], outputRows), ...all].slice(all.length)),
  ];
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

function listKeys(model: PromptModel): readonly KeyHint[] {
  const { next, doing, starting, editor, motion } = model;
  if (doing !== null && starting === null) return [{ name: 'Ctrl-C', does: 'stop' }];
  const idle = motion.isPlaying ? 'skip' : next?.label;
  const enter = editor.text === '' ? idle : 'run';
  return [
    ...(enter === undefined ? [] : [{ name: 'Enter', does: enter }]),
    motion.isPlaying ? { name: '- +', does: motionSpeed.label } : { name: 'Tab', does: 'complete' },
    ...(motion.hasFilm ? [{ name: 'Ctrl-R', does: 'replay' }] : []),
    ...model.listKeys(),
  ];
}
