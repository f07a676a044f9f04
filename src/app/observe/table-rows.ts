import { compareText } from '../../lib/text.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { StatementResult, TableShape } from '../../replication/sql/tables.ts';
import { formatCell } from './diverged-rows.ts';
import type { SeenKey } from './observation.ts';

/** A table as one node has it. */
export interface ReadTable extends Pick<StatementResult, 'rows'> {
  readonly node: NodeId;
  readonly shape: TableShape;
}

/** A picture has no room for more, so the rows of a larger table are not drawn. */
export const maxTableRows = 10;

/** The cells of a table in the form of keys such as `users 1 name`. The only column beside the key is not named. */
export function listTableCells(tables: readonly ReadTable[]): readonly SeenKey[] {
  const byNode = tables.map((table) => [table.node, nameCells(table)] as const);
  const names = [...new Set(byNode.flatMap(([, cells]) => [...cells.keys()]))];
  return names.toSorted(compareText).map((key) => ({
    key,
    shard: 0,
    reason: 'chosen',
    isRow: true,
    copies: Object.fromEntries(
      byNode.map(([node, cells]) => [node, { state: 'stored', values: [cells.get(key) ?? []].flat() }]),
    ),
  }));
}

function nameCells({ shape: { name, columns, key }, rows }: ReadTable): ReadonlyMap<string, string> {
  const others = columns.filter((column) => !key.includes(column));
  return new Map(
    rows.flatMap((row) => {
      const format = (column: string): string => formatCell(row[columns.indexOf(column)]);
      const head = [name, ...key.map(format)].join(' ');
      return others.map(
        (column) => [others.length === 1 ? head : `${head} ${column}`, format(column)] as const,
      );
    }),
  );
}
