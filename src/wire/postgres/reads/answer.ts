/**
 * Parses the result of a PostgreSQL read into columns and rows, so that the check for stale reads can compare a replica's
 * result with the leader's. It uses RowDescription (type T), DataRow (D) and CopyData (d), and skips all other messages.
 */
import { readLatin1, writeLatin1 } from '../../latin1.ts';
import { defineColumn, showText, type AnswerColumn } from '../../reads/compare-answers.ts';
import { decodePgText, pgHeaderBytes, readPgDataRow, readPgInt, slicePgText } from '../messages.ts';

export interface PgRawAnswer {
  readonly columns: readonly AnswerColumn[];
  /** Each value has one character for each byte, because it may be binary. */
  readonly rows: readonly (readonly (string | null)[])[];
}

/** Reads the complete replies to one statement. Each line of a COPY is a row with one column. */
export function readPgAnswer(bytes: Uint8Array): PgRawAnswer {
  let columns: readonly AnswerColumn[] = [{ name: 'a line', isStored: false, show: () => null }];
  const rows: (string | null)[][] = [];
  for (let at = 0; at < bytes.length;) {
    const message = bytes.subarray(at, at + 1 + readPgInt(bytes, at + 1));
    const type = String.fromCharCode(message[0]!);
    if (type === 'T') columns = readColumns(message);
    else if (type === 'D') rows.push(readPgDataRow(message, 'LATIN1'));
    else if (type === 'd') rows.push([readLatin1(message.subarray(pgHeaderBytes))]);
    at += message.length;
  }
  return { columns, rows };
}

/** After its name, a column has 18 bytes: its table at 0, its type at 6, and its format at 16. */
function readColumns(message: Uint8Array): readonly AnswerColumn[] {
  const columns: AnswerColumn[] = [];
  for (let at = pgHeaderBytes + 2; at < message.length;) {
    const bytes = slicePgText(message, at);
    const name = decodePgText(bytes);
    at += bytes.length + 1;
    const tableOid = readPgInt(message, at);
    const typeOid = readPgInt(message, at + 6);
    const isText = message[at + 17] === 0;
    columns.push(defineColumn(name, tableOid !== 0, isText ? showPgText : showByBinaryType[typeOid]));
    at += 18;
  }
  return columns;
}

/** By OID: `bigint`, `smallint`, `integer`, `text` and `varchar`. Other binary values are not shown. */
const showByBinaryType: Readonly<Record<number, AnswerColumn['show']>> = {
  20: showInteger,
  21: showInteger,
  23: showInteger,
  25: showPgText,
  1043: showPgText,
};

function showInteger(value: string): string {
  const unsigned = writeLatin1(value).reduce((sum, byte) => sum * 256n + BigInt(byte), 0n);
  return String(BigInt.asIntN(8 * value.length, unsigned));
}

function showPgText(value: string): string {
  return showText(decodePgText(writeLatin1(value.slice(0, 400))));
}

/**
 * Hashes the rows of each result while they stream by, so that the check can tell whether a retry got other rows. The
 * digest is the sum of the hashes of the rows, so their order does not count.
 */
export class PgRowDigest {
  /** The digest of the last result that has ended. */
  last = 0;
  #sum = 0;
  #row = 0;

  /** `bytes` are a piece of a message of this type. `isEnd`: they complete it. */
  add(type: string, bytes: Uint8Array, isEnd: boolean): void {
    if (type === 'D' || type === 'd') {
      for (const byte of bytes) this.#row = Math.imul(this.#row ^ (this.#row >>> 15) ^ byte, 0x9e_37_79_b1);
      if (!isEnd) return;
      this.#sum = (this.#sum + this.#row) >>> 0;
      this.#row = 0;
    } else if (isEnd && 'CsE'.includes(type)) {
      // CommandComplete, PortalSuspended and ErrorResponse end a result.
      this.last = this.#sum;
      this.#sum = 0;
    }
  }
}
