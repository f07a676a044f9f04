/**
 * Reads the settings under which no commit of PostgreSQL returns. With `synchronous_standby_names = 'ANY 2 (a, b, c)'` and
 * only `a` in `pg_stat_replication`, a commit needs 2 standbys and has 1. With `default_transaction_read_only`, it is refused.
 */
import type { ServerView } from '../../cluster/servers/server.ts';
import type { ServerStatus } from '../../replication/single-leader/servers/status.ts';

/** The settings `synchronous_commit` and `synchronous_standby_names`. */
export type SyncSettings = Record<'level' | 'names', string>;

/** The parts of a server's status that say whether its commits can return. */
export type CommitSettings = Pick<ServerStatus, 'syncRule' | 'refusal'>;

/** A value of `default_transaction_read_only`. A null `database` or `role` stands for all. */
interface ReadOnlyDefault {
  readonly database: string | null;
  readonly role: string | null;
  readonly isOn: boolean;
}

interface SyncColumn extends SyncSettings {
  /** `counts`: it streams, and is among the `names`. Null for a user who may not see that. */
  readonly standbys: readonly { readonly name: string; readonly counts: boolean | null }[];
  /** From `ALTER ROLE` and `ALTER DATABASE`, the most specific first. */
  readonly readOnlyDefaults: readonly ReadOnlyDefault[];
  readonly isServerReadOnly: boolean;
}

/** The number of standbys that must confirm a commit. It is 2 for the `names` `ANY 2 (a, b, c)`, and 1 for `a, b`. */
export function countAwaited({ level, names }: SyncSettings): number {
  if (names.trim() === '' || level === 'off' || level === 'local') return 0;
  return Number(/^\s*(?:any|first)?\s*(\d+)\s*\(/i.exec(names)?.[1] ?? 1);
}

/** The column `sync` of a probe, as JSON. */
export const syncColumn = `json_build_object(
  'level', (select reset_val from pg_settings where name = 'synchronous_commit'),
  'names', current_setting('synchronous_standby_names'),
  'standbys', array(select json_build_object('name', application_name, 'counts', state = 'streaming' and sync_priority > 0)
    from pg_stat_replication order by application_name),
  'readOnlyDefaults', array(select json_build_object('isOn', split_part(one, '=', 2)::bool,
      'database', (select datname from pg_database where oid = setdatabase),
      'role', (select rolname from pg_roles where oid = setrole))
    from pg_db_role_setting, unnest(setconfig) one where one like 'default_transaction_read_only=%'
    order by setrole = 0, setdatabase = 0),
  'isServerReadOnly', (select reset_val = 'on' and source = 'configuration file' from pg_settings
    where name = 'default_transaction_read_only')) as sync`;

export function readCommitSettings(column: string, view: ServerView): CommitSettings {
  const sync = JSON.parse(column) as SyncColumn;
  const listed = sync.names.toLowerCase().match(/"[^"]*"|[^\s,()]+/g) ?? [];
  const isListed = (name: string): boolean =>
    listed.some((word) => ['*', name.toLowerCase()].includes(word.replaceAll('"', '')));
  const connected = sync.standbys.filter(({ name, counts }) => counts ?? isListed(name));
  const syncRule = {
    needed: countAwaited(sync),
    // replab has numbered attached servers itself, so the standby `n2` need not be its node n2.
    connected: connected.map(({ name }) => (view.isAttached ? `standby ${name}` : name)),
    setting: `synchronous_standby_names is '${sync.names}'`,
    ...(sync.level === 'remote_apply' && { waitsForApply: true as const }),
  };
  if (!isReadOnly(sync, view)) return { syncRule };

  const refusal = { why: 'read-only leader', clause: 'has default_transaction_read_only on' };
  const hasWritableRole = sync.readOnlyDefaults.some(({ role, isOn }) => role !== null && !isOn);
  return { syncRule, refusal: hasWritableRole ? { ...refusal, isUncertain: true } : refusal };
}

/** The role with which a server is attached is often read-only on purpose, and says nothing about the application's. */
function isReadOnly(sync: SyncColumn, { endpoint, isAttached }: ServerView): boolean {
  const applies = ({ database, role }: ReadOnlyDefault): boolean =>
    (database === null || database === endpoint.database) &&
    (role === null || (!isAttached && role === endpoint.user));
  return sync.readOnlyDefaults.find(applies)?.isOn ?? sync.isServerReadOnly;
}
