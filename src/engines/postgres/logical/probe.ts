/**
 * Reads the state of a server under logical replication: the end of its WAL, and how far each subscription has applied the
 * WAL of its publisher. Both also grow without writes, so a node in a partition may be a few bytes behind with all rows.
 * A subscription has *halted* if its worker has failed at a transaction, as on a duplicate key, and has not got past it. The
 * worker retries, because `disable_on_error` is off: that would disable a subscription after a network timeout too.
 */
import type { ServerNode, ServerView } from '../../../cluster/servers/server.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { InactiveSlot } from '../../../replication/status/inactive-slots.ts';
import type { PgLine } from '../connection.ts';
import { inactiveSlotsColumn, parseInactiveSlots } from '../inactive-slots.ts';
import { unflushedColumn } from '../session-settings.ts';
import { readCommitSettings, syncColumn, type CommitSettings } from '../commit-settings.ts';
import { endsInsideRecord, flushWal, parseLsn } from '../wal-point.ts';
import { ApplyLog, type ApplyError } from './apply-log.ts';

export const subscriptionPrefix = 'from_';
export const slotPrefix = 'to_';

export interface SubscriptionState {
  readonly node: NodeId;
  /** Reads show the WAL of that node up to here. */
  readonly applied: number;
  /** The end of the last transaction with changed rows that has arrived. The publisher sends no others. */
  readonly lastWrite: number;
  /** The worker is connected to that node. */
  readonly isHeard: boolean;
  /** With `manualFix`, the worker goes on by itself once the user has repeated a DDL statement here. */
  readonly halt: (ApplyError & { readonly manualFix: string | undefined }) | null;
}

export interface LogicalState {
  /** The end of the WAL that the server can send. */
  readonly written: number;
  /** The commits that wait for subscribers. */
  readonly pending: number;
  /** `synchronous_commit` is off somewhere, so a kill may lose commits. */
  readonly losesAtKill: boolean;
  readonly subscriptions: readonly SubscriptionState[];
  readonly commits: CommitSettings;
  /** The updates of other nodes that found no row here. */
  readonly skippedUpdates: number;
  readonly inactiveSlots: readonly InactiveSlot[];
  /** The subscribers whose slots on this server are invalidated. */
  readonly lostReaders: readonly NodeId[];
  /** Null before PostgreSQL 18. `update_origin_differs` counts each update of a row that another node wrote last. */
  readonly conflicts: Readonly<Record<string, number>> | null;
  /** See `selectDataVersion`. Absent if the user has turned `track_commit_timestamp` off. */
  readonly dataVersion?: string;
}

interface StateRow extends Record<
  'standby' | 'lsn' | 'newest' | 'pending' | 'unflushed' | 'subscriptions',
  string
> {
  readonly role: string | null;
  readonly version: string | null;
  readonly slots: string | null;
  readonly lost: string | null;
  readonly sync: string;
}

/** `reached` is the publisher's LSN up to which the worker has applied, and `shown` the one up to which reads see that. */
interface SubscriptionRow extends Record<'oid' | 'name' | 'shown' | 'reached' | 'origin', string> {
  readonly isHeard: boolean;
  readonly stats: Readonly<Record<string, unknown>> | null;
}

/**
 * Each retry of a halted worker writes WAL and is rolled back, so the position does not tell whether the data have changed.
 * The last commit does. It is the last column, so that it is never older than the positions.
 */
const selectDataVersion = `case when current_setting('track_commit_timestamp')::bool
  then pg_last_committed_xact()::text end`;

