import { addHash, hash48 } from '../../../lib/hash.ts';
import { readLatin1, writeLatin1 } from '../../latin1.ts';
import { defineColumn, showText, type AnswerColumn, type AnswerRow } from '../../reads/compare-answers.ts';
import { maxAnswerBytes } from '../../reads/read.ts';
import { readUtf8 } from '../../utf8.ts';
import { measureMysqlValue, readMysqlValue } from '../parameters.ts';
import { MysqlFields } from '../protocol.ts';

/** The rows of one answer, as the server has sent them. */
export interface MysqlRawRows {
  /** 0 if the answer has no result set. */
  readonly width: number;
  readonly rows: readonly Uint8Array[];
}

/** Gets the rows of a read while they pass. */
export class MysqlAnswerNotes implements MysqlRawRows {
  width = 0;
  readonly progress = { hasRows: false };
  readonly rows: Uint8Array[] = [];
  /** The order of the rows does not count. */
  digest = 0;
  /** Below 0, `rows` is incomplete. */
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
  /** As that of a parameter. */
  readonly type: number;
}

const unsignedFlag = 0x20;
const nullValue = 0xfb;

/** `isBinary`: the rows are those of a prepared statement. */
export function readMysqlColumn(definition: Uint8Array, isBinary: boolean): MysqlColumn {
  const fields = new MysqlFields(definition);
  const [, , , table, name] = Array.from({ length: 6 }, () => readUtf8(fields.readBytes()));
  // MariaDB may put more behind the names.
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
      if (width !== columns.length || row[1 + ((i + 2) >> 3)]! & (1 << ((i + 2) & 7))) return null;
      fields.readBytes(measureMysqlValue(columns[i]!.type));
      // If the replica has other types, no byte may go unseen.
      return readLatin1(row.subarray(from, i === width - 1 ? row.length : fields.at));
    });
  });
}
