/**
 * Notices the commits of clients at a subscriber, which move no position of its subscription. It takes two steps:
 *
 * 1. With `track_commit_timestamp`, the server knows the *replication origin* of each commit, which is 0 for all sessions but
 *    the apply worker. Each probe checks the transactions that have ended since the last one. If the snapshot then was
 *    `90:94:90,92`, these are among 90 and 92, which were running, and those from 94 on.
 * 2. Autovacuum commits too, when it analyzes a table or truncates its empty end. So a commit does not count if the WAL shows
 *    that it has changed only statistics. Reading the WAL is expensive, which is why step 1 comes first.
 */
import type { PgLine } from '../connection.ts';

interface ProbeRow {
  readonly snapshot: string;
  /** The end of the WAL; null if a session may have records before it, and commit later. */
  readonly quietLsn: string | null;
  /** The transactions of step 1, with commas. */
  readonly ids: string | null;
}

/** The files of `pg_statistic` and `pg_statistic_ext_data`, and of their TOAST tables, in a block reference of the WAL. */
const statisticsFile = '/(2619|2840|3429|3430) ';

/** The LSN comes first, so that a session that begins to write meanwhile has its records after it. */
function selectLocalCommits(lastSnapshot: string): string {
  return `with now as materialized (select pg_current_wal_flush_lsn() as lsn, pg_current_snapshot() as snapshot),
    last as (select ${lastSnapshot} as seen),
    ended as (select id::text::xid8 as id from now, last,
        generate_series(pg_snapshot_xmax(seen)::text::bigint, pg_snapshot_xmax(snapshot)::text::bigint - 1) as id
      union all select pg_snapshot_xip(seen) from last)
    select snapshot,
      case when not exists (select from pg_stat_activity where lsn is not null and backend_xid is not null
        and backend_type !~ '^logical replication') then lsn end as "quietLsn",
      case when current_setting('track_commit_timestamp')::bool then (
        select string_agg(id::xid::text, ',') from ended, pg_xact_commit_timestamp_origin(id::xid) as commit
        where pg_visible_in_snapshot(id, snapshot) and commit.roident = 0 and commit.timestamp is not null) end as ids
    from now`;
}

/** The records of a subtransaction have another id, and an asynchronous commit may not be in the files yet. Both count. */
function selectOnlyStatistics(ids: string, fromLsn: string): string {
  return `select count(*) filter (where record_type = 'COMMIT' and description !~ 'subxacts') = ${ids.split(',').length}
      and not bool_or(resource_manager ~ '^Heap' and record_type ~ 'INSERT|UPDATE|DELETE' and block_ref !~ '${statisticsFile}')
      as holds
    from replab.pg_get_wal_records_info('${fromLsn}', pg_current_wal_flush_lsn()) where xid = any ('{${ids}}'::xid[])`;
}

export class LocalCommits {
  readonly #line: PgLine;
  #snapshot: string | null = null;
  /**
   * No transaction that has yet to be checked has records before `#fromLsn`. That is one probe behind `#quietLsn`, because a
   * session can commit after the snapshot of a probe, and still before its look at the sessions.
   */
  #fromLsn = '0/0';
  #quietLsn = '0/0';
  #newest: string | undefined;

  constructor(line: PgLine) {
    this.#line = line;
  }

  /** Earlier commits do not count. Only the first call has an effect. */
  async begin(): Promise<void> {
    if (this.#snapshot === null) await this.#check('pg_current_snapshot()');
  }

  /** The ids of the transactions that clients were last seen to commit. */
  async read(): Promise<string | undefined> {
    if (this.#snapshot !== null) await this.#check(`'${this.#snapshot}'::pg_snapshot`);
    return this.#newest;
  }

  async #check(lastSnapshot: string): Promise<void> {
    const [row] = await this.#line.query<ProbeRow>(selectLocalCommits(lastSnapshot));
    const { snapshot, quietLsn, ids } = row!;
    if (ids !== null && !(await this.#hasChangedOnlyStatistics(ids))) this.#newest = ids;
    this.#snapshot = snapshot;
    this.#fromLsn = this.#quietLsn;
    this.#quietLsn = quietLsn ?? this.#quietLsn;
  }

  /** False also if the server has removed that WAL, or lacks the extension `pg_walinspect`. */
  async #hasChangedOnlyStatistics(ids: string): Promise<boolean> {
    const rows = await this.#line.query(selectOnlyStatistics(ids, this.#fromLsn)).catch(() => []);
    return rows[0]?.['holds'] === 't';
  }
}
