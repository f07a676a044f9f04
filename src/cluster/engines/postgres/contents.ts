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
}

export const pgKeyTableName = 'replab_kv';

const isOfUsers = "n.nspname !~ '^pg_' and n.nspname not in ('information_schema', 'replab')";
const relations = 'pg_class c join pg_namespace n on n.oid = c.relnamespace';

/** The tables that the user may read, including replab's own. Unlogged tables are not replicated. */
export async function listPgTables(connection: PgConnection): Promise<readonly PgTable[]> {
  const rows = await connection.query<Record<keyof PgTable, string>>(`select
      case when n.nspname = 'public' or c.relname = '${pgKeyTableName}' and pg_table_is_visible(c.oid)
        then c.relname::text else n.nspname || '.' || c.relname end as name,
      format('%I.%I', n.nspname, c.relname) as path,
      to_json(array(select attname from pg_attribute
        where attrelid = c.oid and attnum > 0 and not attisdropped and attgenerated = '' order by attnum)) as columns,
      to_json(array(select attname from pg_constraint k join pg_attribute on attrelid = c.oid and attnum = any (k.conkey)
        where k.conrelid = c.oid and k.contype = 'p' order by array_position(k.conkey, attnum))) as key
    from ${relations}
    where c.relkind = 'r' and c.relpersistence = 'p' and ${isOfUsers}
      and has_schema_privilege(n.oid, 'usage') and has_table_privilege(c.oid, 'select') order by 1`);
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

export function readPgContents(connection: PgConnection): Promise<EngineContents> {
  return inSnapshot(connection, async () => {
    const facts = await readPgFacts(connection);
    const [place] = await connection.query<PgPlaceRow>(selectPgPlace(facts));
    let pairs: EngineContents['pairs'] = [];
    const tables: EngineContents['tables'][number][] = [];
    for (const { path, ...shape } of await listPgTables(connection)) {
      const order = shape.key.length > 0 ? shape.key.map(quoteName).join(', ') : '(t.*)::text';
      const { results, error } = await connection.send(
        `select ${shape.columns.map(quoteName).join(', ')} from only ${path} as t order by ${order}`,
      );
      if (error !== null) throw error;
      if (shape.name === pgKeyTableName) pairs = results[0]!.rows.map(([key, value]) => [key!, value!]);
      else tables.push({ ...shape, rows: readPgValues(results[0]!) });
    }
    return { place: toPgPlace(facts, place!), pairs, tables };
  });
}

/** A hash of the tables of the database, and the number of keys. The server adds up a hash of each row. */
export function digestPgTables(connection: PgConnection): Promise<{ value: string; keys: number }> {
  return inSnapshot(connection, async () => {
    await connection.query("set local lock_timeout = '1s'; set local max_parallel_workers_per_gather = 0");
    const hash = createHash('sha256');
    let keys = 0;
    for (const { name, path, columns } of await listPgTables(connection)) {
      const [row] = await connection.query(`select ${quotePgText(name)} as name, count(*),
        sum(hashtextextended((t.*)::text collate "C", 0)) from only ${path} as t`);
      hash.update(JSON.stringify([columns, row]));
      if (name === pgKeyTableName) keys = Number(row!['count']);
    }
    return { value: hash.digest('hex').slice(0, 12), keys };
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
