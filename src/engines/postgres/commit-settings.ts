/**
 * Reads for how many standbys a commit of PostgreSQL waits. With `synchronous_standby_names = 'ANY 2 (a, b, c)'` and only
 * `a` in `pg_stat_replication`, a commit needs 2 standbys and has 1, so it never returns.
 */
import type { SyncRuleView } from '../../replication/single-leader/servers/status.ts';

/** The settings `synchronous_commit` and `synchronous_standby_names`. */
export type SyncSettings = Record<'level' | 'names', string>;

/** The number of standbys that must confirm a commit. It is 2 for the `names` `ANY 2 (a, b, c)`, and 1 for `a, b`. */
export function countAwaited({ level, names }: SyncSettings): number {
  if (names.trim() === '' || level === 'off' || level === 'local') return 0;
  return Number(/^\s*(?:any|first)?\s*(\d+)\s*\(/i.exec(names)?.[1] ?? 1);
}

/** The column `sync`, as JSON. `standbys` has those that the setting names, and null for each that the user may not see. */
export const syncColumn = `json_build_object(
  'level', (select reset_val from pg_settings where name = 'synchronous_commit'),
  'names', current_setting('synchronous_standby_names'),
  'standbys', array(select case when state is not null then application_name end from pg_stat_replication
    where state is null or (state = 'streaming' and sync_priority > 0))) as sync`;

export function readSyncRule(column: string): SyncRuleView {
  const sync = JSON.parse(column) as SyncSettings & { readonly standbys: readonly (string | null)[] };
  return {
    needed: countAwaited(sync),
    // A hidden standby may be a synchronous one.
    connected: sync.standbys.map((name) => name ?? '?').toSorted(),
    setting: `synchronous_standby_names is '${sync.names}'`,
  };
}
