/**
 * Reads the tables of a PostgreSQL server for `sweep`, which compares the data that two runs of a program have left.
 * Generated ids may differ between runs, so each table also names its `serial` columns and its foreign keys (`references`).
 */
import { explainRefusal, readTableRows, type ReadTable } from '../../cluster/servers/drivers/table-scan.ts';
import type { DataChoice, DataTable, StoredData } from '../../model/dataset.ts';
import { quoteName } from '../../replication/sql/statements.ts';
import { isOfUsers } from './catalog.ts';
import type { PgConnection } from './connection.ts';
import { listOtherDatabases } from './contents.ts';
import { inPgSnapshot } from './session-settings.ts';
import { beginPgWalk, createPgScan } from './walk.ts';

/**
 * One row for each column of the users' tables. `serial`: a sequence fills it. `whole`: it is an integer.
 * - Unlike `diff`, this includes unlogged tables, and reads partitions through their parent, because the partition of
 *   a row may depend on a time or an id.
 * - The catalog queries are kept simple, because each runs in a new session whose caches are empty.
 * - `pg_get_expr` gets 0 in place of the table, because it would wait for a lock on that table.
 */
const selectColumns = `select c.oid, c.relkind, n.nspname, c.relname, attnum, attname, attidentity <> '' or atthasdef and strpos(
    pg_get_expr((select adbin from pg_attrdef where adrelid = c.oid and adnum = attnum), 0), 'nextval('
  ) > 0 as serial, atttypid in ('int4'::regtype, 'int8'::regtype) as whole, atttypid::regtype as type,
  getdatabaseencoding() as encoding
  from pg_class c join pg_namespace n on n.oid = c.relnamespace join pg_attribute on attrelid = c.oid
  where ${isOfUsers} and c.relkind in ('r', 'p') and not c.relispartition
    and attnum > 0 and not attisdropped and attgenerated = '' order by n.nspname, c.relname, attnum`;
type ColumnRow = Record<
  'oid' | 'relkind' | 'nspname' | 'relname' | 'attnum' | 'attname' | 'serial' | 'whole' | 'type' | 'encoding',
  string
>;

/**
 * One row for each column of a primary or foreign key: `own` is its number, and `target` that of the column it references.
 * `drawn`: the key may come from a sequence, although its default does not say so. Hibernate and others call `nextval`
 * themselves, so this holds for every single-column primary key if some sequence belongs to no column.
 */
const selectKeys = `select contype, conrelid, unnest(conkey) as own, confrelid, unnest(confkey) as target,
  contype = 'p' and cardinality(conkey) = 1 and exists (
    select from pg_sequence where not exists (
      select from pg_depend where refclassid = 'pg_class'::regclass and refobjid = seqrelid and classid = 'pg_attrdef'::regclass
        or classid = 'pg_class'::regclass and objid = seqrelid and deptype = 'i')
  ) as drawn
  from pg_constraint where connamespace <> 'pg_catalog'::regnamespace and contype in ('p', 'f')`;
type KeyRow = Record<'contype' | 'conrelid' | 'own' | 'confrelid' | 'target' | 'drawn', string>;

/** The tables of all databases. Those outside the database of the connection have its name as a prefix. */
export async function readPgData(
  connection: PgConnection,
  only?: DataChoice,
  readTable: ReadTable = readTableRows,
): Promise<StoredData> {
  const databases = await listOtherDatabases(connection);
  const readOthers = async (): Promise<readonly Omit<StoredData, 'keys'>[]> => {
    const results = [];
    for (const name of databases) {
      const read = (other: PgConnection) =>
        inPgSnapshot(other, () => readDatabase(other, `${name}.`, readTable, only));
      results.push(await connection.visit(name, read));
    }
    return results;
  };
  // Two connections at a time stay within a low `max_connections`.
  const [current, others] = await Promise.all([
    inPgSnapshot(connection, () => readDatabase(connection, '', readTable, only)),
    readOthers(),
  ]);
  const all = [current, ...others];
  return {
    keys: [],
    tables: all.flatMap(({ tables }) => tables),
    unread: all.flatMap(({ unread }) => unread),
  };
}

async function readDatabase(
  connection: PgConnection,
  prefix: string,
  readTable: ReadTable,
  only?: DataChoice,
): Promise<Omit<StoredData, 'keys'>> {
  const tables: DataTable[] = [];
  const unread: StoredData['unread'][number][] = [];
  // With `only`, the program still runs, and may hold a lock until this read ends.
  if (only !== undefined) await connection.query("set local lock_timeout = '200ms'");
  const byTable = Map.groupBy(await connection.query<ColumnRow>(selectColumns), ({ oid }) => oid);
  if (byTable.size === 0) return { tables, unread };
  const keys = await connection.query<KeyRow>(`${beginPgWalk}; ${selectKeys}`);
  const nameTable = ({ nspname, relname }: ColumnRow): string =>
    prefix + (nspname === 'public' ? relname : `${nspname}.${relname}`);
  const findColumn = (oid: string, number: string): ColumnRow | undefined =>
    byTable.get(oid)?.find(({ attnum }) => attnum === number);

  for (const [oid, all] of byTable) {
    const { relkind, nspname, relname, encoding } = all[0]!;
    const name = nameTable(all[0]!);
    if (only?.(name) === false) continue;
    const columns = all.map(({ attname }) => attname);
    const from = `${relkind === 'r' ? 'only' : ''} ${quoteName(nspname)}.${quoteName(relname)}`;
    const keyColumns = keys.filter(({ conrelid }) => conrelid === oid);
    const primary = keyColumns.flatMap((key) =>
      key.contype === 'p' ? (findColumn(oid, key.own)?.attname ?? []) : [],
    );
    const types = all.map(({ type }) => type);
    const table = { id: prefix + from, holdsKeys: false, from, columns, key: primary, types, encoding };
    const rows = await readTable(createPgScan(connection, table)).catch(explainRefusal);
    if (typeof rows === 'string') {
      unread.push({ name, reason: rows });
      continue;
    }

    const drawn = keyColumns.find((key) => key.drawn === 't')?.own;
    tables.push({
      name,
      columns,
      rows,
      key: primary,
      serial: all
        .filter(({ serial, whole, attnum }) => serial === 't' || (whole === 't' && attnum === drawn))
        .map(({ attname }) => attname),
      references: keyColumns.flatMap((key) => {
        const [column, target] = [findColumn(oid, key.own), findColumn(key.confrelid, key.target)];
        return column && target
          ? [{ column: column.attname, table: nameTable(target), target: target.attname }]
          : [];
      }),
    });
  }
  return { tables, unread };
}
