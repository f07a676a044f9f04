import type { ColumnValue } from '../../replication/log/entry.ts';
import type { StatementResult } from '../../replication/sql/tables.ts';
import type { Style } from '../../lib/style.ts';
import { table, type TableCell } from './table.ts';
import { escapeControls } from '../../lib/controls.ts';

/** A table for each statement that returns rows. */
export function formatResults(statements: readonly StatementResult[], style: Style): readonly string[] {
  return statements
    .filter(({ columns }) => columns.length > 0)
    .map(({ columns, rows, more }) => {
      const numeric = [...columns.keys()].filter(
        (i) =>
          rows.some((row) => isNumber(row[i]!)) && rows.every((row) => row[i] === null || isNumber(row[i]!)),
      );
      const cells = rows.map((row) => row.map(cellOf));
      const cut = `\n${style.caution('more rows follow')}: use LIMIT and OFFSET to read them`;
      return table(columns.map(escapeControls), cells, style, numeric) + (more ? cut : '');
    });
}

function isNumber(value: ColumnValue): boolean {
  return typeof value === 'number' || (typeof value === 'object' && value !== null && !('blob' in value));
}

/** A text has quotes only if it would look like another value, or like none. */
function cellOf(value: ColumnValue): TableCell {
  if (value === null) return { text: 'NULL', paint: 'dim' };
  const isPlain = typeof value === 'string' && !/^(NULL$|x?'|\s|$)|\s$/.test(value);
  return isPlain ? escapeControls(value) : formatLiteral(value);
}

/** The value as SQL writes it, so that 1, 1.0 and '1' differ. */
export function formatLiteral(value: ColumnValue): string {
  if (value === null) return 'NULL';
  if (typeof value === 'string') return `'${escapeControls(value).replaceAll("'", "''")}'`;
  if (typeof value === 'number') return String(value);
  if ('blob' in value) return `x'${Buffer.from(value.blob, 'base64').toString('hex')}'`;
  if ('integer' in value) return value.integer;
  return /^-?\d+$/.test(value.real) ? `${value.real}.0` : value.real;
}

export function formatSqlWarnings(warnings: readonly string[], style: Style): readonly string[] {
  return warnings.map((warning) => `${style.caution('warning:')} ${escapeControls(warning)}`);
}
