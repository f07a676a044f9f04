import type { Operation } from '../../history/operation.ts';
import { labelOf } from '../words.ts';
import { countCells, padCells, shortenToCells } from '../../../lib/cells.ts';
import { escapeControls } from '../../../lib/controls.ts';

/** The end of an operation's bar: it happened, it did not happen, or it is unknown and may still happen. */
const ends = { ok: '|', fail: 'x', info: '?' } as const;

/**
 * Draws operations as bars over time, with a lane for each process. Only their order counts, not their length:
 *
 *     1: |- write x=1 -|
 *     2:  |----- read x → nil -----|
 *
 * All starts and ends are in the same order as in the history.
 */
export function drawLanes(operations: readonly Operation[]): readonly string[] {
  const names = [...new Set(operations.map(laneOf))];
  const width = Math.max(0, ...names.map(countCells)) + 2;
  const bars = placeBars(operations);
  return names.flatMap((lane) =>
    rowsOf(bars.filter(({ operation }) => laneOf(operation) === lane)).map((row) =>
      row.reduce((line, bar) => `${padCells(line, width + bar.left)}${barText(bar)}`, `${lane}:`),
    ),
  );
}

/**
 * A process that went on after an unknown operation needs a second row, because the bar of that operation never ends.
 */
function rowsOf(bars: readonly Bar[]): readonly (readonly Bar[])[] {
  const rows: Bar[][] = [];
  for (const bar of bars) {
    const row = rows.find((one) => one.at(-1)!.right < bar.left);
    if (row === undefined) rows.push([bar]);
    else row.push(bar);
  }
  return rows;
}

function barText({ operation, left, right }: Bar): string {
  const label = ` ${cutLabel(operation)} `;
  const dashes = right - left - 1 - countCells(label);
  const before = Math.max(1, Math.floor(dashes / 2));
  const after = Math.max(1, dashes - before);
  return `|${'-'.repeat(before)}${label}${'-'.repeat(after)}${ends[operation.outcome]}`;
}

function laneOf({ process, session, isDrawn }: Operation): string {
  return escapeControls(isDrawn === true || session === String(process) ? session : `${session}/${process}`);
}

/** A long transaction would push all others out of sight. */
const labelMax = 70;

function cutLabel(operation: Operation): string {
  const label = escapeControls(labelOf(operation));
  return countCells(label) > labelMax ? shortenToCells(label, labelMax - 1) : label;
}

interface Bar {
  readonly operation: Operation;
  readonly left: number;
  readonly right: number;
}

/** Gives each start and end a column, in their order and as far to the left as the labels allow. */
function placeBars(operations: readonly Operation[]): readonly Bar[] {
  const last = Math.max(
    0,
    ...operations.flatMap(({ start, end }) => (end === Infinity ? [start] : [start, end])),
  );
  const marks = operations
    .flatMap((operation) => [
      { at: operation.start, operation, opens: true },
      // Operations that never ended reach beyond all others.
      { at: operation.end === Infinity ? last + 1 + operation.id : operation.end, operation, opens: false },
    ])
    .toSorted((a, b) => a.at - b.at);
  const left = new Map<Operation, number>();
  let column = -1;
  const bars: Bar[] = [];
  for (const { operation, opens } of marks) {
    column += 1;
    if (opens) {
      left.set(operation, column);
      column += 1;
      continue;
    }
    const from = left.get(operation)!;
    column = Math.max(column, from + countCells(cutLabel(operation)) + 5);
    bars.push({ operation, left: from, right: column });
  }
  return bars.toSorted((a, b) => a.left - b.left);
}
