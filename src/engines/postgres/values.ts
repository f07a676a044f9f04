/** Converts between PostgreSQL's text form of values and `ColumnValue`, which all SQL engines share. */
import pg from 'pg';
import type { ColumnValue } from '../../replication/log/entry.ts';
import { scalarValueOf } from '../../replication/sql/values.ts';
import { quotePgText, type PgResult } from './connection.ts';

const { BOOL, BYTEA, INT2, INT4, INT8, OID, FLOAT4, FLOAT8, NUMERIC } = pg.types.builtins;

/** A double holds every integer of 15 digits, and `Number` is faster than `BigInt`. */
const readInteger = (text: string): ColumnValue =>
  text.length <= 15 ? Number(text) : scalarValueOf(BigInt(text));
const readReal = (text: string): ColumnValue => (text === 'NaN' ? text : scalarValueOf(Number(text)));

/** Values of all other types stay text. */
const readers: Readonly<Record<number, (text: string) => ColumnValue>> = {
  [BOOL]: (text) => String(text === 't'),
  [BYTEA]: (text) =>
    text.startsWith('\\x') ? { blob: Buffer.from(text.slice(2), 'hex').toString('base64') } : text,
  [INT2]: readInteger,
  [INT4]: readInteger,
  [INT8]: readInteger,
  [OID]: readInteger,
  [FLOAT4]: readReal,
  [FLOAT8]: readReal,
  [NUMERIC]: readNumeric,
};

export function readPgValues({ fields, rows }: PgResult): readonly (readonly ColumnValue[])[] {
  return rows.map((row) => readPgRow(row, fields));
}

export function readPgRow(row: PgResult['rows'][number], fields: PgResult['fields']): readonly ColumnValue[] {
  return row.map((text, i) => (text === null ? null : (readers[fields[i]!.dataTypeID]?.(text) ?? text)));
}

/** A number that a double would round stays text. */
function readNumeric(text: string): ColumnValue {
  if (/^-?\d{1,18}$/.test(text)) return readInteger(text);
  const short = text.includes('.') ? text.replace(/\.?0*$/, '') : text;
  return String(Number(short)) === short ? readReal(short) : text;
}

/** A value as an SQL literal. A string gets no cast, so the server infers its type as it does for a parameter. */
export function writePgValue(value: ColumnValue): string {
  if (value === null) return 'null';
  if (typeof value === 'string') return quotePgText(value);
  if (typeof value === 'number') return `(${value})`;
  if ('integer' in value) return `(${BigInt(value.integer)})`;
  return 'real' in value
    ? `${quotePgText(value.real)}::float8`
    : `decode(${quotePgText(value.blob)}, 'base64')`;
}
