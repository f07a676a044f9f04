/**
 * Prepares SQL rows that differ between replicas for the picture of a cluster, which can draw only keys and values.
 * The input is a diff: how each node differs from one reference node. The output is keys with their value at each node:
 *
 *     diff                                   key            n1 (reference)   n2       n3
 *     n2: row 1 of users has the name Bob    users 1 name   Ann              Bob      Ann
 *     n3: row 1 of users has the city Rome   users 1 city   Oslo             Oslo     Rome
 *     n3: row 2 of users is missing          users 2        2, Eve           2, Eve   (none)
 */
import type { ClusterDiff, TableDiff } from '../../../cluster/client/diff-cluster.ts';
import type { Row } from '../../../replication/log/entry.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { SeenCopy, SeenKey } from './observation.ts';

type Compared = Exclude<ClusterDiff['nodes'][number], { readonly state: 'unknown' }>;

/** Shows at most `maxRows` rows. A row gets a key for each column that differs, or else one key as a whole. */
export function listDivergedRows({ nodes }: ClusterDiff, maxRows: number): readonly SeenKey[] {
  const comparedNodes = nodes.filter((result) => result.state !== 'unknown');
  const allRowDiffs = comparedNodes.flatMap(({ tables = [] }) => tables.filter(isRowDiff));
  const diffsByRow = Map.groupBy(allRowDiffs, nameRow);

  const keys: SeenKey[] = [];
  for (const [rowName, rowDiffs] of [...diffsByRow].slice(0, maxRows)) {
    const { table, key: primaryKey } = rowDiffs[0]!;
    const rowByNode = rebuildRows(comparedNodes, rowDiffs);
    const changedColumns = new Set(rowDiffs.flatMap((diff) => (diff.kind === 'values' ? diff.columns : [])));

    // The column null stands for the whole row.
    for (const column of changedColumns.size === 0 ? [null] : changedColumns) {
      const key = column === null ? rowName : `${rowName} ${column}`;
      const copies: Record<NodeId, SeenCopy> = {};
      for (const [node, row] of rowByNode) copies[node] = showCells(row, column);
      const description = describeRow(table, Object.values(primaryKey!), column);
      keys.push({ key, description, shard: 0, reason: 'found', isRow: true, copies });
    }
  }
  return keys;
}

/** A diff of one row has its primary key. Other diffs, such as that of a missing table, have none. */
function isRowDiff({ key }: TableDiff): boolean {
  return key !== null;
}

/** One row as each node has it, from all diffs of that row. Null: the node lacks the row. */
function rebuildRows(nodes: readonly Compared[], rowDiffs: readonly TableDiff[]): Map<NodeId, Row | null> {
  // A diff of values has only the columns that differ at its node, so the reference row is merged from all diffs.
  const referenceCells = rowDiffs.flatMap(({ reference }) => Object.entries(reference ?? {}));
  const referenceRow: Row | null = referenceCells.length === 0 ? null : Object.fromEntries(referenceCells);

  const rowByNode = new Map<NodeId, Row | null>();
  for (const { node, tables: nodeDiffs = [] } of nodes) {
    const diff = nodeDiffs.find((candidate) => rowDiffs.includes(candidate));
    // `diff.node` has the node's own cells. In the other columns, the node agrees with the reference.
    if (diff !== undefined) rowByNode.set(node, diff.node && { ...referenceRow, ...diff.node });
    // No diff means an equal row. But a node that differs in more than rows may lack the table, and is left out.
    else if (nodeDiffs.every(isRowDiff)) rowByNode.set(node, referenceRow);
  }
  return rowByNode;
}

/** The table and the primary key, such as `users 1`. */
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
  const cells = column === null ? Object.values(row) : [row[column]];
  return { state: 'stored', values: [cells.map(formatCell).join(', ')] };
}

export function formatCell(cell: Row[string] | undefined): string {
  if (cell == null) return 'NULL';
  return typeof cell === 'object' ? Object.values(cell).join() : String(cell);
}
