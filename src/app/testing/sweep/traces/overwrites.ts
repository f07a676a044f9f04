/**
 * Finds, for a sweep, a later write that may hide a repeated or missing commit without erasing its row:
 *
 *     UPDATE stock SET n = n - 1    committed twice after a lost reply
 *     UPDATE stock SET n = 10       a fixture sets the row back, and the data end as in the clean runs
 *
 * Such a write, or the pop of a list, looks like the program's own work, so replab has taken no snapshot before it.
 * Below, `surplus` is the number of commits that a statement has more than in the clean runs. It is negative if some are
 * missing.
 */
import { nameCommitValues } from '../../../../statements/commit-values.ts';
import type { Commit, StatementEffect, TracedStatement } from '../../../../model/commit.ts';
import { beginsWith, usesOldValue } from '../../../../statements/effects.ts';
import { splitByTable, WrittenTables } from '../../../../statements/written-tables.ts';
import { listErasures } from './erasures.ts';
import { recordsJobRetry } from './own-work.ts';
import {
  findExactRetry,
  findUseSurplus,
  isCumulative,
  listPositions,
  onlyErases,
  type RunPosition,
  type TrapSite,
} from './traced-run.ts';

/**
 * The commit of the clean run that may hide the surplus of the site's statement. Undefined if there is none. The
 * statement's commit is split into one part for each table, and `isWanted` chooses among these parts.
 */
export function findOverwrite(site: TrapSite, isWanted: (part: Commit) => boolean): Commit | undefined {
  const [clean] = site.clean;
  const surplus = findUseSurplus(site);
  // A consumer reads its pending entries again after an error, which changes no data.
  const rereads = surplus > 0 && clean.commit.writes?.every((write) => beginsWith(write, 'xreadgroup'));
  if (surplus === 0 || clean.commit.isBlocking || rereads) return undefined;

  // A plain UPDATE does no harm twice, unless the program has read its own result and computed new values.
  const isExact = surplus > 0 && findExactRetry(site) !== undefined;
  return splitByTable(clean.commit)
    .filter((part) => isWanted(part) && (!isExact || mayActAgain(part)))
    .map((part) => findHidingCommit(clean, part, surplus))
    .find((later) => later !== undefined);
}

/** The later commit that may hide a statement which the run has added, skipped, or sent with other values. */
export function findHidingOfDeviation(position: RunPosition, surplus: number): Commit | undefined {
  const { run, at, commit } = position;
  if (surplus <= 0) return findHidingCommit(position, commit, surplus);

  const values = nameCommitValues(commit);
  const firstUse = listPositions(run, 'commit').find((use) => nameCommitValues(use.commit) === values)!;
  // A program that starts over only repeats what it did before the trap.
  const hiding = firstUse.at < at ? undefined : findHidingCommit(firstUse, commit, surplus);

  // If the trap hit the claim of a job (SKIP LOCKED), a correct queue releases the job and claims it again. The release
  // is then the added statement, and the new claim only seems to hide it.
  const { pattern, writes = [] } = listPositions(run, 'trap')[0]!.commit;
  const isClaim =
    !isCumulative(commit) &&
    hiding?.pattern === pattern &&
    writes.some(({ clauses }) => clauses.includes('skip locked'));
  return isClaim ? undefined : hiding;
}

/** The first commit between `position` and the next erasure that may hide `commit`: that of the position, or a part of it. */
function findHidingCommit(position: RunPosition, commit: Commit, surplus: number): Commit | undefined {
  const { run, at } = position;
  if (surplus >= 0 && recordsJobRetry({ ...position, commit })) return undefined;

  const hidingEffects = listHidingEffects(commit);
  const tables = new WrittenTables([commit]);
  const mayHide = (later: Commit, write: TracedStatement): boolean => {
    if (!hidingEffects.includes(write.kind)) return false;
    if (surplus === 0 && leavesValues(commit, write)) return false;
    // A later use of the same statement counts only if it overwrites, or may make up for a missing use.
    if (later.pattern === commit.pattern && write.kind !== 'set' && surplus >= 0) return false;
    return tables.overlaps(later, write.keys);
  };

  const erasedAt = listErasures(position)[0]?.at ?? Infinity;
  return listPositions(run, 'commit')
    .filter((later) => later.at > at && later.at < erasedAt)
    .map((later) => later.commit)
    .find((later) => later.writes?.some((write) => mayHide(later, write)));
}

/** Whether `later` keeps the values of `commit`: it only adds missing rows, or both are plain UPDATEs of different columns. */
function leavesValues(commit: Commit, later: TracedStatement): boolean {
  const { writes = [], tables } = commit;
  if (onlyErases(commit) || later.isCut) return false;
  if (beginsWith(later, 'insert') && later.assigned.length === 0)
    return later.clauses.includes('do nothing') || later.clauses.includes('insert ignore');

  const columns = new Set(later.assigned.map(({ column }) => column));
  // A second table may come from a trigger, whose columns no statement names.
  return (
    tables.length === 1 &&
    [later, ...writes].every((write) => beginsWith(write, 'update') && !write.isCut) &&
    !writes.some(({ assigned }) => assigned.some(({ column }) => columns.has(column)))
  );
}

/** Whether a repeat with the same values may change the data again. */
function mayActAgain(commit: Commit): boolean {
  return (
    isCumulative(commit) ||
    (commit.writes ?? []).some((write) => write.kind === 'call' || usesOldValue(write))
  );
}

/** The kinds of later writes that can hide a commit. An UPDATE cannot hide that an INSERT has added a row. */
function listHidingEffects({ isOpaque, writes = [] }: Commit): readonly StatementEffect[] {
  // The scripts of a queue follow each other on the same keys, and each may write nothing.
  if (isOpaque) return ['set'];
  const addsRows = writes.every(
    (write) =>
      write.kind === 'add' && beginsWith(write, 'insert', 'copy') && !usesOldValue(write) && !write.isCut,
  );
  return ['erase', 'take', 'call', ...(addsRows ? [] : ['set' as const])];
}
