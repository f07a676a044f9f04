import { count } from '../../../lib/text.ts';
import type { Canvas } from '../canvas.ts';
import { clipLine, fit, spanText, widthOf, widthOfLine, type Line, type Paint } from '../../text/line.ts';
import { showState } from '../node-words.ts';
import {
  describeCopy,
  describeLog,
  firstFitting,
  hasRoomForAuthors,
  listNodeNotes,
  wrapCopy,
} from './box-lines.ts';
import type { BoxRow } from './box-row.ts';
import type { PictureStory, StoryKey, StoryNode } from './story.ts';
import { showSiblings, showText } from './words.ts';

/** A row that goes through all boxes. */
export interface BoxLine {
  /** Empty if the text takes the whole width. */
  readonly label: string;
  readonly isLog?: true;
  text(node: StoryNode, width: number): Line;
}

function innerWidth({ width, padding }: BoxRow): number {
  return width - 2 - 2 * padding;
}

function widthOfValues(row: BoxRow): number {
  return innerWidth(row) - (row.hasMargin ? 0 : row.labelWidth + 2);
}

/** True if the top of each frame has room for the role. Otherwise the role takes the first row. */
export function hasRoleInTitle({ boxes, width }: BoxRow, story: PictureStory): boolean {
  return boxes.every(({ node }) => widthOfLine([node.id, showState(node.state, story.glyphs)]) + 5 <= width);
}

export function countNoteRows(row: BoxRow, story: PictureStory): number {
  return Math.max(...row.boxes.map(({ node }) => listNodeNotes(node, innerWidth(row), story).length));
}

/** The further rows that a key needs if its values do not fit into one. A live screen wraps none, so that its boxes stay in place. */
export function countSiblingRows(
  key: StoryKey | undefined,
  row: BoxRow,
  story: PictureStory,
  isLive: boolean,
): number {
  if (key === undefined) return 0;
  const width = widthOfValues(row);
  const all = row.boxes.map(({ node }) => key.copies[node.id]?.values ?? []);
  const hasLabels = Object.values(key.labels).some(({ length }) => length > 0);
  if (!hasLabels && all.every((values) => widthOf(showSiblings(values, 500, story)) <= width - 2)) return 0;
  const wrapped = isLive ? [] : row.boxes.map(({ node }) => wrapCopy(key, node, width, story) ?? []);
  return Math.max(1, ...[...all, ...wrapped].map(({ length }) => length)) - 1;
}

interface BoxContents {
  readonly keys: readonly StoryKey[];
  /** The key whose siblings stand one below the other, and the number of its further rows. */
  readonly stacked: { readonly key: StoryKey | undefined; readonly rows: number };
  readonly logs: number;
  readonly notes: number;
}

export function listBoxLines(
  row: BoxRow,
  story: PictureStory,
  { keys, stacked, logs, notes }: BoxContents,
): readonly BoxLine[] {
  const role: BoxLine = { label: '', text: (node, width) => shortenRole(node, width, story) };
  const log: BoxLine = story.nodes.some(({ sketch }) => sketch.log !== undefined)
    ? {
        label: story.shards.length > 1 ? 'log0' : 'log',
        isLog: true,
        text: (node, width) => describeLog(node, width, story),
      }
    : { label: '', text: ({ view }) => [['dim', view.keys === null ? '' : count(view.keys, 'key')]] };
  const otherLogs = story.otherShards.map((nodes, i): BoxLine => ({
    label: `log${i + 1}`,
    isLog: true,
    text: ({ id }, width) =>
      nodes === null
        ? []
        : describeLog(
            nodes.find((one) => one.id === id)!,
            width,
            { ...story, nodes },
          ),
  }));
  const countFurther = (key: StoryKey): number => (key === stacked.key ? stacked.rows : 0);
  // An author beside only some of the values would look like a difference.
  const hasAuthors = keys.every((key) =>
    hasRoomForAuthors(key, countFurther(key) > 0, widthOfValues(row), story),
  );
  return [
    ...(hasRoleInTitle(row, story) ? [] : [role]),
    ...keys.flatMap((key) => listKeyLines(key, countFurther(key), hasAuthors, row, story)),
    ...[log, ...otherLogs].slice(0, logs),
    ...Array.from({ length: notes }, (_, i): BoxLine => ({
      label: '',
      text: (node, width) => listNodeNotes(node, width, story)[i] ?? [],
    })),
  ];
}

/** Long values go on in the further rows. If these are too few, each has one sibling, and the last one all that are left. */
function listKeyLines(
  key: StoryKey,
  further: number,
  hasAuthors: boolean,
  row: BoxRow,
  story: PictureStory,
): readonly BoxLine[] {
  const name = showText(
    key.key === '' || key.key === 'log' ? `"${key.key}"` : key.key,
    row.labelWidth,
    story,
  );
  return Array.from({ length: further + 1 }, (_, i) => ({
    label: i === 0 ? name : ' ',
    text(node, width) {
      const copy = key.copies[node.id];
      const wrapped = further === 0 ? null : wrapCopy(key, node, width, story);
      if (wrapped !== null && wrapped.length > copy!.values.length && wrapped.length <= further + 1)
        return wrapped[i] ?? [];
      if (copy === undefined || copy.values.length < 2)
        return i === 0 ? describeCopy(key, node, width, story, { hasAuthors, isSibling: false }) : [];
      const end = i === further ? undefined : i + 1;
      const values = copy.values.slice(i, end);
      const labels = { [node.id]: key.labels[node.id]?.slice(i, end) ?? [] };
      return values.length === 0
        ? []
        : describeCopy({ ...key, labels, copies: { [node.id]: { ...copy, values } } }, node, width, story, {
            hasAuthors,
            isSibling: true,
          });
    },
  }));
}

