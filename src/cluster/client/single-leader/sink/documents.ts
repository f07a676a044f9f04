import { createHash } from 'node:crypto';
import type { ColumnValue, Row } from '../../../../replication/entry.ts';
import { ReplabError } from '../../../control/errors.ts';
import type { DecodedChange } from '../change-stream.ts';
import { ownPrefix, type SinkDocument, type StoreTransaction } from './store-transaction.ts';
import type { PlacedDocument, SinkRule } from './rule.ts';
import type { DocumentKey } from './store.ts';
import { reshapeTables, type KnownTable } from './table-shapes.ts';

/** The effect of one transaction on one document. Null: no row gives this document. */
interface DocumentChange extends DocumentKey {
  readonly previous: SinkDocument | null;
  readonly incoming: SinkDocument | null;
}

/** The store keeps this for each row, because a trigger log names only the key of a row that it deletes. */
interface CopiedRow {
  readonly row: Row;
  readonly placed: PlacedDocument | null;
}

const tablesKey = { collection: `${ownPrefix}sink`, id: 'tables' };
const rowsOf = (table: string): string => `${ownPrefix}rows_${table}`;
/** The store notes the row of a document here, but only if the rule has changed the collection or the id. */
const ownerKey = ({ collection, id }: DocumentKey): DocumentKey => ({
  collection: `${ownPrefix}owners_${collection}`,
  id,
});

/** Turns the steps of a transaction into one change for each document. */
export async function changedDocuments(
  pending: StoreTransaction,
  steps: readonly DecodedChange[],
  rule: SinkRule,
): Promise<readonly DocumentChange[]> {
  let { tables } = (await pending.get<{ tables: readonly KnownTable[] }>(tablesKey)) ?? { tables: [] };
  const changes = new Map<string, DocumentChange>();

  const note = ({ collection, id, document }: PlacedDocument, isRemoved: boolean): void => {
    const name = JSON.stringify([collection, id]);
    const { previous } = changes.get(name) ?? { previous: isRemoved ? document : null };
    changes.set(name, { collection, id, previous, incoming: isRemoved ? null : document });
  };
  const remove = async (table: string, id: string): Promise<Row | null> => {
    const copied = await pending.get<CopiedRow>({ collection: rowsOf(table), id });
    if (copied?.placed) {
      note(copied.placed, true);
      await pending.set(ownerKey(copied.placed), null);
    }
    await pending.set({ collection: rowsOf(table), id }, null);
    return copied?.row ?? null;
  };
  const insert = async (table: string, row: Row): Promise<void> => {
    const { free: id } = await findIds(pending, table, keyOf(tables, table), row);
    // After a split brain, two leaders may both have inserted the row.
    await remove(table, id);
    const placed = await rule.map({ table, id, row });
    if (placed !== null) {
      await claimDocument(pending, placed, { collection: table, id }, rule);
      note(placed, false);
    }
    await pending.set({ collection: rowsOf(table), id }, { row, placed } satisfies CopiedRow);
  };

  for (const step of steps) {
    if (step.op !== 'schema') {
      const { table, old, new: row } = step;
      if (old !== null) await remove(table, (await findIds(pending, table, keyOf(tables, table), old)).used);
      if (row !== null) await insert(table, row);
      continue;
    }
    const { moved, tables: after } = reshapeTables(tables, step.sql);
    tables = after;
    await pending.set(tablesKey, { tables });
    if (moved === null) continue;
    const rows: Row[] = [];
    for (const id of await pending.ids(rowsOf(moved.from))) rows.push((await remove(moved.from, id))!);
    if (moved.to !== null) for (const row of rows) await insert(moved.to, moved.convert(row));
  }
  return [...changes.values()];
}

/** Two rows must not share a document: deleting one of them would delete the document of the other. */
async function claimDocument(
  pending: StoreTransaction,
  placed: DocumentKey,
  row: DocumentKey,
  { file }: SinkRule,
): Promise<void> {
  const isPlaced = (key?: DocumentKey | null): boolean =>
    key?.collection === placed.collection && key.id === placed.id;
  const namesake = await pending.get<CopiedRow>({ collection: rowsOf(placed.collection), id: placed.id });
  const owner = isPlaced(namesake?.placed) ? placed : await pending.get<DocumentKey>(ownerKey(placed));
  if (owner !== null) {
    const [first, second, document] = [owner, row, placed].map(({ collection, id }) => `${collection}/${id}`);
    throw new ReplabError('bad-rule', {
      file: file ?? 'of an earlier run',
      detail: `the rows ${first} and ${second} both give the document ${document}, but each row needs its own id`,
    });
  }
  if (!isPlaced(row)) await pending.set(ownerKey(placed), row);
}

function keyOf(tables: readonly KnownTable[], table: string): readonly string[] {
  const key = table === 'kv' ? ['key'] : tables.find(({ name }) => name === table)?.key;
  if (key !== undefined) return key;
  throw new ReplabError('sink-misfit', {
    detail: `the log changes a table ${table}, which the store does not have`,
  });
}

/**
 * The id of a row is its key. A row without a key gets a hash of its values and a number that counts equal rows: `used`
 * is the last of them, and `free` the next.
 */
async function findIds(
  pending: StoreTransaction,
  table: string,
  key: readonly string[],
  row: Row,
): Promise<{ readonly used: string; readonly free: string }> {
  const values = key.map((column) => row[column] ?? null);
  if (values.length > 0 && !values.includes(null)) {
    const whole = values.map(idPart).join(',');
    // The limit keeps the name of a file below 255 bytes.
    const id = Buffer.byteLength(whole) <= 80 ? whole : `#${hashOf(whole)}`;
    return { used: id, free: id };
  }
  const hash = hashOf(JSON.stringify(row));
  let copies = 0;
  while ((await pending.get({ collection: rowsOf(table), id: `${hash}-${copies + 1}` })) !== null)
    copies += 1;
  return { used: `${hash}-${copies}`, free: `${hash}-${copies + 1}` };
}

/** A text has quotes only if it could be mistaken for another value, such as the number 12. */
function idPart(value: ColumnValue): string {
  return typeof value === 'string' && /^\p{L}[^,\p{C}]*$/u.test(value) ? value : JSON.stringify(value);
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 20);
}
