/**
 * Physical replication slots. Standbys use none, unless `--config` asks for them: `n2:primary_slot_name=a` gives n2 the slot
 * `a`, and `sync_replication_slots=on`, which needs a slot, gives each standby one with the name of its node.
 */
import type { ServerSetting, ServerView } from '../../../cluster/servers/server.ts';
import { pickNodeConfig } from '../../../cluster/servers/setting-table.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { quotePgText, type PgLine } from '../connection.ts';

export function nameStandbySlot({ config }: ServerSetting, node: NodeId): string | undefined {
  const { primary_slot_name: name, sync_replication_slots: syncsSlots = '' } = pickNodeConfig(config, node);
  const isSyncOn = /^(?:on|[ty1])/i.test(syncsSlots);
  const slot = name ?? (isSyncOn ? node : '');
  return slot === '' ? undefined : slot;
}

/** Gives a primary the slots of its standbys. It drops those of removed nodes, which would keep WAL for ever. */
export async function fitStandbySlots(line: PgLine, view: ServerView): Promise<void> {
  const setting = view.readSetting();
  const given = Object.entries(setting.config ?? {});
  if (!given.some(([key]) => /(?:primary_slot_name|sync_replication_slots)$/.test(key))) return;

  const toSqlArray = (names: readonly string[]): string => `array[${names.map(quotePgText).join()}]::name[]`;
  const others = setting.members.filter((id) => id !== view.id);
  const wanted = toSqlArray(others.flatMap((id) => nameStandbySlot(setting, id) ?? []));
  const named = toSqlArray(
    given.filter(([key]) => key.endsWith(':primary_slot_name')).map(([, name]) => name),
  );
  // Only slots that replab may have created are dropped: those with the name of a node, or with one from `--config`.
  const stale = `pg_replication_slots where slot_type = 'physical' and slot_name <> all(${wanted})
    and (slot_name ~ '^n[0-9]+$' or slot_name = any(${named}))`;
  await line.query(`select pg_create_physical_replication_slot(name, true) from unnest(${wanted}) as name
      where not pg_is_in_recovery() and name not in (select slot_name from pg_replication_slots);
    select pg_terminate_backend(active_pid), pg_sleep(0.1) from ${stale} and active;
    select pg_drop_replication_slot(slot_name) from ${stale}`);
}
