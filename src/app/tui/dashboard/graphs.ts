/**
 * The graphs of the dashboard. They share one time axis, with the present at the right, and signs for its events:
 *
 *      366 ┤                ▂▄▆█
 *        0 ┤▁▁▁▁▁▁▁▁▁▁▁▁▂▄▆█████
 *          └────────────✕───────
 */
import { pluralOf } from '../../../lib/text.ts';
import { findMark, placeMarks } from '../event-marks.ts';
import type { Glyphs } from '../glyphs.ts';
import { bucketMs, maxBuckets } from '../history.ts';
import type { Line, Paint, Span } from '../line.ts';
import type { Scene, Size } from '../scene.ts';
import { peakOf } from '../sparkline.ts';
import { rule } from '../views/rule.ts';
import { writesPerSecond } from '../write-history.ts';
import { formatAmount, lagUnitOf, minScaleOf } from './lag.ts';

const labelWidth = 6;
/** A title, a row of bars and the axis. */
export const minGraphRows = 3;
/** From this height on, the rate of writes gets a graph below that of the lag. */
const twoGraphRows = 6;

/** One value for each bucket, the oldest first. Null: not known. */
type Series = readonly (number | null)[];

export function drawGraphs(scene: Scene, { columns, rows }: Size): readonly Line[] {
  const { glyphs } = scene;
  const buckets = Math.min(maxBuckets, columns - labelWidth - 3);
  const unit = lagUnitOf(scene);
  const span = `last ${Math.round((buckets * bucketMs) / 1000)}s`;
  const title =
    unit === undefined
      ? `most writes missed by a node that is cut off or down, estimated, ${span}`
      : `largest lag in ${pluralOf(unit)}, ${span}`;
  const rateRows = rows < twoGraphRows ? 0 : Math.floor((rows - 3) / 3);
  const lagRows = rows - 2 - (rateRows === 0 ? 0 : rateRows + 1);

  const lags = listLargestLags(scene, buckets);
  const isOrdinary = peakOf([lags]) <= minScaleOf(scene);
  const lines = [
    rule(title, columns, glyphs),
    ...drawBars(lags, lagRows, isOrdinary ? 'good' : 'caution', scene),
  ];
  if (rateRows > 0) {
    const rate = unit === 'byte' ? 'growth of the log in bytes a second' : 'writes a second';
    lines.push(rule(rate, columns, glyphs), ...drawBars(listRates(scene, buckets), rateRows, 'good', scene));
  }
  return [...lines, drawAxis(scene, buckets)];
}

function listLargestLags({ history }: Scene, buckets: number): Series {
  const largest = Array.from({ length: buckets }, (): number | null => null);
  for (const lags of history.lag.values())
    for (let age = 1; age <= Math.min(buckets, lags.length); age += 1) {
      const lag = lags.at(-age)!;
      if (lag !== null) largest[buckets - age] = Math.max(largest[buckets - age] ?? 0, lag);
    }
  return largest;
}

function listRates({ history: { writes, bucket }, nowMs }: Scene, buckets: number): Series {
  // The writes since the newest sample are not known yet, and must not look like a fall of the rate.
  const knownMs = Math.max(writes.at(-1)!.tMs, nowMs - 2 * bucketMs);
  return Array.from({ length: buckets }, (_, i) => {
    const endMs = Math.min(knownMs, (bucket - buckets + i + 2) * bucketMs);
    return endMs <= writes[0]!.tMs + bucketMs ? null : writesPerSecond(writes, endMs, 2 * bucketMs);
  });
}

/** One row of a graph of `rows` rows, from 0 at the bottom. The scale is linear, and the lowest bar stands only for 0. */
export function drawBarRow(values: Series, top: number, { bars }: Glyphs, row = 0, rows = 1): string {
  let text = '';
  for (const value of values) {
    const height =
      value === null ? 0 : value === 0 ? 1 : Math.max(2, Math.round((value / top) * rows * bars.length));
    text += bars[Math.min(bars.length, height - row * bars.length) - 1] ?? ' ';
  }
  return text;
}

function drawBars(values: Series, rows: number, paint: Paint, scene: Scene): readonly Line[] {
  const { glyphs } = scene;
  const top = Math.max(minScaleOf(scene), peakOf([values]));
  const lines: Line[] = [];
  for (let row = rows - 1; row >= 0; row -= 1) {
    const label = row === rows - 1 ? formatAmount(top, scene) : row === 0 ? '0' : '';
    const edge = label === '' ? glyphs.box.vertical : glyphs.box.branchLeft;
    lines.push([
      ['dim', `${label.padStart(labelWidth)} ${edge}`],
      [paint, drawBarRow(values, top, glyphs, row, rows)],
    ]);
  }
  return lines;
}

function drawAxis({ glyphs, history, events }: Scene, buckets: number): Line {
  const axis = Array.from({ length: buckets }, (): Span => glyphs.rule);
  const cellAt = (tMs: number): number =>
    buckets - 1 - Math.max(0, history.bucket - Math.floor(tMs / bucketMs));
  const marks = events.filter(({ tMs }) => tMs >= history.writes[0]!.tMs).flatMap(findMark);
  const line: Span[] = [['dim', ' '.repeat(labelWidth + 1) + glyphs.box.bottomLeft]];
  // Each span costs two escape sequences, so the dashes between two marks are one.
  for (const cell of placeMarks(axis, marks, cellAt, glyphs)) {
    if (typeof cell === 'string') line.push(['dim', (line.pop() as Exclude<Span, string>)[1] + cell]);
    else line.push(cell, ['dim', '']);
  }
  return line;
}
