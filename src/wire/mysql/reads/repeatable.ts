/** Decides from its code, and from that of its views and routines, whether the leader can repeat a read. */
import { mysqlGrammar } from '../../../lib/sql/mysql.ts';
import { countDatalessColumns } from '../../reads/dataless.ts';
import type { SuspectRead } from '../../reads/read.ts';
import { splitMysqlTokens } from '../statement.ts';
import type { MysqlRawRows } from './answer.ts';

export interface MysqlSuspectRead extends SuspectRead {
  /** As `stripMysqlSql` gives it. Null: it runs a statement that the reader does not know. */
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
  /** As `MysqlRequest.binding`. */
  readonly binding: Uint8Array;
  readonly answer: MysqlRawRows;
}

/** The replica has refused a right that it may get later. */
export const mysqlRightErrors: ReadonlySet<number | null> = new Set([1044, 1142, 1143, 1370]);

/** A read-only transaction does not stop these. */
const acting =
  /\b(?:get_lock|nextval|setval|release_\w*locks?) ?\(|\bnext value for\b|\bkill (?:query|connection|\S+ ?;)|(?:\bset |, ?)(?:@@ ?)?(?:global|persist\w*)\b[ .]+\w+ ?:?=/i;
const userVariable = /(?<![@\w`'"])@(?!@)/;
const ofUser = /\b(?:current_(?:user|role)\b|(?:session_|system_)?user ?\()/i;
const ofServer =
  /@@|\b(?:connection_id|sysdate|uuid_short|is_\w+_lock|wait_for_executed_gtid_set|\w+_(?:gtid|pos)_wait) ?\(|\b(?:information|performance)_schema\b/i;
const byChance = /\b(?:where|order by)\b[^]{0,2000}\b(?:rand|uuid) ?\(/i;
/** A value such as `rand() < 0.5` can be the same in two runs, and differ in a third. */
const usesChance = /\brand ?\(\) ?(?:[^\s\w,`]|between\b|div\b)|(?:[^\s\w,]|\bwhen) ?rand ?\(/i;

/** `isSameUser`: the leader runs it as the program's user. */
export function findMysqlRepeatObstacle(
  codes: readonly string[],
  errno: number,
  isSameUser: boolean,
): string | null {
  const has = (form: RegExp): boolean => codes.some((code) => form.test(code));
  if (has(acting)) return 'it takes a named lock, or could change the leader in another way';
  if (has(userVariable)) return 'it uses a variable of its session';
  return !isSameUser && (has(ofUser) || mysqlRightErrors.has(errno))
    ? 'its answer depends on its user, whose password replab lacks'
    : null;
}

/** See `ReplicaRead.doubt`. */
export function findMysqlDoubt(codes: readonly string[]): string | null {
  if (codes.some((code) => ofServer.test(code))) return 'its answer depends on the server that gives it';
  if (codes.some((code) => byChance.test(code))) return 'it chooses rows at random';
  return codes.some((code) => usesChance.test(code)) ? 'it computes a value from a random number' : null;
}

export function asksForMysqlOrder(codes: readonly string[]): boolean {
  return codes.some((code) => /\border by\b/i.test(code) && !byChance.test(code));
}

/** These differ between two runs whose clocks are a second apart. */
const dataless =
  /(?:now|curtime|(?:current|utc)_time(?:stamp)?|localtime(?:stamp)?) \((?: "")? \)|(?:rand|uuid|unix_timestamp) \( \)|(?:current|utc)_timestamp/;

export function countMysqlDatalessColumns(code: string): number {
  const tokens = [...splitMysqlTokens(code, mysqlGrammar)].filter((token) => token.trim() !== '');
  return countDatalessColumns(tokens, dataless);
}
