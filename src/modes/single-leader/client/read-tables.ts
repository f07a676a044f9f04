import { isWriteEntry, type Entry, type Row } from '../../../replication/entry.ts';
import { samePosition, type Position } from '../../../replication/position.ts';
import { writesKeys } from '../../../replication/rows.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import { nameValues } from '../../../replication/sql/values.ts';
import { catchTrimmed, readEntries, type NodeReader } from '../../../engines/replab/node-reader.ts';
import type { ComparedTables, TableRows } from '../../../cluster/client/diff-tables.ts';

/** The replicated tables of one node at one position of its log. */
export interface TableContents extends ComparedTables {
  readonly at: Position;
}

type Source = Pick<NodeReader, 'tables' | 'query' | 'log'>;

const maxTries = 5;

/** Null: the tables changed during every try, so the parts that were read do not fit together. */
export async function readTables(reader: Source): Promise<TableContents | null> {
  for (let tries = 1; tries <= maxTries; tries += 1) {
    const contents = await tryToRead(reader);
    if (contents !== null) return contents;
  }
  return null;
}

async function tryToRead(reader: Source): Promise<TableContents | null> {
  const { at: first, tables: shapes, objects, definitions } = await reader.tables();
  let at = first;
  const tables: TableRows[] = [];
  for (const shape of shapes) {
    const rows: Row[] = [];
    const select = `SELECT ${shape.columns.map(quoteName).join(', ')} FROM ${quoteName(shape.name)}`;
    for (let more = true; more;) {
      // The node ends a result at its limit. The same query of the same data has the same order.
      const page = await reader.query(`${select} LIMIT -1 OFFSET ${rows.length}`);
      if (page === null || !(await keepsTables(reader, at, page.at))) return null;
      for (const values of page.rows) rows.push(nameValues(shape.columns, values));
      ({ at, more } = page);
    }
    tables.push({ ...shape, rows });
  }
  return { at, tables, objects, definitions };
}

/** Whether the node's log leads from one position to the other without a change of a table. */
async function keepsTables(reader: Source, from: Position, to: Position): Promise<boolean> {
  if (samePosition(from, to)) return true;
  const entries = await readEntries(reader, from.index - 1, to.index).catch(catchTrimmed);
  if ('base' in entries || entries.length < 2) return false;
  const isSameLog = samePosition(entries[0]!.at, from) && samePosition(entries.at(-1)!.at, to);
  return isSameLog && !entries.slice(1).some(mayChangeTables);
}

export function mayChangeTables(entry: Entry): boolean {
  const { body } = entry;
  if (body.kind === 'rows' || body.kind === 'changes') return !writesKeys(body.changes);
  return body.kind !== 'operation' && isWriteEntry(entry);
}
