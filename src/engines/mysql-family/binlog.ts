/**
 * Lists the transactions of a binary log for `replab log`, with SHOW BINLOG EVENTS. That statement does not decode rows, so
 * a record shows the annotation that the server logs with them: `the rows of: INSERT INTO t VALUES (1)`. With
 * `binlog_rows_query_log_events` or `binlog_annotate_row_events` off, it shows only the table: `rows of app.t`.
 */
import type { EngineLogRecord, LogRange } from '../../cluster/servers/driver.ts';
import type { MysqlConnection } from './connection.ts';

export interface ListedTransaction {
  /** The text of its GTID event. */
  readonly head: string;
  readonly events: (readonly [type: string, info: string])[];
}

/** Makes the records of one file. `earlier`: the text of the event that lists the GTIDs before the file. */
type MakeRecords = (
  transactions: readonly ListedTransaction[],
  earlier: string,
) => readonly EngineLogRecord[];

/** Events that belong to a file, or only end a transaction. */
const framingEvents = new Set([
  'Format_desc',
  'Binlog_checkpoint',
  'Rotate',
  'Stop',
  'Xid',
  'Transaction_payload',
]);
const eventsPerPage = 5000;

/** One record for each transaction in the binary log. The servers can list events only from the start of a file. */
export async function readBinlog(
  connection: MysqlConnection,
  { after, limit }: LogRange,
  makeRecords: MakeRecords,
): Promise<readonly EngineLogRecord[]> {
  let records: readonly EngineLogRecord[] = [];
  for (const [file] of (await connection.readRows('SHOW BINARY LOGS')).toReversed()) {
    records = (await readFile(connection, String(file), makeRecords)).concat(records);
    const hasEnough = after === null ? records.length >= limit : (records[0]?.offset ?? Infinity) <= after;
    if (hasEnough) break;
  }
  return after === null
    ? records.slice(-limit)
    : records.filter(({ offset }) => offset > after).slice(0, limit);
}

async function readFile(
  connection: MysqlConnection,
  file: string,
  makeRecords: MakeRecords,
): Promise<readonly EngineLogRecord[]> {
  const transactions: ListedTransaction[] = [];
  let earlier = '';
  // A page begins with the last event of the one before, because newer servers give 0 as the end of most events.
  let from = 4;
  for (let skipped = 0; ; skipped = 1) {
    const rows = await connection.readRows(
      `SHOW BINLOG EVENTS IN '${file}' FROM ${from} LIMIT ${skipped}, ${eventsPerPage}`,
    );
    for (const [, start, type, , , info] of rows) {
      from = Number(start);
      if (type === 'Gtid' || type === 'Gtid_tagged_log_event')
        transactions.push({ head: String(info), events: [] });
      else if (type === 'Gtid_list' || type === 'Previous_gtids') earlier = String(info);
      else if (!framingEvents.has(String(type)))
        transactions.at(-1)?.events.push([String(type), String(info)]);
    }
    if (rows.length !== eventsPerPage) return makeRecords(transactions, earlier);
  }
}

const annotations = new Set(['Annotate_rows', 'Rows_query']);

export function describeTransaction(
  events: ListedTransaction['events'],
): Pick<EngineLogRecord, 'kind' | 'text'> {
  const isAnnotated = events.some(([type]) => annotations.has(type));
  return {
    kind: events.some(([type]) => type === 'Table_map') ? 'rows' : 'statement',
    text: events.flatMap(([type, info]) => describeEvent(type, info, isAnnotated)).join('; '),
  };
}

function describeEvent(type: string, info: string, isAnnotated: boolean): readonly string[] {
  if (annotations.has(type))
    return [`the rows of: ${type === 'Rows_query' ? info.replace(/^# /, '') : info}`];
  if (type === 'Table_map' && !isAnnotated) return [`rows of ${info.replace(/^.*?\((.*)\)$/s, '$1')}`];
  if (type === 'Table_map' || /_rows/.test(type) || info === 'BEGIN' || info === 'COMMIT') return [];
  return [info.replace(/^use [`"]?replab[`"]?; /, '').replace(/ \/\* xid=\d+ \*\/$/, '')];
}
