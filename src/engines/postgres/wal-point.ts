/**
 * Positions in PostgreSQL's WAL, in the form that all engines share. A *point* has a `branch`, which is the timeline
 * together with the system identifier, and an `offset`, which is the LSN as a number. So the LSN 0/1A2B on timeline 2 is
 * `{ branch: '2@7301…', offset: 0x1a2b }`.
 */
import type { LogPoint } from '../../replication/log/log-point.ts';
import type { PgConnection } from './connection.ts';
import { withoutRoleLimits } from './session-settings.ts';

/** The facts about a server that do not change during a connection. */
export interface PgFacts {
  /** Data that come from the same `initdb` have the same system identifier. */
  readonly system: string;
  readonly segmentBytes: number;
  readonly mayListWal: boolean;
  readonly mayReadFiles: boolean;
  /** The `statement_timeout` of the role or the server; Infinity without one. */
  readonly statementLimitMs: number;
  /** The server's version supports `client_connection_check_interval` on every platform. */
  readonly checksClients: boolean;
  /** The server follows by logical replication, so its log points are in the WAL of the publisher. */
  readonly isSubscriber: boolean;
  /** `replab_kv`, the table for `put` and `get`, is in the schema `replab`, which the search path lacks. */
  readonly hidesKeys: boolean;
}

/** The columns of `selectPgPoint`. */
export interface PgPointRow {
  readonly standby: string;
  readonly lsn: string;
  /** In hexadecimal digits. */
  readonly timeline: string;
}

const pgSegmentNames = "select name from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$'";

/** Stands for the system identifier under logical replication, where each server has its own. */
export const logicalSystem = 'logical';

const knownFacts = new WeakMap<PgConnection, PgFacts>();

export async function readPgFacts(connection: PgConnection): Promise<PgFacts> {
  const known = knownFacts.get(connection);
  if (known !== undefined) return known;
  const [row] = await connection.query(`${withoutRoleLimits}
    select system_identifier as system, current_setting('replab.role', true) as role,
    pg_size_bytes(current_setting('wal_segment_size')) as segment,
    extract(epoch from current_setting('statement_timeout')::interval) as timeout,
    current_setting('server_version_num') as version,
    to_regclass('replab_kv') is null and exists (select from pg_class
      where relname = 'replab_kv' and relnamespace = to_regnamespace('replab')) as hides,
    has_function_privilege('pg_ls_waldir()', 'execute') as lists,
    has_function_privilege('pg_read_file(text)', 'execute') as reads from pg_control_system()`);
  const facts = {
    system: row!['role'] === null ? row!['system']! : logicalSystem,
    isSubscriber: row!['role'] === 'subscriber',
    hidesKeys: row!['hides'] === 't',
    segmentBytes: Number(row!['segment']),
    statementLimitMs: 1000 * Number(row!['timeout']) || Infinity,
    checksClients: Number(row!['version']) >= 150_000,
    mayListWal: row!['lists'] === 't',
    mayReadFiles: row!['reads'] === 't',
  };
  knownFacts.set(connection, facts);
  return facts;
}

/**
 * A query for the server's current point: the flushed WAL of a primary, or the replayed WAL of a standby.
 * - A standby takes its timeline from the WAL receiver, or else from the newest WAL file. The control file is the last
 *   choice, because it names a timeline only after a checkpoint.
 * - The LSN is read before the timeline. If the timeline changes in between, the old LSN is part of the new one too.
 * - A subscriber has two points: later reads show at least `shown`, and earlier ones have seen at most `reached`.
 */
export function selectPgPoint(
  { mayListWal, isSubscriber }: PgFacts,
  bound: 'shown' | 'reached' = 'shown',
): string {
  if (isSubscriber)
    return `select true as standby, coalesce(max(replab.${bound}(oid)), '0/0') as lsn, '1' as timeline from pg_subscription`;
  const stored = mayListWal
    ? `(select left(max(name), 8) from (${pgSegmentNames}) as segments)`
    : `(select to_hex(greatest(timeline_id, min_recovery_end_timeline)) from pg_control_checkpoint(), pg_control_recovery())`;
  return `select pg_is_in_recovery() as standby,
    case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end as lsn,
    case when pg_is_in_recovery()
      then coalesce((select to_hex(nullif(received_tli, 0)) from pg_stat_get_wal_receiver()), ${stored})
      else left(pg_walfile_name(pg_current_wal_flush_lsn()), 8) end as timeline`;
}

export function toPgPoint({ system }: PgFacts, { lsn, timeline }: PgPointRow): LogPoint {
  return { branch: namePgBranch(system, Number.parseInt(timeline, 16)), offset: parseLsn(lsn) };
}

export function namePgBranch(system: string, timeline: number): string {
  return `${timeline}@${system}`;
}

export function readTimeline(branch: string): number {
  return Number.parseInt(branch, 10);
}

export function parseLsn(text: string): number {
  const [high = '', low = ''] = text.split('/');
  return Number.parseInt(high, 16) * 2 ** 32 + Number.parseInt(low, 16);
}

export function formatLsn(offset: number): string {
  return `${Math.floor(offset / 2 ** 32).toString(16)}/${(offset % 2 ** 32).toString(16)}`.toUpperCase();
}

/** The offset at which the oldest WAL file of a server begins. */
export async function readOldestWal(connection: PgConnection): Promise<number> {
  const { segmentBytes } = await readPgFacts(connection);
  const [row] = await connection.query(
    `select min(substr(name, 9)) as name from (${pgSegmentNames}) as segments`,
  );
  const name = row!['name']!;
  return Number.parseInt(name.slice(0, 8), 16) * 2 ** 32 + Number.parseInt(name.slice(8), 16) * segmentBytes;
}

/** Commits a record without data, so that the server flushes and sends all WAL before it. It waits for no standby. */
export const flushWal =
  "begin read write; set local synchronous_commit = local; select pg_logical_emit_message(true, 'replab', 'flush'); commit";

export const walPageBytes = 8192;
const longestPageHeader = 40;

/**
 * Whether a primary's flushed WAL (`lsn`) ends in the middle of a record, where no standby can reach it. `newest` is
 * its insert position. Even a SELECT can write WAL, for hint bits and pruning. No commit follows, so the primary
 * flushes only the full pages of that WAL, and the remainder up to 15 s later.
 */
export function endsInsideRecord({
  standby,
  lsn,
  newest,
}: Record<'standby' | 'lsn' | 'newest', string | null>): boolean {
  const flushed = parseLsn(lsn!);
  return standby === 'f' && flushed % walPageBytes === 0 && parseLsn(newest!) > flushed + longestPageHeader;
}
