/** The format is that of heapam_xlog.h and htup_details.h. */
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

/** The rows that a record changes in the file of its first block. */
export function listHeapChanges(record: WalRecord): readonly HeapChange[] {
  const { kind, main } = record;
  const block = record.blocks[0]!;
  switch (kind) {
    case walKinds.insert:
      return [
        {
          action: 'insert',
          ...readNewRow(block, main.readUInt16LE(0), block.data),
          isSpeculative: (main[2]! & 4) !== 0,
        },
      ];
    case walKinds.multiInsert:
      return listInserts(record, block);
    case walKinds.update:
    case walKinds.hotUpdate:
      return [readUpdate(record, block)];
    case walKinds.delete:
      // This flag marks the end of a speculative insert that has failed.
      return main[7]! & 8
        ? []
        : [
            {
              action: 'delete',
              tuple: readTuple(main.subarray(8)),
              formerCtid: `(${block.number},${main.readUInt16LE(4)})`,
            },
          ];
    default:
      return [];
  }
}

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

function readUpdate({ main, blocks }: WalRecord, block: WalBlock): HeapChange {
  const flags = block.data.length === 0 ? 0 : main[7]!;
  const [prefix, suffix] = [flags & 0x20 ? 2 : 0, flags & 0x40 ? 2 : 0];
  return {
    action: 'update',
    ...readNewRow(block, main.readUInt16LE(12), block.data.subarray(prefix + suffix)),
    formerCtid: `(${(blocks[1] ?? block).number},${main.readUInt16LE(4)})`,
    ...(prefix + suffix > 0 && { skipped: prefix > 0 ? block.data.readUInt16LE(0) : 0 }),
  };
}

/** A record with an image of the page may have the row only there. */
function readNewRow(block: WalBlock, item: number, logged: Buffer): Pick<HeapChange, 'tuple' | 'ctid'> {
  const ctid = `(${block.number},${item})`;
  if (logged.length > 0) return { ctid, tuple: readTuple(logged) };
  const image = block.readImage();
  const pointer = image.readUInt32LE(20 + 4 * item);
  const start = (pointer & 0x7fff) - (pgPageBytes - image.length);
  return { ctid, tuple: readTuple(image.subarray(start + unloggedBytes, start + (pointer >>> 17))) };
}

/** The start of a row's header, which the WAL leaves out. */
const unloggedBytes = 18;

function readTuple(bytes: Buffer): HeapTuple | null {
  if (bytes.length === 0) return null;
  return {
    columns: bytes.readUInt16LE(0) & 0x7ff,
    present: bytes[2]! & 1 ? bytes.subarray(5) : null,
    data: bytes.subarray(bytes[4]! - unloggedBytes),
  };
}
