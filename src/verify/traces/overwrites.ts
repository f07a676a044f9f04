/** A fixture may also set a row back, or pop a list. That looks like the program's own work, so replab takes no snapshot there. */
import { nameCommitValues } from '../../statements/commit-values.ts';
import type { Commit, StatementEffect } from '../../model/commit.ts';
import { usesOldValue } from '../../statements/effects.ts';
import { splitByTable, WrittenTables } from '../../statements/written-tables.ts';
import { listErasures } from './erasures.ts';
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
  if (surplus === 0 || clean.commit.isBlocking) return undefined;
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
  const { pattern } = listPositions(run, 'trap')[0]!.commit;
  const isClaim = !isCumulative(commit) && later?.pattern === pattern && /skip locked/i.test(pattern);
  return isClaim ? undefined : later;
}

/** `commit` is that of the position, or a part of it. */
function findHidingCommit(position: RunPosition, commit: Commit, surplus: number): Commit | undefined {
  const { run, at } = position;
  const until = listErasures(position)[0]?.at ?? Infinity;
  const hiding = listHidingEffects(commit);
  const tables = new WrittenTables([commit]);
  return listPositions(run, 'commit')
    .filter((one) => one.at > at && one.at < until)
    .map((one) => one.commit)
    .find((later) =>
      later.writes?.some(
        ({ kind, keys, pattern }) =>
          hiding.includes(kind) &&
          (surplus !== 0 || !leavesValues(commit, pattern, later)) &&
          (kind === 'set' || surplus < 0 || later.pattern !== commit.pattern) &&
          tables.overlaps(later, keys),
      ),
    );
}

/** The `later` write only adds missing rows, or both are plain UPDATEs whose SET lists share no name. */
function leavesValues(commit: Commit, later: string, { statements }: Commit): boolean {
  const { writes = [], tables } = commit;
  if (onlyErases(commit) || statements.some((text) => text.endsWith('…'))) return false;
  if (/^insert (?:ignore|.* do nothing)\b/i.test(later)) return true;
  const listColumns = (pattern: string): readonly string[] =>
    /^update .*?\bset ([^(].*?)(?:\bwhere\b[^,]*)?$/
      .exec(pattern.toLowerCase().trim())?.[1]!
      .match(/[\p{L}\w]+/gu) ?? [];
  const [columns, own] = [listColumns(later), writes.map(({ pattern }) => listColumns(pattern))];
  const isShared = (name: string): boolean => !/^\d/.test(name) && columns.includes(name);
  // A second table may come from a trigger, whose columns no text names.
  return (
    tables.length === 1 &&
    columns.length > 0 &&
    own.every((names) => names.length > 0 && !names.some(isShared))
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
    ({ kind, pattern }) =>
      kind === 'add' && /^(?:insert|copy) (?!.* on (?:conflict|duplicate key))/i.test(pattern),
  );
  return ['erase', 'take', 'call', ...(addsRows ? [] : ['set' as const])];
}
