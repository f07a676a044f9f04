/**
 * The query that the proxy injects before each read in a MySQL session, for the check for stale reads, and the parser of its row.
 * It gets the server's role, the GTIDs that the server has applied, and the settings with which the leader can repeat the read.
 */
import type { SuspectRead } from '../../reads/read.ts';
import { readGtids, type ReplayPoint } from '../../reads/visibility.ts';
import type { MysqlHandshake } from '../handshake.ts';

/** The state of a session just before a read. */
export interface MysqlReadFacts {
  readonly isReplica: boolean;
  readonly replay: ReplayPoint;
  /** In lower case, such as `repeatable-read`. It does not show the level that SET TRANSACTION has chosen. */
  readonly isolation: string;
  readonly user: string;
  readonly settings: SuspectRead['settings'];
}

/** The variables that change what a statement means, or the form of its values. NULL is an empty text. */
const commonSettings = [
  'sql_mode',
  'time_zone',
  'character_set_client',
  'character_set_results',
  'collation_connection',
  'lc_time_names',
  'sql_select_limit',
  'sql_auto_is_null',
  'group_concat_max_len',
  'div_precision_increment',
  'default_week_format',
  'max_sort_length',
  'last_insert_id',
  'timestamp',
];

/** One unknown variable would fail the whole query, and MariaDB has `block_encryption_mode` only since 11.2. */
function listSettings({ version }: MysqlHandshake): readonly string[] {
  return /^(?:5\.5\.5-|10\.|11\.[01]\.)/.test(version)
    ? commonSettings
    : [...commonSettings, 'block_encryption_mode'];
}

/** The query uses no table, so it takes no snapshot and begins no transaction. */
export function buildMysqlFactsQuestion(handshake: MysqlHandshake): string {
  const { isMaria, version } = handshake;
  const isolation = /^(?:5\.5\.5-|10\.|11\.0\.)/.test(version) ? 'tx_isolation' : 'transaction_isolation';
  // The set must have only GTIDs that a read is certain to see. MariaDB needs two variables for that:
  // `gtid_binlog_state` can be ahead of the tables, and `gtid_current_pos` names only the last server of each domain.
  // So `readGtids` caps the first by the second. On MySQL, `gtid_executed` serves as both.
  const gtids = isMaria ? ['gtid_current_pos', 'gtid_binlog_state'] : ['gtid_executed', 'gtid_executed'];
  const values = [
    'CURRENT_USER()',
    ...['read_only', ...gtids].map((name) => `@@global.${name}`),
    ...[isolation, ...listSettings(handshake)].map((name) => `@@session.${name}`),
  ];
  // Binary values are the same under each `character_set_results`.
  return `SELECT ${values.map((value) => `CAST(CONVERT(${value} USING utf8mb4) AS BINARY)`).join()} LIMIT 1`;
}

/** Null if the row is missing or incomplete. */
export function readMysqlFacts(
  handshake: MysqlHandshake,
  row: readonly string[] = [],
): MysqlReadFacts | null {
  const [user, readOnly, position, gtids, isolation, ...values] = row;
  const names = listSettings(handshake);
  if (values.length !== names.length) return null;
  return {
    isReplica: readOnly !== '0' && readOnly !== 'OFF',
    replay: { gtids: readGtids(gtids!, position) },
    isolation: isolation!.toLowerCase(),
    user: user!,
    settings: names.map((name, i) => [name, values[i]!]),
  };
}
