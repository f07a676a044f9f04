import { shortenToCells } from '../../lib/cells.ts';
import { count } from '../../lib/text.ts';
import type { Repeated } from './read.ts';

export type AnswerRow = readonly (string | null)[];

export interface AnswerColumn {
  readonly name: string;
  /** It is a column of a table or view, and no expression such as `count(*)`. */
  readonly isStored: boolean;
  /** The value for a sentence; null if it has no readable form. */
  show(value: string): string | null;
}

/** The values of a column that may be secret stay hidden. */
export function defineColumn(name: string, isStored: boolean, show?: AnswerColumn['show']): AnswerColumn {
  return { name, isStored, show: show === undefined || /passw|secret|token/i.test(name) ? () => null : show };
}

export function showText(text: string): string {
  return shortenToCells(text, 40) || "''";
}

type WithoutTables<T> = T extends unknown ? Omit<T, 'tables' | 'snapshot'> : never;
export type Compared = WithoutTables<Repeated>;
type Differs = Extract<Compared, { kind: 'differs' }>;

const varying = { kind: 'unknown', reason: 'its answer changes each time, also at the leader' } as const;
const reordered = {
  kind: 'unknown',
  reason: 'the leader gave another order: it is stale, or its ORDER BY has ties',
} as const;

/**
 * The leader's two answers come from one snapshot. A column that differs between them cannot be compared, and may hide a stored
 * value, as `now() - seen_at` does. `dataless` is the number of columns that always differ and have no such value, as `now()`.
 */
export function compareAnswers(
  replica: readonly AnswerRow[],
  [first, second]: readonly [readonly AnswerRow[], readonly AnswerRow[]],
  columns: readonly AnswerColumn[],
  { isOrdered, dataless }: { readonly isOrdered: boolean; readonly dataless: number },
): Compared {
  if (first.length !== second.length) return varying;
  if (replica.length !== first.length) {
    const cause = replica.length < first.length ? 'insert' : 'delete';
    return { ...contrast(countRows(replica), countRows(first)), cause };
  }
  if (replica.some((row) => row.length !== columns.length))
    return contrast(count(replica[0]!.length, 'column'), String(columns.length));
  const steady = [...columns.keys()].filter((at) => subtractRows(first, second, [at]).length === 0);
  const hasVaried = steady.length < columns.length;
  if ((hasVaried && steady.length === 0) || subtractRows(first, second, steady).length > 0) return varying;
  const old = subtractRows(replica, first, steady);
  if (old.length === 0) {
    if (columns.length - steady.length > dataless) return varying;
    const hasMoved = isOrdered && replica.some((row, i) => steady.some((at) => row[at] !== first[i]![at]));
    return hasMoved ? reordered : { kind: 'same' };
  }
  const [fresh] = subtractRows(first, replica, steady);
  const at = steady.find((one) => old[0]![one] !== fresh![one])!;
  const column = columns[at]!;
  const [was, is] = [old[0]![at]!, fresh![at]!].map((value) =>
    value === null ? 'null' : column.show(value),
  );
  if (old.length > 1)
    return { kind: 'differs', detail: `${old.length} of ${countRows(replica)} differed from the leader's` };
  const difference: Differs =
    was === null || is === null || was === is
      ? { kind: 'differs', detail: `the replica gave another value of ${column.name} than the leader` }
      : contrast(`${column.name} = ${was}`, is!);
  return column.isStored ? { ...difference, cause: 'update' } : difference;
}

function contrast(replica: string, leader: string): Differs {
  return { kind: 'differs', detail: `the replica gave ${replica}; the leader had ${leader}` };
}

function countRows({ length }: readonly AnswerRow[]): string {
  return length === 0 ? 'no row' : count(length, 'row');
}

/** The rows that remain when each of `others` has taken one that is equal in these columns. */
function subtractRows(
  rows: readonly AnswerRow[],
  others: readonly AnswerRow[],
  columns: readonly number[],
): readonly AnswerRow[] {
  const keyOf = (row: AnswerRow): string => JSON.stringify(columns.map((at) => row[at]));
  const left = Map.groupBy(others, keyOf);
  return rows.filter((row) => left.get(keyOf(row))?.pop() === undefined);
}
