/**
 * Saves one table in a temporary table, and restores it from there, for the reset between the runs of a sweep. The copy has
 * each row with its hash. A restore deletes the rows whose hash the copy lacks, and inserts the saved rows whose key is then
 * missing. So if a run has updated row 7, only row 7 is deleted and inserted again.
 */
import { nameColumns, type MysqlConnection, type MysqlRecord } from '../connection.ts';
import { hashMysqlRow, type MysqlColumn } from '../row-hash.ts';
import { quoteMysqlName, quoteMysqlText } from '../sql-text.ts';
import { readRowStrictly } from '../strict-query.ts';
import { pinMysqlSettings, type ScannedTable } from '../tables.ts';

/** Session settings that restore a row exactly, even with the id 0 or an invalid date, and trigger no cascade. */
export const copySettings = `${pinMysqlSettings};
  SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED;
  SET sql_log_bin = 0, foreign_key_checks = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES',
    lock_wait_timeout = 1, innodb_lock_wait_timeout = 1, group_concat_max_len = ${2 ** 30}, timestamp = DEFAULT`;

export interface CopiedTable extends ScannedTable {
  readonly database: string;
  /** The path of a temporary table. */
  readonly copy: string;
  /** Stored generated columns. A restore computes them again, and may get other values, as in another time zone. */
  readonly generated: readonly MysqlColumn[];
}

export interface TableState {
  readonly sum: string;
  /** The next value of AUTO_INCREMENT. */
  readonly counter: string;
  readonly definition: string;
}

const counterOption = /(?<=^\) ENGINE=\w+) AUTO_INCREMENT=(\d+)/m;

/**
 * MySQL stores the SQL type of each value in a JSON document, but does not print it: the DATE 2020-01-01 and the string
 * of that date have the same text. So the list of these types counts too. On MariaDB, no column has the type `json`.
 */
function hashStoredRow(columns: readonly MysqlColumn[]): string {
  const listTypes = ({ name }: MysqlColumn): string =>
    `(SELECT GROUP_CONCAT(JSON_TYPE(replab_value)) FROM JSON_TABLE(
    JSON_EXTRACT(${quoteMysqlName(name)}, '$', '$**.*', '$**[*]'), '$[*]' COLUMNS (replab_value JSON PATH '$')) replab_values)`;
  return hashMysqlRow(columns, columns.filter(({ type }) => type === 'json').map(listTypes));
}

/**
 * A checksum of the rows, the counter and the definition, which show whether a run has changed the table. Rejects if
 * the server warns, as when GROUP_CONCAT truncates the hashes of a long table without a key.
 */
export async function readTableState(connection: MysqlConnection, table: CopiedTable): Promise<TableState> {
  const hash = hashStoredRow([...table.types, ...table.generated]);
  // Without a key, queries show the rows in the order of their insertion, so that order counts too.
  const total = table.key.length > 0 ? `SUM(${hash})` : `SHA2(GROUP_CONCAT(${hash}), 256)`;
  const sum = await readRowStrictly(connection, `SELECT COUNT(*), ${total} FROM ${table.path} USE INDEX ()`);
  const [created] = await connection.readRows(`SHOW CREATE TABLE ${table.path}`);
  const text = String(created![1]);
  return {
    sum: String(sum),
    counter: counterOption.exec(text)?.[1] ?? '1',
    definition: text.replace(counterOption, ''),
  };
}

/**
 * Saves the rows with their hashes. With stale statistics, MySQL runs the subquery of `restoreRows` once for each row.
 * To keep that fast, the hashes have an index, and IFNULL makes their column NOT NULL.
 */
export async function copyRows(connection: MysqlConnection, table: CopiedTable): Promise<void> {
  await connection.ask(`CREATE TEMPORARY TABLE ${table.copy} (replab_order INT AUTO_INCREMENT PRIMARY KEY, KEY (replab_hash))
    SELECT ${table.columns.map(quoteMysqlName).join(', ')}, IFNULL(${hashStoredRow(table.types)}, 0) AS replab_hash
    FROM ${table.path} USE INDEX ()`);
}

/** Without a key, all rows are replaced. No session can switch off triggers, so they are dropped meanwhile. */
export async function restoreRows(connection: MysqlConnection, table: CopiedTable): Promise<void> {
  const { path, copy, key } = table;
  const columns = table.columns.map(quoteMysqlName).join(', ');
  const isNew = `IFNULL(${hashStoredRow(table.types)}, 0) NOT IN (SELECT replab_hash FROM ${copy})`;
  const sameKey = key.map(quoteMysqlName).map((name) => `present.${name} = saved.${name}`);
  const isMissing = `NOT EXISTS (SELECT 1 FROM ${path} present WHERE ${sameKey.join(' AND ')})`;
  const where = (condition: string): string => (key.length > 0 ? `WHERE ${condition}` : '');
  const triggers = await dropTriggers(connection, table);
  // MariaDB materializes the subquery only in this form of DELETE.
  await connection.ask(`DELETE ${path} FROM ${path} ${where(isNew)};
    INSERT INTO ${path} (${columns}) SELECT ${columns} FROM ${copy} saved ${where(isMissing)} ORDER BY replab_order`);
  for (const trigger of triggers) await createTrigger(connection, trigger);
}

/** Returns the rows of SHOW CREATE TRIGGER, in the order in which the triggers fire. */
async function dropTriggers(
  connection: MysqlConnection,
  { database, name }: CopiedTable,
): Promise<readonly MysqlRecord[]> {
  const names = await connection.readRows(`USE ${quoteMysqlName(database)};
    SELECT trigger_name FROM information_schema.triggers
    WHERE event_object_schema = ${quoteMysqlText(database)} AND event_object_table = ${quoteMysqlText(name)}
      AND event_manipulation <> 'UPDATE' ORDER BY action_order`);
  const triggers: MysqlRecord[] = [];
  for (const trigger of names.map(String).map(quoteMysqlName)) {
    const [shown] = await connection.ask(`SHOW CREATE TRIGGER ${trigger}; DROP TRIGGER ${trigger}`);
    triggers.push(...nameColumns(shown!));
  }
  return triggers;
}

/** Creates a trigger again with the settings and the time of creation that it had, so that the catalog is as before. */
async function createTrigger(connection: MysqlConnection, trigger: MysqlRecord): Promise<void> {
  const quote = (column: string): string => quoteMysqlText(String(trigger[column]));
  const statement = String(trigger['SQL Original Statement']);
  const garbled = quote('character_set_client').includes('utf8') ? /\uFFFD/ : /\P{ASCII}/u;
  if (garbled.test(statement)) throw new Error(`the trigger ${quote('Trigger')} is not in UTF-8`);
  const settings = ['sql_mode', 'character_set_client', 'collation_connection'];
  // The server cuts the time to hundredths of a second, after a conversion that may round it down.
  await connection.ask(`SET timestamp = UNIX_TIMESTAMP(${quote('Created')}) + 0.001,
    ${settings.map((name) => `${name} = ${quote(name)}`).join(', ')}`);
  // MySQL stores the semicolon as a part of the body if another statement follows.
  await connection.ask(statement.endsWith(';') ? `${statement} DO 0` : statement);
  await connection.ask(copySettings);
}
