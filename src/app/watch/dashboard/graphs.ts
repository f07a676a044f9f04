/**
 * The graphs of the dashboard. They share one time axis, with the present at the right, and signs for its events:
 *
 *      366 ┤                ▂▄▆█
 *        0 ┤····▂·······▂▄▆█████
 *     -10s └────────────✕─────── now
 *
 * A column is one bucket of the history, in every graph. It has a colour only if its lag was more than ordinary.
 */
import { pluralOf } from '../../../lib/text.ts';
import { ordinaryLagMs } from '../../../replication/status/observer.ts';
import { findMark, placeMarks } from '../event-marks.ts';
import type { Glyphs } from '../glyphs.ts';
import { bucketMs, maxBuckets } from '../history.ts';
import type { Line, Paint, Span } from '../../text/line.ts';
import type { Scene, Size } from '../scene.ts';
import { peakOf } from '../sparkline.ts';
import { rule } from '../views/rule.ts';
import { isRateMeasured, writesPerSecond } from '../write-history.ts';
import { formatAmount, lagUnitOf, minScaleOf } from './lag.ts';

const labelWidth = 6;
const axisEnd = ' now';
/** A title, a row of bars and the axis. */
export const minGraphRows = 3;
/** From this height on, the rate of writes gets a graph below that of the lag. */
const twoGraphRows = 6;

/** One value for each bucket, the oldest first. Null: not known. */
export type Series = readonly (number | null)[];

export function drawGraphs(scene: Scene, { columns, rows }: Size): readonly Line[] {
  const { glyphs } = scene;
  const buckets = Math.min(maxBuckets, columns - labelWidth - 2 - axisEnd.length);
  const unit = lagUnitOf(scene);
  const title =
    unit === undefined
      ? 'most writes that a node has missed and still lacks, estimated'
      : `largest lag in ${pluralOf(unit)}`;
  const rateRows = rows < twoGraphRows ? 0 : Math.floor((rows - 3) / 3);
  const lagRows = rows - 2 - (rateRows === 0 ? 0 : rateRows + 1);

  const lags = listLargestLags(scene, buckets);
  const rates = listRates(scene, buckets);
  const lines = [
    rule(title, columns, glyphs),
    ...drawBars(lags, lagRows, flagLags(lags, rates, scene), scene),
  ];
  if (rateRows > 0) {
    const rate = unit === 'byte' ? 'growth of the log in bytes a second' : 'writes a second';
    const measured = isRateMeasured(scene.history.writes) ? rates : [];
    lines.push(rule(rate, columns, glyphs), ...drawBars(measured, rateRows, [], scene));
  }
  return [...lines, drawAxis(scene, buckets)];
}

/**
 * Says for each bucket whether its lag was more than ordinary. The history has no lag in time, but a node that lacks more
 * than the writes of the last second is more than a second behind. Missed writes are never ordinary.
 */
export function flagLags(lags: Series, rates: Series, scene: Scene): readonly boolean[] {
  return lags.map((lag, i) => {
    if (lagUnitOf(scene) === undefined) return (lag ?? 0) > 0;
    const rate = rates[i] ?? null;
    return rate !== null && (lag ?? 0) > Math.ceil((rate * ordinaryLagMs) / 1000);
  });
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

export function listRates({ history: { writes, bucket }, nowMs }: Scene, buckets: number): Series {
  // The writes since the newest sample are not known yet, and must not look like a fall of the rate.
  const knownMs = Math.max(writes.at(-1)!.tMs, nowMs - 2 * bucketMs);
  return Array.from({ length: buckets }, (_, i) => {
    const endMs = Math.min(knownMs, (bucket - buckets + i + 2) * bucketMs);
    return endMs <= writes[0]!.tMs + bucketMs ? null : writesPerSecond(writes, endMs, 2 * bucketMs);
  });
}

/** One row of a graph of `rows` rows, from 0 at the bottom. The scale is linear, but the smallest value still has a bar. */
export function drawBarRow(
  values: Series,
  top: number,
  { bars, zero }: Pick<Glyphs, 'bars' | 'zero'>,
  row = 0,
  rows = 1,
): string {
  let text = '';
  for (const value of values) {
    const height = value ? Math.max(2, Math.round((value / top) * rows * bars.length)) : 0;
    const blank = value === 0 && row === 0 ? zero : ' ';
    text += bars[Math.min(bars.length, height - row * bars.length) - 1] ?? blank;
  }
  return text;
}

/** Gives the flagged columns of a row the colour of a warning. */
export function paintBars(bars: string, flags: readonly boolean[]): Line {
  return joinSpans([...bars].map((bar, i) => (flags[i] === true && bar !== ' ' ? ['caution', bar] : bar)));
}

/** Joins neighbours of one colour, because each span costs two escape sequences. A cell without a colour is dim. */
function joinSpans(cells: readonly Span[]): Line {
  const line: [Paint, string][] = [];
  for (const cell of cells) {
    const [paint, text] = typeof cell === 'string' ? (['dim', cell] as const) : cell;
    const last = line.at(-1);
    if (last?.[0] === paint) last[1] += text;
    else line.push([paint, text]);
  }
  return line;
}

function drawBars(values: Series, rows: number, flags: readonly boolean[], scene: Scene): readonly Line[] {
  const { glyphs } = scene;
  const top = Math.max(minScaleOf(scene), peakOf([values]));
  const lines: Line[] = [];
  for (let row = rows - 1; row >= 0; row -= 1) {
    const label = row === rows - 1 ? formatAmount(top, scene) : row === 0 ? '0' : '';
    const edge = label === '' ? glyphs.box.vertical : glyphs.box.branchLeft;
    const bars = paintBars(drawBarRow(values, top, glyphs, row, rows).trimEnd(), flags);
    lines.push(joinSpans([`${label.padStart(labelWidth)} ${edge}`, ...bars]));
  }
  return lines;
}

function drawAxis({ glyphs, history, events }: Scene, buckets: number): Line {
  const axis = Array.from({ length: buckets }, (): Span => glyphs.rule);
  const cellAt = (tMs: number): number =>
    buckets - 1 - Math.max(0, history.bucket - Math.floor(tMs / bucketMs));
  const marks = events.filter(({ tMs }) => tMs >= history.writes[0]!.tMs).flatMap(findMark);
  const start = `-${Math.round((buckets * bucketMs) / 1000)}s`.padStart(labelWidth);
  return joinSpans([
    `${start} ${glyphs.box.bottomLeft}`,
    ...placeMarks(axis, marks, cellAt, glyphs),
    axisEnd,
  ]);
}
