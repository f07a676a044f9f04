/** Expressions that read and hash the values of a row exactly. They need the settings of `inMysqlSnapshot`. */
import { quoteMysqlName } from './sql-text.ts';

export interface MysqlColumn {
  readonly name: string;
  /** As `data_type` in the catalog. */
  readonly type: string;
  readonly charset: string | null;
}

/** Their texts are never empty, and have no comma. */
const plainTypes =
  /^(?:(?:tiny|small|medium|big)?int|decimal|float|double|date|time|datetime|timestamp|year)$/;
/** Their values have at most 64 KiB. */
const shortTypes = /^(?:(?:var)?(?:char|binary)|(?:tiny)?(?:text|blob)|enum|set)$/;

/** MySQL 9.6 has no MD5. */
export const hashSql = (value: string, digits = 8): string => `LEFT(SHA2(${value}, 256), ${digits})`;

/** The server rounds a FLOAT to six digits, and the driver drops the kind and the SRID of a geometry. */
export function selectExactly({ name, type }: MysqlColumn): string {
  if (type === 'float') return `CAST(${quoteMysqlName(name)} AS DOUBLE)`;
  return /geom|point|linestring|polygon/.test(type)
    ? `CAST(${quoteMysqlName(name)} AS BINARY)`
    : quoteMysqlName(name);
}

/** A signed 64-bit hash. */
export function hashMysqlRow(columns: readonly MysqlColumn[]): string {
  return `CAST(CONV(${hashSql(joinMysqlColumns(columns), 16)}, 16, -10) AS SIGNED)`;
}

/**
 * Bytes that differ for different values. CONCAT_WS skips a NULL, so an empty field separates the columns. The binary
 * comma keeps the server from converting between character sets. A result above `max_allowed_packet` is NULL, which a
 * sum would skip. The hashes of the values then take its place, and are always shorter than the query itself.
 */
export function joinMysqlColumns(columns: readonly MysqlColumn[]): string {
  const join = (encode: (column: MysqlColumn) => string): string =>
    `CONCAT_WS(_binary ',' COLLATE \`binary\`, ${columns.map(encode).join(", '', ") || "''"})`;
  return `IFNULL(${join(encodeValue)}, ${join(hashValue)})`;
}

function encodeValue(column: MysqlColumn): string {
  const value = selectExactly(column);
  if (plainTypes.test(column.type)) return value;
  return shortTypes.test(column.type) ? `LENGTH(${value}), ${value}` : hashValue(column);
}

function hashValue(column: MysqlColumn): string {
  return hashSql(selectExactly(column), 32);
}
