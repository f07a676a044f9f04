/**
 * Lists MySQL's binary log for `replab log`. A GTID has no global order, so the `offset` of a transaction is a count: after
 * `A:1-5,B:1-2`, the next one has the offset 8. A *mark* is the empty transaction with which a new leader begins.
 */
import type { EngineLogRecord, LogRange } from '../../cluster/servers/driver.ts';
import { countGtids, parseGtidSet } from '../../replication/log/gtid-set.ts';
import { describeTransaction, readBinlog } from '../mysql-family/binlog.ts';
import type { MysqlConnection } from '../mysql-family/connection.ts';
import { isMark } from './lineage.ts';

export async function readMysqlLog(
  connection: MysqlConnection,
  range: LogRange,
): Promise<readonly EngineLogRecord[]> {
  // A file begins with the GTIDs before it (`earlier`). That list lacks those from a dump, which count as purged.
  const purged = String(await connection.readRows('SELECT @@gtid_purged'));
  return readBinlog(connection, range, (transactions, earlier) => {
    const before = countGtids(parseGtidSet(earlier, purged));
    return transactions.map(({ head, events }, i) => {
      const native = /'(.*)'/.exec(head)![1]!;
      const { kind, text } = describeTransaction(events);
      return { offset: before + i + 1, native, kind, text: isMark(native) ? 'a new leader begins' : text };
    });
  });
}
