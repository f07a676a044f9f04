/**
 * Tells to which table a WAL record of an old leader belongs, and which columns that table has. A record names only a file.
 * The *fork* is the WAL position at which the new leader took over. `readDatabaseFacts` reads the catalog of that moment
 * from the new leader. `ForkCatalog` then applies the old leader's later changes of pg_class and pg_attribute: after
 * `CREATE TABLE t (a int)`, `findByFile` knows the new file as the table `t` with the column `a`.
 */
import type { PgConnection } from '../../connection.ts';
import { inPgSnapshot } from '../../session-settings.ts';
import type { HeapChange, HeapTuple } from './heap-changes.ts';
import { TemporaryObjects } from './temporary-objects.ts';
import { decodeTuple, printPgName, type StoredColumn, type StoredTypes } from './tuple-values.ts';

export interface StoredTable {
  readonly oid: number;
  readonly name: string;
  readonly schema: number;
  readonly file: number;
  /** The `ctid` of its row in `pg_class`. */
  readonly ctid: string | undefined;
  readonly columns: StoredColumn[];
}

export interface DatabaseFacts extends StoredTypes {
  readonly oid: number;
  readonly name: string;
  readonly schemas: Record<number, string>;
  readonly tables: readonly StoredTable[];
  /** The names of the tables whose rows no WAL has. */
  readonly unlogged: readonly string[];
  /** The values of `synchronous_commit` that roles and databases have. */
  readonly commitLevels: readonly string[];
}

const oids = {
  attributes: 1249,
  classes: 1259,
  schemas: 2615,
  labels: 3501,
  toastSchema: 99,
  firstOfUsers: 16_384,
};

/** The byte offsets of the first fields of a row of `pg_class` and of `pg_attribute`. They are the same in all versions. */
const classRow = { name: 4, schema: 68, file: 88, bytes: 92 };
const attributeRow = { name: 4, type: 68, bytes: 72 };

/** replab creates this table in single-user mode, so its oid is in the range of the system's tables. */
const keyTable = 'replab_kv';

const selectFacts = `select json_build_object(
  'oid', (select oid::int8 from pg_database where datname = current_database()), 'name', current_database(),
  'schemas', (select json_object_agg(oid, nspname) from pg_namespace),
  'outputs', (select json_object_agg(t.oid, proname) from pg_type t join pg_proc p on p.oid = typoutput where typcategory not in ('A', 'C')),
  'unlogged', array(select relname from pg_class where relkind = 'r' and relpersistence = 'u' order by 1),
  'commitLevels', array(select split_part(one, '=', 2) from pg_db_role_setting, unnest(setconfig) one where one ^@ 'synchronous_commit='),
  'encoding', getdatabaseencoding(),
  'labels', (select json_object_agg(oid, enumlabel) from pg_enum),
  'tables', (select json_agg(json_build_object('oid', c.oid::int8, 'name', relname, 'schema', relnamespace::int8,
      'file', coalesce(pg_relation_filenode(c.oid), 0)::int8, 'ctid', c.ctid, 'columns', array(
        select json_build_object('name', case when not attisdropped then attname end, 'type', atttypid::int8, 'bytes', attlen, 'align', attalign,
          'isVirtual', attgenerated = 'v', 'ctid', ctid)
        from pg_attribute where attrelid = c.oid and attnum > 0 and (c.oid >= ${oids.firstOfUsers} or c.oid = ${oids.attributes} or relname = '${keyTable}') order by attnum)))
    from pg_class c where relkind in ('r', 't') or c.oid >= ${oids.firstOfUsers})) as facts`;

/** The tables of all databases that can be read. The database of the connection comes first. */
export async function readDatabaseFacts(connection: PgConnection): Promise<readonly DatabaseFacts[]> {
  const read = async (database: PgConnection): Promise<DatabaseFacts> => {
    const rows = await inPgSnapshot(database, () => database.query(selectFacts));
    return JSON.parse(rows[0]!['facts']!) as DatabaseFacts;
  };
  const all = [await read(connection)];
  const others = await connection.query<{ datname: string }>(
    'select datname from pg_database where datallowconn and not datistemplate and datname <> current_database()',
  );
  // A program may drop a database meanwhile.
  for (const { datname } of others)
    await connection.visit(datname, read).then(
      (facts) => all.push(facts),
      () => {},
    );
  return all;
}

/** The tables of one database at the fork. It follows the changes that the old leader has made to them since. */
export class ForkCatalog {
  readonly types: StoredTypes;
  readonly temporary: TemporaryObjects;
  readonly #schemas: Record<number, string>;
  readonly #byOid: Map<number, StoredTable>;
  readonly #byFile: Map<number, StoredTable>;
  readonly #prefix: string;

  /** A database that is younger than the fork begins with the system's tables. Names in `main` get no prefix. */
  constructor(all: readonly DatabaseFacts[], database: number, main: string) {
    const atFork = all.find(({ oid }) => oid === database);
    const facts = structuredClone(atFork ?? all[0]!);
    const tables = facts.tables.filter(({ oid }) => atFork !== undefined || oid < oids.firstOfUsers);
    this.types = facts;
    this.#schemas = facts.schemas;
    this.temporary = new TemporaryObjects(facts.schemas);
    this.#byOid = new Map(tables.map((table) => [table.oid, table]));
    this.#byFile = new Map(tables.map((table) => [table.file, table]));
    this.#prefix = atFork === undefined || atFork.name === main ? '' : `${atFork.name}.`;
  }

