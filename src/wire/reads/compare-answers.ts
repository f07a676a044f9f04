import { count } from '../../lib/text.ts';

type Row = readonly (string | null)[];

export interface AnswerColumn {
  readonly name: string;
  /** The value for a sentence; null if it has no readable form. */
  show(value: string): string | null;
}

export type Compared =
  | { readonly kind: 'same'; readonly hasVaried: boolean }
  | { readonly kind: 'differs'; readonly detail: string }
  | { readonly kind: 'unknown'; readonly reason: string };

const varying = { kind: 'unknown', reason: 'its answer changes each time, also at the leader' } as const;

/** Compares rows in any order. Columns that differ between the leader's two answers, such as `now()`, do not count. */
export function compareAnswers(
  replica: readonly Row[],
  [first, second]: readonly [readonly Row[], readonly Row[]],
  columns: readonly AnswerColumn[],
): Compared {
  if (first.length !== second.length) return varying;
  if (replica.length !== first.length) return contrast(countRows(replica), countRows(first));
  if (replica.some((row) => row.length !== columns.length))
    return contrast(count(replica[0]!.length, 'column'), String(columns.length));
  const steady = [...columns.keys()].filter((at) => subtractRows(first, second, [at]).length === 0);
  const hasVaried = steady.length < columns.length;
  if ((hasVaried && steady.length === 0) || subtractRows(first, second, steady).length > 0) return varying;
  const old = subtractRows(replica, first, steady);
  if (old.length === 0) return { kind: 'same', hasVaried };
  const [fresh] = subtractRows(first, replica, steady);
  const at = steady.find((one) => old[0]![one] !== fresh![one])!;
  const column = columns[at]!;
  const [was, is] = [old[0]![at]!, fresh![at]!].map((value) =>
    value === null ? 'null' : column.show(value),
  );
  if (old.length > 1)
    return { kind: 'differs', detail: `${old.length} of ${countRows(replica)} differed from the leader's` };
  return was === null || is === null || was === is
    ? { kind: 'differs', detail: `the replica gave another value of ${column.name} than the leader` }
    : contrast(`${column.name} = ${was}`, is!);
}

function contrast(replica: string, leader: string): Compared {
  return { kind: 'differs', detail: `the replica gave ${replica}; the leader had ${leader}` };
}

function countRows({ length }: readonly Row[]): string {
  return length === 0 ? 'no row' : count(length, 'row');
}

/** The rows that remain when each of `others` has taken one that is equal in these columns. */
function subtractRows(
  rows: readonly Row[],
  others: readonly Row[],
  columns: readonly number[],
): readonly Row[] {
  const keyOf = (row: Row): string => JSON.stringify(columns.map((at) => row[at]));
  const left = Map.groupBy(others, keyOf);
  return rows.filter((row) => left.get(keyOf(row))?.pop() === undefined);
}
