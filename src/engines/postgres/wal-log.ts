/** Lists the records of a server's WAL for `replab log`, with the extension pg_walinspect. A string result says why it cannot. */
import type { EngineLogRecord, LogRange } from '../../cluster/servers/driver.ts';
import type { PgConnection } from './connection.ts';
import {
  formatLsn,
  parseLsn,
  readOldestWal,
  readPgFacts,
  selectPgPoint,
  type PgPointRow,
} from './wal-point.ts';

type WalRow = Record<'lsn' | 'xid' | 'kind' | 'description' | 'relations', string>;

/** A change of the catalog lists hundreds of cache entries, which say nothing about replication. */
const cacheMessages = /; inval msgs:[^;]*/;

/** The decoded WAL. The offset of a record is its end, which is the position of a server that has applied it. */
export async function readPgLog(
  connection: PgConnection,
  range: LogRange,
): Promise<readonly EngineLogRecord[] | string> {
  if ((await readPgFacts(connection)).isSubscriber)
    return 'A subscriber keeps no copy of the log of its publisher.';
  const [extension] = await connection.query(
    "select extnamespace::regnamespace as schema from pg_extension where extname = 'pg_walinspect'",
  );
  if (extension === undefined)
    return 'The database lacks the extension pg_walinspect, which decodes the WAL. From PostgreSQL 15 on, a superuser adds it with CREATE EXTENSION pg_walinspect.';
  try {
    return await readRange(connection, extension['schema']!, range);
  } catch (error) {
    if (!connection.isOpen) throw error;
    return `PostgreSQL cannot decode its WAL: ${(error as Error).message}.`;
  }
}

/**
 * The first `limit` records after the offset `after`, or the newest ones if that is null. The server decodes a whole
 * range of the WAL before it applies a limit, so the range begins small and grows.
 */
async function readRange(
  connection: PgConnection,
  schema: string,
  { after, limit }: LogRange,
): Promise<readonly EngineLogRecord[]> {
  const [point] = await connection.query<PgPointRow>(selectPgPoint(await readPgFacts(connection)));
  const [oldest, end] = [await readOldestWal(connection), parseLsn(point!.lsn)];
  for (let bytes = 16_384 + 128 * limit; ; bytes *= 4) {
    const from = Math.max(oldest, after ?? end - bytes);
    const to = after === null ? end : Math.min(end, from + bytes);
    if (from >= to) return [];
    const rows = await readRows(
      connection,
      `${schema}.pg_get_wal_records_info('${formatLsn(from)}', '${formatLsn(to)}')
      order by end_lsn ${after === null ? 'desc' : 'asc'} limit ${limit}`,
    );
    if (rows.length >= limit || (after === null ? from === oldest : to === end))
      return rows.map(describeRecord);
  }
}

async function readRows(connection: PgConnection, source: string): Promise<readonly WalRow[]> {
  try {
    return await connection.query<WalRow>(`select end_lsn as lsn, xid, resource_manager || '/' || coalesce(record_type, '?') as kind,
        coalesce(description, '') as description,
        array_to_string(array(
          select distinct pg_filenode_relation(ids[1]::oid, ids[3]::oid)::text
          from regexp_matches(block_ref, 'rel ([0-9]+)/([0-9]+)/([0-9]+)', 'g') as ids
          where ids[2]::oid in (0, (select oid from pg_database where datname = current_database()))
        ), ', ') as relations
      from (select * from ${source}) as records order by end_lsn`);
  } catch (error) {
    // No record begins in the range.
    if ((error as Error).message.startsWith('could not find a valid record after')) return [];
    throw error;
  }
}

function describeRecord({ lsn, xid, kind, description, relations }: WalRow): EngineLogRecord {
  const parts = [relations, xid === '0' ? '' : `tx ${xid}`, description.replace(cacheMessages, '').trim()];
  return { offset: parseLsn(lsn), native: lsn, kind, text: parts.filter((part) => part !== '').join(': ') };
}
