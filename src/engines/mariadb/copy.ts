/**
 * MariaDB's part of copying a source's data to a node: the flags of mariadb-dump, and the GTIDs that the node gets
 * afterwards. It gets the source's `gtid_binlog_state` as of the dump, so that it also knows where earlier leaders ended.
 */
import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import type { CopyReason } from '../../replication/log/copy-reasons.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { isOlderVersion } from '../../cluster/servers/server-choice.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import type { MysqlConnection } from '../mysql-family/connection.ts';
import { askSource, copyData } from '../mysql-family/copy.ts';
import { cutGtidState, formatGtids, parseGtids, type Gtid } from './gtid.ts';

export interface SourceLog {
  /** The last transaction of each server that it contains. */
  readonly state: readonly Gtid[];
  /** The source can send only the transactions after this position. */
  readonly start: readonly Gtid[];
}

export function inspectSourceLog(node: ServerNode, source: NodeId): Promise<SourceLog> {
  return askSource(node, source, async (connection) => {
    const [first] = await connection.readRows('SHOW BINARY LOGS');
    const [row] = await connection.readRows(
      `SELECT @@gtid_binlog_state, BINLOG_GTID_POS('${String(first![0])}', 4)`,
    );
    return { state: parseGtids(row![0]), start: parseGtids(row![1]) };
  });
}

export function copyMariaData(
  node: ServerNode,
  source: NodeId,
  admin: MysqlConnection,
  reason: CopyReason,
): Promise<void> {
  const { programs, version } = node.installation;
  return copyData(node, source, admin, reason, {
    dumper: [programs['mariadb-dump']!],
    client: programs['mariadb']!,
    loginLines: ['skip-ssl'],
    grantTables: [
      'global_priv',
      'db',
      'tables_priv',
      'columns_priv',
      'procs_priv',
      'proxies_priv',
      'roles_mapping',
    ],
    async dump(run, file) {
      // Older versions cannot copy the history of system-versioned tables.
      const hasHistory = !isOlderVersion(version, '10.11');
      await run(['--master-data=2', '--gtid', ...(hasHistory ? ['--dump-history'] : [])]);
      const position = await readDumpPosition(file);
      const { state } = await inspectSourceLog(node, source);
      return `RESET MASTER; SET GLOBAL gtid_binlog_state = '${formatGtids(cutGtidState(state, position))}';
        SET GLOBAL gtid_slave_pos = '${formatGtids(position)}'`;
    },
  });
}

/** The position is at the start of a dump in older versions, and at its end in newer ones. */
async function readDumpPosition(dump: string): Promise<readonly Gtid[]> {
  let position: string | null = null;
  for await (const line of createInterface({ input: createReadStream(dump) })) {
    position = /^-- SET GLOBAL gtid_slave_pos='(.*)';$/.exec(line)?.[1] ?? position;
  }
  if (position === null) throw new Error('the output of mariadb-dump has no GTID position');
  return parseGtids(position);
}
