import type { InactiveSlot } from '../../replication/status/inactive-slots.ts';

/** One WAL file of PostgreSQL's default size. A consumer that polls, or reconnects, leaves its slot inactive with less. */
const minBytes = 16 * 2 ** 20;

/**
 * The column `slots` of a probe: the inactive slots that keep much WAL, as JSON. An invalidated (`lost`) slot keeps none. A
 * standby's copy of a failover slot (`synced`) is never active, so only the original counts. Older versions lack both
 * columns, which is why they are read from JSON.
 */
export const inactiveSlotsColumn = `(select json_agg(held order by bytes desc, name) from (
    select slot_name as name,
      case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end - restart_lsn as bytes
    from pg_replication_slots as slot
    where not active and to_jsonb(slot) ->> 'wal_status' is distinct from 'lost'
      and not (pg_is_in_recovery() and to_jsonb(slot) @> '{"synced": true}')
  ) as held where bytes >= ${minBytes}) as slots`;

export function parseInactiveSlots(column: string | null): readonly InactiveSlot[] {
  return JSON.parse(column ?? '[]') as readonly InactiveSlot[];
}
