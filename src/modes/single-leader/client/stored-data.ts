import type { ComparedTables } from '../../../cluster/client/diff-tables.ts';
import { requireWriter, type ReadStoredData } from '../../../cluster/client/read-dataset.ts';
import { openNodeReader } from '../../../engines/replab/node-reader.ts';
import { listStringKeys, type DataTable } from '../../../model/dataset.ts';
import { readContents } from './contents.ts';
import { readTables } from './diff-logs.ts';

export const readLeaderData: ReadStoredData = async (snapshot, cluster) => {
  const keys = new Map<string, readonly string[]>();
  let tables: ComparedTables | null = null;
  for (const shard of snapshot.health.shards.keys()) {
    using reader = openNodeReader(requireWriter(snapshot, shard), { cluster, shard });
    for (const [key, value] of (await readContents(reader)).pairs) keys.set(key, [value]);
    // Only the first shard has tables.
    if (shard === 0) tables = await readTables(reader);
  }
  if (tables === null) return 'the tables change faster than replab reads them';
  const isWhole = (snapshot.options['publish'] ?? 'all') === 'all';
  const unread = isWhole
    ? []
    : [{ name: 'the unpublished data', reason: 'a node lists only the part of `--publish`' }];
  return { keys: listStringKeys(keys), tables: addColumnFacts(tables), unread };
};

/** SQLite numbers the rows by itself in a primary key of the type INTEGER. */
function addColumnFacts({ tables, definitions = [] }: ComparedTables): readonly DataTable[] {
  const isSame = (a: string, b: string | null | undefined): boolean => a.toLowerCase() === b?.toLowerCase();
  return tables.map(({ name, columns, key, rows }) => {
    const parts = definitions.filter(({ table }) => table === name);
    const isSerial =
      key.length === 1 &&
      parts.some(({ column, text }) => isSame(key[0]!, column) && /^integer\b/i.test(text));
    const references = parts.flatMap((part) => {
      const [, own = part.column, to, named] =
        /(?:foreign key\W+(\w+)\W+)?references\W+(\w+)\W*?(?:\(\W*(\w+)|\w|$)/i.exec(part.text) ?? [];
      const column = columns.find((one) => isSame(one, own));
      const other = tables.find((one) => isSame(one.name, to));
      const target = other?.columns.find((one) => isSame(one, named ?? other.key[0]));
      return column === undefined || target === undefined ? [] : [{ column, table: other!.name, target }];
    });
    const values = rows.map((row) => columns.map((column) => row[column] ?? null));
    return { name, columns, key, rows: values, serial: isSerial ? key : [], references };
  });
}
