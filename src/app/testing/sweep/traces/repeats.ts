/**
 * Tells, for a sweep, whether a commit that was retried after a lost reply builds on its first attempt, or only
 * overwrites it.
 *
 *     UPDATE t SET n = n - 20, twice                        builds on it: n has moved by 40
 *     UPDATE t SET n = 80; SELECT n; UPDATE t SET n = 60    builds on it: the program has recomputed the value
 *     UPDATE t SET n = 80, twice                            only overwrites it
 */
import type { Commit, TracedStatement } from '../../../../model/commit.ts';
import { listSpelledTokens } from '../../../../statements/commit-values.ts';
import { usesOldValue } from '../../../../statements/effects.ts';
import { hasOpaqueWrite, WrittenTables } from '../../../../statements/written-tables.ts';
import type { RepeatedStep } from '../datasets/repeated-steps.ts';
import {
  findExactRetry,
  findSurplus,
  listPositions,
  listSent,
  nameCommitGroup,
  tallySurplus,
  type TrapSite,
} from './traced-run.ts';

/**
 * Whether the program has read the data again, and then retried with other values: a read-modify-write that met its own
 * write.
 */
export function hasRecomputed(site: TrapSite): boolean {
  const { run, at, commit } = site.trapped;
  const retry = listPositions(run, 'commit').find(
    (later) => later.at > at && later.commit.pattern === commit.pattern,
  );
  const tables = new WrittenTables([commit]);
  const mayReadData = (sent: TracedStatement): boolean => {
    if (sent.kind === 'call') return sent.calls.length > 0 || tables.isNamedIn(sent);
    return sent.kind === 'read' && tables.isNamedIn(sent);
  };
  return findExactRetry(site) === undefined && listSent(run, at, retry?.at).some(mayReadData);
}

/**
 * Lists the columns that a repeat has moved by an extra *step*: `n`, with the amount 20, if the trapped commit has
 * `SET n = n - 20`, and that statement has committed more often than in the clean runs.
 */
export function listRepeatedSteps({ trapped, clean }: TrapSite): readonly RepeatedStep[] {
  const isRepeated = (has: (commit: Commit) => boolean | undefined): boolean => {
    const usual = clean.map(({ run }) => run.commits.filter(has).length);
    return findSurplus(trapped.run.commits.filter(has).length, usual) > 0;
  };
  const { writes = [], spelledWrites = [] } = trapped.commit;

  const repeatedTexts = spelledWrites.filter((text) =>
    isRepeated((commit) => commit.spelledWrites?.includes(text)),
  );

  const steps: RepeatedStep[] = [];
  for (const { pattern, tables, assigned } of writes) {
    const columns = assigned.filter(({ oldValue }) => oldValue === 'accumulated');
    if (columns.length === 0) continue;
    if (!isRepeated((commit) => commit.writes?.some((write) => write.pattern === pattern))) continue;
    for (const { column } of columns) {
      // A correct program may raise a version with `n = n + 1` in each attempt, and in a loop by more than 1 in all.
      if (addsOnlyOne(spelledWrites, column)) continue;
      steps.push({ tables, column, amounts: listAmounts(repeatedTexts, column) });
    }
  }
  return steps;
}

/** True for `n = n + 1`. False if the 1 is only a part of the step, as in `n - price * 1` or in a subquery with `limit 1`. */
function addsOnlyOne(spelledWrites: readonly string[], column: string): boolean {
  const amounts = listAmounts(spelledWrites, column);
  const isComputed = listOperands(spelledWrites, column).some((text) => /^(?:\*|select)$/i.test(text));
  return !isComputed && amounts.length > 0 && amounts.every((amount) => amount === 1);
}

/** The numbers from which these statements compute a column: 20 for `set balance = coalesce(balance, 0) - '20' where id = 7`. */
function listAmounts(spelledWrites: readonly string[], column: string): readonly number[] {
  return listOperands(spelledWrites, column)
    .map((text) => Math.abs(Number(text.replaceAll("'", ''))))
    .filter((amount) => amount > 0);
}

/** The tokens of the expressions that these statements assign to a column. */
function listOperands(spelledWrites: readonly string[], column: string): readonly string[] {
  return spelledWrites
    .flatMap(listSpelledTokens)
    .filter((token) => token.column?.toLowerCase() === column && token.clause !== 'where')
    .map(({ text }) => text);
}

/** Whether each repeated commit only assigns values. It may draw or measure them anew, but it has not applied them twice. */
export function onlyOverwrites(site: TrapSite): boolean {
  const buildsOnItself = tallySurplus(site, nameCommitGroup).some(
    ({ commit, surplus }) =>
      surplus > 0 &&
      commit.writes?.some((write) => write.kind === 'add' || usesOldValue(write) || hasOpaqueWrite(commit)),
  );
  return !buildsOnItself && !hasRecomputed(site);
}
