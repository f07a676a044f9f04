export type PixelPoint = readonly [x: number, y: number];

/** The `d` of an SVG path. Paths are most of a page, so it has whole pixels, each as a step from the one before. */
export class PathText {
  text = '';
  #at: PixelPoint = [0, 0];

  addLine(points: readonly PixelPoint[]): void {
    // After `m`, each further pair of numbers draws a line.
    this.text += `m${joinNumbers(points.flatMap((point) => this.#stepTo(roundPoint(point))))}`;
  }

  /** Draws `outline`, a path of relative steps, starting `offset` away from `at`, and closes it. */
  addShape(at: PixelPoint, outline: string, offset: PixelPoint = [0, 0]): void {
    const [x, y] = roundPoint(at);
    this.text += `m${joinNumbers(this.#stepTo([x + offset[0], y + offset[1]]))}${outline}z`;
  }

  #stepTo(point: PixelPoint): PixelPoint {
    const [x, y] = this.#at;
    this.#at = point;
    return [point[0] - x, point[1] - y];
  }
}

function roundPoint([x, y]: PixelPoint): PixelPoint {
  return [Math.round(x), Math.round(y)];
}

function joinNumbers(numbers: readonly number[]): string {
  return numbers.join(' ').replaceAll(' -', '-');
}
