import { roundPixel, tag, type Markup } from '../markup.ts';
import type { Stage, PageSubject } from './sight.ts';

export type PixelPoint = readonly [x: number, y: number];

/** A line that the pointer can find. */
export interface PointerTarget {
  readonly from: PixelPoint;
  readonly to: PixelPoint;
  readonly subject: PageSubject;
}

const marks = {
  dot: 'm-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0',
  square: 'm-3.5-3.5h7v7h-7z',
  smallDot: 'm-2 0a2 2 0 1 0 4 0a2 2 0 1 0-4 0',
  smallSquare: 'm-2-2h4v4h-4z',
  plus: 'm-4.5 0h9m-4.5-4.5v9',
  diamond: 'm0-5l5 5l-5 5l-5-5z',
  cross: 'm-3.5-3.5l7 7m0-7l-7 7',
  bigCross: 'm-5-5l10 10m0-10l-10 10',
  pause: 'm-2-3.5v7m4-7v7',
  ring: 'm-9 0a9 9 0 1 0 18 0a9 9 0 1 0-18 0',
  tick: 'm0-4v8',
};

export type PenMark = keyof typeof marks;

/** Collects all shapes of one style in one path, so that thousands of lines are a few elements. */
export class Pen {
  readonly targets: PointerTarget[] = [];
  readonly #paths = new Map<string, string>();
  readonly #stage: Pick<Stage, 'left' | 'right'>;

  constructor(stage: Pick<Stage, 'left' | 'right'>) {
    this.#stage = stage;
  }

  /** Draws only the part on the stage: a browser is slow with dashes on a line of a million pixels. */
  line(style: string, from: PixelPoint, to: PixelPoint, subject?: PageSubject): void {
    const { left, right } = this.#stage;
    if (Math.max(from[0], to[0]) < left - 0.5 || Math.min(from[0], to[0]) > right + 0.5) return;
    const cut = ([x, y]: PixelPoint): PixelPoint => {
      const inside = Math.max(left, Math.min(right, x));
      return from[0] === to[0]
        ? [x, y]
        : [inside, y + ((inside - x) * (to[1] - from[1])) / (to[0] - from[0])];
    };
    const [start, end] = [cut(from), cut(to)];
    this.#add(style, `M${printPoint(start)}L${printPoint(end)}`);
    if (subject) this.targets.push({ from: start, to: end, subject });
  }

  arrow(style: string, from: PixelPoint, to: PixelPoint, subject?: PageSubject): void {
    this.line(style, from, to, subject);
    if (!this.#has(to)) return;
    const angle = Math.atan2(from[1] - to[1], from[0] - to[0]);
    const corner = (turn: number): string =>
      printPoint([to[0] + 7 * Math.cos(angle + turn), to[1] + 7 * Math.sin(angle + turn)]);
    this.#add(`${style} solid`, `M${printPoint(to)}L${corner(0.36)} ${corner(-0.36)}z`);
  }

  mark(style: string, mark: PenMark, at: PixelPoint, subject?: PageSubject): void {
    if (!this.#has(at)) return;
    this.#add(style, `M${printPoint(at)}${marks[mark]}`);
    if (subject) this.targets.push({ from: at, to: at, subject });
  }

  box(style: string, [x, y]: PixelPoint, width: number, height: number): void {
    const across = roundPixel(width);
    this.#add(style, `M${printPoint([x, y])}h${across}v${roundPixel(height)}h${-across}z`);
  }

  finish(): Markup[] {
    return [...this.#paths].map(([style, d]) => tag('path', { class: style, d }));
  }

  #has([x]: PixelPoint): boolean {
    return x >= this.#stage.left - 0.5 && x <= this.#stage.right + 0.5;
  }

  #add(style: string, shape: string): void {
    this.#paths.set(style, (this.#paths.get(style) ?? '') + shape);
  }
}

export function printPoint([x, y]: PixelPoint): string {
  return `${roundPixel(x)} ${roundPixel(y)}`;
}
