/**
 * The SQL that the proxy injects around a read at a PostgreSQL standby, for the check for stale reads, and the parsers of
 * its results. Before the read, `pgStandbyQuestion` gets the transactions that the standby lacks and the session's
 * settings. After it, the other *questions* find what the read has used: its tables, custom settings, and *unfollowed*
 * relations. Those change without a commit of the program, as a materialized view does at a refresh.
 */
import type { SuspectRead } from '../../reads/read.ts';
import type { ReplayPoint } from '../../reads/visibility.ts';
import { decodePgText } from '../messages.ts';
import { askForPgTables, hasPgLock, mayAskForPgTables, maxPgTables, namePgTables } from '../question.ts';

export type PgRows = readonly (readonly (string | null)[])[];

/** The state of a session at a standby, just before a read. */
export interface PgStandbyFacts {
  readonly replay: ReplayPoint;
  /** The same for all statements that share a snapshot; null if each takes its own. */
  readonly sharedSnapshot: string | null;
  /** The session may read the locks and catalogs that the later questions need. */
  readonly seesLocks: boolean;
  readonly settings: SuspectRead['settings'];
}

/** Each name has its schema, because the client's `search_path` may put its own objects first. */
export const op = (sign: string): string => `operator(pg_catalog.${sign})`;
/** Values travel as UTF-8 in hex, because the client's encoding may lack their characters. */
export const inHex = (text: string): string =>
  `pg_catalog.encode(pg_catalog.convert_to(${text}, 'UTF8'), 'hex')`;
const snapshotBound = (which: string): string =>
  `pg_catalog.pg_snapshot_${which}(pg_catalog.pg_current_snapshot())::pg_catalog.text::pg_catalog.int8`;

/**
 * Builds `PgStandbyFacts`. A standby's snapshot does not list the running transactions, so it tests each id from xmin to
 * xmax. The settings are those that the leader needs to repeat the read in the same way.
 */
const factsAsJson = `pg_catalog.json_build_object(
  'replay', pg_catalog.json_build_object('next', ${snapshotBound('xmax')}, 'open', array(
    select id from pg_catalog.generate_series(${snapshotBound('xmin')}, ${snapshotBound('xmax')} ${op('-')} 1) id
    where pg_catalog.pg_xact_status(id::pg_catalog.text::pg_catalog.xid8) ${op('=')} 'in progress')),
  'sharedSnapshot', case when pg_catalog.current_setting('transaction_isolation') ${op('=')} 'repeatable read'
    then pg_catalog.concat(extract(epoch from pg_catalog.now()), ' ', pg_catalog.pg_current_snapshot()) end,
  'seesLocks', ${mayAskForPgTables}
    and ${['proc', 'aggregate', 'operator'].map((name) => `pg_catalog.has_table_privilege('pg_catalog.pg_${name}', 'select')`).join(' and ')},
  'settings', array(
    select pg_catalog.json_build_array(name, setting) from pg_catalog.pg_show_all_settings()
    where context ${op('=')} 'user' and (source ${op('<>')} all ('{default,override}') or name ${op('=')} 'client_encoding')
    union all select pg_catalog.json_build_array('session_authorization', session_user)
    union all select pg_catalog.json_build_array('role', pg_catalog.current_setting('role'))))::pg_catalog.text`;

export const pgStandbyQuestion = `select ${inHex(factsAsJson)} where pg_catalog.pg_is_in_recovery()`;

/** Null if the server is no standby. */
export function readPgStandbyFacts([row]: PgRows): PgStandbyFacts | null {
  return row === undefined ? null : (JSON.parse(decodeHex(row[0]!)) as PgStandbyFacts);
}

/** The tables that the session has read, with materialized views and sequences. Reading a large object takes a write's lock. */
export const pgReadTablesQuestion = askForPgTables(
  hasPgLock('AccessShareLock,RowExclusiveLock'),
  'r,p,f,m,S',
);

/**
 * The relations whose changes are no commits of the program: materialized views (`m`), foreign tables (`f`) and sequences
 * (`S`). Each row has a kind, whether the session has locked it, and its name. Most databases have sequences, so only
 * locked ones count. A row `d` says that the database has `dblink`. No lock shows its use, so that row makes the probe
 * look for it in the views and functions of the read.
 */
export const pgUnfollowedQuestion = `select relkind, relation is not null, ${inHex('relname')} from pg_catalog.pg_class
  left join pg_catalog.pg_lock_status() on relation ${op('=')} oid and pid ${op('=')} pg_catalog.pg_backend_pid()
  where relkind ${op('=')} any ('{m,f}') or relkind ${op('=')} 'S' and relation is not null
  union select 'd', false, '' from pg_catalog.pg_proc where proname ${op('=')} 'dblink'`;

export const readsPgForeignData = 'it reads the data of another server, whose writes replab does not see';
const unfollowed: Readonly<Record<string, string>> = {
  f: readsPgForeignData,
  m: 'it reads a materialized view, and the replica may lack a refresh',
  S: 'it reads a sequence, and a replica has other values of it',
};

/** The reason for users, if the read has used such a relation. `mayHide`: it may have done so without keeping the lock. */
export function describePgUnfollowed(rows: PgRows, mayHide: (name: string) => boolean): string | null {
  const used = rows.filter(([, isLocked, name]) => isLocked === 't' || mayHide(decodeHex(name!)));
  const usedKinds = used.map(([kind]) => kind);
  for (const [kind, reason] of Object.entries(unfollowed)) if (usedKinds.includes(kind)) return reason;
  return null;
}

/** Null if the list may be incomplete. */
export function namePgReadTables(rows: PgRows): readonly string[] | null {
  return rows.length < maxPgTables ? namePgTables(rows) : null;
}

/**
 * The server lists no custom setting such as `app.tenant`, so their names come from the SQL of the read and of its views
 * and functions. Null if that names none.
 */
export function askForPgCustomSettings(texts: readonly string[]): string | null {
  const calls = texts.join(' ').matchAll(/current_setting\s*\(\s*'(\w+\.[\w.]+)'/gi);
  const names = [...new Set(Array.from(calls, ([, name]) => name))].join();
  const value = inHex('pg_catalog.current_setting(name, true)');
  return names === ''
    ? null
    : `select name, ${value} from pg_catalog.unnest('{${names}}'::pg_catalog.text[]) name`;
}

export function readPgCustomSettings(rows: PgRows): SuspectRead['settings'] {
  return rows.flatMap(([name, value]) => (value === null ? [] : [[name!, decodeHex(value!)] as const]));
}

export function decodeHex(hex: string): string {
  return decodePgText(Uint8Array.from(hex.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16)));
}
