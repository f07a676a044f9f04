/**
 * Notices the commits of clients at a subscriber, which move no position of its subscription. With `track_commit_timestamp`,
 * the server knows the *replication origin* of each commit: that of the subscription for the apply worker, and 0 for all
 * other sessions.
 *
 * Each call looks at the transactions that have ended since the last one. If the snapshot then was `90:94:90,92`, these are
 * among 90 and 92, which were running, and those from 94 on.
 */
import type { PgLine } from '../connection.ts';

interface CommitRow {
  readonly snapshot: string;
  readonly newest: string | null;
}

/** A transaction that has written `pg_statistic` is an ANALYZE, as autovacuum runs it. */
function selectLocalCommit(lastSnapshot: string): string {
  return `with snapshots as (select '${lastSnapshot}'::pg_snapshot as last, pg_current_snapshot() as current),
    ended as (select id::text::xid8 as id from snapshots,
        generate_series(pg_snapshot_xmax(last)::text::bigint, pg_snapshot_xmax(current)::text::bigint - 1) as id
      union all select pg_snapshot_xip(last) from snapshots)
    select current as snapshot, case when current_setting('track_commit_timestamp')::bool then (
      select max(id) from ended, pg_xact_commit_timestamp_origin(id::xid) as commit
      where pg_visible_in_snapshot(id, current) and commit.roident = 0 and commit.timestamp is not null
        and not exists (select from pg_statistic where xmin = id::xid)) end as newest
    from snapshots`;
}

export class LocalCommits {
  readonly #line: PgLine;
  #snapshot: string | null = null;
  #newest: string | undefined;

  constructor(line: PgLine) {
    this.#line = line;
  }

  /** Earlier commits do not count. Only the first call has an effect. */
  async begin(): Promise<void> {
    this.#snapshot ??= (
      await this.#line.query<CommitRow>('select pg_current_snapshot() as snapshot')
    )[0]!.snapshot;
  }

  /** The id of the transaction that was last seen to commit. */
  async read(): Promise<string | undefined> {
    if (this.#snapshot === null) return undefined;
    const [row] = await this.#line.query<CommitRow>(selectLocalCommit(this.#snapshot));
    this.#snapshot = row!.snapshot;
    this.#newest = row!.newest ?? this.#newest;
    return this.#newest;
  }
}
