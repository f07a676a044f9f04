import type { ClusterDiff, TableDiff } from '../../cluster/client/diff-cluster.ts';
import type { Row } from '../../replication/log/entry.ts';
import type { SeenCopy, SeenKey } from './observation.ts';

/** The rows of tables that differ between nodes, in the form of keys such as `users 1 name`. */
export function listDivergedRows({ nodes }: ClusterDiff, max: number): readonly SeenKey[] {
  const compared = nodes.flatMap((one) => (one.state === 'unknown' ? [] : [one]));
  const byNode = compared.map(({ node, tables = [] }) => {
    const rows = tables.filter(({ key }) => key !== null);
    return {
      node,
      isComparable: rows.length === tables.length,
      rows: new Map(rows.map((one) => [nameRow(one), one])),
    };
  });
  const all = new Map(byNode.flatMap(({ rows }) => [...rows].slice(0, max)));
  return [...all].slice(0, max).flatMap(([name, first]) =>
    (first.kind === 'values' ? first.columns : [null]).map((column): SeenKey => {
      const copies = byNode.flatMap(({ node, rows, isComparable }) => {
        const own = rows.get(name);
        // A node whose tables differ in more than rows may not have this row either.
        if (own === undefined && !isComparable) return [];
        const differs = own !== undefined && (own.node === null || column === null || column in own.node);
        return [[node, showCells(differs ? own.node : first.reference, column)] as const];
      });
      return {
        key: column === null ? name : `${name} ${column}`,
        shard: 0,
        reason: 'found',
        isRow: true,
        copies: Object.fromEntries(copies),
      };
    }),
  );
}

function nameRow({ table, key }: TableDiff): string {
  return [table, ...Object.values(key ?? {}).map(formatCell)].join(' ');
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
