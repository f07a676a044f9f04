import { tag, type Markup } from '../markup.ts';
import { PathText, type PixelPoint } from './path-text.ts';
import type { Viewport, PageSubject } from './view.ts';

/** A line that the pointer can find. */
export interface PointerTarget {
  readonly from: PixelPoint;
  readonly to: PixelPoint;
  readonly subject: PageSubject;
}

/** Each mark is a closed path, and the offset of its start from the centre. */
const marks = {
  dot: ['a3.5 3.5 0 1 0 .1 0', [0, -3.5]],
  square: ['h7v7h-7', [-3.5, -3.5]],
  smallDot: ['a2 2 0 1 0 .1 0', [0, -2]],
  smallSquare: ['h4v4h-4', [-2, -2]],
  plus: ['h4.5h-9h4.5v4.5v-9', [0, 0]],
  diamond: ['l5 5-5 5-5-5', [0, -5]],
  cross: ['l3.5 3.5-7-7 3.5 3.5 3.5-3.5-7 7', [0, 0]],
  bigCross: ['l5 5-10-10 5 5 5-5-10 10', [0, 0]],
  pause: ['v7zm4 0v7zm-4 0', [-2, -3.5]],
  ring: ['a9 9 0 1 0 .1 0', [0, -9]],
  tick: ['v8', [0, -4]],
} as const;

export type PenMark = keyof typeof marks;

/** Collects all shapes of one style in one path, so that thousands of lines are a few elements. */
export class Pen {
  readonly targets: PointerTarget[] = [];
  readonly #paths = new Map<string, PathText>();
  readonly #viewport: Pick<Viewport, 'left' | 'right'>;

  constructor(viewport: Pick<Viewport, 'left' | 'right'>) {
    this.#viewport = viewport;
  }

  /** Draws only the part in the viewport: a browser is slow with dashes on a line of a million pixels. */
  line(style: string, from: PixelPoint, to: PixelPoint, subject?: PageSubject): void {
    const { left, right } = this.#viewport;
    if (Math.max(from[0], to[0]) < left - 0.5 || Math.min(from[0], to[0]) > right + 0.5) return;
    const cut = ([x, y]: PixelPoint): PixelPoint => {
      const inside = Math.max(left, Math.min(right, x));
      return from[0] === to[0]
        ? [x, y]
        : [inside, y + ((inside - x) * (to[1] - from[1])) / (to[0] - from[0])];
    };
    const [start, end] = [cut(from), cut(to)];
    this.#findPath(style).addLine([start, end]);
    if (subject) this.targets.push({ from: start, to: end, subject });
  }

  arrow(style: string, from: PixelPoint, to: PixelPoint, subject?: PageSubject): void {
    this.line(style, from, to, subject);
    if (!this.#has(to)) return;
    const angle = Math.atan2(from[1] - to[1], from[0] - to[0]);
    const findCorner = (turn: number): PixelPoint => [
      to[0] + 7 * Math.cos(angle + turn),
      to[1] + 7 * Math.sin(angle + turn),
    ];
    this.#findPath(`${style} solid`).addLine([findCorner(0.36), to, findCorner(-0.36)]);
  }

  /** A triangle whose base lies on a lane, from `left` to the x of its tip. */
  wedge(style: string, [left, y]: PixelPoint, tip: PixelPoint): void {
    const clamp = (x: number): number => Math.max(this.#viewport.left, Math.min(this.#viewport.right, x));
    this.#findPath(style).addLine([
      [clamp(left), y],
      [clamp(tip[0]), y],
      [clamp(tip[0]), tip[1]],
    ]);
  }

  mark(style: string, mark: PenMark, at: PixelPoint, subject?: PageSubject): void {
    if (!this.#has(at)) return;
    const [outline, offset] = marks[mark];
    this.#findPath(style).addShape(at, outline, offset);
    if (subject) this.targets.push({ from: at, to: at, subject });
  }

  box(style: string, [x, y]: PixelPoint, width: number, height: number): void {
    const across = Math.max(1, Math.round(x + width) - Math.round(x));
    this.#findPath(style).addShape([x, y], `h${across}v${Math.round(height)}h${-across}`);
  }

  finish(): Markup[] {
    return [...this.#paths].map(([style, { text }]) => tag('path', { class: style, d: text }));
  }

  #has([x]: PixelPoint): boolean {
    return x >= this.#viewport.left - 0.5 && x <= this.#viewport.right + 0.5;
  }

  #findPath(style: string): PathText {
    if (!this.#paths.has(style)) this.#paths.set(style, new PathText());
    return this.#paths.get(style)!;
  }
}
