import { shortenToCells } from '../../../lib/cells.ts';
import type { AnswerColumn } from '../../reads/compare-answers.ts';
import {
  decodePgText,
  pgHeaderBytes,
  readPgDataRow,
  readPgInt,
  slicePgText,
  spellPgBytes,
} from '../messages.ts';

export interface PgRawAnswer {
  readonly columns: readonly AnswerColumn[];
  /** With one character for each byte, because values may be binary. */
  readonly rows: readonly (readonly (string | null)[])[];
}

/** Reads the complete replies to one statement. Each line of a COPY is a row with one column. */
export function readPgAnswer(bytes: Uint8Array): PgRawAnswer {
  let columns: readonly AnswerColumn[] = [{ name: 'a line', show: () => null }];
  const rows: (string | null)[][] = [];
  for (let at = 0; at < bytes.length;) {
    const message = bytes.subarray(at, at + 1 + readPgInt(bytes, at + 1));
    const type = String.fromCharCode(message[0]!);
    if (type === 'T') columns = readColumns(message);
    else if (type === 'D') rows.push(readPgDataRow(message, 'LATIN1'));
    else if (type === 'd') rows.push([spellPgBytes(message.subarray(pgHeaderBytes))]);
    at += message.length;
  }
  return { columns, rows };
}

/** After its name, a column has 18 bytes, which end with its format. */
function readColumns(message: Uint8Array): readonly AnswerColumn[] {
  const columns: AnswerColumn[] = [];
  for (let at = pgHeaderBytes + 2; at < message.length;) {
    const bytes = slicePgText(message, at);
    const name = decodePgText(bytes);
    at += bytes.length + 1 + 18;
    const isShown = message[at - 1] === 0 && !/passw|secret|token/i.test(name);
    columns.push({ name, show: isShown ? showText : () => null });
  }
  return columns;
}

function showText(value: string): string {
  const bytes = Uint8Array.from(value.slice(0, 400), (char) => char.charCodeAt(0));
  return shortenToCells(decodePgText(bytes), 40) || "''";
}
