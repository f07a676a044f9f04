/**
 * Reads all data of a PostgreSQL server, so that nodes can be compared: as rows (`readPgContents`), as checksums
 * (`scanPgTables`), or as one hash (`digestPgTables`).
 * Each database is read in a snapshot of its own. Tables outside the connection's database get a prefix: `orders` in the
 * database `shop` is `shop.orders`. On an attached server (the user's own), only the connection's database is read.
 */
import { createHash } from 'node:crypto';
import type { EngineContents, UnreadPart } from '../../cluster/servers/driver.ts';
import { pickColumns } from '../../cluster/servers/drivers/page-packer.ts';
import {
  explainRefusal,
  readTableRows,
  type ReadTable,
  type ScanRequest,
  type TableScan,
} from '../../cluster/servers/drivers/table-scan.ts';
import type { TableShape } from '../../replication/sql/tables.ts';
import { listPgDefinitions, listPgObjects, listPgTables, pgKeyTableName } from './catalog.ts';
import type { PgConnection } from './connection.ts';
import { inPgSnapshot, withoutRoleLimits } from './session-settings.ts';
import { readPgFacts, selectPgPoint, toPgPoint, type PgPointRow } from './wal-point.ts';
import { beginPgWalk, hashPgRow, createPgScan } from './walk.ts';

const firstUserOid = 16_384;

/** A standby has ended a read that stood in the way of its replay. A read in one snapshot has no other cause for these. */
export function isRecoveryConflict(error: unknown): boolean {
  return ['40001', '40P01'].includes(String((error as { readonly code?: unknown }).code));
}

/**
 * The databases besides that of the connection. A `datconnlimit` of -2 marks an interrupted DROP DATABASE. `template1`
 * counts only if it has a file of a user's relation.
 */
export async function listOtherDatabases(connection: PgConnection): Promise<readonly string[]> {
  const rows = await connection.query(`${withoutRoleLimits} select datname from pg_database
    where datallowconn and datconnlimit <> -2 and datname <> current_database()
      and case when datname <> 'template1' then true else exists (select from pg_ls_dir('base/' || oid, true, false) as file
        where substring(file from '^[0-9]+')::bigint >= ${firstUserOid}) end order by 1`);
  return rows.map((row) => row['datname']!);
}

/** The other databases are read first, so that `point`, the WAL position, is not older than any of the rows. */
export async function readPgContents(
  connection: PgConnection,
  isAttached: boolean,
  readTable: ReadTable = readTableRows,
): Promise<EngineContents> {
  const databases = isAttached ? [] : await listOtherDatabases(connection);
  const others = new Map<string, PgData | Error>();
  for (const database of databases) {
    const reading = connection.visit(database, (other) =>
      inPgSnapshot(other, () => readDatabase(other, database, readTable)),
    );
    others.set(database, await reading.catch(keepUnlessConflict));
  }

  const facts = await readPgFacts(connection);
  return await inPgSnapshot(connection, async () => {
    const about =
      "current_database() as database, current_setting('server_version_num')::int / 10000 as version";
    const [point] = await connection.query<PgPointRow & Record<'database' | 'version', string>>(
      selectPgPoint(facts).replace('select', `select ${about},`),
    );
    const { pairs, ...defaultData } = splitOffKeys(await readDatabase(connection, null, readTable));

    const all = [defaultData];
    for (const [database, data] of others) {
      // A schema may have the name of a database.
      const isSchema = defaultData.tables.some(({ name }) => name.startsWith(`${database}.`));
      all.push(prefixNames(isSchema ? `database ${database}: ` : `${database}.`, data));
    }
    return {
      point: toPgPoint(facts, point!),
      pairs,
      tables: all.flatMap(({ tables }) => tables),
      definitions: all.flatMap(({ definitions }) => definitions),
      objects: [
        ...databases.filter((name) => name !== 'template1').map((name) => `database ${name}`),
        ...all.flatMap(({ objects }) => objects),
      ],
      unread: all.flatMap(({ unread }) => unread),
      dialect: `PostgreSQL ${point!.version}`,
      ...(isAttached && { scope: `the database ${point!.database}` }),
    };
  });
}

/** Leaves out a database that it cannot read. `readPgContents` then says why. */
export async function scanPgTables(
  connection: PgConnection,
  { isAttached, withinMs, visit }: ScanRequest,
): Promise<void> {
  const scanDatabase = (open: PgConnection, database: string | null): Promise<void> =>
    inPgSnapshot(open, async () => {
      await open.query(`set local statement_timeout = ${withinMs}; set local lock_timeout = '200ms'`);
      for (const { scan } of await openTables(open, database)) await visit(scan);
    });
  for (const database of isAttached ? [] : await listOtherDatabases(connection))
    await connection.visit(database, (other) => scanDatabase(other, database)).catch(keepUnlessConflict);
  await scanDatabase(connection, null);
}

/** Turns the failure to read one database into a value. A recovery conflict is thrown, so that the driver retries. */
function keepUnlessConflict(error: unknown): Error {
  if (isRecoveryConflict(error)) throw error;
  return error as Error;
}

