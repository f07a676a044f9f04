/**
 * Compares the result of a read at a replica with the leader's, and says how they differ:
 *
 *     replica: (id 1, total 10)   leader: (id 1, total 20)   →   the replica gave total = 10; the leader had 20
 *
 * The leader runs the read twice in one snapshot. A column that differs between these two runs is *volatile*, as `now()`
 * is, and is left out of the comparison.
 */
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
 * `first` and `second` are the leader's two results. `isOrdered`: the read has an ORDER BY. `dataless`: how many of its columns
 * are only a time or a random value, such as `now()`. Any other volatile column may hide a stale value, as `now() - seen_at` does.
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

  const stable = [...columns.keys()].filter((at) => subtractRows(first, second, [at]).length === 0);
  const volatileCount = columns.length - stable.length;
  if (volatileCount > 0 && stable.length === 0) return varying;
  // Each column can have the same values in both runs, and still be combined into other rows.
  if (subtractRows(first, second, stable).length > 0) return varying;

  const staleRows = subtractRows(replica, first, stable);
  if (staleRows.length === 0) {
    if (volatileCount > dataless) return varying;
    const hasMoved = isOrdered && replica.some((row, i) => stable.some((at) => row[at] !== first[i]![at]));
    return hasMoved ? reordered : { kind: 'same' };
  }
  if (staleRows.length > 1)
    return {
      kind: 'differs',
      detail: `${staleRows.length} of ${countRows(replica)} differed from the leader's`,
    };

  const staleRow = staleRows[0]!;
  const freshRow = subtractRows(first, replica, stable)[0]!;
  const changed = stable.find((at) => staleRow[at] !== freshRow[at])!;
  return describeValues(columns[changed]!, staleRow[changed]!, freshRow[changed]!);
}

function describeValues(column: AnswerColumn, atReplica: string | null, atLeader: string | null): Differs {
  const stale = atReplica === null ? 'null' : column.show(atReplica);
  const fresh = atLeader === null ? 'null' : column.show(atLeader);
  const difference: Differs =
    stale === null || fresh === null || stale === fresh
      ? { kind: 'differs', detail: `the replica gave another value of ${column.name} than the leader` }
      : contrast(`${column.name} = ${stale}`, fresh);
  return column.isStored ? { ...difference, cause: 'update' } : difference;
}

function contrast(replica: string, leader: string): Differs {
  return { kind: 'differs', detail: `the replica gave ${replica}; the leader had ${leader}` };
}

function countRows({ length }: readonly AnswerRow[]): string {
  return length === 0 ? 'no row' : count(length, 'row');
}

/** `rows` minus `others` as multisets (SQL's EXCEPT ALL). Rows are compared only in these columns. */
function subtractRows(
  rows: readonly AnswerRow[],
  others: readonly AnswerRow[],
  columns: readonly number[],
): readonly AnswerRow[] {
  const keyOf = (row: AnswerRow): string => JSON.stringify(columns.map((at) => row[at]));
  const left = Map.groupBy(others, keyOf);
  return rows.filter((row) => left.get(keyOf(row))?.pop() === undefined);
}
