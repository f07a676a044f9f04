import type { PageMessage, PageOperation, Timeline } from './page-data.ts';

type Columns<Row> = { readonly [Field in keyof Row]: readonly Row[Field][] };

/** A timeline in a form that deflates well: like values stand together, and times are differences in microseconds. */
export interface PackedTimeline extends Omit<Timeline, 'operations' | 'messages'> {
  readonly operations: Partial<Columns<PageOperation>>;
  readonly messages: Partial<Columns<PageMessage>>;
}

export function packTimeline(timeline: Timeline): PackedTimeline {
  return {
    ...timeline,
    operations: packRows(timeline.operations, 'fromMs', 'toMs'),
    messages: packRows(timeline.messages, 'sentMs', 'arrivedMs'),
  };
}

export function unpackTimeline(packed: PackedTimeline): Timeline {
  return {
    ...packed,
    operations: unpackRows<PageOperation>(packed.operations, 'fromMs', 'toMs'),
    messages: unpackRows<PageMessage>(packed.messages, 'sentMs', 'arrivedMs'),
  };
}

function packRows<Row extends object>(
  rows: readonly Row[],
  start: keyof Row,
  end: keyof Row,
): Partial<Columns<Row>> {
  const fields = Object.keys(rows[0] ?? {}) as (keyof Row)[];
  const starts = rows.map((row) => Math.round((row[start] as number) * 1000));
  return {
    ...Object.fromEntries(fields.map((field) => [field, rows.map((row) => row[field])])),
    [start]: starts.map((time, i) => time - (starts[i - 1] ?? 0)),
    [end]: rows.map((row, i) =>
      row[end] === null ? null : Math.round((row[end] as number) * 1000) - starts[i]!,
    ),
  } as unknown as Partial<Columns<Row>>;
}

function unpackRows<Row>(columns: Partial<Columns<Row>>, start: keyof Row, end: keyof Row): Row[] {
  const fields = Object.keys(columns) as (keyof Row)[];
  let time = 0;
  return (columns[start] as readonly number[]).map((step, i) => {
    const row: Partial<Record<keyof Row, unknown>> = {};
    for (const field of fields) row[field] = columns[field]![i];
    time += step;
    row[start] = time / 1000;
    if (row[end] !== null) row[end] = (time + (row[end] as number)) / 1000;
    return row as Row;
  });
}
