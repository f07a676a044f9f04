/**
 * The check for stale reads repeats a suspect MySQL read at the leader, and compares the rows. This file decides from the
 * SQL text whether that is safe and meaningful. For example, `select get_lock('a', 1)` must not run again. `select
 * connection_id()` may, but another result proves nothing.
 *
 * `codes` are always the SQL of the read and of its views and routines, without comments and with empty strings.
 */
import { mysqlGrammar } from '../../../lib/sql/mysql.ts';
import { countDatalessColumns } from '../../reads/dataless.ts';
import type { SuspectRead } from '../../reads/read.ts';
import { splitMysqlTokens } from '../statement.ts';
import type { MysqlRawRows } from './answer.ts';

export interface MysqlSuspectRead extends SuspectRead {
  /** Null: it runs a statement that the proxy does not know. */
  readonly code: string | null;
  /** As `CURRENT_USER()` gives it. */
  readonly user: string;
  /** The way to run it, or a clause that says why there is none. The leader then only finds its tables. */
  readonly run: MysqlRepeat | string;
}

export interface MysqlRepeat {
  readonly sql: Uint8Array;
  /** `prepare`: the replica has refused to prepare it. */
  readonly way: 'query' | 'prepare' | 'execute';
  /** The parameters with their types, as the end of a COM_STMT_EXECUTE. */
  readonly binding: Uint8Array;
  readonly answer: MysqlRawRows;
}

/** The errors for a missing privilege, whose GRANT the replica may not have applied yet. */
export const mysqlRightErrors: ReadonlySet<number | null> = new Set([1044, 1142, 1143, 1370]);

/** A read-only transaction does not stop these: named locks, sequences, KILL and SET GLOBAL. */
const hasSideEffect =
  /\b(?:get_lock|nextval|setval|release_\w*locks?) ?\(|\bnext value for\b|\bkill (?:query|connection|\S+ ?;)|(?:\bset |, ?)(?:@@ ?)?(?:global|persist\w*)\b[ .]+\w+ ?:?=/i;
const userVariable = /(?<![@\w`'"])@(?!@)/;
const dependsOnUser = /\b(?:current_(?:user|role)\b|(?:session_|system_)?user ?\()/i;
const dependsOnServer =
  /@@|\b(?:connection_id|sysdate|uuid_short|is_\w+_lock|wait_for_executed_gtid_set|\w+_(?:gtid|pos)_wait) ?\(|\b(?:information|performance)_schema\b/i;
const choosesAtRandom = /\b(?:where|order by)\b[^]{0,2000}\b(?:rand|uuid) ?\(/i;
/** A value such as `rand() < 0.5` can be the same in two runs, and differ in a third. */
const computesFromRandom = /\brand ?\(\) ?(?:[^\s\w,`]|between\b|div\b)|(?:[^\s\w,]|\bwhen) ?rand ?\(/i;

/** Why the leader cannot repeat the read, or null. `isSameUser`: the leader would run it as the program's user. */
export function findMysqlRepeatObstacle(
  codes: readonly string[],
  errno: number,
  isSameUser: boolean,
): string | null {
  const has = (form: RegExp): boolean => codes.some((code) => form.test(code));
  if (has(hasSideEffect)) return 'it takes a named lock, or could change the leader in another way';
  if (has(userVariable)) return 'it uses a variable of its session';
  return !isSameUser && (has(dependsOnUser) || mysqlRightErrors.has(errno))
    ? 'its answer depends on its user, whose password replab lacks'
    : null;
}

/** Why other rows at the leader would not prove that the read was stale, or null. */
export function findMysqlDoubt(codes: readonly string[]): string | null {
  if (codes.some((code) => dependsOnServer.test(code)))
    return 'its answer depends on the server that gives it';
  if (codes.some((code) => choosesAtRandom.test(code))) return 'it chooses rows at random';
  return codes.some((code) => computesFromRandom.test(code))
    ? 'it computes a value from a random number'
    : null;
}

export function asksForMysqlOrder(codes: readonly string[]): boolean {
  return codes.some((code) => /\border by\b/i.test(code) && !choosesAtRandom.test(code));
}

/**
 * Expressions that depend on no stored data, and differ between two runs whose clocks are a second apart. Their tokens are
 * parted by spaces, and `""` is an argument.
 */
const dataless =
  /(?:now|curtime|(?:current|utc)_time(?:stamp)?|localtime(?:stamp)?) \((?: "")? \)|(?:rand|uuid|unix_timestamp) \( \)|(?:current|utc)_timestamp/;

export function countMysqlDatalessColumns(code: string): number {
  const tokens = [...splitMysqlTokens(code, mysqlGrammar)].filter((token) => token.trim() !== '');
  return countDatalessColumns(tokens, dataless);
}