function shortenRole(node: StoryNode, width: number, story: PictureStory): Line {
  const role = showState(node.state, story.glyphs);
  return firstFitting(width, [role], [[node.state.paint ?? 'dim', spanText(role).slice(2)]]);
}

/** Draws the boxes with their tops at `y`, and a wall between neighbours that no path connects. */
export function drawBoxes(
  canvas: Canvas,
  story: PictureStory,
  row: BoxRow,
  lines: readonly BoxLine[],
  y: number,
): void {
  const { glyphs, wires } = story;
  const { boxes, labelWidth, hasMargin, padding, gap } = row;
  for (const [i, { node, x }] of boxes.entries()) {
    drawFrame(canvas, story, row, node, { x, y, height: lines.length + 2 });
    const left = boxes[i - 1]?.node.id;
    const isWalled =
      left !== undefined && !wires.groups.some((ids) => ids.includes(left) && ids.includes(node.id));
    if (isWalled)
      for (let down = 0; down < lines.length + 2; down += 1)
        canvas.write(x - (gap + 1) / 2, y + down, [['bad', glyphs.cut]]);
    for (const [down, { label, isLog, text }] of lines.entries()) {
      const name = fit(label, isLog && !hasMargin ? label.length : labelWidth, glyphs.more, hasMargin);
      if (hasMargin && i === 0)
        canvas.write(Math.max(0, x - labelWidth - 2), y + 1 + down, [isLog ? ['dim', name] : name]);
      const head = hasMargin || label === '' ? '' : `${name}  `;
      const width = innerWidth(row) - widthOf(head);
      const line = clipLine([['dim', head], ...text(node, width)], innerWidth(row), glyphs.more);
      canvas.write(x + 1 + padding, y + 1 + down, line);
    }
  }
}

function drawFrame(
  canvas: Canvas,
  story: PictureStory,
  row: BoxRow,
  node: StoryNode,
  { x, y, height }: { readonly x: number; readonly y: number; readonly height: number },
): void {
  const { box, rule, selected, laneDown } = story.glyphs;
  const isSelected = node.id === story.selected;
  const paint: Paint = node.state.paint ?? (isSelected ? 'bold' : 'dim');
  const [across, side] = node.view.role === null ? [box.dashed, laneDown] : [rule, box.vertical];
  const edge = across.repeat(row.width - 2);
  canvas.write(x, y, [[paint, box.topLeft + edge + box.topRight]]);
  for (let down = 1; down < height - 1; down += 1)
    for (const at of [x, x + row.width - 1]) canvas.write(at, y + down, [[paint, side]]);
  canvas.write(x, y + height - 1, [[paint, box.bottomLeft + edge + box.bottomRight]]);
  const name: Line = [['bold', `${isSelected ? selected : ' '}${node.id} `]];
  const title: Line = hasRoleInTitle(row, story) ? [...name, showState(node.state, story.glyphs), ' '] : name;
  const { epoch } = node.sketch;
  const epochs = node.leads && !node.state.isReplaced && epoch !== undefined ? [`epoch ${epoch} `] : [];
  canvas.write(
    x + 1,
    y,
    firstFitting(row.width - 2, ...epochs.map((text): Line => [...title, ['dim', text]]), title),
  );
}

/** Draws a dashed frame from `top` to `bottom` around the boxes of each region. Without `isClosed` it has no bottom. */
export function drawRegions(
  canvas: Canvas,
  story: PictureStory,
  { boxes, width }: BoxRow,
  { top, bottom, isClosed }: { readonly top: number; readonly bottom: number; readonly isClosed: boolean },
): void {
  const { box, laneDown } = story.glyphs;
  for (const [region, own] of Map.groupBy(boxes, ({ node }) => node.view.region)) {
    if (region === null) continue;
    const [left, right] = [own[0]!.x - 1, own.at(-1)!.x + width];
    const edge = box.dashed.repeat(right - left - 1);
    for (let y = top + 1; y <= bottom; y += 1)
      for (const x of [left, right]) canvas.write(x, y, [['dim', laneDown]]);
    canvas.write(left, top, [['dim', box.topLeft + edge + box.topRight]]);
    if (isClosed) canvas.write(left, bottom, [['dim', box.bottomLeft + edge + box.bottomRight]]);
    // The arrows of clients end two cells from each side of a box.
    canvas.write(left + 4, top, [['bold', ` ${showText(region, width - 8, story)} `]]);
  }
}
