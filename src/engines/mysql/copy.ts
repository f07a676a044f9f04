/**
 * MySQL's part of copying a source's data to a node: the flags of mysqldump, and the GTIDs that the dump contains. The copy
 * is a dump and not a clone, because a clone lacks MyISAM tables, needs a restart, and cannot share code with MariaDB.
 */
import { createReadStream } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { text } from 'node:stream/consumers';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { formatGtidSet, parseGtidSet, type GtidSet } from '../../replication/log/gtid-set.ts';
import type { CopyReason } from '../../replication/log/copy-reasons.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { MysqlConnection } from '../mysql-family/connection.ts';
import { askSource, copyData } from '../mysql-family/copy.ts';

export interface SourceLog {
  readonly executed: GtidSet;
  /** The source cannot send these any more. */
  readonly purged: GtidSet;
}

const grantTables = [
  ...['user', 'db', 'tables_priv', 'columns_priv', 'procs_priv', 'proxies_priv'],
  ...['global_grants', 'default_roles', 'role_edges', 'password_history'],
];
/** A source that commits within this time counts as busy. */
const quietMs = 100;
const headBytes = 2 ** 20;

export function inspectSourceLog(node: ServerNode, source: NodeId): Promise<SourceLog> {
  return askSource(node, source, async (connection) => {
    const [row] = await connection.readRows('SELECT @@gtid_executed, @@gtid_purged');
    return { executed: parseGtidSet(row![0]), purged: parseGtidSet(row![1]) };
  });
}

export function copyMysqlData(
  node: ServerNode,
  source: NodeId,
  admin: MysqlConnection,
  reason: CopyReason,
): Promise<void> {
  const { programs, version } = node.installation;
  const readPosition = async (): Promise<string> =>
    formatGtidSet((await inspectSourceLog(node, source)).executed);
  const resetLog = /^8\.[01]\./.test(version) ? 'RESET MASTER' : 'RESET BINARY LOGS AND GTIDS';
  const formatAdoption = (position: string): string => `${resetLog}; SET GLOBAL gtid_purged = '${position}'`;
  return copyData(node, source, admin, reason, {
    dumper: [programs['mysqldump']!, '--set-gtid-purged=OFF', '--no-tablespaces'],
    client: programs['mysql']!,
    loginLines: ['ssl-mode=DISABLED', 'get-server-public-key'],
    grantTables,
    // To learn its position, mysqldump waits for all running commits, and these may wait for this very follower. So a
    // source that stands still gets a dump without that lock.
    async dump(run, file) {
      const before = await readPosition();
      const standsStill = async (): Promise<boolean> => (await readPosition()) === before;
      await wait(quietMs);
      if (await standsStill()) {
        await run([]);
        if (await standsStill()) return formatAdoption(before);
      }
      await run(['--source-data=2', '--set-gtid-purged=COMMENTED']);
      return formatAdoption(await readDumpPosition(file));
    },
  });
}

async function readDumpPosition(dump: string): Promise<string> {
  const head = await text(createReadStream(dump, { end: headBytes }));
  const position = /^\/\* SET @@GLOBAL.GTID_PURGED='\+([^']*)'/m.exec(head)?.[1];
  if (position === undefined) throw new Error('the output of mysqldump has no GTID position');
  return formatGtidSet(parseGtidSet(position));
}
