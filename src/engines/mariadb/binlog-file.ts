/**
 * Reads the events of a MariaDB binary log as bytes, to check the rows that a failover has dropped: which transaction an
 * event belongs to, and whether replab can read it. An event of an unknown type makes the dropped rows "not known".
 */
import { inflateSync } from 'node:zlib';
import { listBinlogEvents, type BinlogEvent } from '../mysql-family/binlog-file.ts';
import type { Gtid } from './gtid.ts';

export const eventTypes = { tableMap: 19, gtid: 162, encryption: 164, compressedUpdate: 167 } as const;
/** The types that MariaDB 10 and 11 write: statements with their context, LOAD DATA, rows, XA, and its own from 160 on. */
const knownTypes = new Set([
  2, 3, 4, 5, 9, 11, 13, 14, 15, 16, 17, 18, 19, 23, 24, 25, 38, 160, 161, 162, 163, 165, 166, 167, 168,
]);
const compressedRowTypes = new Set([166, 167, 168]);
const incidentType = 26;
/** TIMESTAMP, TIME and DATETIME without `mysql56_temporal_format`. The log does not say how many bytes they have. */
const oldTimeTypes = new Set([7, 11, 12]);
/** A table map and a rows event both begin with the table's id and two bytes of flags. */
const tableIdBytes = 8;

/** Each event with the GTID of the transaction that began last. It ends after the event with which encryption begins. */
export function* listMariaEvents(file: Buffer): Generator<BinlogEvent & { readonly gtid: Gtid | null }> {
  let gtid: Gtid | null = null;
  for (const event of listBinlogEvents(file)) {
    const { type, server, body } = event;
    if (type === eventTypes.gtid)
      gtid = { domain: body.readUInt32LE(8), server, sequence: Number(body.readBigUInt64LE(0)) };
    yield { ...event, gtid };
    if (type === eventTypes.encryption) return;
  }
}

/** What keeps replab from reading an event of a transaction; null if nothing does. */
export function describeUnreadable({ type, body }: BinlogEvent): string | null {
  if (type === incidentType) return 'a gap, where the server could not log a change';
  if (!knownTypes.has(type)) return `an event of the unknown type ${type}`;
  if (type !== eventTypes.tableMap) return null;

  // A table map goes on with the names of the database and the table, and a type for each column. Each name has a byte of
  // length before it, and a zero after it.
  const tableNameAt = tableIdBytes + body[tableIdBytes]! + 2;
  const { count, end } = readColumnCount(body, tableNameAt + body[tableNameAt]! + 2);
  return body.subarray(end, end + count).some((column) => oldTimeTypes.has(column))
    ? 'times in the format of mysql56_temporal_format=OFF'
    : null;
}

/** The bytes of an event that contain its values, also with `log_bin_compress`. */
export function readPlainBytes({ type, body }: BinlogEvent): Buffer {
  if (!compressedRowTypes.has(type)) return body;
  const { count, end } = readColumnCount(body, tableIdBytes);
  // Each image of a row has a bitmap of its columns. The next byte says how many bytes the plain length takes.
  const packed = end + Math.ceil(count / 8) * (type === eventTypes.compressedUpdate ? 2 : 1);
  return inflateSync(body.subarray(packed + 1 + (body[packed]! % 8)));
}

/** A length-encoded integer: one byte below 251, or else a marker and two bytes. */
function readColumnCount(body: Buffer, at: number): Record<'count' | 'end', number> {
  return body[at]! < 251
    ? { count: body[at]!, end: at + 1 }
    : { count: body.readUInt16LE(at + 1), end: at + 3 };
}
