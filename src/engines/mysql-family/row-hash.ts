/** Expressions that read and hash the values of a row exactly. They need the settings of `inMysqlSnapshot`. */
import { quoteMysqlName } from './sql-text.ts';

export interface MysqlColumn {
  readonly name: string;
  /** As `data_type` in the catalog. */
  readonly type: string;
  readonly charset: string | null;
  /** A stored generated column. */
  readonly isGenerated?: boolean;
}

/** Their texts are never empty, and have no comma. */
const plainTypes =
  /^(?:(?:tiny|small|medium|big)?int|decimal|float|double|date|time|datetime|timestamp|year)$/;
/** Their values have at most 64 KiB. */
const shortTypes = /^(?:(?:var)?(?:char|binary)|(?:tiny)?(?:text|blob)|enum|set)$/;

/** MySQL 9.6 has no MD5. */
export const hashSql = (value: string, digits = 8): string => `LEFT(SHA2(${value}, 256), ${digits})`;

/** The value of a column, in a form that tells it from all other values. */
export function selectExactly({ name, type }: MysqlColumn): string {
  const column = quoteMysqlName(name);
  // The server prints only six digits of a FLOAT.
  if (type === 'float') return `CAST(${column} AS DOUBLE)`;
  // Outside strict mode, an invalid value is stored with the index 0. It prints like the member ''.
  if (type === 'enum') return `IF(${column} = 0, '(error value)', ${column})`;
  // The driver drops the kind and the SRID of a geometry. Unlike CAST, CONVERT is not limited by `max_allowed_packet`.
  return /geom|point|linestring|polygon/.test(type) ? `CONVERT(${column} USING binary)` : column;
}

/** A signed 64-bit hash. `more`: further expressions that count, whose texts have no two commas in a row. */
export function hashMysqlRow(columns: readonly MysqlColumn[], more: readonly string[] = []): string {
  return `CAST(CONV(${hashSql(joinMysqlColumns(columns, more), 16)}, 16, -10) AS SIGNED)`;
}

/**
 * Bytes that differ for different values. CONCAT_WS skips a NULL, so an empty field separates the columns. The binary
 * comma keeps the server from converting between character sets. A result above `max_allowed_packet` is empty, and
 * only a warning tells of it, so the query must be a strict one (`strict-query.ts`).
 */
export function joinMysqlColumns(columns: readonly MysqlColumn[], more: readonly string[] = []): string {
  const fields = [...columns.map(encodeValue), ...more].join(", '', ") || "''";
  return `IFNULL(CONCAT_WS(_binary ',' COLLATE \`binary\`, ${fields}), '')`;
}

function encodeValue(column: MysqlColumn): string {
  const value = selectExactly(column);
  if (plainTypes.test(column.type)) return value;
  return shortTypes.test(column.type) ? `LENGTH(${value}), ${value}` : hashSql(value, 32);
}
