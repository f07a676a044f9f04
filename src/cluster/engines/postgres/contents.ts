import { createHash } from 'node:crypto';
import { quoteName } from '../../../replication/sql/statements.ts';
import type { TableShape } from '../../../replication/sql/tables.ts';
import type { EngineContents } from '../real/driver.ts';
import { quotePgText, type PgConnection } from './connection.ts';
import { readPgValues } from './values.ts';
import { readPgFacts, selectPgPlace, toPgPlace, type PgPlaceRow } from './wal-place.ts';

export interface PgTable extends TableShape {
  /** The name for statements, with its schema and quotes. */
  readonly path: string;
  /** The rows that the user may read. `some`: row-level security may hide rows. */
  readonly access: 'all' | 'some' | 'none';
}

export const pgKeyTableName = 'replab_kv';

const firstUserOid = 16_384;
const isOfUsers = "n.nspname !~ '^pg_' and n.nspname not in ('information_schema', 'replab')";
const relations = 'pg_class c join pg_namespace n on n.oid = c.relnamespace';

/** The tables of the database, including replab's own. Unlogged tables are not replicated. */
export async function listPgTables(connection: PgConnection): Promise<readonly PgTable[]> {
  const rows = await connection.query<
    Omit<PgTable, 'columns' | 'key'> & Record<'columns' | 'key', string>
  >(`select
      case when n.nspname = 'public' or c.relname = '${pgKeyTableName}' and pg_table_is_visible(c.oid)
        then c.relname::text else n.nspname || '.' || c.relname end as name,
      format('%I.%I', n.nspname, c.relname) as path,
      case when not (has_schema_privilege(n.oid, 'usage') and has_table_privilege(c.oid, 'select')) then 'none'
        when row_security_active(c.oid) then 'some' else 'all' end as access,
      to_json(array(select attname from pg_attribute
        where attrelid = c.oid and attnum > 0 and not attisdropped and attgenerated = '' order by attnum)) as columns,
      to_json(array(select attname from pg_constraint k join pg_attribute on attrelid = c.oid and attnum = any (k.conkey)
        where k.conrelid = c.oid and k.contype = 'p' order by array_position(k.conkey, attnum))) as key
    from ${relations}
    where c.relkind = 'r' and c.relpersistence = 'p' and ${isOfUsers} order by 1`);
  const parse = (text: string): readonly string[] => JSON.parse(text) as string[];
  return rows.map((row) => ({ ...row, columns: parse(row.columns), key: parse(row.key) }));
}

/** The indexes, views and triggers, each with a hash of its definition. */
export async function listPgObjects(connection: PgConnection): Promise<readonly string[]> {
  const rows =
    await connection.query(`select kind || ' ' || name || ' ' || left(md5(definition), 12) as text from (
      select 'index', c.relname, pg_get_indexdef(c.oid) from ${relations} join pg_index on indexrelid = c.oid
        where not indisprimary and ${isOfUsers}
      union all select 'view', c.relname, pg_get_viewdef(c.oid) from ${relations} where c.relkind in ('v', 'm') and ${isOfUsers}
      union all select 'trigger', tgname, pg_get_triggerdef(t.oid) from ${relations} join pg_trigger t on tgrelid = c.oid
        where not tgisinternal and ${isOfUsers}
    ) as objects (kind, name, definition) order by 1`);
  return rows.map((row) => row['text']!);
}

/** The databases besides that of the connection. `template1` counts only if it has a file of a user's relation. */
async function listOtherDatabases(connection: PgConnection): Promise<readonly string[]> {
  const rows = await connection.query(`select datname from pg_database
    where datallowconn and datconnlimit <> -2 and datname <> current_database()
      and case when datname <> 'template1' then true else exists (select from pg_ls_dir('base/' || oid, true, false) as file
        where substring(file from '^[0-9]+')::bigint >= ${firstUserOid}) end order by 1`);
  return rows.map((row) => row['datname']!);
}

