/**
 * Converts between the values of SQLite and those in log entries, which are JSON. A value keeps its type, so the integer 1,
 * the real 1.0 and the text '1' differ in entries and digests. Text and null need no conversion; a blob becomes
 * `{ blob: base64 }`.
 */
import type { SQLInputValue, SQLOutputValue, StatementSync } from 'node:sqlite';
import type { ColumnValue, Row } from '../../../replication/log/entry.ts';
import { scalarValueOf } from '../../../replication/sql/values.ts';
import { SqlRefusal } from './refusal.ts';

export function columnValueOf(value: SQLOutputValue): ColumnValue {
  return ArrayBuffer.isView(value) ? { blob: Buffer.from(value).toString('base64') } : scalarValueOf(value);
}

/** A whole number is bound as a bigint, because node:sqlite binds each JavaScript number as a real. */
export function bindValue(value: ColumnValue): SQLInputValue {
  if (typeof value === 'number') return Number.isSafeInteger(value) ? BigInt(value) : value;
  if (typeof value === 'string' || value === null) return value;
  if ('integer' in value) return BigInt(value.integer);
  return 'real' in value ? Number(value.real) : Buffer.from(value.blob, 'base64');
}

/**
 * Refuses a text with U+FFFD, which is how Node.js reads bytes that are not UTF-8. Other nodes would store that character in
 * place of the bytes, and the digests would still agree.
 */
export function rowOfValues(columns: readonly string[], values: readonly SQLOutputValue[]): Row {
  if (values.some((value) => typeof value === 'string' && value.includes('\uFFFD')))
    throw new SqlRefusal(
      'sql-not-allowed',
      'A text must be valid UTF-8, without U+FFFD. Use a blob for other bytes.',
    );
  return Object.fromEntries(columns.map((column, i) => [column, columnValueOf(values[i]!)]));
}

/** The rows of a statement as lists of values, with exact integers. */
export function iterateValues(
  statement: StatementSync,
  params: readonly ColumnValue[] = [],
): Iterable<readonly SQLOutputValue[]> {
  statement.setReadBigInts(true);
  statement.setReturnArrays(true);
  return statement.iterate(...params.map(bindValue)) as Iterable<unknown> as Iterable<
    readonly SQLOutputValue[]
  >;
}
