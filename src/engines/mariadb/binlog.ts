import type { EngineLogRecord, LogRange } from '../../cluster/servers/driver.ts';
import { describeTransaction, readBinlog } from '../mysql-family/binlog.ts';
import type { MysqlConnection } from '../mysql-family/connection.ts';
import { formatGtids, parseGtids } from './gtid.ts';

export function readMariaLog(
  connection: MysqlConnection,
  range: LogRange,
): Promise<readonly EngineLogRecord[]> {
  return readBinlog(connection, range, (transactions) =>
    transactions.map(({ head, events }) => {
      const gtids = parseGtids(head);
      const phase = / ((?:START|COMMIT|ROLLBACK) ALTER)/.exec(head)?.[1];
      const { kind, text } = describeTransaction(events);
      return {
        offset: gtids[0]!.sequence,
        native: formatGtids(gtids),
        kind,
        text: (phase === undefined ? '' : `${phase}: `) + text,
      };
    }),
  );
}
