/**
 * Checks and makes `ColumnValue`s, the JSON form of SQL values that keeps their types. Text, null and most numbers stand
 * for themselves. The others name their type: `{ integer: '9007199254740993' }`, `{ real: '1' }`, or `{ blob: 'AQI=' }` in base64.
 */
import type { ColumnValue, Row } from '../log/entry.ts';

export function isColumnValue(value: unknown): value is ColumnValue {
  if (typeof value === 'number') return Number.isFinite(value);
  if (value === null || typeof value === 'string') return true;

  const [first, ...rest] = typeof value === 'object' ? Object.entries(value) : [];
  const [type, text] = (first ?? []) as readonly unknown[];
  if (typeof text !== 'string' || rest.length > 0) return false;
  if (type === 'integer')
    return /^-?\d{1,19}$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text);
  if (type === 'real') return text.trim() !== '' && !Number.isNaN(Number(text));
  return type === 'blob' && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
}

export function nameValues(columns: readonly string[], values: readonly ColumnValue[]): Row {
  return Object.fromEntries(columns.map((column, i) => [column, values[i] ?? null]));
}

/**
 * Any value of SQLite but a blob, whose base64 needs a platform API. Integers must arrive as bigint. As numbers they
 * could not be told from reals, and those beyond 2^53 would throw.
 */
export function scalarValueOf(value: string | number | bigint | null): ColumnValue {
  if (typeof value === 'string' || value === null) return value;
  if (typeof value === 'bigint') {
    const integer = Number(value);
    return Number.isSafeInteger(integer) ? integer : { integer: String(value) };
  }
  return Number.isFinite(value) && !Number.isInteger(value)
    ? value
    : { real: Object.is(value, -0) ? '-0' : String(value) };
}
