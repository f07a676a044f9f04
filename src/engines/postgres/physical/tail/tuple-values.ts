/**
 * Decodes a row of PostgreSQL from its stored bytes into text, without a server. For the columns `id int, name text`, the
 * bytes `01 00 00 00 09 41 6e 6e` give `{ id: '1', name: 'Ann' }`. A column is listed as `unread` if its type has no printer
 * here, or if its value is compressed or in a TOAST table.
 */
import { isAscii, isUtf8 } from 'node:buffer';
import type { DroppedRow } from '../../../../model/dropped-rows.ts';
import type { HeapTuple } from './heap-changes.ts';
import { alignUp } from './wal-records.ts';

export interface StoredColumn {
  /** Null for a dropped column. */
  readonly name: string | null;
  readonly type: number;
  /** -1: each value has its length in front. */
  readonly bytes: number;
  /** The letter of `pg_attribute.attalign`. */
  readonly align: string;
  /** The server computes the value for each read, and stores a null. */
  readonly isVirtual: boolean;
  /** The `ctid` of its row in `pg_attribute`. */
  readonly ctid: string | undefined;
}

export interface StoredTypes {
  /** By oid: the name of the function that prints a type, such as `int4out`. A domain has that of its base. */
  readonly outputs: Readonly<Record<number, string>>;
  /** The values of enums, by oid. */
  labels: Readonly<Record<number, string>> | null;
  /** The encoding of the database, such as `UTF8`. */
  readonly encoding: string;
}

const alignments: Readonly<Record<string, number>> = { c: 1, s: 2, i: 4, d: 8 };

export function decodeTuple(
  { columns: stored, present, data }: HeapTuple,
  columns: readonly StoredColumn[],
  types: StoredTypes,
): Pick<DroppedRow, 'values' | 'unread'> {
  const values: [string, string | null][] = [];
  const unread: string[] = [];
  let at = 0;
  for (let i = 0; i < stored && columns[i] !== undefined; i += 1) {
    const column = columns[i]!;
    // Null is SQL's NULL, and undefined means that the value cannot be read.
    let text: string | null | undefined = column.isVirtual ? undefined : null;
    const hasValue = present === null || (present[i >> 3]! & (1 << (i & 7))) !== 0;
    if (hasValue) {
      const { value, end } = cutValue(data, at, column);
      text = value === null ? undefined : printers.get(types.outputs[column.type] ?? '')?.(value, types);
      at = end;
    }
    if (column.name === null) continue;
    if (text === undefined) unread.push(column.name);
    else values.push([column.name, text]);
  }
  return { values: Object.fromEntries(values), ...(unread.length > 0 && { unread }) };
}

/** The value is null if it is compressed, or in a TOAST table. */
function cutValue(
  data: Buffer,
  from: number,
  { bytes, align }: StoredColumn,
): { readonly value: Buffer | null; readonly end: number } {
  // A short value has a header of one byte, and no padding.
  const at = bytes < 0 && data[from] !== 0 ? from : alignUp(from, alignments[align]!);
  if (bytes >= 0) return { value: data.subarray(at, at + bytes), end: at + bytes };

  // A value of variable length (varlena) has its kind in the low bits of its first byte.
  const first = data.readUInt8(at);
  const isToastPointer = first === 1;
  if (isToastPointer) return { value: null, end: at + 18 };
  const isShort = (first & 1) === 1;
  const isCompressed = (first & 3) === 2;
  const end = at + (isShort ? first >> 1 : data.readUInt32LE(at) >>> 2);
  return { value: isCompressed ? null : data.subarray(at + (isShort ? 1 : 4), end), end };
}

type Printer = (value: Buffer, types: StoredTypes) => string | undefined;

export function printPgName(value: Buffer): string {
  return value.toString('utf8', 0, value.indexOf(0));
}

const dayMicros = 86_400_000_000n;
const textOutputs = ['textout', 'varcharout', 'bpcharout', 'charout', 'citextout', 'json_out', 'xml_out'];

const printers = new Map(
  Object.entries<Printer>({
    ...Object.fromEntries(textOutputs.map((name) => [name, printText])),
    nameout: printPgName,
    boolout: (value) => String(value[0] === 1),
    int2out: (value) => String(value.readInt16LE()),
    int4out: (value) => String(value.readInt32LE()),
    int8out: (value) => String(value.readBigInt64LE()),
    oidout: (value) => String(value.readUInt32LE()),
    float4out: (value) => printReal(value.readFloatLE()),
    float8out: (value) => String(value.readDoubleLE()),
    numeric_out: printNumeric,
    byteaout: (value) => `\\x${value.toString('hex')}`,
    uuid_out: (value) => value.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
    enum_out: (value, { labels }) => labels?.[value.readUInt32LE()],
    date_out: (value) => printTime(BigInt(value.readInt32LE()) * dayMicros)?.slice(0, 10),
    time_out: (value) =>
      value.readBigInt64LE() === dayMicros ? '24:00:00' : printTime(value.readBigInt64LE())?.slice(11),
    timestamp_out: (value) => printTime(value.readBigInt64LE()),
    timestamptz_out: (value) => printTime(value.readBigInt64LE())?.concat('+00'),
  }),
);

function printText(value: Buffer, { encoding }: StoredTypes): string | undefined {
  return (encoding === 'UTF8' ? isUtf8 : isAscii)(value) ? value.toString() : undefined;
}

/** The fewest digits that mean the same 32 bits. */
function printReal(real: number): string {
  const rounded = [6, 7, 8, 9].map((digits) => Number(real.toPrecision(digits)));
  return String(rounded.find((candidate) => Math.fround(candidate) === real) ?? real);
}

/** PostgreSQL counts microseconds from the year 2000. */
function printTime(micros: bigint): string | undefined {
  const fraction = ((micros % 1_000_000n) + 1_000_000n) % 1_000_000n;
  const time = new Date(Date.UTC(2000, 0) + Number((micros - fraction) / 1000n));
  if (!(time.getUTCFullYear() >= 1 && time.getUTCFullYear() <= 9999)) return undefined;
  const digits = `.${String(fraction).padStart(6, '0')}`.replace(/\.?0*$/, '');
  return `${time.toISOString().slice(0, 19).replace('T', ' ')}${digits}`;
}

/**
 * The format of numeric.c. The digits have the base 10,000, `weight` is the exponent of the first, and `scale` the number of
 * decimal places: 12345.6 has the digits 1, 2345, 6000, the weight 1 and the scale 1.
 */
function printNumeric(value: Buffer): string | undefined {
  const head = value.readUInt16LE();
  if (head >= 0xc000) return { 0xc000: 'NaN', 0xd000: 'Infinity', 0xf000: '-Infinity' }[head];
  const { sign, scale, weight, start } =
    head & 0x8000 // The short header.
      ? { sign: head & 0x2000, scale: (head >> 7) & 0x3f, weight: (head & 0x3f) - (head & 0x40), start: 2 }
      : { sign: head & 0x4000, scale: head & 0x3fff, weight: value.readInt16LE(2), start: 4 };
  const printDigits = (first: number, count: number): string => {
    let text = '';
    for (let i = first; i < first + count; i += 1) {
      const at = start + 2 * i;
      const digit = at >= start && at < value.length ? value.readUInt16LE(at) : 0;
      text += String(digit).padStart(4, '0');
    }
    return text;
  };
  const whole = printDigits(0, weight + 1).replace(/^0+/, '') || '0';
  const fraction = printDigits(weight + 1, Math.ceil(scale / 4)).slice(0, scale);
  return `${sign ? '-' : ''}${whole}${fraction && `.${fraction}`}`;
}
