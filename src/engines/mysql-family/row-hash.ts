/**
 * Builds the SQL that hashes a row inside MySQL or MariaDB, so that tables can be compared without fetching their rows.
 * Different rows must give different bytes to the hash. But a plain CONCAT_WS skips NULL, and joins ('a,b', 'c')
 * like ('a', 'b,c'). So a string gets its length as a prefix, and an empty field stands between two columns:
 *
 *     id INT   name VARCHAR   age INT   hashed bytes
 *     7        'a,b'          30        7,,3,a,b,,30
 *     7        ''             30        7,,0,,,30
 *     7        NULL           30        7,,,30
 */
import { quoteMysqlName } from './sql-text.ts';

export interface MysqlColumn {
  readonly name: string;
  /** As `data_type` in the catalog. */
  readonly type: string;
  readonly charset: string | null;
  /** A stored generated column. */
  readonly isGenerated?: boolean;
}

/** Numbers and times. They need no length prefix, because their text is never empty and has no comma. */
const plainTypes =
  /^(?:(?:tiny|small|medium|big)?int|decimal|float|double|date|time|datetime|timestamp|year)$/;
/** Strings of at most 64 KiB, which are short enough to be joined as they are. */
const shortTypes = /^(?:(?:var)?(?:char|binary)|(?:tiny)?(?:text|blob)|enum|set)$/;

/** SQL for the first hex digits of a value's SHA-256. MD5 is no choice, because MySQL 9.6 lacks it. */
export const hashSql = (value: string, digits = 8): string => `LEFT(SHA2(${value}, 256), ${digits})`;

/** SQL that selects a column so that different values never look the same. */
export function selectExactly({ name, type }: MysqlColumn): string {
  const column = quoteMysqlName(name);
  // The server prints only six digits of a FLOAT.
  if (type === 'float') return `CAST(${column} AS DOUBLE)`;
  // Outside strict mode, an invalid ENUM value is stored as index 0, which prints like a valid member ''.
  if (type === 'enum') return `IF(${column} = 0, '(error value)', ${column})`;
  // The client library drops the kind and the SRID of a geometry, so read its bytes. Unlike CAST, CONVERT is not limited by
  // `max_allowed_packet`.
  if (/geom|point|linestring|polygon/.test(type)) return `CONVERT(${column} USING binary)`;
  return column;
}

/**
 * SQL for the hash of a row, as a signed 64-bit integer. `more`: further SQL expressions to hash. Their values must not
 * contain `,,`, which separates the columns.
 * The session needs the settings of `inMysqlSnapshot`, which fix how values print, such as the time zone.
 */
export function hashMysqlRow(columns: readonly MysqlColumn[], more: readonly string[] = []): string {
  const hex = hashSql(joinMysqlColumns(columns, more), 16);
  // The base -10 makes CONV give a signed decimal.
  return `CAST(CONV(${hex}, 16, -10) AS SIGNED)`;
}

/**
 * SQL for the bytes that stand for a row. Above `max_allowed_packet` they are empty, and the server only warns. So the query
 * must fail on warnings (`strict-query.ts`).
 */
export function joinMysqlColumns(columns: readonly MysqlColumn[], more: readonly string[] = []): string {
  const fields = [...columns.map(encodeValue), ...more].join(", '', ") || "''";
  // The binary comma keeps the server from converting between character sets.
  return `IFNULL(CONCAT_WS(_binary ',' COLLATE \`binary\`, ${fields}), '')`;
}

/** The arguments of CONCAT_WS for one column. */
function encodeValue(column: MysqlColumn): string {
  const value = selectExactly(column);
  if (plainTypes.test(column.type)) return value;
  if (shortTypes.test(column.type)) return `LENGTH(${value}), ${value}`;
  // Any other value, such as a LONGTEXT or JSON, may be large, so its own hash stands for it.
  return hashSql(value, 32);
}
