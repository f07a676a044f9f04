/**
 * Reads the binary parameters of MySQL's prepared statements, and formats them as literals for reports: the INT `07 00 00
 * 00` as `7`, and a string as `'Ann'`. COM_STMT_EXECUTE has these fields:
 *
 *     command, id, flags, iterations (10 bytes) | a bit for each NULL | 1 if types follow | u16 type of each | values
 *
 * With query attributes, a count precedes the bits, each type has a name, and the attributes follow the parameters.
 */
import { spellingLimits } from '../../statements/commit-values.ts';
import { ByteBuffer } from '../buffers.ts';
import { readUtf8 } from '../utf8.ts';
import { quoteParameter } from '../wording.ts';
import { mysqlCommands, MysqlFields } from './protocol.ts';
import type { MysqlStatement } from './statement.ts';

/** A statement that the server has prepared. */
export interface MysqlPrepared {
  readonly statement: MysqlStatement;
  /** Its whole text, if it was prepared under the check for stale reads. */
  readonly sql: Uint8Array | null;
  readonly parameterCount: number;
  /** A client may leave the types out if they are those of the last use. The high byte marks an unsigned number. */
  types: readonly number[];
  /** The parameters whose values have come in messages of their own. */
  readonly longData: Set<number>;
}

/** By the number of the type. */
const integerBytes: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };
const types = { float: 4, double: 5, null: 6, timestamp: 7, date: 10, time: 11, dateTime: 12 };
const fixedBytes: typeof integerBytes = {
  ...integerBytes,
  [types.float]: 4,
  [types.double]: 8,
  [types.null]: 0,
};
const maxValues = 10_000;

/** The index at which the text of a COM_QUERY begins, behind its query attributes. */
export function skipMysqlAttributes(payload: Uint8Array): number {
  const fields = new MysqlFields(payload, 1);
  const count = fields.readLength();
  fields.readLength();
  readValues(fields, count, true, { types: [], longData: new Set() });
  return fields.at;
}

/** The values with which a payload runs a prepared statement, as literals. MariaDB's bulk command has those of all its rows. */
export function readMysqlParameters(
  payload: Uint8Array,
  prepared: MysqlPrepared,
  hasAttributes: boolean,
): readonly string[] {
  const { parameterCount } = prepared;
  if (parameterCount === 0) return [];
  if (payload[0] === mysqlCommands.executeBulk) return readBulk(new MysqlFields(payload, 5), prepared);
  const fields = new MysqlFields(payload, 10);
  const count = hasAttributes ? fields.readLength() : parameterCount;
  return readValues(fields, count, hasAttributes, prepared).slice(0, parameterCount);
}

/**
 * Builds the end of a COM_STMT_EXECUTE with the same values, so that the leader can repeat a read: always with types, and without
 * attributes. Null if the payload does not have all values. Call it after `readMysqlParameters`, which records the types.
 */
export function copyMysqlBinding(
  payload: Uint8Array,
  { parameterCount, types: knownTypes, longData }: MysqlPrepared,
  hasAttributes: boolean,
): Uint8Array | null {
  const binding = new ByteBuffer();
  if (parameterCount === 0) return binding.take();
  if (payload[0] !== mysqlCommands.execute || longData.size > 0 || knownTypes.length < parameterCount)
    return null;
  const fields = new MysqlFields(payload, 10);

  const count = Math.min(0xffff, hasAttributes ? fields.readLength() : parameterCount);
  const nulls = fields.readBytes(Math.ceil(count / 8));
  if (fields.readInt(1) === 1) readTypes(fields, count, hasAttributes);

  binding.add(nulls.subarray(0, Math.ceil(parameterCount / 8)));
  binding.add(Uint8Array.of(1));
  const from = fields.at;
  for (const [i, type] of knownTypes.slice(0, parameterCount).entries()) {
    binding.add(Uint8Array.of(type, type >> 8));
    if (!isNull(nulls, i)) fields.readBytes(measureMysqlValue(type));
  }
  binding.add(payload.subarray(from, fields.at));
  return binding.take();
}

function isNull(nulls: Uint8Array, index: number): boolean {
  return (nulls[index >> 3]! & (1 << (index & 7))) !== 0;
}

/** The bytes of a binary value; undefined if it begins with its length. */
export function measureMysqlValue(typeAndSign: number): number | undefined {
  return fixedBytes[typeAndSign & 0xff];
}

function readValues(
  fields: MysqlFields,
  count: number,
  hasNames: boolean,
  known: Pick<MysqlPrepared, 'types' | 'longData'>,
): readonly string[] {
  if (count === 0 || count > 0xffff) return [];
  const nulls = fields.readBytes(Math.ceil(count / 8));
  if (fields.readInt(1) === 1) known.types = readTypes(fields, count, hasNames);
  return known.types.map((type, i) => {
    if (known.longData.has(i)) return '…';
    return isNull(nulls, i) ? 'null' : readMysqlValue(fields, type);
  });
}

/** The flag 0x80 says that types follow. Before each value is an indicator: 0 for a value, 1 for NULL. */
function readBulk(fields: MysqlFields, prepared: MysqlPrepared): readonly string[] {
  if (fields.readInt(2) & 0x80) prepared.types = readTypes(fields, prepared.parameterCount, false);
  const values: string[] = [];
  while (!fields.isAtEnd && values.length < maxValues && prepared.types.length > 0)
    for (const type of prepared.types) {
      const indicator = fields.readInt(1);
      values.push(indicator === 0 ? readMysqlValue(fields, type) : indicator === 1 ? 'null' : 'default');
    }
  return values;
}

function readTypes(fields: MysqlFields, count: number, hasNames: boolean): readonly number[] {
  return Array.from({ length: count }, () => {
    const type = fields.readInt(2);
    if (hasNames) fields.readBytes();
    return type;
  });
}

/** A binary value as a literal. */
export function readMysqlValue(fields: MysqlFields, typeAndSign: number): string {
  const type = typeAndSign & 0xff;
  const size = integerBytes[type];
  if (size !== undefined) {
    const value = fields.readBytes(size).reduceRight((all, byte) => (all << 8n) | BigInt(byte), 0n);
    return String(typeAndSign & 0x8000 ? value : BigInt.asIntN(8 * size, value));
  }
  if (type === types.float || type === types.double) {
    const bytes = new Uint8Array(8);
    bytes.set(fields.readBytes(fixedBytes[type]));
    const view = new DataView(bytes.buffer);
    return String(type === types.float ? view.getFloat32(0, true) : view.getFloat64(0, true));
  }
  if (type === types.null) return 'null';
  const all = fields.readBytes();
  if ([types.timestamp, types.date, types.time, types.dateTime].includes(type))
    return `'${formatTime(new MysqlFields(all), type)}'`;
  const bytes = all.subarray(0, spellingLimits.valueBytes);
  const text = readUtf8(bytes);
  // Drivers send texts and blobs with the same types.
  const isText = !/[^\t\n\r -\uFFFC]/.test(text);
  return quoteParameter(bytes, text, !isText) + (bytes.length < all.length ? '…' : '');
}

/** Without the fraction of a second. */
function formatTime(fields: MysqlFields, type: number): string {
  const read = (size = 1): string => String(fields.readInt(size)).padStart(2, '0');
  const day =
    type === types.time
      ? `${fields.readInt(1) ? '-' : ''}${fields.readInt(4)}`
      : `${read(2)}-${read()}-${read()}`;
  return type === types.date ? day : `${day} ${read()}:${read()}:${read()}`;
}
