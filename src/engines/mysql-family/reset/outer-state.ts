/**
 * Between the runs of a sweep, a server restores only the rows and counters of its users' tables. This reads all its other
 * state, so that the reset can see whether a run has changed any of it. After a `CREATE INDEX`, the counter
 * `Com_create_index` has moved, and the cluster must be reset from copies of the disks instead.
 */
import { notOfMysqlSystem } from '../../../lib/sql/mysql.ts';
import type { MysqlConnection } from '../connection.ts';
import { pickSql, quoteMysqlName } from '../sql-text.ts';

/**
 * The kinds of statements that change at most rows, their own session, or a part of `readOuterState`. The server also
 * counts the statements inside routines and prepared statements. All other kinds count as harmful, even
 * listing the binary logs, because a client could find earlier runs in them.
 */
const harmlessKinds = [
  'select|do|ha_.*|show_(?!binlogs|binlog_events).*|checksum|help|empty_query|admin_commands|kill',
  '(?:insert|replace)(?:_select)?|(?:update|delete)(?:_multi)?|load|truncate',
  'begin|commit|rollback|.*savepoint|(?:un)?lock_tables|change_db|set_option|set_role',
  'stmt_.*|.*_sql|execute_immediate|call_procedure|(?:re)?signal|get_diagnostics',
  // Many programs begin with CREATE TABLE IF NOT EXISTS.
  'create_table|.*_temporary_table',
];
const harmlessCounter = new RegExp(`^Com_(?:${harmlessKinds.join('|')})$`);

/** These change with each transaction. */
const movingVariable = /^gtid_(?:executed|owned|purged|\w+_pos|binlog_state)$/;

/** A client can change accounts and time zones with plain writes. The server itself writes to the tables left out. */
export async function listSystemTables(connection: MysqlConnection): Promise<readonly string[]> {
  return (await connection.readRows('SHOW TABLES FROM mysql'))
    .map(String)
    .filter((name) => !/^(?:innodb|gtid|slave|help)_|_log$/.test(name))
    .map((name) => `mysql.${quoteMysqlName(name)}`);
}

/** A JSON array for each fact, with its name first. The statements of `connection` itself do not count. */
export async function readOuterState(
  connection: MysqlConnection,
  systemTables: readonly string[],
): Promise<ReadonlySet<string>> {
  const [globalCounts, sessionCounts, variables, ...others] = await connection.ask(`
    SHOW GLOBAL STATUS LIKE 'Com\\_%'; SHOW SESSION STATUS LIKE 'Com\\_%'; SHOW GLOBAL VARIABLES;
    SELECT ${pickSql('NULL', '* FROM performance_schema.persisted_variables')};
    CHECKSUM TABLE ${systemTables.join(', ')};
    SELECT table_name, table_schema FROM information_schema.tables WHERE table_schema <> 'information_schema';
    SELECT trigger_name, t.* FROM information_schema.triggers t WHERE event_object_schema ${notOfMysqlSystem}`);
  const clientCounts = globalCounts!.rows.map(([name, count], i) => [
    name,
    Number(count) - Number(sessionCounts!.rows[i]![1]),
  ]);
  const facts = [
    ...clientCounts.filter(([name]) => !harmlessCounter.test(String(name))),
    ...variables!.rows.filter(([name]) => !movingVariable.test(String(name))),
    ...others.flatMap(({ rows }) => rows),
  ];
  return new Set(facts.map((fact) => JSON.stringify(fact)));
}
