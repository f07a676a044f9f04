/**
 * Turns a diff of SQL tables into keys, which is all that the picture can draw. A diff says how each node differs from
 * a reference node. A key has the value of every node:
 *
 *     diff                                   key            n1 (reference)   n2     n3
 *     n2: row 1 of users has the name Bob    users 1 name   Ann              Bob    Ann
 *     n3: row 1 of users has the city Rome   users 1 city   Oslo             Oslo   Rome
 */
import type { ClusterDiff, TableDiff } from '../../cluster/client/diff-cluster.ts';
import type { Row } from '../../replication/log/entry.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { SeenCopy, SeenKey } from './observation.ts';

/** The keys of at most `maxRows` rows: one for each column that differs, or one for a row that some node lacks. */
export function listDivergedRows({ nodes }: ClusterDiff, maxRows: number): readonly SeenKey[] {
  const compared = nodes.filter((result) => result.state !== 'unknown');
  const rowDiffs = compared.flatMap(({ tables = [] }) => tables.filter(({ key }) => key !== null));

  const keys: SeenKey[] = [];
  for (const [name, diffs] of [...Map.groupBy(rowDiffs, nameRow)].slice(0, maxRows)) {
    // A diff of values has only the columns that differ at its node, so all diffs together give the reference.
    const cells = diffs.flatMap(({ reference }) => Object.entries(reference ?? {}));
    const reference: Row | null = cells.length === 0 ? null : Object.fromEntries(cells);

    const rows = new Map<NodeId, Row | null>();
    for (const { node, tables = [] } of compared) {
      const own = tables.find((diff) => diffs.includes(diff));
      if (own !== undefined) rows.set(node, own.node && { ...reference, ...own.node });
      // A node whose tables differ in more than rows may lack this row too.
      else if (tables.every(({ key }) => key !== null)) rows.set(node, reference);
    }

    const columns = new Set(diffs.flatMap((diff) => (diff.kind === 'values' ? diff.columns : [])));
    for (const column of columns.size === 0 ? [null] : columns) {
      const key = column === null ? name : `${name} ${column}`;
      const copies = Object.fromEntries([...rows].map(([node, row]) => [node, showCells(row, column)]));
      const description = describeRow(diffs[0]!.table, Object.values(diffs[0]!.key!), column);
      keys.push({ key, description, shard: 0, reason: 'found', isRow: true, copies });
    }
  }
  return keys;
}

function nameRow({ table, key }: TableDiff): string {
  return [table, ...Object.values(key ?? {}).map(formatCell)].join(' ');
}

/** Such as `row 1 of users`, or with a column `the city of row 1 of users`. */
export function describeRow(
  table: string,
  key: readonly (Row[string] | undefined)[],
  column: string | null,
): string {
  const row = `row ${key.map(formatCell).join(', ')} of ${table}`;
  return column === null ? row : `the ${column} of ${row}`;
}

function showCells(row: Row | null, column: string | null): SeenCopy {
  if (row === null) return { state: 'stored', values: [] };
  return {
    state: 'stored',
    values: [(column === null ? Object.values(row) : [row[column]]).map(formatCell).join(', ')],
  };
}

export function formatCell(cell: Row[string] | undefined): string {
  return cell == null ? 'NULL' : typeof cell === 'object' ? Object.values(cell).join() : String(cell);
}
