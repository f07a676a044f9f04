import { compareText } from '../../../lib/text.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { StatementResult, TableShape } from '../../../replication/sql/tables.ts';
import { describeRow, formatCell } from './diverged-rows.ts';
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
  const all = new Map(byNode.flatMap(([, cells]) => [...cells]));
  return [...all.keys()].toSorted(compareText).map((key) => ({
    key,
    description: all.get(key)!.description,
    shard: 0,
    reason: 'chosen',
    isRow: true,
    copies: Object.fromEntries(
      byNode.map(([node, cells]) => [
        node,
        { state: 'stored', values: [cells.get(key)?.value ?? []].flat() },
      ]),
    ),
  }));
}

interface NamedCell {
  readonly value: string;
  readonly description: string;
}

function nameCells({ shape: { name, columns, key }, rows }: ReadTable): ReadonlyMap<string, NamedCell> {
  const others = columns.filter((column) => !key.includes(column));
  const cells = new Map<string, NamedCell>();
  for (const row of rows) {
    const id = key.map((column) => row[columns.indexOf(column)]);
    const head = [name, ...id.map(formatCell)].join(' ');
    for (const column of others) {
      const named = others.length === 1 ? null : column;
      const value = formatCell(row[columns.indexOf(column)]);
      cells.set(named === null ? head : `${head} ${named}`, {
        value,
        description: describeRow(name, id, named),
      });
    }
  }
  return cells;
}
