import type { EngineLogRecord, LogRange } from '../../cluster/servers/driver.ts';
import type { MysqlConnection } from './connection.ts';
import { formatGtids, parseGtids } from '../mariadb/gtid.ts';

/** Events that belong to a file, or only end a transaction. */
const framingEvents = new Set(['Format_desc', 'Gtid_list', 'Binlog_checkpoint', 'Rotate', 'Stop', 'Xid']);
const eventsPerPage = 5000;

/** One record for each transaction in the binary log. MariaDB can list events only from the start of a file. */
export async function readBinlog(
  connection: MysqlConnection,
  { after, limit }: LogRange,
): Promise<readonly EngineLogRecord[]> {
  let records: readonly EngineLogRecord[] = [];
  for (const [file] of (await connection.readRows('SHOW BINARY LOGS')).toReversed()) {
    records = (await readFile(connection, String(file))).concat(records);
    if (after === null ? records.length >= limit : (records[0]?.offset ?? Infinity) <= after) break;
  }
  return after === null
    ? records.slice(-limit)
    : records.filter(({ offset }) => offset > after).slice(0, limit);
}

async function readFile(connection: MysqlConnection, file: string): Promise<readonly EngineLogRecord[]> {
  const transactions: {
    readonly head: string;
    readonly events: (readonly [type: string, info: string])[];
  }[] = [];
  // A page begins with the last event of the one before, because newer servers give 0 as the end of most events.
  for (let from = 4, skipped = 0, isFull = true; isFull; skipped = 1) {
    const rows = await connection.readRows(
      `SHOW BINLOG EVENTS IN '${file}' FROM ${from} LIMIT ${skipped}, ${eventsPerPage}`,
    );
    for (const [, start, type, , , info] of rows) {
      from = Number(start);
      if (type === 'Gtid') transactions.push({ head: String(info), events: [] });
      else if (!framingEvents.has(String(type)))
        transactions.at(-1)?.events.push([String(type), String(info)]);
    }
    isFull = rows.length === eventsPerPage;
  }
  return transactions.map(({ head, events }) => {
    const gtids = parseGtids(head);
    const hasRows = events.some(([type]) => type === 'Table_map');
    const isAnnotated = events.some(([type]) => type === 'Annotate_rows');
    const phase = / ((?:START|COMMIT|ROLLBACK) ALTER)/.exec(head)?.[1];
    const parts = events.flatMap(([type, info]) => describeEvent(type, info, isAnnotated));
    const text = (phase === undefined ? '' : `${phase}: `) + parts.join('; ');
    return {
      offset: gtids[0]!.sequence,
      native: formatGtids(gtids),
      kind: hasRows ? 'rows' : 'statement',
      text,
    };
  });
}

/** The server does not decode rows. With `binlog_annotate_row_events`, it logs the statement that has changed them. */
function describeEvent(type: string, info: string, isAnnotated: boolean): readonly string[] {
  if (type === 'Annotate_rows') return [`the rows of: ${info}`];
  if (type === 'Table_map' && !isAnnotated) return [`rows of ${info.replace(/^.*?\((.*)\)$/s, '$1')}`];
  if (type === 'Table_map' || /_rows/.test(type) || info === 'COMMIT') return [];
  return [info.replace(/^use [`"]?replab[`"]?; /, '')];
}