const selectState = `select false as standby, pg_current_wal_flush_lsn() as lsn, pg_current_wal_insert_lsn() as newest,
  (select count(*) from pg_stat_get_activity(null) where wait_event = 'SyncRep') as pending,
  current_setting('replab.role', true) as role,
  ${unflushedColumn},
  ${syncColumn},
  ${inactiveSlotsColumn},
  (select string_agg(substring(slot_name from 'n\\d+$'), ',') from pg_replication_slots
    where slot_name ~ '^${slotPrefix}n\\d+$' and wal_status = 'lost') as lost,
  (select coalesce(json_agg(one order by name), '[]') from (
    select oid::text, subname as name, replab.shown(oid) as shown, replab.reached(oid) as reached,
      coalesce((select remote_lsn from pg_replication_origin_status where external_id = 'pg_' || oid), '0/0') as origin,
      exists (select from pg_stat_subscription where subid = s.oid and received_lsn is not null) as "isHeard",
      (select to_json(stats) from pg_stat_subscription_stats as stats where subid = s.oid) as stats
    from pg_subscription s where subname ~ '^${subscriptionPrefix}n\\d+$') as one) as subscriptions,
  ${selectDataVersion} as version`;

const schemaError = /^logical replication target relation .* (?:does not exist|is missing replicated column)/;
/** These kinds of conflict halt the worker. Their counters count its retries, so the status leaves them out. */
const haltingKind = /_exists$|^multiple_unique/;

export class LogicalProbe {
  readonly #view: ServerView;
  readonly #line: PgLine;
  /** By the OID of the subscription. A position stays true after the worker that reported it has ended. */
  readonly #applied = new Map<string, number>();
  #log: ApplyLog | null = null;

  constructor(view: ServerView, line: PgLine) {
    this.#view = view;
    this.#line = line;
  }

  watchLog(node: ServerNode): void {
    this.#log = new ApplyLog(node);
  }

  async read(): Promise<LogicalState> {
    let [row] = await this.#line.query<StateRow>(selectState);
    // No node reads the WAL of a mere subscriber, where the flush would pass for the commit of a client.
    if (row!.role !== 'subscriber' && endsInsideRecord(row!)) {
      await this.#line.query(flushWal);
      [row] = await this.#line.query<StateRow>(selectState);
    }
    const rows = JSON.parse(row!.subscriptions) as readonly SubscriptionRow[];
    // The log is read last, so that it covers all that the positions do.
    const log = this.#log?.read();
    return {
      written: parseLsn(row!.lsn),
      pending: Number(row!.pending),
      losesAtKill: row!.unflushed === 't',
      subscriptions: rows.map((subscription) =>
        this.#describe(subscription, log?.errors.get(subscription.oid)),
      ),
      commits: readCommitSettings(row!.sync, this.#view),
      skippedUpdates: log?.skippedUpdates ?? 0,
      inactiveSlots: parseInactiveSlots(row!.slots),
      lostReaders: row!.lost?.split(',') ?? [],
      conflicts: countConflicts(rows),
      ...(row!.version !== null && { dataVersion: row!.version }),
    };
  }

  #describe(
    { oid, name, shown, reached, origin, isHeard }: SubscriptionRow,
    error: ApplyError | undefined,
  ): SubscriptionState {
    const applied = Math.max(this.#applied.get(oid) ?? 0, parseLsn(shown));
    this.#applied.set(oid, applied);
    const node = name.slice(subscriptionPrefix.length);
    const progress = { node, applied, lastWrite: parseLsn(origin) };
    if (error === undefined || Math.max(applied, parseLsn(reached)) > error.finish)
      return { ...progress, isHeard, halt: null };

    const manualFix = schemaError.test(error.reason)
      ? 'repeat the DDL at this node, and it goes on'
      : undefined;
    const reason = manualFix === undefined ? error.reason : `${error.reason}; ${manualFix}`;
    // The worker connects and fails in turns, and the status must not change with that.
    return { ...progress, isHeard: false, halt: { ...error, reason, manualFix } };
  }
}

function countConflicts(rows: readonly SubscriptionRow[]): LogicalState['conflicts'] {
  const counters = rows
    .flatMap(({ stats }) => Object.entries(stats ?? {}))
    .filter(([name]) => name.startsWith('confl_'));
  if (counters.length === 0) return null;
  const counts: Record<string, number> = {};
  for (const [name, count] of counters) {
    const kind = name.slice('confl_'.length);
    if (count !== 0 && !haltingKind.test(kind)) counts[kind] = (counts[kind] ?? 0) + Number(count);
  }
  return counts;
}
