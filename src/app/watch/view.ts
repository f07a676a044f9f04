import type { Line } from '../text/line.ts';
import type { Scene, Size } from './scene.ts';

/** The output of a view. */
export interface ViewBody {
  /** There are at most as many lines as rows. A line that is wider than the screen is cut later. */
  readonly lines: readonly Line[];
  /** The largest useful value of `scroll`. */
  readonly scrollMax: number;
  /** A text at the right of the tabs, which says what part of a list is visible. */
  readonly note: string;
  /** The number of buckets of history in the view. While they differ, the view changes although no new data arrive. */
  readonly buckets: number;
}

/** A pure function: the same scene and size always give the same lines. */
export type View = (scene: Scene, size: Size) => ViewBody;

export function body(lines: readonly Line[], note = '', scrollMax = 0): ViewBody {
  return { lines, scrollMax, note, buckets: 0 };
}

/** The part of a list that begins at `scroll` and fits into `rows`. */
export function scrolled(lines: readonly Line[], rows: number, scroll: number): ViewBody {
  const scrollMax = Math.max(0, lines.length - rows);
  const from = Math.min(scroll, scrollMax);
  const shown = lines.slice(from, from + rows);
  return body(
    shown,
    scrollMax === 0 ? '' : `${from + 1} to ${from + shown.length} of ${lines.length}`,
    scrollMax,
  );
}
