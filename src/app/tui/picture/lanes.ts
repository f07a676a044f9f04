import type { Canvas } from '../canvas.ts';
import type { Glyphs } from '../glyphs.ts';
import { widthOf } from '../line.ts';
import type { BoxRow } from './box-row.ts';
import type { PictureLink } from './links.ts';

/** A link, and the row below the boxes in which it runs. */
export interface LaidLink extends PictureLink {
  readonly lane: number;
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

/** Takes the links in their order, and leaves out those that need more than `lanes`. */
export function layLinks(links: readonly PictureLink[], lanes: number): readonly LaidLink[] {
  if (countLanes(links) <= lanes) return assignLanes(links);
  const kept: PictureLink[] = [];
  for (const link of links) if (countLanes([...kept, link]) <= lanes) kept.push(link);
  return assignLanes(kept);
}

/** Each link leaves the bottom of a box at `frameY`, runs along its lane from `laneY` on, and goes up to the other box. */
export function drawLinks(
  canvas: Canvas,
  { box, rule, laneDown, forwards, backwards }: Glyphs,
  row: BoxRow,
  links: readonly LaidLink[],
  { frameY, laneY }: { readonly frameY: number; readonly laneY: number },
): void {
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
    const { paint, toLeft, toRight, labels, isBroken, lane } = link;
    const [inner, stroke] = [to - from - 1, isBroken ? box.dashed : rule];
    const shaft = `${toLeft ? backwards : stroke}${stroke.repeat(Math.max(0, inner - 2))}${toRight ? forwards : stroke}`;
    canvas.write(from, laneY + lane, [[paint, box.bottomLeft + shaft + box.bottomRight]]);
    const label = labels.find((one) => widthOf(one) + 4 <= inner);
    if (label !== undefined)
      canvas.write(from + Math.floor((inner - widthOf(label)) / 2), laneY + lane, [[paint, ` ${label} `]]);
  }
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
