import type { EngineLogRecord, LogRange } from '../../cluster/servers/driver.ts';
import type { MariaConnection } from './connection.ts';
import { formatGtids, parseGtids } from './gtid.ts';

/** Events that belong to a file, or only end a transaction. */
const framingEvents = new Set(['Format_desc', 'Gtid_list', 'Binlog_checkpoint', 'Rotate', 'Stop', 'Xid']);
const eventsPerPage = 5000;

/** One record for each transaction in the binary log. MariaDB can list events only from the start of a file. */
export async function readBinlog(
  connection: MariaConnection,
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

async function readFile(connection: MariaConnection, file: string): Promise<readonly EngineLogRecord[]> {
  const transactions: {
    readonly head: string;
    readonly events: (readonly [type: string, info: string])[];
  }[] = [];
  for (let from = 4, isFull = true; isFull;) {
    const rows = await connection.readRows(
      `SHOW BINLOG EVENTS IN '${file}' FROM ${from} LIMIT ${eventsPerPage}`,
    );
    for (const [, , type, , end, info] of rows) {
      from = Number(end);
      if (type === 'Gtid') transactions.push({ head: String(info), events: [] });
      else if (!framingEvents.has(String(type)))
        transactions.at(-1)?.events.push([String(type), String(info)]);
    }
    isFull = rows.length === eventsPerPage;
  }
  return transactions.map(({ head, events }) => {
    const gtids = parseGtids(head);
    const hasRows = events.some(([type]) => type === 'Table_map');
    const text = events.flatMap(([type, info]) => describeEvent(type, info)).join('; ');
    return {
      offset: gtids[0]!.sequence,
      native: formatGtids(gtids),
      kind: hasRows ? 'rows' : 'statement',
      text,
    };
  });
}

/** The server does not decode rows, but it logs the statement that has changed them as a remark. */
function describeEvent(type: string, info: string): readonly string[] {
  if (type === 'Annotate_rows') return [`the rows of: ${info}`];
  if (type === 'Table_map' || /_rows/.test(type) || info === 'COMMIT') return [];
  return [info.replace(/^use `replab`; /, '')];
}
