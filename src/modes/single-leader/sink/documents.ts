import type { ColumnValue, Row } from '../../../replication/log/entry.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { DecodedChange } from '../client/change-stream.ts';
import { ownPrefix, type StoreTransaction } from './store-transaction.ts';
import { RowNotes, rowsOf, type DocumentChange, type RowNote } from './row-notes.ts';
import type { SinkRule } from './rule.ts';
import { hashOf } from './store.ts';
import { reshapeTables, type KnownTable } from './table-shapes.ts';

export const tablesKey = { collection: `${ownPrefix}sink`, id: 'tables' };

/** Turns the steps of a transaction into one change for each document. */
export async function changedDocuments(
  pending: StoreTransaction,
  steps: readonly DecodedChange[],
  rule: SinkRule,
  shard = 0,
): Promise<readonly DocumentChange[]> {
  let { tables } = (await pending.get<{ tables: readonly KnownTable[] }>(tablesKey)) ?? { tables: [] };
  const rows = new RowNotes(pending, rule);
  const insert = async (table: string, id: string, row: Row): Promise<void> => {
    // After a split brain, two leaders may both have inserted the row.
    await rows.remove(table, id);
    const note = await mapRow(rule, shard, { table, id, row });
    if (note !== null) await rows.keep(table, id, note);
  };
  const idsOf = (table: string, row: Row, rowid: ColumnValue = null) =>
    findIds(pending, table, primaryKeyOf(tables, table), row, rowid);

  for (const step of steps) {
    if (step.op !== 'schema') {
      const { table, old, new: row, rowids } = step;
      if (old !== null) await rows.remove(table, (await idsOf(table, old, rowids?.[0])).used);
      if (row !== null) await insert(table, (await idsOf(table, row, rowids?.[1])).free, row);
      continue;
    }
    const { moved, tables: after } = reshapeTables(tables, step.sql);
    tables = after;
    await pending.set(tablesKey, { tables });
    if (moved === null) continue;
    const notes = new Map<string, RowNote>();
    for (const id of await pending.ids(rowsOf(moved.from)))
      notes.set(id, (await rows.remove(moved.from, id))!);
    if (moved.to === null) continue;
    for (const [id, kept] of notes) {
      const dependsOnValues = !moved.keepsValues && countedId.test(id);
      if (kept.isMapped && dependsOnValues) throw lostRows(moved.to);
      if (kept.isMapped)
        await rows.keep(moved.to, id, moved.to === moved.from ? kept : { ...kept, isRenamed: true });
      else {
        const row = moved.convert(kept.placed.document as Row);
        await insert(moved.to, dependsOnValues ? (await idsOf(moved.to, row)).free : id, row);
      }
    }
  }
  return rows.finish();
}

/** Null if the rule leaves the row out. */
export async function mapRow(
  rule: SinkRule,
  shard: number,
  source: Parameters<SinkRule['map']>[0],
): Promise<RowNote | null> {
  const placed = await rule.map(source);
  const hidesKey = source.table === 'kv' && keyInId(source.id) === null;
  return placed && { placed, isMapped: rule.hasMap, ...(hidesKey && { shard }) };
}

/** The key of a row of `kv`; null if its id is a hash. */
export function keyInId(id: string): string | null {
  if (id.startsWith('#')) return null;
  return id.startsWith('"') ? (JSON.parse(id) as string) : id;
}

function lostRows(table: string): ReplabError {
  return new ReplabError('sink-misfit', {
    detail: `the columns of ${table} have changed, and its rows have neither a key nor a rowid that leads to their documents`,
    fix: 'Name a new store, with a rule that leaves out this table.',
  });
}

export function primaryKeyOf(tables: readonly KnownTable[], table: string): readonly string[] {
  const key = table === 'kv' ? ['key'] : tables.find(({ name }) => name === table)?.key;
  if (key !== undefined) return key;
  throw new ReplabError('sink-misfit', {
    detail: `the log changes a table ${table}, which the store does not have`,
  });
}

/** The form of an id that is made from all values. No id of a key or of a rowid begins with this sign. */
export const countedId = /^=/;

/**
 * The id of a row is its key, or else its rowid. If the log has neither, the id is a hash of the values and a number
 * that counts equal rows. The caller adds that number.
 */
export function beginId(key: readonly string[], row: Row, rowid: ColumnValue): string {
  const values = key.map((column) => row[column] ?? null);
  if (values.length > 0 && !values.includes(null)) {
    const whole = values.map(idPart).join(',');
    // A key can be longer than PostgreSQL allows in an index.
    return Buffer.byteLength(whole) <= 80 ? whole : `#${hashOf(whole)}`;
  }
  return rowid === null ? `=${hashOf(JSON.stringify(Object.values(row)))}-` : `@${idPart(rowid)}`;
}

/** Among equal rows without a key, `used` is the last id and `free` the next. */
async function findIds(
  pending: StoreTransaction,
  table: string,
  key: readonly string[],
  row: Row,
  rowid: ColumnValue,
): Promise<{ readonly used: string; readonly free: string }> {
  const id = beginId(key, row, rowid);
  if (!countedId.test(id)) return { used: id, free: id };
  const idOf = (copy: number): string => `${id}${copy}`;
  const exists = async (copy: number): Promise<boolean> =>
    (await pending.get({ collection: rowsOf(table), id: idOf(copy) })) !== null;
  // The numbers have no gaps, so a binary search finds the last one.
  let [used, free] = [0, 1];
  while (await exists(free)) [used, free] = [free, 2 * free];
  while (free - used > 1) {
    const middle = Math.floor((used + free) / 2);
    if (await exists(middle)) used = middle;
    else free = middle;
  }
  return { used: idOf(used), free: idOf(free) };
}

/** A text has quotes only if it could be mistaken for another value, such as the number 12. */
function idPart(value: ColumnValue): string {
  return typeof value === 'string' && /^\p{L}[^,\p{C}]*$/u.test(value) ? value : JSON.stringify(value);
}
