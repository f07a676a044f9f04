/**
 * Reads the changed rows out of a WAL record of the heap, as bytes. The record of `INSERT INTO t VALUES (1)` gives
 * `{ action: 'insert', ctid: '(0,1)', tuple }`. A ctid is the address of a row: its page, and its item number there.
 * The offsets are those of the structs in PostgreSQL's heapam_xlog.h and htup_details.h, which the comments name.
 */
import { alignUp, pgPageBytes, walKinds, type WalBlock, type WalRecord } from './wal-records.ts';

export interface HeapTuple {
  readonly columns: number;
  /** A bit is set for each column that has a value. Null: all have one. */
  readonly present: Buffer | null;
  readonly data: Buffer;
}

export interface HeapChange {
  readonly action: 'insert' | 'update' | 'delete';
  /** The new row, or the replica identity of a deleted one. Null: the record lacks it. */
  readonly tuple: HeapTuple | null;
  /** The `ctid` of the new row, and that of the row which an update or a delete removes. */
  readonly ctid?: string;
  readonly formerCtid?: string;
  /** Only if an update leaves out unchanged bytes at either end: the number of those at the start. */
  readonly skipped?: number;
  /** An insert with ON CONFLICT counts only if a later record confirms it. */
  readonly isSpeculative?: boolean;
}

const insertFlags = { speculative: 4 };
/** `super` marks the end of a speculative insert that has failed. */
const deleteFlags = { super: 8 };
/** The new row leaves out a prefix or suffix that equals that of the old one. Two bytes before the row have its length. */
const updateFlags = { prefixFromOld: 0x20, suffixFromOld: 0x40 };

/** The rows that a record changes in the file of its first block. */
export function listHeapChanges(record: WalRecord): readonly HeapChange[] {
  const block = record.blocks[0]!;
  switch (record.kind) {
    case walKinds.insert:
      return [readInsert(record, block)];
    case walKinds.multiInsert:
      return listInserts(record, block);
    case walKinds.update:
    case walKinds.hotUpdate:
      return [readUpdate(record, block)];
    case walKinds.delete:
      return listDeletes(record, block);
    default:
      return [];
  }
}

/** xl_heap_insert has the item number at byte 0, and flags at 2. */
function readInsert({ main }: WalRecord, block: WalBlock): HeapChange {
  const row = readNewRow(block, main.readUInt16LE(0), block.data);
  return { action: 'insert', ...row, isSpeculative: (main[2]! & insertFlags.speculative) !== 0 };
}

/** xl_heap_delete has the item number at byte 4, flags at 7, and the replica identity from 8 on. */
function listDeletes({ main }: WalRecord, block: WalBlock): readonly HeapChange[] {
  if (main[7]! & deleteFlags.super) return [];
  const tuple = readTuple(main.subarray(8));
  return [{ action: 'delete', tuple, formerCtid: `(${block.number},${main.readUInt16LE(4)})` }];
}

/**
 * xl_heap_multi_insert has the number of rows at byte 2, and their item numbers from 4 on, unless the page is new. In the
 * block, each row has 2 bytes of length, 5 of header, and its data.
 */
function listInserts({ main, isFlagged: isNewPage }: WalRecord, block: WalBlock): readonly HeapChange[] {
  const { data } = block;
  let end = 0;
  return Array.from({ length: main.readUInt16LE(2) }, (_, i) => {
    const at = alignUp(end, 2);
    if (data.length > 0) end = at + 7 + data.readUInt16LE(at);
    const item = isNewPage ? i + 1 : main.readUInt16LE(4 + 2 * i);
    return { action: 'insert', ...readNewRow(block, item, data.subarray(at + 2, end)) };
  });
}

/** xl_heap_update has the old item number at byte 4, flags at 7, and the new item number at 12. */
function readUpdate({ main, blocks }: WalRecord, block: WalBlock): HeapChange {
  const flags = block.data.length === 0 ? 0 : main[7]!;
  const prefix = flags & updateFlags.prefixFromOld ? 2 : 0;
  const suffix = flags & updateFlags.suffixFromOld ? 2 : 0;
  const oldBlock = blocks[1] ?? block;
  return {
    action: 'update',
    ...readNewRow(block, main.readUInt16LE(12), block.data.subarray(prefix + suffix)),
    formerCtid: `(${oldBlock.number},${main.readUInt16LE(4)})`,
    ...(prefix + suffix > 0 && { skipped: prefix > 0 ? block.data.readUInt16LE(0) : 0 }),
  };
}

/** A record with an image of the page may have the row only there. */
function readNewRow(block: WalBlock, item: number, logged: Buffer): Pick<HeapChange, 'tuple' | 'ctid'> {
  const ctid = `(${block.number},${item})`;
  if (logged.length > 0) return { ctid, tuple: readTuple(logged) };

  // A line pointer has the row's offset in its low 15 bits, and its length in the high 15. The image lacks the free space.
  const image = block.readImage();
  const pointer = image.readUInt32LE(20 + 4 * item);
  const start = (pointer & 0x7fff) - (pgPageBytes - image.length);
  return { ctid, tuple: readTuple(image.subarray(start + unloggedBytes, start + (pointer >>> 17))) };
}

/** The start of a row's header, which the WAL leaves out. */
const unloggedBytes = 18;

/** The bytes begin with t_infomask2, t_infomask and t_hoff, and then the null bitmap if there is one. */
function readTuple(bytes: Buffer): HeapTuple | null {
  if (bytes.length === 0) return null;
  return {
    columns: bytes.readUInt16LE(0) & 0x7ff,
    present: bytes[2]! & 1 ? bytes.subarray(5) : null,
    data: bytes.subarray(bytes[4]! - unloggedBytes),
  };
}
