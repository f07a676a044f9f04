/**
 * For `replab attach`: finds out whether a URL leads to MariaDB or MySQL, and throws if replab cannot follow the server's
 * replication, as with `gtid_mode = OFF`.
 */
import type { Endpoint } from '../../cluster/state/attachment.ts';
import { useAndClose } from '../../cluster/servers/drivers/closing.ts';
import { MysqlConnection } from './connection.ts';

type Variables = Readonly<Record<string, string | undefined>>;

/** Without GTIDs in one line of history, replab could not tell who has which write. */
const unsupportedSetups: readonly (readonly [why: string, holds: (variables: Variables) => boolean])[] = [
  ['it has no binary log', ({ log_bin }) => log_bin !== 'ON'],
  ['its gtid_mode is not ON', ({ gtid_mode = 'ON' }) => gtid_mode !== 'ON'],
  [
    'it is a member of Group Replication',
    ({ group_replication_group_name }) => Boolean(group_replication_group_name),
  ],
  ['it is a node of a Galera cluster', ({ wsrep_on }) => wsrep_on === 'ON'],
  [
    'it uses another gtid_domain_id than 0',
    ({ gtid_domain_id = '0', gtid_current_pos = '' }) =>
      gtid_domain_id !== '0' || /(?:^|,)[1-9]/.test(gtid_current_pos),
  ],
];

const names = [
  'version',
  'log_bin',
  'gtid_mode',
  'group_replication_group_name',
  'wsrep_on',
  'gtid_domain_id',
  'gtid_current_pos',
];

/** Returns the name of the server's engine. */
export function identifyServer(endpoint: Endpoint, signal: AbortSignal): Promise<string> {
  return useAndClose(new MysqlConnection(endpoint), signal, async (connection) => {
    const rows = await connection.readRows(
      `SHOW GLOBAL VARIABLES WHERE variable_name IN ('${names.join("', '")}')`,
    );
    const variables: Variables = Object.fromEntries(
      rows.map(([name, value]) => [String(name), String(value)]),
    );
    const isMaria = /mariadb/i.test(variables['version'] ?? '');
    for (const [why, holds] of unsupportedSetups) if (holds(variables)) throw new Error(why);
    const channels = await connection.readRows(isMaria ? 'SHOW ALL SLAVES STATUS' : 'SHOW REPLICA STATUS');
    if (channels.length > 1) throw new Error('it copies from several sources');
    return isMaria ? 'mariadb' : 'mysql';
  });
}
