import type { NodeResult, TableDiff } from '../../../cluster/client/diff-cluster.ts';
import type { Row } from '../../../replication/entry.ts';
import { formatLiteral } from '../shared/sql-text.ts';
import type { Style } from '../style.ts';
import { table, type TableCell } from '../shared/table.ts';
import { shortenToCells } from '../../../lib/cells.ts';
import { escapeControls } from '../../../lib/controls.ts';

const shownCells = 60;

/** The differences in tables, with at most `limit` for each node. Empty if there are none. */
export function tabulateTableDiffs(
  nodes: readonly NodeResult[],
  { limit, referenceTitle }: { readonly limit: number; readonly referenceTitle: string },
  style: Style,
): readonly string[] {
  const rows = nodes.flatMap((result): TableCell[][] => {
    const diffs = (result.state === 'unknown' ? null : result.tables) ?? [];
    const shown = diffs.slice(0, limit).flatMap(describeDiff);
    const more = diffs.length > limit ? [[`and ${diffs.length - limit} more`]] : [];
    return [...shown, ...more].map((cells) => [{ text: result.node, paint: 'bold' }, ...cells]);
  });
  const head = ['NODE', 'TABLE', 'KEY', 'COLUMN', referenceTitle, 'NODE HAS'];
  return rows.length === 0 ? [] : [table(head, rows, style)];
}

/** One line for each column whose values differ, or one line for another difference. */
function describeDiff({ table: name, kind, key, columns, reference, node }: TableDiff): readonly string[][] {
  const line = (column: string, ...sides: readonly string[]): string[] =>
    [name, key === null ? '-' : describeRow(key), column, ...sides].map((cell) =>
      shortenToCells(escapeControls(cell), shownCells),
    );
  if (kind === 'values')
    return columns.map((column) =>
      line(column, formatLiteral(reference![column]!), formatLiteral(node![column]!)),
    );
  if (kind === 'definition') {
    // These texts are not shortened, because they may differ only at their ends.
    const texts = [reference, node].map(
      (one) => (one?.['definition'] as string | undefined) ?? 'no such definition',
    );
    return [[...line(columns[0] ?? '-'), ...texts.map((text) => escapeControls(text))]];
  }
  if (kind === 'primary-key')
    return [line(columns.join(', ') || '-', 'another primary key', 'this primary key')];
  const [side, noun] = kind.split('-');
  const row = reference ?? node;
  const sides = [row === null ? `the ${noun}` : describeRow(row), `no such ${noun}`];
  return [line(noun === 'column' ? columns[0]! : '-', ...(side === 'missing' ? sides : sides.toReversed()))];
}

function describeRow(row: Row): string {
  return Object.entries(row)
    .map(([column, value]) => `${column}=${formatLiteral(value)}`)
    .join(' ');
}