/** The other databases come first, so that the place is not older than any of the rows. */
export async function readPgContents(connection: PgConnection, isAttached: boolean): Promise<EngineContents> {
  const databases = isAttached ? [] : await listOtherDatabases(connection);
  const others: (PgRows & { readonly database: string })[] = [];
  const unread: string[] = [];
  for (const database of databases) {
    const read = await connection
      .visit(database, (other) => inSnapshot(other, () => readRows(other)))
      .catch(() => null);
    if (read === null) unread.push(`${database}.*`);
    else others.push({ ...read, database });
  }
  return await inSnapshot(connection, async () => {
    const facts = await readPgFacts(connection);
    const [place] = await connection.query<PgPlaceRow & { readonly database: string }>(
      selectPgPlace(facts).replace('select', 'select current_database() as database,'),
    );
    const home = await readRows(connection);
    const tables = home.tables.filter(({ name }) => name !== pgKeyTableName);
    for (const { database, ...read } of others) {
      // A schema may have the name of a database.
      const isSchema = home.tables.some(({ name }) => name.startsWith(`${database}.`));
      const prefix = isSchema ? `database ${database}: ` : `${database}.`;
      tables.push(...read.tables.map((table) => ({ ...table, name: prefix + table.name })));
      unread.push(...read.unread.map((name) => prefix + name));
    }
    return {
      place: toPgPlace(facts, place!),
      pairs: home.pairs,
      tables,
      objects: databases.filter((name) => name !== 'template1').map((name) => `database ${name}`),
      unread: [...home.unread, ...unread],
      ...(isAttached && { scope: `the database ${place!.database}` }),
    };
  });
}

type PgRows = Required<Pick<EngineContents, 'pairs' | 'tables' | 'unread'>>;

async function readRows(connection: PgConnection): Promise<PgRows> {
  let pairs: PgRows['pairs'] = [];
  const tables: PgRows['tables'][number][] = [];
  const unread: string[] = [];
  for (const { path, access, ...shape } of await listPgTables(connection)) {
    if (access !== 'all') {
      unread.push(shape.name);
      continue;
    }
    const order = shape.key.length > 0 ? shape.key.map(quoteName).join(', ') : '(t.*)::text';
    const { results, error } = await connection.send(
      `select ${shape.columns.map(quoteName).join(', ')} from only ${path} as t order by ${order}`,
    );
    if (error !== null) throw error;
    if (shape.name === pgKeyTableName) pairs = results[0]!.rows.map(([key, value]) => [key!, value!]);
    tables.push({ ...shape, rows: readPgValues(results[0]!) });
  }
  return { pairs, tables, unread };
}

/** A hash of the tables of all databases, and the number of keys. It needs a superuser. */
export async function digestPgTables(connection: PgConnection): Promise<{ value: string; keys: number }> {
  const { sums, keys } = await sumTables(connection);
  const hash = createHash('sha256').update(sums);
  for (const database of await listOtherDatabases(connection)) {
    const other = await connection.visit(database, sumTables);
    // The file of a dropped table stays until a checkpoint, which each node makes at its own time.
    if (database !== 'template1' || other.sums !== '') hash.update(JSON.stringify(database) + other.sums);
  }
  return { value: hash.digest('hex').slice(0, 12), keys };
}

/** The server adds up a hash of each row. */
function sumTables(connection: PgConnection): Promise<{ sums: string; keys: number }> {
  return inSnapshot(connection, async () => {
    await connection.query("set local lock_timeout = '1s'; set local max_parallel_workers_per_gather = 0");
    let [sums, keys] = ['', 0];
    for (const { name, path, columns } of await listPgTables(connection)) {
      const [row] = await connection.query(`select ${quotePgText(name)} as name, count(*),
        sum(hashtextextended((t.*)::text collate "C", 0)) from only ${path} as t`);
      sums += JSON.stringify([columns, row]);
      if (name === pgKeyTableName) keys = Number(row!['count']);
    }
    return { sums: sums + (await listPgObjects(connection)).join(), keys };
  });
}

async function inSnapshot<T>(connection: PgConnection, read: () => Promise<T>): Promise<T> {
  await connection.query('begin isolation level repeatable read read only');
  try {
    return await read();
  } finally {
    if (connection.isOpen) await connection.send('rollback');
  }
}
