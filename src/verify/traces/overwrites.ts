/** A fixture may also set a row back, or pop a list. That looks like the program's own work, so replab takes no snapshot there. */
import { nameCommitValues } from '../../statements/commit-values.ts';
import type { Commit, StatementEffect, TracedStatement } from '../../model/commit.ts';
import { beginsWith, usesOldValue } from '../../statements/effects.ts';
import { splitByTable, WrittenTables } from '../../statements/written-tables.ts';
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

/** The commit of the clean run that may hide the effect of a statement's surplus or lack. */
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

/** For a statement that the run has added, skipped, or sent with other values. */
export function findHidingOfDeviation(position: RunPosition, surplus: number): Commit | undefined {
  const { run, at, commit } = position;
  if (surplus <= 0) return findHidingCommit(position, commit, surplus);
  const values = nameCommitValues(commit);
  const first = listPositions(run, 'commit').find((one) => nameCommitValues(one.commit) === values)!;
  // A program that starts over only repeats what it did before the trap.
  const later = first.at < at ? undefined : findHidingCommit(first, commit, surplus);
  // A queue releases the job of a lost claim, and claims it again.
  const { pattern, writes = [] } = listPositions(run, 'trap')[0]!.commit;
  const isClaim =
    !isCumulative(commit) &&
    later?.pattern === pattern &&
    writes.some(({ clauses }) => clauses.includes('skip locked'));
  return isClaim ? undefined : later;
}

/** `commit` is that of the position, or a part of it. */
function findHidingCommit(position: RunPosition, commit: Commit, surplus: number): Commit | undefined {
  const { run, at } = position;
  if (surplus >= 0 && recordsJobRetry({ ...position, commit })) return undefined;
  const until = listErasures(position)[0]?.at ?? Infinity;
  const hiding = listHidingEffects(commit);
  const tables = new WrittenTables([commit]);
  return listPositions(run, 'commit')
    .filter((one) => one.at > at && one.at < until)
    .map((one) => one.commit)
    .find((later) =>
      later.writes?.some(
        (write) =>
          hiding.includes(write.kind) &&
          (surplus !== 0 || !leavesValues(commit, write)) &&
          (write.kind === 'set' || surplus < 0 || later.pattern !== commit.pattern) &&
          tables.overlaps(later, write.keys),
      ),
    );
}

/** The `later` write only adds missing rows, or both are plain UPDATEs of different columns. */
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

function mayActAgain(commit: Commit): boolean {
  return (
    isCumulative(commit) ||
    (commit.writes ?? []).some((write) => write.kind === 'call' || usesOldValue(write))
  );
}

function listHidingEffects({ isOpaque, writes = [] }: Commit): readonly StatementEffect[] {
  // The scripts of a queue follow each other on the same keys, and each may write nothing.
  if (isOpaque) return ['set'];
  const addsRows = writes.every(
    (write) =>
      write.kind === 'add' && beginsWith(write, 'insert', 'copy') && !usesOldValue(write) && !write.isCut,
  );
  return ['erase', 'take', 'call', ...(addsRows ? [] : ['set' as const])];
}
