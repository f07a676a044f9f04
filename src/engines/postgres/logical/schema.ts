/**
 * The objects that replab adds to each server for logical replication: a publication of all tables, an event trigger that
 * warns of DDL and subscribes to new tables, and two functions that tell how far a subscription has come.
 */
import { pgKeyTable, pgNodeRole } from '../data-dir.ts';

export const publicationName = 'replab';

/**
 * A subscription ignores the changes of a table that is not in `pg_subscription_rel`. REFRESH PUBLICATION would add it,
 * but needs the publisher to answer and to have the table. So this function inserts the row itself, in the transaction
 * that creates the table.
 */
const subscribeTables = `create function replab.subscribe_tables() returns void language sql security definer
  set search_path = pg_catalog as $$
    insert into pg_subscription_rel (srsubid, srrelid, srsubstate)
    select s.oid, c.oid, 'r' from pg_subscription s, pg_class c
    where c.relkind = 'r' and pg_relation_is_publishable(c.oid)
      and not exists (select from pg_subscription_rel where srsubid = s.oid and srrelid = c.oid) $$`;

const afterDdl = `create function replab.after_ddl() returns event_trigger language plpgsql security definer
  set search_path = pg_catalog as $$ begin
    if session_user = '${pgNodeRole}' then return; end if;
    perform replab.subscribe_tables();
    if exists (select from pg_event_trigger_ddl_commands() where schema_name = 'pg_temp') then return; end if;
    raise warning 'logical replication does not copy %, so run it at each node with \`replab sql --at NODE\`', tg_tag;
  end $$`;

/**
 * The publisher's LSN up to which a subscription has applied. The replication origin has the last transaction. Keepalives
 * move `latest_end_lsn` on past WAL without changes, but a restarted worker has forgotten that value.
 */
const reached = `create function replab.reached(subscription oid) returns pg_lsn language sql as $$ select greatest('0/0',
    (select remote_lsn from pg_replication_origin_status where external_id = 'pg_' || subscription),
    (select max(latest_end_lsn) from pg_stat_subscription where subid = subscription and relid is null)) $$`;

/**
 * The publisher's LSN up to which reads see the changes. The origin moves a moment before its transaction is visible, so
 * this waits up to 10 ms for the worker's transaction to end. Otherwise it returns the position of the last keepalive.
 */
const shown = `create function replab.shown(subscription oid) returns pg_lsn language plpgsql as $$
  declare
    place pg_lsn := replab.reached(subscription);
    worker int := (select max(pid) from pg_stat_subscription where subid = subscription and relid is null);
    running xid;
  begin
    perform pg_stat_clear_snapshot();
    running := (select backend_xid from pg_stat_activity where pid = worker);
    for attempt in 1..10 loop
      if not exists (select from pg_stat_activity where pid = worker and backend_xid = running) then return place; end if;
      perform pg_sleep(0.001), pg_stat_clear_snapshot();
    end loop;
    return greatest('0/0', (select max(latest_end_lsn) from pg_stat_subscription where pid = worker));
  end $$`;

/**
 * Creates the table of keys again, while it is still empty. It was created in single-user mode, so it has an OID in the
 * range of system tables, and no publication includes those.
 */
export const publishKeyTable = `do $$ begin perform set_config('search_path', 'public, replab', true);
  if not pg_relation_is_publishable(to_regclass('replab_kv')) then
  perform set_config('search_path', relnamespace::regnamespace::text, true) from pg_class where oid = to_regclass('replab_kv');
  drop table replab_kv; ${pgKeyTable}; alter table replab_kv owner to postgres; end if; end $$`;

/** The apply workers run with the settings of this role, which owns the subscriptions. */
export const logSkippedUpdates = `alter role ${pgNodeRole} set log_min_messages = debug1`;

/** The statements that prepare new data for logical replication, each on one line. */
export const logicalSchema: readonly string[] = [
  `create publication ${publicationName} for all tables`,
  subscribeTables,
  afterDdl,
  reached,
  shown,
  'create event trigger replab_after_ddl on ddl_command_end execute function replab.after_ddl()',
].map((statement) => statement.replaceAll(/\s*\n\s*/g, ' '));