/** `database` is null for that of the driver, whose name may differ between attached servers. */
async function openTables(
  connection: PgConnection,
  database: string | null,
): Promise<readonly { readonly shape: TableShape; readonly scan: TableScan }[]> {
  await connection.query(beginPgWalk);
  return (await listPgTables(connection)).map(({ path, types, encoding, ...shape }) => {
    const holdsKeys = database === null && shape.name === pgKeyTableName;
    const table = {
      ...shape,
      types,
      encoding,
      holdsKeys,
      id: JSON.stringify([database, path]),
      from: `only ${path}`,
    };
    return { shape, scan: createPgScan(connection, table, isRecoveryConflict) };
  });
}

type PgData = Required<Pick<EngineContents, 'tables' | 'definitions' | 'objects' | 'unread'>>;

async function readDatabase(
  connection: PgConnection,
  database: string | null,
  readTable: ReadTable,
): Promise<PgData> {
  const tables: PgData['tables'][number][] = [];
  const unread: UnreadPart[] = [];
  for (const { shape, scan } of await openTables(connection, database)) {
    const rows = await readTable(scan).catch(explainRefusal);
    tables.push({ ...shape, rows: typeof rows === 'string' ? [] : rows });
    if (typeof rows === 'string') unread.push({ name: shape.name, table: shape.name, reason: rows });
  }
  return {
    tables,
    unread,
    definitions: await listPgDefinitions(connection),
    objects: await listPgObjects(connection),
  };
}

/** Takes replab's table of keys out of the tables, and returns its rows as key-value pairs. */
function splitOffKeys(data: PgData): PgData & Pick<EngineContents, 'pairs'> {
  const keyTable = data.tables.find(({ name }) => name === pgKeyTableName);
  const pairs = keyTable?.columns.length === 2 ? keyTable.rows : pickColumns(keyTable?.rows ?? [], [0, 1]);
  return {
    ...data,
    pairs: pairs as EngineContents['pairs'],
    tables: data.tables.filter((table) => table !== keyTable),
    unread: data.unread.map((part) => (part.table === pgKeyTableName ? { ...part, keys: () => true } : part)),
  };
}

function prefixNames(prefix: string, data: PgData | Error): PgData {
  if (data instanceof Error)
    return {
      tables: [],
      definitions: [],
      objects: [],
      unread: [{ name: `${prefix}*`, prefix, reason: data.message }],
    };
  return {
    tables: data.tables.map((table) => ({ ...table, name: prefix + table.name })),
    definitions: data.definitions.map((part) => ({ ...part, table: prefix + part.table })),
    objects: data.objects.map((object) => prefix + object),
    unread: data.unread.map(({ name, reason }) => ({ name: prefix + name, table: prefix + name, reason })),
  };
}

/**
 * A hash of the tables of all databases, and the number of keys. It needs a superuser.
 * `onKeys` is called even if the hash is refused. `keyDatabase` has the keys, if that is not the connection's database.
 */
export async function digestPgTables(
  connection: PgConnection,
  onKeys: (keys: number) => void,
  keyDatabase: string | null = null,
): Promise<{ value: string; keys: number }> {
  // A commit that waits for synchronous standbys is visible on them before it is on the primary. Equal positions would
  // then have different data, so there is no digest while a writing statement runs.
  const writing = await connection.query(
    "select from pg_stat_activity where backend_xid is not null and state = 'active'",
  );

  const current = await sumTables(connection);
  let { keys } = current;
  const hash = createHash('sha256').update(current.sums);
  for (const database of await listOtherDatabases(connection)) {
    const other = await connection.visit(database, sumTables);
    if (database === keyDatabase) keys = other.keys;
    // The file of a dropped table stays until a checkpoint, which each node makes at its own time.
    if (database !== 'template1' || other.sums !== '') hash.update(JSON.stringify(database) + other.sums);
  }
  onKeys(keys);
  if (writing.length > 0) throw new Error('the log may contain a commit that reads do not show yet');
  return { value: hash.digest('hex').slice(0, 12), keys };
}

/** The server adds up a hash of each row. */
function sumTables(connection: PgConnection): Promise<{ sums: string; keys: number }> {
  return inPgSnapshot(connection, async () => {
    // Give up long before `deadlock_timeout`. Otherwise a migration that locks two tables can be the victim.
    await connection.query("set local lock_timeout = '20ms'");
    let sums = '';
    let keys = 0;
    for (const { name, path, columns, types, key } of await listPgTables(connection)) {
      const [row] = await connection.query(
        `select count(*), sum(${hashPgRow({ columns, types })}) from only ${path}`,
      );
      sums += JSON.stringify([name, key, row]);
      if (name === pgKeyTableName) keys = Number(row!['count']);
    }
    const schema = [...(await listPgDefinitions(connection)), ...(await listPgObjects(connection))];
    return { sums: sums + schema.map((part) => JSON.stringify(part)).join(), keys };
  });
}
