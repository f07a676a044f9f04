import type { Canvas } from '../canvas.ts';
import type { Glyphs } from '../glyphs.ts';
import { widthOf, clip, type Paint } from '../../text/line.ts';
import type { BoxRow } from './box-row.ts';
import type { PictureLink } from './links.ts';

/** A link, and the row below the boxes in which it runs. */
export interface LaidLink extends PictureLink {
  readonly lane: number;
}

/** The eye cannot follow lines that cross, so a link gives way to a more important one, unless a message moves on it. */
function dropCrossing(links: readonly PictureLink[]): readonly PictureLink[] {
  const crosses = (a: PictureLink, b: PictureLink): boolean =>
    a.left < b.left && b.left < a.right && a.right < b.right;
  const kept: PictureLink[] = [];
  for (const link of links)
    if (link.rank < 0 || !kept.some((one) => crosses(one, link) || crosses(link, one))) kept.push(link);
  return kept;
}

/** Gives each link the highest free lane. Short links come first, so that they run inside of long ones. */
function assignLanes(links: readonly PictureLink[]): readonly LaidLink[] {
  const laid: LaidLink[] = [];
  for (const link of links.toSorted((a, b) => a.right - a.left - (b.right - b.left) || a.left - b.left)) {
    const taken = new Set(
      laid.filter(({ left, right }) => left < link.right && link.left < right).map(({ lane }) => lane),
    );
    let lane = 0;
    while (taken.has(lane)) lane += 1;
    laid.push({ ...link, lane });
  }
  return laid;
}

export function countLanes(links: readonly PictureLink[]): number {
  return Math.max(0, ...assignLanes(links).map(({ lane }) => lane + 1));
}

/** Takes the links in their order, and leaves out those that cross or need more than `lanes`. */
export function layLinks(all: readonly PictureLink[], lanes: number): readonly LaidLink[] {
  const links = dropCrossing(all);
  if (countLanes(links) <= lanes) return assignLanes(links);
  const kept: PictureLink[] = [];
  for (const link of links) if (countLanes([...kept, link]) <= lanes) kept.push(link);
  return assignLanes(kept);
}

/** Each link leaves the bottom of a box at `frameY`, runs along its lane from `laneY` on, and goes up to the other box. */
export function drawLinks(
  canvas: Canvas,
  glyphs: Glyphs,
  row: BoxRow,
  links: readonly LaidLink[],
  { frameY, laneY }: { readonly frameY: number; readonly laneY: number },
): void {
  const { box, rule, laneDown, forwards, backwards } = glyphs;
  const ends = links.map((link) => ({
    link,
    from: findPort(link, link.left, links, row),
    to: findPort(link, link.right, links, row),
  }));
  for (const { link, from, to } of ends) {
    for (const [x, receives] of [
      [from, link.toLeft],
      [to, link.toRight],
    ] as const) {
      canvas.write(x, frameY, [[link.paint, receives ? box.up : box.branchDown]]);
      for (let y = frameY + 1; y < laneY + link.lane; y += 1)
        canvas.write(x, y, [[link.paint, link.isBroken ? laneDown : box.vertical]]);
    }
  }
  for (const { link, from, to } of ends) {
    const { paint, toLeft, toRight, isBroken, lane } = link;
    const [inner, stroke] = [to - from - 1, isBroken ? box.dashed : rule];
    const shaft = `${toLeft ? backwards : stroke}${stroke.repeat(Math.max(0, inner - 2))}${toRight ? forwards : stroke}`;
    canvas.write(from, laneY + lane, [[paint, box.bottomLeft + shaft + box.bottomRight]]);
    for (const { x, span } of placeWords(link, inner - 2, glyphs))
      canvas.write(from + 2 + x, laneY + lane, [span]);
  }
}

interface PlacedWords {
  readonly x: number;
  readonly span: readonly [Paint, string];
}

/** The messages on a line of `width` cells, and its label where they leave room: in the middle, or else at an end. */
function placeWords(
  { tokens = [], labels, paint }: LaidLink,
  width: number,
  glyphs: Glyphs,
): readonly PlacedWords[] {
  const placed: PlacedWords[] = [];
  const isFree = (x: number, text: string): boolean =>
    placed.every((one) => x + widthOf(text) <= one.x || one.x + widthOf(one.span[1]) <= x);
  // A message needs a third of the line to move in.
  const max = Math.min(width - 2, Math.max(7, Math.floor((width * 2) / 3 / tokens.length)));
  for (const { forms, position, toRight, isLost } of tokens) {
    const words = forms.find((one) => widthOf(one) < max) ?? clip(forms.at(-1)!, max - 1, glyphs.more);
    const head = isLost ? glyphs.cut : toRight ? glyphs.forwards : glyphs.backwards;
    const text = toRight ? words + head : head + words;
    const wanted = Math.round(position * Math.max(0, width - widthOf(text)));
    // A later message stays behind an earlier one.
    const x = Array.from({ length: width }, (_, i) => wanted + (toRight ? -i : i)).find((at) =>
      isFree(at, text),
    );
    if (x !== undefined && x >= 0 && x + widthOf(text) <= Math.max(width, widthOf(text)))
      placed.push({ x, span: [isLost ? 'alarm' : 'point', text] });
  }
  for (const text of labels.map((label) => ` ${label} `)) {
    const spare = width - widthOf(text);
    const x = [Math.floor((spare + 2) / 2) - 1, 0, spare].find((at) => spare >= 0 && isFree(at, text));
    if (x !== undefined) return [...placed, { x, span: [paint, text] }];
  }
  return placed;
}

/** The column at which a link meets a box. The deepest lanes are in the middle, so that few lines cross. */
function findPort(
  link: LaidLink,
  index: number,
  links: readonly LaidLink[],
  { boxes, width }: BoxRow,
): number {
  const leftwards = links.filter(({ right }) => right === index).toSorted((a, b) => a.lane - b.lane);
  const rightwards = links.filter(({ left }) => left === index).toSorted((a, b) => b.lane - a.lane);
  const all = [...leftwards, ...rightwards];
  const step = all.length * 2 < width - 2 ? 2 : 1;
  const spare = width - 1 - (all.length - 1) * step;
  // At the two outer boxes, the ports make room for labels.
  const first =
    index === 0
      ? Math.min(2, spare >> 1)
      : index === boxes.length - 1
        ? spare - Math.min(2, spare >> 1)
        : spare >> 1;
  return boxes[index]!.x + first + all.indexOf(link) * step;
}
