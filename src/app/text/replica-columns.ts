import type { NodeView } from '../../model/snapshot.ts';
import type { Cell, ShownReplica, ReplicaField, ScreenColumn } from '../../replication/status/observer.ts';
import type { ModeDescriptor } from '../../replication/mode.ts';

export interface ReplicaColumn extends Omit<ScreenColumn, 'cell'>, Pick<ReplicaField, 'lasts'> {
  /** `?` while the node does not answer. */
  cell(node: NodeView, leader?: NodeView): Cell;
}

/** The columns that tables of a mode's replicas have. */
export function columnsOf({ fields }: ModeDescriptor): readonly ReplicaColumn[] {
  return fields.replica.flatMap(inTables);
}

/** The columns of the live screen. */
export function screenColumnsOf({ fields }: ModeDescriptor): readonly ReplicaColumn[] {
  return fields.replica.flatMap((field) => {
    const { screen } = field;
    return screen === undefined ? inTables(field) : screen.map((column) => columnOf(field, column));
  });
}

/** All fields that can be shown for one replica. */
export function shownReplicaOf({ fields }: ModeDescriptor): readonly ReplicaColumn[] {
  return fields.replica.flatMap((field) => {
    const { cell, name, title = name } = field;
    return cell === undefined ? [] : [columnOf(field, { title: title.toLowerCase(), cell })];
  });
}

function inTables(field: ReplicaField): readonly ReplicaColumn[] {
  const { title, means, cell } = field;
  if (title === undefined || cell === undefined) return [];
  return [columnOf(field, { title, ...(means && { means }), cell })];
}

function columnOf({ lasts }: ReplicaField, column: ScreenColumn): ReplicaColumn {
  const cell = (node: NodeView, leader?: NodeView): Cell => {
    const facts: ShownReplica = { ...node };
    return node.role === null ? '?' : column.cell(facts, leader && { ...leader });
  };
  return { ...column, ...(lasts && { lasts }), cell };
}

export function textOfCell(cell: Cell): string {
  return typeof cell === 'string' ? cell : cell.text;
}
