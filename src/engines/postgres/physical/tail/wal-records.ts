/**
 * Splits PostgreSQL's WAL files into records. The format is that of xlogrecord.h and xlog_internal.h, on a little-endian
 * machine. A file consists of pages of 8 kB, each with a header, and a record may continue on the next page. A record is:
 *
 *     a header of 24 bytes     length at byte 0, xid at 4, operation at 16, resource manager at 17, checksum at 20
 *     a header for each block  which page of which file it changes, and the sizes of its image and data
 *     the payload              the image and the data of each block, and then the `main` data
 */
import { crc32c } from '../../crc32c.ts';
import { findUnpacker } from './page-images.ts';

export interface WalRecord {
  /** The LSN of its first byte. */
  readonly start: number;
  readonly xid: number;
  /** The resource manager and its operation: see `walKinds`. */
  readonly kind: number;
  /** The highest bit of the operation's byte. Its meaning depends on the resource manager. */
  readonly isFlagged: boolean;
  readonly blocks: readonly WalBlock[];
  readonly main: Buffer;
}

export interface WalBlock {
  readonly database: number;
  readonly file: number;
  readonly number: number;
  readonly data: Buffer;
  /** The page after the change, without its free space. Empty if the record has none. */
  readImage(): Buffer;
}

export const walKinds = {
  changedSettings: 0x060,
  commit: 0x100,
  commitPrepared: 0x130,
  runningTransactions: 0x810,
  multiInsert: 0x950,
  insert: 0xa00,
  delete: 0xa10,
  update: 0xa20,
  truncate: 0xa30,
  hotUpdate: 0xa40,
  confirm: 0xa50,
} as const;

export const pgPageBytes = 8192;
const headerBytes = 24;
const pageFlags = { continues: 1, long: 2 };
const blockFlags = { image: 0x10, sameFile: 0x80 };
const blockIds = { topXid: 252, origin: 253, longMain: 254, shortMain: 255 };

export function alignUp(offset: number, to: number): number {
  return Math.ceil(offset / to) * to;
}

/** Takes consecutive segments, and leaves out the records that a crash has torn. */
export class WalDecoder {
  readonly #major: number;
  /** The record that continues on the next page, and how many of its bytes are missing. */
  #partial: { readonly start: number; readonly parts: Buffer[]; missing: number } | null = null;

  constructor(major: number) {
    this.#major = major;
  }

  *take(segment: Buffer, lsn: number): Generator<WalRecord> {
    for (let at = 0; at + pgPageBytes <= segment.length; at += pgPageBytes) {
      // A page that was never written has zeros, or the address that it had in a recycled file.
      if (Number(segment.readBigUInt64LE(at + 8)) !== lsn + at) return;
      yield* this.#takePage(segment.subarray(at, at + pgPageBytes), lsn + at);
    }
  }

  *#takePage(page: Buffer, lsn: number): Generator<WalRecord> {
    const flags = page.readUInt16LE(2);
    const continuedBytes = flags & pageFlags.continues ? page.readUInt32LE(16) : 0;
    let at = flags & pageFlags.long ? 40 : 24;
    // Skip the rest of a record whose start was not seen, and forget a record that this page does not continue.
    if (this.#partial?.missing !== continuedBytes) {
      this.#partial = null;
      at = alignUp(at + continuedBytes, 8);
    }

