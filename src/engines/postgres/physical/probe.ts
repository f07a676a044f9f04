/**
 * Reads the replication status of one server: its role, its timeline (`branch`), the LSNs that it has received and applied,
 * and the node that it streams from (`source`). Each server is asked about itself, because a primary's view of its standbys,
 * `pg_stat_replication`, freezes in a partition. An *attached* server is the user's own, and is only read.
 */
import type { NodeId } from '../../../replication/node-id.ts';
import type { ServerStatus } from '../../../replication/single-leader/servers/status.ts';
import type { LogPoint } from '../../../replication/log/log-point.ts';
import type { ServerView } from '../../../cluster/servers/server.ts';
import type { PgConnection, PgLine } from '../connection.ts';
import { inactiveSlotsColumn, parseInactiveSlots } from '../inactive-slots.ts';
import { unflushedColumn, withoutRoleLimits } from '../session-settings.ts';
import { readCommitSettings, syncColumn } from '../commit-settings.ts';
import {
  endsInsideRecord,
  flushWal,
  parseLsn,
  readPgFacts,
  readTimeline,
  selectPgPoint,
  toPgPoint,
  walPageBytes,
  type PgPointRow,
} from '../wal-point.ts';
import { readPgAncestors } from './timelines.ts';

interface ProbeRow extends PgPointRow {
  /** The end of the WAL that a primary has in memory, or that a standby has received. */
  readonly newest: string | null;
  /** The status of the WAL receiver, and the address that it is connected to. */
  readonly receiver: string | null;
  readonly sender: string | null;
  readonly conninfo: string | null;
  /** The number of commits that wait for standbys. */
  readonly pending: string;
  /** The replay waits for more WAL. */
  readonly starved: string;
  readonly paused: string;
  readonly unflushed: string;
  readonly sync: string;
  readonly slots: string | null;
  /** The transaction snapshot, which changes with each commit. */
  readonly snapshot: string;
}

/** PostgreSQL flushes an asynchronous commit within three times `wal_writer_delay`: 600 ms by default. This allows for load. */
const asyncFlushMs = 3000;

export class PhysicalProbe {
  readonly #view: ServerView;
  readonly #line: PgLine;
  #history: { readonly branch: string; readonly ancestors: readonly LogPoint[] } | null = null;
  #lastCommit = { snapshot: '', walEnd: 0, seenMs: 0 };

  constructor(view: ServerView, line: PgLine) {
    this.#view = view;
    this.#line = line;
  }

  async read(): Promise<Omit<ServerStatus, 'keys'> & { readonly isPaused: boolean }> {
    const connection = await this.#line.connect();
    let row = await this.#ask(connection);
    // No standby can reach a position inside a record, so in this one case the probe writes WAL: an empty commit.
    if (!this.#view.isAttached && endsInsideRecord(row)) {
      await connection.query(flushWal);
      row = await this.#ask(connection);
    }

    const leads = row.standby === 'f';
    if (!this.#view.isAttached && row.newest === null && row.conninfo !== '')
      throw new Error('the standby still replays its own WAL, so the end of its log is not known');
    const { branch, offset } = toPgPoint(await readPgFacts(connection), row);
    if (this.#history?.branch !== branch)
      this.#history = { branch, ancestors: await readPgAncestors(connection, branch) };
    const source = leads ? null : this.#findSource(row);
    const hearsSource = !leads && row.receiver === 'streaming';
    return {
      leads,
      branch,
      ancestors: this.#history.ancestors,
      epochNumber: readTimeline(branch),
      received: leads ? offset : findReceived(row, offset),
      applied: offset,
      source,
      hearsSource,
      suspects: source === null || hearsSource ? [] : [source],
      pending: Number(row.pending),
      copy: null,
      degraded: false,
      ...readCommitSettings(row.sync, this.#view),
      losesAtKill: leads && row.unflushed === 't',
      allowsAsyncCommit: true,
      ...(leads && this.#mayHaveUnflushedCommit(row, offset) && { isAheadOfLog: true }),
      inactiveSlots: parseInactiveSlots(row.slots),
      stopped: null,
      digest: null,
      isPaused: row.paused === 't',
    };
  }

  /**
   * A user without special rights sees only the pid in `pg_stat_wal_receiver`. That row appears once the receiver has
   * connected, so a hidden status counts as `streaming`.
   */
  async #ask(connection: PgConnection): Promise<ProbeRow> {
    const facts = await readPgFacts(connection);
    const conninfo =
      facts.mayReadFiles && !this.#view.isAttached
        ? "current_setting('primary_conninfo')"
        : "(select setting from pg_settings where name = 'primary_conninfo')";
    const [row] = await connection.query<ProbeRow>(`${withoutRoleLimits} select
      exists (select from pg_stat_get_activity(null) where backend_type = 'startup'
        and wait_event in ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval')) as starved,
      case when pg_is_in_recovery() then pg_is_wal_replay_paused() else false end as paused,
      case when pg_is_in_recovery() then pg_last_wal_receive_lsn() else pg_current_wal_insert_lsn() end as newest,
      (select coalesce(status, 'streaming') from pg_stat_wal_receiver) as receiver,
      (select 'host=' || sender_host || ' port=' || sender_port from pg_stat_wal_receiver) as sender,
      ${conninfo} as conninfo,
      ${unflushedColumn},
      ${syncColumn},
      ${inactiveSlotsColumn},
      txid_current_snapshot() as snapshot,
      (select count(*) from pg_stat_get_activity(null) where wait_event = 'SyncRep') as pending,
      ${selectPgPoint(facts).replace('select', '')}`);
    return row!;
  }

  /**
   * With `synchronous_commit = off`, a commit is visible before its flush. A changed snapshot shows a new commit, whose
   * record lies before the end of the WAL at that probe. So this is true until the flush reaches that end, but at most
   * for `asyncFlushMs`: the WAL may end with other records, which can stay unflushed for much longer.
   */
  #mayHaveUnflushedCommit({ snapshot, newest }: ProbeRow, flushed: number): boolean {
    const nowMs = performance.now();
    if (snapshot !== this.#lastCommit.snapshot)
      this.#lastCommit = { snapshot, walEnd: parseLsn(newest!), seenMs: nowMs };
    const { walEnd, seenMs } = this.#lastCommit;
    return flushed < walEnd && nowMs - seenMs < asyncFlushMs;
  }

  #findSource({ conninfo, sender }: ProbeRow): NodeId | null {
    const text = (this.#view.isAttached ? (sender ?? conninfo) : conninfo) ?? '';
    const read = (key: string): string | undefined =>
      new RegExp(`(?:^| )${key} *= *'?([^' ]+)`).exec(text)?.[1];
    const host = read('host') ?? read('hostaddr');
    return host === undefined ? null : this.#view.findNode(host, Number(read('port') ?? 5432));
  }
}

/**
 * The end of a standby's WAL. If the stream broke at a page boundary inside a record, that torn record does not count,
 * because a promotion drops it.
 */
function findReceived({ newest, receiver, starved }: ProbeRow, applied: number): number {
  const received = newest === null ? 0 : parseLsn(newest);
  const isTorn = receiver === null && starved === 't' && received % walPageBytes === 0;
  return isTorn ? applied : Math.max(received, applied);
}