  /** The number of files that tables and indexes have had. */
  get files(): number {
    return this.#byFile.size;
  }

  findByFile(file: number): StoredTable | undefined {
    return this.#byFile.get(file);
  }

  nameTable(oid: number): string {
    const table = this.#byOid.get(oid);
    if (table === undefined) return `${this.#prefix}(table ${oid})`;
    const schema = this.#schemas[table.schema] ?? 'public';
    return `${this.#prefix}${schema === 'public' ? '' : `${schema}.`}${table.name}`;
  }

  /** Applies a change of a row of the system catalog `table`. */
  follow(table: StoredTable, change: HeapChange): void {
    const { action, tuple } = change;
    if (tuple === null) return;
    if (table.oid === oids.classes) return this.#followClass(change, tuple.data);
    if (table.oid === oids.attributes && action === 'update') this.#followColumn(change, tuple.data);
    // RENAME VALUE has outdated a label.
    if (table.oid === oids.labels && action === 'update') this.types.labels = null;
    if (action !== 'insert') return;
    if (table.oid === oids.schemas)
      this.#schemas[tuple.data.readUInt32LE()] = printPgName(tuple.data.subarray(4));
    if (table.oid === oids.attributes) this.#addColumn(table, change.ctid, tuple);
  }

  #addColumn(table: StoredTable, ctid: string | undefined, tuple: HeapTuple): void {
    const { attrelid, attnum, attname, atttypid, attlen, attalign, attgenerated } = decodeTuple(
      tuple,
      table.columns,
      this.types,
    ).values;
    const owner = this.#byOid.get(Number(attrelid));
    if (owner === undefined || Number(attnum) < 1) return;
    owner.columns[Number(attnum) - 1] = {
      name: nameColumn(attname!),
      ctid,
      type: Number(atttypid),
      bytes: Number(attlen),
      align: attalign!,
      isVirtual: attgenerated === 'v',
    };
  }

  /** RENAME COLUMN and DROP COLUMN both change the name. Some changes of the type need no rewrite. */
  #followColumn({ ctid, formerCtid, skipped }: HeapChange, data: Buffer): void {
    for (const { columns } of this.#byOid.values()) {
      const old = columns.find((column: StoredColumn | undefined) => column?.ctid === formerCtid);
      if (old === undefined || old.name === null) continue;
      // The record may leave out the first `skipped` bytes, so it is laid over the old values.
      const row = Buffer.alloc(attributeRow.bytes);
      row.write(old.name, attributeRow.name);
      row.writeUInt32LE(old.type, attributeRow.type);
      data.copy(row, skipped);
      columns[columns.indexOf(old)] = {
        ...old,
        ctid,
        type: row.readUInt32LE(attributeRow.type),
        name: nameColumn(printPgName(row.subarray(attributeRow.name))),
      };
    }
  }

  /**
   * Applies a new or changed row of pg_class. If the record leaves out unchanged bytes (`skipped`), it may lack the oid. The
   * old row is then found by its ctid, and the record is laid over it.
   */
  #followClass({ ctid, formerCtid, skipped }: HeapChange, data: Buffer): void {
    const old =
      skipped === undefined
        ? this.#byOid.get(data.readUInt32LE())
        : [...this.#byOid.values()].find((table) => table.ctid === formerCtid);
    if (old === undefined && skipped !== undefined) return;

    const row = Buffer.alloc(classRow.bytes);
    if (old !== undefined) {
      row.write(old.name, classRow.name);
      row.writeUInt32LE(old.schema, classRow.schema);
      row.writeUInt32LE(old.file, classRow.file);
    }
    data.copy(row, skipped);
    const file = row.readUInt32LE(classRow.file);
    const oid = old?.oid ?? row.readUInt32LE();

    // An ALTER TABLE that rewrites fills the table `pg_temp_OID`, which has the new columns, and then takes its file.
    const rewritten = this.#byFile.get(file);
    const columns =
      rewritten?.name === `pg_temp_${oid}`
        ? rewritten.columns.map((column, i) => ({ ...column, ctid: old?.columns[i]?.ctid }))
        : (old?.columns ?? []);
    const name = printPgName(row.subarray(classRow.name));
    const table = { oid, name, schema: row.readUInt32LE(classRow.schema), file, ctid, columns };
    this.#byOid.set(oid, table);
    this.#byFile.set(file, table);
  }
}

function nameColumn(attname: string): string | null {
  return attname.startsWith('........pg.dropped.') ? null : attname;
}

/** `internal`: TOAST tables, statistics, pg_shdepend (it repeats owners), and the copy that a rewrite of a table makes. */
export function classifyTable({ oid, schema, name }: StoredTable): 'user' | 'system' | 'internal' {
  if (schema === oids.toastSchema || /^pg_(?:temp_\d+|shdepend|statistic|statistic_ext_data)$/.test(name))
    return 'internal';
  const hasUserData = name === keyTable || name.startsWith('pg_largeobject');
  return oid < oids.firstOfUsers && !hasUserData ? 'system' : 'user';
}
