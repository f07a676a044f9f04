/**
 * Collects the rows of a MySQL read, and splits them into values, so that the check for stale reads can compare a replica's
 * result with the leader's. In the text protocol each value has its length before it: `01 37 | fb` is the row ('7', NULL).
 * Prepared statements have binary rows, which only the types of the columns can split.
 */
import { addHash, hash48 } from '../../../lib/hash.ts';
import { readLatin1, writeLatin1 } from '../../latin1.ts';
import { defineColumn, showText, type AnswerColumn, type AnswerRow } from '../../reads/compare-answers.ts';
import { maxAnswerBytes } from '../../reads/read.ts';
import { readUtf8 } from '../../utf8.ts';
import { measureMysqlValue, readMysqlValue } from '../parameters.ts';
import { MysqlFields } from '../protocol.ts';

/** The rows of one result, as the server has sent them. */
export interface MysqlRawRows {
  /** The number of columns; 0 if the reply has no result set. */
  readonly width: number;
  readonly rows: readonly Uint8Array[];
}

/** Gets the rows of a read while they pass. */
export class MysqlAnswerNotes implements MysqlRawRows {
  width = 0;
  readonly progress = { hasRows: false };
  readonly rows: Uint8Array[] = [];
  /** A hash of the rows, whatever their order. It shows whether a retry got other rows. */
  digest = 0;
  /** How many more bytes of rows it will keep. Below 0, `rows` is incomplete. */
  room: number;

  /** At the leader, only the digest matters. */
  constructor(keepsRows: boolean) {
    this.room = keepsRows ? maxAnswerBytes : -1;
  }

  add(row: Uint8Array, length: number): void {
    this.progress.hasRows = true;
    this.digest = addHash(this.digest, hash48(readLatin1(row, 0, Math.min(row.length, 0xffff))));
    this.room -= 4 + length;
    if (this.room >= 0) this.rows.push(row);
  }
}

export interface MysqlColumn extends AnswerColumn {
  /** The number of the type, plus 0x8000 if it is unsigned. */
  readonly type: number;
}

const unsignedFlag = 0x20;
const nullValue = 0xfb;

/** `isBinary`: the rows are those of a prepared statement. */
export function readMysqlColumn(definition: Uint8Array, isBinary: boolean): MysqlColumn {
  const fields = new MysqlFields(definition);
  // A definition begins with catalog, database, table alias, table, column alias and column.
  const [, , , table, name] = Array.from({ length: 6 }, () => readUtf8(fields.readBytes()));
  // MariaDB may put more behind the names, so the type and the flags are found from the end.
  fields.at = definition.length - 6;
  const type = fields.readInt(1) | (fields.readInt(2) & unsignedFlag ? 0x8000 : 0);
  const show = (value: string): string | null => {
    const bytes = writeLatin1(value.slice(0, 400));
    const text = isBinary
      ? readMysqlValue(new MysqlFields(bytes), type).replace(/^'(.*)'(…?)$/s, '$1$2')
      : readUtf8(bytes);
    const isBlob = /[^\t\n\r -\uFFFC]/.test(text.slice(0, 40));
    return isBlob ? null : showText(text);
  };
  return { ...defineColumn(name!, table !== '', show), type };
}

/** Each value has one character for each byte. A replica may leave out its definitions, so `columns` are the leader's. */
export function splitMysqlRows(
  { width, rows }: MysqlRawRows,
  columns: readonly MysqlColumn[],
  isBinary: boolean,
): readonly AnswerRow[] {
  return rows.map((row) => {
    // A binary row begins with a zero, and with a bit for each NULL, of which the first two are unused.
    const fields = new MysqlFields(row, isBinary ? 1 + ((width + 9) >> 3) : 0);
    return Array.from({ length: width }, (_, i) => {
      const from = fields.at;
      if (!isBinary) {
        const bytes = fields.readBytes();
        return row[from] === nullValue ? null : readLatin1(bytes);
      }
      const nullBit = i + 2;
      const isNull = (row[1 + (nullBit >> 3)]! & (1 << (nullBit & 7))) !== 0;
      if (width !== columns.length || isNull) return null;
      fields.readBytes(measureMysqlValue(columns[i]!.type));
      // The last value takes the rest of the row, so that every byte is compared even if the replica has other types.
      return readLatin1(row.subarray(from, i === width - 1 ? row.length : fields.at));
    });
  });
}