    while (at < pgPageBytes) {
      if (this.#partial === null && page.readUInt32LE(at) < headerBytes) return;
      const open = (this.#partial ??= { start: lsn + at, parts: [], missing: page.readUInt32LE(at) });
      const part = page.subarray(at, at + open.missing);
      open.parts.push(part);
      open.missing -= part.length;
      if (open.missing > 0) return;

      this.#partial = null;
      at = alignUp(at + part.length, 8);
      const bytes = open.parts.length === 1 ? part : Buffer.concat(open.parts);
      if (!hasRightChecksum(bytes)) return;
      yield decodeRecord(bytes, open.start, this.#major);
    }
  }
}

function decodeRecord(bytes: Buffer, start: number, major: number): WalRecord {
  let at = headerBytes;
  const read = (size: number): number => {
    at += size;
    return bytes.readUIntLE(at - size, size);
  };

  // The headers end where only the payload that they have announced is left.
  const heads = [];
  let payload = 0;
  let database = 0;
  let file = 0;
  while (at + payload < bytes.length) {
    const id = read(1);
    if (id >= blockIds.longMain) payload += read(id === blockIds.shortMain ? 1 : 4);
    else if (id >= blockIds.topXid) read(id === blockIds.origin ? 2 : 4);
    else {
      const flags = read(1);
      const dataBytes = read(2);
      // An image has its length, the offset of the page's free space, and flags.
      const [imageBytes, , imageFlags] = flags & blockFlags.image ? [read(2), read(2), read(1)] : [0, 0, 0];
      const unpack = findUnpacker(imageFlags, major);
      // The length of the free space follows.
      if (unpack !== null && imageFlags & 1) read(2);
      if (!(flags & blockFlags.sameFile)) {
        read(4); // The tablespace.
        database = read(4);
        file = read(4);
      }
      heads.push({ database, file, number: read(4), dataBytes, imageBytes, unpack });
      payload += imageBytes + dataBytes;
    }
  }

  const cut = (size: number): Buffer => {
    at += size;
    return bytes.subarray(at - size, at);
  };
  const blocks = heads.map((head): WalBlock => {
    const [image, data] = [cut(head.imageBytes), cut(head.dataBytes)];
    return {
      database: head.database,
      file: head.file,
      number: head.number,
      data,
      readImage: () => head.unpack?.(image) ?? image,
    };
  });
  const kind = bytes.readUInt16LE(16) & 0xff70;
  return {
    start,
    xid: bytes.readUInt32LE(4),
    kind,
    isFlagged: bytes[16]! >= 0x80,
    blocks,
    main: bytes.subarray(at),
  };
}

/** The transaction that a record commits, and its subtransactions that were not rolled back. */
export function listCommittedXids(
  { kind, xid, main, isFlagged }: WalRecord,
  major: number,
): readonly number[] {
  if (kind !== walKinds.commit && kind !== walKinds.commitPrepared) return [];

  // xl_xact_commit: 8 bytes of time, flags that say which parts follow, and those parts. A list begins with its length.
  const has = { database: 1, children: 2, files: 4, invalidations: 8, statistics: 0x100 };
  const parts = isFlagged ? main.readUInt32LE(8) : 0;
  let at = parts & has.database ? 20 : 12;
  const cutList = (part: number, itemBytes: number): Buffer => {
    if (!(parts & part)) return Buffer.alloc(0);
    const start = at + 4;
    at = start + itemBytes * main.readUInt32LE(at);
    return main.subarray(start, at);
  };
  const list = cutList(has.children, 4);
  const children = Array.from({ length: list.length / 4 }, (_, i) => list.readUInt32LE(4 * i));
  if (kind === walKinds.commit) return [xid, ...children];

  // COMMIT PREPARED has the xid of the prepared transaction after three more lists.
  cutList(has.files, 12);
  cutList(has.statistics, major >= 18 ? 16 : 12);
  cutList(has.invalidations, 16);
  return [main.readUInt32LE(at), ...children];
}

/** The server has started with `wal_level=minimal`. With the flag, the same kind is a part of a checkpoint. */
export function beginsMinimalLevel({ kind, isFlagged, main }: WalRecord): boolean {
  return kind === walKinds.changedSettings && !isFlagged && main.readUInt32LE(20) === 0;
}

function hasRightChecksum(record: Buffer): boolean {
  return crc32c(record.subarray(0, 20), crc32c(record.subarray(headerBytes))) === record.readInt32LE(20);
}
