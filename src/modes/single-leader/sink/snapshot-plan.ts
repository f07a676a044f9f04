import { setImmediate as nextTurn } from 'node:timers/promises';
import { shardOf } from '../../../replication/shard.ts';
import type { TableItem } from '../../../replication/sql/tables.ts';
import type { Sink } from './apply.ts';
import { beginId, countedId, keyInId, primaryKeyOf, mapRow } from './documents.ts';
import { rowsOf, type RowNote } from './row-notes.ts';
import { nameOf, parseDocument } from './store-transaction.ts';
import { reshapeTables, type KnownTable } from './table-shapes.ts';

/** A row as the store has it, and as the snapshot has it. Null: it gives no document. */
export interface RowDifference {
  readonly table: string;
  readonly id: string;
  readonly old: RowNote | null;
  readonly now: RowNote | null;
}

const partLimits = { rows: 1000, chars: 8 * 1024 * 1024 };

/** Finds the rows in which the store differs from the snapshot of one shard, including deleted ones. */
export async function compareWithStore(
  items: readonly TableItem[],
  shards: number,
  sink: Sink,
): Promise<{ readonly tables: readonly KnownTable[]; readonly differences: readonly RowDifference[] }> {
  const rows = await readStoredRows(sink, shards);
  const counts = new Map<string, number>();
  const tables: KnownTable[] = [];
  for (const [i, item] of items.entries()) {
    // Without a turn of the event loop, `--timeout` and Ctrl-C would wait for the last row.
    if (i % partLimits.rows === 0) await nextTurn();
    sink.signal.throwIfAborted();
    if ('create' in item) tables.push(...reshapeTables([], item.create).tables);
    if (!('row' in item)) continue;
    const { table, row, rowid } = item;
    let id = beginId(primaryKeyOf(tables, table), row, rowid);
    if (countedId.test(id)) {
      const copy = (counts.get(id + table) ?? 0) + 1;
      counts.set(id + table, copy);
      id += String(copy);
    }
    const name = nameOf({ collection: table, id });
    const old = rows.get(name)?.old ?? null;
    const now = await mapRow(sink.rule, sink.source.shard, { table, id, row });
    if (JSON.stringify(old) === JSON.stringify(now)) rows.delete(name);
    else rows.set(name, { table, id, old, now });
  }
  return { tables, differences: [...rows.values()] };
}

async function readStoredRows({ store, source }: Sink, shards: number): Promise<Map<string, RowDifference>> {
  const prefix = rowsOf('');
  const rows = new Map<string, RowDifference>();
  for (const stored of await store.list(null)) {
    if (!stored.collection.startsWith(prefix)) continue;
    const [table, id] = [stored.collection.slice(prefix.length), stored.id];
    const old = parseDocument(stored) as unknown as RowNote;
    const shard = table === 'kv' && shards > 1 ? findShard(id, old, shards) : 0;
    if (shard === source.shard) rows.set(nameOf({ collection: table, id }), { table, id, old, now: null });
  }
  return rows;
}

function findShard(id: string, { placed, isMapped, shard }: RowNote, shards: number): number | undefined {
  const key = isMapped ? keyInId(id) : (placed.document['key'] as string);
  return key === null ? shard : shardOf(key, shards);
}

/** At least one part. Rows that pass a document to each other stay together, because each document has one row. */
export function splitIntoParts(differences: readonly RowDifference[]): readonly (readonly RowDifference[])[] {
  const documentsOf = ({ old, now }: RowDifference): readonly string[] =>
    [old, now].flatMap((note) => (note === null ? [] : [nameOf(note.placed)]));
  const claims = Map.groupBy(
    differences.flatMap((row) => documentsOf(row).map((name) => ({ name, row }))),
    ({ name }) => name,
  );
  const left = new Set(differences);
  const parts: RowDifference[][] = [[]];
  let chars = 0;
  for (const first of left) {
    if (parts.at(-1)!.length >= partLimits.rows || chars >= partLimits.chars) {
      parts.push([]);
      chars = 0;
    }
    const linked = new Set([first]);
    for (const row of linked) {
      left.delete(row);
      parts.at(-1)!.push(row);
      chars += JSON.stringify(row).length;
      for (const name of documentsOf(row)) {
        for (const claim of claims.get(name) ?? []) linked.add(claim.row);
        claims.delete(name);
      }
    }
  }
  return parts;
}
