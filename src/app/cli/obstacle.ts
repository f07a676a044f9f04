/**
 * Tells a command that was tried and failed from one that never got so far. A script that expects a failure must accept only
 * the first kind, although exit codes do not separate them:
 *
 *     ! put x 1 --at n2     exit 8, n2 is a follower     tried: the cluster has refused the write
 *     ! put x 1 --at n22    exit 4, there is no n22      `mistake`
 *     ! put x 1 --at n2     exit 8, the disk is full     `machine`
 */
import type { ErrorCode } from '../../cluster/control/errors/error-table.ts';
import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';
import type { Facts } from '../../cluster/control/message.ts';

export type Obstacle = 'mistake' | 'machine';

/** The fields of a command's JSON document that say how it ended. */
export interface CommandEnding {
  readonly error?: { readonly code: ErrorCode; readonly what: string; readonly facts: Facts };
  /** From `expect-exit`: the exit code of its command. */
  readonly seen?: number;
  /** From `expect-exit`: the document of its command. */
  readonly document?: CommandEnding | null;
}

/** Failures of the machine or of replab's own processes and files. No fault that a script injects causes one. */
const machineErrors: ReadonlySet<ErrorCode> = new Set([
  ...(['disk-full', 'not-written', 'not-saved', 'limit-too-low', 'no-free-port', 'port-taken'] as const),
  ...(['state-unwritable', 'state-corrupt', 'state-foreign', 'state-lost', 'directory-unsafe'] as const),
  ...(['state-newer', 'state-older', 'runs-older', 'install-failed', 'cache-unusable'] as const),
  ...(['not-ready', 'supervisor-gone', 'unresponsive', 'wrong-token', 'bad-message', 'load-lost'] as const),
]);

/** Errors with exit code 4 that are no typos: `kill leader` finds no leader now, but would at another time. */
const absentNow: ReadonlySet<ErrorCode | undefined> = new Set([
  'selector-empty',
  'no-such-document',
] as const);

/** With these errors, replab has asked nothing of the cluster that it could have done. */
const untriedErrors: ReadonlySet<ErrorCode | undefined> = new Set([
  'selector-empty',
  'unsupported',
  'bad-quorum',
  'cluster-exists',
] as const);

/** How SQLite, PostgreSQL and MySQL refuse a statement with a wrong word, an unknown name, or a wrong number of values. */
const sqlTypos = [
  /syntax error|SQL syntax|unrecognized token|unterminated|incomplete input/,
  /no such (table|column|function)|has no column|does(n't| not) exist|Unknown column/,
  /values were supplied|values for \d+ columns|INSERT has more|Column count/,
];

export type LineVerdict =
  | 'passed'
  | 'inconclusive'
  | 'not-run'
  | 'failed'
  | 'mistake'
  | 'broken'
  | 'interrupted';

/** Translates the result of a line of a script. `!` turns only a real failure into a pass, because no other proves anything. */
export function verdictOfExit(exit: number, negated: boolean, document: object | null = null): LineVerdict {
  const obstacle = findObstacle(exit, document, negated);
  if (obstacle !== null) return obstacle === 'machine' ? 'not-run' : 'mistake';
  if (exit === exitCodes.internal) return 'broken';
  if (exit === exitCodes.interrupted || exit === exitCodes.terminated) return 'interrupted';
  if (exit === exitCodes.inconclusive) return 'inconclusive';
  return (exit === exitCodes.ok) === negated ? 'failed' : 'passed';
}

export function isMachineError({
  code,
  facts,
}: {
  readonly code: ErrorCode;
  readonly facts: object;
}): boolean {
  // A node may fail to start because of a disk fault, but not while its cluster starts.
  return (
    machineErrors.has(code) || (code === 'server-failed' && 'starting' in facts && facts.starting === true)
  );
}

/** Null if the command was tried, whatever its result. `negated`: it stands after `!`. */
export function findObstacle(exit: number, ending: CommandEnding | null, negated: boolean): Obstacle | null {
  if (exit === exitCodes.ok) return null;
  if (ending?.seen !== undefined) return findObstacle(ending.seen, ending.document ?? null, negated);

  const error = ending?.error;
  if (error !== undefined && isMachineError(error)) return 'machine';
  if (exit === exitCodes.leftovers || exit === exitCodes.notInstalled) return 'machine';

  if (exit === exitCodes.usage) return 'mistake';
  if (exit === exitCodes.notFound && !absentNow.has(error?.code)) return 'mistake';

  const isSqlTypo = error?.code === 'sql-error' && sqlTypos.some((typo) => typo.test(error.what));
  // `wait --after 9999` times out without a look at its condition.
  const isUntried = untriedErrors.has(error?.code) || error?.facts['isEventMissing'] === true;
  return negated && (isSqlTypo || isUntried) ? 'mistake' : null;
}
